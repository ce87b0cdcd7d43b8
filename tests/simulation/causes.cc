#include "causes.h"

#include <algorithm>

#include "background/policy_key.h"
#include "kube/lease.h"

namespace portcullis::simulation {
namespace {

bool Synchronizes(const Value& policy) {
  const auto rules = doc::Items(MapAt(policy, "spec"), "rules");
  return rules.empty() ? doc::BoolAt(policy, {"spec", "evaluation", "synchronize", "enabled"})
                       : doc::BoolAt(rules.front(), {"generate", "synchronize"});
}

}  // namespace

void Causes::See(const Write& write) {
  using enum Ending::Kind;
  const Value object = write.object();
  if (write.resource->plural == "deployments") {
    if (write.after.is_null()) deleted_triggers_[UidOf(object)] = write.time;
    for (const std::string_view rule : kSynchronizedRules) {
      const auto add = [&](Ending::Kind kind) {
        endings_.push_back({kind, write.time, std::string(rule), UidOf(object)});
      };
      if (write.after.is_null()) {
        add(kTriggerDeleted);
      } else if (Model::Matches(rule, write.before) && !Model::Matches(rule, write.after)) {
        add(write.subresource.empty() ? kUpdated : kScaled);
      }
    }
  }
  if (write.Key() == kSourceKey) rotated_ = write.time;
  if (write.Key() == kSourceKey && write.after.is_null())
    endings_.push_back({kSource, write.time, "clone", {}});
  if (!write.resource->plural.ends_with("policies")) return;
  if (!write.before.is_null() && Synchronizes(write.before) != Synchronizes(object))
    switches_.emplace_back(RuleOf(object), write.time);
  const std::string name(MetadataField(object, "name"));
  if (!write.before.is_null() && !write.after.is_null()) last_edits_[name] = write.time;
  if (write.before.is_null()) {
    Creation& creation = creations_[name];
    creation.last = write.version;
    if (creation.seen == 0 ||
        (excuses_.WasLoaded(UidOf(object)) && !excuses_.MayMiss(write.time, write.time)))
      creation.seen = write.version;
  }
  if (write.after.is_null() || (write.before.is_null() && write.Key() == kBudgetKey))
    endings_.push_back({kPolicy, write.time, RuleOf(object), {}});
  for (int number = 0; number < kTriggers && write.Key() == kBudgetKey; ++number) {
    Span& span = without_rule_[ObjectKey("budget", number)];
    const bool has_rule = model_.HasBudgetFor("web-" + std::to_string(number));
    if (has_rule && span.to == 0) span.to = write.time;
    const bool goes_on = span.from != 0 && !excuses_.WasLoaded(UidOf(object));
    if (!has_rule && span.to != 0) span = {goes_on ? span.from : write.time, 0};
  }
}

void Causes::SeePause(const Write& write) {
  const bool was_paused = !pauses_.empty() && pauses_.back().to == 0;
  if (kube::PausesControllers(write.after) == was_paused) return;
  if (was_paused) {
    pauses_.back().to = write.time;
  } else {
    pauses_.push_back({write.time, 0});
  }
}

std::uint64_t Causes::AfterWorking(std::uint64_t time, std::uint64_t duration) const {
  constexpr std::uint64_t kUntilNoticed = 3000;
  for (const Span& pause : pauses_) {
    if (pause.from <= time + duration + kUntilNoticed)
      time = std::max(time, pause.to + kUntilNoticed);
  }
  return time + duration;
}

std::uint64_t Causes::LastWorking(std::uint64_t time) const {
  for (const Span& pause : pauses_) {
    if (pause.from <= time && time <= AfterWorking(pause.from, 0)) return pause.from;
  }
  return time;
}

bool Causes::HasLackedRule(const std::string& key, std::uint64_t now) const {
  const Span& span = without_rule_.at(key);
  return span.from != 0 && span.from + kGracePeriod <= now &&
         (span.to == 0 || excuses_.MayActOnOldState(span.to, now));
}

bool Causes::IsNewer(const std::string& policy, const std::string& other) const {
  return creations_.at(policy).last > creations_.at(other).seen;
}

std::vector<Causes::Ending> Causes::EndingsOf(std::string_view rule, const Value& object,
                                              const Life& life) const {
  std::vector<Ending> out = endings_;
  std::erase_if(out, [&](const Ending& one) {
    // A backup, or a leader with a late watch, makes an object of a policy that has gone.
    const bool is_late = (life.is_restored || excuses_.MayBeUnwatched(one.time, life.began)) &&
                         one.kind == Ending::Kind::kPolicy && !model_.HasPolicy(PolicyOf(object));
    return one.rule != rule ||
           (!one.trigger_uid.empty() && one.trigger_uid != TriggerUidOf(object)) ||
           !(is_late || excuses_.MayCreateOnOldState(one.time, life.began));
  });
  return out;
}

bool Causes::MayBeUnseen(const Ending& ending) const {
  if (excuses_.IsCutOffAt(ending.time) ||
      (ending.kind == Ending::Kind::kPolicy && excuses_.MayLackHistory(ending.time)))
    return true;
  // A leader watches a source only once it has run the rule, which it does not in a pause.
  return excuses_.MayMiss(
      ending.kind == Ending::Kind::kSource ? LastWorking(ending.time) : ending.time,
      AfterWorking(ending.time, ending.trigger_uid.empty() ? kGracePeriod : 0));
}

bool Causes::MayBeKeptForOtherRule(const Value& object, const Life& life) const {
  const auto edit = last_edits_.find(PolicyOf(object));
  return deleted_triggers_.contains(TriggerUidOf(object)) && life.is_edited &&
         creations_.size() > 1 && edit != last_edits_.end() &&
         excuses_.MayCreateOnOldState(edit->second, life.began);
}

bool Causes::WasMadeWithoutSynchronize(std::string_view rule, const Value& object,
                                       const Life& life) const {
  const auto deleted = deleted_triggers_.find(TriggerUidOf(object));
  const auto earlier_switches = std::ranges::count_if(
      switches_, [&](const auto& one) { return one.first == rule && one.second <= life.began; });
  return deleted != deleted_triggers_.end() && deleted->second <= life.began &&
         earlier_switches % 2 == 1;
}

std::string_view Causes::OfHeldUpdate(std::string_view rule, const Value& trigger,
                                      const Value& object, const Life& life) const {
  if (life.is_edited && (rule == "password" || model_.FormOf(rule) == Form::kOperations))
    return "an edit that the rule keeps";
  if (MayKeepValues(rule, life)) return "Kyverno might keep the random values";
  const bool has_new_policy =
      std::ranges::any_of(EndingsOf(rule, object, life), [&](const Ending& one) {
        return one.kind == Ending::Kind::kPolicy &&
               (life.AwaitsTakeover() || (life.is_edited && MayBeUnseen(one)));
      });
  const bool is_left_over = (TriggerUidOf(object) != UidOf(trigger) && !life.AwaitsTakeover()) ||
                            has_new_policy || !model_.HasPolicy(PolicyOf(object));
  return is_left_over ? "it is left from an earlier trigger or policy" : "";
}

std::string_view Causes::OfHeldDeletion(std::string_view rule, const Value& object,
                                        const Life& life) const {
  using enum Ending::Kind;
  const std::vector<Ending> endings = EndingsOf(rule, object, life);
  for (const Ending& ending : endings) {
    if (ending.kind == kScaled) return "the trigger was scaled";
    if (ending.kind != kPolicy && model_.settings().excludes_user) return "a user is exempt";
    // The loss of its source does not end that hold.
    if (ending.kind == kSource && life.is_edited && model_.FormOf(rule) == Form::kOperations)
      return "an edit that the rule keeps";
    if (ending.kind == kTriggerDeleted && model_.FormOf(rule) == Form::kCel && life.is_edited &&
        excuses_.HasNewLeaderBetween(LastWorking(ending.time), ending.time))
      return "its update was held, and the new leader had not run its rule";
    if (ending.kind == kPolicy && life.is_edited && model_.HasPolicy(PolicyOf(object)) &&
        endings.front().time + kGracePeriod <= ending.time)
      return "it has outlived its policy";
  }
  if (life.is_taken_over) return "the rule has taken the object over";
  for (const Ending& ending : endings) {
    // The grace period of an edited object never ends.
    const bool has_lost_period =
        life.is_edited && ending.trigger_uid.empty() && excuses_.HasNewLeaderSince(ending.time);
    if (MayBeUnseen(ending) || has_lost_period) return "no leader saw the cause through";
    const auto is_near = [&](const auto& one) {
      constexpr std::uint64_t kLongestLag = 3000;
      return one.first == rule && ending.time <= one.second + kLongestLag &&
             one.second <= AfterWorking(ending.time, kLongestLag);
    };
    if (std::ranges::any_of(switches_, is_near)) return "the rule did not synchronize at the time";
    // A recorded update can wait behind two others, each of which reads the watch history twice.
    constexpr std::uint64_t kUntilCompared = 7000;
    const auto follows_at_once = [&](const Ending& next) {
      return next.kind != ending.kind && next.time >= ending.time &&
             next.time <= AfterWorking(ending.time, kUntilCompared) &&
             (!next.trigger_uid.empty() || !ending.trigger_uid.empty());
    };
    if (std::ranges::any_of(endings, follows_at_once)) return "two causes came together";
  }
  return {};
}

std::string_view Causes::OfUnclaimed(std::string_view rule, const Value& trigger,
                                     const Value& object, const Life& life) const {
  const bool has_policy = model_.HasPolicy(PolicyOf(object));
  if (!has_policy && rule == "password") return "the renamed policy has not taken it over";
  if (life.is_applied) return "somebody has applied it";
  if (has_policy && model_.IsWanted(rule, trigger)) return {};
  if (life.AwaitsTakeover()) return "it was restored, and no trigger needs it";
  if (MayPassForCopy(object) && excuses_.HasNewLeaderSince(life.began))
    return "it looks like a copy to a new leader";
  if (deleted_triggers_.contains(TriggerUidOf(object)) && model_.FormOf(rule) == Form::kOperations)
    return "its rule keeps it";
  if (rule != "clone" && MayBeKeptForOtherRule(object, life))
    return "its rule was edited, and a manual change keeps other rules from taking it over";
  if (WasMadeWithoutSynchronize(rule, object, life))
    return "a late request has generated it while its rule did not synchronize";
  const std::vector<Ending> endings = EndingsOf(rule, object, life);
  const bool was_removed =
      !has_policy || std::ranges::count(endings, Ending::Kind::kPolicy, &Ending::kind) != 0;
  if (was_removed && deleted_triggers_.contains(TriggerUidOf(object)) &&
      !OfHeldDeletion(rule, object, life).empty())
    return "its trigger was gone when its rule was removed";
  for (const Ending& ending : endings) {
    if (ending.kind != Ending::Kind::kTriggerDeleted && life.is_edited)
      return "somebody else has written it";
    if (ending.kind == Ending::Kind::kPolicy && MayBeUnseen(ending))
      return "the last version of its policy is not known";
  }
  return {};
}

bool EndsFailureOfDeletedTrigger(const Write& write, const Listing& before, ApiServer& server) {
  const auto has_failed = [&](const background::Backlog::Item& item) {
    const auto is_trigger = [&item](const auto& one) {
      return Described(one.second) == item.object;
    };
    return item.state == BacklogState::kFailed &&
           background::PolicyKey::OfRule(item.rule).name == MetadataField(write.object(), "name") &&
           std::ranges::none_of(server.objects(), is_trigger);
  };
  return write.subresource == "status" && std::ranges::any_of(before, has_failed);
}

}  // namespace portcullis::simulation
