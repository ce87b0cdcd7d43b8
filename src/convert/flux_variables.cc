// Checks that each `${NAME}` that Flux substitutes in a policy survives the conversion to CEL. It
// renames (marks) each use uniquely before the translation, and looks for those names afterwards.

#include "convert/flux_variables.h"

#include <algorithm>
#include <cstdint>

#include "base/text.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "json/json.h"

namespace portcullis::convert {
namespace {

// Returns true if Flux variables at `path` must be traced through the translation. Metadata is
// simply copied, and policy and rule names must stay equal because exceptions refer to them.
bool DecidesBehaviour(doc::PathView path) {
  if (path[0].key != "spec")
    return path.back().key == "pod-policies.kyverno.io/autogen-controllers";
  if (path.size() > 1 && path[1].key == "exceptions") return false;
  return path.size() != 4 || path[1].key != "rules" || path[3].key != "name";
}

std::size_t CountOfSubstring(std::string_view text, std::string_view part) {
  std::size_t count = 0;
  for (std::size_t at = text.find(part); at != text.npos; at = text.find(part, at + 1)) ++count;
  return count;
}

// Returns the prefix that makes the name of a Flux variable unique to one of its uses.
std::string PrefixOfUse(std::size_t index) { return "Use" + std::to_string(index) + "_of_"; }

}  // namespace

bool IsSubstitutedByFlux(const doc::Value& object) {
  const auto disables = [&](std::string_view map) {
    return doc::MapAt(object, {"metadata", map})
               .StringAt("kustomize.toolkit.fluxcd.io/substitute") == "disabled";
  };
  return !disables("labels") && !disables("annotations");
}

input::Document VariableUses::Mark(const input::Document& document) {
  input::Document out = document;
  if (doc::Path path; IsSubstitutedByFlux(document.root))
    out.root = MarkValue(document.root, document, path);
  return out;
}

doc::Value VariableUses::MarkValue(const doc::Value& value, const input::Document& document,
                                   doc::Path& path) {
  if (value.is_string()) return MarkText(value.as_string(), document, path);
  if (value.is_list()) {
    doc::ListBuilder items;
    for (std::size_t i = 0; i < value.size(); ++i) {
      path.emplace_back(static_cast<std::int64_t>(i));
      items.Add(MarkValue(value.as_list()[i], document, path));
      path.pop_back();
    }
    return items.Build(arena_);
  }
  if (!value.is_map()) return value;
  doc::MapBuilder members;
  for (const doc::MapEntry& entry : value.as_map()) {
    path.emplace_back(std::string(entry.key.as_string()));
    const doc::Value key = MarkText(entry.key.as_string(), document, path);
    members.Set(key, MarkValue(entry.value, document, path));
    path.pop_back();
  }
  return members.Build(arena_);
}

doc::Value VariableUses::MarkText(std::string_view text, const input::Document& document,
                                  doc::PathView path) {
  constexpr std::string_view kNameCharacters =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";
  if (text == ns_ || !DecidesBehaviour(path)) return doc::Value::String(text);
  std::string out;
  for (std::size_t open = text.find("${"); open != text.npos; open = text.find("${")) {
    out += text.substr(0, open + 2);
    text.remove_prefix(open + 2);
    const std::string_view name = text.substr(0, text.find_first_not_of(kNameCharacters));
    const std::size_t close = text.find('}');
    // Skip text such as `${1}`, which refers to a group of a regular expression and is not a Flux
    // variable.
    if (name.empty() || base::IsDigit(name[0]) || close == text.npos) continue;
    const std::string marked = PrefixOfUse(uses_.size()).append(text.substr(0, close + 1));
    uses_.push_back(
        {&document, doc::RenderPath(path), "${" + std::string(name) + "}", "${" + marked});
    out += marked;
    text.remove_prefix(close + 1);
  }
  return doc::MakeString(arena_, out.append(text));
}

const VariableUses::Use* VariableUses::FindLost(std::span<const doc::Value> translation) const {
  const std::string text = json::ToString(doc::Value::List(translation));
  for (std::size_t i = 0; i < uses_.size(); ++i) {
    const std::string quoted = json::ToString(doc::Value::String(uses_[i].marked));
    const std::size_t whole = CountOfSubstring(text, quoted.substr(1, quoted.size() - 2));
    if (whole == 0 || whole != CountOfSubstring(text, PrefixOfUse(i))) return &uses_[i];
  }
  return nullptr;
}

std::set<std::string> VariableUses::names() const {
  std::set<std::string> out;
  for (const Use& use : uses_) out.insert(use.name);
  return out;
}

}  // namespace portcullis::convert
