#ifndef PORTCULLIS_ANALYSIS_ADDRESSES_H_
#define PORTCULLIS_ANALYSIS_ADDRESSES_H_

// Says from the text of a generate rule where its objects can be. The controllers need that for a
// rule that they cannot evaluate, and to find the few triggers that could want an object. A pattern
// is never narrower than what the rule can compute. The functions are pure.

#include <compare>
#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"

namespace portcullis::analysis {

// A name as a rule builds it, such as "pdb-" followed by the trigger's name.
class NamePattern {
 public:
  // The default pattern stands for any text.
  NamePattern() = default;
  static NamePattern Text(std::string_view text);
  // `path` starts at a variable, as in {"request", "object", "metadata", "name"}. The result stands
  // for any text unless that is a field of the trigger.
  static NamePattern Field(std::vector<std::string> path);

  void Append(const NamePattern& other);

  // Returns a wildcard pattern for the name that this trigger gets. A null `trigger` stands for
  // any.
  std::string For(const doc::Value& trigger) const;
  // Returns the value that the trigger's `metadata.name` must have to give `name`. Returns "" if
  // the pattern does not tell.
  std::string_view TriggerNameIn(std::string_view name) const { return FieldIn(name, "name"); }
  // Returns the namespace that the trigger must have to give `name`, or "". For a Namespace, that
  // is its own name.
  std::string_view TriggerNamespaceIn(std::string_view name) const {
    return FieldIn(name, "namespace");
  }

  auto operator<=>(const NamePattern&) const = default;

 private:
  // A piece is a field of the trigger if it has a path, and otherwise a wildcard pattern.
  struct Piece {
    std::string text;
    std::vector<std::string> path = {};

    auto operator<=>(const Piece&) const = default;
  };

  std::string_view FieldIn(std::string_view name, std::string_view field) const;

  std::vector<Piece> pieces_ = {{"*"}};
};

// One object of a generate rule, or the objects of one of its loops.
struct Address {
  std::string kind = "*";
  NamePattern ns = {};
  NamePattern name = {};
  // True if the name is computed from the current time.
  bool has_time = false;

  auto operator<=>(const Address&) const = default;
};

}  // namespace portcullis::analysis

#endif  // PORTCULLIS_ANALYSIS_ADDRESSES_H_
