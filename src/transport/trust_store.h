#ifndef PORTCULLIS_TRANSPORT_TRUST_STORE_H_
#define PORTCULLIS_TRANSPORT_TRUST_STORE_H_

// Holds the CAs that outgoing connections trust. Parsing a CA bundle costs far more than a
// handshake, so connections share one store, which is rebuilt when one of its files changes. The
// class is thread-safe.
//
// The system's CAs are found as Go finds them, in one bundle and in the files of some directories.
// SSL_CERT_FILE replaces the default bundle, and SSL_CERT_DIR replaces the default directories.

#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "base/error.h"

struct x509_store_st;

namespace portcullis::transport {

// Returns the system's CAs as PEM text, each of them once, or "" if there is none.
std::string SystemCasAsPem();

class TrustStore {
 public:
  // Creates a store with the system's CAs and those in the PEM `files`.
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
