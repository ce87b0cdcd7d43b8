#include "world/hints/yaml_hints.h"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <vector>

#include "doc/accessors.h"

namespace portcullis::world {
namespace {

// Returns true for an edit such as `operations: [CREATE]`, which is YAML already.
bool IsYamlEntry(std::string_view edit) {
  const std::string_view word = edit.substr(0, edit.find(' '));
  return word == "-" || (word.ends_with(':') && word.find_first_of("({['") == word.npos);
}

// Returns the texts between backticks that belong inside an expression, as views into `hint`.
std::vector<std::string_view> EditsInHint(std::string_view hint) {
  std::vector<std::string_view> edits;
  for (std::size_t open = hint.find('`'); open != hint.npos; open = hint.find('`')) {
    const std::size_t close = hint.find('`', open + 1);
    if (close == hint.npos) break;
    const std::string_view edit = hint.substr(open + 1, close - open - 1);
    // The backticks of a JMESPath literal would split a YAML entry, so its rest is ignored too.
    if (IsYamlEntry(edit)) break;
    edits.push_back(edit);
    hint.remove_prefix(close + 1);
  }
  return edits;
}

// Returns true if YAML may misread a value without quotes that contains the edit, or starts with
// it.
bool BreaksPlainValue(std::string_view edit) {
  return edit.find(": ") != edit.npos || edit.find(" #") != edit.npos ||
         (edit.starts_with('!') && !edit.starts_with("!=")) ||
         (edit.starts_with('\'') && !edit.ends_with('\''));
}

std::string WithEscapedQuotes(std::string_view hint, const std::vector<std::string_view>& edits) {
  std::string out;
  std::size_t copied = 0;
  for (const std::string_view edit : edits) {
    const auto start = static_cast<std::size_t>(edit.data() - hint.data());
    out.append(hint.substr(copied, start - copied));
    for (const char c : edit) out.append(c == '"' ? "\\" : "").push_back(c);
    copied = start + edit.size();
  }
  return out.append(hint.substr(copied));
}

}  // namespace

void FitHintToYaml(const input::Document& document, const doc::Path& path, std::string& hint) {
  const std::vector<std::string_view> edits = EditsInHint(hint);
  const doc::Value value = doc::ValueAt(document.written, path);
  const std::string_view text = document.source.text();
  if (edits.empty() || !value.is_string() || text.empty()) return;
  const doc::PathPlace place = doc::FindPlace(document.written, document.place, path);
  if (place.matched != path.size() || place.value >= text.size()) return;
  const char style = text[place.value];
  const auto has_own_quote = [style](std::string_view edit) {
    return edit.find(style) != edit.npos;
  };
  if (style == '|' || style == '>') return;
  if (style != '"' && style != '\'') {
    if (std::ranges::any_of(edits, BreaksPlainValue))
      hint += "\n    the YAML value then needs double quotes around it";
    return;
  }
  if (std::ranges::none_of(edits, has_own_quote)) return;
  if (style == '\'') {
    hint += "\n    the YAML value is in single quotes, so write each ' twice";
  } else if (has_own_quote(value.as_string())) {
    hint += "\n    the YAML value is in double quotes, so write each \" as \\\"";
  } else {
    hint = WithEscapedQuotes(hint, edits) +
           "\n    the backslashes are for YAML; omit them if you put the value in single quotes";
  }
}

}  // namespace portcullis::world
