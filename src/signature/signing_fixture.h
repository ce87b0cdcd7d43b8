#ifndef PORTCULLIS_SIGNATURE_SIGNING_FIXTURE_H_
#define PORTCULLIS_SIGNATURE_SIGNING_FIXTURE_H_

// Generates keys, certificates and timestamps for tests and fuzzers.

#include <openssl/cms.h>
#include <openssl/ec.h>
#include <openssl/rsa.h>
#include <openssl/ts.h>

#include <initializer_list>
#include <random>
#include <string>
#include <utility>

#include "go/encoding.h"
#include "json/json.h"
#include "signature/chain.h"
#include "signature/decode.h"
#include "signature/tuf_metadata.h"
#include "signature/verifier.h"

namespace portcullis::signature {

inline constexpr std::int64_t kSignedAt = 1750000000;
inline constexpr std::int64_t kDay = 86400;

// Fills in a JSON template: each $ in `pattern` becomes the next value, and each single quote
// becomes a double quote.
inline std::string Fill(std::string_view pattern, std::initializer_list<std::string> values = {}) {
  std::string out;
  const std::string* next = values.begin();
  for (const char c : pattern) {
    PC_CHECK(c != '$' || next != values.end());
    out += c == '$' ? *next++ : std::string(1, c == '\'' ? '"' : c);
  }
  return out;
}

inline std::string Quoted(std::string_view text) {
  return json::ToString(doc::Value::String(text));
}

template <typename T>
std::string Outcome(const base::Result<T>& result) {
  if (result.ok()) return "accepted";
  return (result.error().code == base::ErrorCode::kIo ? "undecided: " : "rejected: ") +
         result.error().message;
}

#define EXPECT_OUTCOME(result, part) \
  EXPECT_PRED_FORMAT2(testing::IsSubstring, part, Outcome(result))

// Returns `bytes` with one random change: a flipped bit, a dropped or inserted byte, or a
// truncation.
inline std::string Damaged(std::string bytes, std::mt19937& random) {
  const std::size_t at = random() % bytes.size();
  switch (random() % 6) {
    case 0:
      return bytes.erase(at, 1);
    case 1:
      return bytes.insert(at, 1, static_cast<char>(random()));
    case 2:
      return bytes.erase(at);
    default:
      bytes[at] = static_cast<char>(bytes[at] ^ (1 << random() % 8));
      return bytes;
  }
}

// Generates a key. `kind` is RSA, ED25519 or the name of an elliptic curve.
inline Key NewKey(const std::string& kind = "P-256") {
  if (kind == "RSA") {
    return {EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", std::size_t{2048}), EVP_PKEY_free};
  }
  return {EVP_PKEY_Q_keygen(nullptr, nullptr, kind == "ED25519" ? "ED25519" : "EC", kind.c_str()),
          EVP_PKEY_free};
}

// Generates an RSA key. It uses as many primes as OpenSSL allows, because smaller primes are found
// much faster.
inline Key NewRsaKey(int bits) {
  const Owned<EVP_PKEY_CTX> context(EVP_PKEY_CTX_new_id(EVP_PKEY_RSA, nullptr), EVP_PKEY_CTX_free);
  EVP_PKEY_keygen_init(context.get());
  EVP_PKEY_CTX_set_rsa_keygen_bits(context.get(), bits);
  EVP_PKEY_CTX_set_rsa_keygen_primes(context.get(), bits < 1024 ? 2 : bits < 4096 ? 3 : 4);
  EVP_PKEY* key = nullptr;
  PC_CHECK(EVP_PKEY_keygen(context.get(), &key) == 1);
  return {key, EVP_PKEY_free};
}

inline std::string DerOf(const Key& key) { return ToDer(key.get(), i2d_PUBKEY); }
inline std::string PemOf(const Key& key) { return WritePem({"PUBLIC KEY", DerOf(key)}); }

inline std::string Sign(const Key& key, std::string_view message, const EVP_MD* hash = EVP_sha256(),
                        RsaPadding padding = RsaPadding::kPkcs1) {
  const Owned<EVP_MD_CTX> context(EVP_MD_CTX_new(), EVP_MD_CTX_free);
  EVP_PKEY_CTX* settings = nullptr;
  if (EVP_PKEY_get_base_id(key.get()) == EVP_PKEY_ED25519) hash = nullptr;
  EVP_DigestSignInit(context.get(), &settings, hash, nullptr, key.get());
  if (padding == RsaPadding::kPss) {
    EVP_PKEY_CTX_set_rsa_padding(settings, RSA_PKCS1_PSS_PADDING);
    EVP_PKEY_CTX_set_rsa_pss_saltlen(settings, RSA_PSS_SALTLEN_DIGEST);
  }
  unsigned char signature[512];
  std::size_t size = sizeof signature;
  PC_CHECK(EVP_DigestSign(context.get(), signature, &size, Octets(message), message.size()) == 1);
  return std::string(View(signature, size));
}

// Creates an X.509 extension. `name` and `value` use the syntax of x509v3_config(5).
inline Owned<X509_EXTENSION> NewExtension(const std::string& name, const std::string& value) {
  X509V3_CTX context = {};
  Owned<X509_EXTENSION> extension(X509V3_EXT_nconf(nullptr, &context, name.c_str(), value.c_str()),
                                  X509_EXTENSION_free);
  PC_CHECK(extension != nullptr);
  return extension;
}

struct Party {
  Key key;
  Certificate certificate;

  std::string der() const { return ToDer(certificate.get(), i2d_X509); }
  std::string pem() const { return WritePem({"CERTIFICATE", der()}); }
};

// Issues a certificate, which is self-signed if `issuer` is null. It is valid for `life` seconds
// before and after kSignedAt.
inline Party Issue(const std::string& name, const Party* issuer, const StringMap& extensions,
                   std::int64_t life = 100 * kDay, const Key& key = NewKey()) {
  static long serial = 0;
  Party party = {key, Certificate(X509_new(), X509_free)};
  if (issuer == nullptr) issuer = &party;
  X509* certificate = party.certificate.get();
  X509_set_version(certificate, X509_VERSION_3);
  ASN1_INTEGER_set(X509_get_serialNumber(certificate), ++serial);
  X509_NAME_add_entry_by_txt(X509_get_subject_name(certificate), "CN", MBSTRING_ASC, Octets(name),
                             -1, -1, 0);
  X509_set_issuer_name(certificate, X509_get_subject_name(issuer->certificate.get()));
  ASN1_TIME_set(X509_getm_notBefore(certificate), kSignedAt - life);
  ASN1_TIME_set(X509_getm_notAfter(certificate), kSignedAt + life);
  X509_set_pubkey(certificate, key.get());
  for (const auto& [id, value] : extensions) {
    X509_add_ext(certificate, NewExtension(id, value).get(), -1);
  }
  PC_CHECK(X509_sign(certificate, issuer->key.get(), EVP_sha256()) > 0);
  return party;
}

inline Party IssueCa(const std::string& name, const Party* issuer = nullptr) {
  return Issue(
      name, issuer,
      {{"basicConstraints", "critical,CA:TRUE"}, {"keyUsage", "critical,keyCertSign,cRLSign"}});
}

inline Party IssueTsa(const Party& issuer, std::int64_t life = 100 * kDay) {
  return Issue("tsa", &issuer, {{"extendedKeyUsage", "critical,timeStamping"}}, life);
}

// Returns an RFC 3161 TimeStampResp for `message`, or only its token if `token_only` is set.
inline std::string Stamp(const Party& tsa, std::string_view message, std::int64_t time,
                         bool token_only = false) {
  // The bytes are a version 1 timestamp request with the message's SHA-256 digest, and with certReq
  // set.
  const std::string request = FromHex("30390201013031300d060960864801650304020105000420") +
                              Digest(message) + FromHex("0101ff");
  const Owned<BIO> input(BIO_new_mem_buf(request.data(), static_cast<int>(request.size())),
                         BIO_vfree);
  const Owned<TS_RESP_CTX> context(TS_RESP_CTX_new(), TS_RESP_CTX_free);
  TS_RESP_CTX_set_signer_cert(context.get(), tsa.certificate.get());
  TS_RESP_CTX_set_signer_key(context.get(), tsa.key.get());
  TS_RESP_CTX_set_def_policy(context.get(), OBJ_nid2obj(NID_any_policy));
  TS_RESP_CTX_set_ess_cert_id_digest(context.get(), EVP_sha256());
  TS_RESP_CTX_add_md(context.get(), EVP_sha256());
  TS_RESP_CTX_set_accuracy(context.get(), 1, 0, 0);
  const auto clock = [](TS_RESP_CTX*, void* data, long* seconds, long* micros) {
    *seconds = *static_cast<std::int64_t*>(data);
    *micros = 0;
    return 1;
  };
  TS_RESP_CTX_set_time_cb(context.get(), clock, &time);
  const Owned<TS_RESP> response(TS_RESP_create_response(context.get(), input.get()), TS_RESP_free);
  PC_CHECK(response && TS_RESP_get_token(response.get()) != nullptr);
  return token_only ? ToDer(TS_RESP_get_token(response.get()), i2d_PKCS7)
                    : ToDer(response.get(), i2d_TS_RESP);
}

// Returns a TSTInfo (the content of a timestamp token) for `message` at kSignedAt. `accuracy` is
// the DER encoding of the accuracy field.
inline std::string TokenInfo(std::string_view message, const std::string& accuracy = "",
                             char version = 1) {
  const std::string policy = FromHex("06022a03");
  const std::string imprint = FromHex("3031300d060960864801650304020105000420") + Digest(message);
  const std::string serial = FromHex("020101");
  const std::string time = FromHex("180f") + "20250615150640Z";
  const std::string fields =
      FromHex("0201") + version + policy + imprint + serial + time + accuracy;
  return FromHex("30") + static_cast<char>(fields.size()) + fields;
}

// Signs `info` as a TimeStampToken. Unlike Stamp, it can make invalid tokens. The flag CMS_CADES
// adds the attribute that identifies the signer's certificate.
inline std::string SignToken(const Party& tsa, std::string_view info, unsigned flags = CMS_CADES,
                             const EVP_MD* hash = EVP_sha256(),
                             int type = NID_id_smime_ct_TSTInfo) {
  flags |= CMS_BINARY | CMS_PARTIAL;
  const Owned<BIO> input(BIO_new_mem_buf(info.data(), static_cast<int>(info.size())), BIO_vfree);
  const Owned<CMS_ContentInfo> token(CMS_sign(nullptr, nullptr, nullptr, nullptr, flags),
                                     CMS_ContentInfo_free);
  CMS_set1_eContentType(token.get(), OBJ_nid2obj(type));
  CMS_add1_signer(token.get(), tsa.certificate.get(), tsa.key.get(), hash, flags);
  PC_CHECK(CMS_final(token.get(), input.get(), nullptr, flags) == 1);
  return ToDer(token.get(), i2d_CMS_ContentInfo);
}

// Returns TUF metadata in which `fields` is signed by each of `signers`, which are pairs of key ID
// and key.
inline std::string SignTuf(const std::string& fields,
                           const std::vector<std::pair<std::string, Key>>& signers) {
  base::Arena arena;
  std::string message;
  if (!AppendCanonicalJson(ParseObject(fields, "", arena).value_or({}), message).ok()) {
    return fields;
  }
  std::string signatures;
  for (const auto& [id, key] : signers) {
    signatures += Fill("${'keyid':'$','sig':'$'}",
                       {signatures.empty() ? "" : ",", id, ToHex(Sign(key, message))});
  }
  return Fill("{'signatures':[$],'signed':$}", {signatures, fields});
}

inline std::string TufKey(const Key& key) {
  if (EVP_PKEY_get_base_id(key.get()) == EVP_PKEY_ED25519) {
    return Fill("{'scheme':'ed25519','keyval':{'public':'$'}}", {ToHex(DerOf(key).substr(12))});
  }
  return Fill("{'scheme':'ecdsa-sha2-nistp256','keyval':{'public':$}}", {Quoted(PemOf(key))});
}

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_SIGNING_FIXTURE_H_
