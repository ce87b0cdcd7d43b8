#include "transport/trust_store.h"

#include <gtest/gtest.h>
#include <openssl/ec.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <string>

namespace portcullis::transport {
namespace {

namespace fs = std::filesystem;

std::shared_ptr<X509> ReadCertificate(const std::string& pem) {
  const std::shared_ptr<BIO> in(BIO_new_mem_buf(pem.c_str(), -1), BIO_free);
  return {PEM_read_bio_X509(in.get(), nullptr, nullptr, nullptr), X509_free};
}

// Returns a self-signed certificate as PEM text. OpenSSL finds a CA by its name, so each needs its
// own.
std::string MakeCa(const std::string& name) {
  const std::shared_ptr<EVP_PKEY> key(EVP_EC_gen("P-256"), EVP_PKEY_free);
  const std::shared_ptr<X509> made(X509_new(), X509_free);
  X509_NAME* subject = X509_get_subject_name(made.get());
  X509_NAME_add_entry_by_txt(subject, "CN", MBSTRING_ASC,
                             reinterpret_cast<const unsigned char*>(name.c_str()), -1, -1, 0);
  X509_set_issuer_name(made.get(), subject);
  X509_gmtime_adj(X509_getm_notBefore(made.get()), -3600);
  X509_gmtime_adj(X509_getm_notAfter(made.get()), 3600);
  X509_set_pubkey(made.get(), key.get());
  X509_sign(made.get(), key.get(), EVP_sha256());
  const std::shared_ptr<BIO> out(BIO_new(BIO_s_mem()), BIO_free);
  PEM_write_bio_X509(out.get(), made.get());
  std::string pem(BIO_ctrl_pending(out.get()), '\0');
  BIO_read(out.get(), pem.data(), static_cast<int>(pem.size()));
  return pem;
}

class SystemCasTest : public testing::Test {
 protected:
  void SetUp() override {
    std::string path = testing::TempDir() + "cas-XXXXXX";
    ASSERT_NE(::mkdtemp(path.data()), nullptr);
    root_ = path;
    for (const char* name : {"SSL_CERT_FILE", "SSL_CERT_DIR"}) {
      const char* value = std::getenv(name);
      saved_[name] = value == nullptr ? std::nullopt : std::optional<std::string>(value);
    }
  }

  void TearDown() override {
    for (const auto& [name, value] : saved_) {
      ::unsetenv(name.c_str());
      if (value) ::setenv(name.c_str(), value->c_str(), 1);
    }
    fs::remove_all(root_);
  }

  static void Choose(const std::string& file, const std::string& directories) {
    ::setenv("SSL_CERT_FILE", file.c_str(), 1);
    ::setenv("SSL_CERT_DIR", directories.c_str(), 1);
  }

  // Writes a new CA to the path below `root_`, and returns its PEM text.
  std::string WriteCa(const fs::path& path) const {
    std::string pem = MakeCa(path.stem());
    fs::create_directories((root_ / path).parent_path());
    std::ofstream(root_ / path) << pem;
    return pem;
  }

  // Checks that the store and the PEM text agree on whether the CA is trusted.
  static void ExpectTrust(const std::string& pem, bool is_trusted) {
    EXPECT_EQ(SystemCasAsPem().find(pem) != std::string::npos, is_trusted);
    const std::shared_ptr<SSL_CTX> tls(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
    ASSERT_TRUE(TrustStore::Create({}).value()->Install(tls.get()));
    X509_STORE* store = nullptr;
    SSL_CTX_get0_verify_cert_store(tls.get(), &store);
    const std::shared_ptr<X509> certificate = ReadCertificate(pem);
    const std::shared_ptr<X509_STORE_CTX> check(X509_STORE_CTX_new(), X509_STORE_CTX_free);
    X509_STORE_CTX_init(check.get(), store, certificate.get(), nullptr);
    EXPECT_EQ(X509_verify_cert(check.get()) == 1, is_trusted);
  }

  fs::path root_;
  std::map<std::string, std::optional<std::string>> saved_;
};

TEST_F(SystemCasTest, TheFileAndEveryDirectoryCount) {
  const std::string trusted[] = {WriteCa("bundle.pem"), WriteCa("a/one.crt"), WriteCa("b/two")};
  const std::string nested = WriteCa("a/below/three.pem");
  std::ofstream(root_ / "a/broken.pem")
      << "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
  fs::copy_file(root_ / "bundle.pem", root_ / "b/again.pem");
  Choose(root_ / "bundle.pem", (root_ / "a").string() + "::/missing:" + (root_ / "b").string());
  for (const std::string& pem : trusted) ExpectTrust(pem, true);
  ExpectTrust(nested, false);
  EXPECT_EQ(SystemCasAsPem(), trusted[1] + trusted[0] + trusted[2]);
}

TEST_F(SystemCasTest, AHashedDirectoryKeepsItsOtherFiles) {
  const std::string linked = WriteCa("linked.pem");
  const std::string plain = WriteCa("hashed/plain.pem");
  char name[16];
  std::snprintf(name, sizeof name, "%08lx.0",
                X509_subject_name_hash(ReadCertificate(linked).get()));
  fs::create_symlink(root_ / "linked.pem", root_ / "hashed" / name);
  Choose(root_ / "missing", root_ / "hashed");
  ExpectTrust(linked, true);
  ExpectTrust(plain, true);
}

TEST_F(SystemCasTest, EachVariableReplacesOnlyItsOwnDefault) {
  const std::string own = WriteCa("own.pem");
  Choose(root_ / "missing", "/etc/ssl/certs:/etc/pki/tls/certs");
  const std::string of_directories = SystemCasAsPem();
  Choose(root_ / "own.pem", "");
  EXPECT_EQ(SystemCasAsPem().size(), of_directories.size() + own.size());
  ExpectTrust(own, true);
  if (!of_directories.empty()) {
    Choose(root_ / "own.pem", root_ / "missing");
    EXPECT_EQ(SystemCasAsPem(), own);
    ExpectTrust(of_directories, false);
  }
  // A bundle that cannot be read does not bring back the default one.
  Choose(root_ / "missing", root_ / "missing");
  EXPECT_EQ(SystemCasAsPem(), "");
}

}  // namespace
}  // namespace portcullis::transport
