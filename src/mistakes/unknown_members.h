#ifndef PORTCULLIS_MISTAKES_UNKNOWN_MEMBERS_H_
#define PORTCULLIS_MISTAKES_UNKNOWN_MEMBERS_H_

// Members that a policy names and that no object which it matches can have: in expressions of CEL,
// in `{{ }}`, in patterns and in patches. Servers accept such a policy; it then fails, or passes,
// whatever the objects are.

#include <vector>

#include "base/error.h"
#include "guide/members.h"
#include "input/document.h"
#include "schema/schema.h"

namespace portcullis::mistakes {

// Errors with path, place and help, in the order of the document. Nothing is said of policies that
// match kinds which `types` does not know. Pure.
std::vector<base::Error> FindUnknownMembers(const input::Document& policy,
                                            const schema::TypeTable& types);

// The same for the `conditions` of a classic exception, whose policies match `object`.
std::vector<base::Error> FindUnknownMembersOfConditions(const input::Document& exception,
                                                        const guide::Members& object,
                                                        const schema::TypeTable& types);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_UNKNOWN_MEMBERS_H_
