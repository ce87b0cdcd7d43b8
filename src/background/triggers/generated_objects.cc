#include "background/triggers/generated_objects.h"

#include <algorithm>
#include <cstddef>
#include <iterator>

#include "background/cluster/permissions.h"

namespace portcullis::background {
namespace {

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
    // A watch goes on trying.
    if (is_found || !listed.ok()) out.push_back(resource);
  }
  return out;
}

std::size_t SourceKey(const std::string& rule, std::string_view uid) {
  return uid.empty() ? 0 : std::hash<std::string>()(std::string(uid) + rule);
}

}  // namespace

GeneratedObjects::GeneratedObjects(Environment& env,
                                   const std::map<std::string, RuleRecord>& records, Notify notify,
                                   std::function<void()> synced)
    : env_(env),
      records_(records),
      notify_(std::move(notify)),
      synced_(std::move(synced)),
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
              synced_();
            });
}

void GeneratedObjects::Watch(const ResourcePtr& resource) {
  if (!resource->is_stored || downstreams_.contains(resource->name())) return;
  Downstreams& watched = downstreams_[resource->name()];
  watched.resource = resource;
  const auto store = [this](const doc::Value& object, const Seen*) {
    const Owner owner = Owner::Of(object, *env_.view->catalog);
    const LastWrite last = LastWriteOf(object);
    return Seen{owner,
                std::string(MetadataField(object, "uid")),
                ContentHash(object),
                CreationOf(object),
                SourceKey(owner.rule, GenerateLabel(object, "source-uid")),
                last.of_controllers > last.by_others};
  };
  watched.informer.emplace(env_.client.api(), env_.complaints,
                           kube::WatchTarget{.path = resource->Path(),
                                             .page_size = 100,
                                             .label_selector = std::string(kPolicyNameLabel),
                                             .limit = env_.watch_limit,
                                             .is_urgent = true},
                           store, [this, &watched, was_synced = false]() mutable {
                             if (!std::exchange(was_synced, watched.informer->is_synced()))
                               synced_();
                           });
  watched.informer->Observe(
      [this, &watched](const Key& key, const Seen* before, const Seen* after) {
        OnDownstream({watched.resource, key.first, key.second}, before, after);
      });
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
    for (auto& [owner, objects] : by_owner_) {
      for (Downstream& object : objects) {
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

std::vector<ResourcePtr> GeneratedObjects::resources() const {
  std::vector<ResourcePtr> out;
  for (const auto& [name, watched] : downstreams_) out.push_back(watched.resource);
  return out;
}

Downstream GeneratedObjects::Completed(const Owner& owner, Downstream object) const {
  const Seen* seen = Find(object.ref);
  object.is_clone = seen != nullptr && seen->source != 0;
  object.is_source = !clones_.empty() && clones_.contains(SourceKey(owner.rule, object.uid));
  object.is_untracked = untracked_.contains(object.uid);
  object.is_forgotten = forgotten_.contains(object.uid);
  return object;
}

bool GeneratedObjects::Shows(const Downstream& object) const {
  const Seen* seen = Find(object.ref);
  return (seen != nullptr && seen->uid == object.uid) || expected_.contains(object.uid);
}

std::vector<Downstream> GeneratedObjects::Of(const Owner& owner) const {
  std::vector<Downstream> out;
  if (const auto found = by_owner_.find(owner); found != by_owner_.end()) {
    for (const Downstream& object : found->second) out.push_back(Completed(owner, object));
  }
  for (auto [item, end] = created_.equal_range(owner); item != end; ++item) {
    if (expected_.contains(item->second.uid)) out.push_back(Completed(owner, item->second));
  }
  return out;
}

void GeneratedObjects::ForEach(
    const std::string& rule,
    const std::function<void(const Owner&, const Downstream&)>& visit) const {
  for (auto item = by_owner_.lower_bound({rule, {}});
       item != by_owner_.end() && item->first.rule == rule; ++item) {
    for (const Downstream& object : item->second)
      visit(item->first, Completed(item->first, object));
  }
}

void GeneratedObjects::ForEachUnpaired(
    const std::string& rule,
    const std::function<void(const Owner&, const ObjectRef&)>& visit) const {
  for (auto item = by_owner_.lower_bound({rule, {}});
       item != by_owner_.end() && item->first.rule == rule; ++item) {
    for (const Downstream& object : item->second) {
      if (!object.is_paired) visit(item->first, object.ref);
    }
  }
}

std::vector<std::string> GeneratedObjects::TriggersOf(const std::string& rule) const {
  std::vector<std::string> out;
  for (auto item = by_owner_.lower_bound({rule, {}});
       item != by_owner_.end() && item->first.rule == rule; ++item)
    out.push_back(item->first.trigger_uid);
  return out;
}

const GeneratedObjects::Seen* GeneratedObjects::Find(const ObjectRef& ref) const {
  const auto watched = downstreams_.find(ref.resource->name());
  if (watched == downstreams_.end()) return nullptr;
  const auto& entries = watched->second.informer->entries();
  const auto found = entries.find({ref.ns, ref.name});
  return found == entries.end() ? nullptr : &found->second.stored;
}

std::set<std::string> GeneratedObjects::Withdraw(const Owner& owner) {
  auto keys = contested_.extract(owner);
  if (keys.empty()) return {};
  for (const std::string& key : keys.mapped()) {
    contenders_[key].erase(keys.key());
    if (contenders_[key].empty()) contenders_.erase(key);
  }
  return std::move(keys.mapped());
}

void GeneratedObjects::Learn(const Owner& owner, const RuleOutcome& outcome) {
  for (const Downstream& object : outcome.objects) {
    Watch(object.ref.resource);
    if (!object.is_forgotten) forgotten_.erase(object.uid);
    untracked_.erase(object.uid);
    if (object.is_untracked && env_.view->kyverno_compat) untracked_.insert(object.uid);
    if (const Seen* seen = Find(object.ref); seen == nullptr || seen->uid != object.uid) {
      expected_[object.uid] = 0;
      if (object.is_confirmed) created_.emplace(owner, object);
    }
    if (!by_owner_.contains(owner)) continue;
    for (Downstream& known : by_owner_[owner]) known.is_confirmed |= known.uid == object.uid;
  }
  Pair(owner, outcome.objects);
  if (outcome.error && IsTransient(*outcome.error)) return;
  const std::set<std::string> before = Withdraw(owner);
  for (const ObjectRef& object : outcome.contested) {
    contenders_[object.Key()].insert(owner);
    contested_[owner].insert(object.Key());
    // It may have been deleted since it was read.
    if (!before.contains(object.Key()) && Find(object) == nullptr) notify_(owner, kResync, nullptr);
  }
}

void GeneratedObjects::Forget(const std::string& rule) {
  ForEach(rule, [this](const Owner&, const Downstream& object) { forgotten_.insert(object.uid); });
}

std::string GeneratedObjects::HeirOf(const Owner& owner, const ObjectRef& object) const {
  const auto found = contenders_.find(object.Key());
  if (found == contenders_.end()) return {};
  for (const Owner& other : found->second) {
    if (other.rule == owner.rule && other != owner) return other.trigger_uid;
  }
  return {};
}

void GeneratedObjects::Pair(const Owner& owner, const std::vector<Downstream>& seen) {
  const auto found = by_owner_.find(owner);
  if (found == by_owner_.end()) return;
  for (Downstream& known : found->second) {
    if (!known.is_paired && std::ranges::count(seen, known.uid, &Downstream::uid) != 0)
      known.is_paired = has_pairing_changed_ = true;
  }
}

void GeneratedObjects::Unpair(const Owner& owner) {
  const auto found = by_owner_.find(owner);
  if (found == by_owner_.end()) return;
  for (Downstream& known : found->second) {
    known.is_spared = true;
    if (std::exchange(known.is_paired, false)) has_pairing_changed_ = true;
    if (!contenders_.contains(known.ref.Key())) continue;
    for (const Owner& other : contenders_[known.ref.Key()]) {
      if (other != owner) notify_(other, kResync, nullptr);
    }
  }
}

void GeneratedObjects::NotePairing(const std::string& rule, RuleRecord& record) const {
  std::map<std::string, std::vector<Pairing::Object>> objects;  // by ApiResource::name
  for (auto item = by_owner_.lower_bound({rule, {}});
       item != by_owner_.end() && item->first.rule == rule; ++item) {
    for (const Downstream& one : item->second)
      objects[one.ref.resource->name()].push_back({one.uid, one.created, one.is_paired});
  }
  for (const auto& [name, watched] : downstreams_) {
    if (!watched.informer->is_synced()) continue;
    record.paired[name] = Pairing::Of(std::move(objects[name]));
    if (record.paired[name].before == 0) record.paired.erase(name);
  }
}

bool GeneratedObjects::WasPaired(const ObjectRef& ref, const Seen& seen) const {
  const std::string resource = ref.resource->name();
  const auto record = records_.find(seen.owner.rule);
  // The checkpoint speaks only of what was there before this leader.
  if (record == records_.end() || downstreams_.at(resource).informer->is_synced()) return false;
  const auto pairing = record->second.paired.find(resource);
  return pairing != record->second.paired.end() &&
         pairing->second.Covers(seen.uid, seen.created.seconds);
}

void GeneratedObjects::OnDownstream(const ObjectRef& ref, const Seen* before, const Seen* after) {
  if (after != nullptr && after->source != 0) ++clones_[after->source];
  if (before != nullptr && before->source != 0 && --clones_[before->source] == 0)
    clones_.erase(before->source);
  const bool is_same = before != nullptr && after != nullptr && before->uid == after->uid;
  if (is_same && before->owner == after->owner) {
    if (before->content == after->content) return;
    const std::optional<bool> is_own = env_.own_writes.Contains(ref.Key(), after->created.version);
    // During a cut-over Kyverno still synchronizes. That is no edit, so its random values stay.
    const bool is_edit = is_own == false && !(env_.paused && after->is_by_controller);
    if (is_own != true) notify_(after->owner, is_edit ? kDrifted : kResync, nullptr);
    return;
  }
  has_pairing_changed_ = true;
  if (before != nullptr && !is_same) {
    untracked_.erase(before->uid);
    forgotten_.erase(before->uid);
  }
  bool was_paired = false;
  if (before != nullptr) {
    std::vector<Downstream>& all = by_owner_[before->owner];
    std::erase_if(all, [&](const Downstream& one) {
      was_paired = was_paired || (is_same && one.uid == before->uid && one.is_paired);
      return one.uid == before->uid;
    });
    if (all.empty()) by_owner_.erase(before->owner);
    const Downstream former{ref, before->uid};
    const bool is_edit =
        is_same && env_.own_writes.Contains(ref.Key(), after->created.version) == false;
    notify_(before->owner, is_edit ? kDrifted : kResync, &former);
  }
  if (after == nullptr) {
    if (!contenders_.contains(ref.Key())) return;
    for (const Owner& owner : contenders_[ref.Key()]) notify_(owner, kResync, nullptr);
    return;
  }
  const auto contested = contested_.find(after->owner);
  const bool is_heir = contested != contested_.end() && contested->second.contains(ref.Key()) &&
                       (!is_same || before->owner.rule == after->owner.rule);
  // Anybody can write the UID of a trigger into the labels, and that trigger may never have
  // existed.
  const bool stays_paired =
      was_paired && (is_heir || before->owner.trigger_uid == after->owner.trigger_uid ||
                     env_.own_writes.Contains(ref.Key(), after->created.version) == true);
  const bool is_expected = expected_.erase(after->uid) != 0;
  for (auto [item, end] = created_.equal_range(after->owner); item != end;)
    item = item->second.uid == after->uid ? created_.erase(item) : std::next(item);
  by_owner_[after->owner].push_back(
      {.ref = ref,
       .uid = after->uid,
       .is_confirmed = is_expected,
       .is_paired = stays_paired || is_expected || WasPaired(ref, *after),
       .created = after->created.seconds});
  // Its trigger may have changed while this was not known.
  notify_(after->owner, is_heir ? kRedefined : kResync, nullptr);
}

void GeneratedObjects::Depend(const Owner& owner, const ObjectRef& source, std::uint64_t read_at) {
  Sources& sources = sources_[source.resource->name()];
  if (!sources.informer) {
    sources.resource = source.resource;
    const auto changed = [this, &sources] {
      if (!sources.informer->is_synced() || sources.known_since != 0) return;
      sources.known_since = ++clock_;
      for (const auto& [key, owners] : sources.dependents) {
        for (const Owner& one : owners) notify_(one, kResync, nullptr);
      }
    };
    sources.informer.emplace(
        env_.client.api(), env_.complaints,
        kube::WatchTarget{.path = source.resource->Path(),
                          .metadata_only = true,
                          .limit = env_.watch_limit,
                          .is_urgent = true},
        [](const doc::Value&, const bool*) { return true; }, changed);
    sources.informer->Observe([this, &sources](const Key& key, const bool*, const bool*) {
      OnSource(sources, {sources.resource, key.first, key.second});
    });
  }
  sources.dependents[{source.ns, source.name}].insert(owner);
  for (const auto& [time, key] : sources.recent) {
    if (time > read_at && (source.ns.empty() || source.ns == key.first) &&
        (source.name.empty() || source.name == key.second))
      NotifyOfSource(owner, {source.resource, key.first, key.second});
  }
  if (read_at < sources.known_since) notify_(owner, kResync, nullptr);
}

// A rule that lists its own downstreams must not draw new random values for each of its writes.
void GeneratedObjects::NotifyOfSource(const Owner& owner, const ObjectRef& source) const {
  const Seen* seen = Find(source);
  notify_(owner, seen != nullptr && seen->owner.rule == owner.rule ? kResync : kDrifted, nullptr);
}

void GeneratedObjects::OnSource(Sources& sources, const ObjectRef& ref) {
  const Key key(ref.ns, ref.name);
  constexpr std::size_t kMaxRecent = 512;
  if (!sources.informer->is_synced()) return;
  sources.recent.emplace_back(++clock_, key);
  if (sources.recent.size() > kMaxRecent) {
    sources.known_since = sources.recent.front().first;
    sources.recent.pop_front();
  }
  for (const Key& read : {key, Key(key.first, {}), Key()}) {
    const auto found = sources.dependents.find(read);
    if (found == sources.dependents.end()) continue;
    for (const Owner& owner : found->second) NotifyOfSource(owner, ref);
  }
}

void GeneratedObjects::Retain(const std::function<bool(const Owner&)>& keep) {
  constexpr unsigned kLongestExpected = 10;
  for (auto& [uid, age] : expected_) ++age;
  std::erase_if(expected_, [](const decltype(expected_)::value_type& item) {
    return item.second > kLongestExpected;
  });
  std::erase_if(created_,
                [this](const auto& item) { return !expected_.contains(item.second.uid); });
  for (auto item = contested_.begin(); item != contested_.end();) {
    const Owner owner = (item++)->first;
    if (!keep(owner)) Withdraw(owner);
  }
  for (auto& [name, sources] : sources_) {
    for (auto& [key, owners] : sources.dependents) std::erase_if(owners, std::not_fn(keep));
    std::erase_if(sources.dependents, [](const auto& item) { return item.second.empty(); });
  }
  std::erase_if(sources_, [](const auto& item) { return item.second.dependents.empty(); });
  // Their CRD is gone.
  std::erase_if(downstreams_, [](const auto& item) {
    return item.second.informer->problem_status() == 404 && item.second.informer->entries().empty();
  });
}

}  // namespace portcullis::background
