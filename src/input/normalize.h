#ifndef PORTCULLIS_INPUT_NORMALIZE_H_
#define PORTCULLIS_INPUT_NORMALIZE_H_

// Reproduces the changes that deployment tools make to a manifest before the API server receives
// it. They apply to Document::root, while Document::written keeps the values of the file.
// Thread-safe.

#include <cstddef>
#include <optional>
#include <vector>

#include "base/arena.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "input/document.h"
#include "input/files.h"

namespace portcullis::input {

// The position of a value during a traversal: entry or item `index` of `container`.
struct ValuePosition {
  const ValuePosition* parent;
  const doc::Value* container;
  std::size_t index;
  int depth;

  doc::Path Path() const;
};

// Replaces each scalar for which `rewrite(value, position)` returns a value. Returns nothing if no
// scalar was replaced. Unchanged subtrees are shared.
template <typename Rewrite>
std::optional<doc::Value> RewriteScalars(const doc::Value& container, base::Arena& arena,
                                         const Rewrite& rewrite,
                                         const ValuePosition* parent = nullptr) {
  constexpr int kMaxDepth = 200;
  const int depth = parent == nullptr ? 1 : parent->depth + 1;
  if (depth > kMaxDepth) return std::nullopt;
  std::vector<doc::MapEntry> entries;
  std::vector<doc::Value> items;
  for (std::size_t i = 0; i < container.size(); ++i) {
    const doc::Value& child =
        container.is_map() ? container.as_map()[i].value : container.as_list()[i];
    const ValuePosition position{parent, &container, i, depth};
    const std::optional<doc::Value> changed = child.is_map() || child.is_list()
                                                  ? RewriteScalars(child, arena, rewrite, &position)
                                                  : rewrite(child, position);
    if (!changed) continue;
    if (container.is_map()) {
      if (entries.empty()) entries.assign(container.as_map().begin(), container.as_map().end());
      entries[i].value = *changed;
    } else {
      if (items.empty()) items.assign(container.as_list().begin(), container.as_list().end());
      items[i] = *changed;
    }
  }
  if (!entries.empty()) return doc::MakeMap(arena, entries);
  if (!items.empty()) return doc::MakeList(arena, items);
  return std::nullopt;
}

// Changes the document as its deployment tool would. kubectl sends the JSON number 2.0 as 2.
// Kustomize reads `yes` and `off` as strings, and turns the object's own annotations into strings.
// Helm installs into the namespace of the release.
void Normalize(Document& document, const InputFile& file, bool is_json, base::Arena& arena);

}  // namespace portcullis::input

#endif  // PORTCULLIS_INPUT_NORMALIZE_H_
