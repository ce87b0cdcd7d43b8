#include "project/gitops/flux_values.h"

#include <charconv>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "doc/edit.h"
#include "go/text.h"
#include "json/json.h"
#include "project/gitops/gitops_index.h"
#include "project/gitops/release_fields.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

using doc::Value;

// Splits the text at `separator`. As in `helm --set`, a backslash escapes the next character.
std::vector<std::string> SplitUnescaped(std::string_view text, char separator) {
  std::vector<std::string> parts(1);
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == separator) {
      parts.emplace_back();
    } else if (text[i] != '\\' || ++i < text.size()) {
      parts.back() += text[i];
    }
  }
  return parts;
}

std::optional<std::int64_t> WholeNumber(std::string_view text) {
  std::int64_t number = 0;
  const char* const end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(end - text.size(), end, number);
  return error == std::errc() && rest == end ? std::optional(number) : std::nullopt;
}

// Parses a `targetPath` such as `a.b[0].c`. Returns an empty path if it is malformed.
doc::Path ParseTargetPath(std::string_view target) {
  constexpr std::int64_t kLargestIndex = 65'536;  // Helm's limit
  if (target.contains("\\[")) return {};
  doc::Path path;
  for (const std::string& part : SplitUnescaped(target, '.')) {
    const std::string key = part.substr(0, part.find('['));
    if (key.empty()) return {};
    path.emplace_back(key);
    for (std::string_view rest = std::string_view(part).substr(key.size()); !rest.empty();) {
      const std::size_t close = rest.find(']');
      if (!rest.starts_with('[') || close == std::string_view::npos) return {};
      const std::int64_t index = WholeNumber(rest.substr(1, close - 1)).value_or(-1);
      if (index < 0 || index > kLargestIndex) return {};
      path.emplace_back().index = index;
      rest.remove_prefix(close + 1);
    }
  }
  return path;
}

// Converts one value as `helm --set` does, or as `--set-string` does if `is_string` is set.
Value SetScalar(const std::string& text, bool is_string, base::Arena& arena) {
  if (is_string) return doc::MakeString(arena, text);
  const std::string lower = go::ToLower(text);
  if (lower == "null") return Value::Null();
  if (lower == "true" || lower == "false") return Value::Bool(lower == "true");
  const auto number = WholeNumber(std::string_view(text).substr(text.starts_with('+') ? 1 : 0));
  if (number && (text == "0" || !text.starts_with('0'))) return Value::Int(*number);
  return doc::MakeString(arena, text);
}

// Parses the value for a `targetPath`: quotes make a string, and braces make a list. Returns
// nullopt for a malformed list, or for a comma outside a list, which would begin another
// assignment.
std::optional<Value> ParseTargetValue(std::string_view text, base::Arena& arena) {
  const bool is_quoted =
      (text.starts_with('"') || text.starts_with('\'')) && text.ends_with(text.front());
  while (is_quoted && text.find_first_of("\"'") == 0) text.remove_prefix(1);
  while (is_quoted && (text.ends_with('"') || text.ends_with('\''))) text.remove_suffix(1);
  if (!text.starts_with('{')) {
    const std::vector<std::string> parts = SplitUnescaped(text, ',');
    if (parts.size() != 1) return std::nullopt;
    return SetScalar(parts.front(), is_quoted, arena);
  }
  if (text.find('}') != text.size() - 1) return std::nullopt;
  doc::ListBuilder items;
  for (const std::string& item : SplitUnescaped(text.substr(1, text.size() - 2), ','))
    items.Add(SetScalar(item, is_quoted, arena));
  return items.Build(arena);
}

// Returns `root` with `value` set at `path`. Missing maps and list items on the path are created.
Value WithValueAt(const Value& root, doc::PathView path, const Value& value, base::Arena& arena) {
  if (path.empty()) return value;
  const doc::PathStep& step = path.front();
  if (!step.is_index()) {
    const Value below = WithValueAt(FieldAt(root, {step.key}), path.subspan(1), value, arena);
    return doc::WithEntry(arena, root.is_map() ? root : Value::EmptyMap(), step.key, below);
  }
  doc::ListBuilder list = root.is_list() ? doc::ListBuilder(root) : doc::ListBuilder();
  const auto index = static_cast<std::size_t>(step.index);
  if (list.size() <= index) list.items().resize(index + 1);
  list.items()[index] = WithValueAt(list.items()[index], path.subspan(1), value, arena);
  return list.Build(arena);
}

// Returns true if setting a `targetPath` also changes the HelmRelease's inline values. Flux merges
// the inline values in, sets the target, and merges them in again at the end. The target survives
// the second merge only if it was written into a map or list that the first merge took from the
// inline values without copying it.
bool ReachesInlineValues(const Value& merged, const Value& inline_values, doc::PathView path) {
  for (std::size_t steps = 1; steps < path.size(); ++steps) {
    const Value* own = doc::Lookup(inline_values, path.first(steps));
    if (own == nullptr || !(own->is_map() || own->is_list())) return false;
    const Value* earlier = doc::Lookup(merged, path.first(steps));
    if (own->is_list() || earlier == nullptr || !earlier->is_map()) return true;
  }
  return false;
}

}  // namespace

bool FluxValues::Add(const Value& reference, std::string_view text) {
  const std::string_view target = reference.StringAt("targetPath");
  if (target.empty()) {
    const auto values = yaml::Parse(text, arena_);
    if (!values.ok()) return false;
    if (values->is_map()) merged_ = MergeValues(merged_, *values, arena_);
    return values->is_map() || values->is_null();
  }
  const doc::Path path = ParseTargetPath(target);
  const std::optional<Value> value = IsEmptyField(FieldAt(reference, {"literal"}))
                                         ? ParseTargetValue(text, arena_)
                                         : doc::MakeString(arena_, text);
  if (path.empty() || !value) return false;
  const Value with_inline = MergeValues(merged_, inline_, arena_);
  if (ReachesInlineValues(merged_, inline_, path))
    inline_ = WithValueAt(inline_, path, *value, arena_);
  merged_ = WithValueAt(with_inline, path, *value, arena_);
  if (value->is_int()) integers_.push_back({std::string(target), path, *value});
  return true;
}

void FluxValues::AddTo(HelmOptions& options) {
  const Value all = MergeValues(merged_, inline_, arena_);
  options.values.push_back(yaml::ToString(all));
  // Integers are also passed with `--set`, because Helm reads the numbers in a values file as
  // floats, which templates print and compare differently.
  for (const Integer& integer : integers_) {
    const Value* value = doc::Lookup(all, integer.path);
    if (value != nullptr && doc::DataEqual(*value, integer.value))
      options.flags.push_back("--set=" + integer.target + "=" + json::ToString(*value));
  }
}

}  // namespace portcullis::project
