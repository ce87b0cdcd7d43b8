// `diff`: which decisions change between two sets of policies, between two states of the manifests,
// or both. Each side is a run of its own, in the way of `apply`.

#include <unistd.h>
#include <algorithm>
#include <cstdio>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/count_text.h"
#include "base/join.h"
#include "cli/commands/commands.h"
#include "cli/diff/diff_side.h"
#include "cli/diff/diff_versions.h"
#include "doc/accessors.h"
#include "mistakes/background_rules.h"
#include "report/findings.h"
#include "report/output.h"
#include "search/controller_settings.h"

namespace portcullis::cli {
namespace {

// Shows problems of both sides, each text once. Those of loading wait until both are loaded.
class ProblemWriter final : public report::Writer {
 public:
  ProblemWriter(const DiffInputs& inputs, bool color) : inputs_(inputs), color_(color) {}

  void Add(const report::ResourceResults&) override {}
  void Add(const report::Diagnostic& diagnostic) override {
    if (is_loading_) return held_.push_back(diagnostic);
    const report::Diagnostic shown = report::Printable(diagnostic);
    const std::string text = inputs_.Shown(report::DiagnosticText(shown, color_));
    if (told_.insert(text).second) report::PrintText(text, stderr);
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
  const DiffInputs& inputs_;
  bool color_;
  bool is_loading_ = true;
  std::vector<report::Diagnostic> held_;
  std::set<std::string> told_;
};

// Both sides generate their objects anew, so comparing those does not show what existing ones keep.
void WarnOfKeptValues(DiffSide& before, DiffSide& after) {
  std::map<std::string_view, std::vector<doc::Value>> old_by_name;
  for (const doc::Value& policy : before.Documents())
    old_by_name[doc::MapAt(policy, "metadata").StringAt("name")].push_back(policy);
  for (const doc::Value& policy : after.Documents()) {
    const std::string_view name = doc::MapAt(policy, "metadata").StringAt("name");
    for (const doc::Value& old_policy : old_by_name[name]) {
      for (base::Error& warning : mistakes::FindValuesKeptByEdit(old_policy, policy)) {
        warning.message.insert(
            0, "in " + std::string(policy.StringAt("kind")) + " " + std::string(name) + ", ");
        after.sink().Advice(warning);
      }
    }
  }
}

// Warns of the changes to the policies that comparing decisions may not show.
void WarnOfOtherChanges(DiffSide& before, DiffSide& after) {
  for (const input::Document& document : after.DeployedOnlyBy(before)) {
    base::Error left(base::ErrorCode::kNotFound,
                     std::string(document.kind) + " " + std::string(document.name()) +
                         " has left the build, and is compared as if it were deleted");
    left.span = document.Locate({});
    after.sink().Advice(left);
  }
  for (const std::string& name :
       search::ChangedControllerSettings(before.session().policies(), after.session().policies())) {
    after.sink().Advice({base::ErrorCode::kUnsupported,
                         "the sides differ in " + name + ", whose later effects are not compared"});
  }
  WarnOfKeptValues(before, after);
}

// Returns the side of the same environment, or else the first one.
DiffSide& CounterpartOf(const DiffSide& side, std::deque<DiffSide>& others) {
  const auto same = std::ranges::find_if(
      others, [&side](const DiffSide& other) { return other.name() == side.name(); });
  return same == others.end() ? others.front() : *same;
}

// The options of both sides, with an element for each environment.
struct SideOptions {
  std::vector<Args> before;
  std::vector<Args> after;
};

class DiffRun {
 public:
  // Loads both sides. Nothing is shown until Run is called.
  DiffRun(const Args& args, const DiffInputs& inputs, const SideOptions& options)
      : args_(args), inputs_(inputs), problems_(inputs, UseColor(args, STDERR_FILENO)) {
    Load(options.before, old_results_, before_);
    Load(options.after, new_results_, after_);
  }

  // If releases deploy several versions of the policies, this gives `options` an element for each
  // pair of versions that a cluster has before and after. Returns true in that case.
  bool SplitByVersions(SideOptions& options) {
    const auto versions_of = [](std::deque<DiffSide>& sides, const Args& args) {
      const auto same = std::ranges::find(sides, args.environment, &DiffSide::name);
      return same == sides.end() ? PolicyVersions(1) : same->session().reader().PolicyVersions();
    };
    bool has_several = false;
    for (std::vector<Args>* side : {&options.before, &options.after}) {
      for (Args& args : std::exchange(*side, {})) {
        const std::vector<VersionPair> pairs =
            PairVersions(versions_of(before_, args), versions_of(after_, args));
        has_several = has_several || pairs.size() > 1;
        for (const VersionPair& pair : pairs) {
          args.search.policy_version = side == &options.before ? pair.before : pair.after;
          if (pairs.size() > 1) args.diff.cluster = pair.cluster;
          side->push_back(args);
        }
      }
    }
    return has_several;
  }

  // A validation that no build includes still judges, which would hide that it has left or joined
  // a build. This leaves each such file out of `options`, and returns true if there was one.
  bool LeaveOutUndeployed(SideOptions& options) {
    bool has_any = false;
    const auto leave_out = [&](std::deque<DiffSide>& sides, std::deque<DiffSide>& others,
                               std::vector<Args>& args) {
      for (std::size_t i = 0; i < sides.size(); ++i) {
        for (const input::Document& one :
             sides[i].DeployedOnlyBy(CounterpartOf(sides[i], others))) {
          args[i].left_out_policies.emplace(one.input);
          has_any = true;
        }
      }
    };
    leave_out(before_, after_, options.before);
    leave_out(after_, before_, options.after);
    return has_any;
  }

