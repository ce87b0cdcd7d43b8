#ifndef PORTCULLIS_PATCH_MERGE_PARTS_H_
#define PORTCULLIS_PATCH_MERGE_PARTS_H_

// How Go prints the native values that a mutation expression evaluated to, inside the API server's
// error messages (docs/spec/kubernetes-admission.md 3.4). CEL's null prints as structpb.NullValue;
// an optional holds a map that is still in CEL's own form (policy/admission/mutation_values.h).
// Pure functions, thread-safe.
//
// How deep and how large a document is: for the limits of patches, whose results could otherwise
// grow exponentially with their text. Pure functions, thread-safe.
//
// The schema of a kind as server-side apply reads it: each node is what a value there may be, a
// scalar, a list and/or a map, with the relation of its members
// (docs/spec/kubernetes-admission.md 3.4). An Atom is a view of a schema::Schema node; parts
// without a schema have types deduced from their values. Value types, borrowed from the type table.
//
// Identity of the items of associative lists: the values of the key fields, or the value itself
// (docs/spec/kubernetes-admission.md 3.4). Two items are the same when their keys are equal.
//
// A document under change: many small edits, one immutable result. Only what edits touch is copied,
// once, whatever their number: a patch of n operations on a container of m members costs O(n + m)
// for maps, where building a new container per operation would cost O(n * m).
//
// Places are Refs; a Ref stays valid until the overlay is destroyed. Keys are borrowed. The results
// live in the arena and share untouched parts with the original. Not thread-safe.
//
// Is a document a value of a schema in the sense of server-side apply, and does it touch anything
// atomic (docs/spec/kubernetes-admission.md 3.4)? Used before a structured merge.
// Pure functions: thread-safe with an arena per thread.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "schema/schema.h"

namespace portcullis::patch {

// %v. `null` is how a null prints: in a document, which has Go's own nil, as "<nil>".
std::string GoPlainText(const doc::Value& value, std::string_view null = "NULL_VALUE");
std::string GoSyntaxText(const doc::Value& value);  // %#v
std::string GoTypeName(const doc::Value& value);    // %T

// Levels of nesting: 1 for a scalar or an empty container; more than `limit` as soon as it is known
// to exceed it. Recursion is no deeper than `limit`.
std::size_t DepthOf(const doc::Value& value, std::size_t limit);

// Bytes of the compact JSON text, or more than `limit` as soon as it is known to exceed it.
std::size_t JsonSize(const doc::Value& value, std::size_t limit);

enum class ScalarKind : std::uint8_t { kNone, kNumeric, kString, kBoolean, kUntyped };
enum class ListRelation : std::uint8_t { kAtomic, kSet, kMap };

// A reference to a type; resolved when a value of it is visited, since schemas may be cyclic.
struct TypeRef {
  enum class Kind : std::uint8_t {
    kNothing,  // no value is allowed: an undeclared field
    kSchema,   // `node`
    kDeduced,  // no schema: anything; maps are merged, lists are atomic
    kUntyped,  // inside an atomic part: anything
  };
  Kind kind = Kind::kNothing;
  const schema::Schema* node = nullptr;

  static TypeRef Of(const schema::Schema* schema) {
    return schema != nullptr ? TypeRef{Kind::kSchema, schema} : TypeRef{Kind::kDeduced, nullptr};
  }
};

struct Atom {
  ScalarKind scalar = ScalarKind::kNone;
  bool is_list = false;
  bool is_map = false;
  bool atomic_map = false;
  ListRelation list = ListRelation::kAtomic;
  TypeRef list_element;
  TypeRef map_element;                   // of keys that are no declared field
  const schema::Schema* node = nullptr;  // has the fields and list keys; null when deduced

  const schema::Field* FindField(std::string_view name) const {
    return is_map && node != nullptr ? node->FindField(name) : nullptr;
  }
  std::span<const std::string_view> keys() const { return node->keys(); }
};

// `ref` must not be kNothing.
Atom Resolve(const TypeRef& ref);

// Only the part of `atom` that fits `value`, or all of it when none does.
Atom Deduce(const Atom& atom, const doc::Value& value);

struct ItemKey {
  // Sorted by name; one field without a name for items of sets.
  std::vector<std::pair<std::string_view, doc::Value>> fields;

