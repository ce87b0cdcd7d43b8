// The part of GenerateRun for rules that generate random values or times, such as a Secret with a
// password. Each evaluation of such a rule gives another result, so this code decides when the
// existing values must stay and when they are replaced.

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <utility>

#include "background/triggers/model/irreplaceable.h"
#include "background/triggers/model/sync_history.h"
#include "background/triggers/run/generate_run.h"

namespace portcullis::background {

void GenerateRun::DecideAboutValues() {
  draws_values_ = CallsForNewValues();
  rotates_passwords_ = out_.matched && IsMatchedUpdate();
  // Random values differ in each evaluation, and so may names. A run that keeps the existing values
  // therefore creates at most what is missing.
  keeps_values_ = !draws_values_ && task_.HasEvidence();
  access_follows_ = rule_.is_cel() && rule_.synchronizes && !rule_.reads_clock &&
                    !ShowsOutputOf(evaluator_.memo(), rule_.policy->info->name);
  const std::set<std::string> produced = ProducedKeys();
  generates_all_ = std::ranges::all_of(
      downstreams(), [&](const Downstream& known) { return produced.contains(known.ref.Key()); });
}

// Only a recorded request counts, because a change that a watch has shown may be a write to a
// subresource.
bool GenerateRun::IsMatchedUpdate() const {
  if (!task_.request.empty()) return request_.operation == match::Operation::kUpdate;
  return update_.matches && task_.state.drawn_version <= update_.replaced_version;
}

bool GenerateRun::CallsForNewValues() const {
  if (Has(kSourceChanged | kRuleChanged)) return true;
  if (!IsCreation()) return !task_.request.empty() || IsMatchedUpdate();
  // Kyverno may have handled the creation during a migration, or a leader before it crashed. If
  // objects are missing, all objects get new values, because they may share them.
  const auto is_its = [this](const policy::ProducedObject& one) { return rule_.Owns(one.rule); };
  return std::cmp_greater(std::ranges::count_if(answer_.produced, is_its),
                          std::max<std::size_t>(downstreams().size(), 1));
}

// If only irreplaceable objects, such as passwords, are left, the others were deleted while the
// rule did not apply, and may be created again. Clones may be left too, because they also outlive
// their policy, and so may objects whose deletion is held.
bool GenerateRun::MayAdd(const Downstream& missing) const {
  // A recreated policy treats its old Secrets as irreplaceable, even if it only uses the time.
  const bool has_returned = Has(kIntroduced);
  const auto is_irreplaceable = [&](const Downstream& one) {
    return IsIrreplaceableNow(one, rule_.is_random || has_returned);
  };
  const auto has_stayed = [&](const Downstream& one) {
    return is_irreplaceable(one) || task_.FactsOf(one).is_clone || task_.state.HoldsDeletionOf(one);
  };
  const bool has_kept = std::ranges::any_of(downstreams(), is_irreplaceable);
  if (has_kept && std::ranges::all_of(downstreams(), has_stayed))
    return generates_all_ || !is_irreplaceable(missing);
  // An earlier run may have created only some objects, because it failed or a name was taken.
  return generates_all_ && (Has(kUnfinished) || task_.state.contested.contains(missing.ref.Key()));
}

base::Result<bool> GenerateRun::HasWrittenAllRandomObjects() {
  PC_TRY(EvaluateAgain());
  std::set<std::string> written;
  for (const Downstream& object : out_.objects) written.insert(object.ref.Key());
  return std::ranges::all_of(*results_, [&](const auto& item) {
    return written.contains(item.first) || doc::DataEqual(item.second.first, item.second.second);
  });
}

base::Result<bool> GenerateRun::HasReplacedValuesOf(const ObjectRef& ref) {
  if (!Has(kValuesReplaced)) return false;
  PC_TRY(EvaluateAgain());
  const TwoResults& both = (*results_)[ref.Key()];
  return !doc::DataEqual(both.first, both.second);
}

base::Result<bool> GenerateRun::HasSteadyNames(const ApiResource& resource) {
  if (!access_follows_) return false;
  PC_TRY(EvaluateAgain());
  return std::ranges::all_of(*results_, [name = resource.name()](const auto& item) {
    const TwoResults& both = item.second;
    return both.first.is_null() == both.second.is_null() || both.ref.resource->name() != name;
  });
}

base::Result<bool> GenerateRun::IsSteadyAccess(const ObjectRef& ref) {
  if (!IsRbac(*ref.resource) && ref.resource->name() != "serviceaccounts") return false;
  PC_ASSIGN(const bool has_steady_names, HasSteadyNames(*ref.resource));
  if (!has_steady_names) return false;
  const TwoResults& both = (*results_)[ref.Key()];
  return Fingerprint::Of(both.first).body == Fingerprint::Of(both.second).body;
}

Situation GenerateRun::WithoutRandomValues(Situation of_run) const {
  of_run.event = Described(task_.settled_causes).event;
  if (of_run.result == Result::kNoMatchByTime) of_run.result = Result::kNoMatch;
  if (of_run.result == Result::kOthersByLookup && !lookups_.has_any)
    of_run.result = Result::kOthers;
  return of_run;
}

base::Result<void> GenerateRun::EvaluateAgain() {
  if (results_) return {};
  Evaluator evaluator(writer_.client, view_, Evaluator::Use::kWrite);
  evaluator.PinLookups(evaluator_.memo());
  PC_ASSIGN(const engine::Answer again, EvaluateGenerateRule(evaluator, rule_, request_));
  std::map<std::string, TwoResults> results;
  const auto add = [&](const engine::Answer& answer, Value TwoResults::* place) {
    for (const policy::ProducedObject& one : answer.produced) {
      if (!rule_.Owns(one.rule)) continue;
      const base::Result<ResourcePtr> resource =
          writer_.client.ResourceOf(one.object.StringAt("apiVersion"), one.object.StringAt("kind"));
      if (!resource.ok()) continue;  // Write reports that
      const ObjectRef ref = ObjectRef::Of(*resource, one.object);
      TwoResults& both = results[ref.Key()];
      both.ref = ref;
      if ((both.*place).is_null())
        both.*place = Storable(**resource, doc::DeepCopy(arena_, one.object), arena_);
    }
  };
  add(answer_, &TwoResults::first);
  add(again, &TwoResults::second);
  results_ = std::move(results);
  return {};
}

base::Result<bool> GenerateRun::IsOfUnfinishedCreation(const Value& live) {
  // An older Secret has come from another trigger, and is in use.
  if (!IsCreation() || Has(kHasTaken) || OwnerOf(live) != owner_ ||
      CreationOf(live).seconds < CreationOf(TriggerObject()).seconds)
    return false;
  for (const auto& [key, both] : *results_) {
    if (both.first.is_null() || !both.ref.is_valid() || doc::DataEqual(both.first, both.second))
      continue;
    if (missing_.contains(key)) return true;
    PC_ASSIGN(const Value found, writer_.client.Get(both.ref.Path(), arena_));
    if (found.is_null()) return true;
  }
  return false;
}

base::Result<doc::Value> GenerateRun::WithPasswordsKept(const ObjectRef& ref, const Value& live,
                                                        const Value& wanted) {
  if (!rule_.is_random || !rule_.synchronizes || ref.resource->name() != "secrets" ||
      IsReleased(live) || rotates_passwords_)
    return wanted;
  PC_TRY(EvaluateAgain());
  PC_ASSIGN(const bool is_unfinished, IsOfUnfinishedCreation(live));
  if (is_unfinished) return wanted;
  const Value out = WithRandomKeysKept(live, wanted, (*results_)[ref.Key()].second, arena_);
  has_kept_password_ = has_kept_password_ || !doc::DataEqual(out, wanted);
  return out;
}

base::Result<void> GenerateRun::LetAccessFollow(const ObjectRef& ref, const Value& live,
                                                const Value& source, Situation& situation,
                                                Value& wanted) {
  // The rule's names must be stable, or a binding could come to name a ServiceAccount that is never
  // created.
  if (!(generates_all_ || access_follows_) || !GrantsAccess(ref, wanted)) return {};
  const Decision decision = Decide(situation);
  const bool restores_metadata = decision.action == Action::kRestoreMetadata;
  if (decision != Decision{Action::kLeave, Reason::kKeepsValues} && !restores_metadata) return {};
  const auto has_wanted_body = [body = Fingerprint::Of(wanted).body](const Value& object) {
    return !object.is_null() && Fingerprint::Of(object).body == body;
  };
  if (has_wanted_body(live) || !(IsRbac(*ref.resource) || has_wanted_body(source))) return {};
  PC_TRY(EvaluateAgain());
  if (!has_wanted_body((*results_)[ref.Key()].second)) return {};

  const Value kept = Relabelled(
      restores_metadata ? WithMetadataRestored(live, wanted, arena_) : live, wanted, arena_);
  for (const std::string_view field : {"labels", "annotations"})
    wanted = WithMetadata(wanted, field, FieldAt(kept, {"metadata", field}), arena_);
  situation.values = Values::kRepeatable;
  situation.history = SyncHistory::Of({task_, prediction_, TriggerObject(), ref, live, wanted,
                                       source, /*is_own=*/true, /*is_volatile=*/false})
                          .state;
  return {};
}

}  // namespace portcullis::background
