#ifndef PORTCULLIS_TESTS_SIMULATION_EXAMPLE_H_
#define PORTCULLIS_TESTS_SIMULATION_EXAMPLE_H_

// Selects and runs examples, and counts their expectations. An example is a function that plays one
// fixed situation in the simulated cluster.

#include <fcntl.h>

#include <cstdint>
#include <cstdio>
#include <set>
#include <source_location>
#include <string>
#include <string_view>

#include "cluster.h"
#include "objects.h"

namespace portcullis::simulation {

using background::BacklogState;
using Names = std::set<std::string>;

// This many milliseconds let a new leader start and publish the backlog.
inline constexpr std::uint64_t kUntilListed = 8000;

struct Tally {
  int passed = 0;
  int failed = 0;
};

inline Tally& Results() {
  static Tally tally;
  return tally;
}

inline void Expect(bool is_true, std::source_location at = std::source_location::current()) {
  ++(is_true ? Results().passed : Results().failed);
  if (!is_true) std::printf("FAIL %s:%u in %s\n", at.file_name(), at.line(), at.function_name());
}

inline telemetry::Log& QuietLog() {
  static telemetry::Log log(open("/dev/null", O_WRONLY), telemetry::LogFormat::kText);
  return log;
}

struct ExampleOptions {
  std::string_view name;    // only the examples whose names contain it run
  bool is_verbose = false;  // the replicas' logs and all writes are printed
};

inline ExampleOptions& CommandLine() {
  static ExampleOptions options;
  return options;
}

// The compiler puts the example's name into the name of each instance of this function.
template <auto kExample>
bool IsSelected() {
  const std::string_view signature = std::source_location::current().function_name();
  return signature.find(CommandLine().name) != std::string_view::npos;
}

// Runs an example that sets up its own cluster.
template <auto kExample>
void Run() {
  if (IsSelected<kExample>()) kExample();
}

void RunBusyExamples();
void RunChangeExamples();
void RunClockExamples();
void RunDeletionExamples();
void RunEditExamples();
void RunEventExamples();
void RunFailureExamples();
void RunFollowingExamples();
void RunHoldExamples();
void RunJournalExamples();
void RunLargeRequestExamples();
void RunMutationExamples();
void RunOperatorExamples();
void RunOrderExamples();
void RunOwnershipExamples();
void RunRecordingExamples();
void RunRequesterExamples();
void RunReturnExamples();
void RunShareExamples();
void RunValueExamples();

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_EXAMPLE_H_
