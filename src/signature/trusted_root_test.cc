#include "signature/trusted_root.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "go/encoding.h"
#include "signature/signing_fixture.h"
#include "signature/trust.h"

namespace portcullis::signature {
namespace {

base::Result<std::shared_ptr<const TrustedRoot>> RootWithList(const std::string& field,
                                                              const std::string& list) {
  return ParseTrustedRoot(Fill(
      "{'mediaType':'application/vnd.dev.sigstore.trustedroot.v0.2+json','$':$}", {field, list}));
}

std::string LogDescription(const std::string& details, const std::string& der) {
  return Fill(
      "{'logId':{'keyId':'eA=='},'publicKey':{'keyDetails':'$','rawBytes':'$',"
      "'validFor':{'start':'2020-01-01T00:00:00Z'}}}",
      {details, go::Base64Encode(der)});
}

TEST(TrustedRoots, KeyDetailsFixTheRsaPaddingOfALog) {
  const Key key = NewRsaKey(2048);
  for (const bool pss : {false, true}) {
    const char* details = pss ? "PKIX_RSA_PSS_2048_SHA256" : "PKIX_RSA_PKCS1V15_2048_SHA256";
    const auto root = *RootWithList("tlogs", Fill("[$]", {LogDescription(details, DerOf(key))}));
    const Log& log = root->rekor_logs.at(0);
    EXPECT_EQ(log.Signed("note", Sign(key, "note", EVP_sha256(), RsaPadding::kPss)), pss);
    EXPECT_EQ(log.Signed("note", Sign(key, "note")), !pss);
  }
}

TEST(TrustedRoots, OnlyPostQuantumLogsAreSkipped) {
  const std::string usable = LogDescription("PKIX_ECDSA_P256_SHA_256", DerOf(NewKey()));
  const auto parse = [&](const char* details) {
    return RootWithList("tlogs", Fill("[$,$]", {LogDescription(details, "unreadable"), usable}));
  };
  for (const char* details : {"ML_DSA_65", "LMS_SHA256", "LMOTS_SHA256"}) {
    const auto root = parse(details);
    ASSERT_EQ(Outcome(root), "accepted") << details;
    EXPECT_EQ((*root)->rekor_logs.size(), 1U);
  }
  EXPECT_OUTCOME(parse("PKIX_ED25519"), "tlogs[0]: malformed public key");
}

TEST(TrustedRoots, MalformedPartsAreRejected) {
  EXPECT_OUTCOME(ParseTrustedRoot("[]"), "not a JSON object");
  EXPECT_OUTCOME(RootWithList("ctlogs", "{}"), "ctlogs must be a list");
  EXPECT_OUTCOME(RootWithList("certificateAuthorities", "[{}]"), "certificates is empty");
  EXPECT_OUTCOME(TrustedRootFromPem({.ct_logs = "text"}), "CT log targets");
}

TEST(TrustedRoots, ATsaChainHasARootAndAtMostOneSigner) {
  const Party root = IssueCa("root");
  const std::string tsa = IssueTsa(root).pem();
  EXPECT_OUTCOME(TimestampAuthorityFromPem(tsa + root.pem()), "accepted");
  EXPECT_OUTCOME(TimestampAuthorityFromPem(tsa), "no root certificate");
  EXPECT_OUTCOME(TimestampAuthorityFromPem(tsa + IssueTsa(root).pem() + root.pem()), "at most one");
}

}  // namespace
}  // namespace portcullis::signature
