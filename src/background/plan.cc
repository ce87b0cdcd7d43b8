#include "background/plan.h"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <set>
#include <string_view>
#include <vector>

#include "background/cleanup/deletion.h"
#include "background/triggers/journal/journal.h"
#include "background/triggers/leader/trigger_watches.h"
#include "background/triggers/run/object_advice.h"
#include "background/triggers/run/rule_life.h"
#include "background/triggers/run/rule_run.h"
#include "background/triggers/run/sweep.h"
#include "json/json.h"
#include "lookup/rbac_index.h"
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

// Returns a cache with the roles of each user, which a server would have from its watches.
std::shared_ptr<const lookup::Cache> ListUserRoles(ClusterClient& client) {
  const auto index = std::make_shared<lookup::RbacIndex>();
  auto out = std::make_shared<lookup::Cache>();
  out->roles = lookup::RbacIndex::AuthorizerOf(index);
  for (const ApiResource& bindings :
       {ApiResource{"rbac.authorization.k8s.io", "v1", "clusterrolebindings", "ClusterRoleBinding"},
        ApiResource{"rbac.authorization.k8s.io", "v1", "rolebindings", "RoleBinding"}}) {
    const base::Result<void> listed = client.List(bindings, {}, [&](const Value& binding) {
      const lookup::RbacIndex::Change added{
          nullptr,
          std::make_shared<const lookup::RbacEntry>(lookup::RbacEntryOf(bindings.kind, binding))};
      index->Apply({&added, 1});
      return true;
    });
    if (!listed.ok()) out->roles_problem = listed.error().message;
  }
  return out;
}

class Planner {
 public:
  Planner(ClusterClient& client, const PolicyView& view, const StoredState& journal,
          const PlanSink& sink)
      : client_(client),
        view_(view),
        rules_(journal.checkpoint.rules),
        sink_(sink),
        served_(client.resources()),
        records_(std::make_shared<GenerateRecords>(
            journal.origins,
            journal.checkpoint.compares_until.value_or(std::numeric_limits<std::int64_t>::max()))) {
  }

  // Lists the generated objects by their labels. `report` receives the error of each resource that
  // cannot be listed.
  void FindGenerated(const PlanSink::ErrorHandler& report) {
    cause_ = "generated objects";
    ListLabelled(kPolicyNameLabel, report, [&](const ResourcePtr& resource, const Value& object) {
      const Suspect one{.ref = ObjectRef::Of(resource, object),
                        .uid = std::string(MetadataField(object, "uid")),
                        .holder = Owner::Of(object, *view_.catalog),
                        .is_grace_over = true};
      if (one.holder.rule.empty()) return;
      suspects_[one.holder].push_back(one);
      if (IsClone(object)) sources_.emplace(one.holder.rule, GenerateLabel(object, "source-uid"));
      if (IsPossession(one.ref, object) && MayBeOriginal(object))
        records_->AddPossession(TriggerKeyOf(*view_.catalog, one.ref, object),
                                {one.uid, one.holder.trigger_uid, one.ref});
    });
  }

  void PlanRule(const TriggerRule& rule) {
    cause_ = DescribeRule(rule.id);
    RuleRecord record;
    if (!rule.policy->uid.empty()) record.api_version = rule.policy->api_version;
    const base::Result<Moment> since = WrittenAt(client_, rule.id, record);
    if (!since.ok()) return sink_.problem(cause_, since.error());
    const auto visit = [&](const ResourcePtr& resource, const Value& object) {
      const Trigger trigger = TriggerOf(*resource, object);
      const Owner owner{rule.id, trigger.uid};
      const bool is_served =
          rule.synchronizes && (suspects_.contains(owner) || records_->IsServed(owner));
      const unsigned causes = rule.synchronizes ? StandingCauses(trigger, rule, *since) : kExisting;
      if (!Includes(object)) {
        suspects_.erase(owner);
      } else if (causes != 0 || is_served) {
        Run({.rule = &rule, .causes = causes, .is_served = is_served}, resource, object);
      }
    };
    for (const ResourcePtr& resource : served_->Matching(rule.resources))
      List(resource, {.ns = rule.policy->info->ns}, sink_.problem, visit);
  }

