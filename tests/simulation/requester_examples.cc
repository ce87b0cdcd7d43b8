// A rule binds the user who has written a Deployment. Whatever happens to the requests on their way
// through the journal, the binding must name the right user, and never go back to an earlier one.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "background/triggers/journal/journal.h"
#include "change_history.h"
#include "example.h"
#include "model.h"
#include "team_cluster.h"

namespace portcullis::simulation {
namespace {

using Policy = ChangeActor::Policy;

constexpr const char* kBindingOfAnn = "rolebindings/team-0/editor-ann";

std::string_view BoundEditor(Cluster& c) { return BoundUser(c.server().Find(kBindingOfAnn)); }

// Returns the user that the binding names now, and each one that it has named after `time`.
Names EditorsSince(Cluster& c, std::uint64_t time) {
  Names out = {std::string(BoundEditor(c))};
  for (const Write& write : c.server().log()) {
    if (write.time > time && write.Key() == kBindingOfAnn) out.emplace(BoundUser(write.after));
  }
  return out;
}

// Returns as soon as the API server has stored the update.
void SendUpdateOfBob(Cluster& c) {
  c.Patch("deployments/team-0/ann", R"({"metadata":{"labels":{"a":"b"}}})", {}, "bob");
}

void RunUntilBobIsBound(Cluster& c) {
  const std::uint64_t end = c.now() + kUntilListed;
  while (BoundEditor(c) != "bob" && c.now() < end) c.RunFor(1);
}

void KillReplicas(Cluster& c) {
  for (int replica = 0; replica < Cluster::kReplicas; ++replica)
    c.Stop(replica, /*is_graceful=*/false);
}

// A request that the webhook has written to the journal.
struct PastRecord {
  std::string secret;  // as Write::Key
  std::string key;
  std::string json;
};

std::vector<PastRecord> PastRecordsOf(Cluster& c) {
  std::vector<PastRecord> out;
  for (const std::size_t shard : background::kRequestShards) {
    const std::string secret = "secrets/portcullis/portcullis-journal-" + std::to_string(shard);
    for (const Write& write : c.server().log()) {
      if (write.Key() != secret) continue;
      for (const auto& [key, value] : MapAt(write.after, "data").as_map())
        out.push_back({secret, std::string(key.as_string()), Unpacked(value.as_string())});
    }
  }
  return out;
}

// The record gets another key, because the leader ignores one that it has already removed.
void WriteRecord(Cluster& c, const PastRecord& record) {
  const std::string patch =
      Fill(R"({"data":{"%1":"%2"}})", {record.key + "0", background::PackEntry(record.json)});
  Expect(c.Patch(record.secret, patch, {}, std::string(kControllersUser)).ok());
}

void ACrashDoesNotBringBackAnEarlierUser(std::uint64_t seed) {
  TeamCluster c(seed);
  c.Apply({"editors", {"editor"}});
  c.Deploy("ann");
  SendUpdateOfBob(c);
  RunUntilBobIsBound(c);
  const std::uint64_t crash = c.now();
  PlayFault(c, kCrash);
  PlayFault(c, kErrors);  // so that the request can come after the first pass over the triggers
  c.RunFor(3 * kResyncPeriod);
  Expect(EditorsSince(c, crash) == Names{"bob"});
}

// A replica that could not reach the journal writes its records once a later request has run.
void ALateRecordDoesNotBringBackAnEarlierUser(bool is_cel, Action fault) {
  TeamCluster c(1);
  c.Apply({"editors", {"editor"}, is_cel});
  c.Deploy("ann");
  c.Update("ann", "carl");
  const std::vector<PastRecord> records = PastRecordsOf(c);
  Expect(records.size() == 2);
  c.Update("ann", "bob");
  PlayFault(c, fault);
  const std::uint64_t late = c.now();
  for (const PastRecord& record : records) WriteRecord(c, record);
  c.RunFor(3 * kResyncPeriod);
  Expect(EditorsSince(c, late) == Names{"bob"} && c.Listed().empty());
  c.Update("ann", "dora");
  Expect(BoundEditor(c) == "dora");
}

// A webhook that cannot read the trigger records a stranger's copy of an update as it comes.
void AnInventedVersionDoesNotStopLaterRequests() {
  TeamCluster c(1);
  c.Apply({"editors", {"editor"}});
  c.Deploy("ann");
  c.Update("ann", "carl");
  PastRecord copy = PastRecordsOf(c).back();
  const auto insert_after = [&copy](std::string_view found, std::string_view text) {
    copy.json.insert(copy.json.rfind(found) + found.size(), text);
  };
  insert_after(R"("resourceVersion":")", "999999");
  insert_after(R"("username":")", "not-");
  WriteRecord(c, copy);
  c.RunFor(kUntilListed);
  Expect(BoundEditor(c) == "not-carl");
  c.Update("ann", "bob");
  Expect(BoundEditor(c) == "bob");
}

// The policy is replaced while no replica runs, and the journal still has Bob's request.
void AnUnfinishedRequestPassesToTheNewRule(PolicyChange change, bool has_run, Action fault) {
  TeamCluster c(1);
  const Policy old{"old", {"editor"}};
  c.Apply(old);
  c.Deploy("ann");
  const std::string uid = UidOf(c.server().Find(kBindingOfAnn));
  SendUpdateOfBob(c);
  if (has_run) RunUntilBobIsBound(c);
  KillReplicas(c);
  Expect((BoundEditor(c) == "bob") == has_run);
  const std::uint64_t crash = c.now();
  const Policy next{change == PolicyChange::kRecreate ? "old" : "new", old.parts,
                    /*is_cel=*/change == PolicyChange::kConvert};
  c.Delete(old.Key());
  c.StartReplicas();
  while (c.now() < crash + kResyncPeriod && ListedNames(c, BacklogState::kDeleting).empty())
    c.RunFor(100);
  PlayFault(c, fault);
  c.Apply(next);
  c.RunFor(3 * kResyncPeriod);
  const Value binding = c.server().Find(kBindingOfAnn);
  Expect(UidOf(binding) == uid && PolicyOf(binding) == next.name && BoundUser(binding) == "bob");
  Expect(!has_run || EditorsSince(c, crash) == Names{"bob"});
  c.Update("ann", "carl");
  Expect(BoundEditor(c) == "carl" && c.Listed().empty());
}

void AnUnfinishedRequestCountsOnlyIfTheNewRuleMatchesIt(bool is_cel) {
  TeamCluster c(1);
  const Policy old{"old", {"editor"}};
  c.Apply(old);
  c.Deploy("ann");
  SendUpdateOfBob(c);
  KillReplicas(c);
  c.Create(
      Policy{.name = "new", .parts = old.parts, .is_cel = is_cel, .operations = R"(["CREATE"])"}
          .Json());
  c.Delete(old.Key());
  c.StartReplicas();
  c.RunFor(3 * kResyncPeriod);
  Expect(PolicyOf(c.server().Find(kBindingOfAnn)) == "new" && EditorsSince(c, 0) == Names{"ann"});
}

void ABindingOfAFailingRunFollowsARenamedPolicy() {
  TeamCluster c(1);
  TeamCluster::Policy policy{.name = "old", .parts = {"password", "owner"}, .is_cel = true};
  c.Apply(policy);
  c.Refuse([](const match::AdmissionRequest& request) { return request.kind.kind == "Secret"; });
  c.Deploy("ann");
  const std::string binding = "rolebindings/team-0/owner-ann";
  Expect(PolicyOf(c.server().Find(binding)) == "old");
  c.Delete(policy.Key());
  c.RunFor(1000);
  c.Refuse({});
  policy.name = "new";
  c.Apply(policy);
  c.RunFor(kResyncPeriod);
  Expect(PolicyOf(c.server().Find(binding)) == "new" &&
         BoundUser(c.server().Find(binding)) == "ann");
}

}  // namespace

void RunRequesterExamples() {
  ABindingOfAFailingRunFollowsARenamedPolicy();
  AnInventedVersionDoesNotStopLaterRequests();
  for (std::uint64_t seed = 1; seed <= 8; ++seed) ACrashDoesNotBringBackAnEarlierUser(seed);
  for (const Action fault : {kHeal, kRestart}) {
    for (const bool is_cel : {false, true}) ALateRecordDoesNotBringBackAnEarlierUser(is_cel, fault);
    for (const auto change :
         {PolicyChange::kRename, PolicyChange::kConvert, PolicyChange::kRecreate}) {
      for (const bool has_run : {false, true})
        AnUnfinishedRequestPassesToTheNewRule(change, has_run, fault);
    }
  }
  for (const bool is_cel : {false, true})
    AnUnfinishedRequestCountsOnlyIfTheNewRuleMatchesIt(is_cel);
}

}  // namespace portcullis::simulation
