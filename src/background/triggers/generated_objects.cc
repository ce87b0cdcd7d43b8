#include "background/triggers/generated_objects.h"

#include <algorithm>
#include <cstddef>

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

}  // namespace

GeneratedObjects::GeneratedObjects(Environment& env, Notify notify, std::function<void()> synced)
    : env_(env),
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
    return Seen{Owner::Of(object, *env_.view->catalog), std::string(MetadataField(object, "uid")),
                ContentHash(object), CreationOf(object).version};
  };
  watched.informer.emplace(env_.client.api(), env_.complaints,
                           kube::WatchTarget{.path = resource->Path(),
                                             .page_size = 100,
                                             .label_selector = std::string(kPolicyNameLabel)},
                           store, [this, &watched, was_synced = false]() mutable {
                             if (!std::exchange(was_synced, watched.informer->is_synced()))
                               synced_();
                           });
  watched.informer->Observe(
      [this, resource](const Key& key, const Seen* before, const Seen* after) {
        OnDownstream({resource, key.first, key.second}, before, after);
      });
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

std::vector<Downstream> GeneratedObjects::Of(const Owner& owner) const {
  const auto found = by_owner_.find(owner);
  return found == by_owner_.end() ? std::vector<Downstream>() : found->second;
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
    if (!by_owner_.contains(owner)) continue;
    for (Downstream& known : by_owner_[owner]) known.is_confirmed |= known.uid == object.uid;
  }
  if (outcome.error && IsTransient(*outcome.error)) return;
  const std::set<std::string> before = Withdraw(owner);
  for (const ObjectRef& object : outcome.contested) {
    contenders_[object.Key()].insert(owner);
    contested_[owner].insert(object.Key());
    // It may have been deleted since it was read.
    if (!before.contains(object.Key()) && Find(object) == nullptr) notify_(owner, kResync, nullptr);
  }
}

std::string GeneratedObjects::HeirOf(const Owner& owner, const ObjectRef& object) const {
  const auto found = contenders_.find(object.Key());
  if (found == contenders_.end()) return {};
  for (const Owner& other : found->second) {
    if (other.rule == owner.rule && other != owner) return other.trigger_uid;
  }
  return {};
}

std::set<std::string> GeneratedObjects::Confirmed(const std::string& rule) const {
  std::set<std::string> out;
  for (const std::string& trigger : TriggersOf(rule)) {
    for (const Downstream& object : Of({rule, trigger})) {
      if (object.is_confirmed) out.insert(object.uid);
    }
  }
  return out;
}

void GeneratedObjects::OnDownstream(const ObjectRef& ref, const Seen* before, const Seen* after) {
  if (before != nullptr && after != nullptr && before->owner == after->owner &&
      before->uid == after->uid) {
    if (before->content == after->content) return;
    const std::optional<bool> is_own = env_.own_writes.Contains(ref.Key(), after->version);
    if (is_own != true) notify_(after->owner, is_own ? kDrifted : kResync, nullptr);
    return;
  }
  if (before != nullptr) {
    std::vector<Downstream>& all = by_owner_[before->owner];
    std::erase_if(all, [&](const Downstream& one) { return one.uid == before->uid; });
    if (all.empty()) by_owner_.erase(before->owner);
    const Downstream former{ref, before->uid};
    const bool is_edit = after != nullptr && after->uid == before->uid &&
                         env_.own_writes.Contains(ref.Key(), after->version) == false;
    notify_(before->owner, is_edit ? kDrifted : kResync, &former);
  }
  if (after == nullptr) {
    if (!contenders_.contains(ref.Key())) return;
    for (const Owner& owner : contenders_[ref.Key()]) notify_(owner, kResync, nullptr);
    return;
  }
  by_owner_[after->owner].push_back({ref, after->uid});
  // Its trigger may have changed while this was not known.
  const auto contested = contested_.find(after->owner);
  const bool is_heir = contested != contested_.end() && contested->second.contains(ref.Key());
  notify_(after->owner, is_heir ? kRedefined : kResync, nullptr);
}

void GeneratedObjects::Depend(const Owner& owner, const ObjectRef& source, std::uint64_t read_at) {
  Sources& sources = sources_[source.resource->name()];
  if (!sources.informer) {
    const auto changed = [this, &sources] {
      if (!sources.informer->is_synced() || sources.known_since != 0) return;
      sources.known_since = ++clock_;
      for (const auto& [key, owners] : sources.dependents) {
        for (const Owner& one : owners) notify_(one, kResync, nullptr);
      }
    };
    sources.informer.emplace(
        env_.client.api(), env_.complaints,
        kube::WatchTarget{.path = source.resource->Path(), .metadata_only = true},
        [](const doc::Value&, const bool*) { return true; }, changed);
    sources.informer->Observe(
        [this, &sources, resource = source.resource](const Key& key, const bool*, const bool*) {
          OnSource(sources, {resource, key.first, key.second});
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