  // Plans the sweep of the objects that their holders do not want. Call it after all rules.
  void PlanSweeps() {
    std::map<std::string, SweepTask> tasks;
    for (const auto& [holder, suspects] : suspects_) {
      for (Suspect suspect : suspects) {
        suspect.is_source = sources_.contains({holder.rule, suspect.uid});
        if (IsWorthASweep(suspect)) tasks[holder.rule].suspects.push_back(suspect);
      }
    }
    for (auto& [id, task] : tasks) {
      const TriggerRule* rule = view_.catalog->FindRule(id);
      task.records = records_;
      task.rules = rules_;
      task.trusts_lookups = rule != nullptr && rule->policy->uid.empty();
      cause_ = DescribeRule(id);
      const std::vector<Verdict> verdicts = Sweep(writer_, view_, task);
      for (std::size_t i = 0; i < verdicts.size(); ++i) {
        const Verdict& verdict = verdicts[i];
        const Suspect& suspect = task.suspects[i];
        cause_ = DescribeRule(id);
        if (verdict.error)
          sink_.problem(cause_ + ", for " + suspect.ref.Describe(), *verdict.error);
        // A plan for policies from files need not have all policies of the cluster.
        if (verdict.left && (rule != nullptr || verdict.kind != Verdict::Kind::kInDoubt))
          ShowLeft(*verdict.left);
        if (verdict.kind == Verdict::Kind::kInherited) PlanTakeover(suspect, *verdict.keeper);
      }
    }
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

  void Run(RuleTask task, const ResourcePtr& resource, const Value& object) {
    const ObjectRef ref = ObjectRef::Of(resource, object);
    const Owner owner{task.rule->id, std::string(MetadataField(object, "uid"))};
    task.records = records_;
    if (const auto record = rules_.find(owner.rule);
        record != rules_.end() && !view_.predicts_kyverno()) {
      task.held_targets = record->second.held_targets;
      task.holds_targets_until = record->second.holds_targets_until;
    }
    const RuleOutcome outcome = RunRule(writer_, view_, task, ref, object);
    if (outcome.error) sink_.problem(cause_ + ", for " + ref.Describe(), *outcome.error);
    for (const auto& [target, held] : outcome.held_targets) ShowLeft(held);
    if (!outcome.sync) return;
    for (const LeftObject& held : outcome.sync->held) ShowLeft(held);
    if (!suspects_.contains(owner)) return;
    std::erase_if(suspects_.at(owner), [&](const Suspect& one) {
      const auto is_it = [&](const WantedObject& wanted) {
        return wanted.ref.Key() == one.ref.Key();
      };
      return std::ranges::any_of(outcome.sync->objects, is_it);
    });
    for (Suspect& one : suspects_.at(owner)) {
      one.trigger_name = ref.name;
      if (outcome.sync->doubt == Doubt::kUnknownRequest)
        ShowLeft(LeftInDoubt(one.ref, Doubt::kUnknownRequest));
    }
  }

  bool IsWorthASweep(const Suspect& suspect) const {
    base::Arena arena;
    const ObjectRef& ref = suspect.ref;
    const Value metadata = MapWithoutUnset(arena, {{"namespace", ref.ns}, {"name", ref.name}});
    if (suspect.trigger_name.empty() &&
        !Includes(ref.resource->Typed(MapWithoutUnset(arena, {{"metadata", metadata}}), arena)))
      return false;
    if (const TriggerRule* rule = view_.catalog->FindRule(suspect.holder.rule))
      return rule->DeletesObjects();
    const auto could_name = [&](const TriggerRule& rule) {
      return rule.synchronizes && rule.CouldName(/*trigger=*/{}, ref);
    };
    return (rules_.contains(suspect.holder.rule) && rules_.at(suspect.holder.rule).lists_objects) ||
           std::ranges::any_of(view_.catalog->rules(), could_name);
  }

  void PlanTakeover(const Suspect& suspect, const Keeper& heir) {
    base::Arena arena;
    cause_ = DescribeRule(heir.owner.rule);
    const base::Result<Value> trigger = client_.Get(heir.trigger.Path(), arena);
    if (!trigger.ok()) return sink_.problem(cause_, trigger.error());
    if (trigger->is_null()) return;
    Run({.rule = view_.catalog->FindRule(heir.owner.rule), .former = suspect.holder},
        heir.trigger.resource, *trigger);
  }

  void ShowLeft(const LeftObject& left) {
    if (sink_.left && left_.insert(left.ref.Key()).second) sink_.left(cause_, left);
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
    if (OnlyRespells(change)) return;
    // Each change is shown once, because a second trigger would find the work done.
    const std::uint64_t content = change.verb == Change::Verb::kUpdate ? HashOf(change.after) : 0;
    if (shown_.emplace(change.object.Key(), content).second) sink_.change(cause_, change);
  }

  ClusterClient& client_;
  const PolicyView& view_;
  const std::map<std::string, RuleRecord>& rules_;
  const PlanSink& sink_;
  const std::shared_ptr<const ApiResources> served_;
  const std::shared_ptr<GenerateRecords> records_;
  const Writer writer_{.client = client_,
                       .plan = std::bind_front(&Planner::Show, this),
                       .admit = std::bind_front(&Planner::Admitted, this)};
  std::string cause_;
  // The generated objects that their holders have not been seen to want.
  std::map<Owner, std::vector<Suspect>> suspects_;
  // The ID of each rule that has clones, with the UID of each of their sources.
  std::set<std::pair<std::string, std::string>> sources_;
  std::set<std::pair<std::string, std::uint64_t>> shown_;
  std::set<std::string> left_;  // by ObjectRef::Key
};

}  // namespace

