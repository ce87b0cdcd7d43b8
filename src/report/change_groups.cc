#include "report/change_groups.h"

#include "base/count_text.h"

namespace portcullis::report {
namespace {

std::string FirstLinesOfExample(const std::string& text) {
  constexpr std::size_t kMostLines = 30;
  std::size_t lines = 0;
  for (std::size_t i = 0; i + 1 < text.size(); ++i) {
    if (text[i] == '\n' && ++lines == kMostLines)
      return text.substr(0, i + 1) + "            ...\n";
  }
  return text;
}

}  // namespace

void ChangeGroups::Add(const Item& item, const std::function<std::string()>& example) {
  constexpr std::size_t kMostNamed = 3;
  Group& group = groups_[{item.policy, item.action}];
  if (++group.objects == 1 && !item.is_deletion) group.lines = FirstLinesOfExample(example());
  if (group.objects <= kMostNamed || item.is_deletion) {
    group.lines += "    " + item.place + "\n";
  } else {
    ++group.unnamed;
  }
}

std::string ChangeGroups::Text(const Style& style) const {
  std::string out;
  for (const auto& [key, group] : groups_) {
    const auto& [policy, action] = key;
    if (!out.empty()) out += "\n";
    out += style.Bold(policy) + "  " +
           style.Dim(action + " " + base::CountText(group.objects, "object", "objects")) + "\n" +
           group.lines;
    if (group.unnamed != 0)
      out += "    " + style.Dim("and " + std::to_string(group.unnamed) + " more") + "\n";
  }
  return out;
}

}  // namespace portcullis::report
