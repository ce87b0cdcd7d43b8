#include "signature/keys.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "signature/signing_fixture.h"
#include "signature/verifier.h"

namespace portcullis::signature {
namespace {

TEST(PublicKeys, WeakAndUnknownKeysAreRejected) {
  const Key ed448(EVP_PKEY_Q_keygen(nullptr, nullptr, "ED448"), EVP_PKEY_free);
  const std::pair<const char*, std::string> cases[] = {
      {"accepted", PemOf(NewRsaKey(1024))},
      {"too short", PemOf(NewRsaKey(512))},
      {"unsupported public key type", PemOf(ed448)},
      {"malformed public key", WritePem({"PUBLIC KEY", DerOf(NewKey()) + "x"})},
      {"expected a PUBLIC KEY", IssueCa("root").pem()},
  };
  for (const auto& [outcome, pem] : cases) EXPECT_OUTCOME(Verifier::Create({.key = pem}), outcome);
}

TEST(PublicKeys, OnlySha2IsAllowed) {
  EXPECT_EQ(HashNamed("SHA2_512"), EVP_sha512());
  for (const char* hash : {"sha1", "md5"}) {
    EXPECT_OUTCOME(Verifier::Create({.hash = hash}), "invalid signature algorithm");
  }
}

TEST(PublicKeys, Ed25519CannotVerifyADigest) {
  const Key key = NewKey("ED25519");
  const std::string digest = Digest("message");
  EXPECT_FALSE(SignsDigest(key.get(), EVP_sha256(), digest, Sign(key, digest)));
}

}  // namespace
}  // namespace portcullis::signature
