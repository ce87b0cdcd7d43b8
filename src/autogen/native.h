#ifndef PORTCULLIS_AUTOGEN_NATIVE_H_
#define PORTCULLIS_AUTOGEN_NATIVE_H_

// Writes a native policy from one of Kyverno's: a ValidatingAdmissionPolicy or
// MutatingAdmissionPolicy that means the same, with its binding
// (docs/spec/kyverno-cel-policies.md 3.3, 4.6). `autogen`, `convert` and the controller all use it.
// It refuses every field that it does not know to be translatable, so a field that is added to a
// kind is never dropped. Whether the result compiles, its loader tells. Pure functions.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::autogen {

// Of a policy: "true", or the longest duration of a tenant's exception.
inline constexpr std::string_view kSelfServiceAnnotation = "portcullis/self-service-exceptions";

// How much a native form may differ from its source in what is not a verdict.
enum class Fidelity : std::uint8_t {
  kVerdicts,  // a person reads the result and its warnings before it is applied
  // It takes the place of a webhook unseen, so its exceptions must also keep their messages, and
  // must not be able to fail.
  kExact,
};

struct NativeForm {
  // The kinds that it is about, as `Deployment, Job`; empty for the rule that the author wrote.
  std::string controllers;
  std::vector<doc::Value> objects;    // policy and binding; empty if refused or left out
  std::vector<std::string> refusals;  // why there is no native form
  std::vector<std::string> warnings;  // what the native form lacks without deciding otherwise
};

// `policy` is the whole object, `exceptions` are valid and trusted
// (world::PolicySources::Attached), and may be for any policy. `written` has the fields that the
// policy's mutations write (analysis::WrittenPaths). Gives the form of the policy itself, and then
// one for each rule that it implies for Pod controllers (generate.h), also for those that cannot be
// made.
std::vector<NativeForm> ToNative(const doc::Value& policy, std::span<const doc::Value> exceptions,
                                 std::span<const std::string> written, base::Arena& arena,
                                 Fidelity fidelity = Fidelity::kVerdicts);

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

// Whether the exception names the policy, or containers under it.
bool IsExceptionOf(const doc::Value& exception, const doc::Value& policy);

// Folds those of the exceptions that refer to the policy.
FoldedExceptions FoldExceptions(const doc::Value& policy, std::span<const doc::Value> exceptions,
                                Fidelity fidelity);

// The expression with `images` in place of `exceptions.allowedImages`, and `values` in place of
// `exceptions.allowedValues`.
std::string WithoutExceptions(std::string_view expression, std::string_view images,
                              std::string_view values);

}  // namespace portcullis::autogen

#endif  // PORTCULLIS_AUTOGEN_NATIVE_H_
