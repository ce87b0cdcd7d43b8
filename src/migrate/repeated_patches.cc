#include "migrate/repeated_patches.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <set>
#include <string>

#include "migrate/policy_uses.h"

namespace portcullis::migrate {
namespace {

// Adds "tolerations" for the path /spec/tolerations/-, and for /spec/tolerations/0 unless the patch
// only replaces. The text is YAML with variables, or CEL.
void AddChangedLists(std::string_view text, std::set<std::string>& lists) {
  const bool moves_items = std::ranges::any_of(
      std::array{"add", "remove", "copy", "move"}, [text](std::string_view operation) {
        return Contains(text, ": " + std::string(operation)) ||
               Contains(text, "'" + std::string(operation) + "'") ||
               Contains(text, '"' + std::string(operation) + '"');
      });
  for (std::size_t slash = text.find('/', 1); slash != text.npos;
       slash = text.find('/', slash + 1)) {
    const std::size_t end = std::min(text.find_first_of("/'\" ,}\r\n", slash + 1), text.size());
    const std::string_view step = text.substr(slash + 1, end - slash - 1);
    const bool is_position = !step.empty() && step.find_first_not_of("0123456789") == step.npos;
    if (text.substr(end).starts_with('/') || (step != "-" && !(is_position && moves_items)))
      continue;
    const std::size_t before = text.find_last_of("/'\" \n", slash - 1);
    // A value such as 10.0.0.0/8 has no slash before its last step.
    if (step == "-" || (before != text.npos && text[before] == '/'))
      lists.emplace(text.substr(before + 1, slash - before - 1));
  }
}

bool TestsItems(std::string_view expression) {
  return std::ranges::any_of(
      std::array{".exists(", ".all(", ".filter(", " in "},
      [expression](std::string_view word) { return Contains(expression, word); });
}

bool IsBlindRule(const Value& rule) {
  std::set<std::string> lists;
  ForEachMember(rule, [&](std::string_view key, const Value& value) {
    if (value.is_string() && key == "patchesJson6902") AddChangedLists(value.as_string(), lists);
    if (key == "jsonPatch") AddChangedLists(value.StringAt("expression"), lists);
  });
  return std::ranges::any_of(lists, [&](const std::string& list) {
    bool has_condition = false;
    bool reads_list = false;
    ForEachMember(rule, [&](std::string_view key, const Value& value) {
      const std::string_view expression =
          key == "expression" && value.is_string() ? value.as_string() : "";
      has_condition = has_condition || key == "preconditions" || TestsItems(expression);
      reads_list = reads_list || Contains(expression, "." + list) ||
                   Contains(expression, ".?" + list) ||
                   ((key == "preconditions" || key == "context") && Mentions(value, list));
    });
    return !has_condition || !reads_list;
  });
}

}  // namespace

bool ChangesListBlindly(const Value& policy) {
  return std::ranges::any_of(RulesOf(policy), IsBlindRule);
}

}  // namespace portcullis::migrate
