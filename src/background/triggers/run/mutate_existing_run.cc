// Runs a mutate-existing rule for one trigger. Such a rule patches other objects, its *targets*:
// for example, it annotates a Deployment when its ConfigMap changes. A run updates each target
// once.

#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "background/excluded_users.h"
#include "background/triggers/run/rule_evaluation.h"

namespace portcullis::background {
namespace {

using doc::Value;

class MutateExistingRun final : public RuleEvaluation {
 public:
  using RuleEvaluation::RuleEvaluation;

 private:
  base::Result<void> OnTriggerRead(const ObjectRef& trigger, const Value& stored) override {
    may_be_exempt_ = MayBeOfExcludedUser(view_, *trigger.resource, stored);
    if (!prediction_.NeedsEvidence()) return {};
    PC_ASSIGN(matches_in_kyverno_, MatchesInKyverno(trigger, stored));
    return {};
  }

  // Returns true if Kyverno would also run the rule for this trigger.
  base::Result<bool> MatchesInKyverno(const ObjectRef& trigger, const Value& stored) {
    using match::Operation;
    // Kyverno's controllers ask the resource filters too (pkg/engine/internal/match.go).
    if (is_exempt_ && view_.filter != nullptr &&
        view_.filter->ExemptsResource(RequestFor(*trigger.resource, stored)))
      return false;
    // In these cases the rule is evaluated only for the operation that has happened, so Kyverno
    // would match too.
    if (rule_.is_cel() || !Has(kExisting)) return true;
    const auto matches = [&](Operation operation) -> base::Result<bool> {
      PC_TRY(RunEngine(RequestFor(*trigger.resource, stored, operation),
                       {.rule = rule_.name, .match_only = true}));
      return std::ranges::any_of(answer_.rows, [this](const policy::ResultRow& row) {
        return rule_.Owns(row.rule) && row.outcome == policy::Outcome::kPass;
      });
    };
    for (const auto& [cause, operation] :
         {std::pair(kCreated, Operation::kCreate), std::pair(kUpdated, Operation::kUpdate)}) {
      if (may_miss_trigger_ || !Has(cause)) continue;
      PC_ASSIGN(const bool is_matched, matches(operation));
      if (is_matched) return true;
    }
    if (!rule_.runs_in_background) return false;
    // Without a request, Kyverno has no operation. CONNECT stands for that case, because no stored
    // object gets a CONNECT request.
    return matches(Operation::kConnect);
  }

  base::Result<void> OnEvaluated() override {
    for (const Downstream& target : task_.mutated) mutated_.insert(target.uid);
    if (Has(kExisting) && !out_.error) out_.progress = RuleOutcome::Progress::kDecidedAll;
    if (out_.error && answer_.produced.empty() && LacksTargetOfDeletion())
      out_.why_discarded = "its object is gone";
    if (rule_.mutates_trigger && answer_.mutated && !out_.error)
      return Write({.policy = rule_.policy->info, .rule = {}, .object = answer_.object});
    WriteProduced();
    out_.has_listed = pages_.is_used();
    // The rule's conditions must not see what it has written to earlier pages.
    evaluator_.PinLookups();
    while (pages_.Next()) {
      PC_TRY(EvaluateRequest());
      WriteProduced();
    }
    return {};
  }

