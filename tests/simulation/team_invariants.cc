// Judges a TeamHistory by the invariants 2, 7, 10 and 11 of README.md.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "background/cluster/objects.h"
#include "background/triggers/journal/journal.h"
#include "excuses.h"
#include "invariants.h"
#include "model.h"

namespace portcullis::simulation {
namespace {

class TeamJudge {
 public:
  // Both are borrowed.
  TeamJudge(Cluster& cluster, const TeamActor& actor)
      : cluster_(cluster), actor_(actor), excuses_(cluster.observations()) {}

  void CatchUp() {
    const std::vector<Write>& log = cluster_.server().log();
    for (; seen_ < log.size(); ++seen_) See(log[seen_]);
    listing_ = cluster_.Listed();
  }

  void CheckLongPause() {
    for (const background::Backlog::Item& item : listing_) {
      if (item.rule == "ClusterPolicy//idle/r" && !Exists(item.object))
        verdict.Break(10, "a pause keeps work for the deleted " + item.object);
    }
  }

  void CheckAtRest() {
    CheckQueues();
    for (const auto& [uid, one] : lives_) {
      if (one.kind == "Namespace" && one.name.starts_with("team-") && IsActive(uid))
        CheckNamespace(one);
      if (!IsActive(one.namespace_uid)) continue;
      if (one.kind == "Deployment")
        NeedObject(7, one, "configmaps",
                   one.deleted == 0 ? "author-" + one.user : "receipt-" + uid);
      if (one.deleted == 0 && !CauseKeyOf(one).empty() && !uids_.contains(CauseKeyOf(one)))
        CheckObsolete(one);
    }
  }

  Verdict verdict;

 private:
  // One object, from its creation to its deletion.
  struct Lifetime {
    std::string key, kind, ns, name;  // a Namespace is in itself
    std::string user;                 // who has created it
    std::string namespace_uid;
    std::uint64_t created = 0;
    std::uint64_t deleted = 0;
    bool is_terminating = false;

    std::string Describe() const {
      return kind + " " + (kind == "Namespace" ? "" : ns + "/") + name;
    }
  };

  // The key of the source or policy with which a generated object goes, if there is one.
  static std::string CauseKeyOf(const Lifetime& object) {
    if (object.user != kControllersUser || object.kind != "Secret") return {};
    return (object.name.starts_with("share-") ? "secrets/vault/" : "clusterpolicies//") +
           object.name;
  }

  bool IsActive(const std::string& uid) const {
    return lives_.contains(uid) && lives_.at(uid).deleted == 0 && !lives_.at(uid).is_terminating;
  }
  bool Exists(const std::string& described) const {
    return std::ranges::any_of(
        uids_, [&](const auto& item) { return lives_.at(item.second).Describe() == described; });
  }
  bool Lists(BacklogState state, const std::string& name, const Lifetime& object) const {
    const std::string rule = "ClusterPolicy//" + name.substr(0, name.find('-'));
    return std::ranges::any_of(listing_, [&](const background::Backlog::Item& item) {
      return item.state == state && item.rule.starts_with(rule) && item.object == object.Describe();
    });
  }

  void See(const Write& write) {
    if (IsInternal(write) || write.resource->plural.ends_with("reports")) return;
    const std::string uid = UidOf(write.object());
    Lifetime& one = lives_[uid];
    if (write.before.is_null()) {
      uids_[one.key = write.Key()] = uid;
      one.kind = write.resource->kind;
      one.name = MetadataField(write.after, "name");
      one.ns = MetadataField(write.after, one.kind == "Namespace" ? "name" : "namespace");
      one.user = write.request.user;
      if (!one.ns.empty()) one.namespace_uid = uids_.at("namespaces//" + one.ns);
      one.created = write.time;
      if (IsByControllers(write)) CheckCreation(one, TriggerUidOf(write.after));
    }
    one.is_terminating = background::IsTerminating(write.object());
    if (!write.after.is_null()) return;
    one.deleted = write.time;
    uids_.erase(one.key);
    if (IsByControllers(write)) CheckDeletion(one, write.before);
  }

  void CheckCreation(const Lifetime& object, const std::string& trigger_uid) {
    const Lifetime& trigger = lives_.at(trigger_uid);
    std::string namesake;
    // A receipt is about a deletion, whatever has that name now.
    if (trigger.deleted != 0 && uids_.contains(trigger.key) && !object.name.starts_with("receipt"))
      namesake = uids_.at(trigger.key);
    if (trigger.namespace_uid != object.namespace_uid) namesake = object.namespace_uid;
    if (!namesake.empty() &&
        !verdict.Excuse("a namesake has just appeared",
                        excuses_.MayCreateOnOldState(lives_.at(namesake).created, object.created)))
      verdict.Break(10,
                    object.key + " is generated for an earlier " + lives_.at(namesake).Describe());
  }

  void CheckDeletion(const Lifetime& object, const Value& stored) {
    if (!IsActive(TriggerUidOf(stored))) return;
    const std::string cause = CauseKeyOf(object);
    const bool has_waited = std::ranges::any_of(lives_, [&](const auto& item) {
      const Lifetime& one = item.second;
      return one.key == cause &&
             (SourceUidOf(stored).empty() || SourceUidOf(stored) == item.first) &&
             one.deleted != 0 && one.deleted + kGracePeriod <= object.deleted;
    });
    if (!has_waited || (uids_.contains(cause) &&
                        !verdict.Excuse("a cause has just ended",
                                        excuses_.MayActOnOldState(
                                            lives_.at(uids_.at(cause)).created, object.deleted))))
      verdict.Break(2, object.key + " is deleted without a cause, or within its grace period");
  }

