// Judges a TenantHistory by the invariants 3, 15 and 16 of README.md.

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "excuses.h"
#include "invariants.h"
#include "model.h"

namespace portcullis::simulation {
namespace {

class TenantJudge {
 public:
  // All are borrowed.
  TenantJudge(Cluster& cluster, const TenantActor& actor, const TenantHistory& history)
      : cluster_(cluster), actor_(actor), history_(history), excuses_(cluster.observations()) {}

  void CheckAtRest() {
    const std::vector<Write>& log = cluster_.server().log();
    for (; seen_ < log.size(); ++seen_) See(log[seen_]);
    listing_ = cluster_.Listed();
    for (const std::string ns : {"team-0", "team-1"}) {
      const Value tenant = cluster_.server().Find("deployments/" + ns + "/app");
      for (const std::string& key :
           {"persistentvolumeclaims/" + ns + "/files", "secrets/" + ns + "/password"})
        CheckIrreplaceable(key, tenant);
      for (const std::string_view plan : {"basic", "premium"}) {
        CheckAccess(Fill("rolebindings/%1/access-%2", {ns, plan}), tenant, plan);
        CheckAccess(Fill("secrets/%1/pull-%2", {ns, plan}), tenant, plan);
      }
    }
  }

  Verdict verdict;

 private:
  // The updates of one tenant that may replace its password.
  struct Rotations {
    unsigned unused = 0;
    std::vector<Write> done;
  };

  void See(const Write& write) {
    const std::string ns(MetadataField(write.object(), "namespace"));
    if (write.resource->plural == "deployments") {
      if (LabelsOf(write.before).StringAt("plan") != LabelsOf(write.after).StringAt("plan"))
        plan_changes_[ns].push_back(write.time);
      if (write.after.is_null()) {
        deleted_tenants_.insert(UidOf(write.before));
      } else if (history_.rotates && !write.before.is_null() &&
                 LabelsOf(write.after).StringAt("plan") != "none") {
        ++rotations_[ns].unused;
      }
    }
    if (write.before.is_null()) {
      births_[UidOf(write.after)] = write.time;
      if (write.resource->plural == "deployments") unfinished_.insert(UidOf(write.after));
    }
    if (write.resource->plural == "rolebindings") unfinished_.erase(TriggerUidOf(write.after));
    const std::string name(MetadataField(write.before, "name"));
    if (write.resource->plural.ends_with("policies") && write.after.is_null())
      removed_plans_.insert(name);
    if (!IsByControllers(write) || (name != "files" && name != "password")) return;
    if (write.after.is_null()) {
      if (!deleted_tenants_.contains(TriggerUidOf(write.before)))
        verdict.Break(15, write.Key() + " is deleted before its trigger");
    } else if (!doc::DataEqual(FieldAt(write.before, {"data", "v"}),
                               FieldAt(write.after, {"data", "v"}))) {
      CheckNewPassword(write, rotations_[ns]);
    }
  }

  void CheckNewPassword(const Write& write, Rotations& rotations) {
    if (IsReleased(write.before)) return;
    // In a GeneratingPolicy, the binding has a random value too.
    if (verdict.Allow("new password: the creation is retried while its binding is missing",
                      history_.is_cel && unfinished_.contains(TriggerUidOf(write.before)) &&
                          births_[UidOf(write.before)] >= births_[TriggerUidOf(write.before)]))
      return;
    // An update is also repeated as a whole if the write of another object fails.
    const auto may_repeat = [&](const Write& one) {
      return excuses_.MayRepeat(one, write.time) || (excuses_.MayRetry(one.time, one.time + 1000) &&
                                                     write.time < one.time + 2 * kResyncPeriod);
    };
    if (rotations.unused != 0) {
      --rotations.unused;
    } else if (!verdict.Excuse("an update runs again",
                               std::ranges::any_of(rotations.done, may_repeat))) {
      verdict.Break(3, write.Key() + " has got a new password");
    }
    rotations.done.push_back(write);
  }

  bool Is(BacklogState state, const Value& object) const {
    return !object.is_null() && ListedAs(state, listing_).contains(Described(object));
  }
  bool IsHeld(const Value& object) {
    return verdict.Allow("held: Kyverno is predicted",
                         history_.settings.kyverno_compat && Is(BacklogState::kHeld, object));
  }
  // Empty if no policy matches the tenant.
  std::string_view PlanOf(const Value& tenant) const {
    const std::string_view plan = LabelsOf(tenant).StringAt("plan");
    return cluster_.server().Find(actor_.KeyOfPolicy(plan)).is_null() ? "" : plan;
  }

