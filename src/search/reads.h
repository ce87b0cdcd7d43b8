#ifndef PORTCULLIS_SEARCH_READS_H_
#define PORTCULLIS_SEARCH_READS_H_

// The accounts of all policies as one tree of the fields that the search varies. It only steers the
// search, so it may name too much. A list and its items are one node. One thread.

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

struct Read {
  std::map<std::string, Read> members;
  std::set<std::string> constants;  // numbers and booleans as their text
  bool is_list = false;
  bool is_counted = false;  // its size is read
  bool is_folded = false;   // to upper or lower case
  bool is_indexed = false;  // by a key that is computed
  bool is_image = false;    // read through `images`, whose members are parts of this text
  // For each side, a sum over the expressions that lead here. They differ where a policy changed.
  std::size_t fingerprints[2] = {0, 0};
};

class Reads {
 public:
  // Policies, bindings and exceptions. `side` is 0 or 1.
  void Add(const doc::Value& document, std::size_t side);
  // If the policies read the clock: adds the times that lie their durations before and after `now`.
  void AddTimes(std::int64_t now_seconds);
  // Has the members `object`, `namespace` and `userInfo`.
  const Read& root() const { return root_; }
  // Of all objects that are looked up, whatever their kinds.
  const Read& lookups() const { return lookups_; }

 private:
  void AddRule(const analysis::Rule& rule, std::size_t side);
  // Adds the fields on the way. Null: the search does not vary it.
  Read* NodeOf(std::string_view path);

  Read root_;
  Read lookups_;
  bool reads_clock_ = false;
};

}  // namespace portcullis::search

#endif  // PORTCULLIS_SEARCH_READS_H_
