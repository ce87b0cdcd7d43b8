#include "transport/trust_store.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <set>
#include <utility>

#include "base/small_file.h"
#include "base/strings.h"
#include "functions/certificate.h"
#include "functions/der.h"
#include "transport/tls.h"

namespace portcullis::transport {
namespace {

namespace fs = std::filesystem;

// Returns the value of an environment variable. As in Go, an empty value counts as unset.
std::string Setting(const char* name, const char* otherwise = "") {
  const char* value = std::getenv(name);
  return value == nullptr || *value == 0 ? otherwise : value;
}

// Returns the path of the distribution's bundle of CAs, or "" if there is none.
std::string DefaultBundle() {
  for (const char* path :
       {"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt",
        "/etc/ssl/ca-bundle.pem", "/etc/pki/tls/cacert.pem",
        "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "/etc/ssl/cert.pem"}) {
    if (::access(path, R_OK) == 0) return path;
  }
  return "";
}

// Returns the files that may hold the system's CAs.
std::set<fs::path> SystemCaFiles() {
  std::set<fs::path> files = {Setting("SSL_CERT_FILE", DefaultBundle().c_str())};
  const std::string directories = Setting("SSL_CERT_DIR", "/etc/ssl/certs:/etc/pki/tls/certs");
  for (const std::string_view directory : base::SplitNonEmpty(directories, ':')) {
    std::error_code error;
    for (fs::directory_iterator file(directory, error), end; !error && file != end;
         file.increment(error)) {
      if (std::error_code ignored; file->is_regular_file(ignored)) files.insert(file->path());
    }
  }
  return files;
}

}  // namespace

std::string SystemCasAsPem() {
  std::string out;
  std::set<std::string> seen;
  for (const fs::path& file : SystemCaFiles()) {
    const std::string text = base::ReadSmallFile(file).value_or("");
    std::string_view rest = text;
    while (const auto block = functions::DecodePem(rest, &rest)) {
      // Like Go, skip what is not a valid certificate. libcurl would refuse the whole text.
      if (block->type != "CERTIFICATE" || !seen.insert(block->bytes).second ||
          !functions::ParseCertificate(block->bytes).ok()) {
        continue;
      }
      const std::size_t end = text.size() - rest.size();
      const std::size_t begin = text.rfind("-----BEGIN ", end - 1);
      out.append(text, begin, end - begin);
      if (!out.ends_with('\n')) out += '\n';
    }
  }
  return out;
}

base::Result<std::shared_ptr<TrustStore>> TrustStore::Create(
    const std::vector<std::string>& files) {
  InitializeTls();
  auto out = std::make_shared<TrustStore>();
  out->files_ = files;
  PC_TRY(out->LoadFiles());
  return out;
}

std::string TrustStore::FileVersions() const {
  std::string out = base::FileVersion(Setting("SSL_CERT_FILE"));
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
  const std::string text = SystemCasAsPem();
  for (std::string_view rest = text; const auto block = functions::DecodePem(rest, &rest);) {
    const auto* bytes = reinterpret_cast<const unsigned char*>(block->bytes.data());
    const std::unique_ptr<X509, decltype(&X509_free)> certificate(
        d2i_X509(nullptr, &bytes, std::ssize(block->bytes)), X509_free);
    if (certificate != nullptr) X509_STORE_add_cert(store_.get(), certificate.get());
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
