// Decides whether a cosign signature was made by an attestor, the signer that a policy trusts. It
// checks the signature, its timestamps and transparency log (Rekor) entries, the certificate chain
// and the signer's identity.

#include "signature/signer.h"

#include <algorithm>
#include <optional>

#include "signature/decode.h"
#include "signature/rekor.h"
#include "signature/sct.h"
#include "signature/timestamp.h"

namespace portcullis::signature {
namespace {

// How far a log's clock may be ahead of ours, in seconds.
constexpr std::int64_t kLogClockSkewSeconds = 300;

class SignerCheck {
 public:
  SignerCheck(const CompiledAttestor& attestor, const Material& material,
              const Environment& environment)
      : attestor_(attestor),
        material_(material),
        environment_(environment),
        needs_chain_(!attestor.key && (!attestor.certificate || !attestor.options.roots.empty())) {}

  base::Result<Verified> Run() {
    // The signature is checked first, so that a signature by another key causes no network request.
    PC_TRY(CheckSignature());
    base::Result<Verified> verified = CheckEvidence();
    if (!verified.ok() && verified.error().code == base::ErrorCode::kIo)
      PC_TRY(RejectUntrustedSigner());
    return verified;
  }

 private:
  base::Result<Verified> CheckEvidence() {
    PC_ASSIGN(const std::vector<LogEntry> entries, FindEntries());
    PC_TRY(Within("unable to verify RFC3161 timestamp bundle", CheckTimestamps()));
    if (!attestor_.options.ignore_tlog) {
      PC_TRY(Within("error verifying bundle", CheckEntries(entries)));
    }
    // Read `times_` now, because CheckExpiry may add the current time, which is not signed.
    const bool has_signed_time = !times_.empty();
    PC_TRY(CheckExpiry());
    if (needs_chain_) PC_TRY(CheckChain());
    PC_ASSIGN(Verified verified, attestor_.identity.Match(certificate_));
    if (has_signed_time) verified.logged = std::ranges::min(times_);
    return verified;
  }

  // Fails if the signer's identity or certificate chain is untrusted. It runs after an outage: the
  // failurePolicy may ignore an outage, so a signer that could never be trusted must get a definite
  // error.
  base::Result<void> RejectUntrustedSigner() {
    PC_TRY(attestor_.identity.Match(certificate_));
    if (!needs_chain_) return {};
    times_ = {Seconds(X509_get0_notBefore(certificate_.get())).value_or(environment_.now)};
    return CheckChain();
  }

  // Returns one list of trusted CAs, logs or timestamp authorities: the attestor's own if it has
  // any, and otherwise that of the trusted root, which is loaded on first use.
  template <typename T>
  base::Result<std::span<const T>> Trusted(std::vector<T> TrustedRoot::* part) {
    if (!(attestor_.given.*part).empty()) return std::span<const T>(attestor_.given.*part);
    if (root_problem_) return *root_problem_;
    if (!root_ && environment_.trusted_root) {
      const auto root = environment_.trusted_root();
      if (!root.ok()) {
        const bool is_mistake = root.error().code == base::ErrorCode::kRefused;
        root_problem_ = (is_mistake ? Invalid : Unavailable)(root.error().message);
        return *root_problem_;
      }
      root_ = *root;
    }
    if (!root_) return Unavailable("no Sigstore trusted root is available");
    return std::span<const T>((*root_).*part);
  }

  base::Result<void> CheckSignature() {
    signing_.key = attestor_.key.get();
    if (!attestor_.key) {
      certificate_ = attestor_.certificate;
      if (!certificate_) certificate_ = signing_.certificate = material_.certificate;
      if (!certificate_) return Invalid("no certificate found on signature");
      signing_.key = X509_get0_pubkey(certificate_.get());
      PC_TRY(CheckKeyStrength(signing_.key));
    }
    for (const std::string& signature : material_.signatures) {
      signing_.signature = signature;
      if (IsValid(signature)) return {};
    }
    const std::string advice = HashAdvice();
    switch (EVP_PKEY_get_base_id(signing_.key)) {
      case EVP_PKEY_EC:
        return Invalid("invalid signature when validating ASN.1 encoded signature" + advice);
      case EVP_PKEY_RSA:
        return Invalid("crypto/rsa: verification error" + advice);
      default:
        return Invalid("failed to verify signature");
    }
  }

