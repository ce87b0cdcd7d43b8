// The requester is whoever first made the trigger match. Whatever happens to the requests on their
// way through the journal, a binding for the requester must never name another user.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "background/triggers/journal/journal.h"
#include "promise_cluster.h"

namespace portcullis::simulation {
namespace {

Policy OwnerPolicy(std::string_view operations = {}, std::string_view name = "p") {
  return {.objects = {kBinding.With("<user>")}, .name = name, .operations = operations};
}

// Returns each user that a binding has named since `time`, or names now.
Names UsersSince(PromiseCluster& c, std::uint64_t time = 0) {
  Names out = c.BoundUsers();
  for (const Write& write : c.server().log()) {
    if (write.time > time && write.after.StringAt("kind") == "RoleBinding")
      out.insert(ValueIn(write.after));
  }
  return out;
}

// Returns as soon as the API server has stored the update.
void SendUpdateOfBob(PromiseCluster& c) {
  c.Patch(Trigger{}.Key(), R"({"metadata":{"labels":{"v":"of-bob"}}})", {}, "bob");
}

void KillReplicas(PromiseCluster& c) {
  for (int replica = 0; replica < Cluster::kReplicas; ++replica)
    c.Stop(replica, /*is_graceful=*/false);
}

// A request that the webhook has written to the journal.
struct PastRecord {
  std::string secret;  // as Write::Key
  std::string key;
  std::string json;
};

std::vector<PastRecord> PastRecordsOf(PromiseCluster& c) {
  std::vector<PastRecord> out;
  for (const Write& write : c.server().log()) {
    for (const std::size_t shard : background::kRequestShards) {
      if (write.Key() != "secrets/portcullis/portcullis-journal-" + std::to_string(shard)) continue;
      for (const auto& [key, value] : MapAt(write.after, "data").as_map())
        out.push_back({write.Key(), std::string(key.as_string()), Unpacked(value.as_string())});
    }
  }
  return out;
}

// The record gets another key, because the leader ignores one that it has already removed.
void WriteRecord(PromiseCluster& c, const PastRecord& record) {
  c.Edit(record.secret,
         Fill(R"({"data":{"%1":"%2"}})", {record.key + "0", background::PackEntry(record.json)}),
         std::string(kControllersUser));
}

void TheCreatorStaysTheRequester(PromiseCluster& c) {
  c.Apply(OwnerPolicy());
  c.AddTrigger("a", "ann");
  c.Label("a", "v", "second", "bob");
  c.Restart();
  c.SetValue(kBinding, "eve");
  const std::uint64_t edited = c.now();
  c.Remove(kBinding.Key());
  c.Apply(OwnerPolicy({}, "renamed"));
  c.RemovePolicy();
  c.Label("a", "v", "third", "bob");
  c.Restart();
  c.Remove(kBinding.Key());
  Expect(c.Has(kBinding.Key()) && UsersSince(c, edited) == Names{"ann"});
}

void WhoeverFirstMakesATriggerMatchIsTheRequester(PromiseCluster& c) {
  c.Apply(OwnerPolicy());
  c.Add(Trigger{.labels = R"("on":null)"}, "ann");
  c.Label("a", "on", "yes", "bob");
  c.Label("a", "v", "second", "carl");
  c.Rest();
  Expect(UsersSince(c) == Names{"bob"});
}

void WhoeverLabelsAnOlderTriggerDoesNotBecomeItsOwner(PromiseCluster& c) {
  c.AddTrigger("a", "ann");
  c.Apply(OwnerPolicy());
  c.Label("a", "v", "second", "bob");
  c.AddTrigger("b", "carl");
  c.Rest();
  Expect(UsersSince(c) == Names{"carl"});
}

void TheCreatorIsBoundAfterACrashOfAllReplicas(PromiseCluster& c) {
  c.Apply(OwnerPolicy());
  c.Create(Trigger{}.Json(), "ann");
  SendUpdateOfBob(c);
  KillReplicas(c);
  c.StartReplicas();
  c.Rest();
  Expect(UsersSince(c) == Names{"ann"});
}

void ARequestForAnEarlierObjectOfThatNameBindsNobody(PromiseCluster& c) {
  c.Apply(OwnerPolicy());
  c.SetPaused(true);
  c.Create(Trigger{}.Json(), kRejectedUser);
  c.AddTrigger("a", "ann");
  c.RemoveTrigger("a");
  c.AddTrigger("a", "bob");
  c.SetPaused(false);
  c.Rest();
  Expect(UsersSince(c) == Names{"bob"});
}

void ObjectsOfAnUnknownRequesterStayUnchangedWhileTheTriggerMatches(PromiseCluster& c) {
  c.Apply(OwnerPolicy());
  for (const std::string_view name : {"a", "b", "c"}) c.AddTrigger(name, std::string(name));
  c.LoseJournal();
  c.Lead();
  c.Label("a", "v", "second", "bob");
  c.Apply(OwnerPolicy({}, "renamed"));
  c.RemovePolicy();
  c.Rest();
  Expect(UsersSince(c) == Names{"a", "b", "c"} && c.BoundUsers().size() == 3);
  Expect(c.IsListed(kBinding.Key()));
  c.Label("b", "on", "");
  c.RemoveTrigger("c");
  c.Rest();
  Expect(c.BoundUsers() == Names{"a"});
}

void SharedDataStaysForATriggerWhoseRequestIsUnknown(PromiseCluster& c) {
  const Policy policy{
      {kClaim.Named("shared").With("<user>"), kConfigMap.Named("shared").With("<user>")}};
  c.Apply(policy);
  for (const std::string_view name : {"a", "b"}) c.AddTrigger(name);
  const Names before = c.Identities(policy.objects);
  c.LoseJournal();
  c.Lead();
  c.AddTrigger("visitor", "bob");
  c.Restart();
  for (const std::string_view name : {"a", "visitor"}) c.RemoveTrigger(name);
  c.Rest();
  Expect(c.Identities(policy.objects) == before);
  c.RemoveTrigger("b");
  c.Rest();
  Expect(!c.Has(kClaim.Key("shared")));
}

// The rule that the new policy replaces has recorded no request, because it read none.
void AnObjectStaysIfItsSuccessorLacksTheRequest(PromiseCluster& c) {
  c.Apply({{kConfigMap, kDatabase}});
  c.AddTrigger("a");
  c.Apply({.objects = {kConfigMap.With("<user>")}, .name = "next"});
  c.RemovePolicy();
  c.Rest();
  Expect(c.ValueOf(kConfigMap.Key()) == "made" && c.IsListed(kConfigMap.Key()));
  Expect(!c.Has(kDatabase.Key()));
}

void AnUnrelatedRuleInheritsNoRequest(PromiseCluster& c) {
  c.Apply(OwnerPolicy());
  c.AddTrigger("a", "ann");
  c.Apply({.objects = {kBinding.Named("admin-<name>").With("<user>")}, .name = "next"});
  c.AddTrigger("b", "bob");
  c.RemovePolicy();
  c.Restart();
  c.Rest();
  Expect(c.BoundUsers() == Names{"bob"});
}

void ABindingOfAFailingRunFollowsARenamedPolicy(PromiseCluster& c) {
  Policy policy{.objects = {kPassword, kBinding.With("<user>")}, .operations = kCreateOnly};
  c.Apply(policy);
  c.RefuseWritesOf("Secret");
  c.AddTrigger("a", "ann");
  c.RemovePolicy({}, 1000);
  c.Refuse({});
  policy.name = "next";
  c.Apply(policy, kResyncPeriod);
  Expect(PolicyOf(c.Find(kBinding.Key())) == "next" && UsersSince(c) == Names{"ann"});
}

// A rejected request stays in the journal for 40 seconds.
void ARejectedRequestDelaysNoDeletion(PromiseCluster& c) {
  c.Apply({{kClaim.Named("shared").With("<user>")}});
  c.AddTrigger("a");
  c.Create(Trigger{"rejected"}.Json(), kRejectedUser);
  c.RunFor(kGracePeriod);
  c.RemoveTrigger("a");
  Expect(c.WritesOf(kClaim.Key("shared")) != 0 && c.GoesLater(kClaim.Key("shared")));
}

// In the remaining examples, the rule matches only UPDATE, so it follows its last request.

void ACrashDoesNotBringBackAnEarlierUser(PromiseCluster& c) {
  c.Apply(OwnerPolicy(kUpdateOnly));
  c.AddTrigger("a");
  c.Label("a", "v", "second", "ann");
  SendUpdateOfBob(c);
  Expect(c.RunUntil([&c] { return c.BoundUsers() == Names{"bob"}; }));
  const std::uint64_t crash = c.now();
  c.Interrupt(Interruption::kCrash);
  c.Disturb({.errors = 20});  // so that the request can come after the first pass over the triggers
  c.Rest();
  Expect(UsersSince(c, crash) == Names{"bob"});
}

// A replica that could not reach the journal writes its record once a later request has run.
void ALateRecordDoesNotBringBackAnEarlierUser(PromiseCluster& c, Interruption interruption) {
  c.Apply(OwnerPolicy(kUpdateOnly));
  c.AddTrigger("a");
  c.Label("a", "v", "second", "carl");
  const PastRecord record = PastRecordsOf(c).back();
  c.Label("a", "v", "third", "bob");
  c.RunFor(kResyncPeriod);
  c.Interrupt(interruption);
  const std::uint64_t late = c.now();
  WriteRecord(c, record);
  c.Rest();
  Expect(UsersSince(c, late) == Names{"bob"} && c.Failed().empty());
  c.Label("a", "v", "fourth", "dora");
  Expect(c.BoundUsers() == Names{"dora"});
}

// A webhook that cannot read the trigger records a stranger's copy of an update as it comes.
void AnInventedVersionDoesNotStopLaterRequests(PromiseCluster& c) {
  c.Apply(OwnerPolicy(kUpdateOnly));
  c.AddTrigger("a");
  c.Label("a", "v", "second", "carl");
  c.RunFor(kResyncPeriod);
  PastRecord copy = PastRecordsOf(c).back();
  const auto insert_after = [&copy](std::string_view found, std::string_view text) {
    copy.json.insert(copy.json.rfind(found) + found.size(), text);
  };
  insert_after(R"("resourceVersion":")", "999999");
  insert_after(R"("username":")", "not-");
  WriteRecord(c, copy);
  Expect(c.BoundUsers() == Names{"not-carl"});
  c.Label("a", "v", "third", "bob");
  Expect(c.BoundUsers() == Names{"bob"});
}

// The policy is replaced while no replica runs, and the journal still has Bob's request.
void AnUnfinishedRequestPassesToTheNewRule(PromiseCluster& c, bool has_run) {
  c.Apply(OwnerPolicy(kUpdateOnly));
  c.AddTrigger("a");
  c.Label("a", "v", "second", "ann");
  c.RunFor(kResyncPeriod);
  const Names before = c.Identities({kBinding});
  SendUpdateOfBob(c);
  if (has_run) Expect(c.RunUntil([&c] { return c.BoundUsers() == Names{"bob"}; }));
  KillReplicas(c);
  const std::uint64_t crash = c.now();
  c.RemovePolicy();
  c.Apply(OwnerPolicy(kUpdateOnly, "next"));
  c.StartReplicas();
  c.Rest();
  Expect(c.Identities({kBinding}) == before && PolicyOf(c.Find(kBinding.Key())) == "next");
  Expect((has_run ? UsersSince(c, crash) : c.BoundUsers()) == Names{"bob"});
}

}  // namespace

void RunRequesterExamples() {
  Try<TheCreatorStaysTheRequester>(Generating());
  Try<WhoeverFirstMakesATriggerMatchIsTheRequester>(ClusterWide());
  Try<WhoeverLabelsAnOlderTriggerDoesNotBecomeItsOwner>(ClusterWide());
  Try<TheCreatorIsBoundAfterACrashOfAllReplicas>(ClusterWide().Seeds(4));
  Try<ARequestForAnEarlierObjectOfThatNameBindsNobody>(ClusterWide());
  Try<ObjectsOfAnUnknownRequesterStayUnchangedWhileTheTriggerMatches>(ClusterWide());
  Try<SharedDataStaysForATriggerWhoseRequestIsUnknown>(ClusterWide());
  Try<AnObjectStaysIfItsSuccessorLacksTheRequest>(ClusterWide());
  Try<AnUnrelatedRuleInheritsNoRequest>(ClusterWide());
  Try<ABindingOfAFailingRunFollowsARenamedPolicy>(ClusterWide());
  Try<ARejectedRequestDelaysNoDeletion>(ClusterWide());
  Try<ACrashDoesNotBringBackAnEarlierUser>(Classic().Seeds(8));
  for (const Interruption interruption : {Interruption::kNone, Interruption::kRestart})
    Try<ALateRecordDoesNotBringBackAnEarlierUser>(ClusterWide(), interruption);
  Try<AnInventedVersionDoesNotStopLaterRequests>(Classic());
  for (const bool has_run : {false, true})
    Try<AnUnfinishedRequestPassesToTheNewRule>(ClusterWide(), has_run);
}

}  // namespace portcullis::simulation
