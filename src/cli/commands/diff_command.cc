// `diff`: which verdicts change between two sets of policies, between two states of the manifests,
// or both. Each side is a run of its own, in the way of `apply`.

#include <unistd.h>
#include <cstdio>
#include <filesystem>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "cli/commands/commands.h"
#include "cli/run/session.h"
#include "doc/edit.h"
#include "input/source_names.h"
#include "project/revisions.h"
#include "project/verdicts.h"
#include "report/findings.h"
#include "report/output.h"

namespace portcullis::cli {
namespace {

using doc::Value;
using project::Verdict;
using project::VerdictChange;
using project::Weight;

// Paths of older revisions, `main:policies`, as folders that can be read.
class Revisions {
 public:
  // False after a message.
  bool Resolve(std::vector<std::string>& paths, const std::string& revision) {
    for (std::string& path : paths) {
      std::error_code error;
      std::string name = revision;
      std::string rest = path;
      const std::size_t colon = path.find(':');
      if (revision.empty()) {
        if (colon == std::string::npos || std::filesystem::exists(path, error)) continue;
        name = path.substr(0, colon);
        rest = path.substr(colon + 1);
      }
      auto found = PathIn(name, rest);
      if (!found.ok()) {
        std::fputs(report::DiagnosticText({input::Severity::kError, found.error()}, false).c_str(),
                   stderr);
        return false;
      }
      path = std::move(found).value();
    }
    return true;
  }

  std::string Shown(std::string path) const {
    for (const auto& [name, checkout] : checkouts_) path = checkout->Shown(path);
    return path;
  }

 private:
  base::Result<std::string> PathIn(const std::string& revision, const std::string& path) {
    auto [known, is_new] = checkouts_.try_emplace(revision);
    if (is_new) {
      known->second = std::make_unique<project::Checkout>();
      PC_TRY(known->second->Open(revision, "."));
    }
    return known->second->PathOf(path.empty() ? "." : path);
  }

  std::map<std::string, std::unique_ptr<project::Checkout>> checkouts_;
};

// Shows problems of both sides, each text once.
class ProblemWriter final : public report::Writer {
 public:
  ProblemWriter(const Revisions& revisions, bool color) : revisions_(revisions), color_(color) {}

  void Add(const report::ResourceResults&) override {}
  void Add(const report::Diagnostic& diagnostic) override {
    const report::Diagnostic shown = report::Printable(diagnostic);
    const std::string text = revisions_.Shown(report::DiagnosticText(shown, color_));
    if (told_.insert(text).second) std::fputs(text.c_str(), stderr);
  }
  void Finish(const report::Summary&) override {}

 private:
  const Revisions& revisions_;
  bool color_;
  std::set<std::string> told_;
};

class DiffRun {
 public:
  explicit DiffRun(const Args& args)
      : args_(args), problems_(revisions_, UseColor(args, STDERR_FILENO)) {}

  int Run() {
    Args before = args_;
    Args after = args_;
    if (args_.diff.since.empty()) {
      before.policies = {args_.policies.front()};
      after.policies = {args_.policies.back()};
    }
    if (!args_.diff.old_resources.empty()) before.resources = args_.diff.old_resources;
    for (auto* paths : {&before.policies, &before.resources, &before.exceptions}) {
      if (!revisions_.Resolve(*paths, args_.diff.since)) return kExitInput;
    }
    for (auto* paths : {&after.policies, &after.resources, &after.exceptions}) {
      if (!revisions_.Resolve(*paths, {})) return kExitInput;
    }
    const project::Verdicts old_ones = Evaluate(before);
    const project::Verdicts new_ones = Evaluate(after);
    const std::vector<VerdictChange> changes = project::Verdicts::Compare(old_ones, new_ones);
    for (const VerdictChange& change : changes) ++(change.is_worse() ? worse_ : better_);
    if (args_.format == "text") {
      PrintText(changes);
    } else {
      PrintDocument(changes);
    }
    RunOutcome outcome;
    outcome.input_errors = errors_;
    outcome.failures = changes.size();
    outcome.nothing_evaluated = rows_ == 0;
    return ExitStatus(outcome, args_);
  }

