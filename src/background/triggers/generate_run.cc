// Creates, synchronizes and deletes the downstreams of a generate rule for one trigger. It
// describes each object that exists to Decide, and does what that says.

#include <algorithm>
#include <memory>
#include <set>
#include <string_view>
#include <utility>

#include "background/triggers/rule_evaluation.h"
#include "background/triggers/rule_life.h"
#include "background/triggers/rule_lookups.h"
#include "go/url.h"

namespace portcullis::background {
namespace {

using doc::Value;
using match::Operation;

class GenerateRun final : public RuleEvaluation {
 public:
  explicit GenerateRun(const Inputs& inputs)
      : RuleEvaluation(inputs), owner_{rule_.id, inputs.uid} {}

 private:
  using History = Situation::History;
  using Ownership = Situation::Owner;
  using Result = Situation::Result;
  using Source = Situation::Source;

  base::Result<void> OnTriggerDeleted(const ObjectRef& trigger, const Value& stored) override {
    if (!rule_.synchronizes || rule_.MatchesEvents() || task_.downstreams.empty()) return {};
    // The watch is about to tell what the trigger was like at its end.
    if (view_.kyverno_compat && stored.is_null() && task_.watched_version) return {};
    needs_pairing_ = stored.is_null();
    Situation situation = Described();
    situation.event = Situation::Event::kGone;
    situation.result = Result::kNoMatch;
    situation.matches_every_request = rule_.with_trigger == Deletes::kAlways;
    PC_TRY(DescribeDeletion(trigger, stored, owner_.trigger_uid, situation));
    PC_TRY(SettleUnwanted(situation));
    out_.unpairs =
        out_.obsolete.empty() && (!situation.matches_every_request || !out_.held.empty());
    out_.is_conclusive = true;
    return {};
  }

  base::Result<void> OnEvaluated() override {
    lookups_ =
        RuleLookups::Of(evaluator_.memo(), rule_, request_.ns, *writer_.client.resources(), arena_);
    out_.sources = lookups_.sources;
    // Random values differ each time, and so may names. Then only what is missing is created.
    const bool is_repeated = rule_.is_volatile && RepeatsCreation();
    keeps_values_ = rule_.is_volatile && (!IsFresh() || is_repeated) &&
                    !Has(kDrifted | kRedefined) && !task_.downstreams.empty();
    const bool has_failed = out_.error.has_value();
    WriteProduced();
    Situation situation = Described();
    situation.result = is_repeated && keeps_values_ ? Result::kUnknown : ResultOfRun(has_failed);
    // A result shows that `match` still holds, so the preconditions have turned false.
    if (!out_.matched && !out_.findings.empty() && rule_.has_unsteady_conditions)
      situation.may_miss_trigger = true;
    PC_TRY(SettleUnwanted(situation));
    out_.is_conclusive =
        situation.result != Result::kUnknown && !out_.error && !(keeps_values_ && out_.matched);
    return {};
  }

  // Whether the trigger is new, but already has all its downstreams: Kyverno has generated them
  // during a cut-over, or a leader did before it crashed.
  bool RepeatsCreation() const {
    const bool is_creation = task_.request.empty() ? Has(kCreated) && !Has(kUpdated)
                                                   : request_.operation == Operation::kCreate &&
                                                         request_.sub_resource.empty();
    const auto is_its = [this](const policy::ProducedObject& one) { return rule_.Owns(one.rule); };
    return is_creation && std::cmp_less_equal(std::ranges::count_if(answer_.produced, is_its),
                                              task_.downstreams.size());
  }

  // What this run says about the downstreams that it has not generated.
  Result ResultOfRun(bool has_evaluation_failed) const {
    if (is_excepted_ || is_exempt_) return Result::kUnknown;
    if (has_evaluation_failed && lookups_.misses_object) return Result::kMissesObject;
    // A stored object can show that a downstream is obsolete; one request of many cannot.
    if (out_.error || (!out_.matched && !task_.request.empty()) ||
        request_.operation == Operation::kDelete || !request_.sub_resource.empty())
      return Result::kUnknown;
    if (out_.matched && lookups_.misses_object && !rule_.has_one_target)
      return Result::kMissesObject;
    if (out_.matched)
      return lookups_.has_any || rule_.is_volatile ? Result::kOthersByLookup : Result::kOthers;
    if (!lookups_.has_any) return rule_.is_volatile ? Result::kNoMatchByTime : Result::kNoMatch;
    return ShowsOutputOf(evaluator_.memo(), rule_.policy->info->name) ? Result::kNoMatchByOwnOutput
                                                                      : Result::kNoMatchByLookup;
  }

