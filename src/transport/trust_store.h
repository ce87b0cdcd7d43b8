#ifndef PORTCULLIS_TRANSPORT_TRUST_STORE_H_
#define PORTCULLIS_TRANSPORT_TRUST_STORE_H_

// Holds the CAs that outgoing connections trust. Parsing a CA bundle costs far more than a
// handshake, so connections share one store, which is rebuilt when one of its files changes. The
// class is thread-safe.

#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "base/error.h"

struct x509_store_st;

namespace portcullis::transport {

class TrustStore {
 public:
  // Creates a store with the system's CAs, those of SSL_CERT_FILE and SSL_CERT_DIR, and those in
  // the PEM `files`.
  static base::Result<std::shared_ptr<TrustStore>> Create(const std::vector<std::string>& files);

  // Makes an OpenSSL SSL_CTX verify servers against this store.
  bool Install(void* ssl_context);

 private:
  void AddSystemCas();
  // Returns a text that changes when one of `files_` or SSL_CERT_FILE is written or replaced.
  std::string FileVersions() const;
  // Replaces the store by one with the CAs of `files_`, unless one of them cannot be read.
  base::Result<void> LoadFiles();

  std::vector<std::string> files_;
  std::mutex mutex_;  // guards all fields below
  std::string versions_;
  std::shared_ptr<x509_store_st> store_;
  bool has_system_cas_ = false;
};

}  // namespace portcullis::transport

#endif  // PORTCULLIS_TRANSPORT_TRUST_STORE_H_
