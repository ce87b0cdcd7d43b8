#include "signature/sct.h"

#include <openssl/ct.h>

#include "signature/decode.h"

namespace portcullis::signature {
namespace {

std::string_view SctField(const SCT* sct, std::size_t (*get)(const SCT*, unsigned char**)) {
  unsigned char* bytes = nullptr;
  const std::size_t size = get(sct, &bytes);
  return View(bytes, size);
}

// Builds the bytes that an SCT signs (RFC 6962, section 3.2). OpenSSL's SCT_validate would do this,
// but it can load its logs only from a file.
base::Result<std::string> SignedPrecertificate(const SCT* sct, const X509* leaf,
                                               const X509* issuer) {
  const Owned<X509> copy(X509_dup(leaf), X509_free);
  if (!copy) return Invalid("x509: malformed certificate");
  X509_EXTENSION_free(
      X509_delete_ext(copy.get(), X509_get_ext_by_NID(copy.get(), NID_ct_precert_scts, -1)));
  const std::string tbs = ToDer(copy.get(), i2d_re_X509_tbs);
  const std::string_view extensions = SctField(sct, SCT_get0_extensions);
  // The two zero bytes mean version 1 and the signature type certificate_timestamp.
  std::string out(2, '\0');
  AppendBigEndian(out, SCT_get_timestamp(sct), 8);
  AppendBigEndian(out, CT_LOG_ENTRY_TYPE_PRECERT, 2);
  out += Digest(ToDer(X509_get_X509_PUBKEY(issuer), i2d_X509_PUBKEY));
  AppendBigEndian(out, tbs.size(), 3);
  out += tbs;
  AppendBigEndian(out, extensions.size(), 2);
  return out.append(extensions);
}

}  // namespace

base::Result<void> VerifySct(const Certificates& chain, std::span<const Log> logs) {
  if (chain.size() < 2) {
    return Invalid("an SCT cannot be verified without the issuer's certificate");
  }
  const Owned<STACK_OF(SCT)> list(static_cast<STACK_OF(SCT)*>(X509_get_ext_d2i(
                                      chain[0].get(), NID_ct_precert_scts, nullptr, nullptr)),
                                  SCT_LIST_free);
  std::string problem = "ctfe public key not found for payload";
  for (int i = 0; i < sk_SCT_num(list.get()); ++i) {
    const SCT* sct = sk_SCT_value(list.get(), i);
    if (SCT_get_version(sct) != SCT_VERSION_V1) continue;
    const auto time = static_cast<std::int64_t>(SCT_get_timestamp(sct) / 1000);
    for (const Log& log : logs) {
      if (log.id != SctField(sct, SCT_get0_log_id)) continue;
      PC_ASSIGN(const std::string message,
                SignedPrecertificate(sct, chain[0].get(), chain[1].get()));
      if (!log.period.Contains(time)) {
        problem = "the certificate transparency log was not trusted at " + TimeText(time);
      } else if (log.Signed(message, SctField(sct, SCT_get0_signature))) {
        return {};
      } else {
        problem = "error verifying embedded SCT: invalid signature";
      }
    }
  }
  return Invalid(problem);
}

}  // namespace portcullis::signature
