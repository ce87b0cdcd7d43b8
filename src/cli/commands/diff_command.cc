// `diff`: which decisions change between two sets of policies, between two states of the manifests,
// or both. Each side is a run of its own, in the way of `apply`.

#include <unistd.h>
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "base/count_text.h"
#include "cli/commands/commands.h"
#include "cli/commands/diff_side.h"
#include "doc/accessors.h"
#include "go/time.h"
#include "input/oci_inputs.h"
#include "mistakes/replaced_values.h"
#include "project/git/revisions.h"
#include "report/findings.h"
#include "report/output.h"
#include "search/controller_settings.h"

namespace portcullis::cli {
namespace {

// Paths of older revisions, `main:policies`, as folders that can be read.
class Revisions {
 public:
  // False after a message.
  bool Resolve(std::vector<std::string>& paths, const std::string& revision) {
    for (std::string& path : paths) {
      if (input::IsOciUrl(path)) continue;  // it is refused when it is read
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

// Shows problems of both sides, each text once. Those of loading wait until both are loaded.
class ProblemWriter final : public report::Writer {
 public:
  ProblemWriter(const Revisions& revisions, bool color) : revisions_(revisions), color_(color) {}

  void Add(const report::ResourceResults&) override {}
  void Add(const report::Diagnostic& diagnostic) override {
    if (is_loading_) return held_.push_back(diagnostic);
    const report::Diagnostic shown = report::Printable(diagnostic);
    const std::string text = revisions_.Shown(report::DiagnosticText(shown, color_));
    if (told_.insert(text).second) std::fputs(text.c_str(), stderr);
  }
  void Finish(const report::Summary&) override {}

  // Each takes the place of the held problem that has its code and its place.
  void Correct(const base::ErrorList& corrections) {
    for (const base::Error& correction : corrections) {
      for (report::Diagnostic& held : held_) {
        if (held.error.code == correction.code &&
            held.error.span.ToString() == correction.span.ToString())
          held.error = correction;
      }
    }
  }
  void EndLoading() {
    is_loading_ = false;
    for (const report::Diagnostic& held : std::exchange(held_, {})) Add(held);
  }

 private:
  const Revisions& revisions_;
  bool color_;
  bool is_loading_ = true;
  std::vector<report::Diagnostic> held_;
  std::set<std::string> told_;
};

// Both sides draw the same random values, so comparing their objects does not show this.
void WarnOfReplacedValues(DiffSide& before, DiffSide& after) {
  const std::vector<doc::Value> old_policies = before.Documents();
  for (const doc::Value& policy : after.Documents()) {
    for (const doc::Value& old_policy : old_policies) {
      for (base::Error& warning : mistakes::FindValuesReplacedByEdit(old_policy, policy)) {
        warning.message.insert(0, "in " + std::string(policy.StringAt("kind")) + " " +
                                      std::string(doc::MapAt(policy, "metadata").StringAt("name")) +
                                      ", ");
        after.sink().Advice(warning);
      }
    }
  }
}

class DiffRun {
 public:
  explicit DiffRun(const Args& args)
      : args_(args), problems_(revisions_, UseColor(args, STDERR_FILENO)) {}

  int Run() {
    Args after = args_;
    // Both sides see the same moment, unless they are given their own.
    if (after.now.empty()) after.now = go::FormatRfc3339({RunTime(args_) / 1'000'000'000, 0});
    Args before = after;
    if (!args_.diff.old_now.empty()) before.now = args_.diff.old_now;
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
    const auto is_read_once = [&after](const std::string& path) {
      std::error_code error;
      return (path == "-" || std::filesystem::is_fifo(path, error)) &&
             std::ranges::count(after.resources, path) != 0;
    };
    if (std::ranges::any_of(before.resources, is_read_once)) {
      std::fputs(
          "error: both sides read the manifests: pass a file, not a pipe or standard input\n",
          stderr);
      return kExitInput;
    }
    const auto shown = [this](const std::string& path) { return revisions_.Shown(path); };
    DiffSide old_side(std::move(before), problems_, shown);
    DiffSide new_side(std::move(after), problems_, shown);
    problems_.Correct(old_side.IgnorePoliciesBoundBy(new_side));
    problems_.Correct(new_side.IgnorePoliciesBoundBy(old_side));
    problems_.EndLoading();
    for (const std::string& name :
         search::ChangedControllerSettings(old_side.Documents(), new_side.Documents()))
      new_side.sink().Advice(
          {base::ErrorCode::kUnsupported,
           "the sides differ in " + name + ", whose later effects are not compared"});
    WarnOfReplacedValues(old_side, new_side);
    RunOutcome outcome = args_.diff.search ? SearchDifferences(args_, old_side, new_side)
                                           : Compare(old_side, new_side);
    outcome.input_errors += old_side.sink().errors() + new_side.sink().errors();
    for (DiffSide* side : {&old_side, &new_side}) {
      side->sink().Finish();
      for (const std::string& example : side->sink().error_examples())
        outcome.error_examples.push_back(revisions_.Shown(example));
    }
    outcome.failure = "difference";
    outcome.several_failures = "differences";
    return Conclude(outcome, args_, args_.format == "text");
  }

 private:
  RunOutcome Compare(DiffSide& before, DiffSide& after) const {
    DiffReport diff;
    if (args_.scan.enabled) {
      diff = CompareInCluster(before, after);
    } else {
      before.EvaluateManifests();
      after.EvaluateManifests();
      diff = DiffSide::Compare(before, after);
    }
    for (const DecisionChange& pair : diff.undecided) {
      const search::Objection& error =
          *std::ranges::find(pair.after->decision.objections, true, &search::Objection::is_error);
      base::Error problem(base::ErrorCode::kUnsupported,
                          pair.resource + " was not compared, because both sides have an error");
      problem.span = pair.after->place;
      problem.hint = error.policy + ": " + error.message;
      after.sink().Advice(problem);
    }
    if (diff.rows == 0 && diff.resources != 0)
      after.sink().Advice({base::ErrorCode::kNotFound, "no policy applied to any object"});
    before.sink().Finish();
    after.sink().Finish();
    if (args_.format == "text") {
      const std::string text = DiffText(diff, report::Style(UseColor(args_, STDOUT_FILENO)),
                                        TerminalWidth(STDOUT_FILENO));
      std::fwrite(text.data(), 1, text.size(), stdout);
    } else {
      base::Arena arena;
      PrintMachineDocument(args_, DiffDocument(diff, arena).Build(arena));
    }
    RunOutcome outcome;
    outcome.failures = diff.decisions.size() + diff.workloads.size();
    outcome.nothing_evaluated = diff.rows == 0 || !diff.undecided.empty();
    if (!diff.undecided.empty())
      outcome.nothing =
          base::CountText(diff.undecided.size(), "object was", "objects were") + " not compared";
    return outcome;
  }

  const Args& args_;
  Revisions revisions_;
  ProblemWriter problems_;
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
  for (const auto* inputs : {&args.policies, &args.resources, &args.exceptions}) {
    for (const std::string& input : *inputs) {
      std::error_code error;
      if (!std::filesystem::equivalent(input, args.diff.counterexamples, error)) continue;
      std::fputs("error: --counterexamples would overwrite an input\n", stderr);
      return kExitInput;
    }
  }
  return DiffRun(args).Run();
}

}  // namespace portcullis::cli
