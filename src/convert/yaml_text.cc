// Prints a converted policy as people write YAML: lists of strings on one line, and CEL expressions
// as literal blocks where they would otherwise need single quotes.

#include "convert/yaml_text.h"

#include <algorithm>

#include "base/join.h"
#include "json/json.h"
#include "model/expressions.h"
#include "yaml/yaml.h"

namespace portcullis::convert {
namespace {

using doc::Value;

bool IsPlainWord(const Value& value) {
  return value.is_string() &&
         value.as_string().find_first_of(",[]{}:#? \t\n") == std::string_view::npos &&
         yaml::ChooseStyle(value.as_string(), false) == yaml::StringStyle::kPlain;
}

bool HasMembers(const Value& value) { return value.is_map() && value.size() != 0; }

// `path` leads to `map`, without list indexes.
void WriteMembers(const Value& map, std::size_t indent, doc::Path& path, std::string& out) {
  for (const doc::MapEntry& entry : map.as_map()) {
    const Value& value = entry.value;
    const std::string_view key = entry.key.as_string();
    const std::string head = std::string(indent, ' ') + std::string(key) + ":";
    path.emplace_back(std::string(key));
    const bool is_simple = IsPlainWord(entry.key);
    const bool is_list = is_simple && value.is_list() && value.size() != 0;
    if (is_simple && HasMembers(value)) {
      out += head + "\n";
      WriteMembers(value, indent + 2, path, out);
    } else if (is_list && std::ranges::all_of(value.as_list(), HasMembers)) {
      out += head + "\n";
      for (const Value& item : value.as_list()) {
        const std::size_t start = out.size();
        WriteMembers(item, indent + 2, path, out);
        out[start + indent] = '-';
      }
    } else if (is_list && std::ranges::all_of(value.as_list(), &Value::is_string)) {
      out += head + " [" +
             base::Join(value.as_list(), ", ",
                        [](const Value& item) {
                          return IsPlainWord(item) ? std::string(item.as_string())
                                                   : json::ToString(item);
                        }) +
             "]\n";
    } else if (value.is_string() && model::RoleAt(path) &&
               yaml::ChooseStyle(value.as_string(), true) == yaml::StringStyle::kSingleQuoted) {
      out += head + " ";
      yaml::AppendLiteral(&out, value.as_string(), indent + 2, 2);
    } else {
      base::Arena arena;
      yaml::Write(doc::MakeMap(arena, {&entry, 1}), &out, {.indent = static_cast<int>(indent)});
    }
    path.pop_back();
  }
}

}  // namespace

std::string PolicyYaml(const Value& document) {
  std::string out;
  doc::Path path;
  WriteMembers(document, 0, path, out);
  return out;
}

}  // namespace portcullis::convert
