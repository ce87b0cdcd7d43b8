#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_MANIFEST_SIGNATURES_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_MANIFEST_SIGNATURES_H_

// Reads and verifies the signatures in the annotations of a signed manifest.

#include <cstddef>
#include <string>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "provider/providers.h"

namespace portcullis::policy::kyverno::classic {

inline constexpr std::size_t kLongestManifest = std::size_t{4} * 1024 * 1024;

struct ManifestSignature {
  std::string signature;    // base64
  std::string certificate;  // PEM, or empty
  std::string bundle;       // the Rekor entry, or empty
};

struct SignedManifest {
  doc::Value annotations;
  std::string message;  // the bytes that were signed
  std::vector<ManifestSignature> signatures;
  std::string error;
};

SignedManifest ReadSignedManifest(const doc::Value& object, const std::string& domain);

// Checks whether the attestor, which comes from CheckAttestors, signed the message. On success, the
// result's text is the subject of the signer's certificate. `tenant` is the namespace of a
// namespaced policy, and otherwise empty.
provider::ImageCheck VerifyManifestSigner(const SignedManifest& manifest,
                                          const doc::Value& attestor, std::string_view tenant,
                                          const provider::Providers& providers, base::Arena& arena);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_MANIFEST_SIGNATURES_H_
