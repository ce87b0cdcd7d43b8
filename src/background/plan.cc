#include "background/plan.h"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string_view>
#include <vector>

#include "background/cleanup/deletion.h"
#include "background/triggers/leader/trigger_watches.h"
#include "background/triggers/model/kyverno_prediction.h"
#include "background/triggers/run/object_advice.h"
#include "background/triggers/run/rule_life.h"
#include "background/triggers/run/rule_run.h"
#include "json/json.h"
#include "policy/kyverno/common/ttl.h"
#include "schema/quantity.h"

namespace portcullis::background {
namespace {

using doc::Value;

// Returns true if `b` has every field of `a`. Quantities such as 4000m and 4 count as equal.
bool IsPartOf(const Value& a, const Value& b, bool is_quantity = false) {
  if (a.is_map() && b.is_map())
    return std::ranges::all_of(a.as_map(), [&](const doc::MapEntry& entry) {
      const std::string_view key = entry.key.is_string() ? entry.key.as_string() : "";
      const Value* other = b.Find(key);
      return other != nullptr &&
             IsPartOf(entry.value, *other,
                      is_quantity || key == "hard" || key == "limits" || key == "requests");
    });
  if (a.is_list() && b.is_list())
    return std::ranges::equal(a.as_list(), b.as_list(), [&](const Value& x, const Value& y) {
      return IsPartOf(x, y, is_quantity);
    });
  const auto read = [](const Value& value, schema::Quantity& out) {
    return schema::Quantity::Parse(
        value.is_string() ? std::string(value.as_string()) : json::ToString(value), out);
  };
  schema::Quantity first;
  schema::Quantity second;
  return doc::DataEqual(a, b) ||
         (is_quantity && read(a, first) && read(b, second) && first == second);
}

// Returns true if the change is an update that only writes quantities of the spec in another form.
bool OnlyRespells(const Change& change) {
  base::Arena arena;
  const Value before = ContentOf(change.before, arena);
  const Value after = ContentOf(change.after, arena);
  return change.verb == Change::Verb::kUpdate && IsPartOf(before, after) &&
         IsPartOf(after, before) &&
         !doc::DataEqual(MapAt(change.before, "spec"), MapAt(change.after, "spec"));
}

class Planner {
 public:
  Planner(ClusterClient& client, const PolicyView& view, const PlanSink& sink)
      : client_(client), view_(view), sink_(sink), served_(client.resources()) {}

  // Lists the generated objects ("downstreams") by their labels. `report` receives the error of
  // each resource that cannot be listed.
  void FindDownstreams(const PlanSink::ErrorHandler& report) {
    cause_ = "generated objects";
    ListLabelled(kPolicyNameLabel, report, [&](const ResourcePtr& resource, const Value& object) {
      const std::string uid(MetadataField(object, "uid"));
      downstreams_[Owner::Of(object, *view_.catalog)].push_back(
          {ObjectRef::Of(resource, object), uid});
      facts_[uid] = {.is_clone = !GenerateLabel(object, "source-uid").empty(),
                     .is_copy = !CountsAsOriginal(*resource, object)};
    });
  }

  // Reports the objects that look like copies, and whose rule no longer exists.
  void PlanCopiesOfRemovedRules() {
    std::map<std::string, bool> is_gone;  // by the rule's ID
    const auto is_copy = [this](const Downstream& one) { return facts_.at(one.uid).is_copy; };
    for (const auto& [owner, objects] : downstreams_) {
      if (owner.rule.empty() || std::ranges::none_of(objects, is_copy) ||
          view_.catalog->FindRule(owner.rule) != nullptr)
        continue;
      // A plan for policies from files need not have all policies of the cluster.
      const auto [known, is_new] = is_gone.try_emplace(owner.rule);
      if (is_new) known->second = IsGoneNow(client_, owner.rule);
      for (const Downstream& object : objects) {
        if (known->second && is_copy(object))
          unclaimed_[object.uid] = {PolicyKey::OfRule(owner.rule).Describe(), object.ref,
                                    DetailOfLeftover(/*is_copy=*/true)};
      }
    }
  }

  // Reports the objects that no rule generates. Call it after all rules, because any rule may take
  // such an object over.
  void ShowUnclaimed() {
    for (const auto& [uid, one] : unclaimed_) {
      base::Arena arena;
      const Value metadata =
          MapWithoutUnset(arena, {{"namespace", one.ref.ns}, {"name", one.ref.name}});
      const Value object =
          one.ref.resource->Typed(MapWithoutUnset(arena, {{"metadata", metadata}}), arena);
      if (!wanted_.contains(uid) && !held_.contains(uid) && Includes(object))
        sink_.unclaimed(one.cause, one.ref, one.reason);
    }
  }

