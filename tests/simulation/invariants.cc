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
#include "background/triggers/checkpoint.h"
#include "background/triggers/journal.h"
#include "excuses.h"
#include "go/encoding.h"
#include "json/json.h"
#include "kube/reflector.h"

namespace portcullis::simulation {
namespace {

using background::BacklogState;
using doc::FieldAt;
using doc::MapAt;
using doc::Value;
using kube::LabelsOf;
using kube::MetadataField;
using Listing = std::vector<background::Backlog::Item>;

constexpr std::array<std::string_view, 6> kSynchronizedRules = {"data",   "password", "clone",
                                                                "budget", "owner",    "shared"};

std::string UidOf(const Value& object) { return std::string(MetadataField(object, "uid")); }
std::string TriggerUidOf(const Value& object) {
  return std::string(LabelsOf(object).StringAt("generate.kyverno.io/trigger-uid"));
}
std::string SourceUidOf(const Value& object) {
  return std::string(LabelsOf(object).StringAt("generate.kyverno.io/source-uid"));
}
std::string PolicyOf(const Value& object) {
  return std::string(LabelsOf(object).StringAt("generate.kyverno.io/policy-name"));
}
bool IsReleased(const Value& object) {
  return !FieldAt(object, {"metadata", "annotations", "portcullis/overwrite"}).is_null();
}
bool ChangesData(const Write& write) {
  return !doc::DataEqual(MapAt(write.before, "data"), MapAt(write.after, "data"));
}
bool IsByControllers(const Write& write) { return write.request.replica >= 0; }
bool IsInternal(const Write& write) {
  return MetadataField(write.object(), "namespace") == "portcullis";
}
// Of a generated object: its name up to the first dash.
std::string RuleOf(const Value& object) {
  const std::string_view name = MetadataField(object, "name");
  return std::string(name.substr(0, name.find('-')));
}
// "ConfigMap shop/web", as the backlog has it.
std::string Described(const Value& object) {
  return std::string(object.StringAt("kind")) + " shop/" +
         std::string(MetadataField(object, "name"));
}

// Replays the log, and knows at each write what the policies ask for.
class Judge {
 public:
  Judge(const Setup& setup, const Observations& observations)
      : setup_(setup), observations_(observations), excuses_(observations) {}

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
    if (IsInternal(write)) return;
    if (IsByControllers(write)) {
      Check(write);
    } else {
      NoteWhatIsUnwanted();  // until now
      NoteUsersWrite(write);
    }
    objects_.erase(write.Key());
    if (!write.after.is_null()) objects_[write.Key()] = write.after;
    if (!IsByControllers(write)) NoteWhatIsUnwanted();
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
    CheckReports();
  }

  void Break(int invariant, const std::string& problem) {
    if (verdict.invariant == 0) verdict = {invariant, problem};
  }

  Verdict verdict;

 private:
  // Whether new random values are called for.
  struct Credit {
    unsigned unused = 0;       // causes that have had no draw
    std::vector<Write> draws;  // that have not been repeated
  };
  // What the log shows about one generated object, or one that has taken its name.
  struct Life {
    bool is_ours = false;
    bool is_edited = false;          // by a user, at some time
    bool has_edit = false;           // of its data, which still stands
    std::uint64_t began = 0;         // when it was created
    std::uint64_t claimed = 0;       // when it got the labels of its rule and trigger
    bool is_adopted_unseen = false;  // by another trigger or rule, after an edit
    std::string predecessor = {};    // the UID of ours, which a user has replaced with this one
  };

