#ifndef PORTCULLIS_CEL_SYNTAX_PARSER_H_
#define PORTCULLIS_CEL_SYNTAX_PARSER_H_

// Parses CEL: from a text to a syntax tree with its macros expanded (docs/spec/cel.md 2 to 6).
//
//   Ast ast;
//   Issues issues;
//   if (!Parse("object.spec.replicas > 1", options, ast, issues)) Show(issues.Render(source));
//
// Issues also carries the errors of the type check. All functions are pure and thread-safe.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "cel/syntax/ast.h"

namespace portcullis::cel {

struct Issue {
  static constexpr std::uint32_t kNoPosition = 0xFFFFFFFFU;  // printed as -1:0, without a snippet
  std::uint32_t position = kNoPosition;                      // code point offset into the source
  std::string message;
};

// What is wrong with one expression, printed as cel-go prints it (docs/spec/cel.md 5).
class Issues {
 public:
  void Add(std::uint32_t position, std::string message) {
    list_.push_back({position, std::move(message)});
  }
  bool empty() const { return list_.empty(); }
  const std::vector<Issue>& list() const { return list_; }

  // All issues, sorted stably by line and column, as `ERROR: <input>:L:C: MESSAGE` with snippets,
  // joined by LF; at most 100, then `N more errors were truncated`.
  std::string Render(std::string_view source) const;

 private:
  std::vector<Issue> list_;
};

// 1-based line and column (code points) of a code point offset.
struct LineColumn {
  std::uint32_t line = 0;
  std::uint32_t column = 0;
};
LineColumn Locate(std::string_view source, std::uint32_t position);

// Which macros and syntax an environment has.
struct ParserOptions {
  bool standard_macros = true;       // has, all, exists, exists_one, map, filter
  bool optional_syntax = true;       // a.?b, a[?b], {?k: v}
  bool optional_macros = true;       // optMap, optFlatMap
  bool two_variable_macros = false;  // all(i, v, p), transformList, transformMap, ...
  bool sort_by_macro = false;        // lists extension v2
  bool bind_macro = false;           // cel.bind
  bool block_macros = false;         // cel.block, cel.index, cel.iterVar, cel.accuVar (conformance)
  bool math_macros = false;          // math.least, math.greatest
  bool proto_macros = false;         // proto.hasExt, proto.getExt
  bool or_value_compat_macro = false;  // Kyverno: x.orValue(y) -> __orValueCompat__(x, y)
};

// Parses `source` into `ast` (whose `source` it sets). Returns false and fills `issues` when
// anything is wrong; `ast` is then unspecified.
bool Parse(std::string_view source, const ParserOptions& options, Ast& ast, Issues& issues);

// The macros that ParseAny expands. A macro that is not expanded stays an ordinary call.
enum class Macros : std::uint8_t {
  kBinding,  // every macro that declares a variable, such as `all`, `sortBy` and `cel.bind`
  kKyverno,  // also `math.least`, `math.greatest` and Kyverno's `orValue`
};

// Parses an expression of any environment, for code that analyses it without running it. Returns
// false if the expression has a syntax error.
bool ParseAny(std::string_view source, Ast& ast, Macros macros = Macros::kBinding);
inline bool ParseWithAllMacros(std::string_view source, Ast& ast) {
  return ParseAny(source, ast, Macros::kKyverno);
}

}  // namespace portcullis::cel

#endif  // PORTCULLIS_CEL_SYNTAX_PARSER_H_
