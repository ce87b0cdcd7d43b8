#include "base/process.h"

#include <gtest/gtest.h>

#include <chrono>
#include <csignal>

namespace portcullis::base {
namespace {

TEST(RunProgram, KillsAtTheDeadlineWhetherOrNotTheOutputsAreOpen) {
  for (const char* script : {"exec sleep 10", "exec sleep 10 >&- 2>&-"}) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(100);
    const auto run = RunProgram({"sh", "-c", script}, {}, {.deadline = deadline});
    ASSERT_TRUE(run.ok());
    EXPECT_FALSE(run->exit_status.has_value()) << script;
  }
}

TEST(RunProgram, WaitsForAProgramThatHasClosedItsOutputs) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(1);
  const auto run = RunProgram({"sh", "-c", "echo a; exec >&- 2>&-; sleep 0.05; exit 3"}, {},
                              {.deadline = deadline});
  ASSERT_TRUE(run.ok());
  EXPECT_EQ(run->exit_status, 3);
  EXPECT_EQ(run->output, "a\n");
}

TEST(RunProgram, FailsIfTheStatusCannotBeReadAndLeavesSignalsAlone) {
  const auto before = std::signal(SIGCHLD, SIG_IGN);
  const auto run = RunProgram({"sh", "-c", "exit 3"});
  EXPECT_EQ(std::signal(SIGCHLD, before), SIG_IGN);
  ASSERT_FALSE(run.ok());
  EXPECT_TRUE(run.error().message.starts_with("cannot read the exit status of sh"));
}

}  // namespace
}  // namespace portcullis::base