  int Run() {
    for (DiffSide& side : before_)
      problems_.Correct(side.IgnorePoliciesBoundBy(CounterpartOf(side, after_)));
    for (DiffSide& side : after_)
      problems_.Correct(side.IgnorePoliciesBoundBy(CounterpartOf(side, before_)));
    const base::ErrorList missing = inputs_.MissingParts();
    for (const base::Error& warning : missing) before_.front().sink().Advice(warning);
    if (const std::vector<std::string>& keys = inputs_.settings().changed; !keys.empty()) {
      after_.front().sink().Advice({base::ErrorCode::kUnsupported,
                                    "these settings, or their files, have changed and "
                                    "may change whether `apply` fails: " +
                                        base::Join(keys)});
    }
    problems_.EndLoading();
    for (DiffSide& side : after_) WarnOfOtherChanges(CounterpartOf(side, before_), side);
    RunOutcome outcome = args_.diff.search ? SearchDifferences(args_, before_, after_) : Compare();
    if (args_.diff.search) CompareUncheckedInputs();
    if (!missing.empty()) {
      outcome.nothing_evaluated = true;
      outcome.nothing =
          base::CountText(missing.size(), "submodule was", "submodules were") + " not compared";
    }
    for (DiffSide* side : all_) {
      outcome.input_errors += side->sink().errors();
      side->sink().Finish();
      for (const std::string& example : side->sink().error_examples())
        outcome.error_examples.push_back(inputs_.Shown(example));
    }
    outcome.failure = "difference";
    outcome.several_failures = "differences";
    return Conclude(outcome, args_, args_.format == "text");
  }

 private:
  void Load(const std::vector<Args>& environments, DiffResults& results,
            std::deque<DiffSide>& sides) {
    for (const Args& environment : environments) {
      TargetClusterOf(environment);
      all_.push_back(&sides.emplace_back(environment, inputs_, problems_, results,
                                         &results == &old_results_ ? nullptr : &old_results_));
    }
  }

  UncheckedChanges CompareUncheckedInputs() {
    return CompareUnchecked(old_results_.unchecked, new_results_.unchecked, before_.front().sink(),
                            after_.front().sink());
  }

  RunOutcome Compare() {
    DiffSide& before = before_.front();
    DiffSide& after = after_.front();
    DiffReport diff;
    if (args_.scan.enabled) {
      diff = CompareInCluster(before, after);
    } else {
      for (DiffSide& side : before_) side.EvaluateManifests(nullptr);
      for (std::size_t i = 0; i < after_.size(); ++i)
        after_[i].EvaluateManifests(i < before_.size() ? &before_[i] : nullptr);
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
    diff.uncompared_settings = inputs_.settings().changed;
    UncheckedChanges unchecked = CompareUncheckedInputs();
    diff.unchecked_inputs = std::move(unchecked.names);
    if (inputs_.settings().has_excuses() && diff.decisions.empty() && diff.has_lasting_violations) {
      after.sink().Advice({base::ErrorCode::kUnsupported,
                           "some objects have violations on both sides; only `apply` shows whether "
                           "the baseline or an ignore covers them"});
    }
    if (diff.rows == 0 && diff.resources != 0 && diff.shown_workloads().empty())
      after.sink().Advice({base::ErrorCode::kNotFound, "no policy applied to any object"});
    for (DiffSide* side : all_) side->sink().Finish();
    if (args_.format == "text") {
      const std::string text = DiffText(diff, report::Style(UseColor(args_, STDOUT_FILENO)),
                                        TerminalWidth(STDOUT_FILENO));
      report::PrintText(text, stdout);
    } else {
      base::Arena arena;
      PrintMachineDocument(args_, DiffDocument(diff, arena).Build(arena));
    }
    RunOutcome outcome;
    outcome.failures = diff.decisions.size() + diff.workloads.size();
    outcome.unchecked = std::move(unchecked.causes);
    outcome.nothing_evaluated = diff.rows == 0 || !diff.undecided.empty();
    if (!diff.shown_workloads().empty())
      outcome.nothing =
          "the policies apply only to the Pods of these workloads, which count with --since and "
          "--check-pods";
    if (!diff.undecided.empty())
      outcome.nothing =
          base::CountText(diff.undecided.size(), "object was", "objects were") + " not compared";
    return outcome;
  }

  const Args& args_;
  const DiffInputs& inputs_;
  ProblemWriter problems_;
  DiffResults old_results_;
  DiffResults new_results_;
  // Each side has an element for each of its environments.
  std::deque<DiffSide> before_;
  std::deque<DiffSide> after_;
  std::vector<DiffSide*> all_;
};

}  // namespace

int RunDiff(const Args& args) {
  DiffInputs inputs;
  if (!inputs.Open(args)) return kExitInput;
  SideOptions options{inputs.before(), inputs.after()};
  std::optional<DiffRun> run(std::in_place, args, inputs, options);
  if (!args.scan.enabled && run->SplitByVersions(options)) run.emplace(args, inputs, options);
  if (run->LeaveOutUndeployed(options)) run.emplace(args, inputs, options);
  return run->Run();
}

}  // namespace portcullis::cli
