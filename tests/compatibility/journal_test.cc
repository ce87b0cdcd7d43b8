// The journals that earlier releases wrote in a real cluster mean the same to today's controllers.

#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "background/catalog.h"
#include "background/triggers/journal/backlog.h"
#include "background/triggers/journal/journal.h"
#include "background/triggers/journal/kept_triggers.h"
#include "background/triggers/journal/recorded_request.h"
#include "background/triggers/journal/write_pace.h"
#include "background/triggers/model/checkpoint.h"
#include "background/triggers/model/generate_records.h"
#include "background/triggers/model/rule_task.h"
#include "go/encoding.h"
#include "input/files.h"
#include "json/json.h"
#include "webhooks/route.h"

namespace portcullis::background {
namespace {

// Returns the entries in the `data` of a Secret as JSON.
std::map<std::string, std::string> Unpacked(const doc::Value& data) {
  std::map<std::string, std::string> out;
  for (const auto& [key, value] : data.as_map()) {
    out.emplace(key.as_string(),
                *go::GzipDecompress(*go::Base64Decode(value.as_string()), kJournalShardBytes));
  }
  return out;
}

class ReleasedJournal : public testing::Test {
 protected:
  template <typename Shards>
  std::map<std::string, std::string> Entries(const Shards& shards) const {
    std::map<std::string, std::string> out;
    for (const std::size_t shard : shards) {
      const doc::Value& secret = FieldAt(recording_, {"secrets", std::to_string(shard)});
      if (secret.is_map()) out.merge(Unpacked(secret));
    }
    return out;
  }

  Checkpoint StoredCheckpoint() const {
    return *Checkpoint::Parse(Entries(std::vector{kCheckpointShard}).at("checkpoint"));
  }

  doc::Value Recording(const std::string& release) {
    const std::string path = "tests/data/compatibility/journal-" + release + ".json";
    return *json::Parse(arena_.CopyString(*input::ReadWhole({.path = path})), arena_);
  }

