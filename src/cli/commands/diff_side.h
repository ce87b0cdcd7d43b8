#ifndef PORTCULLIS_CLI_COMMANDS_DIFF_SIDE_H_
#define PORTCULLIS_CLI_COMMANDS_DIFF_SIDE_H_

// One side of `diff`: its policies, loaded as for `apply`, and what they decide. One thread.

#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cli/commands/commands.h"
#include "cli/commands/diff_report.h"
#include "pipeline/session/session.h"

namespace portcullis::cli {

class DiffSide {
 public:
  // Turns a path in the checkout of a git revision back into what the user wrote.
  using ShownPath = std::function<std::string(const std::string&)>;

  // Loads the policies. `problems` is borrowed.
  DiffSide(Args args, report::Writer& problems, ShownPath shown);

  // A native policy without a binding is normally evaluated as if it denied. If the other side
  // binds it, the binding is the change, and the policy does nothing on this side. Returns the
  // warnings that replace those of loading, which said that these policies are evaluated.
  base::ErrorList IgnorePoliciesBoundBy(const DiffSide& other);
  // The filter for engine::Options::only; empty if all policies take part.
  std::function<bool(const policy::PolicyInfo&)> only() const;
  // The policies, bindings and exceptions that loaded.
  std::vector<doc::Value> Documents();

  // Evaluates all manifests and payloads.
  void EvaluateManifests();
  // Keeps the results for one object. `file` tells it from others of its name. `locate` gives the
  // place of a field, and `secrets` knows the Secrets that the evaluation saw.
  void Record(const std::string& file, const std::string& resource, const engine::Answer& answer,
              search::Decision decision,
              const std::function<base::SourceSpan(std::string_view)>& locate,
              input::SecretMask& secrets);
  // Compares what both sides have recorded.
  static DiffReport Compare(DiffSide& before, DiffSide& after);

  const Args& args() const { return args_; }
  Session& session() { return session_; }
  DiagnosticSink& sink() { return sink_; }
  const ShownPath& shown() const { return shown_; }

 private:
  struct Recorded {
    std::string file;
    PlacedDecision placed;
  };

  Args args_;
  ShownPath shown_;
  input::SecretMask secrets_;
  DiagnosticSink sink_;
  Session session_;
  std::set<std::pair<std::string, std::string>> ignored_;  // kind and name
  project::Verdicts verdicts_;
  std::map<std::string, std::vector<Recorded>> decisions_;  // by resource
  std::size_t resources_ = 0;
  std::size_t rows_ = 0;
};

// Evaluates each object of the cluster on both sides, and previews the next Pod of each running
// workload. It never writes to the cluster.
DiffReport CompareInCluster(DiffSide& before, DiffSide& after);

// Runs `--search`, and prints its result.
RunOutcome SearchDifferences(const Args& args, DiffSide& before, DiffSide& after);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_DIFF_SIDE_H_
