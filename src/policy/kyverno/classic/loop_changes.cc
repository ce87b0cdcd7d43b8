// Measures and copies the result so far of a mutating `foreach` (an object, or JSON Patch
// operations), so that the memory of the finished elements can be freed.

#include "policy/kyverno/classic/loop_changes.h"

#include <algorithm>

#include "doc/edit.h"
#include "doc/expansion.h"

namespace portcullis::policy::kyverno::classic {

std::size_t LatestObject::Size(std::size_t limit) {
  return doc::Weight(object(), limit, doc::kBytesToCopy);
}

void LatestObject::MoveTo(base::Arena& arena) {
  const doc::Value before = object();
  const doc::Value copy = doc::DeepCopy(arena, before);
  // If a nested loop has made this result the request's object, the context must point to the copy
  // too.
  if (before.bits() != first_.bits() && before.bits() == run_.request.request.object.bits())
    run_.context.ReplaceObject(copy);
  merges_.emplace(copy, run_.arena(), positions_);
}

std::size_t CollectedOperations::Size(std::size_t limit) {
  std::size_t size = 0;
  for (const patch::Operation& operation : operations_) {
    if (size >= limit) break;
    size += sizeof(operation) + operation.path.value_or("").size() +
            operation.from.value_or("").size() + operation.op.value_or("").size() +
            doc::Weight(operation.value, limit, doc::kBytesToCopy);
  }
  return std::min(size, limit);
}

void CollectedOperations::MoveTo(base::Arena& arena) {
  for (patch::Operation& operation : operations_) {
    for (std::optional<std::string_view>* text :
         {&operation.op, &operation.path, &operation.from}) {
      if (text->has_value()) *text = arena.CopyString(**text);
    }
    operation.value = doc::DeepCopy(arena, operation.value);
  }
}

}  // namespace portcullis::policy::kyverno::classic