void PlanChanges(ClusterClient& client, PolicyView view, const controllers::Selection& enabled,
                 const StoredState& journal, const PlanSink& sink) {
  if (view.cache == nullptr &&
      std::ranges::any_of(view.catalog->rules(), &TriggerRule::reads_roles))
    view.cache = ListUserRoles(client);
  Planner planner(client, view, journal, sink);
  const bool synchronizes = std::ranges::any_of(view.catalog->rules(), &TriggerRule::synchronizes);
  if (enabled.generate && (synchronizes || sink.may_lack_unclaimed))
    planner.FindGenerated(synchronizes ? sink.problem : sink.may_lack_unclaimed);
  for (const TriggerRule& rule : view.catalog->rules()) {
    if (rule.IsEnabled(enabled) && (rule.synchronizes || rule.on_existing)) planner.PlanRule(rule);
  }
  planner.PlanSweeps();
  for (const PolicyEntry& policy : view.catalog->policies()) {
    if (enabled.cleanup && policy.type == RuleType::kDelete) planner.PlanCleanup(policy);
  }
  if (enabled.ttl) planner.PlanTtl();
}

StoredState FindJournal(ClusterClient& client, const PolicyView& view) {
  RuntimeOptions place;
  place.name = "portcullis";
  std::vector<std::string> namespaces;
  const ResourcePtr secrets = client.resources()->Find("", "v1", "secrets");
  const std::string name = JournalName(place, kCheckpointShard);
  const auto note = [&](const Value& secret) {
    namespaces.emplace_back(MetadataField(secret, "namespace"));
    return true;
  };
  if (secrets != nullptr &&
      client.List(*secrets, {.metadata_only = true, .name = name}, note).ok() &&
      namespaces.size() == 1) {
    place.ns = namespaces.front();
    if (base::Result<StoredState> stored = ReadState(client, place); stored.ok())
      return std::move(*stored);
  }
  StoredState out;
  const auto is_from_file = [](const TriggerRule& rule) { return rule.policy->uid.empty(); };
  if (!view.kyverno_compat && std::ranges::any_of(view.catalog->rules(), is_from_file))
    out.checkpoint.compares_until = 0;
  return out;
}

}  // namespace portcullis::background
