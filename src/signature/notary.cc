// Verifies a Notary Project signature of an image: the signature itself, the manifest that it
// covers, its certificate chain, its timestamp, and revocation.

#include "signature/notary.h"

#include <algorithm>

#include "signature/decode.h"
#include "signature/notary_envelope.h"
#include "signature/revocation.h"
#include "signature/timestamp.h"

namespace portcullis::signature {
namespace {

// Verifies the envelope's signature with the key of its leaf certificate. The key determines the
// algorithm, and the envelope's header must name that algorithm.
base::Result<void> CheckIntegrity(const NotaryEnvelope& envelope) {
  EVP_PKEY* key = X509_get0_pubkey(envelope.chain.front().get());
  const int bits = EVP_PKEY_get_bits(key);
  const bool rsa = EVP_PKEY_get_base_id(key) == EVP_PKEY_RSA;
  char curve[64] = {};
  if (!rsa) EVP_PKEY_get_group_name(key, curve, sizeof curve, nullptr);
  const int nid = OBJ_sn2nid(curve);
  if (rsa ? bits != 2048 && bits != 3072 && bits != 4096
          : nid != NID_X9_62_prime256v1 && nid != NID_secp384r1 && nid != NID_secp521r1) {
    return Invalid(
        "the signing key must be RSA 2048, 3072 or 4096, or ECDSA P-256, P-384 or P-521");
  }
  const std::string size = std::to_string(rsa ? bits / 8 : std::min(bits, 512));
  if (envelope.algorithm != (rsa ? "PS" : "ES") + size) {
    return Invalid("the signature algorithm does not match the signing key");
  }
  if (!SignsMessage(key, HashNamed("sha" + size), envelope.message,
                    rsa ? envelope.signature : EcdsaToDer(key, envelope.signature),
                    RsaPadding::kPss)) {
    return Invalid("signature is invalid");
  }
  return {};
}

base::Result<void> CheckTarget(std::string_view payload, const Descriptor& target) {
  base::Arena arena;
  PC_ASSIGN(const doc::Value document, ParseObject(payload, "the signed payload", arena));
  const doc::Value claimed = At(document, "targetArtifact");
  PC_ASSIGN(const std::int64_t size, CountAt(claimed, "size"));
  if (target.digest.empty() || TextAt(claimed, "digest") != target.digest ||
      TextAt(claimed, "mediaType") != target.media_type || size != target.size) {
    return Invalid("content descriptor mismatch");
  }
  return {};
}

// Checks that the chain meets the certificate requirements of the Notary Project's signature
// specification at `time`.
base::Result<void> CheckNotaryChain(const Certificates& chain, std::int64_t time) {
  constexpr std::uint32_t kOtherPurposes =
      XKU_SSL_SERVER | XKU_SSL_CLIENT | XKU_SMIME | XKU_TIMESTAMP | XKU_OCSP_SIGN;
  for (const Certificate& certificate : chain) {
    const std::string name = "certificate \"" + SubjectOf(certificate) + "\"";
    PC_TRY(Within(name, CheckValidAt(certificate, time)));
    if (!HasCriticalExtension(certificate, NID_key_usage)) {
      return Invalid(name + " needs a critical key usage extension");
    }
    const bool is_leaf = &certificate == &chain.front();
    if (IsCa(certificate) == is_leaf) {
      return Invalid(name + (is_leaf ? " must not be a CA" : " must be a CA"));
    }
  }
  X509* leaf = chain.front().get();
  if ((X509_get_key_usage(leaf) | KU_NON_REPUDIATION) !=
          (KU_DIGITAL_SIGNATURE | KU_NON_REPUDIATION) ||
      ((X509_get_extension_flags(leaf) & EXFLAG_XKUSAGE) != 0 &&
       (X509_get_extended_key_usage(leaf) & kOtherPurposes) != 0)) {
    return Invalid("the key usage of the signing certificate is not limited to code signing");
  }
  if (!IsSelfSigned(chain.back())) {
    return Invalid("the certificate chain does not end with a root certificate");
  }
  PC_ASSIGN(const Certificates path,
            VerifyChain(chain.front(), chain, {.anchors = {chain.back()}}, time, 0));
  // The verified path must equal the attached chain. That also ensures that the trusted certificate
  // is on the path, and not merely attached.
  if (!std::ranges::equal(path, chain, SameCertificate)) {
    return Invalid("the certificate chain is out of order or has unrelated certificates");
  }
  return {};
}

}  // namespace

struct NotaryVerifier::Stores {
  Certificates trusted;
  std::vector<Authority> timestamp_authorities;
};

base::Result<NotaryVerifier> NotaryVerifier::Create(std::string_view certificates,
                                                    std::string_view tsa_certificates) {
  const ErrorQueueGuard guard;
  auto stores = std::make_shared<Stores>();
  PC_ASSIGN(stores->trusted,
            Within("failed to load certificates", CertificatesFromPem(certificates)));
  if (!tsa_certificates.empty()) {
    PC_ASSIGN(stores->timestamp_authorities.emplace_back().anchors,
              Within("failed to load TSA certificates", CertificatesFromPem(tsa_certificates)));
  }
  NotaryVerifier verifier;
  verifier.stores_ = std::move(stores);
  return verifier;
}

base::Result<Verified> NotaryVerifier::Verify(std::string_view envelope,
                                              std::string_view media_type, const Descriptor& target,
                                              const Environment& environment) const {
  const ErrorQueueGuard guard;
  PC_ASSIGN(NotaryEnvelope read, ReadNotaryEnvelope(envelope, media_type));
  const Certificates& chain = read.chain;
  PC_TRY(CheckIntegrity(read));
  PC_TRY(CheckTarget(read.payload, target));
  if (std::ranges::find_first_of(chain, stores_->trusted, SameCertificate) == chain.end()) {
    return Invalid("the signature's certificate chain does not contain any trusted certificate");
  }
  if (read.expiry && *read.expiry <= environment.now) {
    return Invalid("digital signature has expired on " + TimeText(*read.expiry));
  }
  if (stores_->timestamp_authorities.empty()) {
    PC_TRY(CheckNotaryChain(chain, environment.now));
  } else {
    if (read.timestamp.empty()) {
      return Invalid("no timestamp countersignature was found in the signature envelope");
    }
    PC_ASSIGN(const Timestamp stamp,
              VerifyTimestamp(read.timestamp, read.signature, stores_->timestamp_authorities));
    if (!stamp.names_signer) {
      return Invalid("the timestamp does not identify its signing certificate");
    }
    PC_TRY(CheckNotaryChain(chain, stamp.time - stamp.accuracy_seconds));
    for (const Certificate& certificate : chain) {
      PC_TRY(CheckValidAt(certificate, stamp.time + stamp.accuracy_seconds));
    }
    PC_TRY(CheckRevocation(stamp.chain, environment));
  }
  PC_TRY(CheckRevocation(chain, environment));
  Verified verified;
  verified.payload = std::move(read.payload);
  verified.subject = SubjectOf(chain.front());
  return verified;
}

}  // namespace portcullis::signature
