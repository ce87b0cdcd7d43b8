#ifndef PORTCULLIS_MISTAKES_MATCHED_OBJECTS_H_
#define PORTCULLIS_MISTAKES_MATCHED_OBJECTS_H_

// The schemas of the objects that a policy matches. If `types` lacks one of the kinds, nothing is
// known. Pure functions.

#include <string_view>
#include <vector>

#include "doc/value.h"
#include "guide/members.h"
#include "match/request.h"
#include "schema/schema.h"

namespace portcullis::mistakes {

// The kinds that the `matchConstraints` of a spec name. Null stands for one that is not known.
std::vector<const schema::Kind*> KindsOfConstraints(const doc::Value& spec,
                                                    const schema::TypeTable& types);
// Whether one of their `resourceRules` matches such a request in a namespace.
bool MatchesRequest(const doc::Value& spec, match::Operation operation,
                    const match::GroupVersionResource& resource, std::string_view subresource = {});
// False for a CEL policy in which `object` is a payload, or an existing object that it changes.
bool IsAboutRequests(const doc::Value& spec);
// The CEL variables that hold the object of a request, and its Namespace.
guide::KnownVariables VariablesOfRequest(const guide::Members& object,
                                         const schema::TypeTable& types);

// By the `matchConstraints` of a spec.
guide::Members ObjectOfConstraints(const doc::Value& spec, const schema::TypeTable& types);
// By the `match` of a classic rule.
guide::Members ObjectOfRule(const doc::Value& rule, const schema::TypeTable& types);
// By the `apiVersion` and `kind` of a reference.
guide::Members ObjectNamed(const doc::Value& object, const schema::TypeTable& types);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_MATCHED_OBJECTS_H_
