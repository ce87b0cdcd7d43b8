#include "invariants.h"
#include "doc/accessors.h"

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "background/cluster/objects.h"
#include "background/triggers/model/checkpoint.h"
#include "causes.h"
#include "excuses.h"
#include "go/encoding.h"
#include "json/json.h"
#include "kube/reflector.h"
#include "random_draws.h"
#include "rare_outcomes.h"
#include "report_invariants.h"

namespace portcullis::simulation {
namespace {

// Replays the log, and knows at each write what the policies ask for.
class Judge : private Model {
 public:
  Judge(const Setup& setup, const Observations& observations)
      : Model(setup),
        observations_(observations),
        excuses_(observations),
        causes_(*this, excuses_),
        predicts_(setup.settings.kyverno_compat) {}

  void See(const Write& write) {
    now_ = write.time;
    if (write.Key() == "leases/portcullis/portcullis-controllers") {
      const bool is_held = !MapAt(write.after, "spec").StringAt("holderIdentity").empty();
      if (is_held) holders_[now_] = write.request.replica;
    }
    if (write.Key() == "secrets/portcullis/portcullis-journal-0") {
      const std::string_view packed = MapAt(write.after, "data").StringAt("checkpoint");
      if (packed != MapAt(write.before, "data").StringAt("checkpoint")) checkpoints_[now_] = packed;
    }
    if (write.Key() == "leases/portcullis/portcullis") causes_.SeePause(write);
    if (IsInternal(write)) return;
    // For the rules, a deletion by the TTL controller is like one by a user.
    const bool is_expiry =
        write.after.is_null() && LabelsOf(write.before).Find("cleanup.kyverno.io/ttl") != nullptr;
    const bool is_by_rule = IsByControllers(write) && !is_expiry;
    if (IsByControllers(write)) CheckSender(write);
    if (is_by_rule) {
      Check(write);
    } else {
      NoteWhatIsUnwanted();  // until now
      NoteUsersWrite(write);
    }
    Store(write);
    if (is_by_rule) return;
    NoteWhatIsUnwanted();
    causes_.See(write);
  }

  void StopPredicting(const Listing& before, const Listing& listing) {
    predicts_ = false;
    for (const auto& [key, object] : objects_) {
      Life& life = lives_[UidOf(object)];
      life.may_keep_metadata = life.is_edited;
      const std::string rule = RuleOf(object);
      life.has_dormant_hold = (causes_.MayHoldUpdate(rule, life) &&
                               IsListed(listing, BacklogState::kUnclaimed, rule, object)) ||
                              (IsListed(before, BacklogState::kHeld, rule, object) &&
                               IsListed(listing, BacklogState::kDeleting, rule, object));
      if (!IsListed(listing, BacklogState::kHeld, rule, object)) continue;
      held_at_switch_.insert(UidOf(object));
      // The hold of a deletion ends when the rule generates the object again, but its edit stays.
      const Value trigger = Find("deployments/shop/" + key.substr(key.find('-') + 1));
      if (IsWanted(rule, trigger) || life.has_edit) updates_held_at_switch_.insert(UidOf(object));
    }
  }

  void CheckAtRest(const Listing& listing, std::uint64_t now) {
    now_ = now;
    for (const std::string_view rule : kSynchronizedRules) {
      for (int trigger = 0; trigger < kTriggers; ++trigger) CheckObject(rule, trigger, listing);
    }
    for (int trigger = 0; trigger < kTriggers && setup_.once; ++trigger) {
      if (!Find(TriggerKey(trigger)).is_null() && Find(ObjectKey("once", trigger)).is_null())
        Break(7, ObjectKey("once", trigger) + " was never generated");
    }
    for (const std::string& uid : setup_.tombstone ? deleted_triggers_ : std::set<std::string>()) {
      if (Find("configmaps/shop/tombstone-" + uid).is_null())
        Break(7, "the stored deletion of " + uid + " has not run");
    }
    CheckReports(*this, objects_, verdict);
  }

  void Break(int invariant, const std::string& problem) { verdict.Break(invariant, problem); }

  Verdict verdict;

