#ifndef PORTCULLIS_CEL_LIB_FORMAT_H_
#define PORTCULLIS_CEL_LIB_FORMAT_H_

// The text of values: `'%s has %d'.format([...])` (docs/spec/cel.md 15), and the names of types and
// values in error messages (docs/spec/cel.md 9.1, 9.4, 9.5, 10.6).
//
// Newer versions of the function print some values differently, so that there are two formatters:
// FormatValueLocalised for versions up to 3, FormatValuePortable from 4 on. CheckFormatLiteral
// finds wrong clauses when the expression is compiled. All functions are pure and thread-safe;
// views point to constants or into the value.

#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cel/check/type.h"
#include "cel/lib/call_support.h"
#include "doc/value.h"
#include "go/time.h"

namespace portcullis::cel {

// One clause, `%[.N]V`.
struct FormatClause {
  char verb = 's';              // one of s d f e b x X o
  std::int64_t precision = -1;  // -1: none given
  std::size_t length = 0;       // bytes behind the percent sign
  // A list or map is left incomplete once the whole text is longer than this.
  std::size_t limit = std::numeric_limits<std::size_t>::max();
};

inline constexpr int kNoPrecisionLimit = -1;

// Parses the clause at the start of `text`, which stands behind a percent sign and is not empty.
// On failure `error` is the whole message: `could not parse formatting clause: ...`.
bool ParseFormatClause(std::string_view text, int max_precision, FormatClause& clause,
                       std::string& error);

// Appends `value` as `clause` wants it. On failure `error` is the text behind
// `error during formatting: `.
using FormatValueFunction = bool (*)(const FormatClause& clause, const doc::Value& value,
                                     std::string& out, std::string& error);
bool FormatValueLocalised(const FormatClause& clause, const doc::Value& value, std::string& out,
                          std::string& error);
bool FormatValuePortable(const FormatClause& clause, const doc::Value& value, std::string& out,
                         std::string& error);

// What is said of a value that `verb` cannot print, without `, was given T`.
std::string_view FormatComplaint(char verb, bool portable);

// Shared renderings of %b, %x, %X and %o: an integer in a base of 2, 8 or 16, bytes as hex digits.
void AppendInBase(const doc::Value& integer, unsigned base, bool upper, std::string& out);
void AppendHexBytes(std::string_view bytes, bool upper, std::string& out);
// The %b, %x, %X, %o clauses, which both formatters print alike. False: not for this kind of value.
bool AppendRadixClause(const FormatClause& clause, const doc::Value& value, std::string& out);

// The function string.format of the strings extension: versions 1-3, 4, and 5 (with a limit on the
// precision).
doc::Value FormatLocalisedCall(CallContext& context, Args args) noexcept;
doc::Value FormatPortableCall(CallContext& context, Args args) noexcept;
doc::Value FormatBoundedCall(CallContext& context, Args args) noexcept;

struct FormatArgument {
  const Type* type = nullptr;
  std::uint32_t node = 0;  // the caller's number of the expression
  // Of a list literal its elements, of a map literal its keys and values (in any order), of
  // anything else nothing.
  std::vector<FormatArgument> children = {};
};

struct FormatIssue {
  bool at_call = true;  // position: the call itself, or the expression `node`
  std::uint32_t node = 0;
  std::string message;  // whole text of the issue
};

// The first problem, if any. `portable` selects the rules of strings version 4 and later.
std::optional<FormatIssue> CheckFormatLiteral(std::string_view text,
                                              const std::vector<FormatArgument>& arguments,
                                              bool portable);

// The Go type of a number: "int64", "uint64", "float64"; empty for other values.
std::string_view GoNumberName(const doc::Value& value);

// CEL's name of the value's type: "int", "null_type", "google.protobuf.Duration", "list",
// "optional_type", "type", or a host type's name. An error is "error".
std::string_view RuntimeTypeName(const doc::Value& value);

// The Go type that cel-go uses for the value, which some messages show: "types.Int",
// "*types.baseList", "*types.Optional". Host objects give their type name.
std::string_view GoTypeName(const doc::Value& value);

// The text of a value where cel-go prints it with `%v`: strings raw, numbers decimal, lists in
// brackets. For messages such as `no such key: KEY`. Bounded: long values are cut off.
std::string ValueText(const doc::Value& value);

// `no such overload: FUNC(t1, t2)` with run-time type names.
std::string NoSuchOverloadText(std::string_view function, std::span<const doc::Value> args);

// The instant of a kTimestamp value, and back.
go::Instant InstantOf(const doc::Value& timestamp);
doc::Value TimestampValue(const go::Instant& instant);

}  // namespace portcullis::cel

#endif  // PORTCULLIS_CEL_LIB_FORMAT_H_
