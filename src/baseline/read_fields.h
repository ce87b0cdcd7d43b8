#ifndef PORTCULLIS_BASELINE_READ_FIELDS_H_
#define PORTCULLIS_BASELINE_READ_FIELDS_H_

// A tree of the fields that a rule may read. Text() extracts those fields from an object, so two
// objects with the same text get the same verdict from the rule. Thread-safe once it is built.

#include <functional>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "doc/path.h"
#include "doc/value.h"

namespace portcullis::baseline {

// The tree has no nodes for list indexes: `spec.containers[0].image` is spec, containers, image.
struct ReadFields {
  // The node for a chain of keys, which is added if it is new. A key may have wildcards.
  ReadFields& At(std::span<const std::string> keys);
  bool empty() const { return !is_whole && !is_enumerated && members.empty(); }

  // Returns the fields that the rule reads at or below `path`, as text, including which are absent.
  // The order of keys does not affect the text. Nor does that of list items, unless `is_ordered`.
  std::string Text(const doc::Value& object, doc::PathView path = {}) const;

  struct Places {
    // The values that are read: scalars, lists of those, and maps whose members are not read.
    std::vector<doc::Path> leaves;
    std::vector<doc::Path> lists;  // of maps
  };
  // Returns the paths of the read fields that exist in the object.
  Places PlacesIn(const doc::Value& object) const;

  // The rule may read everything below this field.
  bool is_whole = false;
  // The rule loops over this field. For a map, that counts as reading all of it.
  bool is_enumerated = false;
  bool is_ordered = false;  // it is a list whose items are picked by position
  std::map<std::string, ReadFields, std::less<>> members;
};

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_READ_FIELDS_H_
