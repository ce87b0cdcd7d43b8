#include "signature/timestamp.h"

#include <openssl/cms.h>
#include <openssl/ess.h>
#include <openssl/ts.h>

#include <algorithm>

#include "signature/decode.h"

namespace portcullis::signature {
namespace {

// Parses a timestamp response or token as CMS. OpenSSL's TS_RESP is not used, because it reads the
// token as PKCS #7, which lacks RSA-PSS and key identifiers.
base::Result<Owned<CMS_ContentInfo>> ReadToken(std::string_view der) {
  const auto parts = FromDer(
      der, d2i_ASN1_SEQUENCE_ANY,
      +[](ASN1_SEQUENCE_ANY* s) { sk_ASN1_TYPE_pop_free(s, ASN1_TYPE_free); });
  if (!parts || sk_ASN1_TYPE_num(parts.get()) != 2) return Invalid("malformed timestamp");
  const ASN1_TYPE* first = sk_ASN1_TYPE_value(parts.get(), 0);
  const ASN1_TYPE* second = sk_ASN1_TYPE_value(parts.get(), 1);
  if (first->type == V_ASN1_SEQUENCE && second->type == V_ASN1_SEQUENCE) {
    const auto info = FromDer(View(first->value.sequence), d2i_TS_STATUS_INFO, TS_STATUS_INFO_free);
    const long status = info ? ASN1_INTEGER_get(TS_STATUS_INFO_get0_status(info.get())) : -1;
    if (status != TS_STATUS_GRANTED && status != TS_STATUS_GRANTED_WITH_MODS) {
      return Invalid("the timestamp was not granted");
    }
    der = View(second->value.sequence);
  }
  auto token = FromDer(der, d2i_CMS_ContentInfo, CMS_ContentInfo_free);
  if (!token || OBJ_obj2nid(CMS_get0_type(token.get())) != NID_pkcs7_signed ||
      OBJ_obj2nid(CMS_get0_eContentType(token.get())) != NID_id_smime_ct_TSTInfo ||
      sk_CMS_SignerInfo_num(CMS_get0_SignerInfos(token.get())) != 1) {
    return Invalid("malformed timestamp token");
  }
  return token;
}

const EVP_MD* HashOf(const X509_ALGOR* algorithm) {
  const char* name = OBJ_nid2ln(OBJ_obj2nid(algorithm->algorithm));
  return name == nullptr ? nullptr : HashNamed(name);
}

base::Result<Timestamp> ReadTokenInfo(CMS_ContentInfo* token, std::string_view message) {
  ASN1_OCTET_STRING** content = CMS_get0_content(token);
  if (content == nullptr || *content == nullptr) return Invalid("the timestamp has no content");
  const auto info = FromDer(View(*content), d2i_TS_TST_INFO, TS_TST_INFO_free);
  const auto time = info ? Seconds(TS_TST_INFO_get_time(info.get())) : std::nullopt;
  if (!time || TS_TST_INFO_get_version(info.get()) != 1) return Invalid("malformed TSTInfo");
  TS_MSG_IMPRINT* imprint = TS_TST_INFO_get_msg_imprint(info.get());
  const EVP_MD* hash = HashOf(TS_MSG_IMPRINT_get_algo(imprint));
  if (hash == nullptr || View(TS_MSG_IMPRINT_get_msg(imprint)) != Digest(message, hash)) {
    return Invalid("the timestamp is not for this signature");
  }
  Timestamp timestamp;
  timestamp.time = *time;
  if (const TS_ACCURACY* accuracy = TS_TST_INFO_get_accuracy(info.get())) {
    timestamp.accuracy_seconds =
        std::clamp<long>(ASN1_INTEGER_get(TS_ACCURACY_get_seconds(accuracy)), 0, INT32_MAX);
    if (TS_ACCURACY_get_millis(accuracy) != nullptr ||
        TS_ACCURACY_get_micros(accuracy) != nullptr) {
      ++timestamp.accuracy_seconds;
    }
  }
  return timestamp;
}

// Returns the value of a signed attribute. Returns null unless the attribute occurs once and has
// exactly one value, of the ASN.1 type `type`.
template <typename T>
const T* SignedAttribute(const CMS_SignerInfo* signer, int nid, int type) {
  constexpr int kExactlyOne = -3;
  return static_cast<const T*>(
      CMS_signed_get0_data_by_OBJ(signer, OBJ_nid2obj(nid), kExactlyOne, type));
}

bool NamesSigner(const CMS_SignerInfo* signer, const Certificates& chain) {
  const auto* der =
      SignedAttribute<ASN1_STRING>(signer, NID_id_smime_aa_signingCertificateV2, V_ASN1_SEQUENCE);
  if (der == nullptr) return false;
  const auto names = FromDer(View(der), d2i_ESS_SIGNING_CERT_V2, ESS_SIGNING_CERT_V2_free);
  return OSSL_ESS_check_signing_certs(nullptr, names.get(), StackOf(chain).get(), 1) == 1;
}

base::Result<Certificates> VerifyTokenSigner(CMS_ContentInfo* token, CMS_SignerInfo* signer,
                                             const Authority& authority, std::int64_t time) {
  const Owned<STACK_OF(X509)> stack(CMS_get1_certs(token),
                                    [](STACK_OF(X509) * s) { sk_X509_pop_free(s, X509_free); });
  const Certificates embedded = Share(stack.get());
  for (const Certificate& leaf : authority.signer ? Certificates{authority.signer} : embedded) {
    if (CMS_SignerInfo_cert_cmp(signer, leaf.get()) != 0) continue;
    const auto is_leaf = [&](const Certificate& other) { return SameCertificate(other, leaf); };
    if (!embedded.empty() && std::ranges::none_of(embedded, is_leaf)) {
      return Invalid("certificate embedded in the TSR does not match the provided TSA certificate");
    }
    PC_ASSIGN(Certificates chain, VerifyChain(leaf, embedded, authority, time, XKU_TIMESTAMP));
    if (X509_get_extended_key_usage(leaf.get()) != XKU_TIMESTAMP ||
        !HasCriticalExtension(leaf, NID_ext_key_usage)) {
      return Invalid("the TSA certificate is not restricted to timestamping");
    }
    CMS_SignerInfo_set1_signer_cert(signer, leaf.get());
    if (CMS_verify(token, nullptr, nullptr, nullptr, nullptr,
                   CMS_BINARY | CMS_NOINTERN | CMS_NO_SIGNER_CERT_VERIFY) != 1) {
      return Invalid("invalid timestamp signature");
    }
    return chain;
  }
  return Invalid("the timestamp is not from a trusted timestamp authority");
}

}  // namespace

base::Result<Timestamp> VerifyTimestamp(std::string_view der, std::string_view message,
                                        std::span<const Authority> authorities) {
  constexpr std::size_t kLongestToken = 32768;
  if (der.size() > kLongestToken) return Invalid("the timestamp is too large");
  PC_ASSIGN(const auto token, ReadToken(der));
  PC_ASSIGN(Timestamp timestamp, ReadTokenInfo(token.get(), message));
  CMS_SignerInfo* signer = sk_CMS_SignerInfo_value(CMS_get0_SignerInfos(token.get()), 0);
  X509_ALGOR* hash = nullptr;
  CMS_SignerInfo_get0_algs(signer, nullptr, nullptr, &hash, nullptr);
  if (HashOf(hash) == nullptr) return Invalid("the timestamp is not signed with SHA-2");
  if (OBJ_obj2nid(SignedAttribute<ASN1_OBJECT>(signer, NID_pkcs9_contentType, V_ASN1_OBJECT)) !=
      NID_id_smime_ct_TSTInfo) {
    return Invalid("the signed content is not a timestamp");
  }
  base::Result<Certificates> chain = Invalid("no timestamp authority is trusted");
  for (const Authority& authority : authorities) {
    chain = VerifyTokenSigner(token.get(), signer, authority, timestamp.time);
    if (chain.ok()) break;
  }
  PC_ASSIGN(timestamp.chain, std::move(chain));
  timestamp.names_signer = NamesSigner(signer, timestamp.chain);
  return timestamp;
}

}  // namespace portcullis::signature
