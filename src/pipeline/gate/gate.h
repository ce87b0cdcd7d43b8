#ifndef PORTCULLIS_PIPELINE_GATE_GATE_H_
#define PORTCULLIS_PIPELINE_GATE_GATE_H_

// Holds the state that all environments of one `apply`, `validate` or `scan` run share: the output,
// the counts and the final verdict. The exit status, the closing lines and every output format
// derive from that verdict. It is not thread-safe.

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

// Returns true if --strict fails on this class of unchecked input. Encrypted objects are exempt,
// because no run could check them. Missing schemas and unknown validation rules count only with
// strict validation, which `apply` does not do by default.
bool CountsWhenStrict(project::Gap gap, ValidateMode mode);

// Returns true if the error says that an input is wrong. Returns false if an input cannot be read
// or found, a tool is missing, or a download may have failed.
bool IsMistakeInInput(const base::Error& error);

class Gate {
 public:
  // `options` and `output` must outlive this object. `environments` is the number of environments
  // that will run.
  Gate(const Options& options, std::size_t environments, ResultSink& output);

  ResultSink& output() { return output_; }
  report::Summary& summary() { return summary_; }

  // Begins the next environment. Both arguments must stay valid until another environment begins.
  void Start(baseline::Excuses& excuses, project::RepositoryReader& reader);
  // Begins an environment like Start, but does not register for its problems. The caller must pass
  // failed releases to AddFailedRelease, and other problems to Excuses.
  void Use(baseline::Excuses& excuses, project::RepositoryReader& reader);
  // Declares that a later run may repeat the findings of this one, with another version of the
  // policies.
  void ExpectRepeats() { has_several_runs_ = true; }
  // Returns true if the baseline accepts that this release (a Flux or Argo CD object) fails to
  // build.
  bool AddFailedRelease(const project::UncheckedInput& unchecked);
  // Looks up an input that could not be checked in the baseline, without counting it.
  baseline::Match ObserveUnchecked(const project::UncheckedInput& unchecked);
  // Returns true if the baseline accepts this error or warning. `object` may be null.
  bool Excuses(const input::Diagnostic& problem, const input::Document* object);
  // Returns true if the run looks for unchecked inputs of the class that a baseline entry calls
  // `gap`.
  bool LooksFor(std::string_view gap) const;
  // These return true if a flag names this class of unchecked input: --accept for IsAccepted, and
  // --fail-on for IsNamed.
  bool IsAccepted(project::Gap gap) const;
  bool IsNamed(project::Gap gap) const;
  // Returns true if an earlier environment had this finding.
  bool IsRepeated(const report::ResourceId& resource, const report::Result& result);
  // Counts an object. If the object is unchecked, report that before this call. `is_workload` is
  // true for a Pod or a Pod controller that a policy has evaluated.
  void CountObject(bool is_checked, bool is_workload = false);
  // Adds a line for the user, which is printed after the warnings.
  void Say(std::string line);
  // Makes the run advise checking the workloads' Pods, in case nothing else was checked.
  void AdviseCheckingPods() { advises_checking_pods_ = true; }
  // Ends the environment. `objects` is the number of unchecked entries in `record` that are
  // objects.
  void End(const std::string& environment, const project::InputRecord& record, std::size_t objects,
           bool evaluated_nothing);
  // Call it before End if the run has only judged with a further version of the policies. Its
  // unchecked inputs and shared findings are then not counted again.
  void ForgetRepeats();

  // Passes the run's Conclusion to the output, and returns the exit status.
  int Finish(std::string_view manifests);

 private:
  // Returns how much of the input to hide, because the tool that rendered it may have inserted
  // values from a Secret.
  baseline::Hiding HidingFor(std::string_view input) const;
  project::UncheckedInput WithoutSecrets(project::UncheckedInput unchecked, baseline::Hiding hiding,
                                         base::Arena& arena);
  baseline::Match Observe(baseline::Observation observed, const baseline::OldIdentitiesAt& old);
  // Warns about patches that name no kind. Call it after computing the identity of an input,
  // because that step finds these patches.
  void WarnOfUnknownTargets(std::string_view file);
  // Returns the file that the user must edit: the file that defines the unchecked object, or else
  // the input itself.
  std::string FileOf(const project::UncheckedInput& unchecked);
  // Records an input that could not be checked. Returns true if the baseline accepts it.
  bool AddUnchecked(const project::UncheckedInput& unchecked);
  void FailOn(const project::UncheckedInput& unchecked, baseline::Match match);
  void ShowExcused(base::Error error, bool is_error);
  bool IsRecorded(const input::Diagnostic& problem, const input::Document* object);
  const report::Summary& Judge();

  const Options& options_;
  bool has_several_runs_;
  ResultSink& output_;
  DiagnosticSink& sink_;
  input::SecretMask& secrets_;
  // `excuses_` and `reader_` belong to the current environment.
  baseline::Excuses* excuses_ = nullptr;
  project::RepositoryReader* reader_ = nullptr;
  baseline::WarningObserver warnings_;
  baseline::SecretPatches secret_patches_;
  report::Summary summary_;
  report::Ending ending_;
  // The unchecked inputs that fail the run, by class.
  std::array<report::Cause, project::kGapNames.size()> unchecked_;
  // An unchecked input or object counts once, however many reasons it has. These maps hold this
  // environment's unchecked inputs and the current object, each with the cause under which it is
  // counted, or null.
  using CountedOnce = std::map<std::pair<std::string, std::string>, report::Cause*>;
  CountedOnce unchecked_inputs_;
  CountedOnce unchecked_object_;
  // Hashes of the findings and unchecked inputs of this environment, and of earlier environments.
  std::set<std::size_t> current_hashes_;
  std::set<std::size_t> earlier_hashes_;
  std::size_t repeated_ = 0;  // This environment's findings that an earlier environment had too.
  std::size_t unusable_ = 0;  // inputs in the state `error`
  std::size_t excused_inputs_ = 0;  // This environment's inputs that the baseline records.
  bool can_record_ = false;         // True if a baseline could accept one of the causes of failure.
  bool evaluated_nothing_ = false;
  bool advises_checking_pods_ = false;
  std::vector<std::string> empty_environments_;
  std::vector<std::string> remarks_;
  base::Arena arena_;
  std::vector<doc::Value> inputs_;  // filled only with -v
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_GATE_GATE_H_
