#ifndef PORTCULLIS_PIPELINE_GATE_GATE_H_
#define PORTCULLIS_PIPELINE_GATE_GATE_H_

// What all environments of one `apply`, `validate` or `scan` share: the sink, the counts, and
// the one ending from which the exit status, the last lines and every format come. One thread.

#include <array>
#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/arena.h"
#include "baseline/excuses.h"
#include "baseline/input_identities.h"
#include "input/secrets.h"
#include "pipeline/gate/result_sink.h"
#include "pipeline/inputs/diagnostics.h"
#include "pipeline/inputs/options.h"
#include "project/files/input_record.h"
#include "project/repository_reader.h"
#include "report/results.h"

namespace portcullis::pipeline {

// Whether --strict fails on the class. No run could check an encrypted object, and `apply` is about
// schemas only if it is told so.
bool CountsWhenStrict(project::Gap gap, ValidateMode mode);

// Whether the error says that an input is wrong, rather than that it cannot be read or found, that
// a tool is missing, or that a download may have failed.
bool IsMistakeInInput(const base::Error& error);

class Gate {
 public:
  // `options` and `output` are borrowed. `environments`: how many will run.
  Gate(const Options& options, std::size_t environments, ResultSink& output);

  ResultSink& output() { return output_; }
  report::Summary& summary() { return summary_; }

  // The next environment. Both are borrowed until the one after it.
  void Start(baseline::Excuses& excuses, project::RepositoryReader& reader);
  // The same for a caller that itself passes on what the baseline may accept, with the next two.
  void Use(baseline::Excuses& excuses, project::RepositoryReader& reader);
  // These return whether the baseline accepts a release that fails to build, or a problem.
  bool AddFailedRelease(const project::UncheckedInput& unchecked);
  bool Excuses(const input::Diagnostic& problem, const input::Document* object);
  // Whether the run looks for unchecked inputs of this class of a baseline.
  bool LooksFor(std::string_view gap) const;
  // These return true if --accept, or --fail-on, names this class of unchecked input.
  bool IsAccepted(project::Gap gap) const;
  bool IsNamed(project::Gap gap) const;
  // Whether an earlier environment had this finding.
  bool IsRepeated(const report::ResourceId& resource, const report::Result& result);
  // Comes after the object has been reported as unchecked, if it is. `is_workload`: it is a Pod or
  // a controller of Pods, and a policy has evaluated it.
  void CountObject(bool is_checked, bool is_workload = false);
  // A line for people, after the warnings.
  void Say(std::string line);
  // Nothing was checked, but the Pods of the workloads could be.
  void AdviseCheckingPods() { advises_checking_pods_ = true; }
  // Ends the environment. `objects`: how many of the unchecked entries of its record are objects.
  void End(const std::string& environment, const project::InputRecord& record, std::size_t objects,
           bool evaluated_nothing);

  // Gives the sink its Conclusion. Returns the exit status.
  int Finish(std::string_view manifests);

 private:
  // How much to hide of what a tool may have put into the input from a Secret.
  baseline::Hiding HidingFor(std::string_view input) const;
  project::UncheckedInput WithoutSecrets(project::UncheckedInput unchecked, baseline::Hiding hiding,
                                         base::Arena& arena);
  baseline::Match Observe(baseline::Observation observed, const baseline::OldIdentitiesAt& old);
  baseline::Match ObserveUnchecked(const project::UncheckedInput& unchecked);
  // Call it after computing the identity of an input, which finds the patches that lack a kind.
  void WarnOfUnknownTargets(std::string_view file);
  // The file to edit: the one that defines the unchecked input's object, or else its input.
  std::string FileOf(const project::UncheckedInput& unchecked);
  // Returns whether the baseline accepts the unchecked input.
  bool AddUnchecked(const project::UncheckedInput& unchecked);
  void FailOn(const project::UncheckedInput& unchecked, baseline::Match match);
  void ShowExcused(base::Error error, bool is_error);
  bool IsRecorded(const input::Diagnostic& problem, const input::Document* object);
  const report::Summary& Judge();

  const Options& options_;
  bool has_several_environments_;
  ResultSink& output_;
  DiagnosticSink& sink_;
  input::SecretMask& secrets_;
  baseline::Excuses* excuses_ = nullptr;  // of the current environment, as is the next
  project::RepositoryReader* reader_ = nullptr;
  baseline::WarningObserver warnings_;
  baseline::SecretPatches secret_patches_;
  report::Summary summary_;
  report::Ending ending_;
  std::array<report::Cause, project::kGapNames.size()> unchecked_;  // that fail the run
  // What is unchecked counts once, however many reasons it has. These are the inputs of this
  // environment and the current object, each with the cause that counts it, or null.
  using CountedOnce = std::map<std::pair<std::string, std::string>, report::Cause*>;
  CountedOnce unchecked_inputs_;
  CountedOnce unchecked_object_;
  std::set<std::size_t> told_;      // hashes of this environment's findings and unchecked inputs
  std::set<std::size_t> earlier_;   // and of those before it
  std::size_t repeated_ = 0;        // findings of this environment
  std::size_t unusable_ = 0;        // inputs in the state `error`
  std::size_t excused_inputs_ = 0;  // those of this environment that the baseline records
  bool can_record_ = false;         // a baseline could take a cause
  bool evaluated_nothing_ = false;
  bool advises_checking_pods_ = false;
  std::vector<std::string> empty_environments_;
  std::vector<std::string> said_;
  base::Arena arena_;
  std::vector<doc::Value> inputs_;  // with -v
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_GATE_GATE_H_
