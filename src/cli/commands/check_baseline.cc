#include "cli/commands/check_baseline.h"

#include <cstdio>
#include <string>

#include "report/output.h"

namespace portcullis::cli {

CheckBaseline::CheckBaseline(const Args& args, DiagnosticSink& sink,
                             project::RepositoryReader& reader)
    : args_(args),
      sink_(sink),
      reader_(reader),
      excuses_({.baseline = args.apply.baseline,
                .update_baseline = args.apply.update_baseline,
                .lists = args.verbose,
                .inputs = pipeline::InputPathsOf(args),
                .scope = {args.environment, "check"}},
               problems_),
      gate_(args, /*environments=*/1, *this) {
  gate_.Use(excuses_, reader);
  reader.found().record().Observe([this](const project::UncheckedInput& unchecked) {
    if (unchecked.reason.error) return false;
    const bool is_accepted = gate_.ObserveUnchecked(unchecked) == baseline::Match::kAccepted;
    if (!is_accepted) ++new_unchecked_;
    return is_accepted;
  });
  sink.Start([this](const input::Diagnostic& problem, const input::Document* object) {
    return problem.severity == input::Severity::kWarning && gate_.Excuses(problem, object);
  });
}

void CheckBaseline::Finish(bool has_later) {
  if (has_later) excuses_.ExpectLaterRun();
  reader_.found().record().Observe({});
  sink_.Start([](const auto&...) { return false; });
  if (sink_.has_io_error()) excuses_.NoteOutage();
  base::ErrorList notes;
  // A policy with an error is not searched for mistakes, so its entries must stay.
  excuses_.Finish(/*is_whole=*/sink_.errors() == 0, problems_, notes);
  std::size_t seen = 0;
  sink_.Take(problems_, &seen);
  for (const base::Error& note : notes) sink_.Advice(note);
  if (excuses_.confirmation().empty()) return;
  const std::string& environment = args_.environment;
  report::PrintLine((environment.empty() ? "" : environment + ": ") + excuses_.confirmation(),
                    stderr);
}

}  // namespace portcullis::cli
