#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_REPORT_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_REPORT_H_

// What reports tell of the results of all of Kyverno's policies
// (docs/spec/kyverno-cel-policies.md 2.8, docs/spec/kyverno-classic.md 16). Pure functions; texts
// live in the arena or where they came from.

#include <span>
#include <string_view>

#include "base/arena.h"
#include "doc/value.h"
#include "policy/common/verdict.h"

namespace portcullis::policy::kyverno {

// The message of a result. Properties named `message`, `failMessage` and the like speak for it.
std::string_view MessageOf(std::span<const TextPair> properties, Outcome outcome,
                           std::string_view message);

// The properties with the one that says which of Kyverno's controllers reports the result; empty:
// none of them does.
std::span<const TextPair> WithProcess(std::span<const TextPair> properties,
                                      std::string_view process, base::Arena& arena);

// The property of a result that names the exceptions which could not be evaluated, with the errors.
inline constexpr std::string_view kExceptionErrors = "exceptionErrors";

// Properties of an ImageValidatingPolicy's result: why the attestors refused images, and a warning
// that the attestation which the policy has read may not be the newest.
inline constexpr std::string_view kVerificationErrors = "verificationErrors";
inline constexpr std::string_view kAttestationOrder = "attestationOrder";

// A message for a webhook's answer, which has no properties: it names those exceptions itself.
std::string_view WithExceptionErrors(std::string_view message, std::span<const TextPair> properties,
                                     base::Arena& arena);

// The properties with these entries added to kExceptionErrors.
TextPairs WithFailedExceptions(std::span<const TextPair> properties, const TextList& errors,
                               base::Arena& arena);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_REPORT_H_
