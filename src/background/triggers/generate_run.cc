// Creates, synchronizes and deletes the downstreams of a generate rule for one trigger.

#include <algorithm>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <utility>

#include "background/triggers/rule_evaluation.h"
#include "go/url.h"
#include "json/json.h"
#include "world/api_path.h"

namespace portcullis::background {
namespace {

using doc::Value;
using match::Operation;

class GenerateRun final : public RuleEvaluation {
 public:
  explicit GenerateRun(const Inputs& inputs)
      : RuleEvaluation(inputs), owner_{rule_.id, inputs.uid} {}

 private:
  enum class Pruning : std::uint8_t { kAll, kClones, kWithoutSource };
  // An object that a GeneratingPolicy has read.
  struct Read {
    ResourcePtr resource;
    Value object;
    bool is_by_name = false;
  };

  base::Result<void> OnTriggerDeleted(bool is_stored) override {
    is_trigger_gone_ = true;
    needs_pairing_ = !is_stored;
    if (!rule_.synchronizes || rule_.MatchesEvents()) return {};
    if (rule_.with_trigger == Deletes::kAlways) return Prune(Pruning::kAll);
    PC_TRY(Prune(Pruning::kWithoutSource));  // the trigger may have been the source
    out_.unpairs = out_.obsolete.empty();
    return {};
  }

