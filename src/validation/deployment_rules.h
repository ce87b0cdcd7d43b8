#ifndef PORTCULLIS_VALIDATION_DEPLOYMENT_RULES_H_
#define PORTCULLIS_VALIDATION_DEPLOYMENT_RULES_H_

// Checks for reasons to reject a valid object that depend on where and how it is deployed. Each
// check takes the root node of an object of a built-in kind.

#include <optional>
#include <string_view>

#include "podsecurity/podsecurity.h"
#include "validation/node.h"

namespace portcullis::validation {

// Reports lists in which two entries have the same key, such as the name of an environment
// variable, because server-side apply rejects them. `manifest` is the object as the user wrote it.
void CheckListKeys(const Node& manifest, const schema::Schema& schema);

// Returns the Pod Security level that the labels of a Namespace enforce, or nullopt if they name
// none.
std::optional<podsecurity::Level> EnforcedLevel(const doc::Value& namespace_object);

// Reports how a Pod, or a workload's Pod template, violates the Pod Security level of this
// Namespace.
void CheckPodSecurity(const Node& object, const doc::Value& namespace_object);

// Reports Pod fields that are set without naming the RuntimeClass or PriorityClass that they come
// from. Admission fills in these fields from the class, and rejects other values.
void CheckClassFields(const Node& manifest);

}  // namespace portcullis::validation

#endif  // PORTCULLIS_VALIDATION_DEPLOYMENT_RULES_H_
