#include "signature/tuf_metadata.h"

#include <algorithm>

#include "json/json.h"
#include "signature/decode.h"
#include "signature/keys.h"

namespace portcullis::signature {
namespace {

// Returns the key in `description` if that key made the signature, and otherwise null.
Key TufSigner(const doc::Value& description, std::string_view message, std::string_view signature) {
  const std::string_view scheme = TextAt(description, "scheme");
  const std::string_view text = TextAt(description, "keyval.public");
  Key key;
  if (scheme == "ed25519") {
    const std::string raw = FromHex(text);
    key = Key(EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nullptr, Octets(raw), raw.size()),
              EVP_PKEY_free);
  } else if (const auto keys = KeysFromPem(text); keys.ok()) {
    key = keys->front();
  }
  if (!key) return nullptr;
  const bool pss = scheme.starts_with("rsassa-pss-");
  const EVP_MD* hash = nullptr;
  if (pss || scheme.starts_with("rsa-pkcs1v15-")) {
    hash = HashNamed(scheme.substr(scheme.rfind('-') + 1));
  }
  if (scheme == "ed25519" || scheme.starts_with("ecdsa-sha2-nistp")) hash = DefaultHash(key.get());
  const bool valid = hash != nullptr && SignsMessage(key.get(), hash, message, signature,
                                                     pss ? RsaPadding::kPss : RsaPadding::kPkcs1);
  return valid ? key : nullptr;
}

}  // namespace

base::Result<void> AppendCanonicalJson(const doc::Value& value, std::string& out) {
  const std::size_t first = out.size() + 1;
  if (value.is_string()) {
    out += '"';
    for (const char c : value.as_string()) {
      if (c == '"' || c == '\\') out += '\\';
      out += c;
    }
    out += '"';
  } else if (value.is_list()) {
    out += '[';
    for (const doc::Value& item : value.as_list()) {
      if (out.size() != first) out += ',';
      PC_TRY(AppendCanonicalJson(item, out));
    }
    out += ']';
  } else if (value.is_map()) {
    out += '{';
    for (const std::uint32_t at : doc::KeyOrder(value)) {
      if (out.size() != first) out += ',';
      PC_TRY(AppendCanonicalJson(value.as_map()[at].key, out));
      out += ':';
      PC_TRY(AppendCanonicalJson(value.as_map()[at].value, out));
    }
    out += '}';
  } else if (value.is_number() && !value.is_int()) {
    return Invalid("signed metadata has a number that is not an integer");
  } else {
    json::Write(value, &out);
  }
  return {};
}

base::Result<TufMetadata> ParseTufMetadata(std::string_view text, const std::string& role,
                                           base::Arena& arena) {
  const std::string name = role + ".json";
  TufMetadata metadata;
  metadata.role = role;
  metadata.text = arena.CopyString(text);
  PC_ASSIGN(metadata.document, ParseObject(metadata.text, name, arena));
  metadata.fields = At(metadata.document, "signed");
  if (TextAt(metadata.fields, "_type") != role) return Invalid(name + ": _type must be " + role);
  if (!TextAt(metadata.fields, "spec_version").starts_with("1.")) {
    return Invalid(name + ": unsupported spec_version");
  }
  PC_ASSIGN(metadata.version, Within(name, CountAt(metadata.fields, "version")));
  if (metadata.version == 0 || metadata.version == INT64_MAX) {
    return Invalid(name + ": version is out of range");
  }
  PC_ASSIGN(metadata.expires_unix_seconds, Within(name, TimeAt(metadata.fields, "expires")));
  return metadata;
}

base::Result<void> CheckThreshold(const TufMetadata& metadata, const TufMetadata& root) {
  const doc::Value role = At(root.fields, "roles." + metadata.role);
  PC_ASSIGN(const std::int64_t threshold, CountAt(role, "threshold"));
  if (threshold == 0) return Invalid("root.json sets no threshold for " + metadata.role);
  std::string message;
  PC_TRY(AppendCanonicalJson(metadata.fields, message));
  const auto signatures = doc::Items(metadata.document, "signatures");
  std::vector<Key> signers;
  for (const doc::Value& item : doc::Items(role, "keyids")) {
    const std::string_view id = TextAt(item, "");
    const doc::Value* description = At(root.fields, "keys").Find(id);
    const auto signature = std::ranges::find_if(
        signatures, [&](const doc::Value& s) { return TextAt(s, "keyid") == id; });
    if (description == nullptr || signature == signatures.end()) continue;
    const Key key = TufSigner(*description, message, FromHex(TextAt(*signature, "sig")));
    // A key that is listed under two IDs counts only once towards the threshold.
    if (key && std::ranges::none_of(signers, [&](const Key& other) {
          return EVP_PKEY_eq(key.get(), other.get()) == 1;
        })) {
      signers.push_back(key);
    }
    if (std::ssize(signers) == threshold) return {};
  }
  return Invalid(metadata.role + ".json has " + std::to_string(signers.size()) + " of the " +
                 std::to_string(threshold) + " signatures that root version " +
                 std::to_string(root.version) + " requires");
}

}  // namespace portcullis::signature
