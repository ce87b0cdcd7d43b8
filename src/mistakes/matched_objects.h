#ifndef PORTCULLIS_MISTAKES_MATCHED_OBJECTS_H_
#define PORTCULLIS_MISTAKES_MATCHED_OBJECTS_H_

// Finds the schemas of the objects that a policy matches. If `types` lacks one of the kinds, the
// result allows any field. The functions are pure.

#include <string_view>
#include <vector>

#include "doc/value.h"
#include "guide/members.h"
#include "match/request.h"
#include "schema/schema.h"

namespace portcullis::mistakes {

// Returns the kinds that the spec's `matchConstraints` name. An unknown kind is a null pointer.
std::vector<const schema::Kind*> KindsOfConstraints(const doc::Value& spec,
                                                    const schema::TypeTable& types);
// Returns the kinds that the `match` of a classic rule names, in the same form.
std::vector<const schema::Kind*> KindsOfRule(const doc::Value& rule,
                                             const schema::TypeTable& types);
// Returns true if one of the spec's `resourceRules` matches this operation on a namespaced
// resource.
bool MatchesRequest(const doc::Value& spec, match::Operation operation,
                    const match::GroupVersionResource& resource, std::string_view subresource = {});
// Returns false for a CEL policy whose `object` is not that of a request, but a JSON payload or an
// existing object that the policy changes.
bool IsAboutRequests(const doc::Value& policy);
// Returns the CEL variables that hold a request's object and its Namespace.
guide::KnownVariables VariablesOfRequest(const guide::Members& object,
                                         const schema::TypeTable& types);

// Describes the objects that the spec's `matchConstraints` match.
guide::Members ObjectOfConstraints(const doc::Value& spec, const schema::TypeTable& types);
// Describes the objects that the `match` of a classic rule matches.
guide::Members ObjectOfRule(const doc::Value& rule, const schema::TypeTable& types);
// Describes the objects of the kind that `object` names with its `apiVersion` and `kind`.
guide::Members ObjectNamed(const doc::Value& object, const schema::TypeTable& types);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_MATCHED_OBJECTS_H_
