#ifndef PORTCULLIS_SEARCH_READS_H_
#define PORTCULLIS_SEARCH_READS_H_

// Merges the analyses of all policies into one tree of the fields that the search varies. The tree
// only guides the search, so an unnecessary field does no harm. It is not thread-safe.

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "doc/value.h"

namespace portcullis::analysis {
struct Rule;
}

namespace portcullis::search {

// One field in the tree. A list and its items share one node.
struct Read {
  std::map<std::string, Read> members;
  // The constants that the field is compared with. Numbers and booleans are stored as text.
  std::set<std::string> constants;
  bool is_list = false;
  // True if a policy reads the field's size.
  bool is_counted = false;
  // True if a policy converts the field to upper or lower case.
  bool is_folded = false;
  // True if a policy selects a member of the field by a computed key.
  bool is_indexed = false;
  // True if the field is an image that a policy reads in parts, through the variable `images`.
  bool is_image = false;
  // For the old and for the new policies, the sum of the hashes of the expressions that read the
  // field. The two sums differ if one of those expressions was edited.
  std::size_t fingerprints[2] = {0, 0};
};

class Reads {
 public:
  // Adds what a policy, binding or exception reads. `side` is 0 for the old policies, and 1 for the
  // new.
  void Add(const doc::Value& document, std::size_t side);
  // If the policies read the clock, adds times to try. For a constant such as "24h", those lie that
  // long before and after `now_seconds`.
  void AddTimes(std::int64_t now_seconds);
  // Returns the fields of the request, under the members `object`, `namespace` and `userInfo`.
  const Read& root() const { return root_; }
  // Returns the fields that are read in looked-up objects. All kinds share this one tree.
  const Read& lookups() const { return lookups_; }

 private:
  void AddRule(const analysis::Rule& rule, std::size_t side);
  // Returns the node for `path`, creating it and its parents. Returns null if the search does not
  // vary that field.
  Read* NodeOf(std::string_view path);

  Read root_;
  Read lookups_;
  bool reads_clock_ = false;
};

}  // namespace portcullis::search

#endif  // PORTCULLIS_SEARCH_READS_H_
