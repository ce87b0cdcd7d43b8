#ifndef PORTCULLIS_FUNCTIONS_RANDOM_TEXT_H_
#define PORTCULLIS_FUNCTIONS_RANDOM_TEXT_H_

// Random text that matches a regular expression: `random("[a-z]{8}")` of policies
// (docs/spec/kyverno-cel-policies.md 10.9).
//
//   const auto pattern = functions::RandomPattern::Parse("[a-z]{8}");
//   std::string text;
//   if (pattern.ok()) pattern->Generate(1000, text);  // "kqhvbzpa"
//
// The syntax is Go's, without the classes of Perl and Unicode (`\\d`, `\\pL`), and so are the error
// texts. A pattern never changes once it is read; any thread may use it.

#include <cstdint>
#include <random>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/error.h"

namespace portcullis::functions {

class RandomPattern;

// Supplies the texts that `random` returns on this thread, so that a controller can evaluate a rule
// again with the values that its objects already have.
class RandomTexts {
 public:
  virtual ~RandomTexts() = default;
  // Is called before each evaluation.
  virtual void Restart() = 0;
  // Works like RandomPattern::Draw.
  virtual bool Next(const RandomPattern& pattern, std::size_t max_size, std::string& out) = 0;

  // If it is null, each call draws a new text.
  static inline thread_local RandomTexts* current = nullptr;
};

class RandomPattern {
 public:
  // Error: "error parsing regexp: invalid escape sequence: `\d`".
  static base::Result<RandomPattern> Parse(std::string_view text);

  // Appends a text that matches, drawn from OpenSSL, so that it can be a password. False when it
  // would be longer than `max_size`, takes too many steps, or OpenSSL has no entropy; `out` is then
  // unspecified.
  bool Draw(std::size_t max_size, std::string& out) const;
  // Appends the next text of RandomTexts::current, or else draws one.
  bool Generate(std::size_t max_size, std::string& out) const;
  // The same with predictable numbers, for a caller that needs the same text twice.
  bool Generate(std::mt19937_64& random, std::size_t max_size, std::string& out) const;

  // Returns the pattern as it was written.
  const std::string& text() const { return text_; }

 private:
  friend class RandomPatternParser;

  enum class Kind : std::uint8_t { kEmpty, kClass, kConcat, kAlternate, kRepeat };
  struct Node {
    Kind kind = Kind::kEmpty;
    std::uint32_t first = 0;  // kClass: into ranges_; kConcat, kAlternate, kRepeat: into children_
    std::uint32_t count = 0;
    std::int32_t min = 0;  // kRepeat
    std::int32_t max = 0;
    std::uint32_t height = 1;
    std::uint32_t repeats = 1;  // the product of the counts that are nested in it
  };
  using Range = std::pair<char32_t, char32_t>;

  struct Run;
  bool Append(Run& run, std::uint32_t node) const;

  std::string text_;
  std::vector<Node> nodes_;
  std::vector<std::uint32_t> children_;
  std::vector<Range> ranges_;
  std::uint32_t root_ = 0;
};

// The random numbers of the calling thread, seeded by the system. They are predictable once
// some are known, so use them for names and delays, and never for secrets.
std::mt19937_64& RandomSource();

}  // namespace portcullis::functions

#endif  // PORTCULLIS_FUNCTIONS_RANDOM_TEXT_H_