  base::Result<void> OnEvaluated() override {
    ReadLookups();
    // Random values differ each time, and so may names. Then only what is missing is created.
    const bool is_repeated = rule_.is_volatile && RepeatsCreation();
    keeps_values_ = rule_.is_volatile && (!IsFresh() || is_repeated) &&
                    !Has(kDrifted | kRedefined) && !task_.downstreams.empty();
    const bool has_failed = out_.error.has_value();
    WriteProduced();
    if (is_repeated && keeps_values_) return {};
    if (has_failed)
      return rule_.synchronizes && misses_object_ && !is_excepted_ ? Prune(Pruning::kWithoutSource)
                                                                   : base::Result<void>();
    if (!rule_.synchronizes || out_.error || is_excepted_ ||
        (out_.matched ? rule_.has_one_target : !task_.request.empty()))
      return {};
    if (request_.operation == Operation::kDelete || !request_.sub_resource.empty()) return {};
    // A condition such as "no such object exists yet" turns false by generating.
    if (out_.matched ? rule_.has_loops : HasReadDownstreams())
      return Prune(Pruning::kWithoutSource);
    if (rule_.after_update == Deletes::kAlways &&
        (IsFresh() || Has(kRedefined) || (!has_lookups_ && !rule_.is_volatile)))
      return Prune(Pruning::kAll);
    return out_.matched && (Has(kDrifted) || rule_.clones_list) ? Prune(Pruning::kClones)
                                                                : Prune(Pruning::kWithoutSource);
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

  void ReadLookups() {
    has_lookups_ = !evaluator_.memo().polled.empty();
    for (const auto& [key, fetch] : evaluator_.memo().fetches) {
      const std::string_view path =
          std::string_view(fetch->target).substr(0, fetch->target.find('?'));
      if (path == "/api/v1/namespaces/" + std::string(request_.ns)) continue;
      has_lookups_ = true;
      world::ApiName name;
      if (!rule_.has_sources || !world::ReadApiPath(path, &name)) continue;
      const ResourcePtr resource = writer_.client.resources()->Find(
          name.resource.group, name.resource.version, name.resource.resource);
      const base::Result<std::string> object = go::PathUnescape(name.name);
      if (resource == nullptr || !resource->is_stored || !object.ok()) continue;
      out_.sources.push_back({resource, std::string(name.ns), *object});
      misses_object_ = misses_object_ || fetch->response.status == 404;
      if (!rule_.name.empty() || fetch->response.status != 200) continue;
      const Value read = kube::ReadAnswer(fetch->response, arena_).object;
      for (const Value& item : name.name.empty() ? doc::Items(read, "items") : std::span(&read, 1))
        read_.push_back({resource, item, !name.name.empty()});
    }
  }

  // Whether a lookup has shown an object that this policy generated.
  bool HasReadDownstreams() const {
    const std::string label =
        std::string(kPolicyNameLabel) + "\":\"" + rule_.policy->info->name + '"';
    for (const auto& [key, fetch] : evaluator_.memo().fetches) {
      if (fetch->response.body.find(label) != std::string::npos) return true;
    }
    return std::ranges::any_of(evaluator_.memo().polled, [&](const auto& entry) {
      return entry.second != nullptr &&
             json::ToString(entry.second->answer.object).find(label) != std::string::npos;
    });
  }

  // The object that a GeneratingPolicy has read and copies to `target`, or null.
  Value SourceOf(const ObjectRef& target) const {
    for (const auto& [resource, object, is_by_name] : read_) {
      if (resource->name() == target.resource->name() &&
          MetadataField(object, "name") == target.name &&
          MetadataField(object, "namespace") != target.ns &&
          (is_by_name || Owner::Of(object, *view_.catalog).rule != rule_.id))
        return object;
    }
    return {};
  }

  // Whether a GeneratingPolicy copies `live` onto itself, as one does that copies a Secret to every
  // namespace. `produced` is what the policy has made, without our labels.
  bool IsOwnSource(const Value& live, const Value& produced) {
    const auto is_it = [&](const Read& read) {
      return MetadataField(read.object, "uid") == MetadataField(live, "uid");
    };
    if (std::ranges::none_of(read_, is_it)) return false;
    // Inline data cannot have these labels, so it is a copy.
    if (Owner::Of(live, *view_.catalog).rule == rule_.id)
      return !GenerateLabel(produced, "policy-name").empty();
    const auto payload = [this](const Value& object) {
      return doc::WithoutEntry(arena_, ContentOf(object, arena_), "metadata");
    };
    return doc::DataEqual(payload(live), payload(produced)) ||
           std::ranges::any_of(read_,
                               [&](const Read& read) { return read.is_by_name && is_it(read); });
  }

  // Whether only the labels of an object must change to make it this rule's, for this trigger.
  base::Result<bool> TakesOver(const ObjectRef& ref, const Value& live) const {
    const Owner owner = Owner::Of(live, *view_.catalog);
    if (task_.removed_rules != nullptr && task_.removed_rules->contains(owner.rule))
      return !IsTerminating(live);
    // The random values of a restored object, such as a password, must survive.
    if (!rule_.synchronizes || !rule_.is_volatile || rule_.MatchesEvents() ||
        owner.rule != rule_.id || owner == owner_)
      return false;
    if (!IsOriginal(live)) return !IsTerminating(live);  // its first trigger may still exist
    PC_ASSIGN(const std::optional<ObjectRef> trigger,
              LocateTrigger(writer_.client, {ref, {}}, owner.trigger_uid));
    return trigger && trigger->name.empty() && !IsTerminating(live);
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

  // What Owner::Of needs, as arguments for `kubectl label`.
  std::string OwnerLabels() const {
    const policy::PolicyInfo& info = *rule_.policy->info;
    std::string out;
    for (const auto& [name, value] : {std::pair{"policy-name", info.name},
                                      {"policy-namespace", info.ns},
                                      {"rule-name", rule_.name},
                                      {"trigger-uid", owner_.trigger_uid}}) {
      if (!value.empty())
        out.append(" generate.kyverno.io/").append(name).append("=").append(value);
    }
    return out;
  }

  // Whether an object that exists is this rule's to write, for this trigger.
  base::Result<bool> MayOverwrite(const ObjectRef& ref, const Value& live) const {
    const Owner owner = Owner::Of(live, *view_.catalog);
    // An edit may have removed or changed its labels.
    const bool was_ours =
        std::ranges::count(task_.downstreams, MetadataField(live, "uid"), &Downstream::uid) != 0;
    if (owner.rule == rule_.id) {
      // Of several triggers with one downstream, the one that changed last has it.
      return owner == owner_ || IsFresh() || owner.trigger_uid.empty() ||
             (was_ours && Has(kDrifted)) ||
             (task_.lost_triggers != nullptr && task_.lost_triggers->contains(owner.trigger_uid));
    }
    if (was_ours) return true;
    if (only_adopts_) return false;
    const bool is_abandoned =
        !owner.rule.empty() &&
        std::ranges::count(view_.catalog->rules(), owner.rule, &TriggerRule::id) == 0;
    if (view_.kyverno_compat && is_abandoned && !rule_.name.empty()) return true;
    return base::Error(base::ErrorCode::kDuplicate,
                       ref.Describe() +
                           " already exists and was not generated by this rule, so it is left "
                           "unchanged; to hand it over, label it" +
                           OwnerLabels());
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
    if (rule_.name.empty())
      wanted =
          WithGenerateLabels(wanted, *rule_.policy->info, TriggerObject(), SourceOf(ref), arena_);
    wanted = Storable(*resource, wanted, arena_);
    PC_ASSIGN(Value live, writer_.client.Get(ref.Path(), arena_));
    PC_ASSIGN(const bool takes_over, TakesOver(ref, live));
    bool has_written = false;
    if (live.is_null()) {
      const auto is_it = [&](const Downstream& known) { return known.ref.Key() == ref.Key(); };
      if (only_adopts_ || (keeps_values_ && std::ranges::none_of(task_.downstreams, is_it)))
        return {};
      if (!IsFresh() && IsLeaving(ref.ns)) return {};
      if (!IsFresh()) PC_TRY(CheckPolicyIsCurrent());
      base::Result<Value> created = writer_.Create(ref, wanted, {.applies = rule_.applies}, arena_);
      if (!created.ok())
        return !IsTransient(created.error()) && IsLeaving(ref.ns) ? base::Result<void>()
                                                                  : created.TakeError();
      live = *created;
      has_written = true;
    } else if (takes_over) {
      // If its content differs, the watch of downstreams leads to another run.
      PC_TRY(writer_.Update(ref, live, Relabelled(live, wanted, arena_), {}, arena_));
      has_written = out_.has_taken_over = true;
    } else if (IsOwnSource(live, produced.object)) {
      return {};
    } else if (HasValuesToKeep(live)) {
      // It is this trigger's already, although the watch of downstreams has not shown that yet.
    } else if ((rule_.synchronizes && !keeps_values_) ||
               (rule_.applies && rule_.name.empty() && IsFresh())) {
      const base::Result<bool> is_ours = MayOverwrite(ref, live);
      if (!is_ours.value_or(false)) {
        if (!only_adopts_) out_.contested.push_back(ref);
        return is_ours.ok() ? base::Result<void>() : is_ours.error();
      }
      if (IsTerminating(live)) return Transient(ref.Describe() + " is still being deleted");
      if (Has(kDrifted)) PC_TRY(CheckPolicyIsCurrent());
      PC_ASSIGN(has_written,
                Synchronize(writer_, ref, live, wanted,
                            {rule_.applies, !IsFresh() && !Has(kDrifted | kRedefined)}, arena_));
    } else if (keeps_values_ && Owner::Of(live, *view_.catalog) != owner_) {
      out_.contested.push_back(ref);
    }
    out_.objects.push_back({ref, std::string(MetadataField(live, "uid"))});
    if (has_written) Written(live);
    return {};
  }

  bool HasValuesToKeep(const Value& live) const {
    return rule_.is_volatile && !IsFresh() && !Has(kDrifted | kRedefined) &&
           Owner::Of(live, *view_.catalog) == owner_;
  }

  // Synchronization may just have been switched off, and the watch of policies may lag.
  base::Result<void> CheckPolicyIsCurrent() {
    if (!is_current_) PC_TRY(CurrentPolicy(writer_.client, *rule_.policy, arena_));
    is_current_ = true;
    return {};
  }

  // Deletes downstreams that the rule no longer generates.
  base::Result<void> Prune(Pruning wanted) {
    for (const Downstream& downstream : task_.downstreams) {
      if (wanted_.contains(downstream.ref.Key()) || downstream.is_source ||
          (needs_pairing_ && !downstream.is_paired))
        continue;
      // What started its grace period may have been a cause that this run does not have.
      const auto obsolete = task_.obsolete.find(downstream.uid);
      const bool has_period = obsolete != task_.obsolete.end();
      const Pruning which = has_period && !out_.error ? Pruning::kAll : wanted;
      PC_ASSIGN(const Value live, writer_.client.Get(downstream.ref.Path(), arena_));
      if (MetadataField(live, "uid") != downstream.uid || Owner::Of(live, *view_.catalog) != owner_)
        continue;
      const std::string_view source = GenerateLabel(live, "source-uid");
      if (which != Pruning::kAll && source.empty()) continue;
      if (!downstream.is_confirmed && !IsOriginal(live)) continue;
      // A classic rule that was edited to clone something else leaves its old clones behind.
      const auto is_read = [&](const ObjectRef& read) {
        return read.resource->name() == downstream.ref.resource->name() &&
               read.ns == GenerateLabel(live, "source-namespace");
      };
      if (out_.matched && !rule_.name.empty() && !source.empty() && !IsFresh() &&
          std::ranges::none_of(out_.sources, is_read))
        continue;
      PC_ASSIGN(const bool lacks_source, LacksSource(downstream.ref, live));
      if (which == Pruning::kWithoutSource && !lacks_source) continue;
      out_.owes_clones = out_.owes_clones || (lacks_source && !is_trigger_gone_);
      // An unrelated update of the trigger does not cut a period short.
      const bool is_by_trigger =
          !lacks_source && !misses_object_ && !out_.error &&
          (is_trigger_gone_ ||
           (!has_period && (IsFresh() || Has(kTriggerChanged)) && !MayHaveOtherCause(live)));
      if (task_.has_grace_period && !is_by_trigger && !(has_period && obsolete->second)) {
        out_.obsolete.emplace_back(
            downstream, lacks_source ? "its source is missing" : "its rule no longer generates it");
        continue;
      }
      PC_TRY(GiveUp(downstream.ref, live));
      out_.has_written = true;
    }
    return {};
  }

  // Whether the rule may have stopped matching because of something other than the trigger.
  bool MayHaveOtherCause(const Value& downstream) const {
    const bool is_own_namespace = request_.ns == request_.name && request_.kind.kind == "Namespace";
    return !out_.matched &&
           (has_lookups_ ||
            (!is_own_namespace && evaluator_.namespace_version() > CreationOf(downstream).version));
  }

  // Whether the object is a clone whose source is gone.
  base::Result<bool> LacksSource(const ObjectRef& ref, const Value& live) const {
    const std::string_view source = GenerateLabel(live, "source-uid");
    if (source.empty() || is_trigger_gone_) return !source.empty() && source == owner_.trigger_uid;
    const std::string_view ns = GenerateLabel(live, "source-namespace");
    PC_ASSIGN(const std::string name,
              FindByUid(writer_.client, *ref.resource, ns.empty() ? writer_.tenant : ns, source));
    return name.empty();
  }

  // Passes a downstream on to another trigger that generates it, or else deletes it.
  base::Result<void> GiveUp(const ObjectRef& ref, const Value& live) {
    if (!task_.knows_heirs) return Transient("other triggers may need " + ref.Describe());
    PC_TRY(CheckPolicyIsCurrent());
    const auto heir = task_.heirs.find(ref.Key());
    if (heir == task_.heirs.end()) return DeleteDownstream(writer_, ref, live);
    const Value labels = doc::WithEntry(arena_, LabelsOf(live), "generate.kyverno.io/trigger-uid",
                                        Value::String(heir->second));
    PC_TRY(writer_.Update(ref, live, WithMetadata(live, "labels", labels, arena_), {}, arena_));
    return {};
  }

  const Owner owner_;
  std::vector<Read> read_;
  std::set<std::string> wanted_;  // ObjectRef::Key
  bool is_current_ = false;
  bool keeps_values_ = false;
  bool is_trigger_gone_ = false;
  bool needs_pairing_ = false;  // nothing else shows that the trigger has ever existed
  bool has_lookups_ = false;
  bool misses_object_ = false;
};

}  // namespace

std::unique_ptr<RuleEvaluation> NewGenerateRun(const RuleEvaluation::Inputs& inputs) {
  return std::make_unique<GenerateRun>(inputs);
}

}  // namespace portcullis::background
