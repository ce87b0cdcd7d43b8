#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_IRREPLACEABLE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_IRREPLACEABLE_H_

// Protects what no rule can generate again (docs/controllers.md, "Claims and passwords"). Claims,
// volumes, Namespaces and passwords are *irreplaceable*: they are deleted only with their trigger.
// And overwriting a Secret keeps its random keys. The functions are pure.

#include "background/triggers/model/downstream.h"

namespace portcullis::background {

// `has_passwords` says that the object's rule may call `random`. Each of its Secrets is then a
// password, unless it was a clone. Pass false for an object that is known to be a clone now.
bool IsIrreplaceable(const Downstream& object, bool has_passwords);

// `wanted` and `again` are the same Secret from two evaluations of its rule, and `again` may be
// null. The keys in which they differ are random. Returns `wanted` with the values that those keys
// have in `live`, the Secret in the cluster.
doc::Value WithRandomKeysKept(const doc::Value& live, const doc::Value& wanted,
                              const doc::Value& again, base::Arena& arena);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_IRREPLACEABLE_H_