 private:
  bool Excuse(const std::string& outcome, bool applies) { return verdict.Excuse(outcome, applies); }
  // `state` is that of the list of triggers. `cause` is empty if the history has none.
  void NeedCause(const std::string& key, const std::string& state, std::string_view cause) {
    if (cause.empty()) return Break(5, key + " is " + state + " without a documented cause");
    ++verdict.allowances[state + ": " + std::string(cause)];
  }

  // Rule 3 of docs/holds.md.
  bool KeepsEdits(std::string_view rule, const Value& object) const {
    return (predicts_ || updates_held_at_switch_.contains(UidOf(object))) &&
           (rule == "password" || FormOf(rule) == Form::kOperations);
  }
  // Of an object that has replaced the one with the UID `predecessor`.
  bool IsCloneSource(const std::string& key, const Value& object,
                     const std::string& predecessor) const {
    const std::string source = SourceUidOf(Find(kMirrorKey));
    return key == ObjectKey("data", 0) &&
           (setup_.mirror == Form::kClassic || source == predecessor || source == UidOf(object));
  }
  void NoteWhatIsUnwanted() {
    for (int number = 0; number < kTriggers; ++number) {
      const Value trigger = Find(TriggerKey(number));
      for (const std::string_view rule : kSynchronizedRules) {
        if (!IsWanted(rule, trigger)) unwanted_[ObjectKey(rule, number)] = now_;
        if (!trigger.is_null() && !Matches(rule, trigger))
          unmatched_[{std::string(rule), UidOf(trigger)}] = now_;
      }
    }
    if (Find(kSourceKey).is_null()) source_missing_ = now_;
  }

  void NoteUsersWrite(const Write& write) {
    const std::string key = write.Key();
    const Value object = write.object();
    if (write.after.is_null()) deletions_[UidOf(object)] = deletions_[key] = now_;
    if (write.resource->plural == "deployments") return NoteTriggerWrite(write);
    Life& life = lives_[UidOf(object)];
    if (write.after.is_null()) {
      if (life.AwaitsTakeover()) life.is_ours = false;
      // A successor that was never overwritten is as good as ours.
      if (life.is_ours) lost_[key] = life;
      if (life.is_ours && !PolicyOf(object).empty()) {
        lost_[key].predecessor = UidOf(object);
        lost_[key].replaced = now_;
      }
    } else if (write.request.user == kBackupUser) {
      lost_.erase(key);
      life = {.is_ours = true, .began = now_, .claimed = now_, .is_restored = true};
      life.saved = MapAt(object, "data");
      if (IsReleased(object)) draws_.AddCause(key);
    } else if (write.before.is_null()) {
      const auto lost = lost_.extract(key);
      if (!lost.empty()) life = lost.mapped();
      life.is_ours = life.is_ours && RuleOf(object) != "password" &&
                     !IsCloneSource(key, object, life.predecessor);
      life.is_edited = true;
      life.is_taken_over = true;
      life.is_applied = life.is_users = false;
    } else {
      // An earlier edit may be held, and an object without a trigger has no grace period.
      if (write.request.user == kApplyingUser && !life.is_edited)
        life.is_users = !TriggerWithUid(TriggerUidOf(object)).is_null();
      life.is_edited = true;
      if (!life.has_edit) life.edited = now_;
      life.has_edit = life.has_edit || ChangesData(write);
      life.is_applied = life.is_applied || write.request.user == kApplyingUser;
      if (IsReleased(object)) draws_.AddCause(key);
    }
  }

  void NoteTriggerWrite(const Write& write) {
    const std::string uid = UidOf(write.object());
    const std::string password =
        "secrets/shop/password-" + std::string(MetadataField(write.object(), "name"));
    if (write.after.is_null()) deleted_triggers_.insert(uid);
    if (write.after.is_null() || !write.subresource.empty()) return;
    draws_.AddCause(write.Key());
    if (write.before.is_null()) {
      creators_[uid] = write.request.user;
      return;
    }
    if (setup_.password != Form::kOperations) draws_.AddCause(password);
    for (const std::string_view rule : kSynchronizedRules) {
      if (Matches(rule, write.before) && !Matches(rule, write.after))
        ended_by_request_.emplace(rule, uid);
    }
  }

