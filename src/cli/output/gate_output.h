#ifndef PORTCULLIS_CLI_OUTPUT_GATE_OUTPUT_H_
#define PORTCULLIS_CLI_OUTPUT_GATE_OUTPUT_H_

// Writes the results of `apply`, `validate` and `scan` to the standard streams and to report files.
// Not thread-safe.

#include <string_view>

#include "cli/args/args.h"
#include "cli/output/result_outputs.h"
#include "input/secrets.h"
#include "pipeline/gate/result_sink.h"

namespace portcullis::cli {

class GateOutput final : public pipeline::ResultSink {
 public:
  // Opens the report files. A file that cannot be opened is reported as an error of the run.
  explicit GateOutput(const Args& args);

  report::Writer& writer() override { return *outputs_.writer(); }
  pipeline::DiagnosticSink& diagnostics() override { return diagnostics_; }
  input::SecretMask& secrets() override { return secrets_; }
  void AddDiff(std::string_view diff) override;
  void Finish(const pipeline::Conclusion& conclusion) override;

 private:
  bool is_text_;
  input::SecretMask secrets_;
  ResultOutputs outputs_;
  pipeline::DiagnosticSink diagnostics_;
};

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_OUTPUT_GATE_OUTPUT_H_
