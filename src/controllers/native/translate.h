#ifndef PORTCULLIS_CONTROLLERS_NATIVE_TRANSLATE_H_
#define PORTCULLIS_CONTROLLERS_NATIVE_TRANSLATE_H_

// Translates a Kyverno policy and its exceptions into the ValidatingAdmissionPolicy or
// MutatingAdmissionPolicy, with its binding, that the controller stores. autogen::ToNative does the
// main work. A policy that the native kinds cannot fully express is not translated at all. The
// functions have no side effects.

#include <span>
#include <string>
#include <string_view>

#include "controllers/loaded_state.h"
#include "doc/value.h"
#include "schema/schema.h"

namespace portcullis::controllers {

// Returns the name of the native policy for a Kyverno policy, or an empty string for kinds that are
// never translated.
std::string NativeName(std::string_view kind, std::string_view name);

// Returns true if the Kyverno policy opts in to the generation of a native policy.
bool AsksForNativePolicy(const doc::Value& policy);
// Returns the warning for a policy that asks for a native policy while the native-policies
// controller is off.
std::string StaleNativePolicyWarning(const doc::Value& policy);

// Translates `policy`, which must be valid and must ask for a native policy. `attached` includes
// the active exceptions, which may belong to any policy.
NativeForm TranslateToNative(const doc::Value& policy, std::span<const doc::Value> attached,
                             const schema::TypeTable& types);

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_NATIVE_TRANSLATE_H_
