#ifndef PORTCULLIS_SIGNATURE_VERIFIER_H_
#define PORTCULLIS_SIGNATURE_VERIFIER_H_

// Verifies cosign signatures, attestations and Sigstore bundles for one attestor.
//
//   PC_ASSIGN(const Verifier verifier, Verifier::Create({.key = pem, .ignore_tlog = true}));
//   PC_TRY(verifier.VerifySignature(layer, "sha256:...", {.now = now}));
//
// The code of a verification error says what happened:
//   kIo         undecided: a service or trust material is unavailable
//   kForbidden  the signature is valid, but its identity, extensions or annotations do not match
//   any other   the signature is not valid for this attestor and digest

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "doc/value.h"
#include "signature/fetch.h"
#include "signature/trusted_root.h"

namespace portcullis::signature {

using StringMap = std::map<std::string, std::string, std::less<>>;

// A signer's identity that an attestor accepts. Every field that is not empty must match the
// certificate. Regular expressions are not anchored.
struct Identity {
  std::string subject = {};
  std::string subject_regexp = {};
  std::string issuer = {};
  std::string issuer_regexp = {};
};

// Describes whose signatures are trusted. Keys and certificates are PEM. If `key` and `certificate`
// are both empty, the signature supplies the certificate. That certificate must chain to `roots`
// or, if `roots` is empty, to a CA of the Sigstore trusted root.
struct Attestor {
  std::string key = {};
  // If `roots` is empty, only the public key of this certificate is used.
  std::string certificate = {};
  std::string roots = {};  // keyless roots, or a certificate chain
  std::string hash = {};   // sha224, sha256, sha384, sha512, or empty for the default
  // The signer must match one of these identities. An empty list accepts ANY identity.
  std::vector<Identity> identities = {};
  // If true, * and ? are wildcards in an identity's `subject` and `issuer`.
  bool wildcards = false;
  // Required certificate extensions, by name or OID. The values may contain wildcards.
  StringMap extensions = {};
  StringMap annotations = {};  // required in the signed payload
  bool ignore_tlog = false;
  bool ignore_sct = false;
  // The Rekor server that is searched when a cosign layer carries no log entry.
  std::string rekor_url = {};
  // If set, each of the next three fields replaces the corresponding part of the Sigstore trusted
  // root.
  std::string rekor_keys = {};
  std::string ctlog_keys = {};
  std::string tsa_chain = {};
  bool rsa_pss = false;  // If true, an RSA key signs with PSS padding instead of PKCS #1 v1.5.
  // The name of the policy field that sets `hash`, for advice in error messages. It is empty if the
  // policy cannot set the hash.
  std::string hash_field = {};
};

struct Environment {
  std::int64_t now = 0;  // seconds since 1970
  // Loads the Sigstore trusted root. It is called only when a check needs CAs or log keys that the
  // attestor does not give. The error kRefused means that the attestor is invalid. Any other error
  // leaves the signature undecided.
  std::function<base::Result<std::shared_ptr<const TrustedRoot>>()> trusted_root = {};
  Fetch fetch = {};  // for Rekor searches, OCSP and CRLs; may be empty
};

// One layer of a cosign signature or attestation manifest.
struct CosignLayer {
  std::string_view content = {};
  // The remaining fields hold the layer's annotations, unchanged.
  std::string_view signature = {};    // dev.cosignproject.cosign/signature
  std::string_view certificate = {};  // dev.sigstore.cosign/certificate
  std::string_view chain = {};        // dev.sigstore.cosign/chain
  std::string_view bundle = {};       // dev.sigstore.cosign/bundle
  std::string_view timestamp = {};    // dev.sigstore.cosign/rfc3161timestamp
};

struct Verified {
  std::string payload;  // The signed JSON: a "simple signing" payload or an in-toto statement.
  std::string predicate_type;  // set only for an in-toto statement
  std::string subject;  // The subject of the signer's certificate, if a certificate was verified.
  std::string issuer;
  // `logged` is the earliest verified time from a log or timestamp authority. `stated` is the time
  // in an attestation's own predicate (see PredicateTime). Both are in seconds since 1970.
  std::optional<std::int64_t> logged = {};
  std::optional<std::int64_t> stated = {};
};

// Returns the time at which a well-known kind of predicate, such as a scan or a build provenance,
// says that it was made, in seconds since 1970.
std::optional<std::int64_t> PredicateTime(const doc::Value& predicate);

// Returns the predicate type that a DSSE envelope or a bundle claims, without verifying it. Returns
// an empty string if there is none.
std::string ClaimedPredicateType(std::string_view content);

struct CompiledAttestor;

// Verifies signatures for one attestor. It is immutable, cheap to copy and thread-safe. Every
// `digest` argument has the form "sha256:HEX".
class Verifier {
 public:
  // Fails if a key, certificate, hash name, extension name or regular expression is invalid.
  static base::Result<Verifier> Create(const Attestor& attestor);

  // Verifies an image signature, whose "simple signing" payload must name `digest`.
  base::Result<Verified> VerifySignature(const CosignLayer& layer, std::string_view digest,
                                         const Environment& environment) const;
  // Verifies a DSSE envelope with an in-toto statement about `digest`. The attestor's annotations
  // are not checked.
  base::Result<Verified> VerifyAttestation(const CosignLayer& layer, std::string_view digest,
                                           const Environment& environment) const;
  // Verifies a Sigstore bundle that holds either an in-toto statement about `digest` or a plain
  // signature of that digest. For a plain signature, the result has no payload.
  base::Result<Verified> VerifyBundle(std::string_view bundle, std::string_view digest,
                                      const Environment& environment) const;
  // Verifies a signature of arbitrary content. The attestor's annotations are not checked.
  base::Result<Verified> VerifyBlob(const CosignLayer& layer, const Environment& environment) const;

 private:
  Verifier() = default;
  std::shared_ptr<const CompiledAttestor> attestor_;
};

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_VERIFIER_H_
