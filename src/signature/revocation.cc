#include "signature/revocation.h"

#include <openssl/ocsp.h>

#include "signature/decode.h"

namespace portcullis::signature {
namespace {

enum class Revocation : std::uint8_t { kGood, kRevoked };

base::Result<std::string> DownloadStatus(const FetchRequest& request,
                                         const Environment& environment) {
  if (!environment.fetch) return Unavailable("network access is disabled");
  if (!request.url.starts_with("http://") && !request.url.starts_with("https://")) {
    return Unavailable("unsupported URL " + Printable(request.url));
  }
  PC_ASSIGN(FetchResponse response, environment.fetch(request));
  if (response.status != 200) {
    return Unavailable(Printable(request.url) + ": status " + std::to_string(response.status));
  }
  return std::move(response.body);
}

// Returns true if an OCSP response or CRL has not expired. A missing nextUpdate counts as expired,
// because an old answer could otherwise be replayed forever.
bool IsCurrent(const ASN1_TIME* next_update, std::int64_t now) {
  return Seconds(next_update) >= now;
}

// This verification callback lets an expired issuer sign OCSP responses, because a timestamped
// signature outlives its certificates. A delegated responder's certificate must still be current.
int IgnoreExpiredIssuer(int ok, X509_STORE_CTX* context) {
  // The store trusts only the issuer. A delegated responder is untrusted, even if it is a CA.
  const bool is_issuer =
      X509_STORE_CTX_get_error_depth(context) >= X509_STORE_CTX_get_num_untrusted(context);
  return ok == 1 || (X509_STORE_CTX_get_error(context) == X509_V_ERR_CERT_HAS_EXPIRED && is_issuer);
}

base::Result<Revocation> AskOcsp(const std::string& url, const Certificate& certificate,
                                 const Certificate& issuer, const Environment& environment) {
  const Owned<OCSP_CERTID> id(OCSP_cert_to_id(nullptr, certificate.get(), issuer.get()),
                              OCSP_CERTID_free);
  const Owned<OCSP_REQUEST> request(OCSP_REQUEST_new(), OCSP_REQUEST_free);
  if (!id || !request ||
      OCSP_request_add0_id(request.get(), OCSP_CERTID_dup(id.get())) == nullptr) {
    return Unavailable("cannot create an OCSP request");
  }
  PC_ASSIGN(const std::string der,
            DownloadStatus({.url = url,
                            .headers = {{"Content-Type", "application/ocsp-request"}},
                            .body = ToDer(request.get(), i2d_OCSP_REQUEST),
                            .max_bytes = 65536},
                           environment));
  const auto response = FromDer(der, d2i_OCSP_RESPONSE, OCSP_RESPONSE_free);
  if (!response || OCSP_response_status(response.get()) != OCSP_RESPONSE_STATUS_SUCCESSFUL) {
    return Unavailable("the OCSP request was not successful");
  }
  const Owned<OCSP_BASICRESP> basic(OCSP_response_get1_basic(response.get()), OCSP_BASICRESP_free);
  const auto store = StoreOf({issuer}, environment.now);
  X509_STORE_set_verify_cb(store.get(), IgnoreExpiredIssuer);
  if (!basic ||
      OCSP_basic_verify(basic.get(), StackOf({issuer}).get(), store.get(), OCSP_NOEXPLICIT) != 1) {
    return Unavailable("the OCSP response is not signed for the issuer");
  }
  int status = V_OCSP_CERTSTATUS_UNKNOWN;
  ASN1_GENERALIZEDTIME* next_update = nullptr;
  OCSP_resp_find_status(basic.get(), id.get(), &status, nullptr, nullptr, nullptr, &next_update);
  if (status == V_OCSP_CERTSTATUS_REVOKED) return Revocation::kRevoked;
  if (status != V_OCSP_CERTSTATUS_GOOD) {
    return Unavailable("the OCSP responder does not know the certificate");
  }
  if (!IsCurrent(next_update, environment.now)) return Unavailable("the OCSP response has expired");
  return Revocation::kGood;
}

// Returns the URLs in a decoded list of CRL distribution points. Takes ownership of `extension`,
// which may be null.
std::vector<std::string> CrlUrls(void* extension) {
  const Owned<CRL_DIST_POINTS> points(static_cast<CRL_DIST_POINTS*>(extension),
                                      CRL_DIST_POINTS_free);
  std::vector<std::string> urls;
  for (int i = 0; i < sk_DIST_POINT_num(points.get()); ++i) {
    const DIST_POINT_NAME* point = sk_DIST_POINT_value(points.get(), i)->distpoint;
    if (point == nullptr || point->type != 0) continue;
    for (int j = 0; j < sk_GENERAL_NAME_num(point->name.fullname); ++j) {
      const GENERAL_NAME* name = sk_GENERAL_NAME_value(point->name.fullname, j);
      if (name->type == GEN_URI) urls.emplace_back(View(name->d.ia5));
    }
  }
  return urls;
}

base::Result<Owned<X509_CRL>> DownloadCrl(const std::string& url, const Certificate& issuer,
                                          const Environment& environment) {
  PC_ASSIGN(const std::string der,
            DownloadStatus({.url = url, .max_bytes = std::size_t{10} << 20}, environment));
  auto crl = FromDer(der, d2i_X509_CRL, X509_CRL_free);
  if (!crl || X509_CRL_verify(crl.get(), X509_get0_pubkey(issuer.get())) != 1) {
    return Unavailable("the CRL is not signed by the issuer");
  }
  if (!IsCurrent(X509_CRL_get0_nextUpdate(crl.get()), environment.now)) {
    return Unavailable("the CRL has expired");
  }
  return crl;
}

base::Result<Revocation> AskDeltaCrl(const std::string& url, const X509_CRL* full,
                                     const Certificate& certificate, const Certificate& issuer,
                                     const Environment& environment) {
  PC_ASSIGN(const auto delta, DownloadCrl(url, issuer, environment));
  const auto number = [](const X509_CRL* crl, int nid) {
    return Owned<ASN1_INTEGER>(
        static_cast<ASN1_INTEGER*>(X509_CRL_get_ext_d2i(crl, nid, nullptr, nullptr)),
        ASN1_INTEGER_free);
  };
  const auto needed = number(delta.get(), NID_delta_crl);
  const auto present = number(full, NID_crl_number);
  if (!needed || !present || ASN1_INTEGER_cmp(needed.get(), present.get()) > 0) {
    return Unavailable("the delta CRL does not continue the CRL");
  }
  return X509_CRL_get0_by_cert(delta.get(), nullptr, certificate.get()) == 1 ? Revocation::kRevoked
                                                                             : Revocation::kGood;
}

base::Result<Revocation> AskCrl(const std::string& url, const Certificate& certificate,
                                const Certificate& issuer, const Environment& environment) {
  PC_ASSIGN(const auto crl, DownloadCrl(url, issuer, environment));
  // Reject a delta CRL here, because it lacks the earlier revocations. Some versions of OpenSSL
  // would treat it as a complete list.
  if (X509_CRL_get_ext_by_NID(crl.get(), NID_delta_crl, -1) >= 0) {
    return Unavailable("the CRL is only a delta CRL");
  }
  // Let OpenSSL check the CRL's scope and critical extensions. Its time checks are off, because the
  // times have been checked already.
  const Owned<X509_STORE> store(X509_STORE_new(), X509_STORE_free);
  const Owned<X509_STORE_CTX> context(X509_STORE_CTX_new(), X509_STORE_CTX_free);
  PC_CHECK(store && context);
  X509_STORE_add_cert(store.get(), issuer.get());
  X509_STORE_add_crl(store.get(), crl.get());
  X509_STORE_set_flags(
      store.get(), X509_V_FLAG_CRL_CHECK | X509_V_FLAG_PARTIAL_CHAIN | X509_V_FLAG_NO_CHECK_TIME);
  if (X509_STORE_CTX_init(context.get(), store.get(), certificate.get(), nullptr) != 1 ||
      X509_verify_cert(context.get()) != 1) {
    const int error = X509_STORE_CTX_get_error(context.get());
    if (error == X509_V_ERR_CERT_REVOKED) return Revocation::kRevoked;
    return Unavailable(X509_verify_cert_error_string(error));
  }
  auto deltas = CrlUrls(X509_CRL_get_ext_d2i(crl.get(), NID_freshest_crl, nullptr, nullptr));
  if (deltas.empty()) {
    deltas = CrlUrls(X509_get_ext_d2i(certificate.get(), NID_freshest_crl, nullptr, nullptr));
  }
  base::Result<Revocation> status = Revocation::kGood;
  for (const std::string& delta : deltas) {
    status = AskDeltaCrl(delta, crl.get(), certificate, issuer, environment);
    if (status.ok()) break;
  }
  return status;
}

base::Result<Revocation> RevocationOf(const Certificate& certificate, const Certificate& issuer,
                                      const Environment& environment) {
  base::Result<Revocation> status = Revocation::kGood;
  if (X509_get_ext_by_NID(certificate.get(), NID_crl_distribution_points, -1) >= 0) {
    status = Unavailable("no CRL distribution point has a URL");
  }
  const Owned<STACK_OF(OPENSSL_STRING)> responders(X509_get1_ocsp(certificate.get()),
                                                   X509_email_free);
  for (int i = 0; i < sk_OPENSSL_STRING_num(responders.get()); ++i) {
    status =
        AskOcsp(sk_OPENSSL_STRING_value(responders.get(), i), certificate, issuer, environment);
    if (status.ok()) return status;
  }
  for (const std::string& url : CrlUrls(
           X509_get_ext_d2i(certificate.get(), NID_crl_distribution_points, nullptr, nullptr))) {
    status = AskCrl(url, certificate, issuer, environment);
    if (status.ok()) return status;
  }
  return status;
}

}  // namespace

base::Result<void> CheckRevocation(const Certificates& chain, const Environment& environment) {
  base::Result<void> result;
  // Check the chain from the root down, so that no URL from a revoked CA is contacted.
  for (std::size_t i = chain.size(); i-- > 1;) {
    const std::string name = "certificate \"" + SubjectOf(chain[i - 1]) + "\"";
    const auto status = RevocationOf(chain[i - 1], chain[i], environment);
    if (!status.ok()) {
      result = Unavailable("the revocation status of " + name +
                           " is unknown: " + status.error().message);
    } else if (*status == Revocation::kRevoked) {
      return Invalid(name + " is revoked");
    }
  }
  return result;
}

}  // namespace portcullis::signature
