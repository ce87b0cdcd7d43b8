#ifndef PORTCULLIS_TESTS_EXTREMES_GUARD_H_
#define PORTCULLIS_TESTS_EXTREMES_GUARD_H_

// Runs calls in a child process under the limits that the server sets, and names the call that
// crashes, does not return or takes too much memory. One thread.

#include <gtest/gtest.h>
#include <functional>
#include <string_view>

#include "base/arena.h"

namespace portcullis::extremes {

// Runs `calls` in a child process. A failure names the last call of Guarded.
testing::AssertionResult Survives(const std::function<void()>& calls);

// Within Survives: runs one call with an arena that has a limit, and with a base::WorkMeter that
// soon refuses more work.
void Guarded(std::string_view description, const std::function<void(base::Arena&)>& call);

// Why the current call must end, as the server tells a loop; empty while it may go on.
std::string_view Interruption();

}  // namespace portcullis::extremes

#endif  // PORTCULLIS_TESTS_EXTREMES_GUARD_H_
