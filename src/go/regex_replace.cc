#include <algorithm>
#include <string>

#include "base/text.h"
#include "base/work_meter.h"
#include "go/regex.h"

namespace portcullis::go {
namespace {

bool IsNameCharacter(char c) {
  return base::IsDigit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
}

// The name behind a dollar, with or without braces, cut off `rest`; empty if there is none.
std::string_view TakeGroupName(std::string_view& rest) {
  const std::size_t begin = rest.starts_with('{') ? 1 : 0;
  std::size_t end = begin;
  while (end < rest.size() && IsNameCharacter(rest[end])) ++end;
  const std::string_view name = rest.substr(begin, end - begin);
  if (begin == 1) {
    if (end == rest.size() || rest[end] != '}') return {};
    ++end;
  }
  if (!name.empty()) rest.remove_prefix(end);
  return name;
}

// The number of the group `name`, 0 being the whole match; -1: there is none.
int FindGroup(const Regex& regex, std::string_view name) {
  constexpr int kLimit = 100'000'000;
  int number = 0;
  const bool is_number = std::all_of(name.begin(), name.end(),
                                     [&](char c) {
                                       if (!base::IsDigit(c) || number >= kLimit) return false;
                                       number = number * 10 + (c - '0');
                                       return true;
                                     }) &&
                         (name[0] != '0' || name.size() == 1);
  if (is_number) return number <= regex.group_count() ? number : -1;
  const auto& names = regex.group_names();
  const auto found = std::find(names.begin(), names.end(), name);
  return found == names.end() ? -1 : static_cast<int>(found - names.begin()) + 1;
}

void AppendExpanded(const Regex& regex, std::string_view by, const std::vector<Group>& groups,
                    std::size_t max_size, std::string& out) {
  while (out.size() <= max_size) {
    const std::size_t dollar = by.find('$');
    out += by.substr(0, dollar);
    if (dollar == std::string_view::npos) return;
    by.remove_prefix(dollar + 1);
    if (by.starts_with('$')) {
      out += '$';
      by.remove_prefix(1);
      continue;
    }
    const std::string_view name = TakeGroupName(by);
    if (name.empty()) {
      out += '$';
      continue;
    }
    const int group = FindGroup(regex, name);
    if (group >= 0 && groups[static_cast<std::size_t>(group)]) {
      out += *groups[static_cast<std::size_t>(group)];
    }
  }
}

}  // namespace

bool Regex::ReplaceAll(std::string_view text, std::string_view by, bool expand,
                       std::size_t max_size, std::string& out) const {
  const std::string_view rest =
      ForEachMatch(text, -1, [&](std::string_view before, const std::vector<Group>& groups) {
        out += before;
        if (!expand) {
          out += by;
        } else if (base::MayWork(by.size())) {
          AppendExpanded(*this, by, groups, max_size, out);
        }
        return out.size() <= max_size && !base::WasWorkRefused();
      });
  out += rest;
  return out.size() <= max_size;
}

}  // namespace portcullis::go
