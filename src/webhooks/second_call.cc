#include "webhooks/second_call.h"

#include <string>
#include <string_view>

#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/path.h"

namespace portcullis::webhooks {

constexpr std::string_view kFirstCallMark = "portcullis/just-mutated";

bool HasFirstCallMark(const doc::Value& object) {
  return doc::LookupKeys(object, {"metadata", "annotations", kFirstCallMark}) != nullptr;
}

doc::Value WithoutFirstCallMark(const doc::Value& object, base::Arena& arena) {
  if (!HasFirstCallMark(object)) return object;
  doc::Path path{"metadata", "annotations", std::string(kFirstCallMark)};
  if (doc::MapAt(object, {"metadata", "annotations"}).size() == 1) path.pop_back();
  return doc::RemoveAt(arena, object, path).value_or(object);
}

engine::Answer WithFirstCallMark(engine::Answer answer, base::Arena& arena) {
  if (!answer.ends_with_rules) return answer;
  answer.object = doc::SetAt(arena, answer.object,
                             doc::Path{"metadata", "annotations", std::string(kFirstCallMark)},
                             doc::Value::String("true"), {.create_parents = true})
                      .value_or(answer.object);
  return answer;
}

}  // namespace portcullis::webhooks
