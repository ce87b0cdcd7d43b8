#ifndef PORTCULLIS_TESTS_EXTREMES_GUARD_H_
#define PORTCULLIS_TESTS_EXTREMES_GUARD_H_

// Runs calls in a child process under the limits that the server sets, and names the call that
// crashes, does not return or takes too much memory. One thread.

#include <gtest/gtest.h>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "samples.h"

namespace portcullis::extremes {

// The two ways to call one signature.
struct Calls {
  // The expression that has these operands.
  std::function<std::string(const std::vector<std::string>& operands)> text;
  std::function<void(const Arguments& arguments, base::Arena& arena)> computed;
  std::function<void(const std::string& expression, base::Arena& arena)> literal;
};

// Makes the calls of ForEachPair and ForEachLiteral. Each has an arena with a limit, and a
// base::WorkMeter that soon refuses more work.
testing::AssertionResult Survives(const std::vector<Samples>& parameters, const Calls& calls);

}  // namespace portcullis::extremes

#endif  // PORTCULLIS_TESTS_EXTREMES_GUARD_H_
