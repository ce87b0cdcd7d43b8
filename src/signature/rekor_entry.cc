// Compares an entry of Rekor, Sigstore's transparency log, with a signature, and searches Rekor for
// a signature's entry.

#include "go/encoding.h"
#include "json/json.h"
#include "signature/decode.h"
#include "signature/rekor.h"

namespace portcullis::signature {
namespace {

enum class Hashed : std::uint8_t { kMessage, kPayload, kEnvelope };

// The paths at which one kind of Rekor entry stores its fields. `signature` and `signer` are
// relative to each item of `signatures`.
struct EntryLayout {
  std::string_view kind;
  Hashed hashed;
  std::string_view hash;
  std::string_view signatures;
  std::string_view signature;  // empty if the entry's hash covers the signature
  std::string_view signer;
};
constexpr EntryLayout kEntryLayouts[] = {
    {"hashedrekord/0.0.1", Hashed::kMessage, "data.hash", "signature", "content",
     "publicKey.content"},
    {"rekord/0.0.1", Hashed::kMessage, "data.hash", "signature", "content", "publicKey.content"},
    {"dsse/0.0.1", Hashed::kPayload, "payloadHash", "signatures", "signature", "verifier"},
    {"intoto/0.0.1", Hashed::kEnvelope, "content.hash", "", "", "publicKey"},
    {"intoto/0.0.2", Hashed::kPayload, "content.payloadHash", "content.envelope.signatures", "sig",
     "publicKey"},
    {"hashedrekord/0.0.2", Hashed::kMessage, "hashedRekordV002.data", "hashedRekordV002.signature",
     "content", "verifier"},
    {"dsse/0.0.2", Hashed::kPayload, "dsseV002.payloadHash", "dsseV002.signatures", "content",
     "verifier"},
};

// Returns true if the hash in a log entry's `field` is that of the signed content.
bool RecordsContent(const doc::Value& field, Hashed hashed, const Material& material) {
  const EVP_MD* hash = HashNamed(TextAt(field, "algorithm"));
  if (hash == nullptr) return false;
  const std::string digest = At(field, "digest").is_null() ? FromHex(TextAt(field, "value"))
                                                           : FromBase64(TextAt(field, "digest"));
  if (hashed == Hashed::kPayload) {
    return material.is_dsse && digest == Digest(material.payload, hash);
  }
  if (hashed == Hashed::kEnvelope) {
    return !material.envelope.empty() && digest == Digest(material.envelope, hash);
  }
  if (material.digest_hash != nullptr) {
    return hash == material.digest_hash && digest == material.message;
  }
  return digest == Digest(material.message, hash);
}

// Returns the key or certificate in a log entry as DER. Rekor 1 stores it as PEM, and Rekor 2 as
// DER.
std::string RecordedSigner(const doc::Value& field) {
  if (field.is_string()) {
    const auto blocks = ReadPem(FromBase64(field.as_string()));
    return blocks.ok() ? blocks->front().der : "";
  }
  return FromBase64(TextAt(
      field, At(field, "publicKey").is_null() ? "x509Certificate.rawBytes" : "publicKey.rawBytes"));
}

bool RecordsSigner(const doc::Value& field, const Signing& signing) {
  const std::string der = RecordedSigner(field);
  if (der.empty()) return false;
  if (signing.certificate) return der == ToDer(signing.certificate.get(), i2d_X509);
  if (const auto certificate = CertificateFromDer(der); certificate.ok()) {
    return EVP_PKEY_eq(X509_get0_pubkey(certificate->get()), signing.key) == 1;
  }
  const auto key = KeyFromDer(der);
  return key.ok() && EVP_PKEY_eq(key->get(), signing.key) == 1;
}

// Returns the entries, as comma-separated JSON, under which Rekor may have logged the signature. A
// search sends them as its query.
std::string ProposedEntries(const Material& material, const Signing& signing) {
  const std::string signer = go::Base64Encode(WritePem(
      material.certificate ? PemBlock{"CERTIFICATE", ToDer(material.certificate.get(), i2d_X509)}
                           : PemBlock{"PUBLIC KEY", ToDer(signing.key, i2d_PUBKEY)}));
  const auto entry = [](const std::string& kind, const std::string& spec) {
    return R"({"apiVersion":"0.0.1","kind":")" + kind + R"(","spec":)" + spec + "}";
  };
  if (!material.is_dsse) {
    return entry("hashedrekord", R"({"data":{"hash":{"algorithm":"sha256","value":")" +
                                     ToHex(Digest(material.message)) +
                                     R"("}},"signature":{"content":")" +
                                     go::Base64Encode(signing.signature) +
                                     R"(","publicKey":{"content":")" + signer + R"("}}})");
  }
  const std::string envelope = json::ToString(doc::Value::String(material.envelope));
  return entry("dsse", R"({"proposedContent":{"envelope":)" + envelope + R"(,"verifiers":[")" +
                           signer + R"("]}})") +
         "," +
         entry("intoto",
               R"({"content":{"envelope":)" + envelope + R"(},"publicKey":")" + signer + R"("})");
}

}  // namespace

