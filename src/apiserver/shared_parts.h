#ifndef PORTCULLIS_APISERVER_SHARED_PARTS_H_
#define PORTCULLIS_APISERVER_SHARED_PARTS_H_

// Lets many edited copies of one object be decoded and defaulted quickly. A copy shares the memory
// of its unchanged maps with the original, so each such "part" is examined once, and is recognised
// by its address afterwards.

#include <cstddef>
#include <cstdint>
#include <tuple>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "absl/container/flat_hash_set.h"
#include "base/arena.h"
#include "doc/value.h"
#include "schema/schema.h"

namespace portcullis::apiserver {

class SharedParts {
 public:
  // `original` must outlive every Use. Objects that are defaulted during a Use may point into this.
  explicit SharedParts(const doc::Value& original) { Add(original); }

  // While this exists, CheckDecode and Default on its thread use `parts`.
  class Use {
   public:
    explicit Use(SharedParts& parts) : outer_(std::exchange(current_, &parts)) {}
    ~Use() { current_ = outer_; }
    Use(const Use&) = delete;
    Use& operator=(const Use&) = delete;

   private:
    SharedParts* outer_;
  };

  // Returns the parts in use if `map` is one of them, or null.
  static SharedParts* Having(const doc::Value& map) {
    return current_ != nullptr && current_->parts_.contains(AddressOf(map)) ? current_ : nullptr;
  }

  // Whether the API server decodes `part` without an error or an unknown field.
  bool IsClean(const doc::Value& part, const schema::Schema& schema) const {
    return clean_.contains({AddressOf(part), &schema});
  }
  void SetClean(const doc::Value& part, const schema::Schema& schema) {
    clean_.emplace(AddressOf(part), &schema);
  }

  // What the defaults of a part depend on: its schema, the object's kind, and DefaultOptions'
  // `defaults`, `stored` and whether it has `warnings`.
  using Circumstances = std::tuple<const schema::Schema*, const schema::Kind*, bool, bool, bool>;
  // Returns null if `part` has not been defaulted in these circumstances.
  const doc::Value* Defaulted(const doc::Value& part, const Circumstances& circumstances) const;
  // The new memory of `result` must be from arena(). Its maps become parts too.
  void SetDefaulted(const doc::Value& part, const Circumstances& circumstances,
                    const doc::Value& result);
  base::Arena& arena() { return arena_; }

 private:
  using Address = std::pair<const doc::MapEntry*, std::size_t>;
  static Address AddressOf(const doc::Value& map) { return {map.as_map().data(), map.size()}; }
  void Add(const doc::Value& value);

  static inline thread_local SharedParts* current_ = nullptr;

  base::Arena arena_;
  absl::flat_hash_set<Address> parts_;
  absl::flat_hash_set<std::pair<Address, const schema::Schema*>> clean_;
  absl::flat_hash_map<std::pair<Address, Circumstances>, doc::Value> defaulted_;
};

}  // namespace portcullis::apiserver

#endif  // PORTCULLIS_APISERVER_SHARED_PARTS_H_