  void CheckSender(const Write& write) {
    const auto& pauses = observations_.pauses[static_cast<std::size_t>(write.request.replica)];
    const auto told = pauses.lower_bound(write.request.sent_at);
    const bool is_resumed_now =
        told != pauses.end() && told->first == write.request.sent_at && !told->second;
    if (told != pauses.begin() && std::prev(told)->second && !is_resumed_now)
      Break(8, "a paused replica has written " + write.Key());
    // Every replica writes the results that it has found itself.
    if (write.resource->plural == "policyreports") return;
    const auto holder = holders_.upper_bound(write.request.sent_at);
    if (holder == holders_.begin() || std::prev(holder)->second != write.request.replica)
      Break(8, "a replica without the Lease has written " + write.Key());
  }

  void Check(const Write& write) {
    const std::string& resource = write.resource->plural;
    if (resource == "policyreports" || write.subresource == "status") return;
    if (LabelsOf(write.object()).Find("tenant") != nullptr)
      return Break(8, "a namespaced policy has written " + write.Key());
    if (resource == "deployments" && setup_.restart && !write.after.is_null())
      return draws_.Check(write, 4);
    const std::string rule = RuleOf(write.object());
    if (write.before.is_null()) {
      lives_[UidOf(write.after)] = {.is_ours = true, .began = now_, .claimed = now_};
      if (!HasPolicy(PolicyOf(write.after))) late_objects_.insert(UidOf(write.after));
      lost_.erase(write.Key());
      const std::string name(MetadataField(write.after, "name"));
      if (rule == "budget" && HasPolicy(rule) && !HasBudgetFor(name.substr(rule.size() + 1)) &&
          excuses_.MayBeUnwatched(deletions_[kBudgetKey], now_))
        excluded_objects_.insert(UidOf(write.after));
      if (rule == "tombstone" && !deleted_triggers_.contains(name.substr(rule.size() + 1)))
        Break(4, "a rejected deletion has generated " + write.Key());
      return;
    }
    Life& life = lives_[UidOf(write.before)];
    if (!life.is_ours) return Break(1, write.Key() + " is written, although no rule owns it");
    if (write.after.is_null()) return CheckDeletion(write, rule);
    const bool keeps_trigger = TriggerUidOf(write.before) == TriggerUidOf(write.after);
    const bool is_takeover = !keeps_trigger || PolicyOf(write.before) != PolicyOf(write.after);
    if (std::exchange(life.is_users, false) && keeps_trigger && !MayBeUnrecorded(life))
      Break(1, write.Key() + " is overwritten, although it was applied in its grace period");
    life.is_applied = false;
    if (ChangesData(write)) {
      // An edit that only removes a key leaves no trace in the object. A rule that overwrites what
      // a deleted rule has left behind knows nothing else about it.
      const bool lacks_key = FieldAt(write.before, {"data", "v"}).is_null();
      if (std::exchange(life.has_edit, false) && KeepsEdits(rule, write.before) && keeps_trigger &&
          !IsReleased(write.before) && !(lacks_key && (is_takeover || MayBeUnknown(life))))
        Break(1, write.Key() + " loses an edit that its rule keeps");
      if (rule == "password" && !lacks_key) draws_.Check(write, 3);
      if (held_at_switch_.erase(UidOf(write.before)) != 0 &&
          (!keeps_trigger || observations_.unanswered.contains(write.version)))
        stale_holds_.emplace(UidOf(write.before), TriggerUidOf(write.before));
      updates_held_at_switch_.erase(UidOf(write.before));
    }
    if (is_takeover) {
      // The journal has nothing on an object that has outlived its trigger, so under a new leader
      // the next trigger adopts it as it is.
      life.is_adopted_unseen =
          life.is_edited &&
          (life.is_adopted_unseen || excuses_.MayBeUnrecorded(life.claimed, now_) ||
           (!keeps_trigger &&
            excuses_.HasNewLeaderBetween(deletions_[TriggerUidOf(write.before)], now_)));
      if (life.AwaitsTakeover()) life.adopted = MapAt(write.before, "data");
      life.is_taken_over = true;
      life.claimed = now_;
    }
    life.predecessor.clear();
  }