  void PlanRule(const TriggerRule& rule) {
    cause_ = rule.policy->Describe() + (rule.is_cel() ? "" : ", rule " + rule.name);
    RuleRecord record;
    if (!rule.policy->uid.empty()) record.api_version = rule.policy->api_version;
    const base::Result<Moment> since = WrittenAt(client_, rule.id, record);
    if (!since.ok()) return sink_.problem(cause_, since.error());
    // Returns false if some triggers cannot be listed.
    const auto list = [&](bool metadata_only, const Visitor& visit) {
      const ListOptions options{.ns = rule.policy->info->ns, .metadata_only = metadata_only};
      bool is_complete = true;
      for (const ResourcePtr& resource : served_->Matching(rule.resources))
        is_complete = List(resource, options, sink_.problem, visit) && is_complete;
      return is_complete;
    };
    // `lost` gets the UIDs of the triggers that are gone. The plan never deletes their generated
    // objects, but other triggers may take those over.
    auto lost = std::make_shared<std::set<std::string>>();
    for (const auto& [owner, objects] : downstreams_) {
      if (owner.rule == rule.id && rule.synchronizes) lost->insert(owner.trigger_uid);
    }
    const auto note_found = [&](const ResourcePtr&, const Value& object) {
      lost->erase(std::string(MetadataField(object, "uid")));
    };
    if (!lost->empty() && list(true, note_found) && !rule.MatchesEvents())
      NoteLostTriggers(rule, *lost);

    list(false, [&](const ResourcePtr& resource, const Value& object) {
      const Trigger trigger = TriggerOf(*resource, object);
      RuleTask task{
          .rule = &rule,
          .causes = rule.synchronizes ? StandingCauses(trigger, rule, *since) : kExisting,
          .lost_triggers = lost,
          .migration = {.needs_comparison =
                            rule.synchronizes && KyvernoPrediction(view_).HoldsUnfollowedObjects(),
                        .followed_since = NowSeconds()}};
      if (const auto found = downstreams_.find({rule.id, trigger.uid});
          found != downstreams_.end() && rule.synchronizes)
        task.state.objects = found->second;
      for (const Downstream& one : task.state.objects) task.facts[one.uid] = facts_.at(one.uid);
      is_shown_ = Includes(object);
      if (lost->empty() && (!is_shown_ || (task.causes == 0 && task.state.objects.empty()))) return;
      if (rule.synchronizes) task.causes |= kIntroduced;
      if (sink_.recall) sink_.recall({rule.id, trigger.uid}, task);
      const ObjectRef ref = ObjectRef::Of(resource, object);
      const RuleOutcome outcome = RunRule(writer_, view_, task, ref, trigger.uid, object);
      NoteCopies(task, outcome);
      for (const Hold& hold : outcome.held) {
        if (sink_.hold && is_shown_ && held_.insert(hold.object.uid).second)
          sink_.hold(cause_, hold);
      }
      if (outcome.error && is_shown_)
        sink_.problem(cause_ + ", for " + ref.Describe(), *outcome.error);
    });
    is_shown_ = true;
  }

  void PlanCleanup(const PolicyEntry& policy) {
    cause_ = policy.Describe();
    Deleter(writer_, view_, {})
        .RunPolicy(policy,
                   {sink_.includes, [](const Value&) {}, std::bind_front(sink_.problem, cause_)});
  }

  void PlanTtl() {
    cause_ = "the label " + std::string(policy::kyverno::kTtlLabel);
    const auto expire = [&](const ResourcePtr& resource, const Value& object) {
      if (!Includes(object)) return;
      const base::Result<void> expired = Deleter(writer_, view_, {}).Expire(resource, object);
      if (!expired.ok()) sink_.problem(cause_, expired.error());
    };
    ListLabelled(policy::kyverno::kTtlLabel, sink_.problem, expire);
  }

 private:
  using Visitor = std::function<void(const ResourcePtr&, const Value&)>;

  struct Unclaimed {
    std::string cause;
    ObjectRef ref;
    std::string reason;
  };

  // Notes the generated objects whose trigger is gone. The plan cannot be sure of a deletion,
  // because only the journal knows whether a leader has seen an object together with its trigger.
  void NoteLostTriggers(const TriggerRule& rule, const std::set<std::string>& lost) {
    for (const std::string& trigger_uid : lost) {
      for (const Downstream& object : downstreams_.at({rule.id, trigger_uid})) {
        const bool may_go = !facts_.at(object.uid).is_copy && rule.with_trigger == Deletes::kAlways;
        unclaimed_[object.uid] = {
            cause_, object.ref,
            may_go ? "its trigger is gone; the controllers may delete it if they have seen it "
                     "together with that trigger, and otherwise keep it"
                   : "its trigger is gone, but it is kept"};
      }
    }
  }

