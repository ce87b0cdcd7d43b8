// Judges a ShareHistory by the invariants 23 to 25 of README.md.

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "background/triggers/journal/journal.h"
#include "background/triggers/journal/sync_state_store.h"
#include "excuses.h"
#include "invariants.h"
#include "model.h"

namespace portcullis::simulation {
namespace {

class ShareJudge {
 public:
  // Both arguments are borrowed.
  ShareJudge(Cluster& cluster, const ShareHistory& history)
      : cluster_(cluster), history_(history), excuses_(cluster.observations()) {}

  Verdict Judge() {
    for (const Write& write : cluster_.server().log()) See(write);
    const Listing listing = cluster_.Listed();
    for (const auto& [uid, workload] : workloads_) {
      if (workload.deletion == nullptr) CheckHasData(workload);
    }
    for (const auto& [key, object] : cluster_.server().objects()) {
      if (!PolicyOf(object).empty()) CheckIsWantedOrListed(key, object, listing);
    }
    // One list may show the work of a resync.
    cluster_.RunFor(kResyncPeriod / 4);
    // A waiting deletion notices only at its next run, within a minute, that its object has passed
    // on.
    constexpr std::uint64_t kUntilRunAgain = 60'000;
    if (ListedAs(BacklogState::kPending, cluster_.Listed()).contains("a deleted object"))
      cluster_.RunFor(kUntilRunAgain + kResyncPeriod / 4);
    for (const std::string& trigger : ListedAs(BacklogState::kPending, cluster_.Listed())) {
      if (ListedAs(BacklogState::kPending, listing).contains(trigger) &&
          !verdict_.Allow("pending: a hold keeps the new policy from taking its password",
                          AwaitsHeldPassword(trigger, listing)))
        verdict_.Break(24, "work for " + trigger + " still waits");
    }
    return verdict_;
  }

 private:
  // The writes point into the API server's log.
  struct Workload {
    const Write* creation = nullptr;
    const Write* deletion = nullptr;

    std::string_view data() const { return LabelsOf(creation->after).StringAt("data"); }
  };
  struct Part {
    const Write* creation = nullptr;
    // When it last passed from each workload to another, by the UID of the former.
    std::map<std::string, std::uint64_t> left_milliseconds;
  };

  static std::string_view DataOf(const Value& part) {
    const std::string_view name = MetadataField(part, "name");
    return name.substr(name.find('-') + 1);
  }
  static bool IsAmong(const Write& write, const auto& shards) {
    return std::ranges::any_of(shards, [&](std::size_t shard) {
      return write.Key() == "secrets/portcullis/portcullis-journal-" + std::to_string(shard);
    });
  }

  void See(const Write& write) {
    if (write.Key() == "leases/portcullis/portcullis-controllers" &&
        MapAt(write.before, "spec").StringAt("holderIdentity") !=
            MapAt(write.after, "spec").StringAt("holderIdentity"))
      elected_milliseconds_ = write.time;
    if (IsAmong(write, background::kRequestShards)) SeeRecords(write);
    if (IsAmong(write, background::kOriginShards)) stored_requests_[write.Key()] = write.after;
    if (write.resource->plural.ends_with("policies") && write.subresource.empty()) {
      policy_change_ = &write;
      policy_creations_.emplace(MetadataField(write.object(), "name"), write.version);
    }
    if (write.resource->group == "apps") {
      if (write.before.is_null()) workloads_[UidOf(write.after)] = {&write, nullptr};
      if (write.after.is_null()) workloads_.at(UidOf(write.before)).deletion = &write;
    }
    if (PolicyOf(write.object()).empty()) return;
    Part& part = parts_[UidOf(write.object())];
    if (write.before.is_null()) {
      part.creation = &write;
    } else if (write.after.is_null()) {
      if (RuleOf(write.before) != "notes") CheckDeletion(write);
    } else if (TriggerUidOf(write.before) != TriggerUidOf(write.after)) {
      part.left_milliseconds[TriggerUidOf(write.before)] = write.time;
      CheckInheritance(write);
    }
  }

  void SeeRecords(const Write& write) {
    for (const auto& [key, packed] : MapAt(write.after, "data").as_map()) {
      if (MapAt(write.before, "data").Find(key.as_string()) != nullptr) continue;
      const Value entry = cluster_.server().Parse(Unpacked(packed.as_string()));
      records_.try_emplace(UidOf(FieldAt(entry, {"request", "object"})), &write);
    }
  }

  // Returns the write with which the webhook recorded the workload's creation, or null. It records
  // nothing in Kyverno's time, and a GeneratingPolicy admits a request that it cannot record.
  const Write* RecordOf(const Workload& workload) const {
    const auto found = records_.find(UidOf(workload.creation->after));
    return found == records_.end() || found->second->version > workload.creation->version
               ? nullptr
               : found->second;
  }

  bool HasOtherPolicy(const Workload& workload, const Value& part) const {
    return history_.workloads == Workloads::kBothInTwoPolicies &&
           workload.creation->resource != workloads_.at(TriggerUidOf(part)).creation->resource;
  }

