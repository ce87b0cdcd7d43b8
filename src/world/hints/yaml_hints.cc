#include "world/hints/yaml_hints.h"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_replace.h"
#include "doc/accessors.h"

namespace portcullis::world {
namespace {

// Returns true if YAML may misread a value without quotes that contains the edit, or starts with
// it.
bool BreaksPlainValue(std::string_view edit) {
  return edit.find(": ") != edit.npos || edit.find(" #") != edit.npos ||
         (edit.starts_with('!') && !edit.starts_with("!=")) ||
         (edit.starts_with('\'') && !edit.ends_with('\''));
}

std::string WithEscapedQuotes(const base::Hint& hint) {
  std::vector<std::pair<std::string, std::string>> replacements;
  for (const std::string& edit : hint.edits) {
    const std::string shown = base::Edit(edit).text;
    replacements.emplace_back(shown, absl::StrReplaceAll(shown, {{"\"", "\\\""}}));
  }
  return absl::StrReplaceAll(hint.text, replacements);
}

}  // namespace

std::string FitHintToYaml(const input::Document& document, const doc::Path& path,
                          const base::Hint& hint) {
  const doc::Value value = doc::ValueAt(document.written, path);
  const std::string_view text = document.source.text();
  if (hint.edits.empty() || !value.is_string() || text.empty()) return hint.text;
  const doc::PathPlace place = doc::FindPlace(document.written, document.place, path);
  if (place.matched != path.size() || place.value >= text.size()) return hint.text;
  const char style = text[place.value];
  const auto has_own_quote = [style](std::string_view edit) {
    return edit.find(style) != edit.npos;
  };
  const bool is_quoted = style == '"' || style == '\'';
  const bool is_plain = !is_quoted && style != '|' && style != '>';
  if (is_plain && std::ranges::any_of(hint.edits, BreaksPlainValue))
    return hint.text + "\n    the YAML value then needs double quotes around it";
  if (!is_quoted || std::ranges::none_of(hint.edits, has_own_quote)) return hint.text;
  if (style == '\'')
    return hint.text + "\n    the YAML value is in single quotes, so write each ' twice";
  if (has_own_quote(value.as_string()))
    return hint.text + "\n    the YAML value is in double quotes, so write each \" as \\\"";
  return WithEscapedQuotes(hint) +
         "\n    the backslashes are for YAML; omit them if you put the value in single quotes";
}

void FitHintToYaml(const input::Document& document, base::Error& error) {
  base::Hint hint = std::move(error.hint);
  hint.edits = std::move(error.hint_edits);
  base::SetHint(error, FitHintToYaml(document, doc::ParsePath(error.path).value_or({}), hint));
}

}  // namespace portcullis::world
