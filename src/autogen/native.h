#ifndef PORTCULLIS_AUTOGEN_NATIVE_H_
#define PORTCULLIS_AUTOGEN_NATIVE_H_

// Writes a native policy from one of Kyverno's: a ValidatingAdmissionPolicy or
// MutatingAdmissionPolicy that means the same, with its binding
// (docs/spec/kyverno-cel-policies.md 3.3, 4.6). Kyverno can do this too, and sometimes changes the
// meaning; this does not. Whether the result compiles, its loader tells. Pure functions.

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::autogen {

// An exception for containers writes this before the names of its policies. No policy can have such
// a name, so an engine that does not know these exceptions applies them to nothing.
inline constexpr std::string_view kContainersPrefix = "containers:";

struct NativeForm {
  // The kinds that it is about, as `Deployment, Job`; empty for the rule that the author wrote.
  std::string controllers;
  std::vector<doc::Value> objects;    // policy and binding; empty if refused or left out
  std::vector<std::string> refusals;  // why there is no native form
  std::vector<std::string> warnings;  // what the native form lacks without deciding otherwise
};

// `policy` is the whole object, `exceptions` all known PolicyExceptions of policies.kyverno.io.
// Gives the form of the policy itself, and then one for each rule that it implies for Pod
// controllers (generate.h), also for those that cannot be made.
std::vector<NativeForm> ToNative(const doc::Value& policy, std::span<const doc::Value> exceptions,
                                 base::Arena& arena);

// PolicyExceptions in a native policy: a match condition for each leaves out what is exempt, and
// lists take the place of `exceptions.allowedImages` and `exceptions.allowedValues`.
struct Exemption {
  std::string name;        // of the condition, if it is one, else of the exception
  std::string expression;  // true for what is not exempt
};

struct FoldedExceptions {
  std::vector<Exemption> exemptions;
  // True for what is exempt, and may fail: each becomes an alternative to every validation.
  std::vector<std::string> alternatives;
  std::string allowed_images;  // expressions of type list(string)
  std::string allowed_values;
  std::vector<std::string> refusals;
  std::vector<std::string> warnings;
};

// Folds those of the exceptions that refer to the policy.
FoldedExceptions FoldExceptions(const doc::Value& policy, std::span<const doc::Value> exceptions,
                                bool controls);

// The expression with `images` in place of `exceptions.allowedImages`, and `values` in place of
// `exceptions.allowedValues`.
std::string WithoutExceptions(std::string_view expression, std::string_view images,
                              std::string_view values);

}  // namespace portcullis::autogen

#endif  // PORTCULLIS_AUTOGEN_NATIVE_H_
