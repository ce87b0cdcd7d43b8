#ifndef PORTCULLIS_GAPS_MOVES_H_
#define PORTCULLIS_GAPS_MOVES_H_

// The five moves: how each repairs a failing object, and where it then puts the violation
// (docs/reference/test-files.md, "Gaps"). They only build objects, and evaluate nothing. Pure
// functions; results live in the arena.

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/path.h"
#include "doc/value.h"
#include "schema/schema.h"
#include "testfile/intended_gaps.h"

namespace portcullis::gaps {

using testfile::Move;

// One part of a failing object that may be its violation, such as a container.
struct Suspect {
  // Returns `object` with `part` in some place.
  using Place = std::function<doc::Value(const doc::Value& object, const doc::Value& part)>;

  doc::Value part;
  // The objects that may serve as the base, in the order in which to try them.
  std::vector<doc::Value> bases;
  Place in_tested_place;
  Place in_new_place;
  // Reads the part back from the object of the variant's request, which a mutation may change.
  std::function<doc::Value(const doc::Value& variant)> read;
  // A good container without the fields that the new place forbids. Null for other parts.
  doc::Value good_part = {};
  // Of the request that puts the part into its new place. Empty if that is a creation.
  std::string_view subresource = {};
  std::string name = {};   // "the container"
  std::string place = {};  // "as an init container"
};

// What `move` can take from `failing`, given an object that passes.
std::vector<Suspect> SuspectsOf(Move move, const doc::Value& failing, const doc::Value& passing,
                                const schema::TypeTable& types, base::Arena& arena);

// Where an object with the subresource `scale` has its number of replicas. Otherwise empty.
doc::Path ReplicasPath(const doc::Value& object, const schema::TypeTable& types);

}  // namespace portcullis::gaps

#endif  // PORTCULLIS_GAPS_MOVES_H_
