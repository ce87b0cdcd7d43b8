#ifndef PORTCULLIS_GAPS_MOVES_H_
#define PORTCULLIS_GAPS_MOVES_H_

// Builds the objects for the five moves of `test --gaps` (docs/reference/test-files.md, "Gaps"). A
// move repairs a failing object, and then puts its violation into another place, such as an init
// container. The functions are pure and evaluate no policy. Their results live in the arena.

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

// One part of a failing object that may be the cause of its policy violation, such as a container.
// The functions below put the part where the policy's test has it, or into the new place.
struct Suspect {
  // A function that returns a copy of `object` with `part` in one particular place.
  using Place = std::function<doc::Value(const doc::Value& object, const doc::Value& part)>;

  doc::Value part;
  // Versions of the object that may be free of the violation, to which `part` can be added. They
  // are tried in this order.
  std::vector<doc::Value> bases;
  Place in_tested_place;
  Place in_new_place;
  // Reads the moved part back from the request's object, in which a mutation may have changed it.
  std::function<doc::Value(const doc::Value& variant)> read;
  // A container of the passing object, without the fields that the new place forbids. It is null if
  // `part` is not a container.
  doc::Value good_part = {};
  // The subresource of the request that puts the part into its new place. It is empty for a CREATE
  // request.
  std::string_view subresource = {};
  std::string name = {};   // the part in messages, such as "the container"
  std::string place = {};  // the new place in messages, such as "as an init container"
};

// Returns the parts of `failing` that `move` can put elsewhere. `passing` supplies the parts that
// repair the object.
std::vector<Suspect> SuspectsOf(Move move, const doc::Value& failing, const doc::Value& passing,
                                const schema::TypeTable& types, base::Arena& arena);

// Returns the path of the object's number of replicas. It is empty if the kind has no subresource
// `scale`.
doc::Path ReplicasPath(const doc::Value& object, const schema::TypeTable& types);

}  // namespace portcullis::gaps

#endif  // PORTCULLIS_GAPS_MOVES_H_
