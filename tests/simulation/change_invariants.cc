// Judges a ChangeHistory by the invariants 3 and 12 to 14 of README.md.

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string>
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
    const Listing listing = cluster_.Listed();
    for (const auto& [key, object] : cluster_.server().objects()) {
      if (PolicyOf(object).empty() || PolicyOf(object) == kRivalPolicy) continue;
      const auto is_listed = [&, name = NameInList(object)](BacklogState state) {
        return ListedAs(state, listing).contains(name);
      };
      if (Allow("held: Kyverno is predicted",
                settings_.kyverno_compat && is_listed(BacklogState::kHeld)))
        continue;
      const auto stays_held = [&, name = NameInList(object)](const auto& item) {
        return item.object == name && item.detail.find("its update is held") != std::string::npos;
      };
      if (Allow("left: a held object does not move in a split",
                settings_.kyverno_compat && std::ranges::any_of(listing, stays_held)))
        continue;
      if (Allow("left: it was merged into a rule that has no request for its trigger",
                RuleOf(object) == "password" && is_listed(BacklogState::kUnclaimed) &&
                    !apps_.at(TriggerUidOf(object)).has_owner))
        continue;
      if (apps_.at(TriggerUidOf(object)).deleted == 0) {
        CheckFollows(key, object);
      } else if (!is_listed(BacklogState::kUnclaimed) || !MayOutliveTrigger(object)) {
        verdict.Break(14, key + " outlives its trigger");
      }
    }
  }

  Verdict verdict;

 private:
  struct App {
    std::string ns;
    std::vector<std::string> writers;  // the first has created it
    bool has_owner = false;            // a rule has run for the request that created it
    std::uint64_t created = 0;
    std::uint64_t deleted = 0;
  };
  struct Generated {
    std::uint64_t created = 0;
    std::uint64_t labelled = 0;  // when it got its present policy and trigger
  };

  static bool IsShared(const Value& object) {
    return RuleOf(object) == MetadataField(object, "name");
  }
  static std::string NameInList(const Value& object) {
    return Fill("%1 %2/%3", {object.StringAt("kind"), MetadataField(object, "namespace"),
                             MetadataField(object, "name")});
  }
  bool Allow(const std::string& outcome, bool applies) {
    if (applies) ++verdict.allowances[outcome];
    return applies;
  }

  void See(const Write& write) {
    if (write.resource->plural.ends_with("policies") && write.subresource.empty()) {
      const std::string name(MetadataField(write.object(), "name"));
      deleted_policies_.erase(name);
      if (write.after.is_null()) deleted_policies_.insert(name);
      if (write.request.method == "PATCH") edits_[name] = write.time;
    }
    if (write.resource->plural == "deployments") return SeeApp(write);
    if (!IsByControllers(write) || PolicyOf(write.object()).empty()) return;
    if (write.after.is_null()) return CheckDeletion(write);
    Generated& object = objects_[UidOf(write.after)];
    if (write.before.is_null()) object.created = write.time;
    if (PolicyOf(write.before) != PolicyOf(write.after) ||
        TriggerUidOf(write.before) != TriggerUidOf(write.after))
      object.labelled = write.time;
    App& app = apps_.at(TriggerUidOf(write.after));
    app.has_owner = app.has_owner || RuleOf(write.after) == "owner";
    CheckUser(write);
    if (write.before.is_null()) return;
    if (PolicyOf(write.after) == kRivalPolicy && PolicyOf(write.before) != kRivalPolicy)
      verdict.Break(12, write.Key() + " passes to a tenant's policy");
    if (RuleOf(write.after) == "password" && ChangesData(write) && !MayDrawAgain(write, app))
      verdict.Break(3, write.Key() + " has got a new password");
  }

  bool MayDrawAgain(const Write& write, const App& app) {
    const ChangeActor::Period change = actor_.LastChangeOf("password");
    const std::uint64_t created = objects_.at(UidOf(write.after)).created;
    const auto edit = edits_.find(PolicyOf(write.after));
    return Allow("new password: both the old and the new rule have run for the creation",
                 app.created >= change.from && app.created <= change.to) ||
           verdict.Excuse("a creation runs again", write.time < created + 2 * kGracePeriod &&
                                                       excuses_.MayMiss(created, created)) ||
           verdict.Excuse("a replica starts after an edit that no leader has stored",
                          edit != edits_.end() && excuses_.MayMiss(edit->second, edit->second) &&
                              excuses_.HasNewLeaderSince(edit->second));
  }

  void SeeApp(const Write& write) {
    App& app = apps_[UidOf(write.object())];
    app.ns = MetadataField(write.object(), "namespace");
    if (write.before.is_null()) app.created = write.time;
    if (write.after.is_null()) app.deleted = write.time;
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
    if (trigger.deleted == 0)
      return verdict.Break(12, write.Key() + " is deleted, although its trigger still wants it");
    const ChangeActor::Period change = actor_.LastChangeOf(RuleOf(object));
    const bool is_still_shared = std::ranges::any_of(apps_, [&](const auto& item) {
      const App& other = item.second;
      return other.ns == trigger.ns && other.deleted == 0 && other.created < change.from;
    });
    if (!IsShared(object) || !is_still_shared || objects_.at(UidOf(object)).created >= change.from)
      return;
    const bool awaits_takeover = PolicyOf(object) != actor_.PolicyFor(RuleOf(object)).name &&
                                 !deleted_policies_.contains(PolicyOf(object));
    if (!Allow("deleted at once: its trigger went in the middle of a split",
               awaits_takeover && trigger.deleted <= change.to))
      verdict.Break(12, write.Key() + " is deleted, although another trigger still wants it");
  }

  void CheckFollows(const std::string& key, const Value& object) {
    const ChangeActor::Policy& policy = actor_.PolicyFor(RuleOf(object));
    const bool is_current = object.StringAt("kind") != "ConfigMap" ||
                            MapAt(object, "data").StringAt("v") == policy.revision;
    if (PolicyOf(object) != policy.name || !is_current)
      verdict.Break(12, key + " does not follow its new rule");
  }

  bool MayOutliveTrigger(const Value& object) {
    // The classic rules of the other parts name operations, and so keep their objects.
    if (!IsShared(object) && RuleOf(object) != "claim") return true;
    return Allow("unclaimed: Kyverno is predicted", settings_.kyverno_compat) ||
           Allow("unclaimed: its trigger went before a new policy could take it over",
                 RuleOf(object) != "access" && deleted_policies_.contains(PolicyOf(object))) ||
           verdict.Excuse(
               "the next leader does not know an object",
               excuses_.MayBeUnrecorded(objects_.at(UidOf(object)).labelled, cluster_.now()));
  }

  Cluster& cluster_;
  const ChangeActor& actor_;
  const Settings& settings_;
  const Excuses excuses_;
  std::size_t seen_ = 0;                      // of the writes
  std::map<std::string, App> apps_;           // by UID
  std::map<std::string, Generated> objects_;  // by UID
  std::set<std::string> deleted_policies_;
  std::map<std::string, std::uint64_t> edits_;  // when each policy was last edited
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
  Summarize(cluster, start, judge.verdict);
  return judge.verdict;
}

}  // namespace portcullis::simulation
