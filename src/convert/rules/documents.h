#ifndef PORTCULLIS_CONVERT_RULES_DOCUMENTS_H_
#define PORTCULLIS_CONVERT_RULES_DOCUMENTS_H_

// Shorthands for reading a classic policy and writing the new documents.

#include <string>
#include <string_view>
#include <vector>

#include "doc/edit.h"
#include "doc/value.h"
#include "policy/kyverno/common/objects.h"

namespace portcullis::convert {

using policy::kyverno::BoolAt;
using policy::kyverno::MapAt;

inline constexpr std::string_view kCelPolicyVersion = "policies.kyverno.io/v1";

// Null if absent.
inline doc::Value ValueIn(const doc::Value& owner, std::string_view name) {
  const doc::Value* member = doc::Member(owner, name);
  return member != nullptr ? *member : doc::Value();
}

inline std::vector<std::string> TextsIn(const doc::Value& owner, std::string_view name) {
  std::vector<std::string> out;
  for (const doc::Value& item : doc::Items(owner, name)) {
    if (item.is_string()) out.emplace_back(item.as_string());
  }
  return out;
}

// A map without the members that are null or empty containers. The keys must be literals.
inline doc::Value Object(base::Arena& arena,
                         const std::vector<std::pair<std::string_view, doc::Value>>& members) {
  doc::MapBuilder out;
  for (const auto& [key, value] : members) {
    if (!value.is_null() && ((!value.is_list() && !value.is_map()) || value.size() != 0))
      out.Set(key, value);
  }
  return out.Build(arena);
}

inline doc::Value TextList(base::Arena& arena, const std::vector<std::string>& texts) {
  doc::ListBuilder out;
  for (const std::string& text : texts) out.Add(doc::MakeString(arena, text));
  return out.Build(arena);
}

// `{enabled: VALUE}`, or null where that is the default.
inline doc::Value Switch(base::Arena& arena, bool value, bool by_default) {
  return value == by_default ? doc::Value() : Object(arena, {{"enabled", doc::Value::Bool(value)}});
}

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_RULES_DOCUMENTS_H_
