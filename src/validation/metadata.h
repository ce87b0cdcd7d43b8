#ifndef PORTCULLIS_VALIDATION_METADATA_H_
#define PORTCULLIS_VALIDATION_METADATA_H_

// Checks of ObjectMeta, labels and label selectors.

#include "validation/values.h"

namespace portcullis::validation {

// Checks an ObjectMeta. `name_rule` checks `name` and `prefix_rule` checks `generateName`, if they
// are set. The caller must check whether a name is required.
void Metadata(const Node& metadata, Check name_rule, Check prefix_rule);
void Labels(const Node& labels);
void Annotations(const Node& annotations);
// Returns the total size in bytes of all keys and values of a string map.
std::size_t TotalSize(const Node& map);
// Checks that a finalizer is one of Kubernetes' own or has a domain prefix. Most built-in kinds
// require that.
void FinalizerDomain(const Node& finalizer);

void Selector(const Node& selector);
// Checks the key, the operator and the number of values of one entry of matchExpressions.
void SelectorRequirement(const Node& requirement);
// Returns true if the label selector matches `labels`. An absent selector matches nothing.
bool Selects(const Node& selector, const Node& labels);

}  // namespace portcullis::validation

#endif  // PORTCULLIS_VALIDATION_METADATA_H_
