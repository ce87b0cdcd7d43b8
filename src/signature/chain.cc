#include "signature/chain.h"

#include <ctime>

#include "signature/decode.h"

namespace portcullis::signature {
namespace {

// This verification callback accepts a certificate in the very second of its notAfter. RFC 5280
// includes that second in the validity period, but OpenSSL 3.0 does not.
int AcceptLastSecond(int ok, X509_STORE_CTX* context) {
  if (ok == 1 || X509_STORE_CTX_get_error(context) != X509_V_ERR_CERT_HAS_EXPIRED) return ok;
  return Seconds(X509_get0_notAfter(X509_STORE_CTX_get_current_cert(context))) ==
         X509_VERIFY_PARAM_get_time(X509_STORE_CTX_get0_param(context));
}

std::string ChainErrorText(int error) {
  switch (error) {
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
      return "certificate signed by unknown authority";
    default:
      return X509_verify_cert_error_string(error);
  }
}

}  // namespace

base::Result<Certificate> CertificateFromDer(std::string_view der) {
  Certificate certificate = FromDer(der, d2i_X509, X509_free);
  // Reading the flags also fills OpenSSL's extension cache before threads share the certificate.
  if (!certificate || X509_get0_pubkey(certificate.get()) == nullptr ||
      (X509_get_extension_flags(certificate.get()) & EXFLAG_INVALID) != 0) {
    return Invalid("x509: malformed certificate");
  }
  return certificate;
}

base::Result<Certificates> CertificatesFromPem(std::string_view pem, std::size_t limit) {
  PC_ASSIGN(const auto blocks, ReadPem(pem));
  if (blocks.size() > limit) return Invalid("too many certificates");
  Certificates certificates;
  for (const PemBlock& block : blocks) {
    if (block.type != "CERTIFICATE") {
      return Invalid("expected a CERTIFICATE, found " + Printable(block.type));
    }
    PC_ASSIGN(certificates.emplace_back(), CertificateFromDer(block.der));
  }
  return certificates;
}

bool SameCertificate(const Certificate& a, const Certificate& b) {
  return X509_cmp(a.get(), b.get()) == 0;
}

bool IsCa(const Certificate& certificate) {
  return (X509_get_extension_flags(certificate.get()) & EXFLAG_CA) != 0;
}

bool IsSelfSigned(const Certificate& certificate) {
  return X509_self_signed(certificate.get(), 1) == 1;
}

bool HasCriticalExtension(const Certificate& certificate, int nid) {
  const int at = X509_get_ext_by_NID(certificate.get(), nid, -1);
  return at >= 0 && X509_EXTENSION_get_critical(X509_get_ext(certificate.get(), at)) == 1;
}

std::string SubjectOf(const Certificate& certificate) {
  char text[256] = {};
  X509_NAME_oneline(X509_get_subject_name(certificate.get()), text, sizeof text);
  return text;
}

std::optional<std::int64_t> Seconds(const ASN1_TIME* time) {
  std::tm parts = {};
  if (time == nullptr || ASN1_TIME_to_tm(time, &parts) != 1) return std::nullopt;
  return timegm(&parts);
}

base::Result<void> CheckValidAt(const Certificate& certificate, std::int64_t time) {
  const auto start = Seconds(X509_get0_notBefore(certificate.get()));
  const auto end = Seconds(X509_get0_notAfter(certificate.get()));
  if (!start || !end) return Invalid("x509: malformed validity period");
  if (*end < time) {
    return Invalid("certificate expired before observed time: " + TimeText(*end) + " is before " +
                   TimeText(time));
  }
  if (time < *start) {
    return Invalid("certificate was issued after observed time: " + TimeText(*start) +
                   " is after " + TimeText(time));
  }
  return {};
}

Owned<STACK_OF(X509)> StackOf(const Certificates& certificates) {
  Owned<STACK_OF(X509)> stack(sk_X509_new_null(), [](STACK_OF(X509) * s) { sk_X509_free(s); });
  for (const Certificate& certificate : certificates) sk_X509_push(stack.get(), certificate.get());
  return stack;
}

Owned<X509_STORE> StoreOf(const Certificates& anchors, std::int64_t time) {
  Owned<X509_STORE> store(X509_STORE_new(), X509_STORE_free);
  PC_CHECK(store != nullptr);
  for (const Certificate& anchor : anchors) X509_STORE_add_cert(store.get(), anchor.get());
  X509_VERIFY_PARAM* parameters = X509_STORE_get0_param(store.get());
  X509_VERIFY_PARAM_set_flags(parameters, X509_V_FLAG_PARTIAL_CHAIN);
  X509_VERIFY_PARAM_set_time(parameters, time);
  X509_VERIFY_PARAM_set_auth_level(parameters, 1);  // no MD5 or SHA-1
  X509_STORE_set_verify_cb(store.get(), AcceptLastSecond);
  return store;
}

Certificates Share(const STACK_OF(X509) * stack) {
  Certificates certificates;
  for (int i = 0; i < sk_X509_num(stack); ++i) {
    X509* certificate = sk_X509_value(stack, i);
    X509_up_ref(certificate);
    certificates.emplace_back(certificate, X509_free);
  }
  return certificates;
}

base::Result<Certificates> VerifyChain(const Certificate& leaf, Certificates untrusted,
                                       const Authority& authority, std::int64_t time,
                                       std::uint32_t usage) {
  untrusted.insert(untrusted.begin(), authority.intermediates.begin(),
                   authority.intermediates.end());
  const auto store = StoreOf(authority.anchors, time);
  const auto candidates = StackOf(untrusted);
  const Owned<X509_STORE_CTX> context(X509_STORE_CTX_new(), X509_STORE_CTX_free);
  PC_CHECK(context != nullptr);
  if (X509_STORE_CTX_init(context.get(), store.get(), leaf.get(), candidates.get()) != 1 ||
      X509_verify_cert(context.get()) != 1) {
    return Invalid("x509: " + ChainErrorText(X509_STORE_CTX_get_error(context.get())));
  }
  if (!authority.period.Contains(time)) {
    return Invalid("the authority was not trusted at " + TimeText(time));
  }
  Certificates chain = Share(X509_STORE_CTX_get0_chain(context.get()));
  for (const Certificate& certificate : chain) {
    if (usage != 0 &&
        (X509_get_extended_key_usage(certificate.get()) & (usage | XKU_ANYEKU)) == 0) {
      return Invalid("x509: certificate specifies an incompatible key usage");
    }
  }
  return chain;
}

}  // namespace portcullis::signature
