#ifndef PORTCULLIS_BASELINE_READ_FIELDS_H_
#define PORTCULLIS_BASELINE_READ_FIELDS_H_

// Describes which fields of an object a policy rule may read. Text() extracts those fields, so a
// caller can tell whether an edit to the object could have changed the rule's verdict. The const
// functions are thread-safe.

#include <functional>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "doc/path.h"
#include "doc/value.h"

namespace portcullis::baseline {

// A node in a tree of field names, whose root stands for the whole object. List indexes have no
// nodes: `spec.containers[0].image` is stored as spec -> containers -> image.
struct ReadFields {
  // Returns the node that `keys` lead to, and creates it if necessary. A key may have wildcards.
  ReadFields& At(std::span<const std::string> keys);
  bool empty() const { return !is_whole && !is_enumerated && members.empty(); }

  // Returns the fields that the rule reads at or below `path`, as text, including which are absent.
  // The order of keys does not affect the text. Nor does that of list items, unless `is_ordered`.
  std::string Text(const doc::Value& object, doc::PathView path = {}) const;

  struct Places {
    // The paths where reading ends: scalars, lists of scalars, and maps whose members are not read.
    std::vector<doc::Path> leaves;
    // The paths of the lists of maps that the rule looks into, such as `spec.containers`.
    std::vector<doc::Path> lists;
  };
  // Returns the paths of the read fields that exist in the object.
  Places PlacesIn(const doc::Value& object) const;

  // Returns the other fields that the rule reads, given that it has stopped at the field `stop`.
  // Absent fields are included, because their absence may be a violation. With
  // `has_seen_other_items`, the other items of the lists that contain `stop` are left out. Lists in
  // which the rule reads the same fields, such as `containers` and `initContainers`, count as one
  // list.
  std::vector<doc::Path> FieldsBeside(const doc::Value& object, doc::PathView stop,
                                      bool has_seen_other_items) const;

  bool operator==(const ReadFields&) const = default;

  // The rule may read everything below this field.
  bool is_whole = false;
  // The rule loops over this field. For a map, that counts as reading all of it.
  bool is_enumerated = false;
  // This field is a list, and the rule picks its items by position.
  bool is_ordered = false;
  std::map<std::string, ReadFields, std::less<>> members;
};

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_READ_FIELDS_H_