  // Null: the watch does not show it with the labels of this rule and trigger.
  const Downstream* Known(const Value& live) const {
    const auto found =
        std::ranges::find(task_.downstreams, MetadataField(live, "uid"), &Downstream::uid);
    return found == task_.downstreams.end() ? nullptr : &*found;
  }

  // `source` is null if it is not known.
  History HistoryOf(const Value& live, const Value& source) const {
    const std::string uid(MetadataField(live, "uid"));
    if (const auto period = task_.obsolete.find(uid); period != task_.obsolete.end())
      return period->second ? History::kGraceOver : History::kInGrace;
    const Downstream* known = Known(live);
    const bool is_edited = Has(kDrifted) || (known != nullptr && OwnerOf(live) != owner_);
    if (!view_.kyverno_compat) return is_edited ? History::kEdited : History::kInStep;
    if (const auto held = task_.held.find(uid); held != task_.held.end())
      return held->second == Reason::kSourceMissing ? History::kHeldWithoutSource : History::kHeld;
    if (known != nullptr && task_.is_behind && !known->is_confirmed) return History::kUnseen;
    if (IsGenerated(source) || (known != nullptr && known->is_untracked))
      return History::kUntracked;
    // During a cut-over, an edit can come after Kyverno's last look and before our first.
    const bool is_edited_since_start =
        Has(kIntroduced) && (LastWriteOf(live).by_others >= task_.since ||
                             (!source.is_null() && LastWriteOf(source).by_others >= task_.since));
    if (is_edited || is_edited_since_start) return History::kEdited;
    return task_.is_behind ? History::kBehind : History::kInStep;
  }

  // A request that generates the object makes Kyverno remember it again.
  bool IsForgotten(const ObjectRef& ref, const Value& live) const {
    const Downstream* known = Known(live);
    return known != nullptr && known->is_forgotten && rule_.is_unlisted &&
           !(IsFresh() && wanted_.contains(ref.Key()));
  }

  // Sets `is_detached` and `may_miss_object`. `source` is null if it is not known.
  base::Result<void> AddDoubts(const ObjectRef& ref, const Value& live, Value source,
                               Situation& situation) {
    if (!view_.kyverno_compat || !rule_.synchronizes) return {};
    situation.is_detached =
        IsForgotten(ref, live) || task_.detached.contains(std::string(MetadataField(live, "uid")));
    if (rule_.name.empty()) return {};
    // The clone stands for a source that is gone.
    if (const std::string_view ns = GenerateLabel(live, "source-namespace");
        source.is_null() && !ns.empty())
      source = WithMetadata(live, "namespace", Value::String(ns), arena_);
    for (const Value& object : {live, source}) {
      if (object.is_null() || situation.may_miss_object) continue;
      PC_ASSIGN(situation.may_miss_object, MayBeMissed(*ref.resource, object));
    }
    // Such an edit may have removed the labels by which Kyverno finds it again.
    if (situation.may_miss_object && OwnerOf(live) != owner_) situation.is_detached = true;
    return {};
  }

  // Whether the removed rule that has generated the object would delete it.
  bool WouldGoWithItsRule(const Value& live) const {
    const std::string id = OwnerOf(live).rule;
    if (task_.removed_rules == nullptr || !task_.removed_rules->contains(id)) return false;
    Remnant remnant;
    remnant.is_clone = !GenerateLabel(live, "source-uid").empty();
    return FateOfRemnant(id, task_.removed_rules->at(id), remnant, view_.kyverno_compat).action ==
           Action::kDelete;
  }

  // A classic rule in Kyverno takes such a source for a downstream, and does not follow it.
  bool IsGenerated(const Value& source) const {
    return !rule_.name.empty() && !source.is_null() &&
           LabelsOf(source).StringAt(kManagedByLabel) == "kyverno";
  }

  Owner OwnerOf(const Value& object) const { return Owner::Of(object, *view_.catalog); }

  // The object that the rule has read and copies to `target` as `produced`, or null.
  Value SourceOf(const ObjectRef& target, const Value& produced) const {
    for (const auto& [resource, object, is_by_name] : lookups_.objects) {
      if (rule_.name.empty()
              ? resource->name() == target.resource->name() &&
                    MetadataField(object, "name") == target.name &&
                    MetadataField(object, "namespace") != target.ns &&
                    (is_by_name || OwnerOf(object).rule != rule_.id)
              : MetadataField(object, "uid") == GenerateLabel(produced, "source-uid"))
        return object;
    }
    return {};
  }

