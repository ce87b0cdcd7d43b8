#ifndef PORTCULLIS_WORLD_OBJECT_CHECKS_H_
#define PORTCULLIS_WORLD_OBJECT_CHECKS_H_

// What is wrong with an object before any policy looks at it: an unknown kind, values that the API
// server refuses to decode, keys that YAML turned into booleans. Pure.

#include <string>
#include <vector>

#include "doc/value.h"
#include "engine/snapshot.h"
#include "input/document.h"
#include "policy/common/family.h"
#include "schema/schema.h"

namespace portcullis::world {

// Adds the problems to `out`; false when no verdict about the object would mean anything. A version
// that no server has any more is meant when a policy names it; where policies are about the kind in
// the versions that there are, it is an error.
bool CheckObject(const input::Document& document, const engine::Snapshot& snapshot,
                 input::Diagnostics& out);

// Adds a warning when an object that is about Pods has no containers, or no template for them:
// policies about Pods then say nothing that matters. Other kinds are left alone.
void CheckPodMembers(const input::Document& document, const schema::TypeTable& types,
                     input::Diagnostics& out);

// The same for a payload: a misspelt member of a request that a proxy asks about, which no policy
// sees. Always usable.
void CheckPayload(const input::Document& document, policy::DocumentForm form,
                  input::Diagnostics& out);

// What an API server says of an object that a policy changed or made.
struct ChangedObjectCheck {
  std::string refusal;               // why it cannot store the object; empty if it can
  std::vector<std::string> dropped;  // `unknown field "spec.tpye"`: members that it passes over
};
ChangedObjectCheck CheckChangedObject(const doc::Value& object, const schema::TypeTable& types);

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_OBJECT_CHECKS_H_
