#include "background/triggers/journal/unseen_writes.h"

#include <gtest/gtest.h>

namespace portcullis::background {
namespace {

TEST(UnseenWrites, ARemovalCountsUntilTheWatchHasShownIt) {
  UnseenWrites writes;
  writes.Begin(0, "key", "");
  writes.ForgetUpTo(0, "8");
  writes.End(0, {{"key", ""}}, "10");
  writes.ForgetUpTo(0, "9");
  writes.ForgetUpTo(1, "11");
  EXPECT_EQ(writes.Newest(0, "key", "seen"), "");
  writes.ForgetUpTo(0, "10");
  EXPECT_EQ(writes.Newest(0, "key", "seen"), "seen");
}

TEST(UnseenWrites, AFailedWriteLeavesTheOneBeforeIt) {
  UnseenWrites writes;
  writes.Begin(0, "key", "stored");
  writes.End(0, {{"key", "stored"}}, "10");
  writes.Begin(0, "key", "refused");
  EXPECT_EQ(writes.Newest(0, "key", "seen"), "refused");
  writes.End(0, {{"key", "refused"}}, "");
  EXPECT_EQ(writes.Newest(0, "key", "seen"), "stored");
}

TEST(UnseenWrites, AWriteBackThatIsStoredLastIsNotTheNewest) {
  UnseenWrites writes;
  writes.Begin(0, "key", "old");
  writes.Begin(0, "key", "new");
  writes.End(0, {{"key", "new"}}, "10");
  writes.End(0, {{"key", "old"}}, "11");
  EXPECT_EQ(writes.Newest(0, "key", "old"), "new");
}

}  // namespace
}  // namespace portcullis::background