  void NoteCopies(const RuleTask& task, const RuleOutcome& outcome) {
    for (const auto& [uid, reason] : outcome.left_behind) {
      const Downstream* object = task.state.Find(uid);
      if (reason == Reason::kIsCopy && object != nullptr)
        unclaimed_[uid] = {cause_, object->ref, DetailOfCopy()};
    }
    for (const Downstream& object : outcome.objects) wanted_.insert(object.uid);
  }

  bool Includes(const Value& object) const { return !sink_.includes || sink_.includes(object); }

  // Returns false after it has passed an error to `report`.
  bool List(const ResourcePtr& resource, const ListOptions& options,
            const PlanSink::ErrorHandler& report, const Visitor& visit) {
    const base::Result<void> listed = client_.List(*resource, options, [&](const Value& object) {
      visit(resource, object);
      return true;
    });
    if (!listed.ok()) report(cause_, listed.error());
    return listed.ok();
  }

  void ListLabelled(std::string_view label, const PlanSink::ErrorHandler& report,
                    const Visitor& visit) {
    for (const ResourcePtr& one : served_->all()) {
      if (IsSearchedForLabels(*one)) List(one, {.label_selector = label}, report, visit);
    }
  }

  // Returns the object as it would be stored after the update. Mutating policies may add again what
  // an update would remove, and then nothing is written.
  Value Admitted(const Change& change, base::Arena& arena) {
    // As in Synchronize, the further fields of a stored spec count as the API server's defaults.
    if (doc::Member(change.before, "spec") != nullptr &&
        IsPartOf(ContentOf(change.after, arena), ContentOf(change.before, arena)))
      return change.before;
    match::AdmissionRequest request =
        RequestFor(*change.object.resource, change.after, match::Operation::kUpdate);
    request.old_object = change.before;
    Evaluator evaluator(client_, view_, Evaluator::Use::kReport);
    if (evaluator.IsExempt(request).value_or(true)) return change.after;
    engine::Options options;
    options.part = engine::Part::kMutation;
    if (IsOfClusterPolicy(change.after))
      options.only = [](const policy::PolicyInfo& policy) { return policy.ns.empty(); };
    const base::Result<engine::Answer> answer = evaluator.Evaluate(request, options);
    return answer.ok() && answer->mutated ? doc::DeepCopy(arena, answer->object) : change.after;
  }

  void Show(const Change& change) {
    if (!is_shown_ || OnlyRespells(change)) return;
    // Each change is shown once, because a second trigger would find the work done.
    const std::uint64_t content = change.verb == Change::Verb::kUpdate ? HashOf(change.after) : 0;
    if (shown_.emplace(change.object.Key(), content).second) sink_.change(cause_, change);
  }

  ClusterClient& client_;
  const PolicyView& view_;
  const PlanSink& sink_;
  const std::shared_ptr<const ApiResources> served_;
  const Writer writer_{.client = client_,
                       .plan = std::bind_front(&Planner::Show, this),
                       .admit = std::bind_front(&Planner::Admitted, this)};
  std::string cause_;
  bool is_shown_ = true;  // the current trigger belongs to the plan
  std::map<Owner, std::vector<Downstream>> downstreams_;
  std::map<std::string, ObjectFacts> facts_;  // by UID
  std::set<std::pair<std::string, std::uint64_t>> shown_;
  std::set<std::string> held_;                  // UIDs
  std::set<std::string> wanted_;                // the UIDs of the objects that some rule generates
  std::map<std::string, Unclaimed> unclaimed_;  // by UID
};

}  // namespace

void PlanChanges(ClusterClient& client, const PolicyView& view,
                 const controllers::Selection& enabled, const PlanSink& sink) {
  Planner planner(client, view, sink);
  const bool synchronizes = std::ranges::any_of(view.catalog->rules(), &TriggerRule::synchronizes);
  const bool shows_unclaimed = enabled.generate && sink.unclaimed;
  if ((enabled.generate && synchronizes) || shows_unclaimed)
    planner.FindDownstreams(synchronizes ? sink.problem : sink.may_lack_unclaimed);
  for (const TriggerRule& rule : view.catalog->rules()) {
    if (rule.IsEnabled(enabled) && (rule.synchronizes || rule.on_existing)) planner.PlanRule(rule);
  }
  if (shows_unclaimed) {
    planner.PlanCopiesOfRemovedRules();
    planner.ShowUnclaimed();
  }
  for (const PolicyEntry& policy : view.catalog->policies()) {
    if (enabled.cleanup && policy.type == RuleType::kDelete) planner.PlanCleanup(policy);
  }
  if (enabled.ttl) planner.PlanTtl();
}

}  // namespace portcullis::background
