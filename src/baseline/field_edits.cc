#include "baseline/field_edits.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <span>
#include <utility>

#include "doc/edit.h"

namespace portcullis::baseline {
namespace {

using doc::Value;

// A map member or list item with its new value, or with nullopt if it is to be removed.
struct ChangedChild {
  const Value* old;  // points into the parent map or list
  std::optional<Value> value;
};

// Returns a copy of `node` with the given children replaced or removed. `changed` must be in the
// order of the children.
Value WithChangedChildren(const Value& node, std::span<const ChangedChild> changed,
                          base::Arena& arena) {
  std::vector<doc::MapEntry> members;
  std::vector<Value> items;
  for (std::size_t i = 0; i < node.size(); ++i) {
    const Value& old = node.is_map() ? node.as_map()[i].value : node.as_list()[i];
    std::optional<Value> value = old;
    if (!changed.empty() && changed.front().old == &old) {
      value = changed.front().value;
      changed = changed.subspan(1);
    }
    if (value && node.is_map()) members.push_back({node.as_map()[i].key, *value});
    if (value && node.is_list()) items.push_back(*value);
  }
  return node.is_map() ? doc::MakeMap(arena, members) : doc::MakeList(arena, items);
}

// In the next two functions, the first `depth` steps of each edit's path lead to the given value.

base::Result<Value> EditOneByOne(Value node, std::span<const FieldEdit> edits, std::size_t depth,
                                 base::Arena& arena) {
  for (const FieldEdit& edit : edits) {
    const doc::PathView path = edit.path.subspan(depth);
    if (edit.value) {
      PC_ASSIGN(node, doc::SetAt(arena, node, path, *edit.value, {.create_parents = true}));
    } else {
      node = doc::RemoveAt(arena, node, path).value_or(node);
    }
  }
  return node;
}

// Copies `node` once for all edits of its existing children.
base::Result<Value> EditTogether(const Value& node, std::span<FieldEdit> edits, std::size_t depth,
                                 base::Arena& arena) {
  if (edits.size() <= 1 || (!node.is_map() && !node.is_list()))
    return EditOneByOne(node, edits, depth, arena);
  const auto child_of = [&](const FieldEdit& edit) {
    return doc::Lookup(node, edit.path.subspan(depth, 1));
  };
  const auto ends_at_child = [depth](const FieldEdit& edit) {
    return edit.path.size() == depth + 1;
  };
  if (!std::ranges::is_sorted(edits, {}, child_of)) std::ranges::stable_sort(edits, {}, child_of);
  std::vector<ChangedChild> changed;
  std::vector<FieldEdit> others;
  while (!edits.empty()) {
    const Value* child = child_of(edits.front());
    std::size_t count = 1;
    while (count != edits.size() && child_of(edits[count]) == child) ++count;
    const std::span<FieldEdit> group = edits.first(count);
    edits = edits.subspan(count);
    if (child != nullptr && ends_at_child(group.back())) {
      changed.push_back({child, group.back().value});
    } else if (child != nullptr && !child->is_null() &&
               std::ranges::none_of(group, ends_at_child)) {
      PC_ASSIGN(const Value edited, EditTogether(*child, group, depth + 1, arena));
      changed.push_back({child, edited});
    } else {
      others.insert(others.end(), group.begin(), group.end());
    }
  }
  std::erase_if(others, std::mem_fn(&FieldEdit::removes_item));  // these list items do not exist
  return EditOneByOne(WithChangedChildren(node, changed, arena), others, depth, arena);
}

}  // namespace

base::Result<Value> WithEdits(const Value& object, std::vector<FieldEdit> edits,
                              base::Arena& arena) {
  const auto removals = std::ranges::stable_partition(edits, std::not_fn(&FieldEdit::removes_item));
  std::ranges::stable_sort(removals, std::greater(),
                           [](const FieldEdit& edit) { return edit.path.size(); });
  PC_ASSIGN(const Value changed,
            EditTogether(object, std::span(edits.begin(), removals.begin()), 0, arena));
  return EditTogether(changed, removals, 0, arena);
}

}  // namespace portcullis::baseline
