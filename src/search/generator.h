#ifndef PORTCULLIS_SEARCH_GENERATOR_H_
#define PORTCULLIS_SEARCH_GENERATOR_H_

// Makes and varies the cases of one kind. A case is a map with `object`, `namespace` and
// `userInfo`; only the fields that policies read are varied. One thread.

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
  // `kind.schema` may be null. All is borrowed; cases live in `arena`.
  Generator(const schema::Kind& kind, const Read& reads, Random& random, base::Arena& arena);

  const schema::Kind& kind() const { return kind_; }
  std::size_t fields() const { return slots_.size(); }
  // The case of a given object; of the smallest one if `object` is null.
  doc::Value Start(doc::Value object = {});
  // Changes, adds or removes one field.
  doc::Value Vary(const doc::Value& from);
  // Sets each field with a chance of `percent`.
  doc::Value Fill(doc::Value from, std::size_t percent);
  // Tries to remove the causes of these errors, and to keep the last change.
  doc::Value Repair(doc::Value from, std::span<const validation::FieldError> errors);

 private:
  struct Step {
    std::string name;
    const schema::Schema* schema = nullptr;  // of the items, if the field is a list
    bool is_list = false;
  };
  struct Slot {
    std::vector<Step> steps;
    std::vector<doc::Value> values;  // empty: it holds a map
    std::size_t max_size = 3;        // of a list
  };

  void AddMembers(const Read& read, const schema::Schema* schema, std::vector<Step>& steps);
  void AddSlot(const std::string& name, const Read& read, const schema::Schema* schema,
               std::vector<Step>& steps);
  // For a policy that depends on some field of an object, but on none in particular.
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
  std::vector<std::size_t> draws_;  // numbers of slots, more often where the sides differ
  doc::Path edited_;
};

}  // namespace portcullis::search

#endif  // PORTCULLIS_SEARCH_GENERATOR_H_