  Value Find(const std::string& key) const {
    const auto found = objects_.find(key);
    return found == objects_.end() ? Value() : found->second;
  }
  bool HasPolicy(const std::string& name) const {
    return !Find("clusterpolicies//" + name).is_null() || !Find("policies/" + name).is_null() ||
           !Find("generatingpolicies//" + name).is_null();
  }
  // Rule 3 of docs/holds.md.
  bool KeepsEdits(std::string_view rule) const {
    return setup_.settings.kyverno_compat &&
           (rule == "password" || FormOf(rule) == Form::kOperations);
  }
  // Of an object that has replaced the one with the UID `predecessor`.
  bool IsCloneSource(const std::string& key, const Value& object,
                     const std::string& predecessor) const {
    const std::string source = SourceUidOf(Find(kMirrorKey));
    return key == ObjectKey("data", 0) &&
           (setup_.mirror == Form::kClassic || source == predecessor || source == UidOf(object));
  }
  Form FormOf(std::string_view rule) const {
    if (rule == "data") return setup_.data;
    if (rule == "password") return setup_.password;
    if (rule == "clone") return setup_.clone;
    if (rule == "owner") return setup_.owner ? Form::kOperations : Form::kAbsent;
    return Find("clusterpolicies//" + std::string(rule)).is_null() ? Form::kAbsent : Form::kClassic;
  }
  static bool Matches(std::string_view rule, const Value& trigger) {
    if (trigger.is_null()) return false;
    if (rule == "budget") return doc::IntegerAt(trigger, {"spec", "replicas"}) > 1;
    return (rule != "data" && rule != "shared") || LabelsOf(trigger).StringAt("selected") == "yes";
  }
  bool IsWanted(std::string_view rule, const Value& trigger) const {
    return FormOf(rule) != Form::kAbsent && Matches(rule, trigger) &&
           (rule != "clone" || !Find(kSourceKey).is_null());
  }
  Value TriggerWithUid(const std::string& uid) const {
    for (int trigger = 0; trigger < kTriggers; ++trigger) {
      if (const Value object = Find(TriggerKey(trigger)); UidOf(object) == uid) return object;
    }
    return {};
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

  void AddCredit(const std::string& key) { ++credits_[key].unused; }

  void NoteUsersWrite(const Write& write) {
    const std::string key = write.Key();
    const Value object = write.object();
    if (write.after.is_null()) deletions_[UidOf(object)] = deletions_[key] = now_;
    if (write.resource->plural == "deployments") return NoteTriggerWrite(write);
    Life& life = lives_[UidOf(object)];
    if (write.after.is_null()) {
      // A successor that was never overwritten is as good as ours.
      if (life.is_ours) lost_[key] = life;
      if (life.is_ours && !PolicyOf(object).empty()) lost_[key].predecessor = UidOf(object);
    } else if (write.before.is_null()) {
      const auto lost = lost_.extract(key);
      if (!lost.empty()) life = lost.mapped();
      life.is_ours = life.is_ours && RuleOf(object) != "password" &&
                     !IsCloneSource(key, object, life.predecessor);
      life.is_edited = true;
    } else {
      life.is_edited = true;
      life.has_edit = life.has_edit || ChangesData(write);
      if (IsReleased(object) || (ChangesData(write) && !setup_.settings.kyverno_compat))
        AddCredit(key);
    }
  }

  void NoteTriggerWrite(const Write& write) {
    const std::string uid = UidOf(write.object());
    const std::string password =
        "secrets/shop/password-" + std::string(MetadataField(write.object(), "name"));
    if (write.after.is_null()) deleted_triggers_.insert(uid);
    if (write.after.is_null() || !write.subresource.empty()) return;
    AddCredit(write.Key());
    if (write.before.is_null()) {
      creators_[uid] = write.request.user;
      if (!Find(password).is_null()) AddCredit(password);  // it may take that object over
      return;
    }
    if (setup_.password != Form::kOperations) AddCredit(password);
    for (const std::string_view rule : kSynchronizedRules) {
      if (Matches(rule, write.before) && !Matches(rule, write.after))
        ended_by_request_.emplace(rule, uid);
    }
  }

  void UseCredit(const Write& write, int invariant) {
    Credit& credit = credits_[write.Key()];
    const auto repeated = std::ranges::find_if(
        credit.draws, [&](const Write& draw) { return excuses_.MayRepeat(draw, now_); });
    if (credit.unused != 0) {
      --credit.unused;
    } else if (repeated != credit.draws.end()) {
      credit.draws.erase(repeated);
    } else {
      Break(invariant, write.Key() + " has got new random values without a cause");
    }
    credit.draws.push_back(write);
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
    CheckSender(write);
    const std::string& resource = write.resource->plural;
    if (resource == "policyreports" || write.subresource == "status") return;
    if (LabelsOf(write.object()).Find("tenant") != nullptr)
      return Break(8, "a namespaced policy has written " + write.Key());
    if (resource == "deployments" && setup_.restart && !write.after.is_null())
      return UseCredit(write, 4);
    const std::string rule = RuleOf(write.object());
    if (write.before.is_null()) {
      lives_[UidOf(write.after)] = {.is_ours = true, .began = now_, .claimed = now_};
      if (rule == "password") credits_[write.Key()].draws = {write};
      lost_.erase(write.Key());
      const std::string name(MetadataField(write.after, "name"));
      if (rule == "tombstone" && !deleted_triggers_.contains(name.substr(rule.size() + 1)))
        Break(4, "a rejected deletion has generated " + write.Key());
      return;
    }
    Life& life = lives_[UidOf(write.before)];
    if (!life.is_ours) return Break(1, write.Key() + " is written, although no rule owns it");
    if (write.after.is_null()) return CheckDeletion(write, rule);
    const bool keeps_trigger = TriggerUidOf(write.before) == TriggerUidOf(write.after);
    const bool is_takeover = !keeps_trigger || PolicyOf(write.before) != PolicyOf(write.after);
    if (ChangesData(write)) {
      // An edit that only removes a key leaves no trace in the object. A rule that overwrites what
      // a deleted rule has left behind knows nothing else about it.
      const bool may_be_hidden =
          FieldAt(write.before, {"data", "v"}).is_null() && (is_takeover || MayBeUnknown(life));
      if (std::exchange(life.has_edit, false) && KeepsEdits(rule) && keeps_trigger &&
          !IsReleased(write.before) && !may_be_hidden)
        Break(1, write.Key() + " loses an edit that its rule keeps");
      if (rule == "password") UseCredit(write, 3);
    }
    if (is_takeover) {
      life.is_adopted_unseen =
          life.is_edited &&
          (MayBeUnknown(life) || (!keeps_trigger && excuses_.MayAdoptUnseen(life.began, now_)));
      life.claimed = now_;
    }
    life.predecessor.clear();
  }

  // Whether the leader may not know the object as it was before its edit.
  bool MayBeUnknown(const Life& life) const {
    return life.is_adopted_unseen || excuses_.MayBeUnrecorded(life.claimed, now_);
  }

  void CheckDeletion(const Write& write, const std::string& rule) {
    base::Arena arena;
    const Value options = json::Parse(write.request.body, arena).value_or(Value());
    if (MapAt(options, "preconditions").StringAt("uid").empty())
      Break(2, write.Key() + " is deleted without a UID precondition");
    const std::string uid = TriggerUidOf(write.before);
    const Value trigger = TriggerWithUid(uid);
    const auto is_recent = [&](std::uint64_t time) {
      return excuses_.MayActOnOldState(time, now_);
    };
    const auto has_waited = [&](const std::string& deleted) {
      return deletions_.contains(deleted) && deletions_.at(deleted) + kGracePeriod <= now_;
    };
    if (rule == "budget" && has_waited("clusterpolicies//budget")) return;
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
    if (setup_.settings.kyverno_compat && !ended_by_request_.contains({rule, uid}))
      Break(2, write.Key() + " is deleted for a write to a subresource");
  }

  // Nullopt: it is random.
  std::optional<std::string> WantedValue(std::string_view rule, const Value& trigger) const {
    if (rule == "password") return std::nullopt;
    if (rule == "data") return std::string(LabelsOf(trigger).StringAt("v"));
    if (rule == "clone") return std::string(MapAt(Find(kSourceKey), "data").StringAt("v"));
    return rule == "owner" ? creators_.at(UidOf(trigger)) : std::string(rule);
  }

  bool IsRight(std::string_view rule, const Value& trigger, const Value& object) const {
    const Value data = MapAt(object, "data");
    const std::optional<std::string> wanted = WantedValue(rule, trigger);
    const bool has_right_metadata = FieldAt(object, {"metadata", "annotations"}).is_null() &&
                                    LabelsOf(object).StringAt("tier") == (wanted ? "" : "gold");
    // With the flag, an edit of a password's metadata stays, and is not listed.
    if (!wanted)
      return go::Base64Decode(data.StringAt("v")).value_or("").size() == 16 &&
             (has_right_metadata || setup_.settings.kyverno_compat);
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

  static bool IsListed(const Listing& listing, BacklogState state, std::string_view rule,
                       const Value& object) {
    return std::ranges::any_of(listing, [&](const background::Backlog::Item& item) {
      return item.state == state && item.object == Described(object) &&
             item.rule.find("//" + std::string(rule)) != std::string::npos;
    });
  }

  bool MayHaveLostMarks(std::string_view rule) const {
    for (auto at = checkpoints_.begin(); at != checkpoints_.end(); ++at) {
      const auto next = std::next(at);
      if (!excuses_.MayInherit(at->first, next == checkpoints_.end() ? now_ : next->first))
        continue;
      const auto checkpoint = background::Checkpoint::Parse(
          *go::GzipDecompress(*go::Base64Decode(at->second), background::kJournalShardBytes));
      for (const auto& [id, record] : checkpoint->rules) {
        if (record.lacks_marks && id.find("//" + std::string(rule)) != std::string::npos)
          return true;
      }
    }
    return false;
  }

  void CheckObject(std::string_view rule, int number, const Listing& listing) {
    const std::string key = ObjectKey(rule, number);
    const Value object = Find(key);
    const Value trigger = Find(TriggerKey(number));
    const Life life = lives_[UidOf(object)];
    const bool compat = setup_.settings.kyverno_compat;
    const bool is_held = !object.is_null() && IsListed(listing, BacklogState::kHeld, rule, object);
    const bool is_unrecorded = life.is_ours && excuses_.MayBeUnrecorded(life.claimed, now_);
    if (is_held && !compat) return Break(5, key + " is held without --kyverno-compat");
    if (!IsWanted(rule, trigger)) {
      const bool is_wanted_by_other =
          rule == "shared" && IsWanted(rule, TriggerWithUid(TriggerUidOf(object)));
      if (TriggerUidOf(object).empty() || is_wanted_by_other || is_held) return;
      // A newer rule that keeps failing may yet take over the objects of a removed one.
      if (IsListed(listing, BacklogState::kDeleting, rule, object) &&
          !HasPolicy(PolicyOf(object)) &&
          std::ranges::count(listing, BacklogState::kFailed, &background::Backlog::Item::state) !=
              0)
        return;
      // Without the flag, only an object whose rule keeps it may outlive its trigger.
      const bool may_stay = compat || FormOf(rule) == Form::kOperations ||
                            !HasPolicy(PolicyOf(object)) || is_unrecorded;
      if (!may_stay || !IsListed(listing, BacklogState::kUnclaimed, rule, object))
        Break(5, key + " is no longer generated, but is neither deleted nor listed");
      return;
    }
    if (IsRight(rule, trigger, object)) return;
    if (is_held) {
      if (!(KeepsEdits(rule) && life.is_edited) && TriggerUidOf(object) == UidOf(trigger) &&
          !MayHaveLostMarks(rule))
        Break(5, key + " is held, although it has no edit that its rule keeps");
      return;
    }
    // Random values cannot be compared with the rule, so only the journal could show the edit.
    if (rule == "password" && life.is_ours && life.is_edited && MayBeUnknown(life)) return;
    const bool has_failed = IsListed(listing, BacklogState::kFailed, rule, trigger);
    // After its grace period, no rule takes over what a removed one has left.
    if (!PolicyOf(object).empty() && !HasPolicy(PolicyOf(object)) &&
        (has_failed || IsListed(listing, BacklogState::kUnclaimed, rule, object)))
      return;
    if (!has_failed) return Break(5, key + " is neither right nor listed");
    // Only a leader that has seen our object go, while it wanted it, knows a successor as an edit.
    const bool may_be_refused =
        !life.predecessor.empty() &&
        (excuses_.MayMissDeletion(life.began, now_) || unwanted_[key] > life.began ||
         IsCloneSource(key, object, life.predecessor));
    if (object.is_null() || (life.is_ours && !may_be_refused))
      Break(5, key + " is not restored, and its trigger is listed as failed");
  }

  void CheckReports() {
    const bool has_policy = !Find("clusterpolicies//audit").is_null();
    for (const auto& [key, object] : objects_) {
      if (object.StringAt("kind") == "Job" && has_policy &&
          Find("policyreports/shop/" + UidOf(object)).is_null())
        Break(9, key + " has no report");
      if (object.StringAt("kind") != "PolicyReport") continue;
      const Value scope = MapAt(object, "scope");
      const std::string subject =
          (scope.StringAt("kind") == "Job" ? "jobs/shop/" : "deployments/shop/") +
          std::string(scope.StringAt("name"));
      if (UidOf(Find(subject)) != scope.StringAt("uid"))
        Break(9, "the report of " + subject + " outlives it");
      for (const Value& result : doc::Items(object, "results")) {
        const std::string policy(result.StringAt("policy"));
        if (!HasPolicy(policy))
          Break(9, "the report of " + subject + " outlives the policy " + policy);
      }
    }
  }

  const Setup& setup_;
  const Observations& observations_;
  const Excuses excuses_;
  std::uint64_t now_ = 0;
  std::map<std::string, Value> objects_;            // by key
  std::map<std::string, Life> lives_;               // by UID
  std::map<std::string, Credit> credits_;           // by key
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

std::set<std::string> ListedAs(BacklogState state, const Listing& listing) {
  std::set<std::string> out;
  for (const background::Backlog::Item& item : listing) {
    if (item.state == state) out.insert(item.object);
  }
  return out;
}

void Summarize(const std::vector<Write>& log, std::uint64_t start, Verdict& verdict) {
  for (const Write& write : log) {
    const std::string line =
        std::to_string(write.time - start) + " " +
        (IsByControllers(write) ? "replica-" + std::to_string(write.request.replica)
                                : write.request.user) +
        " " + write.request.method + " " + write.Key() + " " + write.subresource;
    verdict.trace = verdict.trace * 31 + std::hash<std::string>()(line);
    if (IsInternal(write)) continue;
    const std::string data = json::ToString(MapAt(write.after, "data"));
    verdict.trace = verdict.trace * 31 + std::hash<std::string>()(data);
    verdict.writes += line + " " + UidOf(write.object()) + " " + data + "\n";
  }
}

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
  for (const Step& step : history.steps) actor.Play(step);
  cluster.Heal();
  cluster.Pause(false);
  cluster.RunFor(kUntilRest + (cluster.observations().disruptions.empty() ? 0 : kLongestCall));

  Judge judge(history.setup, cluster.observations());
  std::size_t seen = 0;
  const auto expect_no_write = [&](int invariant, const std::string& when) {
    for (; seen < writes.size(); ++seen) {
      const Write& write = writes[seen];
      judge.See(write);
      // A new leader reports a failure again, in the policy's status and the trigger's report.
      const bool is_reported_again = invariant == 6 && (write.subresource == "status" ||
                                                        write.resource->plural == "policyreports");
      if (invariant != 0 && !IsInternal(write) && !is_reported_again)
        judge.Break(invariant, write.Key() + " is written " + when);
    }
  };
  expect_no_write(0, {});
  cluster.RunFor(kResyncPeriod + 2000);
  expect_no_write(5, "long after the last change and fault");
  judge.CheckAtRest(cluster.Listed(), cluster.now());

  std::set<std::string> held = ListedAs(BacklogState::kHeld, cluster.Listed());
  // The deletion of a classic policy is a cause of its own, also for an object that is held.
  for (const std::string& object : ListedAs(BacklogState::kDeleting, cluster.Listed()))
    held.erase(object);
  cluster.StopReplicas();
  cluster.StartReplicas();
  cluster.RunFor(kUntilLeading + kGracePeriod);
  expect_no_write(6, "after a restart");
  for (const std::string& object : held) {
    // If its trigger is gone, the next leader may list it as an object without a trigger.
    if (!ListedAs(BacklogState::kHeld, cluster.Listed()).contains(object) &&
        !ListedAs(BacklogState::kUnclaimed, cluster.Listed()).contains(object))
      judge.Break(6, "a restart ends the hold of " + object);
  }
  Summarize(writes, start, judge.verdict);
  for (const background::Backlog::Item& item : cluster.Listed())
    judge.verdict.writes +=
        "listed: " + item.object + " (" + item.rule + "): " + item.detail + "\n";
  return judge.verdict;
}

History Shrink(History history, std::uint64_t seed, int invariant, telemetry::Log& log) {
  const auto attempt = [&](const std::function<void(History&)>& change) {
    History smaller = history;
    change(smaller);
    const bool still_fails = Simulate(smaller, seed, log).invariant == invariant;
    if (still_fails) history = std::move(smaller);
    return still_fails;
  };
  for (std::size_t count = history.steps.size() / 2; count != 0; count /= 2) {
    for (std::size_t at = 0; at + count <= history.steps.size();) {
      const auto drop = [&](History& one) {
        const auto first = one.steps.begin() + static_cast<std::ptrdiff_t>(at);
        one.steps.erase(first, first + static_cast<std::ptrdiff_t>(count));
      };
      if (!attempt(drop)) at += count;
    }
  }
  for (const auto rule : {&Setup::data, &Setup::password, &Setup::clone, &Setup::mirror}) {
    if (history.setup.*rule != Form::kAbsent)
      attempt([&](History& one) { one.setup.*rule = Form::kAbsent; });
  }
  for (const auto rule : {&Setup::budget, &Setup::owner, &Setup::shared, &Setup::once,
                          &Setup::tombstone, &Setup::restart, &Setup::tenant, &Setup::audit}) {
    if (history.setup.*rule) attempt([&](History& one) { one.setup.*rule = false; });
  }
  return history;
}

}  // namespace portcullis::simulation
