#ifndef PORTCULLIS_CLI_COMMANDS_CHECK_BASELINE_H_
#define PORTCULLIS_CLI_COMMANDS_CHECK_BASELINE_H_

// Lets a baseline accept the warnings and unchecked inputs of `check` in one environment. They are
// recorded and matched by the code that `validate` uses. An error is never accepted. The class is
// not thread-safe.

#include <cstddef>
#include <memory>
#include <string_view>

#include "baseline/excuses.h"
#include "cli/args/args.h"
#include "input/secrets.h"
#include "pipeline/gate/gate.h"
#include "pipeline/gate/result_sink.h"
#include "pipeline/inputs/diagnostics.h"
#include "project/repository_reader.h"

namespace portcullis::cli {

class CheckBaseline final : private pipeline::ResultSink {
 public:
  // Reads the baseline, and takes the accepted warnings out of `sink` until Finish. Create the
  // object before `reader` reads a file. All arguments are borrowed.
  CheckBaseline(const Args& args, DiagnosticSink& sink, project::RepositoryReader& reader);
  CheckBaseline(const CheckBaseline&) = delete;
  CheckBaseline& operator=(const CheckBaseline&) = delete;

  // See baseline::Excuses::Follow.
  void Follow(const CheckBaseline& earlier) { excuses_.Follow(earlier.excuses_); }
  // Returns how many of the reasons why inputs were not checked are missing from the baseline.
  std::size_t new_unchecked() const { return new_unchecked_; }
  // Writes the baseline with --update-baseline, and otherwise tells of entries that are outdated.
  // With `has_later`, that is left to the run of the last version of the policies.
  void Finish(bool has_later);

 private:
  // The Gate only needs the diagnostics and the mask, because `check` evaluates no resource.
  report::Writer& writer() override { return *no_results_; }
  DiagnosticSink& diagnostics() override { return sink_; }
  input::SecretMask& secrets() override { return secrets_; }
  void AddDiff(std::string_view /*diff*/) override {}
  void Finish(const pipeline::Conclusion& /*conclusion*/) override {}

  const Args& args_;
  DiagnosticSink& sink_;
  project::RepositoryReader& reader_;
  std::unique_ptr<report::Writer> no_results_ = report::MakeCombinedWriter({});
  input::SecretMask secrets_;
  input::Diagnostics problems_;
  baseline::Excuses excuses_;
  pipeline::Gate gate_;
  std::size_t new_unchecked_ = 0;
};

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_CHECK_BASELINE_H_