  void NeedObject(int invariant, const Lifetime& trigger, std::string_view resource,
                  const std::string& name) {
    const std::string key = Fill("%1/%2/%3", {resource, trigger.ns, name});
    if (uids_.contains(key)) return;
    if (!actor_.Refuses(match::Operation::kCreate, trigger.ns, name))
      return verdict.Break(invariant, key + " is missing, although nothing refuses it");
    if (!Lists(BacklogState::kFailed, name, trigger))
      verdict.Break(invariant, key + " is refused, and its trigger is not listed");
    ++verdict.allowances["failed: a creation is refused"];
  }

  void CheckNamespace(const Lifetime& space) {
    NeedObject(7, space, "configmaps", "creator-" + space.user);
    NeedObject(11, space, "configmaps", "quota");
    for (const auto& [key, uid] : uids_) {
      if (key.starts_with("secrets/vault/") || key.starts_with("clusterpolicies//access-"))
        NeedObject(11, space, "secrets", lives_.at(uid).name);
    }
  }

  void CheckObsolete(const Lifetime& object) {
    const bool is_of_policy = object.name.starts_with("access");
    const bool is_due = Lists(BacklogState::kDeleting, object.name, object);
    const auto is_unseen = [&](const auto& item) {
      const Lifetime& policy = item.second;
      return policy.key == CauseKeyOf(object) && excuses_.MayMiss(policy.deleted, policy.deleted);
    };
    if (is_due && actor_.Refuses(match::Operation::kDelete, object.ns, object.name)) {
      ++verdict.allowances["deleting: the deletion is refused"];
    } else if (is_due && is_of_policy &&
               Lists(BacklogState::kFailed, object.name, lives_.at(object.namespace_uid))) {
      ++verdict.allowances["deleting: a newer rule for that kind fails in that namespace"];
    } else if (is_of_policy && Lists(BacklogState::kUnclaimed, object.name, object) &&
               std::ranges::any_of(lives_, is_unseen)) {
      ++verdict.allowances["unclaimed: the last version of its policy is not known"];
    } else if (Lists(BacklogState::kUnclaimed, object.name, object) &&
               MayPassForCopy(cluster_.server().Find(object.key)) &&
               excuses_.HasNewLeaderSince(object.created)) {
      ++verdict.allowances["unclaimed: it looks like a copy to a new leader"];
    } else {
      verdict.Break(11, object.key + " outlives its source or policy");
    }
  }

  std::size_t KeysIn(const auto& shards) const {
    std::size_t count = 0;
    for (const std::size_t shard : shards) {
      const std::string key = "secrets/portcullis/portcullis-journal-" + std::to_string(shard);
      count += MapAt(cluster_.server().Find(key), "data").size();
    }
    return count;
  }

  // How many requests of the rule about objects of this name may still be retried.
  std::ptrdiff_t OpenRequests(const background::Backlog::Item& item) const {
    return std::ranges::count_if(lives_, [&](const auto& entry) {
      const Lifetime& one = entry.second;
      if (one.Describe() != item.object) return false;
      if (item.rule != "ClusterPolicy//receipt/r") return one.deleted == 0;
      return one.deleted != 0 && lives_.at(one.namespace_uid).deleted == 0;
    });
  }

  void CheckQueues() {
    std::map<std::string, std::ptrdiff_t> failures;  // by rule and trigger
    std::size_t failed = 0;
    for (const background::Backlog::Item& item : listing_) {
      if (item.state != BacklogState::kFailed || item.object.starts_with("ClusterPolicy")) continue;
      ++failed;
      if (++failures[item.rule + item.object] > OpenRequests(item))
        verdict.Break(10, item.rule + " keeps failing for a deleted " + item.object);
    }
    if (KeysIn(background::kRequestShards) != 0 || KeysIn(background::kKeptShards) > failed)
      verdict.Break(10, "the journal has work that is not listed");
  }

  Cluster& cluster_;
  const TeamActor& actor_;
  const Excuses excuses_;
  std::size_t seen_ = 0;  // of the writes
  Listing listing_;
  std::map<std::string, Lifetime> lives_;    // by UID
  std::map<std::string, std::string> uids_;  // of the objects that exist, by key
};

}  // namespace

Verdict Simulate(const TeamHistory& history, std::uint64_t seed, telemetry::Log& log) {
  constexpr std::uint64_t kUntilLeading = 6000;
  // A request stays undecided for 40 s, a Lease expires, and a failure counts as lasting after 20
  // s.
  constexpr std::uint64_t kUntilRest = 60'000;
  constexpr std::uint64_t kLongestWork = 300'000;
  Cluster cluster(seed, {.slow_creations = SlowCreationsOf(seed)}, log);
  const std::uint64_t start = cluster.now();
  TeamActor actor(cluster);
  TeamJudge judge(cluster, actor);
  cluster.StartReplicas();
  cluster.RunFor(kUntilLeading);
  for (const TeamStep& step : history.steps) {
    actor.Play(step);
    judge.CatchUp();
    if (step.action == TeamAction::kLongPause) judge.CheckLongPause();
  }
  const auto drain = [&] {
    const std::uint64_t end = cluster.now() + kLongestWork;
    while (cluster.HasQueuedWork() && cluster.now() < end) cluster.RunFor(700);
    if (cluster.HasQueuedWork()) judge.verdict.Break(10, "a queue never becomes empty");
  };
  cluster.Heal();
  cluster.Pause(false);
  cluster.RunFor(kUntilRest);
  drain();
  cluster.RetryFailed();  // instead of waiting for up to 15 minutes
  cluster.RunFor(2 * kGracePeriod);
  drain();
  judge.CatchUp();
  judge.CheckAtRest();
  Summarize(cluster, start, judge.verdict);
  return judge.verdict;
}

}  // namespace portcullis::simulation
