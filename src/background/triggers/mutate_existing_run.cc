// Updates the targets of a mutate-existing rule, each once.

#include <memory>
#include <set>
#include <string>

#include "background/triggers/rule_evaluation.h"

namespace portcullis::background {
namespace {

using doc::Value;

class MutateExistingRun final : public RuleEvaluation {
 public:
  using RuleEvaluation::RuleEvaluation;

 private:
  base::Result<void> OnEvaluated() override {
    for (const Downstream& target : task_.mutated) mutated_.insert(target.uid);
    out_.is_conclusive = Has(kExisting) && !out_.error;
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
    if (rule_.name.empty() && view_.filter != nullptr &&
        view_.filter->ExemptsResource(RequestFor(*resource, object)))
      return {};
    const Downstream target{ObjectRef::Of(resource, object),
                            std::string(MetadataField(object, "uid"))};
    if (!produced.is_unchanged && !mutated_.contains(target.uid)) {
      Situation situation = Described();
      situation.result = Situation::Result::kGenerates;
      Value live = object;
      // The patch may have changed the labels. The writer refuses a tenant's other namespaces.
      if (writer_.tenant.empty() ? writer_.plan != nullptr : target.ref.ns == writer_.tenant) {
        PC_ASSIGN(live, writer_.client.Get(target.ref.Path(), arena));
      }
      situation.owner = !writer_.tenant.empty() && IsOfClusterPolicy(live) && IsOriginal(live)
                            ? Situation::Owner::kForeign
                            : Situation::Owner::kOwn;
      if (IsReleased(object)) situation.history = Situation::History::kReleased;
      situation.may_miss_object = rule_.is_unlisted || IsLate(object);
      const Decision decision = Decide(situation);
      if (decision.action == Action::kHoldUpdate)
        out_.held.push_back({target, decision, /*is_watched=*/false});
      if (decision.action == Action::kLeave && writer_.log != nullptr)
        writer_.log->Write(telemetry::Level::kWarning, "a target is left unchanged",
                           {{"object", target.ref.Describe()},
                            {"policy", rule_.policy->Describe()},
                            {"reason", Explain(decision.reason)}});
      if (decision.action != Action::kOverwrite) return {};
      object = WithoutRelease(object, arena);
      // It has the UID and resourceVersion of what the rule has read.
      if (!writer_.plan) live = object;
      if (!writer_.plan && produced.subresource == "scale") {
        object = MapOf(
            arena, {{"apiVersion", "autoscaling/v1"},
                    {"kind", "Scale"},
                    {"metadata", MapOf(arena, {{"name", target.ref.name}})},
                    {"spec", MapOf(arena, {{"replicas", FieldAt(object, {"spec", "replicas"})}})}});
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

  // Kyverno gives a trigger up after five quick attempts (pkg/background/common/util.go).
  bool IsLate(const Value& target) const {
    constexpr std::int64_t kSecondsOfAttempts = 2;
    return task_.overdue_since != 0 &&
           CreationOf(target).seconds > task_.overdue_since + kSecondsOfAttempts;
  }

  std::set<std::string> mutated_;  // UIDs
};

}  // namespace

std::unique_ptr<RuleEvaluation> NewMutateExistingRun(const RuleEvaluation::Inputs& inputs) {
  return std::make_unique<MutateExistingRun>(inputs);
}

}  // namespace portcullis::background
