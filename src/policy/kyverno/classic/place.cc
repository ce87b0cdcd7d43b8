#include "policy/kyverno/classic/place.h"

#include <string>
#include <utility>

#include "base/strings.h"
#include "doc/path.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;

constexpr std::size_t kDeepest = 100;

bool FindPart(const Value& at, const Value& part, doc::Path& path) {
  if (at.tag() == part.tag() && at.bits() == part.bits() && at.size() == part.size()) return true;
  if (path.size() == kDeepest) return false;
  const auto below = [&](doc::PathStep step, const Value& value) {
    if (!value.is_string() && !value.is_list() && !value.is_map()) return false;
    path.push_back(std::move(step));
    if (FindPart(value, part, path)) return true;
    path.pop_back();
    return false;
  };
  if (at.is_list()) {
    for (std::size_t i = 0; i < at.size(); ++i) {
      if (below(static_cast<std::int64_t>(i), at.as_list()[i])) return true;
    }
  } else if (at.is_map()) {
    for (const doc::MapEntry& entry : at.as_map()) {
      if (below(std::string(entry.key.as_string()), entry.value)) return true;
    }
  }
  return false;
}

bool IsNameChar(char c) { return base::IsWordCharacter(c) || c == '-'; }

// Reads the members behind `root` in an expression: `.spec.containers[0].image`. False if what
// follows chooses among several, so that no single member is meant.
bool ReadMembers(std::string_view text, doc::Path& out) {
  while (!text.empty()) {
    std::size_t end = 1;
    if (text.front() == '.' && text.size() > 1 && text[1] == '"') {
      end = text.find('"', 2);
      if (end == std::string_view::npos) return false;
      out.emplace_back(std::string(text.substr(2, end - 2)));
      ++end;
    } else if (text.front() == '.') {
      while (end < text.size() && IsNameChar(text[end])) ++end;
      if (end == 1) return false;
      if (end < text.size() && text[end] == '(')
        return true;  // a function of what stands before it
      out.emplace_back(std::string(text.substr(1, end - 1)));
    } else if (text.starts_with("[]")) {
      // All items: the list itself, unless a member of each is meant and not what a function makes
      // of it (`drop[].to_upper(@)`).
      text.remove_prefix(2);
      if (!text.starts_with('.')) return !text.starts_with('[');
      while (end < text.size() && IsNameChar(text[end])) ++end;
      return end < text.size() && text[end] == '(';
    } else if (text.front() == '[') {
      std::size_t index = 0;
      end = text.find(']');
      if (end == std::string_view::npos || !doc::ParseListToken(text.substr(1, end - 1), &index)) {
        return false;
      }
      out.emplace_back(static_cast<std::int64_t>(index));
      ++end;
    } else {
      return true;
    }
    text.remove_prefix(end);
  }
  return true;
}

// The first member of the resource, or of the element of a loop, that an expression names.
Member ReadMember(std::string_view text, variables::Scope& scope, const Value& resource,
                  base::Arena& arena) {
  for (const std::string_view root : {"element", "request.object"}) {
    const std::size_t at = text.find(root);
    if (at == std::string_view::npos ||
        (at != 0 && (IsNameChar(text[at - 1]) || text[at - 1] == '.'))) {
      continue;
    }
    const std::string_view behind = text.substr(at + root.size());
    doc::Path path;
    if ((!behind.empty() && IsNameChar(behind.front())) || !ReadMembers(behind, path)) continue;
    Value from = resource;
    std::string_view place;
    if (root == "element") {
      const jmespath::Answer element = scope.Find(root, arena);
      if (!element.ok()) continue;
      from = element.value;
      place = PlaceOf(from, resource, arena);
      if (place.empty()) continue;
    }
    const Value* found = doc::Lookup(from, path);
    const std::string below = doc::RenderPath(path);
    const bool joined = place.empty() || below.empty() || below.front() == '[';
    return {arena.Join({place, joined ? "" : ".", below}),
            found == nullptr ? Value::Null() : *found};
  }
  return {};
}

Member Below(const Member& map, std::string_view name, base::Arena& arena) {
  std::string path(map.path);
  doc::AppendStep(&path, std::string(name));
  const Value* value = map.value.Find(name);
  return {arena.CopyString(path), value == nullptr ? Value::Null() : *value};
}

}  // namespace

std::string_view PlaceOf(const Value& part, const Value& resource, base::Arena& arena) {
  const bool has_place = part.is_string() || part.is_list() || part.is_map();
  doc::Path path;
  if (!has_place || part.size() == 0 || !resource.is_map()) return {};
  return FindPart(resource, part, path) ? arena.CopyString(doc::RenderPath(path))
                                        : std::string_view();
}

Member MemberBehind(const ConditionsAnswer& answer, variables::Scope& scope, const Value& resource,
                    base::Arena& arena) {
  for (const Value* side : {&answer.key, &answer.value}) {
    const std::string_view place = PlaceOf(*side, resource, arena);
    if (!place.empty()) return {place, *side};
  }
  for (const auto& [side, other] : {std::pair{answer.written_key, &answer.value},
                                    std::pair{answer.written_value, &answer.key}}) {
    if (side == nullptr) continue;
    for (const variables::Hole& hole : side->holes()) {
      const Member member = ReadMember(hole.text, scope, resource, arena);
      if (member.path.empty()) continue;
      // Names of members are compared: `{{ element.keys(@) }}` with `livenessProbe`.
      const bool is_named = hole.text.find("keys(") != std::string::npos && other->is_string();
      return is_named && member.value.is_map() ? Below(member, other->as_string(), arena) : member;
    }
  }
  return {};
}

}  // namespace portcullis::policy::kyverno::classic
