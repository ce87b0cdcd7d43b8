// Runs the examples of the controllers' promises: promise_examples [--verbose] [NAME]

#include <cstdio>
#include <string_view>

#include "example.h"

int main(int argc, char** argv) {
  using namespace portcullis::simulation;
  for (int i = 1; i < argc; ++i) {
    if (std::string_view(argv[i]) == "--verbose") {
      CommandLine().is_verbose = true;
    } else {
      CommandLine().name = argv[i];
    }
  }
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  for (const auto run :
       {RunFollowingExamples, RunShareExamples,     RunChangeExamples,    RunDeletionExamples,
        RunEditExamples,      RunFailureExamples,   RunOwnershipExamples, RunValueExamples,
        RunRequesterExamples, RunHoldExamples,      RunEventExamples,     RunMutationExamples,
        RunOrderExamples,     RunRecordingExamples, RunJournalExamples,   RunLargeRequestExamples,
        RunBusyExamples,      RunClockExamples,     RunReturnExamples,    RunOperatorExamples})
    run();
  std::printf("%d passed, %d failed\n", Results().passed, Results().failed);
  return Results().failed == 0 && Results().passed != 0 ? 0 : 1;
}
