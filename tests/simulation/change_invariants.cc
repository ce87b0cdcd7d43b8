// Judges a ChangeHistory by the invariants 3 and 12 to 14 of README.md.

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "excuses.h"
#include "invariants.h"
#include "model.h"

namespace portcullis::simulation {
namespace {

class ChangeJudge {
 public:
  // All are borrowed.
  ChangeJudge(Cluster& cluster, const ChangeActor& actor, const Settings& settings)
      : cluster_(cluster), actor_(actor), settings_(settings), excuses_(cluster.observations()) {}

  // Call it after each step, because it asks the actor about the last change.
  void CatchUp() {
    const std::vector<Write>& log = cluster_.server().log();
    for (; seen_ < log.size(); ++seen_) See(log[seen_]);
  }

  void CheckAtRest() {
    for (const auto& [uid, app] : apps_) {
      if (app.deleted == 0) CheckHasObjects(app);
    }
    const Listing listing = cluster_.Listed();
    for (const auto& [key, object] : cluster_.server().objects()) {
      if (PolicyOf(object).empty() || PolicyOf(object) == kRivalPolicy) continue;
      const auto is_listed = [&, name = Described(object)](BacklogState state) {
        return ListedAs(state, listing).contains(name);
      };
      if (verdict.Allow("held: Kyverno is predicted",
                        settings_.kyverno_compat && is_listed(BacklogState::kHeld)))
        continue;
      const auto stays_held = [&, name = Described(object)](const auto& item) {
        return item.object == name && item.detail.find("its update is held") != std::string::npos;
      };
      if (verdict.Allow("left: a held object does not move in a split",
                        settings_.kyverno_compat && std::ranges::any_of(listing, stays_held)))
        continue;
      if (verdict.Allow("left: it was merged into a rule that has no request for its trigger",
                        RuleOf(object) == "password" && is_listed(BacklogState::kUnclaimed) &&
                            LacksRequestOfCreation(apps_.at(TriggerUidOf(object)), listing)))
        continue;
      if (is_listed(BacklogState::kUnclaimed) && LooksLikeCopy(object)) continue;
      if (apps_.at(TriggerUidOf(object)).deleted == 0) {
        CheckFollows(key, object, listing);
      } else if (!is_listed(BacklogState::kUnclaimed) ||
                 !(MayOutliveTrigger(object) || HasPassedToDeletedHeir(object))) {
        verdict.Break(14, key + " outlives its trigger");
      }
    }
  }

  Verdict verdict;

 private:
  static constexpr std::string_view kParts[] = {"claim",    "files", "shared", "access",
                                                "password", "owner", "editor"};

  struct App {
    std::string ns;
    std::string name;
    std::set<std::string_view> changing_parts;  // their policies changed while it was created
    std::vector<std::string> writers;           // the first has created it
    bool has_owner = false;                     // a rule has run for the request that created it
    std::uint64_t created = 0;
    std::uint64_t deleted = 0;
    std::int64_t created_version = 0;
    std::int64_t deleted_version = 0;
  };
  struct Generated {
    std::uint64_t created = 0;
    std::uint64_t labelled = 0;  // when it got its present policy and trigger
    std::int64_t labelled_version = 0;
  };

  static bool IsShared(const Value& object) {
    return RuleOf(object) == MetadataField(object, "name");
  }

  void See(const Write& write) {
    if (write.resource->plural.ends_with("policies") && write.subresource.empty()) {
      const std::string name(MetadataField(write.object(), "name"));
      policy_writes_.insert(write.time);
      policy_versions_[name] = write.version;
      deleted_policies_.erase(name);
      if (write.after.is_null()) deleted_policies_[name] = write.time;
      if (write.resource->plural == "clusterpolicies") classic_policies_.insert(name);
    }
    if (write.resource->plural == "deployments") return SeeApp(write);
    if (!IsByControllers(write) || PolicyOf(write.object()).empty()) return;
    if (write.after.is_null()) return CheckDeletion(write);
    Generated& object = objects_[UidOf(write.after)];
    if (write.before.is_null()) object.created = write.time;
    lost_.erase({std::string(MetadataField(write.after, "namespace")), RuleOf(write.after)});
    if (PolicyOf(write.before) != PolicyOf(write.after) ||
        TriggerUidOf(write.before) != TriggerUidOf(write.after)) {
      object.labelled = write.time;
      object.labelled_version = write.version;
    }
    App& app = apps_.at(TriggerUidOf(write.after));
    app.has_owner = app.has_owner || RuleOf(write.after) == "owner";
    CheckUser(write);
    if (write.before.is_null()) return;
    if (PolicyOf(write.after) == kRivalPolicy && PolicyOf(write.before) != kRivalPolicy &&
        !IsLeftoverForTenant(write))
      verdict.Break(12, write.Key() + " passes to a tenant's policy");
    if (RuleOf(write.after) == "password" && ChangesData(write))
      verdict.Break(3, write.Key() + " has got a new password");
  }