  // A rule without generateExisting does not run for a workload that is older than the rule. Such a
  // workload goes on wanting only what the rule has inherited from its earlier version.
  bool Wants(const Workload& workload, const Value& part) const {
    if (workload.deletion != nullptr || workload.data() != DataOf(part)) return false;
    const bool has_other_policy = HasOtherPolicy(workload, part);
    const bool policy_never_changes =
        has_other_policy && workload.creation->resource->plural == "statefulsets";
    const Write& made = *parts_.at(UidOf(part)).creation;
    const bool is_inherited =
        !has_other_policy && made.version < policy_change_->version &&
        workload.creation->version > policy_creations_.at(PolicyOf(made.after));
    return workload.creation->version > policy_change_->version || policy_never_changes ||
           is_inherited;
  }

  void CheckDeletion(const Write& write) {
    constexpr std::uint64_t kMinute = 60'000;
    const Workload& owner = workloads_.at(TriggerUidOf(write.before));
    if (owner.deletion == nullptr)
      return verdict_.Break(23, write.Key() + " is deleted before its trigger");
    for (const auto& [uid, other] : workloads_) {
      const bool was_there = other.creation->version < owner.deletion->version;
      if (!Wants(other, write.before) ||
          !(was_there || other.creation->time + kMinute <= write.time))
        continue;
      if (!MayBeUnknownHeir(other, owner, write))
        verdict_.Break(
            23, Fill("%1 is deleted, although %2 wants it", {write.Key(), other.creation->Key()}));
    }
  }

  // Returns whether the journal has the workload's request for the rule of `part`. If the workload
  // belongs to the other policy, that of any rule counts.
  bool HasStoredRequest(const Workload& workload, const Value& part) const {
    const std::string uid = UidOf(workload.creation->after);
    const std::string rule = history_.is_cel
                                 ? Fill("GeneratingPolicy//%1/", {PolicyOf(part)})
                                 : Fill("ClusterPolicy//%1/%2", {PolicyOf(part), RuleOf(part)});
    const std::string key =
        HasOtherPolicy(workload, part)
            ? "." + uid
            : background::JournalKeyOf({rule, uid}, background::JournalPart::kRequest);
    return std::ranges::any_of(stored_requests_, [&](const auto& secret) {
      return std::ranges::any_of(MapAt(secret.second, "data").as_map(), [&](const auto& entry) {
        return entry.key.as_string().ends_with(key);
      });
    });
  }

  // Recognises the cases in which the manual admits that `deletion` can miss `heir`.
  bool MayBeUnknownHeir(const Workload& heir, const Workload& owner, const Write& deletion) {
    const Leadership leader{deletion.request.replica, elected_milliseconds_};
    const std::uint64_t shown = excuses_.WhenShown(leader, *owner.deletion);
    const auto is_late = [&](const Write* write) {
      // The deleting job has taken its facts when it began.
      constexpr std::uint64_t kLongestJob = 1000;
      const std::uint64_t decided = std::max(write->time, deletion.time - kLongestJob);
      return excuses_.IsWatchLate(leader, *write, std::min(shown, decided));
    };
    const auto& left = parts_.at(UidOf(deletion.before)).left_milliseconds;
    const auto when_left = left.find(UidOf(heir.creation->after));
    const bool saw_it_leave = when_left != left.end() && when_left->second > leader.since;
    const bool is_other_kind = heir.creation->resource != owner.creation->resource;
    const bool reads_requester = history_.reads_requester;
    constexpr std::uint64_t kLongestWaitForRequests = 30'000;
    const Write* record = reads_requester ? RecordOf(heir) : nullptr;
    const bool has_run = HasStoredRequest(heir, deletion.before);
    // A request that was recorded for a rule is discarded if that rule is removed before it runs.
    const bool is_unknown = record == nullptr || heir.creation->version < policy_change_->version;
    const std::uint64_t wait_began = std::max(owner.deletion->time, leader.since);
    return verdict_.Allow("lost: its heir's request is unknown",
                          reads_requester && is_unknown && !has_run && !saw_it_leave) ||
           verdict_.Allow("lost: the journal's watch is late",
                          record != nullptr && is_late(record)) ||
           verdict_.Allow("lost: its heir's request has not run within 30 seconds",
                          record != nullptr && !has_run &&
                              wait_began + kLongestWaitForRequests <= deletion.time) ||
           verdict_.Allow("lost: the watch of its heir's kind is late",
                          is_other_kind && is_late(heir.creation)) ||
           verdict_.Allow("lost: the list of its heir's kind is forbidden",
                          is_other_kind && excuses_.IsListForbidden(
                                               leader, *heir.creation->resource, deletion.time));
  }

