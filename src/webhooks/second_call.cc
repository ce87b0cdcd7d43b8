#include "webhooks/second_call.h"

#include <string_view>

#include "doc/edit.h"
#include "doc/path.h"

namespace portcullis::webhooks {

constexpr std::string_view kFirstCallMark = "portcullis/just-mutated";

bool HasFirstCallMark(const doc::Value& object) {
  return doc::LookupKeys(object, {"metadata", "annotations", kFirstCallMark}) != nullptr;
}

engine::Answer WithCallMark(Route::Call call, const doc::Value& posted, engine::Answer answer,
                            base::Arena& arena) {
  const bool marks = call == Route::Call::kFirst && answer.mutated;
  if (!marks && !(call == Route::Call::kAgain && HasFirstCallMark(posted))) return answer;
  const doc::Value object = marks ? answer.object : posted;
  const doc::Value* metadata = doc::Member(object, "metadata");
  if (metadata == nullptr || !metadata->is_map()) return answer;
  const doc::Value* written = doc::Member(*metadata, "annotations");
  doc::MapBuilder annotations(written != nullptr && written->is_map() ? *written
                                                                      : doc::Value::EmptyMap());
  if (marks) {
    annotations.Set(kFirstCallMark, doc::Value::String("true"));
  } else {
    annotations.Remove(kFirstCallMark);
  }
  const doc::Value left = annotations.Build(arena);
  answer.object =
      doc::WithEntry(arena, object, "metadata",
                     left.size() == 0 ? doc::WithoutEntry(arena, *metadata, "annotations")
                                      : doc::WithEntry(arena, *metadata, "annotations", left));
  answer.mutated = true;
  return answer;
}

}  // namespace portcullis::webhooks
