// Cosign layers, bundles, trusted roots, log entries, timestamps and TUF metadata. The first part
// of an input names the format. What is normally encoded or signed is also fed in directly.

#include "parts.h"
#include "signature/attestor_document.h"
#include "signature/identity.h"
#include "signature/rekor.h"
#include "signature/sct.h"
#include "signature/signing_fixture.h"
#include "signature/timestamp.h"
#include "signature/tuf.h"

namespace portcullis::signature {
namespace {

using Parts = std::span<const std::string_view>;

const Key& FuzzKey() {
  static const Key kKey = NewKey("ED25519");
  return kKey;
}

// Attestor, trusted root, digest, then the fields of a layer.
base::Result<void> FuzzVerifier(std::string_view format, Parts parts) {
  base::Arena arena;
  PC_ASSIGN(const doc::Value document, ParseObject(parts[0], "", arena));
  PC_ASSIGN(const Attestor attestor, ReadAttestor(document, true));
  PC_ASSIGN(const Verifier verifier, Verifier::Create(attestor));
  const Environment environment = {.now = 1800000000,
                                   .trusted_root = [&] { return ParseTrustedRoot(parts[1]); }};
  const CosignLayer layer = {parts[3], parts[4], parts[5], parts[6], parts[7], parts[8]};
  const auto accepts = [&](const Verifier& v) {
    if (format == "bundle") return v.VerifyBundle(layer.content, parts[2], environment).ok();
    if (format == "dsse") return v.VerifyAttestation(layer, parts[2], environment).ok();
    return v.VerifySignature(layer, parts[2], environment).ok();
  };
  static const Verifier kStranger =
      Verifier::Create({.key = PemOf(FuzzKey()), .ignore_tlog = true}).value();
  PC_CHECK(!accepts(verifier) || !accepts(kStranger));
  PC_CHECK(ERR_peek_error() == 0);
  return {};
}

// Entry body or search response, content, signature. No input names our key.
base::Result<void> FuzzLog(Parts parts) {
  Material material;
  material.is_dsse = true;
  material.message = material.payload = material.envelope = parts[1];
  const Signing signing = {parts[2], FuzzKey().get(), nullptr};
  LogEntry entry;
  entry.body = parts[0];
  PC_CHECK(!CheckEntryBody(entry, material, signing).ok());
  PC_ASSIGN(entry, SearchLog("", material, signing, [&](const FetchRequest&) {
              return FetchResponse{200, std::string(parts[0])};
            }));
  entry.promise.clear();
  const Log log = {.key = FuzzKey()};
  PC_CHECK(!IsFromLog(entry, log) && !VerifyLogged(entry, log).ok());
  return {};
}

// Certificate, log ID.
base::Result<void> FuzzCertificate(Parts parts) {
  PC_ASSIGN(const Certificate certificate, CertificateFromDer(parts[0]));
  const Log log = {.key = FuzzKey(), .id = std::string(parts[1])};
  PC_CHECK(!VerifySct({certificate, certificate}, {&log, 1}).ok());
  PC_CHECK(IdentityMatcher::Create({})->Match(certificate).ok());
  return {};
}

// Timestamp, message, chain.
base::Result<void> FuzzTimestamp(Parts parts) {
  PC_ASSIGN(const Authority authority, TimestampAuthorityFromPem(parts[2]));
  PC_TRY(VerifyTimestamp(parts[0], parts[1], {&authority, 1}));
  PC_CHECK(!VerifyTimestamp(parts[0], std::string(parts[1]) + "x", {&authority, 1}).ok());
  return {};
}

// The signed fields of root, timestamp, snapshot and targets, then the target.
base::Result<void> FuzzTuf(Parts parts) {
  const auto sign = [](std::string_view text) {
    std::string fields(text);
    if (const auto at = fields.find("KEY"); at != std::string::npos) {
      fields.replace(at, 3, TufKey(FuzzKey()));
    }
    return SignTuf(fields, {{"k", FuzzKey()}});
  };
  std::size_t step = 0;
  const Fetch fetch = [&](const FetchRequest&) {
    const std::size_t at = step++ % 5;
    return at == 0 ? FetchResponse{404}
                   : FetchResponse{200, at == 4 ? std::string(parts[at]) : sign(parts[at])};
  };
  PC_ASSIGN(const TufTarget target, FetchTufTarget("", {.root = sign(parts[0])}, "t", 0, fetch));
  PC_CHECK(FetchTufTarget("", target.state, "t", 0, fetch).ok());
  return {};
}

base::Result<void> Fuzz(std::string_view format, Parts parts) {
  const ErrorQueueGuard guard;
  if (format == "log") return FuzzLog(parts);
  if (format == "certificate") return FuzzCertificate(parts);
  if (format == "timestamp") return FuzzTimestamp(parts);
  if (format == "tuf") return FuzzTuf(parts);
  return FuzzVerifier(format, parts);
}

}  // namespace
}  // namespace portcullis::signature

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto parts = SplitParts(data, size);
  static_cast<void>(portcullis::signature::Fuzz(parts[0], std::span(parts).subspan(1)));
  return 0;
}