  // In a calm cluster, a workload does not get what its predecessor has left a second earlier.
  void CheckInheritance(const Write& write) {
    constexpr std::uint64_t kUntilDeleted = 1000;
    const Workload& next = workloads_.at(TriggerUidOf(write.after));
    const Write* gone = workloads_.at(TriggerUidOf(write.before)).deletion;
    if (gone == nullptr || gone->time + kUntilDeleted > next.creation->time) return;
    const auto bridges_the_gap = [&](const auto& item) {
      const Workload& other = item.second;
      return other.data() == next.data() && other.creation->time < gone->time + kUntilDeleted &&
             (other.deletion == nullptr || other.deletion->version > gone->version);
    };
    const auto has_left_lately = [&](const auto& item) {
      return item.second > gone->time && item.second < write.time &&
             item.second + 3 * kUntilDeleted > next.creation->time;
    };
    const auto& left = parts_.at(UidOf(write.before)).left_milliseconds;
    if (!std::ranges::any_of(workloads_, bridges_the_gap) && !MayOutliveOwner(write.before) &&
        !verdict_.Allow("inherited: a deleted workload's request has just passed it on",
                        history_.reads_requester && std::ranges::any_of(left, has_left_lately)))
      verdict_.Break(25, write.Key() + " passes to a workload that came after its trigger went");
  }

  bool MayOutliveOwner(const Value& part) {
    const std::uint64_t created = parts_.at(UidOf(part)).creation->time;
    const Workload& owner = workloads_.at(TriggerUidOf(part));
    return verdict_.Allow("kept: Kyverno is predicted", history_.settings.kyverno_compat) ||
           verdict_.Allow("kept: its policy has changed",
                          excuses_.MayBeUnwatched(policy_change_->time, created)) ||
           verdict_.Allow("kept: another policy has waited for it",
                          history_.workloads == Workloads::kBothInTwoPolicies) ||
           verdict_.Allow("kept: it looks like a copy", MayPassForCopy(part)) ||
           verdict_.Excuse("a fault has hidden the deletion of a trigger",
                           excuses_.IsDisturbed(owner.creation->time, owner.deletion->time));
  }

  // Returns whether a password still has the labels of this deleted workload, and is listed, while
  // Kyverno is predicted and another workload fails.
  bool AwaitsHeldPassword(const std::string& trigger, const Listing& listing) const {
    if (!history_.settings.kyverno_compat || ListedAs(BacklogState::kFailed, listing).empty())
      return false;
    return std::ranges::any_of(cluster_.server().objects(), [&](const auto& stored) {
      const Value& part = stored.second;
      if (PolicyOf(part).empty() || RuleOf(part) != "password") return false;
      const Workload& owner = workloads_.at(TriggerUidOf(part));
      return owner.deletion != nullptr && Described(owner.creation->after) == trigger &&
             std::ranges::count(listing, Described(part), &background::Backlog::Item::object) != 0;
    });
  }

  void CheckHasData(const Workload& workload) {
    for (const std::string_view part :
         {"persistentvolumeclaims/team-0/files-", "secrets/team-0/password-"}) {
      const std::string key = Fill("%1%2", {part, workload.data()});
      if (cluster_.server().Find(key).is_null() &&
          !verdict_.Allow("missing: its workload is older than its policy",
                          workload.creation->version < policy_change_->version) &&
          !verdict_.Allow("missing: its request was not recorded",
                          history_.reads_requester && RecordOf(workload) == nullptr))
        verdict_.Break(24, workload.creation->Key() + " lacks " + key);
    }
  }

  void CheckIsWantedOrListed(const std::string& key, const Value& part, const Listing& listing) {
    const auto has_label = [&](const auto& item) {
      return item.second.deletion == nullptr && item.second.data() == DataOf(part);
    };
    if (std::ranges::any_of(workloads_, has_label)) return;
    const bool is_listed =
        std::ranges::count(listing, Described(part), &background::Backlog::Item::object) != 0;
    if (!is_listed || !MayOutliveOwner(part))
      verdict_.Break(24, key + (is_listed ? " is not deleted" : " is neither deleted nor listed"));
  }

  Cluster& cluster_;
  const ShareHistory& history_;
  const Excuses excuses_;
  Verdict verdict_;
  std::map<std::string, Workload> workloads_;  // by UID
  std::map<std::string, Part> parts_;          // by UID
  // The last write of a policy.
  const Write* policy_change_ = nullptr;
  // The resourceVersion with which each policy was created, by name.
  std::map<std::string, std::int64_t> policy_creations_;
  // The write that first recorded a request for each workload, by UID.
  std::map<std::string, const Write*> records_;
  // Each Secret of the journal in which rules store their requests.
  std::map<std::string, Value> stored_requests_;
  // When the Lease last changed hands.
  std::uint64_t elected_milliseconds_ = 0;
};

}  // namespace

Verdict Simulate(const ShareHistory& history, std::uint64_t seed, telemetry::Log& log) {
  Cluster cluster(seed, history.settings, log);
  const std::uint64_t start = cluster.now();
  ShareActor actor(cluster, history);
  for (const ShareStep& step : history.steps) actor.Play(step);
  cluster.Heal();
  cluster.StartReplicas();
  cluster.RunFor(4 * kResyncPeriod);
  Verdict verdict = ShareJudge(cluster, history).Judge();
  Summarize(cluster, start, verdict);
  return verdict;
}

}  // namespace portcullis::simulation
