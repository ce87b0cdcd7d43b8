#ifndef PORTCULLIS_TESTS_EXTREMES_TYPED_EXPRESSIONS_H_
#define PORTCULLIS_TESTS_EXTREMES_TYPED_EXPRESSIONS_H_

// Builds a well-typed expression from the declared functions, and evaluates it: see README.md. It
// serves a seeded test and fuzz/typed_fuzz.cc. One thread.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace portcullis::extremes {

inline constexpr std::string_view kJmespathLanguage = "jmespath";

struct TypedRun {
  enum class Outcome : std::uint8_t { kValue, kError, kNotCompiled, kSilentFailure };
  std::string language;  // the name of a CEL environment, or kJmespathLanguage
  std::string expression;
  std::vector<std::string_view> functions;  // that the expression calls
  Outcome outcome = Outcome::kValue;
};

// The same choices give the same expression. Missing ones count as zero.
TypedRun RunTyped(std::span<const std::uint8_t> choices);

}  // namespace portcullis::extremes

#endif  // PORTCULLIS_TESTS_EXTREMES_TYPED_EXPRESSIONS_H_
