#ifndef PORTCULLIS_AUTOGEN_RULE_BODY_H_
#define PORTCULLIS_AUTOGEN_RULE_BODY_H_

// Which of `validate`, `mutate`, `generate` and `verifyImages` a classic rule has. A pure function.

#include <algorithm>
#include <string_view>

#include "doc/value.h"

namespace portcullis::autogen {

// Null if the body is missing or empty. Go clients write the bodies that a rule lacks as
// `mutate: {}` and `generate: {clone: {}, cloneList: {}}`.
inline const doc::Value* BodyOf(const doc::Value& rule, std::string_view name) {
  const doc::Value* body = doc::Member(rule, name);
  if (body == nullptr || (body->is_list() && body->size() == 0)) return nullptr;
  const auto is_unset = [](const doc::MapEntry& entry) {
    const std::string_view key = entry.key.as_string();
    return entry.value.is_null() || ((key == "clone" || key == "cloneList") &&
                                     entry.value.is_map() && entry.value.size() == 0);
  };
  return body->is_map() && std::ranges::all_of(body->as_map(), is_unset) ? nullptr : body;
}

}  // namespace portcullis::autogen

#endif  // PORTCULLIS_AUTOGEN_RULE_BODY_H_