  // Whether the leader may not know the object as it was before its edit.
  bool MayBeUnknown(const Life& life) {
    return Excuse("an edited object is adopted", life.is_adopted_unseen) || MayBeUnrecorded(life);
  }
  // A new leader notices a removed key only if no other object of the rule lacks it too.
  bool MayPassForUnedited(int number, const Life& life) {
    const auto lacks_key = [this](int trigger) {
      const Value object = Find(ObjectKey("password", trigger));
      return !object.is_null() && MapAt(object, "data").size() == 0;
    };
    bool has_lookalike = false;
    for (int other = 0; other < kTriggers; ++other)
      has_lookalike |= other != number && lacks_key(other);
    return Excuse(
        "another password lacks the same key",
        life.has_edit && lacks_key(number) && has_lookalike &&
            (excuses_.IsCutOffAt(life.edited) || excuses_.MayMiss(life.edited, life.edited)) &&
            excuses_.HasNewLeaderSince(life.edited));
  }
  bool MayBeUnrecorded(const Life& life) {
    return Excuse("the next leader does not know an object",
                  life.is_ours && excuses_.MayBeUnrecorded(life.claimed, now_));
  }

  void CheckDeletion(const Write& write, const std::string& rule) {
    base::Arena arena;
    const Value options = json::Parse(write.request.body, arena).value_or(Value());
    if (MapAt(options, "preconditions").StringAt("uid").empty())
      Break(2, write.Key() + " is deleted without a UID precondition");
    const std::string uid = TriggerUidOf(write.before);
    const Value trigger = TriggerWithUid(uid);
    const auto is_recent = [&](std::uint64_t time) {
      return Excuse("a cause has just ended", excuses_.MayActOnOldState(time, now_));
    };
    const auto has_waited = [&](const std::string& deleted) {
      return deletions_.contains(deleted) && deletions_.at(deleted) + kGracePeriod <= now_;
    };
    if (rule == "password" && !trigger.is_null())
      Break(15, write.Key() + " is deleted before its trigger");
    if (lives_[UidOf(write.before)].is_applied && !trigger.is_null() &&
        !unmatched_.contains({rule, uid}))
      Break(2, write.Key() + " is deleted, although it was applied in its grace period");
    if (rule == "budget" && causes_.HasLackedRule(write.Key(), now_)) return;
    if (Excuse("an object of a replaced policy gets no grace period",
               excluded_objects_.contains(UidOf(write.before)) && !IsWanted(rule, trigger)))
      return;
    if (rule == "clone" && has_waited(SourceUidOf(write.before)) &&
        (Find(kSourceKey).is_null() || is_recent(source_missing_)))
      return;
    if (trigger.is_null()) {
      // A rule that does not match DELETE keeps its objects.
      if (FormOf(rule) == Form::kOperations && !unmatched_.contains({rule, uid}))
        Break(2, write.Key() + " is deleted with its trigger, although its rule keeps it");
      return;
    }
    if (Matches(rule, trigger) && !is_recent(unmatched_[{rule, uid}]))
      Break(2, write.Key() + " is deleted without a cause, or before the end of its grace period");
    const bool has_lost_policy =
        rule == "budget" && (deletions_[kBudgetKey] >= lives_[UidOf(write.before)].began ||
                             late_objects_.contains(UidOf(write.before)));
    if (predicts_ && !has_lost_policy && !ended_by_request_.contains({rule, uid}))
      Break(2, write.Key() + " is deleted for a write to a subresource");
  }

  // Nullopt: it is random.
  std::optional<std::string> WantedValue(std::string_view rule, const Value& trigger) const {
    if (rule == "password") return std::nullopt;
    if (rule == "data") return std::string(LabelsOf(trigger).StringAt("v"));
    if (rule == "clone") return std::string(MapAt(Find(kSourceKey), "data").StringAt("v"));
    return rule == "owner" ? creators_.at(UidOf(trigger)) : std::string(rule);
  }

  bool IsRight(std::string_view rule, const Value& trigger, const Value& object, const Life& life) {
    const Value data = MapAt(object, "data");
    const std::optional<std::string> wanted = WantedValue(rule, trigger);
    const bool has_right_metadata = FieldAt(object, {"metadata", "annotations"}).is_null() &&
                                    LabelsOf(object).StringAt("tier") == (wanted ? "" : "gold");
    // A restored password may stay as its new trigger has found it.
    if (!wanted && life.is_restored &&
        (doc::DataEqual(data, life.saved) ||
         Excuse("a restored password keeps an early edit", doc::DataEqual(data, life.adopted))))
      return true;
    // A value that was set by hand stays. With the flag, so does an edit of the metadata.
    if (!wanted)
      return !data.StringAt("v").empty() &&
             (has_right_metadata || predicts_ || life.may_keep_metadata);
    if (rule == "data") {
      const Value policy =
          Find((setup_.data == Form::kCel ? "generatingpolicies//" : "clusterpolicies//") +
               std::string(rule));
      const std::string version(data.StringAt("policy", "none"));
      const std::string text = json::ToString(MapAt(policy, "spec"));
      if (text.find("'" + version + "'") == std::string::npos &&
          text.find('"' + version + '"') == std::string::npos)
        return false;
    }
    return data.StringAt("v") == *wanted && has_right_metadata;
  }

