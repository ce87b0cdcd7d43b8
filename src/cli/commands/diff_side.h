#ifndef PORTCULLIS_CLI_COMMANDS_DIFF_SIDE_H_
#define PORTCULLIS_CLI_COMMANDS_DIFF_SIDE_H_

// One side of `diff` in one environment: its policies, loaded as for `apply`, and what they decide.
// One thread.

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cli/commands/commands.h"
#include "cli/commands/diff_inputs.h"
#include "cli/commands/diff_report.h"
#include "cli/commands/diff_unchecked.h"
#include "pipeline/session/session.h"

namespace portcullis::cli {

// What one side has decided, in all its environments.
struct DiffResults {
  struct Recorded {
    std::string environment;
    std::string file;
    PlacedDecision placed;
  };

  std::set<std::string> environments;
  project::Verdicts verdicts;
  std::map<std::string, std::vector<Recorded>> decisions;  // by resource
  std::vector<UncheckedPart> unchecked;                    // with --since
  std::size_t resources = 0;
  std::size_t rows = 0;
};

// What one side has decided about one object.
struct ObjectResults {
  std::string resource;
  DiffResults::Recorded recorded;
  std::vector<std::pair<project::VerdictId, project::Verdict>> verdicts;
};

class DiffSide {
 public:
  // Loads the policies. `old_results` is null for the old side. The arguments must outlive this
  // object.
  DiffSide(Args args, const DiffInputs& inputs, report::Writer& problems, DiffResults& results,
           const DiffResults* old_results);

  // A native policy without a binding is normally evaluated as if it denied. If the other side
  // binds it, the binding is the change, and the policy does nothing on this side. Returns the
  // warnings that replace those of loading, which said that these policies are evaluated.
  base::ErrorList IgnorePoliciesBoundBy(const DiffSide& other);
  // The filter for engine::Options::only; empty if all policies take part.
  std::function<bool(const policy::PolicyInfo&)> only() const;
  // The policies, bindings and exceptions that loaded.
  std::vector<doc::Value> Documents();

  // Evaluates all manifests and payloads. It takes what it can from `old_side`, which has done so
  // already, or is null.
  void EvaluateManifests(DiffSide* old_side);
  // The results for one object. `file` tells it from others of its name. `locate` gives the place
  // of a field, and `secrets` knows the Secrets that the evaluation saw.
  ObjectResults ResultsOf(const std::string& file, const std::string& resource,
                          const engine::Answer& answer, search::Decision decision,
                          const std::function<base::SourceSpan(std::string_view)>& locate,
                          input::SecretMask& secrets) const;
  void Record(ObjectResults object);
  // Compares what both sides have recorded, in all their environments.
  static DiffReport Compare(DiffSide& before, DiffSide& after);

  const Args& args() const { return args_; }
  Session& session() { return session_; }
  DiagnosticSink& sink() { return sink_; }
  const DiffInputs& inputs() const { return inputs_; }

 private:
  void TakeResultsFrom(DiffSide& old_side);

  Args args_;
  const DiffInputs& inputs_;
  DiffResults& results_;
  input::SecretMask secrets_;
  DiagnosticSink sink_;
  Session session_;
  std::optional<UncheckedWatch> unchecked_;
  std::set<std::pair<std::string, std::string>> ignored_;  // kind and name
  bool is_old_;
  std::map<std::string, std::vector<ObjectResults>> by_input_;  // only on the old side
};

// Sets the Kubernetes version and the default namespace of the process to those of a side. Call it
// before loading or evaluating that side.
void TargetClusterOf(const Args& side);

// Evaluates each object of the cluster on both sides, and previews the next Pod of each running
// workload. It never writes to the cluster.
DiffReport CompareInCluster(DiffSide& before, DiffSide& after);

// Runs `--search`, and prints its result. It stops at the first environment with a difference.
RunOutcome SearchDifferences(const Args& args, std::deque<DiffSide>& before,
                             std::deque<DiffSide>& after);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_DIFF_SIDE_H_