base::Result<void> CheckEntryBody(const LogEntry& entry, const Material& material,
                                  const Signing& signing) {
  base::Arena arena;
  PC_ASSIGN(const doc::Value body, ParseObject(entry.body, "the log entry", arena));
  const std::string kind =
      std::string(TextAt(body, "kind")).append("/").append(TextAt(body, "apiVersion"));
  if (!entry.kind.empty() && entry.kind != kind) {
    return Invalid("kindVersion does not match the log entry");
  }
  const doc::Value spec = At(body, "spec");
  for (const EntryLayout& layout : kEntryLayouts) {
    if (layout.kind != kind) continue;
    if (!RecordsContent(At(spec, layout.hash), layout.hashed, material)) {
      return Invalid("the log entry is for different content");
    }
    const doc::Value signatures = At(spec, layout.signatures);
    for (const doc::Value& item :
         signatures.is_list() ? signatures.as_list() : std::span(&signatures, 1)) {
      std::string signature = FromBase64(TextAt(item, layout.signature));
      // Entries of the kind intoto/0.0.2 encode the signature in base64 twice.
      if (kind == "intoto/0.0.2") signature = FromBase64(signature);
      if ((layout.signature.empty() || signature == signing.signature) &&
          RecordsSigner(At(item, layout.signer), signing)) {
        return {};
      }
    }
    return Invalid("the log entry is for a different signature or signer");
  }
  return Invalid("unsupported kind of log entry: " + Printable(kind));
}

base::Result<LogEntry> SearchLog(std::string_view url, const Material& material,
                                 const Signing& signing, const Fetch& fetch) {
  if (url.find_first_of("?#") != std::string_view::npos) {
    return Invalid("the Rekor URL must not have a query or fragment");
  }
  if (url.ends_with('/')) url.remove_suffix(1);
  const auto response =
      fetch({.url = std::string(url) + "/api/v1/log/entries/retrieve",
             .headers = {{"Content-Type", "application/json"}, {"Accept", "application/json"}},
             .body = R"({"entries":[)" + ProposedEntries(material, signing) + "]}"});
  if (!response.ok()) {
    // Only kIo is an outage. Any other error means that the URL is invalid or not allowed.
    const bool is_down = response.error().code == base::ErrorCode::kIo;
    return (is_down ? Unavailable : Invalid)("searching log query: " + response.error().message);
  }
  if (const int status = response->status; status != 200) {
    const bool transient = status == 429 || (status >= 500 && status != 501);
    return (transient ? Unavailable
                      : Invalid)("searching log query: status " + std::to_string(status));
  }
  base::Arena arena;
  const auto list = json::Parse(response->body, arena);
  if (!list.ok() || !list->is_list()) {
    return Unavailable("searching log query: the response is not a JSON list");
  }
  base::Result<LogEntry> earliest = Invalid("signature not found in transparency log");
  for (const doc::Value& by_uuid : list->as_list()) {
    if (!by_uuid.is_map()) continue;
    for (const doc::MapEntry& item : by_uuid.as_map()) {
      PC_ASSIGN(LogEntry entry, ReadRekorEntry(item.value));
      PC_ASSIGN(entry.promise, BytesAt(item.value, "verification.signedEntryTimestamp"));
      PC_ASSIGN(entry.proof,
                ReadProof(At(item.value, "verification.inclusionProof"), "checkpoint", FromHex));
      if (!earliest.ok() || entry.time < earliest->time) earliest = std::move(entry);
    }
  }
  return earliest;
}

}  // namespace portcullis::signature
