#ifndef PORTCULLIS_CONVERT_RULES_DOCUMENTS_H_
#define PORTCULLIS_CONVERT_RULES_DOCUMENTS_H_

// Shorthands for reading a classic policy and writing the new documents.

#include <string_view>

#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/literals.h"
#include "doc/value.h"

namespace portcullis::convert {

using doc::BoolAt;
using doc::MapAt;
using doc::MapWithoutEmptyContainers;

inline constexpr std::string_view kCelPolicyVersion = "policies.kyverno.io/v1";

// Returns `{enabled: VALUE}`, or null if `value` is the default.
inline doc::Value Switch(base::Arena& arena, bool value, bool by_default) {
  return value == by_default
             ? doc::Value()
             : MapWithoutEmptyContainers(arena, {{"enabled", doc::Value::Bool(value)}});
}

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_RULES_DOCUMENTS_H_
