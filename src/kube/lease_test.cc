// Tests the Lease annotations that switch the webhooks and the controllers off.

#include "kube/lease.h"

#include <gtest/gtest.h>

#include <string>

#include "base/arena.h"
#include "json/json.h"

namespace portcullis::kube {
namespace {

class LeaseSwitches : public testing::Test {
 protected:
  void See(const std::string& metadata, const std::string& spec) {
    lease_.See(*json::Parse(R"({"metadata":{)" + metadata + R"(},"spec":{)" + spec + "}}", arena_),
               0);
  }
  void SeeBothOff(const std::string& spec) {
    See(R"("uid":"1","annotations":{"portcullis/webhooks":"off","portcullis/controllers":"off"})",
        spec);
  }
  void ExpectOff(bool is_off) {
    EXPECT_EQ(lease_.is_off(), is_off);
    EXPECT_EQ(lease_.is_paused(), is_off);
    const std::string written = lease_.Claimed(0);
    EXPECT_EQ(written.find(kSwitch) != std::string::npos, is_off) << written;
    EXPECT_EQ(written.find(kControllersSwitch) != std::string::npos, is_off) << written;
  }

  const std::string renewed_ = R"("renewTime":"2026-01-01T00:00:00.000000Z")";
  base::Arena arena_;
  Lease lease_{"portcullis", "portcullis", "me"};
};

TEST_F(LeaseSwitches, SurviveAReplacement) {
  SeeBothOff(renewed_);
  See(R"("uid":"1")", "");
  See(R"("uid":"1")", "");
  ExpectOff(true);
}

TEST_F(LeaseSwitches, EndWhenTheAnnotationsAreRemoved) {
  SeeBothOff(renewed_);
  See(R"("uid":"1")", renewed_);
  ExpectOff(false);
}

TEST_F(LeaseSwitches, EndAlsoOnALeaseThatNobodyHasHeld) {
  SeeBothOff("");
  See(R"("uid":"1")", "");
  ExpectOff(false);
}

TEST_F(LeaseSwitches, DoNotPassToANewInstallation) {
  SeeBothOff(renewed_);
  See(R"("uid":"2")", "");
  ExpectOff(false);
}

}  // namespace
}  // namespace portcullis::kube