  bool MayHaveLostMarks(std::string_view rule) const {
    for (auto at = checkpoints_.begin(); at != checkpoints_.end(); ++at) {
      const auto next = std::next(at);
      if (!excuses_.MayInherit(at->first, next == checkpoints_.end() ? now_ : next->first))
        continue;
      const auto checkpoint = background::Checkpoint::Parse(Unpacked(at->second));
      for (const auto& [id, record] : checkpoint->rules) {
        if (record.lacks_marks && id.find("//" + std::string(rule)) != std::string::npos)
          return true;
      }
    }
    return false;
  }

  // Whether the deletion of a removed rule's objects waits for a newer rule that keeps failing for
  // one of their triggers.
  bool AwaitsNewerRule(std::string_view rule, const Value& object, const Listing& listing) const {
    const auto fails_for = [&](const Value& trigger) {
      return std::ranges::any_of(listing, [&](const background::Backlog::Item& item) {
        return item.state == BacklogState::kFailed && item.object == Described(trigger) &&
               causes_.IsNewer(background::PolicyKey::OfRule(item.rule).name, PolicyOf(object));
      });
    };
    for (int number = 0; number < kTriggers && !HasPolicy(PolicyOf(object)); ++number) {
      if (fails_for(TriggerWithUid(TriggerUidOf(Find(ObjectKey(rule, number)))))) return true;
    }
    return false;
  }

  void CheckHold(const std::string& key, std::string_view rule, const Value& trigger) {
    const Value object = Find(key);
    const Life& life = lives_[UidOf(object)];
    if (stale_holds_.contains({UidOf(object), TriggerUidOf(object)}))
      return NeedCause(key, "held", "its trigger's hold from before the switch is still stored");
    if (!predicts_)
      return NeedCause(key, "held",
                       held_at_switch_.contains(UidOf(object)) || life.has_dormant_hold
                           ? "since before the switch"
                           : "");
    const std::string_view cause = IsWanted(rule, trigger)
                                       ? causes_.OfHeldUpdate(rule, trigger, object, life)
                                       : causes_.OfHeldDeletion(rule, object, life);
    if (cause.empty() && Excuse("marks are lost", MayHaveLostMarks(rule))) return;
    const bool is_stale_clone = cause.empty() && rule == "clone" && IsWanted(rule, trigger) &&
                                IsSlowCloneOfOldSource(object, life, causes_.rotated(), excuses_);
    if (!verdict.Recognise(KnownOutcome::kSlowCloneOfOldSource, is_stale_clone))
      NeedCause(key, "held", cause);
  }

  void CheckDeleting(const std::string& key, std::string_view rule, const Listing& listing) {
    if (AwaitsNewerRule(rule, Find(key), listing))
      return NeedCause(key, "deleting", "a newer rule keeps failing");
    if (!verdict.Recognise(KnownOutcome::kFailingPolicyDelaysDeletion,
                           AwaitsFailingPolicy(*this, Find(key), listing)))
      NeedCause(key, "deleting", "");
  }

