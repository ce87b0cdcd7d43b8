// When a rule generates an object whose name already exists in the cluster, this finds out whom the
// existing one belongs to. The `claimant` is the rule and trigger that want the name, and to
// *adopt* an object is to take it over by changing only its labels.

#include "background/triggers/run/name_ownership.h"

#include <algorithm>
#include <optional>

#include "background/triggers/model/kyverno_prediction.h"
#include "background/triggers/run/clone_sources.h"
#include "background/triggers/run/rule_life.h"
#include "background/triggers/run/rule_run.h"

namespace portcullis::background {

using doc::Value;

bool NameOwnership::IsKnown(const Value& live) const {
  return task.state.Find(MetadataField(live, "uid")) != nullptr;
}

bool NameOwnership::HasLostTrigger(const Owner& owner) const {
  return owner.trigger_uid.empty() ||
         (task.lost_triggers != nullptr && task.lost_triggers->contains(owner.trigger_uid));
}

bool NameOwnership::IsRestored(const Value& live) const {
  const Owner owner = Owner::Of(live, *view.catalog);
  return task.rule->synchronizes && !task.rule->is_volatile && !task.rule->MatchesEvents() &&
         owner.rule == task.rule->id && owner != claimant && !IsOriginal(live) && !IsKnown(live) &&
         (!only_adopts || HasLostTrigger(owner)) && !task.migration.needs_comparison &&
         !task.state.marks.is_behind && !KyvernoPrediction(view).HoldsRestored(task, live);
}

base::Result<bool> NameOwnership::IsAdoptable(const ObjectRef& ref, const Value& live) const {
  const Owner owner = Owner::Of(live, *view.catalog);
  if (IsTerminating(live)) return false;
  if (task.removed_rules != nullptr && task.removed_rules->contains(owner.rule)) return true;
  if (task.IsOffered(owner.rule, MetadataField(live, "uid"))) return !IsAppliedByOthers(live);
  // An object of this rule that was restored from a backup is only relabelled if it has random
  // values, because those, such as a password, must survive.
  if (!task.rule->synchronizes || !task.rule->is_volatile || task.rule->MatchesEvents() ||
      owner.rule != task.rule->id || owner == claimant)
    return false;
  if (!IsOriginal(live)) return true;  // a copy, whose original trigger may still exist
  PC_ASSIGN(const std::optional<ObjectRef> trigger,
            LocateTrigger(writer.client, ref, owner.trigger_uid));
  return trigger && trigger->name.empty();
}

base::Result<bool> NameOwnership::ReplacesOurs(const ObjectRef& ref, const Value& live) const {
  const auto former = std::ranges::find_if(task.state.objects, [&](const Downstream& one) {
    return one.ref.Key() == ref.Key() && one.is_confirmed &&
           (writer.own == nullptr || !writer.own->HasDeleted(one.uid));
  });
  if (former == task.state.objects.end() || task.rule->is_volatile ||
      !Owner::Of(live, *view.catalog).rule.empty() || HasController(live) ||
      lookups.HasReadByName(live))
    return false;
  PC_ASSIGN(const bool is_source,
            IsCloneSource(writer.client, *view.catalog, *task.rule, ref, live, former->uid));
  return !is_source;
}

base::Result<Situation::Owner> NameOwnership::Of(const ObjectRef& ref, const Value& live,
                                                 const Value& produced) const {
  using Ownership = Situation::Owner;
  const Owner owner = Owner::Of(live, *view.catalog);
  if (task.IsBarredFrom(owner.rule, MetadataField(live, "uid")) && !IsKnown(live))
    return Ownership::kForeign;
  PC_ASSIGN(const bool is_adoptable, IsAdoptable(ref, live));
  // Without `synchronize`, the rule would never correct what such an RBAC object grants, so it does
  // not take the object over.
  if (is_adoptable && !task.rule->synchronizes && IsRbac(*ref.resource) &&
      (ChangesRole(ref, live, produced) || !HasScopeOf(*task.rule, owner.rule)))
    return Ownership::kForeign;
  // With another trigger's request, a shared object would name another user. So the trigger in its
  // labels gets to take it over first.
  if (is_adoptable && DependsOnRequest(*task.rule) && task.request.empty() && !task.is_searched &&
      owner.rule != claimant.rule && owner.trigger_uid != claimant.trigger_uid)
    return Ownership::kOtherTrigger;
  if (is_adoptable) return Ownership::kAdoptable;
  if (IsOwnSource(*view.catalog, *task.rule, lookups, live, produced)) return Ownership::kSource;
  // A user's edit may have removed or changed the object's labels.
  const bool is_relabelled =
      IsKnown(live) && (owner.rule != task.rule->id || task.Has(kObjectEdited));
  if (owner == claimant || is_relabelled || IsRestored(live)) return Ownership::kOwn;
  PC_ASSIGN(const bool is_successor, ReplacesOurs(ref, live));
  if (is_successor) return Ownership::kOwn;
  if (owner.rule == task.rule->id)
    return HasLostTrigger(owner) ? Ownership::kLostTrigger : Ownership::kOtherTrigger;
  const bool is_abandoned =
      !only_adopts && !owner.rule.empty() && view.catalog->FindRule(owner.rule) == nullptr;
  // The API server must confirm that the object's rule is gone, because this job's policies may be
  // older than a rule that has just taken the object over.
  if (is_abandoned && !HasScopeOf(*task.rule, owner.rule) && !IsGoneNow(writer.client, owner.rule))
    return Ownership::kForeign;
  // If a rule is being renamed, it may just have run under its old name for the same creation.
  const bool is_same_run = is_creation && owner.trigger_uid == claimant.trigger_uid;
  if (is_abandoned && is_same_run && !IsTerminating(live)) return Ownership::kAdoptable;
  // The annotation portcullis/overwrite ends this trigger's hold of the object, whether or not
  // Kyverno is predicted.
  if (is_abandoned && IsReleased(live) && task.state.marks.is_behind)
    return Ownership::kLostTrigger;
  return is_abandoned ? Ownership::kAbandoned : Ownership::kForeign;
}

}  // namespace portcullis::background
