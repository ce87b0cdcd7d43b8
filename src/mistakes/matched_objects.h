#ifndef PORTCULLIS_MISTAKES_MATCHED_OBJECTS_H_
#define PORTCULLIS_MISTAKES_MATCHED_OBJECTS_H_

// The schemas of the objects that a policy matches. If `types` lacks one of the kinds, nothing is
// known. Pure functions.

#include "doc/value.h"
#include "guide/members.h"
#include "schema/schema.h"

namespace portcullis::mistakes {

// By the `matchConstraints` of a spec.
guide::Members ObjectOfConstraints(const doc::Value& spec, const schema::TypeTable& types);
// By the `match` of a classic rule.
guide::Members ObjectOfRule(const doc::Value& rule, const schema::TypeTable& types);
// By the `apiVersion` and `kind` of a reference.
guide::Members ObjectNamed(const doc::Value& object, const schema::TypeTable& types);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_MATCHED_OBJECTS_H_