  void CheckObject(std::string_view rule, int number, const Listing& listing) {
    const std::string key = ObjectKey(rule, number);
    const Value object = Find(key);
    const Value trigger = Find(TriggerKey(number));
    const Life life = lives_[UidOf(object)];
    const auto is_listed = [&](BacklogState state) {
      return IsListed(listing, state, rule, object);
    };
    if (rule == "shared" && !IsWanted(rule, trigger) && IsWantedByAny(rule)) return;
    if (is_listed(BacklogState::kHeld)) return CheckHold(key, rule, trigger);
    if (is_listed(BacklogState::kUnclaimed)) {
      const std::string_view cause = causes_.OfUnclaimed(rule, trigger, object, life);
      const bool needs_excuse = cause.empty() && !IsWanted(rule, trigger);
      if (needs_excuse &&
          (MayBeUnrecorded(life) ||
           verdict.Recognise(KnownOutcome::kBriefTakeover,
                             IsBriefTakeover(life, deletions_[TriggerUidOf(object)], excuses_))))
        return;
      return NeedCause(key, "unclaimed", cause);
    }
    if (!IsWanted(rule, trigger)) {
      if (is_listed(BacklogState::kDeleting)) return CheckDeleting(key, rule, listing);
      if (!TriggerUidOf(object).empty())
        Break(5, key + " is no longer generated, but is neither deleted nor listed");
      return;
    }
    if (IsRight(rule, trigger, object, life)) return;
    // Random values cannot be compared with the rule, so only the journal could show the edit.
    if (rule == "password" && life.is_ours && life.is_edited && MayBeUnknown(life)) return;
    if (rule == "password" && MayPassForUnedited(number, life)) return;
    const bool has_failed = IsListed(listing, BacklogState::kFailed, rule, trigger);
    // After its grace period, no rule takes over what a removed one has left.
    if (verdict.Allow("failed: a removed rule has left the name taken",
                      !PolicyOf(object).empty() && !HasPolicy(PolicyOf(object)) && has_failed))
      return;
    if (!has_failed && rule == "password" &&
        verdict.Recognise(KnownOutcome::kLookalikeAnnotation,
                          HasLookalikeAnnotation(*this, number, life, excuses_)))
      return;
    if (!has_failed) return Break(5, key + " is neither right nor listed");
    // Only a leader that has seen our object go, while it wanted it, knows a successor as an edit.
    const bool may_be_refused =
        !life.predecessor.empty() &&
        (unwanted_[key] > life.began || IsCloneSource(key, object, life.predecessor) ||
         Excuse("a successor is refused",
                excuses_.MayMissDeletion(life.began, causes_.LastWorking(life.replaced),
                                         causes_.AfterWorking(life.replaced, 0))));
    if (object.is_null() || (life.is_ours && !may_be_refused))
      Break(5, key + " is not restored, and its trigger is listed as failed");
  }