  // Returns advice that names the hash under which a rejected signature would be valid, or an empty
  // string if there is no such hash.
  std::string HashAdvice() const {
    const std::string& field = attestor_.options.hash_field;
    if (field.empty() || material_.digest_hash != nullptr) return {};
    for (const char* name : {"sha256", "sha384", "sha512", "sha224"}) {
      const EVP_MD* hash = HashNamed(name);
      const auto matches = [&](const std::string& signature) {
        return SignsMessage(signing_.key, hash, material_.message, signature);
      };
      if (hash != attestor_.hash && std::ranges::any_of(material_.signatures, matches))
        return " (the key has signed with another hash: set " + field + " to " + name + ")";
    }
    return {};
  }

  bool IsValid(std::string_view signature) const {
    const RsaPadding padding = attestor_.options.rsa_pss ? RsaPadding::kPss : RsaPadding::kPkcs1;
    if (material_.digest_hash != nullptr) {
      return SignsDigest(signing_.key, material_.digest_hash, material_.message, signature,
                         padding);
    }
    if (SignsMessage(signing_.key, attestor_.hash, material_.message, signature, padding))
      return true;
    // For a keyless bundle, also try the hash that belongs to the key's curve. The policy cannot
    // know the curve of an ephemeral key.
    const EVP_MD* hash = DefaultHash(signing_.key);
    return material_.is_bundle && signing_.certificate && hash != attestor_.hash &&
           SignsMessage(signing_.key, hash, material_.message, signature);
  }

  base::Result<std::vector<LogEntry>> FindEntries() {
    if (attestor_.options.ignore_tlog) return std::vector<LogEntry>();
    if (!material_.entries.empty()) return material_.entries;
    if (material_.is_bundle || attestor_.options.rekor_url.empty()) {
      return Invalid("the signature has no transparency log entry");
    }
    if (!environment_.fetch) {
      return Unavailable("the signature has no stored log entry, and network access is disabled");
    }
    auto found = SearchLog(attestor_.options.rekor_url, material_, signing_, environment_.fetch);
    // If the policy's trusted root is invalid, report that definite error even while the log is
    // down.
    if (!found.ok() && found.error().code == base::ErrorCode::kIo) {
      if (auto logs = Trusted(&TrustedRoot::rekor_logs);
          !logs.ok() && logs.error().code != base::ErrorCode::kIo)
        return logs.TakeError();
    }
    PC_ASSIGN(LogEntry entry, std::move(found));
    return std::vector{std::move(entry)};
  }

  // Adds the time of each valid RFC 3161 timestamp to `times_`. Invalid timestamps are ignored,
  // unless the attestor names a timestamp authority and no timestamp is valid. A timestamp alone
  // never causes the trusted root to be loaded.
  base::Result<void> CheckTimestamps() {
    const Attestor& options = attestor_.options;
    const bool named = !options.tsa_chain.empty();
    const bool uses_root = (needs_chain_ && options.roots.empty()) ||
                           (!options.ignore_tlog && options.rekor_keys.empty());
    if (material_.timestamps.empty() && named && material_.is_bundle) {
      return Invalid("the bundle has no timestamp");
    }
    if (material_.timestamps.empty() || (!named && !uses_root)) return {};
    PC_ASSIGN(const auto authorities, Trusted(&TrustedRoot::timestamp_authorities));
    // In an attestation layer, cosign timestamps the whole envelope.
    const std::string_view stamped =
        material_.envelope.empty() ? signing_.signature : material_.envelope;
    for (const std::string& der : material_.timestamps) {
      const auto timestamp = VerifyTimestamp(der, stamped, authorities);
      if (timestamp.ok()) {
        times_.push_back(timestamp->time);
      } else {
        timestamp_problem_ = timestamp.error().message;
      }
    }
    if (named && times_.empty()) return Invalid(timestamp_problem_);
    return {};
  }