  void SeeApp(const Write& write) {
    App& app = apps_[UidOf(write.object())];
    app.ns = MetadataField(write.object(), "namespace");
    app.name = MetadataField(write.object(), "name");
    if (write.before.is_null()) app.created = write.time;
    if (write.before.is_null()) app.created_version = write.version;
    for (const std::string_view part : kParts) {
      const ChangeActor::Period change = actor_.LastChangeOf(part);
      if (app.created >= change.from && app.created < change.to) app.changing_parts.insert(part);
    }
    if (write.after.is_null()) app.deleted = write.time;
    if (write.after.is_null()) app.deleted_version = write.version;
    if (!write.after.is_null() && write.subresource.empty())
      app.writers.push_back(write.request.user);
  }

  void CheckUser(const Write& write) {
    const std::vector<std::string>& writers = apps_.at(TriggerUidOf(write.after)).writers;
    const std::string_view user = BoundUser(write.after);
    const std::string part = RuleOf(write.after);
    const bool is_later_writer =
        std::ranges::count(writers, user) != 0 && user >= BoundUser(write.before);
    if ((part == "owner" && user != writers.front()) || (part == "editor" && !is_later_writer))
      verdict.Break(13, write.Key() + " binds the wrong user");
  }

  void CheckDeletion(const Write& write) {
    const Value& object = write.before;
    if (PolicyOf(object) == kRivalPolicy) return;
    const App& trigger = apps_.at(TriggerUidOf(object));
    if (trigger.deleted == 0 && HasFailingSuccessor(write)) {
      lost_.emplace(trigger.ns, RuleOf(object));
      return;
    }
    if (trigger.deleted == 0)
      return verdict.Break(12, write.Key() + " is deleted, although its trigger still wants it");
    const ChangeActor::Period change = actor_.LastChangeOf(RuleOf(object));
    constexpr std::uint64_t kMinute = 60'000;
    std::vector<const App*> wanting;
    for (const auto& [uid, other] : apps_) {
      const bool is_in_time =
          other.created_version < trigger.deleted_version || other.created + kMinute <= write.time;
      const bool is_excused =
          other.created < objects_.at(UidOf(object)).created && MayLack(other, RuleOf(object));
      if (other.ns == trigger.ns && other.deleted == 0 && is_in_time && !is_excused)
        wanting.push_back(&other);
    }
    if (!IsShared(object) || wanting.empty()) return;
    lost_.emplace(trigger.ns, RuleOf(object));
    const bool awaits_takeover = PolicyOf(object) != actor_.PolicyFor(RuleOf(object)).name &&
                                 !deleted_policies_.contains(PolicyOf(object));
    const bool is_in_split = awaits_takeover && trigger.deleted <= change.to;
    const std::string& successor = actor_.PolicyFor(RuleOf(object)).name;
    const bool was_removed_first =
        !policy_versions_.contains(successor) ||
        policy_versions_.at(successor) > policy_versions_.at(PolicyOf(object));
    const bool is_binding = object.StringAt("kind") == "RoleBinding";
    const auto is_older = [&](const App* other) { return other->created < change.to; };
    const auto has_just_failed = [&](const App* other) {
      return excuses_.MayBeUnwatched(other->created, write.time) &&
             excuses_.HasFailedCallBetween(other->created, write.time);
    };
    const bool has_gone_before = gone_in_split_.contains({trigger.ns, RuleOf(object)}) &&
                                 std::ranges::all_of(wanting, is_older);
    if (is_in_split) gone_in_split_.emplace(trigger.ns, RuleOf(object));
    if (!verdict.Allow("deleted at once: a binding's trigger went in the middle of a split",
                       is_in_split && is_binding) &&
        !verdict.Allow("deleted at once: it left its policy before the new one was applied",
                       is_in_split && was_removed_first) &&
        !verdict.Recognise(KnownOutcome::kBindingOfFailingHeir,
                           is_binding && (HaveCallsFailedSinceChange(change, write.time) ||
                                          std::ranges::all_of(wanting, has_just_failed))) &&
        !verdict.Allow("deleted again: after a split, the new policy never ran for older triggers",
                       has_gone_before && !is_binding) &&
        !verdict.Recognise(KnownOutcome::kBindingAfterSplit, has_gone_before && is_binding))
      verdict.Break(12, write.Key() + " is deleted, although another trigger still wants it");
  }