  const Observations& observations_;
  const Excuses excuses_;
  Causes causes_;
  RandomDraws draws_{excuses_, verdict};
  bool predicts_;
  std::set<std::string> held_at_switch_;          // UIDs
  std::set<std::string> updates_held_at_switch_;  // some of those
  std::set<std::string> late_objects_;            // UIDs: created just after their policy had gone
  std::set<std::string> excluded_objects_;  // or just after it had come back without their trigger
  // The UIDs of a held object and its trigger, if the object was then written for another trigger,
  // or without an answer.
  std::set<std::pair<std::string, std::string>> stale_holds_;
  std::uint64_t now_ = 0;
  std::map<std::string, Life> lives_;               // by UID
  std::map<std::string, Life> lost_;                // by key: what a user has deleted
  std::map<std::string, std::uint64_t> deletions_;  // by users; by key and by UID
  std::map<std::string, std::uint64_t> unwanted_;   // by key: when it last was
  // By rule and the trigger's UID: when they last did not match, and whether an update ended a
  // match.
  std::map<std::pair<std::string, std::string>, std::uint64_t> unmatched_;
  std::set<std::pair<std::string, std::string>> ended_by_request_;
  std::uint64_t source_missing_ = 0;
  std::map<std::string, std::string> creators_;            // by the trigger's UID
  std::set<std::string> deleted_triggers_;                 // UIDs
  std::map<std::uint64_t, std::string_view> checkpoints_;  // packed, by time
  std::map<std::uint64_t, int> holders_;                   // of the Lease, by time
};

}  // namespace

Verdict Simulate(const History& history, std::uint64_t seed, telemetry::Log& log) {
  // A request stays undecided for 40 s, a failed trigger waits for up to 30 s, and a Lease expires.
  constexpr std::uint64_t kUntilRest = 60'000;
  constexpr std::uint64_t kLongestCall = 60'000;
  constexpr std::uint64_t kUntilLeading = 6000;
  Cluster cluster(seed, history.setup.settings, log);
  const std::uint64_t start = cluster.now();
  const std::vector<Write>& writes = cluster.server().log();
  Actor actor(cluster, history.setup);
  cluster.StartReplicas();
  cluster.RunFor(kUntilLeading);

  Judge judge(history.setup, cluster.observations());
  std::size_t seen = 0;
  const auto expect_no_write = [&](int invariant, const std::string& when,
                                   const Listing& before = {}) {
    for (; seen < writes.size(); ++seen) {
      const Write& write = writes[seen];
      judge.See(write);
      // A new leader reports a failure again, in the policy's status and the trigger's report.
      const bool is_reported_again = invariant == 6 && (write.subresource == "status" ||
                                                        write.resource->plural == "policyreports");
      if (invariant != 0 && !IsInternal(write) && !is_reported_again &&
          !judge.verdict.Allow("failed: only a late retry finds its trigger gone",
                               EndsFailureOfDeletedTrigger(write, before, cluster.server())))
        judge.Break(invariant, write.Key() + " is written " + when);
    }
  };
  const auto play_until_rest = [&](const std::vector<Step>& steps) {
    const std::size_t disruptions = cluster.observations().disruptions.size();
    for (const Step& step : steps) actor.Play(step);
    cluster.Heal();
    cluster.Pause(false);
    const bool is_disrupted = cluster.observations().disruptions.size() != disruptions;
    cluster.RunFor(kUntilRest + (is_disrupted ? kLongestCall : 0));
    expect_no_write(0, {});
    const Listing before = cluster.Listed();
    cluster.RunFor(kResyncPeriod + 2000);
    expect_no_write(5, "long after the last change and fault", before);
    judge.CheckAtRest(cluster.Listed(), cluster.now());
  };
  const auto restart = [&](const std::string& occasion, bool stops_predicting) {
    const Listing before = cluster.Listed();
    cluster.StopReplicas();
    const bool loses_source = stops_predicting && seed % 3 == 0;
    if (stops_predicting) {
      if (loses_source) actor.Play({Action::kDeleteSource});  // a cause that no leader has seen
      expect_no_write(0, {});
      cluster.StopPredicting();
    }
    cluster.StartReplicas();
    cluster.RunFor(kUntilLeading + kGracePeriod);
    expect_no_write(6, "after " + occasion);
    for (const std::string& object : ListedAs(BacklogState::kHeld, before)) {
      // The deletion of a classic policy is a cause of its own, also for an object that is held.
      // One that somebody has applied since is unclaimed instead.
      const bool is_due = ListedAs(BacklogState::kDeleting, before).contains(object) ||
                          (object.starts_with("ConfigMap shop/budget") &&
                           cluster.server().Find(kBudgetKey).is_null() &&
                           ListedAs(BacklogState::kUnclaimed, before).contains(object));
      // Without a source, no trigger asks for the clone that an earlier trigger has left.
      const bool is_dormant = loses_source && object.starts_with("Secret shop/clone") &&
                              ListedAs(BacklogState::kUnclaimed, cluster.Listed()).contains(object);
      const auto may_pass_for_copy = [&object](const auto& stored) {
        return Described(stored.second) == object && MayPassForCopy(stored.second);
      };
      if (!is_due && !is_dormant &&
          !ListedAs(BacklogState::kHeld, cluster.Listed()).contains(object) &&
          !judge.verdict.Allow(
              "unclaimed: a held object looks like a copy to a new leader",
              ListedAs(BacklogState::kUnclaimed, cluster.Listed()).contains(object) &&
                  std::ranges::any_of(cluster.server().objects(), may_pass_for_copy)))
        judge.Break(6, occasion + " ends the hold of " + object);
    }
    for (const background::Backlog::Item& item : before)
      judge.verdict.listed += "listed before " + occasion + ": " + item.object + " (" + item.rule +
                              "): " + item.detail + "\n";
  };
  play_until_rest(history.steps);
  if (!history.later_steps.empty()) {
    const Listing predicted = cluster.Listed();
    restart("the switch", /*stops_predicting=*/true);
    judge.StopPredicting(predicted, cluster.Listed());
    play_until_rest(history.later_steps);
  }
  restart("a restart", /*stops_predicting=*/false);
  Summarize(cluster, start, judge.verdict);
  return judge.verdict;
}

}  // namespace portcullis::simulation
