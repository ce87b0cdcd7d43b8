#include "signature/identity.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "signature/decode.h"
#include "signature/signing_fixture.h"

namespace portcullis::signature {
namespace {

base::Result<Verified> MatchExtensions(const Attestor& attestor, const StringMap& extensions) {
  return IdentityMatcher::Create(attestor)->Match(Issue("signer", nullptr, extensions).certificate);
}

TEST(SignerIdentity, DnsNamesAndFulcioUsernamesAreSubjects) {
  const std::pair<const char*, const char*> cases[] = {
      {"accepted", "DNS:dev"},
      {"accepted", "DNS:other,IP:127.0.0.1,DNS:dev"},
      {"received a.dev, dev.a", "DNS:a.dev,DNS:dev.a"},
      {"subject mismatch", "DNS:*"},
      {"accepted", "otherName:1.3.6.1.4.1.57264.1.7;UTF8:dev"},
      {"subject mismatch", "otherName:1.3.6.1.4.1.57264.1.7;UTF8:other"},
      {"subject mismatch", "otherName:1.3.6.1.4.1.57264.1.70;UTF8:dev"},
      {"subject mismatch", "otherName:1.3.6.1.4.1.57264.1.7;IA5:dev"},
  };
  for (const auto& [outcome, names] : cases) {
    EXPECT_OUTCOME(
        MatchExtensions({.identities = {{.subject = "dev"}}}, {{"subjectAltName", names}}), outcome)
        << names;
  }
}

TEST(SignerIdentity, TheOldIssuerExtensionCountsOnlyWithoutTheNewOne) {
  const std::string old_oid = "1.3.6.1.4.1.57264.1.1";
  const std::string new_oid = "1.3.6.1.4.1.57264.1.8";
  const std::string raw = "DER:" + ToHex("issuer");
  const std::pair<const char*, StringMap> cases[] = {
      {"accepted", {{old_oid, raw}}},
      {"accepted", {{new_oid, "ASN1:UTF8:issuer"}}},
      {"mismatch", {}},
      {"mismatch", {{old_oid, "DER:" + ToHex("other")}}},
      {"mismatch", {{old_oid, raw}, {new_oid, "ASN1:UTF8:other"}}},
      {"mismatch", {{old_oid, raw}, {new_oid, raw}}},
  };
  for (const auto& [outcome, extensions] : cases) {
    SCOPED_TRACE(testing::PrintToString(extensions));
    EXPECT_OUTCOME(MatchExtensions({.identities = {{.issuer = "issuer"}}}, extensions), outcome);
    EXPECT_OUTCOME(MatchExtensions({.extensions = {{"oidcIssuer", "issuer"}}}, extensions),
                   outcome);
  }
}

TEST(SignerIdentity, EachNewerExtensionHasAName) {
  int number = 9;
  for (const char* name :
       {"buildSignerURI", "buildSignerDigest", "runnerEnvironment", "sourceRepositoryURI",
        "sourceRepositoryDigest", "sourceRepositoryRef", "sourceRepositoryIdentifier",
        "sourceRepositoryOwnerURI", "sourceRepositoryOwnerIdentifier", "buildConfigURI",
        "buildConfigDigest", "buildTrigger", "runInvocationURI",
        "sourceRepositoryVisibilityAtSigning"}) {
    SCOPED_TRACE(name);
    const std::string oid = "1.3.6.1.4.1.57264.1." + std::to_string(number++);
    const Attestor attestor{.extensions = {{name, "wanted"}}};
    EXPECT_OUTCOME(MatchExtensions(attestor, {{oid, "ASN1:UTF8:wanted"}}), "accepted");
    EXPECT_OUTCOME(MatchExtensions(attestor, {{oid, "ASN1:UTF8:other"}}), "mismatch");
    EXPECT_OUTCOME(MatchExtensions(attestor, {}), "mismatch");
    EXPECT_FALSE(IdentityMatcher::Create({.extensions = {{name, ""}}}).ok());
  }
}

TEST(SignerIdentity, APlainKeyMeetsNoRequirement) {
  EXPECT_OUTCOME(IdentityMatcher::Create({})->Match(nullptr), "accepted");
  EXPECT_OUTCOME(
      IdentityMatcher::Create({.identities = {{.subject_regexp = ".*"}}})->Match(nullptr),
      "no identity");
  EXPECT_OUTCOME(IdentityMatcher::Create({.extensions = {{"oidcIssuer", "*"}}})->Match(nullptr),
                 "no identity");
}

}  // namespace
}  // namespace portcullis::signature