  // The binding has moved to another policy, and calls have failed throughout its grace period.
  bool HasFailingSuccessor(const Write& deletion) {
    const Value& object = deletion.before;
    const std::uint64_t grace_began = deletion.time - kGracePeriod;
    return verdict.Recognise(KnownOutcome::kBindingOfFailingSuccessor,
                             object.StringAt("kind") == "RoleBinding" &&
                                 PolicyOf(object) != actor_.PolicyFor(RuleOf(object)).name &&
                                 actor_.LastChangeOf(RuleOf(object)).from <= grace_began &&
                                 excuses_.HasFailedCallsThroughout(grace_began, deletion.time));
  }

  bool HaveCallsFailedSinceChange(const ChangeActor::Period& change, std::uint64_t now) const {
    return change.from < now && now < change.from + kGracePeriod &&
           excuses_.HasFailedCallsThroughout(change.from, now);
  }

  // A tenant's rule gets what a removed rule has left without a trigger. It may take the object
  // over in the last tenth of the grace period, and under the prediction it overwrites it
  // afterwards.
  bool IsLeftoverForTenant(const Write& write) {
    const auto removed = deleted_policies_.find(PolicyOf(write.before));
    return verdict.Recognise(KnownOutcome::kLeftoverForTenant,
                             removed != deleted_policies_.end() &&
                                 removed->second + kGracePeriod * 9 / 10 <= write.time &&
                                 (settings_.kyverno_compat || !ChangesData(write)) &&
                                 apps_.at(TriggerUidOf(write.before)).deleted != 0);
  }

  bool HasPassedToDeletedHeir(const Value& object) {
    const Generated& known = objects_.at(UidOf(object));
    const std::uint64_t deleted = apps_.at(TriggerUidOf(object)).deleted;
    return verdict.Recognise(
        KnownOutcome::kBindingOfDeletedHeir,
        RuleOf(object) == "access" && deleted <= known.labelled &&
            excuses_.MayBeUnwatched(deleted, known.labelled) &&
            cluster_.observations().unanswered.contains(known.labelled_version));
  }

  // Whether a policy may have changed before a leader could act on what happened at `time`.
  bool MayBeOvertaken(std::uint64_t time) const {
    const auto next = policy_writes_.lower_bound(time);
    return next != policy_writes_.end() &&
           (excuses_.MayBeUnwatched(time, *next) || excuses_.MayMiss(time, time));
  }

  bool HasPolicyWriteNear(std::uint64_t time) const {
    constexpr std::uint64_t kNear = 5000;
    const auto next = policy_writes_.lower_bound(time - kNear);
    return next != policy_writes_.end() && *next <= time + kNear;
  }

  // A rule without generateExisting never runs for a trigger that its predecessor has missed.
  bool MayLack(const App& app, std::string_view part) {
    return verdict.Allow("missing: its trigger came in the middle of a change",
                         app.changing_parts.contains(part)) ||
           verdict.Allow("missing: its policy changed before a leader ran it",
                         MayBeOvertaken(app.created)) ||
           verdict.Excuse("a request is not recorded",
                          (part == "owner" || part == "editor" || part == "password") &&
                              excuses_.MayMiss(app.created, app.created));
  }