  // Whether a GeneratingPolicy copies `live` onto itself, as one does that copies a Secret to every
  // namespace. `produced` is what the policy has made, without our labels.
  bool IsOwnSource(const Value& live, const Value& produced) {
    const auto is_it = [&](const RuleLookups::Read& read) {
      return MetadataField(read.object, "uid") == MetadataField(live, "uid");
    };
    if (!rule_.name.empty() || std::ranges::none_of(lookups_.objects, is_it)) return false;
    // Inline data cannot have these labels, so it is a copy.
    if (OwnerOf(live).rule == rule_.id) return !GenerateLabel(produced, "policy-name").empty();
    const auto payload = [this](const Value& object) {
      return doc::WithoutEntry(arena_, ContentOf(object, arena_), "metadata");
    };
    return doc::DataEqual(payload(live), payload(produced)) ||
           std::ranges::any_of(lookups_.objects, [&](const RuleLookups::Read& read) {
             return read.is_by_name && is_it(read);
           });
  }

  // Whether only the labels of an object must change to make it this rule's, for this trigger.
  base::Result<bool> IsAdoptable(const ObjectRef& ref, const Value& live) const {
    const Owner owner = OwnerOf(live);
    if (IsTerminating(live)) return false;
    if (task_.removed_rules != nullptr && task_.removed_rules->contains(owner.rule)) return true;
    // The random values of a restored object, such as a password, must survive.
    if (!rule_.synchronizes || !rule_.is_volatile || rule_.MatchesEvents() ||
        owner.rule != rule_.id || owner == owner_)
      return false;
    if (!IsOriginal(live)) return true;  // its first trigger may still exist
    PC_ASSIGN(const std::optional<ObjectRef> trigger,
              LocateTrigger(writer_.client, {ref, {}}, owner.trigger_uid));
    return trigger && trigger->name.empty();
  }

  // Of an object that has the name of one that the rule generates.
  base::Result<Ownership> OwnershipOfWanted(const ObjectRef& ref, const Value& live,
                                            const Value& produced) {
    PC_ASSIGN(const bool is_adoptable, IsAdoptable(ref, live));
    if (is_adoptable) return Ownership::kAdoptable;
    if (IsOwnSource(live, produced)) return Ownership::kSource;
    const Owner owner = OwnerOf(live);
    // An edit may have removed or changed its labels.
    if (owner == owner_ || (Known(live) != nullptr && (owner.rule != rule_.id || Has(kDrifted))))
      return Ownership::kOwn;
    if (owner.rule == rule_.id) {
      const bool is_lost =
          owner.trigger_uid.empty() ||
          (task_.lost_triggers != nullptr && task_.lost_triggers->contains(owner.trigger_uid));
      return is_lost ? Ownership::kLostTrigger : Ownership::kOtherTrigger;
    }
    const bool is_abandoned =
        !only_adopts_ && !owner.rule.empty() &&
        std::ranges::count(view_.catalog->rules(), owner.rule, &TriggerRule::id) == 0;
    return is_abandoned ? Ownership::kAbandoned : Ownership::kForeign;
  }

  Ownership OwnershipOfUnwanted(const Downstream& known, const Value& live) const {
    if (known.is_source) return Ownership::kSource;
    if (MetadataField(live, "uid") != known.uid || OwnerOf(live) != owner_)
      return Ownership::kForeign;
    if (!known.is_confirmed && !IsOriginal(live)) return Ownership::kCopy;
    if (needs_pairing_ && !known.is_paired) return Ownership::kUnpaired;
    return task_.heirs.contains(known.ref.Key()) ? Ownership::kShared : Ownership::kOwn;
  }

  // Whether the source that the labels of a clone name is gone.
  base::Result<bool> LacksSource(const ObjectRef& ref, const Value& clone) const {
    const std::string_view ns = GenerateLabel(clone, "source-namespace");
    PC_ASSIGN(const std::string name,
              FindByUid(writer_.client, *ref.resource, ns.empty() ? writer_.tenant : ns,
                        GenerateLabel(clone, "source-uid")));
    return name.empty();
  }

