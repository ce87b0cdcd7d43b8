// Tests that unfinished work and the list for `portcullis triggers list` survive being written to
// the journal's Secrets and read again.

#include <gtest/gtest.h>

#include "background/triggers/journal/backlog.h"
#include "background/triggers/journal/kept_triggers.h"

namespace portcullis::background {
namespace {

TEST(Journal, KeptTriggerVersion1StaysReadable) {
  const std::string stored =
      R"({"version":1,"rule":"ClusterPolicy//p/r","policyUID":"p","trigger":{"group":"apps",)"
      R"("version":"v1","resource":"deployments","kind":"Deployment","namespace":"shop",)"
      R"("name":"web","uid":"u"},"causes":1,"request":"{}","order":2,"finished":["t"]})";
  const base::Result<KeptTrigger> parsed = KeptTrigger::Parse(stored);
  EXPECT_EQ(parsed->trigger.Path(), "/apis/apps/v1/namespaces/shop/deployments/web");
  EXPECT_EQ(parsed->ToJson(), stored);
  EXPECT_FALSE(KeptTrigger::Parse(R"({"version":2})").ok());
}

TEST(Journal, ALongBacklogIsCountedAndHidesNoOtherState) {
  Backlog backlog;
  for (int i = 0; i < 1000; ++i) backlog.Add(BacklogState::kPending, "Policy/shop/p/a/b", {}, "");
  backlog.Add(BacklogState::kFailed, "Policy/shop/p/a/b", {}, "forbidden");
  EXPECT_EQ(backlog.FailuresByPolicy().at({"Policy", "shop", "p"}),
            "1 trigger has failed. a deleted object: forbidden");
  const base::Result<Backlog> parsed = Backlog::Parse(backlog.ToJson());
  EXPECT_EQ(parsed->totals(), (BacklogCounts{1000, 1, 0, 0}));
  EXPECT_EQ(parsed->items().size(), Backlog::kMaxListed + 1);
}

}  // namespace

}  // namespace portcullis::background
