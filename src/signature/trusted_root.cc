#include "signature/trusted_root.h"

#include "json/json.h"
#include "signature/decode.h"
#include "signature/trust.h"

namespace portcullis::signature {
namespace {

base::Result<Period> ReadPeriod(const doc::Value& owner) {
  Period period;
  PC_ASSIGN(period.start, TimeAt(owner, "validFor.start"));
  if (!At(owner, "validFor.end").is_null()) {
    PC_ASSIGN(period.end, TimeAt(owner, "validFor.end"));
  }
  return period;
}

base::Result<void> AddTrusted(const doc::Value& item, std::vector<Log>& logs) {
  const std::string_view algorithm = TextAt(item, "publicKey.keyDetails");
  // Skip logs with post-quantum keys, so that adding such a log to Sigstore's public root does not
  // make the other logs unusable.
  if (algorithm.starts_with("ML_DSA") || algorithm.starts_with("LM")) return {};
  Log& log = logs.emplace_back();
  PC_ASSIGN(const std::string der, BytesAt(item, "publicKey.rawBytes"));
  PC_ASSIGN(log.key, KeyFromDer(der));
  PC_ASSIGN(log.id, BytesAt(item, "logId.keyId"));
  PC_ASSIGN(log.period, ReadPeriod(At(item, "publicKey")));
  log.checkpoint_id = FromBase64(TextAt(item, "checkpointKeyId.keyId"));
  if (algorithm.contains("RSA_PSS")) log.padding = RsaPadding::kPss;
  return {};
}

base::Result<void> AddTrusted(const doc::Value& item, std::vector<Authority>& authorities) {
  Authority& authority = authorities.emplace_back();
  Certificates& chain = authority.intermediates;
  for (const doc::Value& certificate : doc::Items(At(item, "certChain"), "certificates")) {
    PC_ASSIGN(const std::string der, BytesAt(certificate, "rawBytes"));
    PC_ASSIGN(chain.emplace_back(), CertificateFromDer(der));
  }
  if (chain.empty()) return Invalid("certChain.certificates is empty");
  if (!IsCa(chain.front())) authority.signer = chain.front();
  authority.anchors.push_back(chain.back());
  chain.pop_back();
  if (const doc::Value period = At(item, "validFor");
      !period.is_null() && !(period.is_map() && period.size() == 0)) {
    PC_ASSIGN(authority.period, ReadPeriod(item));
  }
  return {};
}

template <typename T>
base::Result<void> ReadTrusted(const doc::Value& root, const std::string& field,
                               std::vector<T>& out) {
  const std::string path = "trusted root: " + field;
  if (!At(root, field).is_null() && !At(root, field).is_list()) {
    return Invalid(path + " must be a list");
  }
  int index = 0;
  for (const doc::Value& item : doc::Items(root, field)) {
    PC_TRY(Within(path + "[" + std::to_string(index++) + "]", AddTrusted(item, out)));
  }
  return {};
}

base::Result<void> AddRoot(const doc::Value& document, TrustedRoot& root) {
  if (!document.is_map()) return Invalid("trusted root is not a JSON object");
  const std::string_view type = TextAt(document, "mediaType");
  if (type != "application/vnd.dev.sigstore.trustedroot+json;version=0.1" &&
      type != "application/vnd.dev.sigstore.trustedroot.v0.1+json" &&
      type != "application/vnd.dev.sigstore.trustedroot.v0.2+json") {
    return Invalid("trusted root: unsupported mediaType \"" + Printable(type) + "\"");
  }
  PC_TRY(ReadTrusted(document, "certificateAuthorities", root.certificate_authorities));
  PC_TRY(ReadTrusted(document, "timestampAuthorities", root.timestamp_authorities));
  PC_TRY(ReadTrusted(document, "tlogs", root.rekor_logs));
  return ReadTrusted(document, "ctlogs", root.ct_logs);
}

}  // namespace

base::Result<std::shared_ptr<const TrustedRoot>> ParseTrustedRoot(std::string_view json) {
  const ErrorQueueGuard guard;
  base::Arena arena;
  TrustedRoot root;
  for (int number = 1; number == 1 || !json.empty(); ++number) {
    std::size_t size = 0;
    const auto document =
        json::ParsePrefix(json, arena, &size, {.input_outlives = true, .max_depth = 256});
    base::Result<void> added =
        document.ok() ? AddRoot(*document, root)
                      : Invalid("trusted root is not JSON: " + document.error().message);
    if (number > 1) added = Within("document " + std::to_string(number), std::move(added));
    if (!added.ok()) return added.TakeError();
    json.remove_prefix(size);
  }
  return std::make_shared<const TrustedRoot>(std::move(root));
}

base::Result<std::shared_ptr<const TrustedRoot>> TrustedRootFromPem(const PemTargets& targets) {
  const ErrorQueueGuard guard;
  TrustedRoot root;
  if (!targets.certificate_authorities.empty()) {
    PC_ASSIGN(const Certificates certificates,
              Within("Fulcio targets", CertificatesFromPem(targets.certificate_authorities)));
    Authority& authority = root.certificate_authorities.emplace_back();
    for (const Certificate& certificate : certificates) {
      (IsSelfSigned(certificate) ? authority.anchors : authority.intermediates)
          .push_back(certificate);
    }
  }
  if (!targets.rekor_logs.empty()) {
    PC_ASSIGN(root.rekor_logs, Within("Rekor targets", LogsFromPem(targets.rekor_logs)));
  }
  if (!targets.ct_logs.empty()) {
    PC_ASSIGN(root.ct_logs, Within("CT log targets", LogsFromPem(targets.ct_logs)));
  }
  return std::make_shared<const TrustedRoot>(std::move(root));
}

base::Result<std::vector<Log>> LogsFromPem(std::string_view pem) {
  PC_ASSIGN(const auto keys, KeysFromPem(pem));
  std::vector<Log> logs;
  for (const Key& key : keys) {
    logs.push_back({.key = key, .id = Digest(ToDer(key.get(), i2d_PUBKEY))});
  }
  return logs;
}

base::Result<Authority> TimestampAuthorityFromPem(std::string_view pem) {
  PC_ASSIGN(const Certificates certificates, CertificatesFromPem(pem));
  Authority authority;
  for (const Certificate& certificate : certificates) {
    if (!IsCa(certificate)) {
      if (authority.signer) return Invalid("the chain must contain at most one TSA certificate");
      authority.signer = certificate;
    }
    (IsSelfSigned(certificate) ? authority.anchors : authority.intermediates)
        .push_back(certificate);
  }
  if (authority.anchors.empty()) return Invalid("the chain has no root certificate");
  return authority;
}

}  // namespace portcullis::signature
