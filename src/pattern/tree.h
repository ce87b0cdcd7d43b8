#ifndef PORTCULLIS_PATTERN_TREE_H_
#define PORTCULLIS_PATTERN_TREE_H_

// A compiled pattern: nodes in an arena, with scalars that are parsed, keys that are hashed, and
// the keys of a map in the order in which they are checked (docs/spec/kyverno-classic.md 6.4).
// Internal to src/pattern. Immutable once made, shared by threads.

#include <cstdint>
#include <span>
#include <string_view>
#include <unordered_map>

#include "base/arena.h"
#include "doc/value.h"
#include "pattern/anchor.h"
#include "pattern/scalar.h"

namespace portcullis::pattern {

struct Node;

// Says why a part of a pattern is matched.
enum class Purpose : std::uint8_t {
  kChecks,
  kSeeks,    // inside `^( )`, where one fitting item is enough
  kSelects,  // inside `( )` or `<( )`, which only decide what is checked
};

struct Entry {
  static constexpr std::uint32_t kUntracked = 0xFFFFFFFFU;

  Anchor anchor = Anchor::kNone;
  bool must_exist = false;  // a plain key whose pattern is "*": any value but null
  bool early = false;       // among the plain keys: looked at before the others
  bool wildcard = false;    // the key stands for the labels or annotations that it matches
  // True for an `=( )` list that checks the items which its conditions select. If they select none,
  // the list counts as absent. Any other list without a selected item skips the pattern.
  bool is_optional_list = false;
  std::uint32_t hash = 0;
  std::uint32_t track = kUntracked;  // number of a key that must be somewhere in the resource
  std::string_view raw;              // with its anchor
  std::string_view key;
  const Node* node = nullptr;

  bool is_condition() const { return anchor == Anchor::kCondition || anchor == Anchor::kGlobal; }
  // Returns the purpose of this entry's pattern, given that of the map which has the entry.
  Purpose PurposeInside(Purpose outer) const {
    if (is_condition()) return Purpose::kSelects;
    return anchor == Anchor::kExistence && outer == Purpose::kChecks ? Purpose::kSeeks : outer;
  }
  // Returns true if every label or annotation that the key matches must fit.
  bool ChecksAllMatches(Purpose purpose) const {
    return wildcard && purpose != Purpose::kSelects &&
           (anchor == Anchor::kNone || anchor == Anchor::kEquality);
  }
};

struct Node {
  enum class Kind : std::uint8_t {
    kScalar,
    kMap,
    kListOfMaps,     // every item must fit `item`
    kListOfScalars,  // likewise
    kListOfLists,    // one after the other
    kEmptyList,
    kTooDeep,  // nested more than kMaxNesting levels
  };
  Kind kind = Kind::kScalar;
  bool has_anchors = false;     // at any depth
  bool has_wildcards = false;   // among the keys of this map
  bool has_checks = false;      // outside conditions, at any depth
  bool has_conditions = false;  // `( )`, at any depth
  bool has_global = false;      // `<( )`, at any depth
  doc::Value pattern;
  ScalarPattern scalar;
  std::span<const Entry> anchored;  // conditions and what else is checked first
  std::span<const Entry> plain;
  std::span<const Node* const> items;
};

// Patterns nested deeper are refused: matching recurses as deep as they are.
inline constexpr int kMaxNesting = 500;

// Puts entries into the order in which they are checked; returns how many of them come first
// because of their anchor.
std::size_t Arrange(std::span<Entry> entries);

struct CompiledTree {
  const Node* root = nullptr;
  std::uint32_t tracked = 0;
};
// The trees of maps, by the address of each map.
using KnownTrees = std::unordered_map<std::uint64_t, CompiledTree>;
// A pattern that only wraps one of `known` in plain keys shares the nodes of that tree.
CompiledTree CompileTree(const doc::Value& pattern, base::Arena& arena,
                         const KnownTrees* known = nullptr);

}  // namespace portcullis::pattern

#endif  // PORTCULLIS_PATTERN_TREE_H_