  void CheckHasObjects(const App& app) {
    std::set<std::string> found;
    for (const auto& [key, object] : cluster_.server().objects()) {
      if (MetadataField(object, "namespace") == app.ns &&
          (IsShared(object) || key.ends_with(app.name)))
        found.insert(RuleOf(object));
    }
    for (const std::string_view part : kParts) {
      const std::string name(part);
      if (!found.contains(name) &&
          !verdict.Allow("missing: it went with another trigger during a change",
                         lost_.contains({app.ns, name})) &&
          !MayLack(app, part))
        verdict.Break(12, Fill("%1 lacks its %2", {app.name, part}));
    }
  }

  bool IsBindingWithoutRequest(const Value& object, const Listing& listing) {
    if (object.StringAt("kind") != "RoleBinding" || IsShared(object)) return false;
    const std::uint64_t created = objects_.at(UidOf(object)).created;
    return verdict.Recognise(
        KnownOutcome::kBindingWithoutRequest,
        ListedAs(BacklogState::kUnclaimed, listing).contains(Described(object)) &&
            excuses_.MayBeUnrecorded(created, cluster_.now()) && HasPolicyWriteNear(created));
  }

  bool LacksRequestOfCreation(const App& app, const Listing& listing) {
    const Value owner =
        cluster_.server().Find(Fill("rolebindings/%1/owner-%2", {app.ns, app.name}));
    const bool is_left = app.deleted == 0 && PolicyOf(owner) != actor_.PolicyFor("owner").name;
    return !app.has_owner || (is_left && IsBindingWithoutRequest(owner, listing));
  }

  // In a merge, a password moves only once the removal of the other rule is confirmed too. Late
  // watches can put that off until the password's own rule has ended.
  bool HasAwaitedUnconfirmedRule(const Value& object, const Listing& listing) {
    const auto removed = deleted_policies_.find(PolicyOf(object));
    const auto is_unconfirmed = [&](const auto& other) {
      constexpr std::uint64_t kOneChange = 1000;
      return other.second <= removed->second + kOneChange &&
             removed->second <= other.second + kOneChange &&
             cluster_.observations().cut_histories.contains(other.first);
    };
    return verdict.Allow(
        "left: the last version of a merged policy is not known",
        RuleOf(object) == "password" && removed != deleted_policies_.end() &&
            ListedAs(BacklogState::kUnclaimed, listing).contains(Described(object)) &&
            std::ranges::any_of(deleted_policies_, is_unconfirmed));
  }

  // Calls have kept the successor from taking a claim or password over, until that policy was
  // deleted too. The next one came after the grace period, so the object stays.
  bool HasOutlastedSuccessor(const Value& object, const Listing& listing) {
    const auto removed = deleted_policies_.find(PolicyOf(object));
    const auto has_failed_until = [&](const auto& successor) {
      return successor.second > removed->second + kGracePeriod &&
             excuses_.HasFailedCallsThroughout(removed->second, successor.second);
    };
    return verdict.Allow(
        "left: calls failed until its successor was deleted too",
        (RuleOf(object) == "files" || RuleOf(object) == "password") &&
            removed != deleted_policies_.end() &&
            ListedAs(BacklogState::kUnclaimed, listing).contains(Described(object)) &&
            std::ranges::any_of(deleted_policies_, has_failed_until));
  }

  void CheckFollows(const std::string& key, const Value& object, const Listing& listing) {
    const ChangeActor::Policy& policy = actor_.PolicyFor(RuleOf(object));
    const bool is_current = object.StringAt("kind") != "ConfigMap" ||
                            MapAt(object, "data").StringAt("v") == policy.revision;
    if (PolicyOf(object) == policy.name && is_current) return;
    const App& trigger = apps_.at(TriggerUidOf(object));
    const auto is_refusal = [&](const background::Backlog::Item& item) {
      return item.state == BacklogState::kFailed &&
             item.object == Fill("Deployment %1/%2", {trigger.ns, trigger.name}) &&
             item.rule == Fill("GeneratingPolicy//%1/", {PolicyOf(object)});
    };
    const bool awaits_replacement = PolicyOf(object) != policy.name && trigger.ns == "team-0" &&
                                    !cluster_.server().Find("policies/team-0/rival").is_null() &&
                                    std::ranges::any_of(listing, is_refusal);
    if (!IsBindingWithoutRequest(object, listing) && !HasAwaitedUnconfirmedRule(object, listing) &&
        !HasOutlastedSuccessor(object, listing) &&
        !verdict.Recognise(KnownOutcome::kRefusedReplacement, awaits_replacement))
      verdict.Break(12, key + " does not follow its new rule");
  }