  friend bool operator==(const ItemKey& a, const ItemKey& b);
  // `[name="app"]`, `[=1]`: how error paths name the item.
  std::string ToString() const;
  std::uint32_t Hash() const;
};

// Finds items by key in constant time.
class KeyIndex {
 public:
  static constexpr std::size_t kNone = static_cast<std::size_t>(-1);

  // Adds the key of the next item. False if an item with this key is there already.
  bool Add(ItemKey key);
  std::size_t Find(const ItemKey& key) const;  // the first item with this key, or kNone
  bool Repeated(std::size_t item) const { return repeated_[item]; }  // of a first item
  const ItemKey& key(std::size_t item) const { return keys_[item]; }
  std::size_t size() const { return keys_.size(); }

 private:
  std::vector<ItemKey> keys_;
  std::vector<bool> repeated_;
  std::unordered_multimap<std::uint32_t, std::size_t> first_;  // hash -> first item of each key
};

// The key of an item of a set or map list. False, with the API server's reason, when it has none.
// Defaults of key fields live in `arena`.
bool KeyOfItem(const Atom& list, const doc::Value& item, ItemKey& key, std::string& why,
               base::Arena& arena);

class Overlay {
 public:
  using Ref = std::uint32_t;
  static constexpr Ref kNone = ~Ref{0};

  Overlay(base::Arena& arena, const doc::Value& root) : arena_(arena), root_(New(root)) {}

  Ref root() const { return root_; }
  void SetRoot(Ref ref) { root_ = ref; }
  // A place that is not part of the document yet.
  Ref New(const doc::Value& value);

  bool IsMap(Ref ref) const { return slots_[ref].value.is_map(); }
  bool IsList(Ref ref) const { return slots_[ref].value.is_list(); }
  bool IsNull(Ref ref) const { return slots_[ref].value.is_null(); }

  // Of a map. Find: kNone when absent. Erase: the key must be there.
  Ref Find(Ref map, std::string_view key);
  void Set(Ref map, std::string_view key, Ref child);
  void Erase(Ref map, std::string_view key);

  // Of a list; `index` must be in range.
  std::size_t Size(Ref list);
  Ref Item(Ref list, std::size_t index);
  void SetItem(Ref list, std::size_t index, Ref child);
  void Insert(Ref list, std::size_t index, Ref child);
  void EraseItem(Ref list, std::size_t index);

  // Equality with a document (doc::DataEqual).
  bool Equals(Ref ref, const doc::Value& value) const;
  // See patch::JsonSize.
  std::size_t JsonSize(Ref ref, std::size_t limit) const;
  // The document at `ref`; false when changed parts are nested deeper than `depth`.
  bool Freeze(Ref ref, std::size_t depth, doc::Value& out) const;

 private:
  struct Slot {
    doc::Value value;  // as it was first; only the kind of it counts once there are changes
    std::uint32_t open = kNone;  // of maps_ or lists_
  };
  // Members that were looked at or changed; kNone: removed.
  struct OpenMap {
    std::unordered_map<std::string_view, Ref> members;
    std::vector<std::string_view> added;  // keys that the original does not have, in order
    std::size_t size = 0;
    bool changed = false;
  };
  struct OpenList {
    std::vector<Ref> items;
    bool changed = false;
  };

  OpenMap& Map(Ref ref);
  OpenList& List(Ref ref);
  template <typename Visit>
  bool EachMember(const Slot& slot, const OpenMap& map, Visit&& visit) const;

  base::Arena& arena_;
  std::vector<Slot> slots_;
  std::vector<OpenMap> maps_;
  std::vector<OpenList> lists_;
  Ref root_;
};

// Nesting that typed documents may have; deeper ones are errors.
inline constexpr int kMaxTypedDepth = 1000;

struct TypedCheckOptions {
  bool null_is_absent = true;  // JSON null fits everything; CEL's null fits nothing
};

// All errors as one text, `PATH: REASON` or `errors:` and a line for each; empty if there are none.
std::string CheckTyped(base::Arena& arena, const TypeRef& type, const doc::Value& value,
                       const TypedCheckOptions& options);

// The paths of all atomic lists, maps and objects in `value`, which must have passed CheckTyped.
std::vector<std::string> FindAtomics(const TypeRef& type, const doc::Value& value);

}  // namespace portcullis::patch

#endif  // PORTCULLIS_PATCH_MERGE_PARTS_H_
