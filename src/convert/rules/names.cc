// Chooses the names of the policies that a classic policy is converted into.

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "base/strings.h"
#include "convert/rules/rule.h"

namespace portcullis::convert {
namespace {

// Turns a rule's name into part of a policy's name. For example, `Check Image` becomes
// `check-image`.
std::string AsNamePart(std::string_view name) {
  std::string out;
  for (const char c : name) {
    if (base::IsAlnum(c)) {
      out += base::Lower(c);
    } else if (!out.empty() && out.back() != '-') {
      out += '-';
    }
  }
  if (out.ends_with('-')) out.pop_back();
  return out;
}

// Returns a short FNV-1a hash of `text`. It becomes part of policy names in clusters, so it must be
// the same in every run and release.
std::string StableHashOf(std::string_view text) {
  std::uint32_t hash = 2'166'136'261U;
  for (const char c : text) hash = (hash ^ static_cast<unsigned char>(c)) * 16'777'619U;
  return std::to_string(hash % 100'000);
}

}  // namespace

void NameDrafts(Drafts& drafts, const Source& source) {
  // Kyverno puts a policy's name into label values, which have at most 63 characters.
  constexpr std::size_t kLongest = 63;
  std::set<std::string> taken;
  for (Draft& draft : drafts) {
    const Rule& rule = draft.rules[0];
    const bool is_alone = std::ranges::all_of(
        drafts, [&](const Draft& other) { return other.rules[0].path == rule.path; });
    std::string name =
        source.is_native && !source.ns.empty() ? source.ns + "-" + source.name : source.name;
    const std::string part = AsNamePart(rule.name);
    if (!is_alone)
      name +=
          "-" + (part.starts_with(source.name + "-") ? part.substr(source.name.size() + 1) : part);
    name += rule.suffix + draft.suffix;
    if (name.ends_with('-')) name.pop_back();
    if (name != source.name && (name.size() > kLongest || taken.contains(name))) {
      const std::string mark = StableHashOf(name + (taken.contains(name) ? rule.path : ""));
      name = AsNamePart(name.substr(0, kLongest - 6)) + "-" + mark;
    }
    draft.name = *taken.insert(name).first;
  }
}

}  // namespace portcullis::convert
