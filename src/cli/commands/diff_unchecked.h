#ifndef PORTCULLIS_CLI_COMMANDS_DIFF_UNCHECKED_H_
#define PORTCULLIS_CLI_COMMANDS_DIFF_UNCHECKED_H_

// What the sides of `diff --since` could not check or build, and what that means for the exit
// status (docs/reference/checking-files.md, "Unchecked inputs in diff"). One thread.

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "baseline/excuses.h"
#include "cli/commands/diff_inputs.h"
#include "pipeline/gate/gate.h"
#include "pipeline/gate/result_sink.h"
#include "pipeline/session/session.h"
#include "report/ending.h"

namespace portcullis::cli {

// One reason why a side has not checked an input.
struct UncheckedPart {
  std::string environment;
  std::string object;   // Kind/namespace/name, or empty for a whole file or directory
  std::string source;   // the same on both sides
  std::string reason;   // the class and the code that a baseline would store
  std::string content;  // a hash of all that the reason and the object hold
  std::string digest;   // as in a baseline; left empty unless it can decide
  bool has_changed_files = false;
  // The key of portcullis.yaml that fails the run if this part is new; empty if none does.
  std::string_view failing_key;
  std::string gap;                     // the name of its class
  base::Error description;             // with its place
  std::optional<base::Error> failure;  // of a build
  bool is_accepted = false;            // the failure is old, and the baseline has it
};

// Collects the unchecked parts of one side in one environment.
class UncheckedWatch final : private pipeline::ResultSink {
 public:
  // Call it before the session loads. `old_parts` is null for the old side, whose failed builds are
  // kept from the sink. All arguments must outlive this object.
  UncheckedWatch(const Args& args, const DiffInputs& inputs, Session& session, DiagnosticSink& sink,
                 report::Writer& problems, std::vector<UncheckedPart>& parts,
                 const std::vector<UncheckedPart>* old_parts);

 private:
  // These return true if the failure is no error of this side.
  bool AddUnchecked(const project::UncheckedInput& unchecked);
  bool AddProblem(const input::Diagnostic& problem);
  bool AddFailure(UncheckedPart part, const std::function<bool()>& is_in_baseline);
  UncheckedPart PartOf(const std::string& input, const std::string& built);
  baseline::InputFiles Files();

  // For the gate, which only asks the baseline.
  report::Writer& writer() override { return problems_; }
  DiagnosticSink& diagnostics() override { return sink_; }
  input::SecretMask& secrets() override { return *sink_.secrets(); }
  void AddDiff(std::string_view /*diff*/) override {}
  void Finish(const pipeline::Conclusion& /*conclusion*/) override {}

  Args args_;  // with today's baseline
  const DiffInputs& inputs_;
  Session& session_;
  DiagnosticSink& sink_;
  report::Writer& problems_;
  std::vector<UncheckedPart>& parts_;
  const std::vector<UncheckedPart>* old_parts_;
  baseline::SecretPatches secret_patches_;
  std::optional<baseline::Excuses> excuses_;  // read when they are first needed
  pipeline::Gate gate_;
};

struct UncheckedChanges {
  std::vector<std::string> names;     // of the inputs that have changed, each once
  std::vector<report::Cause> causes;  // for exit status 3
};

// Warns of each unchecked input that has changed, and of each repaired build. The old side's other
// failures become its errors.
UncheckedChanges CompareUnchecked(const std::vector<UncheckedPart>& before,
                                  const std::vector<UncheckedPart>& after, DiagnosticSink& old_sink,
                                  DiagnosticSink& new_sink);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_DIFF_UNCHECKED_H_
