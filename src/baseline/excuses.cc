#include "project/findings/excuses.h"

#include <utility>

#include "base/count_text.h"
#include "base/join.h"
#include "project/system/output_file.h"
#include "project/system/paths.h"

namespace portcullis::project {

void Excuses::Load(input::Diagnostics& problems) {
  if (options_.baseline.empty()) return;
  if (!Exists(options_.baseline)) {
    if (options_.update_baseline) return;
    base::Error missing = OutputError(options_.baseline, "baseline file not found");
    missing.hint = "create it with --update-baseline";
    problems.push_back({input::Severity::kError, std::move(missing)});
    return;
  }
  input::Diagnostics found = baseline_.Read(options_.baseline);
  is_readable_ = found.empty();
  problems.insert(problems.end(), found.begin(), found.end());
}

void Excuses::Start(const input::Document& document, std::string resource) {
  if (options_.allow_ignores) ignores_.Start(document);
  if (options_.baseline.empty()) return;
  document_ = document;
  resource_ = std::move(resource);
  source_ = options_.is_cluster ? std::string(kClusterSource) : sources_.Of(document);
  has_unnamed_source_ = has_unnamed_source_ || source_ == kStdinSource || options_.is_cluster;
  baseline_.Meet(resource_, source_);
}

std::string Excuses::ReasonFor(std::string_view policy, std::string_view rule,
                               std::string_view path, std::string_view digest, bool is_detail,
                               bool is_error) {
  if (options_.allow_ignores) {
    const std::string* reason = ignores_.ReasonFor(policy, rule, path);
    if (reason != nullptr) return *reason;
  }
  if (options_.baseline.empty()) return {};
  const FindingId id{std::string(policy), std::string(rule),
                     resource_,           StablePath(document_.root, path),
                     std::string(digest), source_};
  const Baseline::Match match = baseline_.Covers(
      id, digest.empty() || is_error ? ValueDigest(document_.root, path) : "", is_detail, is_error);
  const bool is_old = match == Baseline::Match::kOld;
  if (match == Baseline::Match::kNew) {
    for (std::string& source : baseline_.OtherSources(id)) other_sources_.insert(std::move(source));
  } else if (!is_old) {
    changed_values_.push_back(OutputError(
        options_.baseline, "the baseline records a different value for " + id.ToString()));
    changed_values_.back().hint = "fix the field, or accept its new value with --update-baseline";
  }
  return is_old || options_.update_baseline ? "in " + options_.baseline : std::string();
}

bool Excuses::IsSuppressedInVersion1(const std::string& policy, std::string_view rule,
                                     std::string_view path) {
  return (options_.allow_ignores && ignores_.ReasonFor(policy, rule, path) != nullptr) ||
         baseline_.CoversInVersion1(
             {policy, std::string(rule), resource_, StablePath(document_.root, path)});
}

void Excuses::FinishIgnores(input::Diagnostics& problems) {
  if (!std::exchange(options_.allow_ignores, false)) return;
  ignores_.Finish();
  problems.insert(problems.end(), ignores_.problems().begin(), ignores_.problems().end());
}

void Excuses::Finish(input::Diagnostics& problems, base::ErrorList& notes,
                     const std::string& holes) {
  FinishIgnores(problems);
  if (options_.baseline.empty()) return;
  if (options_.update_baseline) return WriteBaseline(problems, holes);
  const auto loose = [&](const std::string& what, const std::string& how = "") {
    notes.push_back(OutputError(options_.baseline, "some baseline entries suppress " + what));
    notes.back().hint = "rewrite the file with --update-baseline " + how + "to make it stricter";
  };
  if (const std::size_t count = baseline_.tolerated(); count != 0) {
    const std::string hidden = base::CountText(count, "violation", "violations");
    notes.push_back(OutputError(
        options_.baseline, "this version 1 baseline hides " + hidden + " that it does not list"));
    notes.back().hint =
        "rewrite it with --update-baseline to make it stricter: any later violation then fails the "
        "run";
  } else if (baseline_.without_value() != 0) {
    loose("any value of their field");
  } else if (baseline_.without_source() != 0) {
    loose("their finding in any file", "on all inputs ");
  }
  if (baseline_.without_digest() != 0) loose("any validation error of their field");
  NoteSources(notes);
  notes.insert(notes.end(), changed_values_.begin(), changed_values_.end());
  const std::vector<FindingId> outdated = baseline_.Outdated();
  if (outdated.empty()) return;
  const std::string gone = base::CountText(
      outdated.size(), "baseline finding no longer occurs: --update-baseline removes it",
      "baseline findings no longer occur: --update-baseline removes them");
  base::Error note =
      OutputError(options_.baseline, gone + (options_.lists ? "" : " (-v lists them)"));
  if (options_.lists) note.hint = base::Join(outdated, "\n    ", &FindingId::ToString);
  notes.push_back(std::move(note));
}

void Excuses::NoteSources(base::ErrorList& notes) const {
  constexpr std::size_t kMostSources = 3;
  if (baseline_.moved() != 0) {
    notes.push_back(OutputError(options_.baseline,
                                "some baseline entries suppress a finding in another file, because "
                                "their source no longer defines the resource"));
    notes.back().hint = "record the move with --update-baseline";
  }
  if (other_sources_.empty()) return;
  const std::vector<std::string> sources(other_sources_.begin(), other_sources_.end());
  notes.push_back(
      OutputError(options_.baseline, "the baseline lists some of these findings only for " +
                                         base::JoinSome(sources, kMostSources)));
  if (!has_unnamed_source_) return;
  notes.back().hint =
      options_.is_cluster
          ? "entries for files do not apply to a cluster; give each cluster its own baseline"
          : "the source of standard input is unknown; pass the directory with -r and --render, or "
            "give each stream its own baseline";
}

void Excuses::WriteBaseline(input::Diagnostics& problems, const std::string& holes) {
  if (!is_readable_) {
    base::Error kept =
        OutputError(options_.baseline, "the file is not a valid baseline and was not overwritten");
    kept.hint = "fix the baseline file, or pass another with --baseline";
    problems.push_back({input::Severity::kError, std::move(kept)});
    return;
  }
  const std::string findings = base::CountText(baseline_.found(), "finding", "findings");
  if (options_.dry_run) {
    confirmation_ =
        options_.baseline + ": baseline not written (dry run); this run has " + findings;
    return;
  }
  if (auto written = WriteWhole(options_.baseline, baseline_.Text() + holes); !written.ok()) {
    problems.push_back({input::Severity::kError, written.TakeError()});
    return;
  }
  confirmation_ = options_.baseline + ": baseline written, with " + findings;
  if (const std::size_t others = baseline_.untouched(); others != 0) {
    confirmation_ += " from this run, and " + std::to_string(others) + " kept for resources or " +
                     "policies outside it; remove the file first to start over";
  }
  if (has_unnamed_source_) {
    confirmation_ += options_.is_cluster ? "; give each cluster its own baseline"
                                         : "; give each stream its own baseline";
  }
}

}  // namespace portcullis::project
