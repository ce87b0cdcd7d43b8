#ifndef PORTCULLIS_CLI_DIFF_DIFF_UNCHECKED_H_
#define PORTCULLIS_CLI_DIFF_DIFF_UNCHECKED_H_

// Tracks the inputs that the old or the new side of `diff --since` could not check or build, and
// works out how they affect the exit status (docs/reference/checking-files/diff.md). Not
// thread-safe.

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "baseline/excuses.h"
#include "cli/diff/diff_inputs.h"
#include "pipeline/gate/gate.h"
#include "pipeline/gate/result_sink.h"
#include "pipeline/session/session.h"
#include "report/ending.h"

namespace portcullis::cli {

// Records one reason why the old or the new side has not checked an input.
struct UncheckedPart {
  std::string environment;
  std::string object;   // Kind/namespace/name, or empty for a whole file or directory
  std::string source;   // the input's name, which is the same on both sides
  std::string reason;   // the class and the code that a baseline would store
  std::string content;  // a hash of the object and of the reason's details
  // The digest that a baseline would store. It is computed only if this part can fail the run.
  std::string digest;
  bool has_changed_files = false;
  // The key of portcullis.yaml that fails the run if this part is new; empty if none does.
  std::string_view failing_key;
  std::string gap;                     // the class of unchecked input, as named in --fail-on
  base::Error description;             // the message and its source location
  std::optional<base::Error> failure;  // the error, if the input failed to build
  // True if the build also failed on the old side, and the baseline lists the failure.
  bool is_accepted = false;
};

// Records the inputs that the old or the new side could not check in one environment.
class UncheckedWatch final : private pipeline::ResultSink {
 public:
  // Construct this object before the session loads. `old_parts` is null for the old side, whose
  // failed builds are recorded but not reported to `sink`. All arguments must outlive this object.
  UncheckedWatch(const Args& args, const DiffInputs& inputs, Session& session, DiagnosticSink& sink,
                 report::Writer& problems, std::vector<UncheckedPart>& parts,
                 const std::vector<UncheckedPart>* old_parts);

 private:
  // These three methods return true if the failure must not be reported as an error of this side.
  bool AddUnchecked(const project::UncheckedInput& unchecked);
  bool AddProblem(const input::Diagnostic& problem);
  bool AddFailure(UncheckedPart part, const std::function<bool()>& is_in_baseline);
  UncheckedPart PartOf(const std::string& input, const std::string& built);
  baseline::InputFiles Files();

  // `gate_` needs a ResultSink, although it is used here only to consult the baseline and the
  // settings.
  report::Writer& writer() override { return problems_; }
  DiagnosticSink& diagnostics() override { return sink_; }
  input::SecretMask& secrets() override { return *sink_.secrets(); }
  void AddDiff(std::string_view /*diff*/) override {}
  void Finish(const pipeline::Conclusion& /*conclusion*/) override {}

  Args args_;  // the side's options, with the current baseline
  const DiffInputs& inputs_;
  Session& session_;
  DiagnosticSink& sink_;
  report::Writer& problems_;
  std::vector<UncheckedPart>& parts_;
  const std::vector<UncheckedPart>* old_parts_;
  baseline::SecretPatches secret_patches_;
  std::optional<baseline::Excuses> excuses_;  // the baseline, read on first use
  pipeline::Gate gate_;
};

struct UncheckedChanges {
  std::vector<std::string> names;     // the changed inputs, without duplicates
  std::vector<report::Cause> causes;  // the reasons for exit status 3
};

// Warns about each unchecked input that has changed, and about each build that failed only on the
// old side. Other failures of the old side are reported to `old_sink` as errors, unless the
// baseline accepts them.
UncheckedChanges CompareUnchecked(const std::vector<UncheckedPart>& before,
                                  const std::vector<UncheckedPart>& after, DiagnosticSink& old_sink,
                                  DiagnosticSink& new_sink);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_DIFF_DIFF_UNCHECKED_H_
