// Helpers for policies that verify images: they collect registry credentials, including the Pod's
// imagePullSecrets, fetch attestations, and reject unsupported kinds of key URL.

#include "policy/kyverno/common/image_access.h"

#include <algorithm>

#include "doc/edit.h"
#include "policy/kyverno/common/images.h"
#include "policy/kyverno/common/objects.h"
#include "signature/kms_address.h"

namespace portcullis::policy::kyverno {

doc::Value CredentialsFor(const doc::Value& given, RequestContext& context,
                          std::string_view policy_namespace) {
  constexpr std::size_t kMaxPodSecrets = 16;  // each Secret costs an API call
  doc::Value credentials = given.is_map() ? given : doc::Value::EmptyMap();
  if (!policy_namespace.empty())
    credentials =
        doc::WithEntry(context.arena, credentials, "tenant", doc::Value::String(policy_namespace));
  doc::Value spec = context.request.object;
  for (const std::string_view step : PodSpecPath(context.request.kind.kind))
    spec = MapAt(spec, step);
  const auto secrets = doc::Items(spec, "imagePullSecrets");
  if (secrets.empty()) return credentials;
  doc::ListBuilder names;
  for (const doc::Value& secret : secrets.first(std::min(secrets.size(), kMaxPodSecrets))) {
    names.Add(
        doc::Value::String(context.arena.Join({context.request.ns, "/", secret.StringAt("name")})));
  }
  return doc::WithEntry(context.arena, credentials, "podSecrets", names.Build(context.arena));
}

doc::Value WithoutCache(const doc::Value& credentials, base::Arena& arena) {
  return doc::WithEntry(arena, credentials, "useCache", doc::Value::Bool(false));
}

provider::ImageCheck CheckAttestation(const provider::ImageVerifier& verifier,
                                      std::string_view image, const doc::Value& attestation,
                                      const doc::Value& attestor, const doc::Value& credentials,
                                      base::Arena& arena) {
  using State = provider::ImageCheck::State;
  provider::ImageCheck check =
      verifier.VerifyAttestation(image, attestation, attestor, credentials);
  if (check.state != State::kVerified || !check.payloads.empty()) return check;
  const provider::Lookup only = verifier.Payload(image, attestation, arena);
  if (!only.found()) return {State::kError, "failed to get payload: " + only.error};
  check.payloads = {arena.New<doc::Value>(only.object), 1};
  return check;
}

void ExplainAttestor(RequestContext& context, const PolicyInfo& policy, std::string_view image,
                     const doc::Value& attestor, std::string_view attestation,
                     const provider::ImageCheck& check) {
  if (context.observer == nullptr) return;
  ObservedComparison shown;
  shown.policy = &policy;
  shown.path = context.arena.Join({"attestor ", attestor.StringAt("name")});
  shown.text =
      context.arena.Join({"signed ", attestation, attestation.empty() ? "" : " of ", image});
  shown.holds = check.state == provider::ImageCheck::State::kVerified;
  if (!shown.holds) shown.parts.emplace_back("reason", doc::Value::String(check.text));
  context.observer->ObserveComparison(shown);
}

void CheckKeyReference(std::string_view key, const std::string& path, FieldErrors& errors) {
  const std::string_view scheme =
      key.substr(0, key.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789"));
  if (scheme == "k8s" || signature::HasKmsScheme(key) ||
      !key.substr(scheme.size()).starts_with(scheme == "pkcs11" ? ":" : "://"))
    return;
  const char* advice = scheme == "openbao"
                           ? "write hashivault:// instead, and set VAULT_ADDR and VAULT_TOKEN"
                           : "export the public key with `cosign public-key --key URL`, and put it "
                             "in the policy or a Secret";
  errors.Refused(path, path + ": " + std::string(scheme) + " keys are not supported; " + advice);
}

}  // namespace portcullis::policy::kyverno