  base::Result<Source> SourceOfWanted(const ObjectRef& ref, const Value& live,
                                      const Value& wanted) const {
    const std::string_view before = GenerateLabel(live, "source-uid");
    const std::string_view now = GenerateLabel(wanted, "source-uid");
    if (now.empty()) return Source::kNone;
    // Only Kyverno tells one source from another, and the search costs a list.
    if (before == now || !view_.kyverno_compat || OwnerOf(live) != owner_) return Source::kPresent;
    if (before.empty()) return Source::kOther;
    PC_ASSIGN(const bool is_missing, LacksSource(ref, live));
    return is_missing ? Source::kMissing : Source::kOther;
  }

  base::Result<Source> SourceOfUnwanted(const ObjectRef& ref, const Value& live,
                                        Situation::Event event) const {
    const std::string_view source = GenerateLabel(live, "source-uid");
    if (source.empty()) return Source::kNone;
    if (event == Situation::Event::kGone)
      return source == owner_.trigger_uid ? Source::kMissing : Source::kPresent;
    const auto is_read = [&](const ObjectRef& read) {
      return read.resource->name() == ref.resource->name() &&
             read.ns == GenerateLabel(live, "source-namespace");
    };
    if (out_.matched && !rule_.name.empty() && !IsFresh() &&
        std::ranges::none_of(out_.sources, is_read))
      return Source::kOther;
    PC_ASSIGN(const bool is_missing, LacksSource(ref, live));
    return is_missing ? Source::kMissing : Source::kPresent;
  }

  // Whether nothing needs to be created in the namespace, because it is being deleted or went with
  // the trigger.
  bool IsLeaving(const std::string& ns) {
    const bool has_trigger = ns == request_.ns;
    if (ns.empty() || (!has_trigger && (IsFresh() || !rule_.synchronizes))) return false;
    const base::Result<Value> found =
        writer_.client.Get("/api/v1/namespaces/" + go::PathEscape(ns), arena_);
    return found.ok() && (found->is_null() ? has_trigger : IsTerminating(*found));
  }

  base::Error Refusal(const ObjectRef& ref) const {
    const policy::PolicyInfo& info = *rule_.policy->info;
    std::string text = ref.Describe() +
                       " already exists and was not generated by this rule, so it is left "
                       "unchanged; to hand it over, label it";
    // These are what Owner::Of needs.
    for (const auto& [name, value] : {std::pair{"policy-name", info.name},
                                      {"policy-namespace", info.ns},
                                      {"rule-name", rule_.name},
                                      {"trigger-uid", owner_.trigger_uid}}) {
      if (!value.empty())
        text.append(" generate.kyverno.io/").append(name).append("=").append(value);
    }
    return {base::ErrorCode::kDuplicate, std::move(text)};
  }

  base::Result<void> Write(const policy::ProducedObject& produced) override {
    Value wanted = produced.object;
    PC_ASSIGN(const ResourcePtr resource,
              writer_.client.ResourceOf(wanted.StringAt("apiVersion"), wanted.StringAt("kind")));
    const ObjectRef ref = ObjectRef::Of(resource, wanted);
    if (!ref.is_valid())
      return base::Error(
          base::ErrorCode::kInvalid,
          "cannot generate " + ref.Describe() + ": the name or namespace is missing or invalid");
    if (!wanted_.insert(ref.Key()).second) return {};
    const Value source = SourceOf(ref, wanted);
    if (rule_.name.empty())
      wanted = WithGenerateLabels(wanted, *rule_.policy->info, TriggerObject(), source, arena_);
    wanted = Storable(*resource, wanted, arena_);
    PC_ASSIGN(const Value live, writer_.client.Get(ref.Path(), arena_));
    if (live.is_null()) return Create(ref, wanted, source);

    Situation situation = Described();
    PC_ASSIGN(situation.owner, OwnershipOfWanted(ref, live, produced.object));
    PC_ASSIGN(situation.source, SourceOfWanted(ref, live, wanted));
    situation.history = IsReleased(live) ? History::kReleased : HistoryOf(live, source);
    PC_TRY(AddDoubts(ref, live, source, situation));
    // The watch of downstreams may not have shown this one yet.
    const bool has_values =
        rule_.is_volatile &&
        (situation.upkeep == Situation::Upkeep::kNone ||
         (!IsFresh() && !Has(kDrifted | kRedefined) && OwnerOf(live) == owner_));
    situation.result = (keeps_values_ || has_values) && situation.history != History::kReleased
                           ? Result::kRedraws
                           : Result::kGenerates;
    return SettleWanted(situation, ref, live, wanted, source);
  }

