#ifndef PORTCULLIS_TRANSPORT_TRUST_STORE_H_
#define PORTCULLIS_TRANSPORT_TRUST_STORE_H_

// The CAs that outgoing connections trust. Parsing a CA bundle costs far more than a handshake, so
// connections share one store. Thread-safe.

#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "base/error.h"

struct x509_store_st;

namespace portcullis::transport {

class TrustStore {
 public:
  // The system's CAs, those of SSL_CERT_FILE and SSL_CERT_DIR, and those in the PEM `files`.
  static base::Result<std::shared_ptr<TrustStore>> Create(const std::vector<std::string>& files);

  // Makes an OpenSSL SSL_CTX verify servers against this store.
  bool Install(void* ssl_context);

 private:
  void AddSystemCas();

  std::shared_ptr<x509_store_st> store_;
  std::once_flag has_system_cas_;
};

}  // namespace portcullis::transport

#endif  // PORTCULLIS_TRANSPORT_TRUST_STORE_H_
