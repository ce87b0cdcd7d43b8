#include "signature/notary_envelope.h"

#include <algorithm>
#include <map>

#include "go/time.h"
#include "signature/cbor.h"
#include "signature/decode.h"

namespace portcullis::signature {
namespace {

constexpr char kSchemeHeader[] = "io.cncf.notary.signingScheme";
constexpr char kSigningTimeHeader[] = "io.cncf.notary.signingTime";
constexpr char kExpiryHeader[] = "io.cncf.notary.expiry";
constexpr char kTimestampHeader[] = "io.cncf.notary.timestampSignature";
constexpr char kPluginHeader[] = "io.cncf.notary.verificationPlugin";

// The headers that both JWS and COSE envelopes have, other than those stored in NotaryEnvelope.
struct NotaryHeaders {
  std::string content_type;
  std::string scheme;
  bool has_plugin = false;
  std::optional<std::int64_t> signing_time;
  std::vector<std::string> critical;
  std::vector<std::string> chain;
};

base::Result<std::optional<std::int64_t>> JwsTime(const doc::Value& header, const char* name) {
  const doc::Value* value = header.Find(name);
  if (value == nullptr) return std::optional<std::int64_t>();
  PC_ASSIGN(const std::int64_t time, Within(name, TimeAt(*value, "")));
  return std::optional(time);
}

base::Result<void> ReadJws(std::string_view bytes, NotaryEnvelope& envelope,
                           NotaryHeaders& headers) {
  base::Arena arena;
  PC_ASSIGN(const doc::Value jws, ParseObject(bytes, "the JWS envelope", arena));
  PC_ASSIGN(const std::string text, BytesAt(jws, "protected"));
  PC_ASSIGN(const doc::Value header, ParseObject(text, "the protected header", arena));
  PC_ASSIGN(envelope.payload, BytesAt(jws, "payload"));
  PC_ASSIGN(envelope.signature, BytesAt(jws, "signature"));
  PC_ASSIGN(envelope.expiry, JwsTime(header, kExpiryHeader));
  PC_ASSIGN(headers.signing_time, JwsTime(header, kSigningTimeHeader));
  envelope.message.append(TextAt(jws, "protected")).append(".").append(TextAt(jws, "payload"));
  envelope.algorithm = header.StringAt("alg");
  envelope.timestamp = FromBase64(At(jws, "header").StringAt(kTimestampHeader));
  headers.content_type = header.StringAt("cty");
  headers.scheme = header.StringAt(kSchemeHeader);
  headers.has_plugin = header.Find(kPluginHeader) != nullptr;
  for (const doc::Value& name : doc::Items(header, "crit")) {
    headers.critical.emplace_back(TextAt(name, ""));
  }
  for (const doc::Value& der : doc::Items(At(jws, "header"), "x5c")) {
    headers.chain.push_back(FromBase64(TextAt(der, "")));
  }
  return {};
}

// Converts the label of a COSE header parameter to a string. The integer 1 becomes "#1". A text
// label that starts with '#' gets a second '#', so that the two cannot collide.
std::string CoseLabel(const Cbor& label) {
  if (label.type == Cbor::Type::kUnsigned) return "#" + std::to_string(label.number);
  if (label.type == Cbor::Type::kNegative) return "#-" + std::to_string(label.number + 1);
  if (label.type != Cbor::Type::kText) return {};
  return (label.bytes.starts_with('#') ? "#" : "") + std::string(label.bytes);
}

using CoseHeader = std::map<std::string, Cbor>;

base::Result<CoseHeader> ReadCoseHeader(const Cbor& map) {
  if (map.type != Cbor::Type::kMap) return Invalid("a COSE header is not a map");
  CoseHeader header;
  for (std::size_t i = 0; i < map.items.size(); i += 2) {
    const std::string label = CoseLabel(map.items[i]);
    if (label.empty() || !header.emplace(label, map.items[i + 1]).second) {
      return Invalid("a COSE header has an invalid or duplicate label");
    }
  }
  return header;
}

// Returns a parameter of a COSE header, or an empty Cbor if it is missing or has another type.
Cbor CoseParameter(const CoseHeader& header, const char* label, Cbor::Type type) {
  const auto found = header.find(label);
  return found != header.end() && found->second.type == type ? found->second : Cbor();
}

base::Result<std::optional<std::int64_t>> CoseTime(const CoseHeader& header, const char* name) {
  if (!header.contains(name)) return std::optional<std::int64_t>();
  const Cbor tag = CoseParameter(header, name, Cbor::Type::kTag);
  if (tag.number != 1 || tag.items[0].type != Cbor::Type::kUnsigned ||
      tag.items[0].number > go::kMaxTimestampSeconds) {
    return Invalid(std::string(name) + " must be an epoch-based time");
  }
  return std::optional(static_cast<std::int64_t>(tag.items[0].number));
}

base::Result<void> ReadCose(std::string_view bytes, NotaryEnvelope& envelope,
                            NotaryHeaders& headers) {
  using enum Cbor::Type;
  constexpr std::uint64_t kSign1Tag = 18;
  constexpr char kAlgorithm[] = "#1", kCritical[] = "#2", kContentType[] = "#3", kChain[] = "#33";
  constexpr std::pair<std::string_view, std::string_view> kAlgorithms[] = {
      {"#-7", "ES256"},  {"#-35", "ES384"}, {"#-36", "ES512"},
      {"#-37", "PS256"}, {"#-38", "PS384"}, {"#-39", "PS512"}};
  PC_ASSIGN(const Cbor tagged, ParseCbor(bytes));
  if (tagged.type != kTag || tagged.number != kSign1Tag || tagged.items[0].type != kArray) {
    return Invalid("the envelope is not a COSE_Sign1_Tagged object");
  }
  const std::vector<Cbor>& parts = tagged.items[0].items;
  if (parts.size() != 4 || parts[0].type != kBytes || parts[2].type != kBytes ||
      parts[3].type != kBytes) {
    return Invalid("malformed COSE_Sign1 object");
  }
  PC_ASSIGN(const Cbor map, ParseCbor(parts[0].bytes));
  PC_ASSIGN(const CoseHeader header, ReadCoseHeader(map));
  PC_ASSIGN(const CoseHeader unprotected, ReadCoseHeader(parts[1]));
  PC_ASSIGN(envelope.expiry, CoseTime(header, kExpiryHeader));
  PC_ASSIGN(headers.signing_time, CoseTime(header, kSigningTimeHeader));
  const auto string = [](Cbor::Type type, std::string_view text) {
    return CborHead(type, text.size()).append(text);
  };
  envelope.payload = parts[2].bytes;
  envelope.signature = parts[3].bytes;
  envelope.message = CborHead(kArray, 4) + string(kText, "Signature1") +
                     string(kBytes, parts[0].bytes) + string(kBytes, "") +
                     string(kBytes, envelope.payload);
  envelope.timestamp = CoseParameter(unprotected, kTimestampHeader, kBytes).bytes;
  for (const auto& [label, name] : kAlgorithms) {
    if (label == CoseLabel(CoseParameter(header, kAlgorithm, kNegative))) envelope.algorithm = name;
  }
  headers.content_type = CoseParameter(header, kContentType, kText).bytes;
  headers.scheme = CoseParameter(header, kSchemeHeader, kText).bytes;
  headers.has_plugin = header.contains(kPluginHeader);
  const Cbor critical = CoseParameter(header, kCritical, kArray);
  for (const Cbor& label : critical.items) headers.critical.push_back(CoseLabel(label));
  const Cbor chain = CoseParameter(header.contains(kChain) ? header : unprotected, kChain, kArray);
  for (const Cbor& der : chain.items) headers.chain.emplace_back(der.bytes);
  return {};
}

base::Result<void> CheckNotaryHeaders(const NotaryHeaders& headers,
                                      std::optional<std::int64_t> expiry) {
  if (headers.content_type != "application/vnd.cncf.notary.payload.v1+json") {
    return Invalid("unsupported payload content type \"" + Printable(headers.content_type) + "\"");
  }
  if (headers.has_plugin) return Invalid("verification plugins are not supported");
  // Only the scheme notary.x509 is supported, because a policy lists CAs. Notary's other scheme
  // needs a signing authority, whose own clock is trusted.
  if (headers.scheme != "notary.x509") {
    return Invalid("unsupported signing scheme \"" + Printable(headers.scheme) + "\"");
  }
  if (!headers.signing_time) return Invalid("the signing time is missing");
  if (expiry && *expiry <= *headers.signing_time) {
    return Invalid("the expiry is not after the signing time");
  }
  for (const std::string& name : headers.critical) {
    if (name != kSchemeHeader && name != kExpiryHeader) {
      return Invalid("unsupported critical header \"" + Printable(name) + "\"");
    }
  }
  if (std::ranges::count(headers.critical, kSchemeHeader) != 1 ||
      std::ranges::count(headers.critical, kExpiryHeader) != (expiry ? 1 : 0)) {
    return Invalid("the signing scheme and any expiry must be the critical headers");
  }
  return {};
}

}  // namespace

base::Result<NotaryEnvelope> ReadNotaryEnvelope(std::string_view bytes,
                                                std::string_view media_type) {
  const bool cose = media_type == "application/cose";
  if (!cose && media_type != "application/jose+json") {
    return Invalid("unsupported envelope media type \"" + Printable(media_type) + "\"");
  }
  NotaryEnvelope envelope;
  NotaryHeaders headers;
  PC_TRY((cose ? ReadCose : ReadJws)(bytes, envelope, headers));
  PC_TRY(CheckNotaryHeaders(headers, envelope.expiry));
  if (headers.chain.empty() || headers.chain.size() > kLongestChain) {
    return Invalid("the certificate chain is missing or too long");
  }
  for (const std::string& der : headers.chain) {
    PC_ASSIGN(envelope.chain.emplace_back(), CertificateFromDer(der));
  }
  return envelope;
}

}  // namespace portcullis::signature
