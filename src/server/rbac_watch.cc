#include "server/rbac_watch.h"

#include <utility>

#include "lookup/role_look_ups.h"
#include "server/stored_objects.h"

namespace portcullis::server {

RbacWatch::RbacWatch(kube::ApiClient& client, telemetry::Complaints& complaints,
                     lookup::ClusterResource resource, std::shared_ptr<lookup::RbacIndex> index,
                     Publish publish)
    : resource_(std::move(resource)),
      index_(std::move(index)),
      publish_(std::move(publish)),
      informer_(client, complaints, {resource_.path}, std::bind_front(&RbacWatch::Store, this),
                [this] { OnChanged(); }) {
  informer_.Observe([this](const auto&, const Stored* before, const Stored* after) {
    if (before != nullptr && after != nullptr && *before == *after) return;
    changes_.push_back(
        {before == nullptr ? nullptr : before->entry, after == nullptr ? nullptr : after->entry});
  });
}

RbacWatch::Stored RbacWatch::Store(const doc::Value& object, const Stored* previous) const {
  Stored out = previous == nullptr ? Stored() : *previous;
  lookup::RbacEntry entry = lookup::RbacEntryOf(resource_.kind, object);
  if (out.entry == nullptr || *out.entry != entry)
    out.entry = std::make_shared<const lookup::RbacEntry>(std::move(entry));
  if (resource_.kind == "ClusterRole" && lookup::IsForKyvernoAdmission(object)) {
    out.object = StoreData(resource_, /*whole=*/false, /*budget=*/nullptr, object,
                           out.object == nullptr ? nullptr : &out.object);
  } else {
    out.object = nullptr;
  }
  return out;
}

void RbacWatch::OnChanged() {
  const bool has_cluster_wide_change = !changes_.empty() && resource_.kind.starts_with("Cluster");
  index_->Apply(std::exchange(changes_, {}));
  if (!has_cluster_wide_change && published_ != nullptr &&
      published_->is_synced == informer_.is_synced() && published_->problem == informer_.problem())
    return;
  const std::shared_ptr<lookup::CachedKind> kind = CachedKindOf(resource_, nullptr);
  kind->is_synced = informer_.is_synced();
  kind->problem = informer_.problem();
  kind->rbac = index_;
  for (const auto& [key, entry] : informer_.entries()) {
    if (entry.stored.object != nullptr) kind->objects.push_back(entry.stored.object);
  }
  published_ = kind;
  publish_(kind);
}

}  // namespace portcullis::server
