#ifndef PORTCULLIS_CONTROLLERS_NATIVE_TRANSLATE_H_
#define PORTCULLIS_CONTROLLERS_NATIVE_TRANSLATE_H_

// The ValidatingAdmissionPolicy or MutatingAdmissionPolicy, with its binding, that the controller
// stores for a Kyverno policy and its exceptions. autogen::ToNative writes them. What the native
// kinds cannot express is never dropped: the policy is not translated then. Pure functions.

#include <span>
#include <string>
#include <string_view>

#include "controllers/loaded_state.h"
#include "doc/value.h"
#include "schema/schema.h"

namespace portcullis::controllers {

// The name of the native policy for a policy; empty for kinds that are never translated.
std::string NativeName(std::string_view kind, std::string_view name);

// Whether the policy opts in.
bool AsksForNativePolicy(const doc::Value& policy);
// What the author of such a policy must know while the controller is off.
std::string LeftInForce(const doc::Value& policy);

// `policy` is valid and opts in. `attached` includes the exceptions in force, for any policy.
NativeForm TranslateToNative(const doc::Value& policy, std::span<const doc::Value> attached,
                             const schema::TypeTable& types);

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_NATIVE_TRANSLATE_H_