  bool LooksLikeCopy(const Value& object) {
    return verdict.Allow(
        "unclaimed: it looks like a copy to a new leader",
        MayPassForCopy(object) && excuses_.HasNewLeaderSince(objects_.at(UidOf(object)).created));
  }

  bool MayOutliveTrigger(const Value& object) {
    const std::string part = RuleOf(object);
    const bool names_operations = part == "password" || part == "owner" || part == "editor";
    return verdict.Allow("unclaimed: its classic rule names operations",
                         names_operations && classic_policies_.contains(PolicyOf(object))) ||
           verdict.Allow("unclaimed: Kyverno is predicted", settings_.kyverno_compat) ||
           verdict.Allow("unclaimed: its trigger went before a new policy could take it over",
                         object.StringAt("kind") != "RoleBinding" &&
                             deleted_policies_.contains(PolicyOf(object))) ||
           verdict.Allow("unclaimed: the last version of its policy is not known",
                         deleted_policies_.contains(PolicyOf(object)) &&
                             cluster_.observations().cut_histories.contains(PolicyOf(object))) ||
           verdict.Excuse(
               "the next leader does not know an object",
               excuses_.MayBeUnrecorded(objects_.at(UidOf(object)).labelled, cluster_.now()));
  }

  Cluster& cluster_;
  const ChangeActor& actor_;
  const Settings& settings_;
  const Excuses excuses_;
  std::size_t seen_ = 0;                                   // of the writes
  std::map<std::string, App> apps_;                        // by UID
  std::map<std::string, Generated> objects_;               // by UID
  std::map<std::string, std::uint64_t> deleted_policies_;  // with the time
  std::map<std::string, std::int64_t> policy_versions_;    // of their last writes, by name
  std::set<std::uint64_t> policy_writes_;                  // their times
  // The namespace and name of each shared object that was deleted in the middle of a split.
  std::set<std::pair<std::string, std::string>> lost_;
  // The same, but it keeps those that were generated again.
  std::set<std::pair<std::string, std::string>> gone_in_split_;
  std::set<std::string> classic_policies_;
};

}  // namespace

Verdict Simulate(const ChangeHistory& history, std::uint64_t seed, telemetry::Log& log) {
  Cluster cluster(seed, history.settings, log);
  const std::uint64_t start = cluster.now();
  ChangeActor actor(cluster, history);
  ChangeJudge judge(cluster, actor, history.settings);
  const auto play = [&](const ChangeStep& step) {
    actor.Play(step);
    judge.CatchUp();
  };
  for (const ChangeStep& step : history.steps) play(step);
  cluster.Heal();
  play({.wait = 2 * kGracePeriod});
  judge.CheckAtRest();
  // A new leader must keep each shared object until its last trigger goes, and then delete it.
  cluster.StopReplicas();
  cluster.StartReplicas();
  cluster.RunFor(kGracePeriod / 2);
  for (const int team : {0, 1}) {
    for (std::size_t left = actor.AppsOf(team).size(); left != 0; --left)
      play({.event = AppEvent::kDelete, .team = team, .app = team, .wait = 500});
  }
  play({.wait = kGracePeriod / 3});
  judge.CheckAtRest();
  // The new rules must create objects of their own, and pass the shared ones on too.
  for (int app = 0; app < 3; ++app) play({.event = AppEvent::kCreate, .team = 1, .wait = 1000});
  for (const int app : {2, 0})
    play({.event = AppEvent::kDelete, .team = 1, .app = app, .wait = 1000});
  play({.wait = kGracePeriod / 2});
  judge.CheckAtRest();
  Summarize(cluster, start, judge.verdict);
  return judge.verdict;
}

}  // namespace portcullis::simulation
