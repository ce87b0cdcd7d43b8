#ifndef PORTCULLIS_VALIDATION_METADATA_H_
#define PORTCULLIS_VALIDATION_METADATA_H_

// Checks of ObjectMeta, labels and label selectors.

#include "validation/values.h"

namespace portcullis::validation {

// The rules check a name and a generateName that are set; whether one must be is the caller's rule.
void Metadata(const Node& metadata, Check name_rule, Check prefix_rule);
void Labels(const Node& labels);
void Annotations(const Node& annotations);
// The bytes of all keys and values of a string map.
std::size_t TotalSize(const Node& map);
// Most built-in kinds require a domain in finalizers other than Kubernetes' own.
void FinalizerDomain(const Node& finalizer);

void Selector(const Node& selector);
// The key, operator and number of values of one of matchExpressions.
void SelectorRequirement(const Node& requirement);
// An absent selector selects nothing.
bool Selects(const Node& selector, const Node& labels);

}  // namespace portcullis::validation

#endif  // PORTCULLIS_VALIDATION_METADATA_H_