  // Checks that a trusted Rekor log has recorded the signature. All entries from trusted logs must
  // be valid, and entries from other logs are ignored.
  base::Result<void> CheckEntries(const std::vector<LogEntry>& entries) {
    PC_ASSIGN(const auto logs, Trusted(&TrustedRoot::rekor_logs));
    const std::int64_t stamped = times_.empty() ? environment_.now : std::ranges::max(times_);
    bool logged = false;
    std::string problem = "rekor log public key not found for payload";
    for (const LogEntry& entry : entries) {
      const std::int64_t time = entry.promise.empty() ? stamped : entry.time;
      for (const Log& log : logs) {
        if (!IsFromLog(entry, log)) continue;
        PC_TRY(VerifyLogged(entry, log));
        PC_TRY(CheckEntryBody(entry, material_, signing_));
        if (time > environment_.now + kLogClockSkewSeconds) {
          return Invalid("the entry's time is in the future: " + TimeText(time));
        }
        if (!log.period.Contains(time)) {
          problem = "the log was not trusted at " + TimeText(time);
          continue;
        }
        logged = true;
        if (!entry.promise.empty()) times_.push_back(time);
      }
    }
    if (!logged) return Invalid(problem);
    return {};
  }

  // Checks that the certificate was valid when the signature was made. As in cosign, an attached
  // certificate is checked even if the attestor gives the key.
  base::Result<void> CheckExpiry() {
    const Certificate& certificate = needs_chain_ ? certificate_ : material_.certificate;
    if (!certificate) return {};
    if (times_.empty()) {
      const std::string why = timestamp_problem_.empty() ? "" : ": " + timestamp_problem_;
      if (!attestor_.options.ignore_tlog) {
        return Invalid("the log entry has no signed time, so a timestamp is required" + why);
      }
      if (Seconds(X509_get0_notAfter(certificate.get())) < environment_.now) {
        return Invalid("expected a signed timestamp to verify an expired certificate" + why);
      }
      times_.push_back(environment_.now);
    }
    for (const std::int64_t time : times_) PC_TRY(CheckValidAt(certificate, time));
    return {};
  }

  base::Result<void> CheckChain() {
    PC_ASSIGN(const auto authorities, Trusted(&TrustedRoot::certificate_authorities));
    // The signature's own intermediates are used only if the attestor lists its roots. A Sigstore
    // trusted root lists the intermediates itself, each with its own validity period.
    const Certificates untrusted =
        attestor_.options.roots.empty() ? Certificates() : material_.intermediates;
    base::Result<Certificates> chain = Invalid("no certificate authority is trusted");
    for (const std::int64_t time : times_) {
      for (const Authority& authority : authorities) {
        chain = VerifyChain(certificate_, untrusted, authority, time, XKU_CODE_SIGN);
        if (chain.ok()) break;
      }
      if (!chain.ok()) break;
    }
    if (!chain.ok()) return Invalid("cert verification failed: " + chain.error().message);
    if (attestor_.options.ignore_sct) return {};
    if (X509_get_ext_by_NID(certificate_.get(), NID_ct_precert_scts, -1) < 0) {
      return Invalid("certificate does not include required embedded SCT");
    }
    PC_ASSIGN(const auto logs, Trusted(&TrustedRoot::ct_logs));
    return VerifySct(*chain, logs);
  }

  const CompiledAttestor& attestor_;
  const Material& material_;
  const Environment& environment_;
  const bool needs_chain_;
  std::shared_ptr<const TrustedRoot> root_;
  // Why loading the trusted root failed. It is kept so that loading is tried only once.
  std::optional<base::Error> root_problem_;
  // The certificate that holds the signing key. It is null if the attestor gives a plain key.
  Certificate certificate_;
  Signing signing_;
  std::vector<std::int64_t> times_;  // when the signature is known to have existed
  std::string timestamp_problem_;
};

}  // namespace

base::Result<Verified> VerifySigner(const CompiledAttestor& attestor, const Material& material,
                                    const Environment& environment) {
  return SignerCheck(attestor, material, environment).Run();
}

}  // namespace portcullis::signature