  base::Result<void> Create(const ObjectRef& ref, const Value& wanted, const Value& source) {
    const bool has_existed = std::ranges::any_of(
        task_.downstreams, [&](const Downstream& known) { return known.ref.Key() == ref.Key(); });
    if (only_adopts_ || (keeps_values_ && !has_existed)) return {};
    if (!IsFresh() && IsLeaving(ref.ns)) return {};
    if (!IsFresh()) PC_TRY(CheckPolicyIsCurrent());
    base::Result<Value> created = writer_.Create(ref, wanted, {.applies = rule_.applies}, arena_);
    if (!created.ok())
      return !IsTransient(created.error()) && IsLeaving(ref.ns) ? base::Result<void>()
                                                                : created.TakeError();
    // Kyverno remembers the objects of a GeneratingPolicy by UID, and not the new one of an object
    // that it restores (pkg/background/gpol/dynamic_watcher.go).
    const bool is_restored = rule_.name.empty() && !IsFresh() && !Has(kRedefined) &&
                             (has_existed || !Has(kDrifted | kIntroduced));
    out_.objects.push_back({.ref = ref,
                            .uid = std::string(MetadataField(*created, "uid")),
                            .is_confirmed = true,
                            .is_paired = true,
                            .is_untracked = is_restored || IsGenerated(source)});
    Written(*created);
    return {};
  }

  base::Result<void> SettleWanted(const Situation& situation, const ObjectRef& ref,
                                  const Value& live, const Value& wanted, const Value& source) {
    const Decision decision = Decide(situation);
    const bool is_own = situation.owner == Ownership::kOwn;
    const Downstream* known = Known(live);
    const Downstream object{
        .ref = ref,
        .uid = std::string(MetadataField(live, "uid")),
        .is_untracked = IsGenerated(source) ||
                        (known != nullptr && known->is_untracked && rule_.name.empty() &&
                         !IsFresh() && situation.rule_change == Situation::RuleChange::kNone),
        .is_forgotten = IsForgotten(ref, live)};
    SyncOptions options{.applies = rule_.applies,
                        .is_resync = !IsFresh() && !Has(kDrifted | kRedefined),
                        .reason = Explain(decision.reason)};
    bool has_written = false;
    switch (decision.action) {
      case Action::kRelabel:
        PC_TRY(MarkTakeover(decision, live));
        // If its content differs, the watch of downstreams leads to another run.
        PC_TRY(writer_.Update(ref, live, Relabelled(live, wanted, arena_),
                              {.reason = options.reason}, arena_));
        has_written = out_.has_taken_over = true;
        break;
      case Action::kOverwrite: {
        if (IsTerminating(live)) return Transient(ref.Describe() + " is still being deleted");
        if (Has(kDrifted)) PC_TRY(CheckPolicyIsCurrent());
        Value current = live;
        // Server-side apply would leave the annotation.
        if (IsReleased(live) && rule_.applies) {
          PC_ASSIGN(current, writer_.Update(ref, live, WithoutRelease(live, arena_), {}, arena_));
        }
        PC_ASSIGN(has_written, Synchronize(writer_, ref, current, wanted, options, arena_));
        if (situation.is_detached) out_.detached[object.uid] = false;
        break;
      }
      case Action::kHoldUpdate: {
        options.only_compares = true;
        PC_ASSIGN(const bool differs, Synchronize(writer_, ref, live, wanted, options, arena_));
        if (differs) out_.held.push_back({object, decision, is_own && rule_.synchronizes});
        if (is_own) break;
        [[fallthrough]];
      }
      case Action::kYield:
      case Action::kRefuse:
        if (only_adopts_) return {};
        out_.contested.push_back(ref);
        return decision.action == Action::kRefuse ? Refusal(ref) : base::Result<void>();
      default:
        if (decision.reason == Reason::kIsSource) return {};
    }
    out_.objects.push_back(object);
    if (has_written) Written(live);
    return {};
  }

  // Call it before a write after which the next leader could not derive the marks of the outcome.
  // The run then fails until they are stored. `are_known`: the task has them already.
  base::Result<void> AwaitMarks(bool are_known) const {
    if (!task_.are_marks_stored || (are_known && *task_.are_marks_stored)) return {};
    return Transient("it waits for a write to the journal");
  }

