#ifndef PORTCULLIS_SEARCH_GENERATOR_H_
#define PORTCULLIS_SEARCH_GENERATOR_H_

// Makes up test cases for one kind of object. Here a case is a map with the members `object`,
// `namespace` and `userInfo`. Only the fields that policies read are varied. It is not thread-safe.

#include <cstddef>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "doc/path.h"
#include "search/reads.h"
#include "search/values.h"
#include "validation/validate.h"

namespace portcullis::search {

class Generator {
 public:
  // `kind.schema` may be null. All arguments must outlive this object. Cases are allocated in
  // `arena`.
  Generator(const schema::Kind& kind, const Read& reads, Random& random, base::Arena& arena);

  const schema::Kind& kind() const { return kind_; }
  std::size_t fields() const { return slots_.size(); }
  // Returns a case for `object`, or for a minimal object of the kind if `object` is null.
  doc::Value Start(doc::Value object = {});
  // Returns a copy of the case `from` in which one field is changed, added or removed.
  doc::Value Vary(const doc::Value& from);
  // Returns a copy in which each field has been set with a probability of `percent` in 100.
  doc::Value Fill(doc::Value from, std::size_t percent);
  // Tries to correct what the API server would reject, without undoing the last change.
  doc::Value Repair(doc::Value from, std::span<const validation::FieldError> errors);

 private:
  struct Step {
    std::string name;
    // The field's schema, or for a list the schema of its items.
    const schema::Schema* schema = nullptr;
    bool is_list = false;
  };
  // One field that can be varied. `steps` is its path.
  struct Slot {
    std::vector<Step> steps;
    // The values to try. There are none if the field is a map.
    std::vector<doc::Value> values;
    // The most items to try, if the field is a list.
    std::size_t max_size = 3;
  };

  void AddMembers(const Read& read, const schema::Schema* schema, std::vector<Step>& steps);
  void AddSlot(const std::string& name, const Read& read, const schema::Schema* schema,
               std::vector<Step>& steps);
  // Adds slots for a policy that depends on an object's fields without naming any of them.
  void AddSomeMembers(const schema::Schema* schema, std::vector<Step>& steps);
  doc::Value Edit(const doc::Value& parent, const Slot& slot, std::size_t depth, bool fills);
  doc::Value EditList(const doc::Value* list, const Slot& slot, bool fills);
  doc::Value NewItem(const Slot& slot, std::size_t depth);
  doc::Value RepairOne(const doc::Value& from, const validation::FieldError& error);
  bool Chance(std::size_t percent) { return Below(random_, 100) < percent; }

  const schema::Kind& kind_;
  Random& random_;
  base::Arena& arena_;
  std::vector<Slot> slots_;
  // The indexes into `slots_` to draw from. A field that the old and new policies read differently
  // is listed several times, so that it is varied more often.
  std::vector<std::size_t> draws_;
  doc::Path edited_;
};

}  // namespace portcullis::search

#endif  // PORTCULLIS_SEARCH_GENERATOR_H_
