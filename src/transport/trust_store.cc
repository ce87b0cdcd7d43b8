#include "transport/trust_store.h"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <cstdlib>
#include <filesystem>
#include <utility>

#include "base/small_file.h"
#include "transport/tls.h"

namespace portcullis::transport {
namespace {

// Returns true if the directory has certificates named by their hash, as `openssl rehash` makes
// them.
bool IsHashedDirectory(const char* path) {
  std::error_code error;
  for (std::filesystem::directory_iterator file(path, error), end; file != end;
       file.increment(error)) {
    if (file->path().extension() == ".0") return true;
  }
  return false;
}

}  // namespace

base::Result<std::shared_ptr<TrustStore>> TrustStore::Create(
    const std::vector<std::string>& files) {
  InitializeTls();
  auto out = std::make_shared<TrustStore>();
  out->files_ = files;
  PC_TRY(out->LoadFiles());
  return out;
}

std::string TrustStore::FileVersions() const {
  const char* bundle = std::getenv("SSL_CERT_FILE");
  std::string out = base::FileVersion(bundle == nullptr ? "" : bundle);
  for (const std::string& file : files_) out.append(",").append(base::FileVersion(file));
  return out;
}

base::Result<void> TrustStore::LoadFiles() {
  std::string versions = FileVersions();
  std::shared_ptr<X509_STORE> store(X509_STORE_new(), X509_STORE_free);
  X509_STORE_set_flags(store.get(), X509_V_FLAG_PARTIAL_CHAIN);
  for (const std::string& file : files_) {
    if (X509_STORE_load_file(store.get(), file.c_str()) == 1) continue;
    ERR_clear_error();
    return base::Error(base::ErrorCode::kInvalid, file + ": cannot read PEM certificates");
  }
  versions_ = std::move(versions);
  store_ = std::move(store);
  has_system_cas_ = false;
  return {};
}

void TrustStore::AddSystemCas() {
  X509_STORE* store = store_.get();
  if (const char* file = std::getenv("SSL_CERT_FILE")) X509_STORE_load_file(store, file);
  if (const char* directory = std::getenv("SSL_CERT_DIR")) X509_STORE_load_path(store, directory);
  // A hashed directory is preferred, because OpenSSL reads it on demand, but reads a bundle all at
  // once.
  if (IsHashedDirectory("/etc/ssl/certs")) {
    X509_STORE_load_path(store, "/etc/ssl/certs");
  } else {
    for (const char* bundle : {"/etc/ssl/certs/ca-certificates.crt",
                               "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/cert.pem"}) {
      if (X509_STORE_load_file(store, bundle) == 1) break;
    }
  }
  ERR_clear_error();
}

bool TrustStore::Install(void* ssl_context) {
  const std::lock_guard lock(mutex_);
  // If a file cannot be read, for example because it is half written, the previous CAs stay in use.
  if (FileVersions() != versions_) static_cast<void>(LoadFiles());
  if (!std::exchange(has_system_cas_, true)) AddSystemCas();
  // Turn off this mode, which libcurl sets, because it allocates and frees 16 KiB for every TLS
  // record.
  SSL_CTX_clear_mode(static_cast<SSL_CTX*>(ssl_context), SSL_MODE_RELEASE_BUFFERS);
  return SSL_CTX_set1_verify_cert_store(static_cast<SSL_CTX*>(ssl_context), store_.get()) == 1;
}

}  // namespace portcullis::transport