 private:
  project::Verdicts Evaluate(const Args& args) {
    project::Verdicts out;
    input::SecretMask secrets(!args.show_secrets);
    DiagnosticSink sink(&problems_, false, nullptr, &secrets);
    Session session(args, sink);
    session.Load();
    session.EvaluateAll([&](const input::Document& document, const engine::ManifestResult& result) {
      for (const policy::ResultRow& row : result.answer.rows) {
        ++rows_;
        Verdict verdict;
        verdict.word = policy::OutcomeName(row.outcome);
        verdict.weight = WeightOf(row.outcome);
        if (verdict.weight != Weight::kFine) {
          verdict.message = report::PrintableText(secrets.Masked(std::string(row.message)));
        }
        verdict.place = document.LocateField(row.path);
        verdict.place.file = input::WithCloneUrls(revisions_.Shown(verdict.place.file));
        out.Add({project::PathBelow(document.file, args.resources),
                 session.IdOf(document).ToString(), row.policy->name, std::string(row.rule)},
                std::move(verdict));
      }
    });
    sink.Finish();
    errors_ += sink.errors();
    resources_ = session.resources();
    return out;
  }

  static Weight WeightOf(policy::Outcome outcome) {
    switch (outcome) {
      case policy::Outcome::kFail:
        return Weight::kFailure;
      case policy::Outcome::kWarn:
        return Weight::kWarning;
      case policy::Outcome::kError:
        return Weight::kError;
      default:
        return Weight::kFine;
    }
  }

  // Where the worse of the two is.
  static const Verdict& Telling(const VerdictChange& change) {
    return change.is_worse() ? change.after : change.before;
  }

  void PrintText(const std::vector<VerdictChange>& changes) const {
    const report::Style style(UseColor(args_, STDOUT_FILENO));
    std::string out;
    std::string file;
    for (const VerdictChange& change : changes) {
      const Verdict& telling = Telling(change);
      if (telling.place.file != file) {
        file = telling.place.file;
        out += (out.empty() ? "" : "\n") + style.Bold(report::PrintableLine(file)) + "\n";
      }
      const std::string words = change.before.word + " -> " + change.after.word;
      out +=
          "  " + std::to_string(telling.place.line) + ":" + std::to_string(telling.place.column) +
          "  " + (change.is_worse() ? style.Red(words) : style.Green(words)) + "  " +
          style.Bold(report::PrintableLine(change.id.policy +
                                           (change.id.rule.empty() ? "" : "/" + change.id.rule))) +
          "  " + report::PrintableLine(change.id.resource) + "\n";
      if (!telling.message.empty())
        out += report::Indent(telling.message, 10, TerminalWidth(STDOUT_FILENO));
    }
    out += (out.empty() ? "" : "\n") + std::to_string(resources_) +
           (resources_ == 1 ? " resource: " : " resources: ") + std::to_string(worse_) +
           (worse_ == 1 ? " verdict" : " verdicts") + " worse, " + std::to_string(better_) +
           " better\n";
    std::fwrite(out.data(), 1, out.size(), stdout);
  }

  void PrintDocument(const std::vector<VerdictChange>& changes) const {
    base::Arena arena;
    const auto number = [](std::size_t n) { return Value::Int(static_cast<std::int64_t>(n)); };
    std::vector<Value> items;
    for (const VerdictChange& change : changes) {
      const Verdict& telling = Telling(change);
      doc::MapBuilder item;
      item.Set("policy", Value::String(change.id.policy));
      item.Set("rule", Value::String(change.id.rule));
      item.Set("resource", Value::String(change.id.resource));
      item.Set("file", Value::String(telling.place.file));
      item.Set("line", number(telling.place.line));
      item.Set("column", number(telling.place.column));
      item.Set("before", Value::String(change.before.word));
      item.Set("after", Value::String(change.after.word));
      item.Set("message", Value::String(telling.message));
      items.push_back(item.Build(arena));
    }
    doc::MapBuilder out;
    out.Set("schema", Value::String("portcullis/diff/v1"));
    out.Set("changes", doc::MakeList(arena, items));
    out.Set("worse", number(worse_));
    out.Set("better", number(better_));
    PrintMachineDocument(args_, out.Build(arena));
  }

  const Args& args_;
  Revisions revisions_;
  ProblemWriter problems_;
  std::size_t errors_ = 0;
  std::size_t resources_ = 0;
  std::size_t rows_ = 0;
  std::size_t worse_ = 0;
  std::size_t better_ = 0;
};

}  // namespace

int RunDiff(const Args& args) {
  if (!CheckInputs(args)) return kExitInput;
  if (args.diff.since.empty() && args.policies.size() != 2) {
    std::fputs(
        "error: diff needs two sets of policies: pass two files or directories, or --since\n",
        stderr);
    return kExitInput;
  }
  return DiffRun(args).Run();
}

}  // namespace portcullis::cli
