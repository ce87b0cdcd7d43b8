#ifndef PORTCULLIS_GO_REGEX_H_
#define PORTCULLIS_GO_REGEX_H_

// Regular expressions with the syntax and the error texts of Go's regexp, on top of RE2
// (docs/spec/formats.md 3, docs/spec/cel.md 14.9).
//
//   const auto regex = go::Regex::Compile("^v(\\d+)$");
//   if (regex.ok()) (*regex)->PartialMatch("v12");  // true
//
// Matching takes time linear in the text, whatever the pattern. A Regex never changes once it is
// compiled, so that threads may share it. Patterns that are only text, such as `^app-`, are
// searched for without RE2.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "base/error.h"

namespace portcullis::go {

// A match of a group; data() is null when the group took no part.
using Group = std::optional<std::string_view>;

class Regex {
 public:
  // The error message is Go's: "error parsing regexp: missing closing ): `a(b`".
  // `max_memory` is for the program and the automaton's cache; a larger program is kResourceLimit.
  static base::Result<std::shared_ptr<const Regex>> Compile(std::string_view pattern,
                                                            std::int64_t max_memory = 32 << 20);

  ~Regex();
  Regex(const Regex&) = delete;
  Regex& operator=(const Regex&) = delete;

  const std::string& pattern() const { return pattern_; }
  int instructions() const { return instructions_; }

  // Does it match anywhere (Go's MatchString) / the whole text?
  bool PartialMatch(std::string_view text) const;
  bool FullMatch(std::string_view text) const;

  // The leftmost match, as a view into `text`.
  std::optional<std::string_view> Find(std::string_view text) const;
  // Visits the non-overlapping matches, at most `limit` (negative: all), as Go's FindAllString: an
  // empty match right after a match is not counted. `visit` gets the text since the previous match
  // and the groups, of which [0] is the whole match; it returns false to stop. Returns the text
  // after the last visited match.
  using Visit = absl::FunctionRef<bool(std::string_view before, const std::vector<Group>& groups)>;
  std::string_view ForEachMatch(std::string_view text, std::ptrdiff_t limit, Visit visit) const;

  // The text with all matches replaced. With `expand`, `$1`, `${1}` and `${name}` in `by` stand for
  // groups and `$$` for a dollar, as in ReplaceAllString; `$1x` is the group named "1x". False when
  // it would be longer than `max_size`.
  bool ReplaceAll(std::string_view text, std::string_view by, bool expand, std::size_t max_size,
                  std::string& out) const;

  // The leftmost match with its groups: [0] is the whole match.
  bool FindSubmatch(std::string_view text, std::vector<Group>& groups) const;

  // Number of capturing groups, and their names by number - 1 ("" when unnamed).
  int group_count() const { return group_count_; }
  const std::vector<std::string>& group_names() const { return group_names_; }

 private:
  enum class Literal : unsigned char { kNone, kContains, kPrefix, kSuffix, kEquals };
  struct Engine;

  Regex();
  bool MayScan(std::size_t bytes) const;  // base/work_meter.h
  // One match at or after `start`; fills groups[0..n).
  bool MatchAt(std::string_view text, std::size_t start, std::vector<Group>& groups) const;

  std::string pattern_;
  std::unique_ptr<const Engine> engine_;
  int instructions_ = 0;
  int group_count_ = 0;
  std::vector<std::string> group_names_;
  Literal literal_kind_ = Literal::kNone;
  std::string literal_;
};

// Compiles through a small cache of the calling thread, for patterns that are computed at run
// time. Failures are cached too. The reference is valid until the next call on this thread; copy
// the pointer to keep it.
const base::Result<std::shared_ptr<const Regex>>& Cached(std::string_view pattern);

// A pattern made acceptable to RE2: `(?<name>` became `(?P<name>`.
struct Translated {
  std::string pattern;
  bool changed = false;
  bool has_any_byte = false;  // `\C`, which Go refuses
};
Translated Translate(std::string_view pattern);

// A pattern that is plain text with optional anchors.
struct PlainText {
  std::string text;
  bool at_start = false;
  bool at_end = false;
};
std::optional<PlainText> AsPlainText(std::string_view pattern);

}  // namespace portcullis::go

#endif  // PORTCULLIS_GO_REGEX_H_
