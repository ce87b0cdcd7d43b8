#include "background/triggers/leader/generated_objects.h"

#include <algorithm>
#include <cstddef>

#include "background/cluster/permissions.h"
#include "background/triggers/model/irreplaceable.h"

namespace portcullis::background {
namespace {

// How often to check, in milliseconds, whether one of our own writes has got its response.
constexpr std::uint64_t kUntilAnswered = 20;

// Returns the resources that we may delete, and that have at least one generated object.
base::Result<std::vector<ResourcePtr>> ResourcesWithDownstreams(ClusterClient& client) {
  PC_ASSIGN(const std::vector<ResourcePtr> candidates, DeletableResources(client));
  std::vector<ResourcePtr> out;
  for (const ResourcePtr& resource : candidates) {
    bool is_found = false;
    const base::Result<void> listed =
        client.List(*resource, {.label_selector = kPolicyNameLabel, .metadata_only = true},
                    [&](const doc::Value&) {
                      is_found = true;
                      return false;
                    });
    // A resource that cannot be listed is watched too, because the watch keeps retrying.
    if (is_found || !listed.ok()) out.push_back(resource);
  }
  return out;
}

// Returns a hash of a trigger's group and kind, or 0 if the kind is empty.
std::size_t TriggerKindKey(std::string_view group, std::string_view kind) {
  return kind.empty() ? 0 : std::hash<std::string>()(std::string(kind).append(".").append(group));
}

// Returns a hash of a rule's ID and the UID of the object that it clones, or 0 if the UID is empty.
std::size_t SourceKey(const std::string& rule, std::string_view uid) {
  return uid.empty() ? 0 : std::hash<std::string>()(std::string(uid) + rule);
}

}  // namespace

GeneratedObjects::GeneratedObjects(Environment& env, TriggerStates& states,
                                   const std::map<std::string, RuleRecord>& records,
                                   Callbacks callbacks)
    : env_(env),
      states_(states),
      records_(records),
      callbacks_(std::move(callbacks)),
      retry_(env.loop(), [this] { Search(); }),
      jobs_(env) {}

void GeneratedObjects::Search() {
  if (std::exchange(is_searching_, true)) return;
  jobs_.Run([](Environment& env) { return ResourcesWithDownstreams(env.client); },
            [this](const base::Result<std::vector<ResourcePtr>>& found) {
              env_.complaints.Tell("search for generated objects",
                                   found.ok() ? "" : found.error().message);
              is_searching_ = false;
              if (!found.ok()) return retry_.Start(1000);
              for (const ResourcePtr& resource : *found) Watch(resource);
              has_searched_ = true;
              callbacks_.synced();
            });
}

void GeneratedObjects::Watch(const ResourcePtr& resource) {
  if (!resource->is_stored || downstreams_.contains(resource->name())) return;
  Downstreams& watched = downstreams_[resource->name()];
  watched.resource = resource;
  const auto store = [this, resource](const doc::Value& object, const Seen*) {
    const Owner owner = Owner::Of(object, *env_.view->catalog);
    const LastWrite last = LastWriteOf(object);
    return Seen{owner,
                std::string(MetadataField(object, "uid")),
                ContentHash(object),
                CreationOf(object),
                SourceKey(owner.rule, GenerateLabel(object, "source-uid")),
                last.of_controllers > last.by_others,
                FieldLayout::Of(object),
                IsAppliedByOthers(object),
                HasManifestOfOthers(object),
                CountsAsOriginal(*resource, object),
                MayBeOriginal(object),
                TriggerKindKey(GenerateLabel(object, "trigger-group"),
                               GenerateLabel(object, "trigger-kind"))};
  };
  watched.informer.emplace(env_.client.api(), env_.complaints,
                           kube::WatchTarget{.path = resource->Path(),
                                             .page_size = 100,
                                             .label_selector = std::string(kPolicyNameLabel),
                                             .limit = env_.watch_limit,
                                             .is_urgent = true},
                           store, [this, &watched, was_synced = false]() mutable {
                             if (std::exchange(was_synced, watched.informer->is_synced())) return;
                             callbacks_.synced();
                             if (was_synced) NotifyExpecting(*watched.resource);
                           });
  watched.informer->Observe(
      [this, &watched](const Key& key, const Seen* before, const Seen* after) {
        OnDownstream({watched.resource, key.first, key.second}, before, after);
      });
}

void GeneratedObjects::NotifyExpecting(const ApiResource& resource) {
  const auto is_expected = [&resource](const Downstream& object) {
    return object.minutes_expected && object.ref.resource->name() == resource.name();
  };
  for (const auto& [owner, state] : states_.all()) {
    if (std::ranges::any_of(state.objects, is_expected)) callbacks_.notify(owner, kResync, nullptr);
  }
}

void GeneratedObjects::WatchResourcesOf(const RuleRecord& record) {
  const std::shared_ptr<const ApiResources> served = env_.client.resources();
  for (const ResourcePtr& resource : served->all()) {
    if (resource->is_preferred && record.paired.contains(resource->name())) Watch(resource);
  }
}

std::map<std::string, std::string> GeneratedObjects::ProblemsOf(const RuleRecord& record) const {
  std::map<std::string, std::string> out;
  for (const auto& [name, watched] : downstreams_) {
    if (record.paired.contains(name) && !watched.informer->is_synced())
      out[name] = "cannot list " + name + ": " + watched.informer->problem();
  }
  return out;
}

bool GeneratedObjects::MayHaveTriggerOf(const ObjectRef& object, const ApiResource& kind) const {
  const Seen* seen = Find(object);
  return seen == nullptr || seen->trigger_kind == 0 ||
         seen->trigger_kind == TriggerKindKey(kind.group, kind.kind);
}

void GeneratedObjects::FollowVersions() {
  const auto follow = [served = env_.client.resources()](auto& watched) {
    const ResourcePtr current = served->Served(*watched.resource);
    if (current == nullptr || current->version == watched.resource->version) return false;
    watched.resource = current;
    watched.informer->Move(current->Path());
    return true;
  };
  for (auto& item : sources_) follow(item.second);
  for (auto& [name, watched] : downstreams_) {
    if (!follow(watched)) continue;
    for (auto& [owner, state] : states_.all()) {
      for (Downstream& object : state.objects) {
        if (object.ref.resource->name() == name) object.ref.resource = watched.resource;
      }
    }
  }
}

bool GeneratedObjects::is_synced() const {
  return has_searched_ && std::ranges::all_of(downstreams_, [](const auto& item) {
           return item.second.informer->is_synced() || !item.second.informer->problem().empty();
         });
}

bool GeneratedObjects::is_complete() const {
  return has_searched_ && std::ranges::all_of(downstreams_, [](const auto& item) {
           return item.second.informer->is_synced();
         });
}

bool GeneratedObjects::IsCompleteFor(const TriggerRule& rule) const {
  const auto record = records_.find(rule.id);
  return has_searched_ && std::ranges::all_of(downstreams_, [&](const auto& item) {
           const ApiResource& resource = *item.second.resource;
           return item.second.informer->is_synced() ||
                  !(rule.CanGenerate(resource.group, resource.kind) ||
                    (record != records_.end() && record->second.paired.contains(item.first)));
         });
}

std::vector<ResourcePtr> GeneratedObjects::resources() const {
  std::vector<ResourcePtr> out;
  for (const auto& [name, watched] : downstreams_) out.push_back(watched.resource);
  return out;
}

bool GeneratedObjects::HasNewManifest(const Downstream& object) const {
  const Seen* seen = Find(object.ref);
  return seen != nullptr && seen->has_manifest && seen->layout != object.synced.layout;
}

ObjectFacts GeneratedObjects::FactsOf(const Owner& owner, const Downstream& object) const {
  const Seen* seen = Find(object.ref);
  ObjectFacts out{
      .is_clone = seen != nullptr && seen->source != 0,
      .is_source = !clones_.empty() && clones_.contains(SourceKey(owner.rule, object.uid)),
      .is_copy = seen != nullptr && !seen->is_original && !object.is_confirmed};
  const auto found = contenders_.empty() ? contenders_.end() : contenders_.find(object.ref.Key());
  if (found == contenders_.end()) return out;
  // The rule generates such an object for no trigger, so it passes on only when its own is gone.
  const TriggerRule* rule = env_.view->catalog->FindRule(owner.rule);
  if (rule != nullptr && HasLeftRule(*rule, object.ref) && !callbacks_.is_gone(owner)) return out;
  // A trigger that seems to be gone is the last choice, because its watch may only be late.
  const Owner* heir = nullptr;
  for (const Owner& other : found->second.owners) {
    if (other.rule != owner.rule || other == owner) continue;
    if (heir == nullptr || callbacks_.is_gone(*heir)) heir = &other;
  }
  if (heir == nullptr) return out;
  const TriggerState& next = states_.Of(*heir);
  out.heir = {
      .uid = heir->trigger_uid,
      .lacks_hold = states_.Of(owner).marks.held_updates.contains(object.uid) &&
                    (!next.marks.held_updates.contains(object.uid) || !next.unsaved_marks.empty())};
  return out;
}

bool GeneratedObjects::IsContestedBy(const ObjectRef& object,
                                     const std::function<bool(const Owner&)>& which) const {
  const auto found = contenders_.find(object.Key());
  return found != contenders_.end() && std::ranges::any_of(found->second.owners, which);
}

bool GeneratedObjects::Shows(const Owner& owner, const Downstream& object) const {
  const Seen* seen = Find(object.ref);
  return (seen != nullptr && seen->uid == object.uid) ||
         states_.Of(owner).Find(object.uid) != nullptr;
}

void GeneratedObjects::ForEach(
    const std::string& rule,
    const std::function<void(const Owner&, const Downstream&)>& visit) const {
  for (const auto& [owner, state] : states_.OfRule(rule)) {
    for (const Downstream& object : state.objects) {
      if (!object.minutes_expected) visit(owner, object);
    }
  }
}

std::vector<std::string> GeneratedObjects::TriggersOf(const std::string& rule) const {
  std::vector<std::string> out;
  for (const auto& [owner, state] : states_.OfRule(rule)) {
    if (!state.objects.empty()) out.push_back(owner.trigger_uid);
  }
  return out;
}

const GeneratedObjects::Seen* GeneratedObjects::Find(const ObjectRef& ref) const {
  const auto watched = downstreams_.find(ref.resource->name());
  if (watched == downstreams_.end()) return nullptr;
  const auto& entries = watched->second.informer->entries();
  const auto found = entries.find({ref.ns, ref.name});
  return found == entries.end() ? nullptr : &found->second.stored;
}

void GeneratedObjects::Learn(const Owner& owner, const RuleOutcome& outcome) {
  TriggerState& state = states_.Edit(owner);
  // Forget the objects that the run has found deleted, and that still wait to be shown by the
  // watch. The watch may have shown both their creation and their deletion before the run that made
  // them had ended.
  std::erase_if(state.objects, [&](const Downstream& known) {
    return !outcome.is_repeated() && known.minutes_expected && outcome.vanished.contains(known.uid);
  });
  for (const Downstream& object : outcome.objects) {
    Watch(object.ref.resource);
    Downstream* known = state.Find(object.uid);
    if (known == nullptr) {
      known = &state.objects.emplace_back(object);
      known->minutes_expected = 0;
      // After a takeover, the next run may come before the watch has shown the new labels.
      const Seen* seen = Find(object.ref);
      const Downstream* former =
          seen == nullptr ? nullptr : states_.Of(seen->owner).Find(object.uid);
      if (former != nullptr) known->synced = former->synced;
      // Another trigger may have taken the object by now, if the watch's first list came before the
      // end of this run.
      if (former != nullptr && seen->owner.rule == owner.rule)
        callbacks_.notify(owner, kResync, nullptr);
    }
    known->is_confirmed = true;
    known->confirmed_incarnation = object.confirmed_incarnation;
    known->confirmed_digest = object.confirmed_digest;
    known->confirmed_conditions = object.confirmed_conditions;
    known->left_because.reset();
    known->is_dropped = known->is_kept = false;
    known->was_clone = known->was_clone && object.was_clone;
    known->saw_source = object.saw_source;
    known->is_unknown_to_kyverno = known->is_unknown_to_kyverno && object.is_unknown_to_kyverno;
    if (!object.synced.is_known()) continue;
    if (known->synced.layout != object.synced.layout) has_pairing_changed_ = true;
    known->synced = object.synced;
  }
  for (Downstream& known : state.objects) {
    if (outcome.maybe_updated.contains(known.uid)) {
      known.synced.ForgetValues();
      // The run has seen the object and its trigger, even if the response to its write was lost.
      Pair(owner, {known});
    }
    if (outcome.dropped.contains(known.uid)) known.is_dropped = true;
    if (outcome.kept.contains(known.uid)) known.is_kept = true;
    if (outcome.has_decided_all()) known.left_because.reset();
    if (outcome.left_behind.contains(known.uid))
      known.left_because = outcome.left_behind.at(known.uid);
  }
  state.drawn_version = std::max(state.drawn_version, outcome.drawn_version);
  Pair(owner, outcome.objects);
  state.maybe_created.insert(outcome.maybe_created.begin(), outcome.maybe_created.end());
  PairCreated(state);
  for (const auto& [uid, heir] : outcome.handed_over) NoteHandedOver(owner, heir, uid);
  if (outcome.is_repeated() && !outcome.awaits_older_triggers()) return;
  state.stale_clones = outcome.stale_clones;
  state.exception = outcome.exception;
}

void GeneratedObjects::MarkUnknownToKyverno(const std::string& rule) {
  for (auto& [owner, state] : states_.OfRule(rule)) {
    for (Downstream& object : state.objects) object.is_unknown_to_kyverno = true;
  }
}

void GeneratedObjects::SetPairing(Downstream& object, PairingState pairing) {
  if (object.is_paired() != (pairing == PairingState::kPaired)) has_pairing_changed_ = true;
  object.pairing = pairing;
}

void GeneratedObjects::Pair(const Owner& owner, const std::vector<Downstream>& seen) {
  for (Downstream& known : states_.Edit(owner).objects) {
    if (std::ranges::count(seen, known.uid, &Downstream::uid) != 0)
      SetPairing(known, PairingState::kPaired);
  }
}

void GeneratedObjects::PairCreated(TriggerState& state) {
  if (state.maybe_created.empty()) return;
  for (Downstream& known : state.objects) {
    const Seen* seen = Find(known.ref);
    if (known.pairing != PairingState::kUnpaired || seen == nullptr || !seen->may_be_original ||
        state.maybe_created.erase(known.ref.Key()) == 0)
      continue;
    SetPairing(known, PairingState::kPaired);
    // A slow admission would otherwise make our own object pass for a copy.
    if (!seen->is_original) known.is_confirmed = true;
  }
}

void GeneratedObjects::Unpair(const Owner& owner) {
  for (Downstream& known : states_.Edit(owner).objects) {
    SetPairing(known, PairingState::kOutlivesTrigger);
    if (!contenders_.contains(known.ref.Key())) continue;
    for (const Owner& other : contenders_[known.ref.Key()].owners) {
      if (other != owner) callbacks_.notify(other, kResync, nullptr);
    }
  }
}

void GeneratedObjects::NotePairing(const std::string& rule, RuleRecord& record) const {
  std::map<std::string, std::vector<Pairing::Object>> objects;  // by ApiResource::name
  for (const auto& [owner, state] : states_.OfRule(rule)) {
    for (const Downstream& one : state.objects) {
      const FieldLayout layout = one.synced.layout.value_or(FieldLayout());
      objects[one.ref.resource->name()].push_back(
          {one.uid, one.created, one.is_paired(), {layout.body, layout.metadata}});
    }
  }
  for (const auto& [name, watched] : downstreams_) {
    if (!watched.informer->is_synced()) continue;
    record.paired[name] = Pairing::Of(std::move(objects[name]));
    if (record.paired[name].before == 0) record.paired.erase(name);
  }
}

std::map<std::string, Pairing> GeneratedObjects::UnlistedOf(const std::string& rule) const {
  std::map<std::string, Pairing> out;
  const auto record = records_.find(rule);
  if (record == records_.end()) return out;
  for (const auto& [resource, pairing] : record->second.paired) {
    const auto watched = downstreams_.find(resource);
    if (watched == downstreams_.end() || !watched->second.informer->is_synced())
      out.emplace(resource, pairing);
  }
  return out;
}

const Pairing* GeneratedObjects::StoredPairingOf(const ObjectRef& ref, const Seen& seen) const {
  const std::string resource = ref.resource->name();
  const auto record = records_.find(seen.owner.rule);
  // The checkpoint describes only the objects that existed before this leader began.
  if (record == records_.end() || downstreams_.at(resource).informer->is_synced()) return nullptr;
  const auto pairing = record->second.paired.find(resource);
  const bool is_covered = pairing != record->second.paired.end() &&
                          pairing->second.Covers(seen.uid, seen.created.seconds);
  return is_covered ? &pairing->second : nullptr;
}

void GeneratedObjects::OnDownstream(const ObjectRef& ref, const Seen* before, const Seen* after) {
  if (after != nullptr && after->source != 0) ++clones_[after->source];
  if (before != nullptr && before->source != 0 && --clones_[before->source] == 0)
    clones_.erase(before->source);
  const bool is_same = before != nullptr && after != nullptr && before->uid == after->uid;
  if (is_same && before->owner == after->owner) {
    if (Downstream* known = states_.Edit(after->owner).Find(after->uid))
      known->is_applied = after->is_applied;
    if (before->content != after->content) OnWritten(ref, *after);
    return;
  }
  has_pairing_changed_ = true;
  Downstream former{ref, before == nullptr ? "" : before->uid};
  if (before != nullptr) {
    TriggerState& state = states_.Edit(before->owner);
    if (const Downstream* known = state.Find(before->uid)) former = *known;
    former.grace.reset();
    std::erase_if(state.objects, [&](const Downstream& one) { return one.uid == before->uid; });
    const bool is_edit =
        is_same && env_.own_writes.Contains(ref.Key(), after->created.version) == false;
    // If another rule has taken the object over, `former` is not passed on. The old rule would
    // otherwise think that the object has merely lost its labels, and take it back.
    const bool is_taken_over =
        is_same && !is_edit && after->is_by_controller && before->owner.rule != after->owner.rule;
    callbacks_.notify(before->owner, is_edit ? kObjectEdited : kResync,
                      is_taken_over ? nullptr : &former);
  }
  if (after != nullptr) return OnAppeared(ref, *after, before, is_same ? &former : nullptr);
  if (!contenders_.contains(ref.Key())) return;
  for (const Owner& owner : contenders_[ref.Key()].owners)
    callbacks_.notify(owner, kResync, nullptr);
}

void GeneratedObjects::OnWritten(const ObjectRef& ref, const Seen& after) {
  const std::optional<bool> is_own = env_.own_writes.Contains(ref.Key(), after.created.version);
  if (is_own == true) return;
  // During a migration, Kyverno still synchronizes objects. Its writes do not count as edits, so
  // its random values stay. An edit that only removes fields looks the same here, but changes the
  // FieldLayout.
  const bool is_by_kyverno = env_.paused && after.is_by_controller;
  if (Downstream* known = states_.Edit(after.owner).Find(after.uid);
      known != nullptr && is_by_kyverno)
    known->synced.ForgetValues();
  if (is_own.has_value())
    return callbacks_.notify(after.owner, is_by_kyverno ? kResync : kObjectEdited, nullptr);
  unanswered_.emplace_back(ref, after);
  answers_.StartWithin(kUntilAnswered);
}

void GeneratedObjects::CheckUnanswered() {
  for (const auto& [ref, seen] : std::exchange(appeared_, {})) NotifyUnlessOwn(ref, seen);
  for (const auto& [ref, seen] : std::exchange(unanswered_, {})) {
    const std::optional<bool> is_own = env_.own_writes.Contains(ref.Key(), seen.created.version);
    if (!is_own.has_value()) unanswered_.emplace_back(ref, seen);
    // The change may still be our own write whose response was lost, so it does not count as an
    // edit.
    if (is_own == false) callbacks_.notify(seen.owner, kResync, nullptr);
  }
  if (!unanswered_.empty()) answers_.StartWithin(kUntilAnswered);
}

void GeneratedObjects::OnAppeared(const ObjectRef& ref, const Seen& after, const Seen* before,
                                  const Downstream* former) {
  TriggerState& state = states_.Edit(after.owner);
  const bool is_heir = state.contested.contains(ref.Key()) &&
                       (former == nullptr || before->owner.rule == after.owner.rule);
  Downstream* known = state.Find(after.uid);
  if (known == nullptr) known = &state.objects.emplace_back(Downstream{ref, after.uid});
  known->minutes_expected.reset();
  state.passing_holds.erase(after.uid);
  known->is_applied = after.is_applied;
  known->created = after.created.seconds;
  known->was_clone = after.source != 0;
  const Pairing* stored = StoredPairingOf(ref, after);
  if (stored != nullptr) known->pairing = PairingState::kPaired;
  if (former != nullptr) {
    // A *paired* object may be deleted with its trigger. It stays paired under a new trigger only
    // if the change of labels can be trusted, because anybody can write a made-up UID into them. If
    // the response to our own write is still due, managedFields decide who has written.
    const bool stays_paired =
        is_heir || before->owner.trigger_uid == after.owner.trigger_uid ||
        env_.own_writes.Contains(ref.Key(), after.created.version).value_or(after.is_by_controller);
    if (former->is_paired() && stays_paired) known->pairing = PairingState::kPaired;
    known->is_unknown_to_kyverno = former->is_unknown_to_kyverno;
    // Two deleted triggers must not hand the object back and forth.
    const bool is_handed_on =
        before->owner.rule == after.owner.rule && callbacks_.is_gone(before->owner);
    if (former->is_paired() && !is_handed_on)
      NoteTaken(before->owner, after.owner, env_.view->catalog->FindRule(after.owner.rule), *known);
    if (!known->synced.is_known()) known->synced = former->synced;
    callbacks_.moved(before->owner, after.owner, after.uid);
  }
  if (!known->synced.layout) known->synced.layout = after.layout.AsStored(stored);
  PairCreated(state);
  former == nullptr ? NotifyUnlessOwn(ref, after)
                    : callbacks_.notify(after.owner, kResync, nullptr);
}

void GeneratedObjects::NotifyUnlessOwn(const ObjectRef& ref, const Seen& seen) {
  const std::optional<bool> is_own = env_.own_writes.Contains(ref.Key(), seen.created.version);
  const Downstream* known = states_.Of(seen.owner).Find(seen.uid);
  if (is_own == true && known != nullptr && known->is_confirmed) return;
  if (is_own == false || !callbacks_.is_running(seen.owner))
    return callbacks_.notify(seen.owner, kResync, nullptr);
  appeared_.emplace_back(ref, seen);
  answers_.StartWithin(kUntilAnswered);
}

void GeneratedObjects::Retain(const std::function<bool(const Owner&)>& keep) {
  constexpr unsigned kLongestExpectedMinutes = 10;
  constexpr unsigned kListedWithin = 2;
  std::set<Owner> unseen;
  for (auto& [owner, state] : states_.all()) {
    for (Downstream& object : state.objects) {
      if (object.minutes_expected && ++*object.minutes_expected <= kListedWithin)
        unseen.insert(owner);
    }
    std::erase_if(state.objects, [](const Downstream& object) {
      return object.minutes_expected.value_or(0) > kLongestExpectedMinutes;
    });
    if (!state.contested.empty() && !keep(owner))
      Withdraw(owner, [](const std::string&) { return false; });
    if (!state.stale_clones.empty() && !keep(owner)) state.stale_clones.clear();
  }
  // Run the rule again for objects that the watch has still not shown. No event comes for an object
  // that was created and deleted between two lists.
  for (const Owner& owner : unseen) callbacks_.notify(owner, kResync, nullptr);
  for (auto& [name, sources] : sources_) {
    for (auto& [key, owners] : sources.dependents) std::erase_if(owners, std::not_fn(keep));
    std::erase_if(sources.dependents, [](const auto& item) { return item.second.empty(); });
  }
  std::erase_if(sources_, [](const auto& item) { return item.second.dependents.empty(); });
  // Stop the empty watches whose CRD is gone, or whose permission was removed after the last
  // object.
  std::erase_if(downstreams_, [](const auto& item) {
    const kube::Informer<Seen>& informer = *item.second.informer;
    return informer.entries().empty() &&
           (informer.problem_status() == 404 ||
            (informer.problem_status() == 403 && informer.is_synced()));
  });
}

}  // namespace portcullis::background