  base::Result<void> MarkTakeover(const Decision& decision, const Value& live) {
    const std::string uid(MetadataField(live, "uid"));
    const bool is_detached = decision.is_in_doubt && !WouldGoWithItsRule(live);
    out_.detached[uid] = is_detached;
    out_.falls_behind = out_.falls_behind || (!IsFresh() && !rule_.on_existing);
    if (!view_.kyverno_compat) return {};
    return AwaitMarks((!is_detached || task_.detached.contains(uid)) &&
                      (!out_.falls_behind || task_.is_behind));
  }

  // Synchronization may just have been switched off, and the watch of policies may lag.
  base::Result<void> CheckPolicyIsCurrent() {
    if (!is_current_) PC_TRY(CurrentPolicy(writer_.client, *rule_.policy, arena_));
    is_current_ = true;
    return {};
  }

  // Goes through the downstreams that the rule has not generated in this run.
  base::Result<void> SettleUnwanted(const Situation& of_run) {
    if (of_run.result == Result::kUnknown) return {};  // Decide would leave them all
    for (const Downstream& known : task_.downstreams) {
      if (wanted_.contains(known.ref.Key())) continue;
      PC_ASSIGN(const Value live, writer_.client.Get(known.ref.Path(), arena_));
      if (live.is_null()) continue;
      Situation situation = of_run;
      situation.owner = OwnershipOfUnwanted(known, live);
      PC_ASSIGN(situation.source, SourceOfUnwanted(known.ref, live, of_run.event));
      situation.history = HistoryOf(live, {});
      PC_TRY(AddDoubts(known.ref, live, {}, situation));
      if (of_run.event != Situation::Event::kGone && HasNewerNamespace(live)) {
        if (of_run.result == Result::kNoMatch) situation.result = Result::kNoMatchByNamespace;
        if (of_run.result == Result::kNoMatchByTime) situation.result = Result::kNoMatchByLookup;
      }
      Decision decision = Decide(situation);
      if (decision.action == Action::kDeleteAfterGrace && !task_.has_grace_period) {
        situation.history = History::kGraceOver;
        decision = Decide(situation);
      }
      out_.owes_clones = out_.owes_clones || (decision.reason == Reason::kSourceMissing &&
                                              of_run.event != Situation::Event::kGone);
      PC_TRY(CarryOut(decision, known, live));
    }
    return {};
  }

  // Whether the rule has read a Namespace that changed after the downstream was written.
  bool HasNewerNamespace(const Value& downstream) const {
    const bool is_trigger = request_.ns == request_.name && request_.kind.kind == "Namespace";
    return !is_trigger && evaluator_.namespace_version() > CreationOf(downstream).version;
  }

  base::Result<void> CarryOut(const Decision& decision, const Downstream& known,
                              const Value& live) {
    // A hold or a grace period would outlast the change of the trigger that has caused it.
    if (is_ahead_of_watch_ &&
        (decision.action == Action::kHoldDeletion || decision.action == Action::kDeleteAfterGrace))
      return Transient("the watch has not reported the last change of the trigger");
    if (decision.action == Action::kHoldDeletion) out_.held.push_back({known, decision});
    if (decision.action == Action::kDeleteAfterGrace)
      out_.obsolete.emplace_back(known, Explain(decision.reason));
    if (decision.action != Action::kDelete && decision.action != Action::kHandOver) return {};
    if (!task_.knows_heirs) return Transient("other triggers may need " + known.ref.Describe());
    if (out_.owes_clones) PC_TRY(AwaitMarks(task_.is_owed));
    PC_TRY(CheckPolicyIsCurrent());
    if (decision.action == Action::kDelete) {
      PC_TRY(DeleteDownstream(writer_, known.ref, live, decision.reason));
    } else {
      const Value labels = doc::WithEntry(arena_, LabelsOf(live), "generate.kyverno.io/trigger-uid",
                                          Value::String(task_.heirs.at(known.ref.Key())));
      PC_TRY(writer_.Update(known.ref, live, WithMetadata(live, "labels", labels, arena_),
                            {.reason = "it passes to another trigger that generates it"}, arena_));
    }
    out_.has_written = true;
    return {};
  }

  const Owner owner_;
  RuleLookups lookups_;
  std::set<std::string> wanted_;  // ObjectRef::Key
  bool is_current_ = false;
  bool keeps_values_ = false;
  bool needs_pairing_ = false;  // nothing else shows that the trigger has ever existed
};

}  // namespace

std::unique_ptr<RuleEvaluation> NewGenerateRun(const RuleEvaluation::Inputs& inputs) {
  return std::make_unique<GenerateRun>(inputs);
}

}  // namespace portcullis::background
