#ifndef PORTCULLIS_VALIDATION_DEPLOYMENT_RULES_H_
#define PORTCULLIS_VALIDATION_DEPLOYMENT_RULES_H_

// Reasons to reject a valid object that depend on where and how it is deployed. Each function
// reports at the root of an object of a built-in kind.

#include <optional>
#include <string_view>

#include "podsecurity/podsecurity.h"
#include "validation/node.h"

namespace portcullis::validation {

// Server-side apply rejects a list that has two entries with one key, such as the name of an
// environment variable. `manifest` is the object as it is written.
void CheckListKeys(const Node& manifest, const schema::Schema& schema);

// The level that the labels of a Namespace enforce; nothing if they name none.
std::optional<podsecurity::Level> EnforcedLevel(const doc::Value& namespace_object);

// The Pod Security violations of a Pod, or of a workload's Pod template, in this Namespace.
void CheckPodSecurity(const Node& object, const doc::Value& namespace_object);

// Fields of a Pod that admission fills from a class, and rejects if they differ from it.
void CheckClassFields(const Node& manifest);

}  // namespace portcullis::validation

#endif  // PORTCULLIS_VALIDATION_DEPLOYMENT_RULES_H_
