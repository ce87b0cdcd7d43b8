#ifndef PORTCULLIS_SEARCH_READS_H_
#define PORTCULLIS_SEARCH_READS_H_

// The fields that policies read, and the constants that they compare them with. It only steers the
// search, so it may name too much. A list and its items are one node. One thread.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"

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

// What an expression may evaluate to.
struct Flow {
  std::vector<Read*> reads;
  std::vector<std::string> constants;

  void Add(const Flow& other);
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

  // For the readers of expressions.
  using Scope = std::map<std::string, Flow, std::less<>>;
  Flow Select(const Flow& from, std::string_view name);
  Flow Variable(std::string_view name, const Scope& scope);
  Flow LookedUp() { return {{&lookups_}, {}}; }
  // The parts are compared with each other, or are the arguments of one function.
  static void Relate(const Flow& parts);

 private:
  Flow At(std::initializer_list<std::string_view> names);
  Flow Cel(std::string_view text);
  Flow Jmespath(std::string_view text, const Flow* current);
  Flow Template(const doc::Value& value);
  void Walk(const doc::Value& value, const Flow& subject, int depth);
  bool AddMatching(std::string_view key, const doc::Value& value);
  void AddPattern(const doc::Value& pattern, const Flow& at, int depth);
  void AddSelector(const doc::Value& selector, const Flow& labels);
  void AddPointers(std::string_view text);
  void AddPodSecurity();

  Read root_;
  Read lookups_;
  Read request_;  // stands for the variable; its members lead into root_
  const Read* namespace_metadata_ = &root_.members["namespace"].members["metadata"];
  Scope scope_;
  bool reads_clock_ = false;
  std::size_t side_ = 0;
  std::size_t source_ = 0;  // hash of what is being read
};

}  // namespace portcullis::search

#endif  // PORTCULLIS_SEARCH_READS_H_
