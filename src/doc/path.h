#ifndef PORTCULLIS_DOC_PATH_H_
#define PORTCULLIS_DOC_PATH_H_

// Places inside of documents, in three spellings:
//
//   spec.containers[0].image                            a field path, as messages show it
//   metadata.labels["app.kubernetes.io/name"]           the same with a key that is no plain word
//   /metadata/labels/app.kubernetes.io~1name            a JSON pointer (RFC 6901), in patches
//
// and places in a text, as line and column. Paths own their keys. All functions are pure and
// thread-safe.
//
// SourceText turns offsets of a text into lines and columns, and finds where the value at a path is
// written: the readers note offsets beside the members of lists and maps if they are asked to
// (Value::places), so that no text is read a second time for a finding.
//
//   auto root = yaml::Parse(text, arena, {.places = true});
//   const SourceText source(text);
//   source.At(FindPlace(*root, source.Start(), path).key).line

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "doc/value.h"

namespace portcullis::doc {

// A member of a map, or an item of a list.
struct PathStep {
  std::string key;
  std::int64_t index = -1;  // >= 0: a list item, `key` is unused

  PathStep() = default;
  PathStep(std::string k) : key(std::move(k)) {}  // NOLINT(google-explicit-constructor)
  PathStep(const char* k) : key(k) {}             // NOLINT(google-explicit-constructor)
  PathStep(std::int64_t i) : index(i) {}          // NOLINT(google-explicit-constructor)
  PathStep(int i) : index(i) {}                   // NOLINT(google-explicit-constructor)

  bool is_index() const { return index >= 0; }
  bool operator==(const PathStep&) const = default;
};

using Path = std::vector<PathStep>;
using PathView = std::span<const PathStep>;

// Appends one step: `.key`, `["odd key"]` or `[3]`. A key of letters, digits, `_`, `-` and `$` is
// written plainly.
void AppendStep(std::string* path, const PathStep& step);
std::string RenderPath(PathView path);

// Reads what RenderPath writes, and also `[key]`, `['key']` and the forms of Kubernetes field
// errors (`metadata.labels[app.kubernetes.io/name]`). The empty text is the root.
base::Result<Path> ParsePath(std::string_view text);

// The value at `path`, or null if a step leads nowhere.
const Value* Lookup(const Value& root, PathView path);
// Convenience: a chain of map keys, `LookupKeys(pod, {"metadata", "name"})`.
const Value* LookupKeys(const Value& root, std::initializer_list<std::string_view> keys);

// JSON pointers. The empty text is the root; any other must start with `/`; `~0` and `~1` stand
// for `~` and `/`, another `~` is kept.
base::Result<std::vector<std::string>> ParsePointer(std::string_view text);
std::string EscapePointerToken(std::string_view token);
// The value at the pointer; list tokens are decimal numbers without leading zeros.
const Value* LookupPointer(const Value& root, std::span<const std::string> tokens);
// Reads a list token; false if it is no plain decimal number.
bool ParseListToken(std::string_view token, std::size_t* index);

// The pointer tokens as a field path, taking numbers as items where `root` has lists.
Path PointerToPath(const Value& root, std::span<const std::string> tokens);

// Lines and columns count from 1; a column counts code points.
struct TextPosition {
  std::uint32_t line = 0;  // 0 = unknown
  std::uint32_t column = 0;
};

// The position of `offset` (clamped to the size). A line ends at LF, CR LF or a lone CR. A byte
// order mark at the start has no width. O(offset).
TextPosition PositionAt(std::string_view text, std::size_t offset);

// Where a path leads in a text, as offsets.
struct PathPlace {
  std::uint32_t key = 0;    // of the last step's key; for list items and the root as `value`
  std::uint32_t value = 0;  // where the value begins
  // How many steps exist: less than the path's length if it leads nowhere. The offsets are then
  // those of the deepest value that exists.
  std::size_t matched = 0;
};

// The place of `path` below `root`, whose own place is `start`. Keys that came through an alias or
// a merge are found where they are written. O(length of the path).
PathPlace FindPlace(const Value& root, std::uint32_t start, PathView path);

// A text of a file, and where it begins there. A value type that views the text; thread-safe.
class SourceText {
 public:
  SourceText() = default;
  // `first_column` is the number of code points before the text on its first line. A byte order
  // mark is no part of the text: offsets count from behind it, as the readers' do.
  explicit SourceText(std::string_view text, std::uint32_t first_line = 1,
                      std::uint32_t first_column = 0);

  // Notes the position of every 4,096th byte or so in `arena`, so that At need not count from the
  // beginning of a long text. O(size).
  void Index(base::Arena& arena);

  std::string_view text() const { return text_; }
  std::uint32_t first_line() const { return first_line_; }

  // Line and column in the file.
  TextPosition At(std::size_t offset) const;
  // Where the outermost value begins: the first text that is neither blank nor comment.
  std::uint32_t Start() const;

 private:
  std::string_view text_;
  std::uint32_t first_line_ = 1;
  std::uint32_t first_column_ = 0;
  std::span<const TextPosition> steps_;
};

}  // namespace portcullis::doc

#endif  // PORTCULLIS_DOC_PATH_H_
