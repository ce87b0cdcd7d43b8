#include "project/gitops/set_template.h"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/strings.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "go/text.h"
#include "json/json.h"
#include "project/system/paths.h"

namespace portcullis::project {
namespace {

using doc::Value;

// Returns the parameter path in a Go template action of the form `.a.b`, `index .a 1` or `index .a
// "b"`. Returns nullopt for any other action.
std::optional<doc::Path> GoParameterPath(std::string_view action) {
  std::vector<std::string_view> words = base::SplitNonEmpty(action, ' ');
  const bool is_index = words.size() > 2 && words.front() == "index";
  if (is_index) words.erase(words.begin());
  if (words.empty() || (!is_index && words.size() != 1)) return std::nullopt;
  const auto is_name_character = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '.';
  };
  std::string_view fields = words.front();
  if (fields.starts_with("$.")) fields.remove_prefix(1);
  if (!fields.starts_with('.') || !std::ranges::all_of(fields, is_name_character))
    return std::nullopt;
  doc::Path path;
  for (const std::string_view field : base::SplitNonEmpty(fields, '.'))
    path.emplace_back(std::string(field));
  for (std::size_t i = 1; i < words.size(); ++i) {
    const std::string_view word = words[i];
    if (std::size_t number = 0; doc::ParseListToken(word, &number)) {
      path.emplace_back(static_cast<std::int64_t>(number));
    } else if (word.starts_with('"') && word.find_first_of("\"\\", 1) == word.size() - 1) {
      path.emplace_back(std::string(word.substr(1, word.size() - 2)));
    } else {
      return std::nullopt;
    }
  }
  return path;
}

base::Result<std::string> TextOfAction(std::string_view action, const SetParameters& parameters) {
  const auto refuse = [action](const char* why) {
    return base::Error(base::ErrorCode::kUnsupported,
                       "its template has {{ " + std::string(action) + " }}, which " + why);
  };
  const std::optional<doc::Path> path =
      parameters.is_go_template ? GoParameterPath(action) : doc::Path{std::string(action)};
  if (!path) return refuse("is more than a parameter");
  const Value* value = doc::Lookup(parameters.values, *path);
  if (value == nullptr || value->is_null()) return refuse("a generator does not set");
  if (value->is_string()) return std::string(value->as_string());
  if (value->is_bool() || value->is_number()) return json::ToString(*value);
  return refuse("is a list or a map");
}

base::Result<Value> FillText(std::string_view text, const SetParameters& parameters,
                             base::Arena& arena) {
  constexpr std::string_view kSpace = " \t\r\n";
  std::string out;
  for (std::size_t open = text.find("{{"); open != text.npos; open = text.find("{{")) {
    const std::size_t close = text.find("}}", open);
    if (close == text.npos)
      return base::Error(base::ErrorCode::kUnsupported, "its template has a {{ that is not closed");
    std::string_view before = text.substr(0, open);
    std::string_view action = text.substr(open + 2, close - open - 2);
    text.remove_prefix(close + 2);
    if (parameters.is_go_template && action.starts_with("- ")) {
      action.remove_prefix(1);
      before = before.substr(0, before.find_last_not_of(kSpace) + 1);
    }
    if (parameters.is_go_template && action.ends_with(" -")) {
      action.remove_suffix(1);
      text.remove_prefix(std::min(text.find_first_not_of(kSpace), text.size()));
    }
    PC_ASSIGN(const std::string filled, TextOfAction(go::TrimSpace(action), parameters));
    out.append(before).append(filled);
  }
  return doc::MakeString(arena, out.append(text));
}

}  // namespace

base::Result<Value> FillParameters(const Value& value, const SetParameters& parameters,
                                   base::Arena& arena) {
  if (value.is_string()) return FillText(value.as_string(), parameters, arena);
  if (value.is_list()) {
    doc::ListBuilder items;
    for (const Value& item : value.as_list()) {
      PC_ASSIGN(const Value filled, FillParameters(item, parameters, arena));
      items.Add(filled);
    }
    return items.Build(arena);
  }
  if (!value.is_map()) return value;
  doc::MapBuilder members;
  for (const auto& [key, member] : value.as_map()) {
    PC_ASSIGN(const Value name, FillParameters(key, parameters, arena));
    PC_ASSIGN(const Value filled, FillParameters(member, parameters, arena));
    members.Set(name, filled);
  }
  return members.Build(arena);
}

}  // namespace portcullis::project
