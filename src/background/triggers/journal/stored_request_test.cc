#include "background/triggers/journal/stored_request.h"

#include <gtest/gtest.h>

#include <string>

namespace portcullis::background {
namespace {

constexpr const char* kCreation = R"({"operation":"CREATE","object":{"kind":"Pod"}})";
constexpr const char* kEviction = R"({"operation":"CREATE","subResource":"eviction"})";

std::string UpdateOfVersion(int version) {
  return R"({"operation":"UPDATE","object":{"kind":"Pod"},)"
         R"("oldObject":{"metadata":{"resourceVersion":")" +
         std::to_string(version) + R"("}}})";
}

std::string StoredFormOf(const std::string& request, bool reads_old_object) {
  TriggerRule rule;
  rule.synchronizes = true;
  rule.reads_old_object = reads_old_object;
  return StoredRequestOf(request, rule);
}

TEST(StoredRequest, OnlyAnEarlierWriteOfTheWholeTriggerIsEarlier) {
  for (const bool reads_old_object : {false, true}) {
    const std::string stored = StoredFormOf(UpdateOfVersion(10), reads_old_object);
    EXPECT_TRUE(IsEarlierWrite(kCreation, stored));
    EXPECT_TRUE(IsEarlierWrite(UpdateOfVersion(9), stored));
    EXPECT_FALSE(IsEarlierWrite(UpdateOfVersion(10), stored));
    EXPECT_FALSE(IsEarlierWrite(UpdateOfVersion(11), stored));
    EXPECT_FALSE(IsEarlierWrite(kEviction, stored));
  }
}

TEST(StoredRequest, ARequestWithoutAVersionOvertakesNothing) {
  EXPECT_FALSE(IsEarlierWrite(kCreation, R"({"operation":"UPDATE"})"));
  EXPECT_FALSE(IsEarlierWrite(kCreation, ""));
}

}  // namespace
}  // namespace portcullis::background
