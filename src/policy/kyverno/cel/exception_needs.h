#ifndef PORTCULLIS_POLICY_KYVERNO_CEL_EXCEPTION_NEEDS_H_
#define PORTCULLIS_POLICY_KYVERNO_CEL_EXCEPTION_NEEDS_H_

// Connects the exceptions of CEL policies to the ExceptionIndex. It reads the namespaces and names
// that match conditions need from their syntax trees. For example,
//
//   request.namespace == 'shop' && (request.name == 'web' || request.name.startsWith('web-'))
//
// is false for every other namespace or name. The functions are pure.

#include <span>

#include "policy/common/activation.h"
#include "policy/kyverno/cel/exceptions.h"
#include "policy/kyverno/common/exception_index.h"

namespace portcullis::policy::kyverno {

ExceptionIndex IndexOfExceptions(std::span<const Attached> exceptions);

// Returns the values that expressions would read from `activation`, for the fields that the index
// uses.
IndexedValues IndexedValuesOf(PolicyActivation& activation, const ExceptionIndex& index);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_CEL_EXCEPTION_NEEDS_H_
