#include "signature/keys.h"

#include <openssl/ec.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>

#include <tuple>
#include <utility>

#include "go/encoding.h"
#include "signature/decode.h"

namespace portcullis::signature {
namespace {

// Returns an OpenSSL context for verifying signatures, or null if OpenSSL refuses this key, hash
// and padding. A new context costs a third of an ECDSA verification, so each thread caches its last
// context. The cached context holds a reference to its key, so no other key can get the same
// address.
EVP_PKEY_CTX* VerifyingContext(EVP_PKEY* key, const EVP_MD* hash, RsaPadding padding) {
  thread_local Owned<EVP_PKEY_CTX> last(nullptr, EVP_PKEY_CTX_free);
  thread_local std::tuple<const EVP_PKEY*, int, RsaPadding> last_use;
  const std::tuple<const EVP_PKEY*, int, RsaPadding> use(key, EVP_MD_get_type(hash), padding);
  if (last && use == last_use) return last.get();
  Owned<EVP_PKEY_CTX> context(EVP_PKEY_CTX_new(key, nullptr), EVP_PKEY_CTX_free);
  if (!context || EVP_PKEY_verify_init(context.get()) != 1) return nullptr;
  if (EVP_PKEY_get_base_id(key) == EVP_PKEY_RSA && padding == RsaPadding::kPss &&
      EVP_PKEY_CTX_set_rsa_padding(context.get(), RSA_PKCS1_PSS_PADDING) != 1) {
    return nullptr;
  }
  if (EVP_PKEY_CTX_set_signature_md(context.get(), hash) != 1) return nullptr;
  last = std::move(context);
  last_use = use;
  return last.get();
}

}  // namespace

base::Result<std::vector<PemBlock>> ReadPem(std::string_view text) {
  std::string lines;
  for (const char c : text) {
    const bool indent =
        (c == ' ' || c == '\t' || c == '\n') && (lines.empty() || lines.back() == '\n');
    if (!indent) lines += c;
  }
  const Owned<BIO> input(BIO_new_mem_buf(lines.data(), static_cast<int>(lines.size())), BIO_vfree);
  std::vector<PemBlock> blocks;
  char* type = nullptr;
  char* header = nullptr;
  unsigned char* der = nullptr;
  long size = 0;
  ERR_clear_error();
  while (input && PEM_read_bio(input.get(), &type, &header, &der, &size) == 1) {
    blocks.push_back({type, std::string(View(der, static_cast<std::size_t>(size)))});
    OPENSSL_free(type);
    OPENSSL_free(header);
    OPENSSL_free(der);
  }
  if (blocks.empty() || ERR_GET_REASON(ERR_peek_last_error()) != PEM_R_NO_START_LINE) {
    return Invalid("PEM decoding failed");
  }
  return blocks;
}

std::string WritePem(const PemBlock& block) {
  constexpr std::size_t kLine = 64;
  const std::string text = go::Base64Encode(block.der);
  std::string pem = "-----BEGIN " + block.type + "-----\n";
  for (std::size_t at = 0; at < text.size(); at += kLine) pem.append(text, at, kLine).append("\n");
  return pem + "-----END " + block.type + "-----\n";
}

const EVP_MD* HashNamed(std::string_view name) {
  if (name == "sha224") return EVP_sha224();
  if (name == "sha256" || name == "SHA2_256") return EVP_sha256();
  if (name == "sha384" || name == "SHA2_384") return EVP_sha384();
  if (name == "sha512" || name == "SHA2_512") return EVP_sha512();
  return nullptr;
}

std::string Digest(std::string_view data, const EVP_MD* hash) {
  unsigned char digest[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  // SHA-256 is fetched once, because with EVP_sha256() OpenSSL looks up the implementation in every
  // call.
  static const EVP_MD* const sha256 = EVP_MD_fetch(nullptr, "SHA256", nullptr);
  if (hash == EVP_sha256() && sha256 != nullptr) hash = sha256;
  PC_CHECK(EVP_Digest(data.data(), data.size(), digest, &size, hash, nullptr) == 1);
  return std::string(View(digest, size));
}

base::Result<void> CheckKeyStrength(const EVP_PKEY* key) {
  const int type = EVP_PKEY_get_base_id(key);
  if (type != EVP_PKEY_EC && type != EVP_PKEY_RSA && type != EVP_PKEY_ED25519) {
    return Invalid("unsupported public key type: use ECDSA, RSA or Ed25519");
  }
  if (EVP_PKEY_get_security_bits(key) < 80) return Invalid("public key is too short");
  return {};
}

base::Result<Key> KeyFromDer(std::string_view der) {
  Key key = FromDer(der, d2i_PUBKEY, EVP_PKEY_free);
  if (!key) {
    key = FromDer(
        der,
        +[](EVP_PKEY** out, const unsigned char** at, long size) {
          return d2i_PublicKey(EVP_PKEY_RSA, out, at, size);
        },
        EVP_PKEY_free);
  }
  if (!key) return Invalid("malformed public key");
  PC_TRY(CheckKeyStrength(key.get()));
  return key;
}

base::Result<std::vector<Key>> KeysFromPem(std::string_view pem) {
  PC_ASSIGN(const auto blocks, ReadPem(pem));
  std::vector<Key> keys;
  for (const PemBlock& block : blocks) {
    if (!block.type.ends_with("PUBLIC KEY")) {
      return Invalid("expected a PUBLIC KEY, found " + Printable(block.type));
    }
    PC_ASSIGN(keys.emplace_back(), KeyFromDer(block.der));
  }
  return keys;
}

const EVP_MD* DefaultHash(const EVP_PKEY* key) {
  const int bits = EVP_PKEY_get_base_id(key) == EVP_PKEY_EC ? EVP_PKEY_get_bits(key) : 0;
  if (bits == 521) return EVP_sha512();
  if (bits == 384) return EVP_sha384();
  return EVP_sha256();
}

bool SignsMessage(EVP_PKEY* key, const EVP_MD* hash, std::string_view message,
                  std::string_view signature, RsaPadding padding) {
  if (EVP_PKEY_get_base_id(key) != EVP_PKEY_ED25519) {
    return SignsDigest(key, hash, Digest(message, hash), signature, padding);
  }
  const Owned<EVP_MD_CTX> context(EVP_MD_CTX_new(), EVP_MD_CTX_free);
  return context && EVP_DigestVerifyInit(context.get(), nullptr, nullptr, nullptr, key) == 1 &&
         EVP_DigestVerify(context.get(), Octets(signature), signature.size(), Octets(message),
                          message.size()) == 1;
}

bool SignsDigest(EVP_PKEY* key, const EVP_MD* hash, std::string_view digest,
                 std::string_view signature, RsaPadding padding) {
  const int type = EVP_PKEY_get_base_id(key);
  if ((type != EVP_PKEY_EC && type != EVP_PKEY_RSA) || hash == nullptr) return false;
  EVP_PKEY_CTX* context = VerifyingContext(key, hash, padding);
  return context != nullptr && EVP_PKEY_verify(context, Octets(signature), signature.size(),
                                               Octets(digest), digest.size()) == 1;
}

std::string EcdsaToDer(const EVP_PKEY* key, std::string_view signature) {
  const int width = (EVP_PKEY_get_bits(key) + 7) / 8;
  const Owned<ECDSA_SIG> pair(ECDSA_SIG_new(), ECDSA_SIG_free);
  if (!pair || signature.size() != 2 * static_cast<std::size_t>(width) ||
      ECDSA_SIG_set0(pair.get(), BN_bin2bn(Octets(signature), width, nullptr),
                     BN_bin2bn(Octets(signature) + width, width, nullptr)) != 1) {
    return {};
  }
  return ToDer(pair.get(), i2d_ECDSA_SIG);
}

}  // namespace portcullis::signature
