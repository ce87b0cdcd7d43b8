#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_IMAGE_ACCESS_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_IMAGE_ACCESS_H_

// What image policies of both families pass to provider::ImageVerifier, and check when they load.

#include <string>
#include <string_view>

#include "doc/value.h"
#include "policy/common/context.h"
#include "policy/common/field_errors.h"

namespace portcullis::policy::kyverno {

// A policy's registry credentials (an object or null), with the imagePullSecrets of the request's
// Pod or Pod template as `podSecrets`, and the namespace of a namespaced policy as `tenant`.
doc::Value CredentialsFor(const doc::Value& given, RequestContext& context,
                          std::string_view policy_namespace = {});
// Credentials with which the verifier ignores the results of earlier requests.
doc::Value WithoutCache(const doc::Value& credentials, base::Arena& arena);

// ImageVerifier::VerifyAttestation, with at least one payload if it is verified.
provider::ImageCheck CheckAttestation(const provider::ImageVerifier& verifier,
                                      std::string_view image, const doc::Value& attestation,
                                      const doc::Value& attestor, const doc::Value& credentials,
                                      base::Arena& arena);

// Shows an attestor's answer to the observer of the request, if there is one.
void ExplainAttestor(RequestContext& context, const PolicyInfo& policy, std::string_view image,
                     const doc::Value& attestor, std::string_view attestation,
                     const provider::ImageCheck& check);

// Adds an error if `key` is a URL of a kind that is not supported, such as https:// or env://.
void CheckKeyReference(std::string_view key, const std::string& path, FieldErrors& errors);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_IMAGE_ACCESS_H_
