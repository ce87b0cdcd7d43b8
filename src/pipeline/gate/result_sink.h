#ifndef PORTCULLIS_PIPELINE_GATE_RESULT_SINK_H_
#define PORTCULLIS_PIPELINE_GATE_RESULT_SINK_H_

// The interface that receives the results of `apply`, `validate` and `scan`. The command line
// implements it with the standard streams and report files. It is not thread-safe.

#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "input/secrets.h"
#include "pipeline/inputs/diagnostics.h"
#include "report/results.h"

namespace portcullis::pipeline {

// Describes the end of a run. Its members are valid only during ResultSink::Finish.
struct Conclusion {
  // Returns the current counts and verdict. They can change between calls, because an error in
  // writing one report must appear in the next report.
  std::function<const report::Summary&()> summary;
  std::span<const std::string> remarks;  // lines for the user, printed after the warnings
  std::string_view manifests;            // the post-renderer's output, if the run succeeds
};

class ResultSink {
 public:
  virtual ~ResultSink() = default;

  // Returns the writer that gets the results of each resource, in input order. The results may
  // point into policies, which live until Finish returns.
  virtual report::Writer& writer() = 0;
  virtual DiagnosticSink& diagnostics() = 0;
  // Returns the mask to which the run adds the secret values that must not be shown.
  virtual input::SecretMask& secrets() = 0;
  // Receives, as a unified diff, the changes that a dry run would make to the files.
  virtual void AddDiff(std::string_view diff) = 0;
  // The run calls this once, after the last result.
  virtual void Finish(const Conclusion& conclusion) = 0;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_GATE_RESULT_SINK_H_
