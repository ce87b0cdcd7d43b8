// Verifies an image's cosign signatures, attestations and Sigstore bundles for one attestor, the
// signer that a policy trusts. This file checks that the signed content names the image, and
// signer.cc checks who signed it.

#include "signature/verifier.h"

#include "go/time.h"
#include "signature/decode.h"
#include "signature/signer.h"

namespace portcullis::signature {
namespace {

// Parses the CAs, log keys and timestamp authority that the attestor lists itself.
base::Result<TrustedRoot> GivenTrust(const Attestor& attestor) {
  TrustedRoot given;
  if (!attestor.roots.empty()) {
    PC_ASSIGN(given.certificate_authorities.emplace_back().anchors,
              Within("failed to load root certificates", CertificatesFromPem(attestor.roots)));
  }
  if (!attestor.tsa_chain.empty()) {
    PC_ASSIGN(given.timestamp_authorities.emplace_back(),
              Within("failed to load TSA certificate chain",
                     TimestampAuthorityFromPem(attestor.tsa_chain)));
  }
  if (!attestor.ignore_tlog && !attestor.rekor_keys.empty()) {
    PC_ASSIGN(given.rekor_logs,
              Within("failed to load Rekor public keys", LogsFromPem(attestor.rekor_keys)));
  }
  if (!attestor.ignore_sct && !attestor.ctlog_keys.empty()) {
    PC_ASSIGN(given.ct_logs,
              Within("failed to load CT log public keys", LogsFromPem(attestor.ctlog_keys)));
  }
  return given;
}

base::Result<void> CheckAnnotations(const StringMap& required, const doc::Value& annotations) {
  for (const auto& [name, expected] : required) {
    const doc::Value* value = annotations.Find(name);
    const bool present = value != nullptr && value->is_string();
    if (!present || value->as_string() != expected) {
      return Mismatch(
          "annotations mismatch: " + (present ? Printable(value->as_string()) : "<nil>") +
          " does not match expected value " + expected + " for key " + name);
    }
  }
  return {};
}

// Verifies a signed in-toto statement. A single subject of the statement must have both `digest`
// and all of `annotations`.
base::Result<Verified> VerifyStatement(const CompiledAttestor& attestor, Material material,
                                       std::string_view digest, const StringMap& annotations,
                                       const Environment& environment) {
  base::Arena arena;
  PC_ASSIGN(const doc::Value statement,
            ParseObject(material.payload, "the in-toto statement", arena));
  const std::size_t colon = digest.find(':');
  base::Result<void> found = Invalid("no matching subject digest found");
  for (const doc::Value& subject : doc::Items(statement, "subject")) {
    const std::string_view hex = At(subject, "digest").StringAt(digest.substr(0, colon));
    if (hex.empty() || hex != digest.substr(colon + 1)) continue;
    found = CheckAnnotations(annotations, At(subject, "annotations"));
    if (found.ok()) break;
  }
  if (!found.ok() && found.error().code != base::ErrorCode::kForbidden) return found.TakeError();
  PC_ASSIGN(Verified verified, VerifySigner(attestor, material, environment));
  if (!found.ok()) return found.TakeError();
  verified.predicate_type = TextAt(statement, "predicateType");
  verified.stated = PredicateTime(At(statement, "predicate"));
  verified.payload = std::move(material.payload);
  return verified;
}

}  // namespace

std::optional<std::int64_t> PredicateTime(const doc::Value& predicate) {
  constexpr std::string_view kTimeFields[] = {
      "metadata.scanFinishedOn",         // vulnerability scans
      "runDetails.metadata.finishedOn",  // SLSA provenance 1
      "metadata.buildFinishedOn",        // SLSA provenance 0.2
      "timeVerified",                    // SLSA verification summaries
      "metadata.timestamp",              // CycloneDX
      "creationInfo.created",            // SPDX
      "last_updated",                    // OpenVEX, once it has been edited
      "timestamp",                       // OpenVEX
      "Timestamp",                       // cosign's custom predicate
      "CreatedAt",                       // Trivy's reports
  };
  for (const std::string_view field : kTimeFields) {
    const auto time = go::ParseRfc3339(TextAt(predicate, field), go::TimeRules::kLenient);
    // Tools write the year 1 or 1970 for a time that they do not know.
    if (time && time->seconds > 0) return time->seconds;
  }
  return std::nullopt;
}

std::string ClaimedPredicateType(std::string_view content) {
  base::Arena arena;
  const doc::Value document = ParseObject(content, "the attestation", arena).value_or({});
  const doc::Value inner = At(document, "dsseEnvelope");
  const std::string payload = FromBase64(TextAt(inner.is_null() ? document : inner, "payload"));
  return std::string(
      TextAt(ParseObject(payload, "the in-toto statement", arena).value_or({}), "predicateType"));
}

base::Result<Verifier> Verifier::Create(const Attestor& attestor) {
  const ErrorQueueGuard guard;
  auto compiled = std::make_shared<CompiledAttestor>();
  compiled->options = attestor;
  compiled->hash = attestor.hash.empty() ? EVP_sha256() : HashNamed(attestor.hash);
  if (compiled->hash == nullptr) {
    return Invalid("invalid signature algorithm provided " + attestor.hash);
  }
  if (!attestor.key.empty()) {
    PC_ASSIGN(const auto keys,
              Within("failed to load public key from PEM", KeysFromPem(attestor.key)));
    compiled->key = keys.front();
  } else if (!attestor.certificate.empty()) {
    // Like Kyverno, accept the certificate as plain PEM or as PEM encoded in base64.
    const std::string decoded = FromBase64(attestor.certificate);
    PC_ASSIGN(const Certificates leaf,
              Within("failed to load certificate",
                     CertificatesFromPem(decoded.empty() ? attestor.certificate : decoded)));
    compiled->certificate = leaf.front();
  }
  PC_ASSIGN(compiled->given, GivenTrust(attestor));
  PC_ASSIGN(compiled->identity, IdentityMatcher::Create(attestor));
  Verifier verifier;
  verifier.attestor_ = std::move(compiled);
  return verifier;
}

base::Result<Verified> Verifier::VerifyBlob(const CosignLayer& layer,
                                            const Environment& environment) const {
  const ErrorQueueGuard guard;
  PC_ASSIGN(Material material, ReadSignatureLayer(layer));
  PC_ASSIGN(Verified verified, VerifySigner(*attestor_, material, environment));
  verified.payload = std::move(material.message);
  return verified;
}

base::Result<Verified> Verifier::VerifySignature(const CosignLayer& layer, std::string_view digest,
                                                 const Environment& environment) const {
  // The digest in the payload is checked first. A signature that was copied from another image must
  // fail even during an outage, which the failurePolicy may ignore.
  base::Arena arena;
  PC_ASSIGN(const doc::Value payload, ParseObject(layer.content, "the signed payload", arena));
  const std::string_view claimed = TextAt(payload, "critical.image.docker-manifest-digest");
  if (claimed.empty() || claimed != digest) {
    return Invalid("invalid or missing digest in claim: " + Printable(claimed));
  }
  PC_ASSIGN(Verified verified, VerifyBlob(layer, environment));
  PC_TRY(CheckAnnotations(attestor_->options.annotations, At(payload, "optional")));
  return verified;
}

base::Result<Verified> Verifier::VerifyAttestation(const CosignLayer& layer,
                                                   std::string_view digest,
                                                   const Environment& environment) const {
  const ErrorQueueGuard guard;
  PC_ASSIGN(Material material, ReadAttestationLayer(layer));
  return VerifyStatement(*attestor_, std::move(material), digest, {}, environment);
}

base::Result<Verified> Verifier::VerifyBundle(std::string_view bundle, std::string_view digest,
                                              const Environment& environment) const {
  const ErrorQueueGuard guard;
  const StringMap& annotations = attestor_->options.annotations;
  PC_ASSIGN(Material material, ReadBundle(bundle, digest));
  if (material.is_dsse) {
    return VerifyStatement(*attestor_, std::move(material), digest, annotations, environment);
  }
  PC_ASSIGN(Verified verified, VerifySigner(*attestor_, material, environment));
  PC_TRY(CheckAnnotations(annotations, {}));
  return verified;
}

}  // namespace portcullis::signature
