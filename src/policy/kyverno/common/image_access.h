#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_IMAGE_ACCESS_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_IMAGE_ACCESS_H_

// Helpers with which classic and CEL image policies call provider::ImageVerifier, and check their
// keys when they load.

#include <string>
#include <string_view>

#include "doc/value.h"
#include "policy/common/context.h"
#include "policy/common/field_errors.h"

namespace portcullis::policy::kyverno {

// Returns the policy's registry credentials (`given`, a map or null) with two additions.
// `podSecrets` lists the first 16 imagePullSecrets of the request's Pod or Pod template, and
// `tenant` is the namespace of a namespaced policy.
doc::Value CredentialsFor(const doc::Value& given, RequestContext& context,
                          std::string_view policy_namespace = {});
// Returns the credentials with a flag that makes the verifier ignore its cached results.
doc::Value WithoutCache(const doc::Value& credentials, base::Arena& arena);

// Calls ImageVerifier::VerifyAttestation, and makes sure that a verified result has at least one
// payload.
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
