#include "match/selector_text.h"

#include <algorithm>
#include <cstddef>

#include "doc/edit.h"
#include "schema/names.h"

namespace portcullis::match {
namespace {

class SelectorReader {
 public:
  SelectorReader(std::string_view text, base::Arena& arena)
      : rest_(arena.CopyString(text)), arena_(arena) {}

  std::optional<doc::Value> Read() {
    bool is_valid = true;
    for (bool has_more = !IsAtEnd(); has_more && is_valid; has_more = Take(","))
      is_valid = ReadRequirement();
    if (!is_valid || !IsAtEnd()) return std::nullopt;
    doc::MapBuilder selector;
    selector.Set("matchLabels", labels_.Build(arena_));
    selector.Set("matchExpressions", expressions_.Build(arena_));
    return selector.Build(arena_);
  }

 private:
  bool ReadRequirement() {
    const bool is_negated = Take("!");
    const std::string_view key = TakeWord();
    if (!schema::IsQualifiedName(key)) return false;
    doc::ListBuilder values;
    if (is_negated || IsAtEnd() || rest_.starts_with(','))
      return Add(key, is_negated ? "DoesNotExist" : "Exists", values);
    if (Take("!=")) return TakeValue(values) && Add(key, "NotIn", values);
    if (Take("==") || Take("=")) {
      if (!TakeValue(values)) return false;
      if (labels_.Find(key) != nullptr) return Add(key, "In", values);
      labels_.Set(key, values.items().front());
      return true;
    }
    const std::string_view word = TakeWord();
    if ((word != "in" && word != "notin") || !Take("(")) return false;
    for (bool has_more = true; has_more; has_more = Take(",")) {
      if (!TakeValue(values)) return false;
    }
    return Take(")") && Add(key, word == "in" ? "In" : "NotIn", values);
  }

  // Adds a requirement to `matchExpressions`. It always returns true, so that callers can chain it
  // with `&&`.
  bool Add(std::string_view key, std::string_view op, doc::ListBuilder& values) {
    doc::MapBuilder expression;
    expression.Set("key", doc::Value::String(key));
    expression.Set("operator", doc::Value::String(op));
    expression.Set("values", values.Build(arena_));
    expressions_.Add(expression.Build(arena_));
    return true;
  }

  void SkipSpaces() {
    rest_.remove_prefix(std::min(rest_.find_first_not_of(" \t\r\n"), rest_.size()));
  }
  bool IsAtEnd() {
    SkipSpaces();
    return rest_.empty();
  }
  bool Take(std::string_view symbol) {
    SkipSpaces();
    if (!rest_.starts_with(symbol)) return false;
    rest_.remove_prefix(symbol.size());
    return true;
  }
  std::string_view TakeWord() {
    SkipSpaces();
    const std::string_view word = rest_.substr(0, rest_.find_first_of(" \t\r\n=!(),<>"));
    rest_.remove_prefix(word.size());
    return word;
  }
  bool TakeValue(doc::ListBuilder& values) {
    const std::string_view value = TakeWord();
    values.Add(doc::Value::String(value));
    return schema::IsLabelValue(value);
  }

  std::string_view rest_;
  base::Arena& arena_;
  doc::MapBuilder labels_;
  doc::ListBuilder expressions_;
};

}  // namespace

std::optional<doc::Value> ParseLabelSelector(std::string_view text, base::Arena& arena) {
  return SelectorReader(text, arena).Read();
}

}  // namespace portcullis::match
