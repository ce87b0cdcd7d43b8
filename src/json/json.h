#ifndef PORTCULLIS_JSON_JSON_H_
#define PORTCULLIS_JSON_JSON_H_

// JSON text -> doc::Value with the rules and error texts of Go's decoder as the Kubernetes API
// server uses it (docs/spec/formats.md 2): integers that fit int64 stay integers, other
// numbers are doubles, the last duplicate key wins, bad UTF-8 and lone surrogates become U+FFFD.
//
// One pass, no recursion, linear time. Values live in the caller's arena. Thread-safe (scratch
// memory is per thread); a warm thread allocates nothing from the heap.
//
// doc::Value -> JSON text as Go's encoding/json writes it (docs/spec/formats.md 2, 4):
// shortest floats, lower-case escapes, U+FFFD for bad UTF-8. Appends to one string, no recursion.
// Unsigned integers write as numbers and bytes as base64; what has no JSON form (non-finite
// doubles, durations, host objects ...) writes as null: callers that must refuse those look first.
// Pure functions, thread-safe.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/arena.h"
#include "base/error.h"
#include "doc/path.h"
#include "doc/value.h"

namespace portcullis::json {

struct ReadOptions {
  // The text outlives the arena's contents: strings without escapes view into it.
  bool input_outlives = false;
  // For texts that people write: a duplicate key is an error that names both places, and lists and
  // maps know where their members are written (doc::Value::places).
  bool strict = false;
  // Nesting of lists and maps that is accepted.
  std::uint32_t max_depth = 10000;
};

// The one value that `text` holds. Errors carry Go's message and line and column in `span`.
base::Result<doc::Value> Parse(std::string_view text, base::Arena& arena,
                               const ReadOptions& options = {});

// The value at the front of `text`; `*consumed` becomes the offset behind it and the blanks that
// follow. For JSON lines and concatenated documents.
base::Result<doc::Value> ParsePrefix(std::string_view text, base::Arena& arena,
                                     std::size_t* consumed, const ReadOptions& options = {});

struct WriteOptions {
  int indent = 0;            // 0 = compact; else blanks per level, `[]` and `{}` stay closed
  bool escape_html = false;  // Go's default for Marshal: < > & as six-character escapes
  bool sort_keys = false;    // by bytes, as Go writes maps; else insertion order
  // Exponents have two digits at least (1e-07), as some writers of JSON in Go have them.
  bool long_exponents = false;
};

// A value that a policy computes can hold one part many times, so its text can be far larger than
// the request. The libraries that evaluate policies must therefore use the next three functions,
// which stop at `limit` bytes (tools/lint/writers.py).

// The size of the text, or `limit + 1` if it is longer than `limit`.
std::size_t WrittenSize(const doc::Value& value, std::size_t limit,
                        const WriteOptions& options = {});
// For data: the whole text in `arena`, or nothing if it is longer than `limit`.
std::optional<std::string_view> WriteWithin(const doc::Value& value, std::size_t limit,
                                            base::Arena& arena, const WriteOptions& options = {});
// For people: a longer text is cut between characters, and ends in "...".
std::string Excerpt(const doc::Value& value, std::size_t limit, const WriteOptions& options = {});

// For documents of known size: those that were read, and those that engine::Evaluate returns.
void Write(const doc::Value& value, std::string* out, const WriteOptions& options = {});

std::string ToString(const doc::Value& value, const WriteOptions& options = {});

}  // namespace portcullis::json

#endif  // PORTCULLIS_JSON_JSON_H_
