#ifndef PORTCULLIS_BASELINE_READ_FIELDS_H_
#define PORTCULLIS_BASELINE_READ_FIELDS_H_

// The fields that a rule may read, as a tree, and what an object has there. Two objects with the
// same Text get the same verdict from the rule. Thread-safe once it is built.

#include <functional>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "doc/path.h"
#include "doc/value.h"

namespace portcullis::baseline {

// A list has no step of its own: its members are those of its items.
struct ReadFields {
  // The node for a chain of keys, which is added if it is new. A key may have wildcards.
  ReadFields& At(std::span<const std::string> keys);
  bool empty() const { return !is_whole && !is_enumerated && members.empty(); }

  // What the rule can tell of the value at `path` in the object, as text that depends neither on
  // the order of keys nor, unless that matters, on the order of items. It also names absent fields.
  std::string Text(const doc::Value& object, doc::PathView path = {}) const;

  struct Places {
    // The values that are read: scalars, lists of those, and maps whose members are not read.
    std::vector<doc::Path> leaves;
    std::vector<doc::Path> lists;  // of maps
  };
  // Those that the object has.
  Places PlacesIn(const doc::Value& object) const;

  bool is_whole = false;       // all that is below it may be read
  bool is_enumerated = false;  // the same if it is a map, but not if it is a list
  bool is_ordered = false;     // it is a list whose items are picked by position
  std::map<std::string, ReadFields, std::less<>> members;
};

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_READ_FIELDS_H_
