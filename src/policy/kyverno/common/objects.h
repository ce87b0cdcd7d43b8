#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_OBJECTS_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_OBJECTS_H_

// Small things that all kinds of Kyverno's policies do with objects: reading them, and the order in
// which Kyverno evaluates the policies of a set. Pure.

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <utility>
#include <vector>

#include "doc/accessors.h"
#include "doc/value.h"

namespace portcullis::policy::kyverno {

using doc::BoolAt;
using doc::MapAt;

// Puts policies or exceptions into the order of their namespaces and names, in which Kyverno lists
// them. A later object of the same name replaces the earlier one, as an apply does. `key` gives
// both.
template <typename T, typename Key>
void SortAndReplace(std::vector<T>& list, Key key) {
  std::stable_sort(list.begin(), list.end(),
                   [&](const T& a, const T& b) { return key(*a) < key(*b); });
  std::size_t kept = 0;
  for (std::size_t i = 0; i < list.size(); ++i) {
    if (i + 1 < list.size() && key(*list[i]) == key(*list[i + 1])) continue;
    if (kept != i) list[kept] = std::move(list[i]);
    ++kept;
  }
  list.resize(kept);
}

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_OBJECTS_H_
