#include "background/triggers/leader/generated_objects.h"

#include <algorithm>

#include "background/cluster/objects.h"
#include "background/cluster/permissions.h"
#include "background/triggers/leader/served_version.h"

namespace portcullis::background {
namespace {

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

std::size_t HashOfSource(const std::string& rule, std::string_view uid) {
  return uid.empty() ? 0 : std::hash<std::string>()(std::string(uid) + rule);
}

GeneratedObject SummaryOf(const Catalog& catalog, const ResourcePtr& resource,
                          const doc::Value& object, const GenerateRecords& records) {
  GeneratedObject out{Owner::Of(object, catalog),  std::string(MetadataField(object, "uid")),
                      ContentHash(object),         CreationOf(object).seconds,
                      IsAccess(*resource, object), IsTerminating(object)};
  out.source = HashOfSource(out.holder.rule, GenerateLabel(object, "source-uid"));
  // A copy must not block a trigger.
  if (const ObjectRef ref = ObjectRef::Of(resource, object);
      !out.holder.rule.empty() && IsPossession(ref, object) &&
      (MayBeOriginal(object) || records.NoteOf(out.uid).is_original()))
    out.possessor = TriggerKeyOf(catalog, ref, object);
  return out;
}

}  // namespace

GeneratedObjects::GeneratedObjects(Environment& env, GenerateRecords& records, Callbacks callbacks)
    : env_(env),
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
              for (const ResourcePtr& resource : *found) Watch(resource, /*has_old_objects=*/true);
              has_searched_ = true;
              callbacks_.synced();
            });
}

void GeneratedObjects::Watch(const ResourcePtr& resource, bool has_old_objects) {
  if (!resource->is_stored) return;
  Watched& watched = watched_[resource->name()];
  watched.has_old_objects = watched.has_old_objects || has_old_objects;
  if (watched.informer) return;
  watched.resource = resource;
  watched.informer.emplace(
      env_.client.api(), env_.complaints,
      kube::WatchTarget{.path = resource->Path(),
                        .page_size = 100,
                        .label_selector = std::string(kPolicyNameLabel),
                        .limit = env_.watch_limit,
                        .is_urgent = true},
      [this, &watched](const doc::Value& object, const GeneratedObject*) {
        return SummaryOf(*env_.view->catalog, watched.resource, object, records_);
      },
      [this, &watched, was_synced = false]() mutable {
        if (!std::exchange(was_synced, watched.informer->is_synced())) callbacks_.synced();
      });
  watched.informer->Observe(std::bind_front(&GeneratedObjects::OnEvent, this, std::cref(watched)));
}

void GeneratedObjects::OnEvent(const Watched& watched, const Informer::Key& key,
                               const GeneratedObject* before, const GeneratedObject* after) {
  const ObjectRef ref{watched.resource, key.first, key.second};
  if (before != nullptr) {
    if (const auto uid = uids_.find(before->uid); uid != uids_.end()) uids_.erase(uid);
    if (--clones_[before->source] == 0) clones_.erase(before->source);
    records_.RemovePossession(before->possessor, before->uid);
    if (const auto held = by_holder_.find(before->holder); held != by_holder_.end()) {
      std::erase(held->second, std::pair(&watched, key));
      if (held->second.empty()) by_holder_.erase(held);
    }
  }
  if (after != nullptr) {
    uids_.insert(after->uid);
    ++clones_[after->source];
    if (!after->possessor.empty())
      records_.AddPossession(after->possessor, {after->uid, after->holder.trigger_uid, ref});
    if (!after->holder.rule.empty()) by_holder_[after->holder].emplace_back(&watched, key);
  }
  callbacks_.changed(ref, before, after);
}

void GeneratedObjects::FollowVersions() {
  for (auto& [name, watched] : watched_)
    FollowServedVersion(*env_.client.resources(), watched.resource, *watched.informer);
}

bool GeneratedObjects::is_synced() const {
  return has_searched_ && std::ranges::all_of(watched_, [](const auto& item) {
           return item.second.informer->is_synced() || !item.second.informer->problem().empty();
         });
}

bool GeneratedObjects::Watched::is_complete() const {
  return informer->is_synced() || informer->problem_status() == 403 ||
         informer->problem_status() == 404;
}

bool GeneratedObjects::is_complete() const {
  return has_searched_ &&
         std::ranges::all_of(watched_, [](const auto& item) { return item.second.is_complete(); });
}

bool GeneratedObjects::has_listed_all() const {
  return has_searched_ && std::ranges::all_of(watched_, [](const auto& item) {
           return item.second.informer->is_synced() ||
                  item.second.informer->problem_status() == 404;
         });
}

bool GeneratedObjects::KnowsKindsOfRules() const {
  return has_searched_ && std::ranges::all_of(watched_, [this](const auto& item) {
           const ApiResource& resource = *item.second.resource;
           const auto generates_it = [&](const TriggerRule& rule) {
             return rule.CanGenerate(resource.group, resource.kind);
           };
           return item.second.is_complete() || !item.second.has_old_objects ||
                  std::ranges::none_of(env_.view->catalog->rules(), generates_it);
         });
}

bool GeneratedObjects::IsCurrent(const std::string& resource) const {
  const auto found = watched_.find(resource);
  return found != watched_.end() && found->second.informer->is_synced() &&
         found->second.informer->problem().empty();
}

std::string GeneratedObjects::ProblemOf(const std::string& resource) const {
  const auto found = watched_.find(resource);
  if (found == watched_.end()) return {};
  const Informer& informer = *found->second.informer;
  return informer.is_synced() || informer.problem().empty()
             ? ""
             : "cannot list " + resource + ": " + informer.problem();
}

const GeneratedObject* GeneratedObjects::Find(const ObjectRef& ref) const {
  const auto watched = watched_.find(ref.resource->name());
  if (watched == watched_.end()) return nullptr;
  const auto& entries = watched->second.informer->entries();
  const auto found = entries.find({ref.ns, ref.name});
  return found == entries.end() ? nullptr : &found->second.stored;
}

bool GeneratedObjects::IsSource(const GeneratedObject& object) const {
  return object.source != 0 && clones_.contains(HashOfSource(object.holder.rule, object.uid));
}

std::vector<ObjectRef> GeneratedObjects::HeldBy(const Owner& holder) const {
  std::vector<ObjectRef> out;
  for (auto one = by_holder_.lower_bound(holder);
       one != by_holder_.end() && one->first.rule == holder.rule &&
       (holder.trigger_uid.empty() || one->first == holder);
       ++one) {
    for (const auto& [watched, key] : one->second)
      out.push_back({watched->resource, key.first, key.second});
  }
  return out;
}

bool GeneratedObjects::HoldsAny(const Owner& holder) const {
  const auto first = by_holder_.lower_bound(holder);
  return first != by_holder_.end() && first->first.rule == holder.rule &&
         (holder.trigger_uid.empty() || first->first == holder);
}

std::vector<std::string> GeneratedObjects::Rules() const {
  std::vector<std::string> out;
  for (auto one = by_holder_.begin(); one != by_holder_.end();
       one = by_holder_.lower_bound({one->first.rule + '\0', {}}))
    out.push_back(one->first.rule);
  return out;
}

}  // namespace portcullis::background
