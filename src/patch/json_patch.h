#ifndef PORTCULLIS_PATCH_JSON_PATCH_H_
#define PORTCULLIS_PATCH_JSON_PATCH_H_

// JSON pointers (RFC 6901) as JSON Patch uses them, and the place they address in a document.
// Pure functions: thread-safe as long as each thread has its own arena.
//
// JSON Patch (RFC 6902) with the semantics of the library inside the API server
// (docs/spec/kubernetes-admission.md 3.5): `replace` of an absent key adds it, `copy` of an absent
// key copies null, negative indexes count from the end, and the error texts are the library's.
// Kyverno calls a later version of the library with options of its own (JsonPatchRules).
//
// Documents are immutable: the result shares everything that no operation touched, and lives in the
// arena together with the operations' values, which are not copied either.
// Pure functions: thread-safe as long as each thread has its own arena.
//
// The JSON Patch that turns one document into another: for admission answers and shown results.
// Keys go in alphabetical order; list items are compared by position, surplus ones are appended,
// and a list that became shorter is replaced. ApplyJsonPatch(a, Diff(a, b)) equals b.
// Values of the operations are shared with `after`; paths live in the arena.
// Pure functions: thread-safe with an arena per thread.
//
// JSON Merge Patch (RFC 7386). The result shares unchanged parts with both arguments and lives in
// the arena. Recursion is as deep as `patch`. Pure function: thread-safe with an arena per thread.

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"
#include "patch/merge_parts.h"

namespace portcullis::patch {

struct Location {
  Overlay::Ref container = Overlay::kNone;  // a map or list that holds, or will hold, `key`
  std::string_view key;                     // last token, unescaped
};

// Follows all tokens but the last. False when the path has no slash or a container is missing. What
// precedes the first slash is ignored, as in the API server. Unescaped tokens live in `arena`.
bool Locate(base::Arena& arena, Overlay& document, std::string_view path, Location& out);

// Go's strconv.Atoi: an optional sign and decimal digits that fit 64 bits. On failure `error` has
// Go's text.
bool ParseIndex(std::string_view token, std::int64_t& index, std::string& error);

struct Operation {
  // Members that are absent, null or no string count as absent.
  std::optional<std::string_view> op;
  std::optional<std::string_view> path;
  std::optional<std::string_view> from;
  bool has_value = false;
  // A null that counts as a value of its own. One read from JSON text counts as "no value", which
  // shows in `test` of an absent key.
  bool null_is_value = false;
  doc::Value value;  // null when absent
};

enum class JsonPatchRules : std::uint8_t {
  kApiServer,
  // docs/spec/kyverno-classic.md 8.2: `remove` of what is not there does nothing, `add` makes the
  // containers on the way, `replace`, `copy` and `move` of what is not there are errors.
  kKyverno,
};

struct JsonPatchLimits {
  JsonPatchRules rules = JsonPatchRules::kApiServer;
  std::size_t copied_bytes = std::size_t{3} * 1024 * 1024;  // JSON bytes that `copy` may add
  std::size_t depth = 1000;                                 // nesting of the result
  const std::atomic<bool>* interrupt = nullptr;             // polled before each operation
};

struct JsonPatchResult {
  doc::Value value;          // meaningful when ok()
  std::string error;         // the library's text
  bool test_failed = false;  // `error` stems from a `test` that did not hold
  bool ok() const { return error.empty(); }
};

// Reads a patch document: a list of objects. The operations borrow from `patch`. The error text is
// what decoding the document says.
base::Result<std::vector<Operation>> DecodeJsonPatch(const doc::Value& patch);

// What Kyverno finds wrong with an operation before it is applied: `unsupported operation`. Empty:
// nothing.
std::string_view ProblemOf(const Operation& operation);

// Reads the text of `patchesJson6902`, without variables: JSON if it begins with a bracket, else
// YAML. The operations live in the arena. Errors have Kyverno's texts, such as `invalid operation
// {"op":"foo","path":"/a"}: unsupported operation`.
base::Result<std::vector<Operation>> ReadJsonPatchText(base::Arena& arena, std::string_view text);

// Applies all operations, or none. Keys of the result may point into the paths of the operations.
JsonPatchResult ApplyJsonPatch(base::Arena& arena, const doc::Value& document,
                               std::span<const Operation> operations,
                               const JsonPatchLimits& limits = {});

// What makes `after` of `before`; the operations live in the arena.
std::span<const Operation> Diff(base::Arena& arena, const doc::Value& before,
                                const doc::Value& after);

// The same, or nothing if the operations and their document need more than `limit` bytes.
std::optional<std::span<const Operation>> DiffWithin(base::Arena& arena, const doc::Value& before,
                                                     const doc::Value& after, std::size_t limit);

// The operations as a JSON document: a list of {op, path, value}.
doc::Value ToDocument(base::Arena& arena, std::span<const Operation> operations);

// `target` changed by `patch`: maps are merged, null removes a key, all else replaces.
doc::Value ApplyMergePatch(base::Arena& arena, const doc::Value& target, const doc::Value& patch);

}  // namespace portcullis::patch

#endif  // PORTCULLIS_PATCH_JSON_PATCH_H_
