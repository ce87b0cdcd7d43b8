#ifndef PORTCULLIS_PIPELINE_GATE_RESULT_SINK_H_
#define PORTCULLIS_PIPELINE_GATE_RESULT_SINK_H_

// Where a gate sends what it finds. The command line implements it with the standard streams and
// report files. One thread.

#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "input/secrets.h"
#include "pipeline/inputs/diagnostics.h"
#include "report/results.h"

namespace portcullis::pipeline {

// The end of a run. All of it is valid only during ResultSink::Finish.
struct Conclusion {
  // The counts and the ending, as of this call: an error in writing one report changes the next.
  std::function<const report::Summary&()> summary;
  std::span<const std::string> remarks;  // lines for people, to follow the warnings
  std::string_view manifests;            // what a post-renderer gives back, if the run succeeds
};

class ResultSink {
 public:
  virtual ~ResultSink() = default;

  // Gets the results of each resource, in the order of the inputs. They may point into policies,
  // which live until Finish returns.
  virtual report::Writer& writer() = 0;
  virtual DiagnosticSink& diagnostics() = 0;
  // The run teaches it the values that the sink must not show.
  virtual input::SecretMask& secrets() = 0;
  // What a dry run would change in the files, as a unified diff.
  virtual void AddDiff(std::string_view diff) = 0;
  // Called once, after the last result.
  virtual void Finish(const Conclusion& conclusion) = 0;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_GATE_RESULT_SINK_H_
