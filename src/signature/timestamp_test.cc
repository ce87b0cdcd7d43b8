#include "signature/timestamp.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "signature/decode.h"
#include "signature/signing_fixture.h"

namespace portcullis::signature {
namespace {

struct TimestampToken : testing::Test {
  Party root = IssueCa("root");
  Party tsa = IssueTsa(root);
  std::string info = TokenInfo("message");
  std::vector<Authority> authorities = {{.anchors = {root.certificate}}};

  base::Result<Timestamp> Verify(std::string_view der) const {
    return VerifyTimestamp(der, "message", authorities);
  }
};

TEST_F(TimestampToken, MustBeGrantedWithOrWithoutModifications) {
  std::string response = Stamp(tsa, "message", kSignedAt);
  // These bytes are the response's PKIStatusInfo, which ends with the status.
  ASSERT_EQ(ToHex(response.substr(4, 5)), "3003020100");
  for (char status = 0; status <= 5; ++status) {
    response[8] = status;
    EXPECT_OUTCOME(Verify(response), status <= 1 ? "accepted" : "not granted") << +status;
  }
  // Encode the status 0 as an OCTET STRING instead of an INTEGER.
  response.replace(6, 3, FromHex("040100"));
  EXPECT_OUTCOME(Verify(response), "not granted");
}

TEST_F(TimestampToken, AccuracyIsRoundedUp) {
  const std::pair<const char*, int> cases[] = {
      {"", 0},
      {"3003020102", 2},        // 2 s
      {"3003800101", 1},        // 1 ms
      {"3006020102810101", 3},  // 2 s and 1 microsecond
  };
  for (const auto& [hex, seconds] : cases) {
    const auto stamp = Verify(SignToken(tsa, TokenInfo("message", FromHex(hex))));
    ASSERT_EQ(Outcome(stamp), "accepted") << hex;
    EXPECT_EQ(stamp->accuracy_seconds, seconds);
  }
}

TEST_F(TimestampToken, TheCertificateMustBeOnlyForTimestamping) {
  for (const char* usage :
       {"timeStamping", "critical,timeStamping,codeSigning", "critical,anyExtendedKeyUsage"}) {
    EXPECT_OUTCOME(Verify(SignToken(Issue("tsa", &root, {{"extendedKeyUsage", usage}}), info)),
                   "not restricted to timestamping")
        << usage;
  }
  EXPECT_OUTCOME(Verify(SignToken(root, info)), "not restricted to timestamping");
}

TEST_F(TimestampToken, MalformedOrWeakTokensAreRejected) {
  const std::pair<const char*, std::string> cases[] = {
      {"accepted", SignToken(tsa, info)},
      {"malformed timestamp", ""},
      {"too large", std::string(32769, '0')},
      {"malformed timestamp token", SignToken(tsa, info, 0, EVP_sha256(), NID_pkcs7_data)},
      {"has no content", SignToken(tsa, info, CMS_DETACHED)},
      {"malformed TSTInfo", SignToken(tsa, "text")},
      {"malformed TSTInfo", SignToken(tsa, TokenInfo("message", "", 2))},
      {"not signed with SHA-2", SignToken(tsa, info, 0, EVP_sha1())},
      {"content is not a timestamp", SignToken(tsa, info, CMS_NOATTR)},
  };
  for (const auto& [outcome, der] : cases) EXPECT_OUTCOME(Verify(der), outcome);
}

}  // namespace
}  // namespace portcullis::signature
