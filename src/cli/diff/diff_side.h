#ifndef PORTCULLIS_CLI_DIFF_DIFF_SIDE_H_
#define PORTCULLIS_CLI_DIFF_DIFF_SIDE_H_

// `diff` has an old and a new side. A DiffSide loads the policies of one side in one environment,
// as `apply` does, and records their decisions. Not thread-safe.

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
#include "cli/diff/diff_inputs.h"
#include "cli/diff/diff_report.h"
#include "cli/diff/diff_unchecked.h"
#include "pipeline/session/session.h"

namespace portcullis::cli {

// Holds the decisions of the old or the new side, for all its environments.
struct DiffResults {
  struct Recorded {
    std::string environment;
    std::string file;
    PlacedDecision placed;
  };

  std::set<std::string> environments;
  project::Verdicts verdicts;
  std::map<std::string, std::vector<Recorded>> decisions;  // by resource
  std::vector<UncheckedPart> unchecked;                    // filled only with --since
  // The IDs of the rules that generate an object, by its environment and its "Kind/namespace/name".
  std::map<std::pair<std::string, std::string>, std::set<std::string>> generating_rules;
  std::size_t resources = 0;
  std::size_t rows = 0;
};

// Holds the results of the old or the new side for one object.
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

  // Disables each native policy that has no binding on this side but has one on the `other` side.
  // An unbound policy is normally evaluated as if it were bound with Deny, which would hide that
  // the binding is the change. Returns warnings to replace those from loading, which said that
  // these policies are evaluated.
  base::ErrorList IgnorePoliciesBoundBy(const DiffSide& other);
  // Returns the policies, bindings and exceptions that no build includes on this side, but that the
  // `other` side deploys.
  std::vector<input::Document> DeployedOnlyBy(DiffSide& other);
  // Returns the filter for engine::Options::only, or an empty function if all policies are
  // evaluated.
  std::function<bool(const policy::PolicyInfo&)> only() const;
  // Returns the policies, bindings and exceptions that loaded successfully.
  std::vector<doc::Value> Documents();

  // Evaluates all manifests and payloads. If `old_side` is not null, it must have been evaluated
  // already, and its results are reused where possible.
  void EvaluateManifests(DiffSide* old_side);
  // Builds the results for one object. `file` distinguishes the object from others with the same
  // name. `locate` returns the source location of a field, and `secrets` masks the Secrets that the
  // evaluation saw.
  ObjectResults ResultsOf(const std::string& file, const std::string& resource,
                          const engine::Answer& answer, search::Decision decision,
                          const std::function<base::SourceSpan(std::string_view)>& locate,
                          input::SecretMask& secrets) const;
  void Record(ObjectResults object);
  // Compares what both sides have recorded, in all their environments.
  static DiffReport Compare(DiffSide& before, DiffSide& after);

  // Returns the name of the environment, and that of the cluster if the policies have several
  // versions. Sides of one name are compared with each other.
  std::string name() const;
  const Args& args() const { return args_; }
  const DiffResults& results() const { return results_; }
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

// Evaluates each object of the cluster on both sides, and previews the next Pod of each
// workload. It never writes to the cluster.
DiffReport CompareInCluster(DiffSide& before, DiffSide& after);

// Runs `--search`, and prints its result. It stops at the first environment with a difference.
RunOutcome SearchDifferences(const Args& args, std::deque<DiffSide>& before,
                             std::deque<DiffSide>& after);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_DIFF_DIFF_SIDE_H_