  base::Arena arena_;
  doc::Value recording_ = Recording("36bc84c");
};

TEST_F(ReleasedJournal, CheckpointIsReadWhole) {
  const Checkpoint checkpoint = StoredCheckpoint();
  EXPECT_EQ(checkpoint.start, 1798257153);
  EXPECT_EQ(checkpoint.handled.at("/api/v1/serviceaccounts"), (Moment{1798257165, 387}));
  const RuleRecord& rule = checkpoint.rules.at("ClusterPolicy//owner/r");
  EXPECT_EQ(rule.api_version, "kyverno.io/v1");
  EXPECT_EQ(rule.policy_uid, "850c137f-7960-41ae-b76f-1bca6fcb7eaf");
  EXPECT_EQ(rule.since, (Moment{1798257151, 353}));
  EXPECT_EQ(rule.version, 353);
  EXPECT_TRUE(rule.deletes);
  EXPECT_FALSE(rule.is_removed);
  EXPECT_FALSE(checkpoint.rules.at("ClusterPolicy//deleted/r").deletes);
  EXPECT_EQ(*Checkpoint::Parse(checkpoint.ToJson()), checkpoint);
}

// With another name or digest, an upgrade would look like an edit of every rule.
TEST_F(ReleasedJournal, RulesKeepTheirNamesAndDigests) {
  const Checkpoint checkpoint = StoredCheckpoint();
  std::size_t compared = 0;
  for (const doc::Value& policy : recording_.Find("policies")->as_list()) {
    for (const TriggerRule& rule : ReadTriggerRules(policy)) {
      ASSERT_TRUE(checkpoint.rules.contains(rule.id)) << rule.id;
      EXPECT_EQ(checkpoint.rules.at(rule.id).digest, rule.digest) << rule.id;
      EXPECT_EQ(checkpoint.rules.at(rule.id).match_digest, rule.match_digest) << rule.id;
      ++compared;
    }
  }
  EXPECT_EQ(compared, 4U);
}

// That release read the documents of rules itself, and had no decoder.
TEST_F(ReleasedJournal, RulesWithEmptyFieldsKeepTheirDigests) {
  recording_ = Recording("44ec7724");
  std::map<std::string, std::pair<std::int64_t, std::int64_t>> stored, computed;
  const Checkpoint checkpoint = StoredCheckpoint();
  for (const auto& [id, rule] : checkpoint.rules) stored[id] = {rule.digest, rule.match_digest};
  for (const doc::Value& policy : recording_.Find("policies")->as_list()) {
    for (const TriggerRule& rule : ReadTriggerRules(policy))
      computed[rule.id] = {rule.digest, rule.match_digest};
  }
  EXPECT_GT(stored.size(), 50U);
  EXPECT_EQ(computed, stored);
}

TEST_F(ReleasedJournal, WaitingRequestsOfBothVersionsAreRead) {
  std::map<std::string_view, doc::Value> requests;
  for (const auto& [key, text] : Entries(kRequestShards)) {
    const auto entry = ParseEntry(text, arena_);
    ASSERT_TRUE(entry.ok()) << key;
    // The entry borrows from `text`.
    const doc::Value own = *json::Parse(arena_.CopyString(json::ToString(*entry)), arena_);
    requests[own.Find("rules")->as_list()[0].as_string()] = MapAt(own, "request");
  }
  ASSERT_EQ(requests.size(), 2U);
  const doc::Value deletion = requests.at("ClusterPolicy//deleted/r");
  EXPECT_EQ(deletion.StringAt("operation"), "DELETE");
  EXPECT_EQ(MapAt(deletion, "userInfo").StringAt("username"), "bob");
  EXPECT_EQ(MetadataField(MapAt(deletion, "oldObject"), "name"), "b");
  const doc::Value update = requests.at("ClusterPolicy//was/r");
  EXPECT_EQ(FieldAt(update, {"oldObject", "metadata", "labels"}).StringAt("v"), "1");
  EXPECT_EQ(FieldAt(update, {"object", "metadata", "labels"}).StringAt("v"), "2");
  EXPECT_EQ(FieldAt(update, {"oldObject", "data"}).StringAt("k").size(), 40'000U);
}

TEST_F(ReleasedJournal, RequestersAreFoundByTheDigestOfTheirRule) {
  const GenerateRecords records(Entries(kOriginShards), 0);
  const std::string request =
      records.RequestOf({"ClusterPolicy//owner/r", "3e8c5a2b-146d-4337-a6dc-b2ff2025f410"});
  ASSERT_FALSE(request.empty());
  EXPECT_EQ(MapAt(*json::Parse(request, arena_), "userInfo").StringAt("username"), "alice");
}

TEST_F(ReleasedJournal, EveryReleaseIsReadAndThenComparedOnce) {
  for (const char* release : {"36bc84c", "383f24eb", "44ec7724", "51595222", "8c449c8c", "dab00a1f",
                              "a714e34b", "0fccfecf", "08a60ba9", "2dc71baf"}) {
    SCOPED_TRACE(release);
    recording_ = Recording(release);
    const Checkpoint checkpoint = StoredCheckpoint();
    EXPECT_GE(checkpoint.rules.size(), 4U);
    EXPECT_EQ(checkpoint.compares_until, std::nullopt);
    EXPECT_EQ(*Checkpoint::Parse(checkpoint.ToJson()), checkpoint);
    const auto entries = Entries(kOriginShards);
    const GenerateRecords records(entries, 0);
    for (const auto& [key, text] : entries)
      EXPECT_EQ(records.RequestOf({"ClusterPolicy//owner/r", key.substr(key.find('.') + 1)}), text);
  }
}

// Release 44ec7724 did not store which objects it held, so the comparison must find them again.
TEST_F(ReleasedJournal, HeldUpdatesStayHeld) {
  for (const std::string release :
       {"51595222", "8c449c8c", "dab00a1f", "a714e34b", "0fccfecf", "2dc71baf", "7b8d3a26"}) {
    const std::string path = "tests/data/compatibility/holds-" + release + ".json";
    const doc::Value cluster =
        *json::Parse(arena_.CopyString(*input::ReadWhole({.path = path})), arena_);
    std::map<std::string, std::string> entries;
    for (const doc::Value& object : doc::Items(cluster, "objects")) {
      for (const std::size_t shard : kOriginShards) {
        if (MetadataField(object, "name") == "portcullis-journal-" + std::to_string(shard))
          entries.merge(Unpacked(MapAt(object, "data")));
      }
    }
    const GenerateRecords records(entries, 0);
    std::set<std::string_view> held;
    for (const doc::Value& object : doc::Items(cluster, "objects")) {
      const auto hold = records.NoteOf(std::string(MetadataField(object, "uid"))).hold;
      if (hold && hold->kind == Hold::Kind::kCompared) held.insert(MetadataField(object, "name"));
    }
    const std::set<std::string_view> before_0_10 = {"named-a", "password-a"};
    const std::set<std::string_view> of_0_10 = {"cel-a", "named-a", "selected-a"};
    EXPECT_EQ(held, release == "7b8d3a26" ? of_0_10 : before_0_10) << release;
  }
}

// No recording has these entries, so they are spelled as release 0.9 encodes them.
TEST_F(ReleasedJournal, MarksAndOfferedRequestsAreRead) {
  for (const auto& [scope, rule] :
       {std::pair("c", "ClusterPolicy//p/r"), std::pair("n", "Policy/shop/p/r")}) {
    const auto key = [&](const std::string& purpose, const std::string& trigger) {
      return scope + webhooks::ShortDigest(rule + purpose, 16) + "." + trigger;
    };
    const GenerateRecords records({{key("\nowed", "a"), "{}"},
                                   {key("\noffer", "a"), R"({"uid":"offered"})"},
                                   {key("\ndetached", "a"), R"({"applied":["manifest"]})"},
                                   {key("\nbehind", "b"), "{}"},
                                   {key("\noffer", "b"), R"({"uid":"offered"})"},
                                   {key("", "b"), R"({"uid":"own"})"}},
                                  0);
    EXPECT_TRUE(records.IsServed({rule, "a"}));
    EXPECT_FALSE(records.IsServed({rule, "b"}));
    EXPECT_EQ(records.RequestOf({rule, "a"}), R"({"uid":"offered"})");
    EXPECT_EQ(records.RequestOf({rule, "b"}), R"({"uid":"own"})");
    EXPECT_EQ(records.NoteOf("manifest").hold, Hold{Hold::Kind::kApplied});
  }
}

TEST_F(ReleasedJournal, KeptTriggersAreRead) {
  recording_ = Recording("383f24eb");
  const auto entries = Entries(kKeptShards);
  ASSERT_EQ(entries.size(), 1U);
  const auto kept = KeptTrigger::Parse(entries.begin()->second);
  ASSERT_TRUE(kept.ok());
  // With another key, the entry would never be removed.
  EXPECT_EQ(kept->Key(), entries.begin()->first);
  EXPECT_EQ(kept->rule, "ClusterPolicy//owner/r");
  EXPECT_EQ(kept->policy_uid, "8d7edf9e-ca67-4541-900c-a9fe05deab3b");
  EXPECT_EQ(kept->uid, "ef7fdf95-5031-4901-b12e-505081f514bb");
  EXPECT_EQ(kept->trigger.Path(), "/api/v1/namespaces/shop/serviceaccounts/c");
  EXPECT_EQ(MapAt(*json::Parse(kept->request, arena_), "userInfo").StringAt("username"), "alice");
}

// A later release may add fields to what it has read, but it may not drop or change one.
void ExpectFieldsKept(const doc::Value& stored, const doc::Value& written) {
  if (!stored.is_map()) {
    EXPECT_EQ(json::ToString(written), json::ToString(stored));
    return;
  }
  for (const auto& [name, value] : stored.as_map()) {
    SCOPED_TRACE(std::string(name.as_string()));
    ExpectFieldsKept(value, FieldAt(written, {name.as_string()}));
  }
}

// The journals from version 0.2 on.
class RecentJournal : public ReleasedJournal, public testing::WithParamInterface<const char*> {
 protected:
  void SetUp() override { recording_ = Recording(GetParam()); }
};
INSTANTIATE_TEST_SUITE_P(Releases, RecentJournal,
                         testing::Values("51595222", "8c449c8c", "dab00a1f", "a714e34b", "0fccfecf",
                                         "08a60ba9", "2dc71baf", "7b8d3a26"));

TEST_P(RecentJournal, CheckpointLosesNoFieldThatIsStillUsed) {
  const std::string stored = Entries(std::vector{kCheckpointShard}).at("checkpoint");
  const std::string written = StoredCheckpoint().ToJson();
  const doc::Value before = *json::Parse(stored, arena_);
  const doc::Value after = *json::Parse(written, arena_);
  ExpectFieldsKept(doc::WithoutEntry(arena_, before, "rules"), after);
  for (const auto& [id, record] : MapAt(before, "rules").as_map()) {
    const doc::Value now = FieldAt(after, {"rules", id.as_string()});
    // Only the presence of this digest counts.
    EXPECT_EQ(IntegerAt(now, {"contentDigest"}) != 0, IntegerAt(record, {"contentDigest"}) != 0);
    doc::Value kept = doc::WithoutEntry(arena_, record, "contentDigest");
    // Without these members, an earlier release starts cautiously after a rollback.
    for (const std::string_view dropped : {"paired", "compared", "followedSince", "targetDigest"}) {
      EXPECT_TRUE(FieldAt(now, {dropped}).is_null()) << dropped;
      kept = doc::WithoutEntry(arena_, kept, dropped);
    }
    ExpectFieldsKept(kept, now);
  }
}

// The Secrets of a removed rule count as passwords only if its record says that it was random.
TEST_P(RecentJournal, RulesKeepTheirDigests) {
  const Checkpoint checkpoint = StoredCheckpoint();
  std::size_t random_rules = 0;
  for (const doc::Value& policy : recording_.Find("policies")->as_list()) {
    for (const TriggerRule& rule : ReadTriggerRules(policy)) {
      ASSERT_TRUE(checkpoint.rules.contains(rule.id)) << rule.id;
      const RuleRecord& record = checkpoint.rules.at(rule.id);
      EXPECT_EQ(record.digest, rule.digest) << rule.id;
      EXPECT_EQ(record.match_digest, rule.match_digest) << rule.id;
      EXPECT_EQ(record.is_random, rule.is_random) << rule.id;
      if (record.is_random) ++random_rules;
    }
  }
  EXPECT_GT(random_rules, 0U);
}

TEST_P(RecentJournal, UnfinishedWorkIsRead) {
  const auto requests = Entries(kRequestShards);
  EXPECT_GE(requests.size(), 2U);
  for (const auto& [key, text] : requests) EXPECT_TRUE(ParseEntry(text, arena_).ok()) << key;
  const auto triggers = Entries(kKeptShards);
  EXPECT_FALSE(triggers.empty());
  for (const auto& [key, text] : triggers) {
    const auto kept = KeptTrigger::Parse(text);
    ASSERT_TRUE(kept.ok()) << key;
    EXPECT_EQ(kept->Key(), key);
    const std::string written = kept->ToJson();
    ExpectFieldsKept(*json::Parse(text, arena_), *json::Parse(written, arena_));
  }
  const auto backlog = Backlog::Parse(Entries(std::vector{kCheckpointShard}).at("backlog"));
  ASSERT_TRUE(backlog.ok());
  EXPECT_FALSE(backlog->items().empty());
}

// If these bits changed their meaning, an upgrade could leave objects missing.
TEST_F(ReleasedJournal, InterruptedRunsKeepTheirCauses) {
  recording_ = Recording("08a60ba9");
  constexpr unsigned kKnownCauses = kCreated | kUpdated | kExisting | kResync | kOnceCreated |
                                    kOnceUpdated | kTriggerChanged | kAskedByKyverno;
  std::map<std::string, std::set<unsigned>> causes;
  for (const auto& [key, text] : Entries(kKeptShards)) {
    const auto kept = KeptTrigger::Parse(text);
    ASSERT_TRUE(kept.ok()) << key;
    causes[kept->trigger.name].insert(kept->causes & kKnownCauses);
  }
  EXPECT_TRUE(causes["created"].contains(kResync | kCreated));
  // The causes of an interrupted rotation no longer exist, and must not pass for others.
  EXPECT_TRUE(causes["updated"].contains(0));
}

// During an upgrade, old and new replicas count each other by these annotations. Other names would
// also stay on the Secrets for ever. tests/simulation/journal_examples.cc tests the counting.
TEST_F(ReleasedJournal, WritersKeepTheNamesOfTheirAnnotations) {
  recording_ = Recording("08a60ba9");
  std::set<std::string> names = {"portcullis/journal"};
  for (int draw = 0; draw < 10'000; ++draw) names.insert(DrawStampName());
  const doc::Value annotations = FieldAt(recording_, {"annotations", "4"});
  ASSERT_TRUE(annotations.is_map());
  EXPECT_GT(annotations.as_map().size(), 1U);
  for (const auto& [name, value] : annotations.as_map())
    EXPECT_TRUE(names.contains(std::string(name.as_string()))) << name.as_string();
}

TEST_F(ReleasedJournal, BacklogIsRead) {
  recording_ = Recording("383f24eb");
  const auto backlog = Backlog::Parse(Entries(std::vector{kCheckpointShard}).at("backlog"));
  ASSERT_TRUE(backlog.ok());
  ASSERT_EQ(backlog->items().size(), 2U);
  EXPECT_EQ(backlog->items()[0].state, BacklogState::kPending);
  EXPECT_EQ(backlog->items()[0].rule, "GeneratingPolicy//cel/");
  EXPECT_EQ(backlog->items()[0].object, "ServiceAccount shop/c");
}

}  // namespace
}  // namespace portcullis::background