  void CheckIrreplaceable(const std::string& key, const Value& tenant) {
    const Value object = cluster_.server().Find(key);
    if (object.is_null()) {
      if (!PlanOf(tenant).empty()) verdict.Break(16, key + " is missing");
      return;
    }
    if (IsHeld(object)) return;
    const bool is_wanted =
        PolicyOf(object) == PlanOf(tenant) && TriggerUidOf(object) == UidOf(tenant);
    if (is_wanted == Is(BacklogState::kUnclaimed, object))
      verdict.Break(15, key + (is_wanted ? " does not follow again" : " is kept, but not listed"));
  }

  void CheckAccess(const std::string& key, const Value& tenant, std::string_view plan) {
    const Value object = cluster_.server().Find(key);
    const bool is_clone = key.starts_with("secrets/");
    if (IsHeld(object)) return;
    if (PlanOf(tenant) != plan) {
      if (!object.is_null() && !MayStay(object, is_clone))
        verdict.Break(16, key + " is not revoked");
      return;
    }
    if (object.is_null()) {
      if (!MayLackObjects(tenant)) verdict.Break(16, key + " is missing");
      return;
    }
    const Value source = cluster_.server().Find(Fill("secrets/vault/pull-%1", {plan}));
    if (is_clone ? !doc::DataEqual(MapAt(object, "data"), MapAt(source, "data"))
                 : BoundUser(object) != LabelsOf(tenant).StringAt("lead"))
      verdict.Break(16, key + " is stale");
  }

  // Whether a fault came within `duration` of a change of the plan in the object's namespace.
  bool HasDisturbedChange(const Value& object, std::uint64_t duration) const {
    return std::ranges::any_of(
        plan_changes_.at(std::string(MetadataField(object, "namespace"))),
        [&](std::uint64_t time) { return excuses_.MayMiss(time, time + duration); });
  }

  // A rule with random values adds no object beside one that is neither a claim nor a password.
  bool MayLackObjects(const Value& tenant) {
    return history_.is_cel &&
           (verdict.Allow("missing: the rule fails, because another has its claim",
                          Is(BacklogState::kFailed, tenant)) ||
            verdict.Allow("missing: a fault has interrupted the return of its objects",
                          HasDisturbedChange(tenant, 0)));
  }

  bool MayStay(const Value& object, bool is_clone) {
    const bool was_removed = removed_plans_.contains(PolicyOf(object));
    return verdict.Allow("left: a clone outlives its policy", is_clone && was_removed) ||
           (Is(BacklogState::kUnclaimed, object) &&
            (verdict.Allow(
                 "unclaimed: a new leader has not seen its tenant leave",
                 excuses_.HasNewLeaderSince(0) && HasDisturbedChange(object, 2 * kGracePeriod)) ||
             verdict.Allow("unclaimed: its tenant left while its policy was gone", was_removed) ||
             verdict.Allow(
                 "unclaimed: it looks like a copy to a new leader",
                 MayPassForCopy(object) && excuses_.HasNewLeaderSince(births_.at(UidOf(object)))) ||
             verdict.Allow("unclaimed: Kyverno is predicted", history_.settings.kyverno_compat)));
  }

  Cluster& cluster_;
  const TenantActor& actor_;
  const TenantHistory& history_;
  const Excuses excuses_;
  std::size_t seen_ = 0;  // of the writes
  Listing listing_;
  std::map<std::string, std::uint64_t> births_;  // when each UID was created
  std::set<std::string> unfinished_;       // the UIDs of the tenants that have never had a binding
  std::set<std::string> deleted_tenants_;  // UIDs
  std::set<std::string> removed_plans_;    // their policies were deleted at some time
  std::map<std::string, std::vector<std::uint64_t>> plan_changes_;  // their times, by namespace
  std::map<std::string, Rotations> rotations_;                      // by namespace
};

}  // namespace

Verdict Simulate(const TenantHistory& history, std::uint64_t seed, telemetry::Log& log) {
  Cluster cluster(seed, history.settings, log);
  const std::uint64_t start = cluster.now();
  TenantActor actor(cluster, history);
  for (const TenantStep& step : history.steps) actor.Play(step);
  cluster.Heal();
  cluster.RunFor(3 * kResyncPeriod);
  TenantJudge judge(cluster, actor, history);
  judge.CheckAtRest();
  cluster.StopReplicas();
  cluster.StartReplicas();
  cluster.RunFor(2 * kGracePeriod);
  judge.CheckAtRest();
  Summarize(cluster, start, judge.verdict);
  return judge.verdict;
}

}  // namespace portcullis::simulation
