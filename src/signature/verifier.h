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

// Every field that is not empty must match. Regular expressions are not anchored.
struct Identity {
  std::string subject = {};
  std::string subject_regexp = {};
  std::string issuer = {};
  std::string issuer_regexp = {};
};

// Keys and certificates are PEM. Without `key` and `certificate`, the signature supplies the
// certificate, which must chain to `roots` or, if that is empty, to a CA of the trusted root.
struct Attestor {
  std::string key = {};
  std::string certificate = {};  // without `roots`, only its public key is used
  std::string roots = {};        // keyless roots, or a certificate chain
  std::string hash = {};         // sha224, sha256, sha384, sha512, or empty for the default
  std::vector<Identity> identities = {};  // one must match; an empty list accepts ANY identity
  bool wildcards = false;                 // whether `subject` and `issuer` take * and ?
  StringMap extensions = {};              // by name or OID; values take wildcards
  StringMap annotations = {};             // required in the signed payload
  bool ignore_tlog = false;
  bool ignore_sct = false;
  std::string rekor_url = {};  // searched when a cosign layer carries no log entry
  // Each of these replaces that part of the trusted root.
  std::string rekor_keys = {};
  std::string ctlog_keys = {};
  std::string tsa_chain = {};
  bool rsa_pss = false;  // an RSA key signs with PSS, and not with PKCS #1 v1.5
  // The policy's field that sets `hash`, for advice in errors. Empty if the policy cannot set it.
  std::string hash_field = {};
};

struct Environment {
  std::int64_t now = 0;  // seconds since 1970
  // Called only when a signature needs material that the attestor neither gives nor ignores. An
  // error leaves the signature undecided, except kRefused, which stands for a mistake in the
  // attestor.
  std::function<base::Result<std::shared_ptr<const TrustedRoot>>()> trusted_root = {};
  Fetch fetch = {};  // for Rekor searches, OCSP and CRLs; may be empty
};

// One layer of a cosign signature or attestation manifest.
struct CosignLayer {
  std::string_view content = {};
  // The layer's annotations, unchanged.
  std::string_view signature = {};    // dev.cosignproject.cosign/signature
  std::string_view certificate = {};  // dev.sigstore.cosign/certificate
  std::string_view chain = {};        // dev.sigstore.cosign/chain
  std::string_view bundle = {};       // dev.sigstore.cosign/bundle
  std::string_view timestamp = {};    // dev.sigstore.cosign/rfc3161timestamp
};

struct Verified {
  std::string payload;         // the signed JSON: simple signing, or an in-toto statement
  std::string predicate_type;  // of a statement
  std::string subject;         // of the certificate, if one was verified
  std::string issuer;
  // In seconds since 1970: the earliest verified time of a log or timestamp authority, and the
  // PredicateTime of a statement.
  std::optional<std::int64_t> logged = {};
  std::optional<std::int64_t> stated = {};
};

// When a scan, a build or another well-known kind of predicate says that it was made.
std::optional<std::int64_t> PredicateTime(const doc::Value& predicate);

// The predicate type that a DSSE envelope or a bundle claims, unverified. Empty if it has none.
std::string ClaimedPredicateType(std::string_view content);

struct CompiledAttestor;

// Immutable, cheap to copy and thread-safe. A `digest` has the form "sha256:HEX".
class Verifier {
 public:
  // Fails if a key, certificate, hash name, extension name or regular expression is invalid.
  static base::Result<Verifier> Create(const Attestor& attestor);

  // A simple signing payload that names `digest`.
  base::Result<Verified> VerifySignature(const CosignLayer& layer, std::string_view digest,
                                         const Environment& environment) const;
  // A DSSE envelope with an in-toto statement about `digest`. Annotations are not checked.
  base::Result<Verified> VerifyAttestation(const CosignLayer& layer, std::string_view digest,
                                           const Environment& environment) const;
  // A Sigstore bundle with a statement about `digest`, or a signature of it (no payload).
  base::Result<Verified> VerifyBundle(std::string_view bundle, std::string_view digest,
                                      const Environment& environment) const;
  // A signature of arbitrary content. Annotations are not checked.
  base::Result<Verified> VerifyBlob(const CosignLayer& layer, const Environment& environment) const;

 private:
  Verifier() = default;
  std::shared_ptr<const CompiledAttestor> attestor_;
};

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_VERIFIER_H_
