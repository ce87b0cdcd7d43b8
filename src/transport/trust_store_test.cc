#include "transport/trust_store.h"

#include <gtest/gtest.h>
#include <openssl/ssl.h>

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <string>

#include "functions/der.h"
#include "functions/self_signed.h"

namespace portcullis::transport {
namespace {

namespace fs = std::filesystem;

std::shared_ptr<X509> ReadCertificate(const std::string& pem) {
  const std::string der = functions::DecodePem(pem).value().bytes;
  const auto* bytes = reinterpret_cast<const unsigned char*>(der.data());
  return {d2i_X509(nullptr, &bytes, static_cast<long>(der.size())), X509_free};
}

// OpenSSL finds a certificate by its subject, so those that a test trusts need different ones.
enum class Subject : std::uint8_t { kSelfSigned, kAuthority, kServer };

std::string MakeCertificate(Subject subject) {
  const std::string names[] = {"localhost"};
  constexpr std::chrono::hours kLife(1);
  if (subject == Subject::kSelfSigned)
    return functions::MakeSelfSigned(names, kLife).value().certificate;
  const functions::VouchedPair made = functions::MakeVouchedFor(names, kLife).value();
  return subject == Subject::kAuthority ? made.authority : made.pair.certificate;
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
  std::string WriteCa(const fs::path& path, Subject subject = Subject::kSelfSigned) const {
    std::string pem = MakeCertificate(subject);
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
  const std::string trusted[] = {WriteCa("bundle.pem"), WriteCa("a/one.crt", Subject::kAuthority),
                                 WriteCa("b/two", Subject::kServer)};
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
  const std::string linked = WriteCa("linked.pem", Subject::kAuthority);
  const std::string plain = WriteCa("hashed/plain.pem");
  char name[16];
  std::snprintf(name, sizeof name, "%08lx.0",
                X509_subject_name_hash(ReadCertificate(linked).get()));
  fs::create_symlink(root_ / "linked.pem", root_ / "hashed" / name);
  Choose(root_ / "missing", root_ / "hashed");
  ExpectTrust(linked, true);
  ExpectTrust(plain, true);
}

TEST_F(SystemCasTest, AFileMayHaveSeveralCasAndADamagedBlock) {
  const std::string first = WriteCa("hashed/other.pem", Subject::kServer);
  char name[16];
  std::snprintf(name, sizeof name, "%08lx.0", X509_subject_name_hash(ReadCertificate(first).get()));
  fs::create_symlink(root_ / "hashed/other.pem", root_ / "hashed" / name);
  const std::string pair[] = {WriteCa("pair.pem"), MakeCertificate(Subject::kAuthority)};
  std::ofstream(root_ / "pair.pem", std::ios::app)
      << "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
      << pair[1];
  fs::create_symlink(root_ / "pair.pem", root_ / "hashed/pair.pem");
  Choose(root_ / "missing", root_ / "hashed");
  for (const std::string& pem : pair) ExpectTrust(pem, true);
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