  base::Result<void> Write(const policy::ProducedObject& produced) override {
    base::Arena arena;
    Value object = produced.object;
    PC_ASSIGN(const ResourcePtr resource,
              writer_.client.ResourceOf(object.StringAt("apiVersion"), object.StringAt("kind")));
    // As in Kyverno, resource filters cover the targets of a MutatingPolicy, but not of a rule.
    if (rule_.is_cel() && view_.filter != nullptr &&
        view_.filter->ExemptsResource(RequestFor(*resource, object)))
      return {};
    const Downstream target{.ref = ObjectRef::Of(resource, object),
                            .uid = std::string(MetadataField(object, "uid")),
                            .created = CreationOf(object).seconds};
    if (IsNamesakeOfDeleted(target)) return {};
    if (!produced.is_unchanged && !mutated_.contains(target.uid)) {
      Value live = object;
      // A plan and a namespaced policy read the target again, because `object` already has the
      // patch, which may have changed its labels. Targets outside a namespaced policy's namespace
      // are not read, since the writer refuses them.
      if (writer_.tenant.empty() ? writer_.plan != nullptr : target.ref.ns == writer_.tenant) {
        PC_ASSIGN(live, writer_.client.Get(target.ref.Path(), arena));
      }
      TargetSituation situation = prediction_.DescribeTarget(
          task_, CreationOf(object), may_miss_trigger_, matches_in_kyverno_);
      situation.is_of_cluster_policy =
          !writer_.tenant.empty() && IsOfClusterPolicy(live) && MayBeOriginal(live);
      situation.is_released = IsReleased(object);
      // After --predict-kyverno=false, a hold is ended only by a request that would have ended it
      // before.
      const bool ends_hold = IsFresh() && !situation.is_unlisted && !may_be_exempt_;
      const bool may_be_held = task_.migration.holds_targets_until != 0 &&
                               target.created <= task_.migration.holds_targets_until;
      situation.is_held =
          !ends_hold && (may_be_held || task_.migration.held_targets.contains(target.uid));
      Decision decision = DecideTarget(situation);
      if (decision.reason == Reason::kDiffers && IsFresh())
        decision.reason = Reason::kTriggerChanged;
      if (decision.action == Action::kHoldUpdate)
        out_.held.push_back({target, decision, /*is_watched=*/false});
      if (decision.action == Action::kLeave && writer_.log != nullptr)
        writer_.log->Write(telemetry::Level::kWarning, "a target is left unchanged",
                           {{"object", target.ref.Describe()},
                            {"policy", rule_.policy->Describe()},
                            {"reason", Explain(decision.reason)}});
      if (decision.action != Action::kOverwrite) return {};
      object = WithoutRelease(object, arena);
      // `object` still has the UID and resourceVersion that the rule has read.
      if (!writer_.plan) live = object;
      if (!writer_.plan && produced.subresource == "scale") {
        object = MapWithoutUnset(
            arena, {{"apiVersion", "autoscaling/v1"},
                    {"kind", "Scale"},
                    {"metadata", MapWithoutUnset(arena, {{"name", target.ref.name}})},
                    {"spec", MapWithoutUnset(
                                 arena, {{"replicas", FieldAt(object, {"spec", "replicas"})}})}});
      }
      PC_TRY(writer_.Update(
          target.ref, live, object,
          {.subresource = produced.subresource, .reason = Explain(decision.reason)}, arena));
      mutated_.insert(target.uid);
      Written(live);
    }
    out_.objects.push_back(target);
    return {};
  }

  // Returns true if the request deletes the trigger, and `target` is a new object of the same name.
  bool IsNamesakeOfDeleted(const Downstream& target) const {
    return request_.operation == match::Operation::kDelete &&
           target.ref.resource->group == request_.resource.group &&
           target.ref.resource->plural == request_.resource.resource &&
           target.ref.ns == request_.ns && target.ref.name == request_.name &&
           target.uid != MetadataField(request_.old_object, "uid");
  }

  // Returns true if a MutatingPolicy runs for a DELETE, and one of its lookups has found nothing.
  // Its expression fails if its target has gone with the trigger, and a retry would only find a
  // later object of that name.
  bool LacksTargetOfDeletion() const {
    const auto is_missing = [](const auto& item) {
      return !item.second->target.empty() && item.second->response.status == 404;
    };
    return rule_.is_cel() && request_.operation == match::Operation::kDelete &&
           std::ranges::any_of(evaluator_.memo().fetches, is_missing);
  }

  std::set<std::string> mutated_;  // UIDs
  bool matches_in_kyverno_ = true;
  bool may_be_exempt_ = false;  // an exempt user may have changed the trigger
};

}  // namespace

std::unique_ptr<RuleEvaluation> NewMutateExistingRun(const RuleEvaluation::Inputs& inputs) {
  return std::make_unique<MutateExistingRun>(inputs);
}

}  // namespace portcullis::background
