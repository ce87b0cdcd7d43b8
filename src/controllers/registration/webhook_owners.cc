#include "controllers/registration/webhook_owners.h"

#include <uv.h>

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <utility>

namespace portcullis::controllers {
namespace {

constexpr std::string_view kOwnerKinds[] = {"ClusterRole", "ClusterRoleBinding"};
constexpr std::string_view kOwnerResources[] = {"clusterroles", "clusterrolebindings"};
// If a replica still runs this many milliseconds after both owners were deleted, it is not being
// uninstalled.
constexpr std::uint64_t kLongestUninstallMilliseconds = 60'000;

std::string UidUnlessDeleting(const doc::Value& object, const std::string* /*previous*/) {
  return std::string(kube::MetadataField(object, "deletionTimestamp").empty()
                         ? kube::MetadataField(object, "uid")
                         : std::string_view());
}

}  // namespace

WebhookOwners::WebhookOwners(kube::ApiClient& client, telemetry::Log& log, std::string name,
                             std::function<void()> changed)
    : client_(client),
      name_(std::move(name)),
      changed_(std::move(changed)),
      complaints_(log, troubles_,
                  "cannot read an owner of the webhooks, so they may outlive the release",
                  "an owner of the webhooks can be read again") {
  for (std::size_t i = 0; i < owners_.size(); ++i) {
    owners_[i].watch = std::make_unique<kube::Informer<std::string>>(
        client, complaints_,
        kube::WatchTarget{
            kube::CollectionPath("rbac.authorization.k8s.io", "v1", kOwnerResources[i]), name_},
        UidUnlessDeleting, [this] { OnChanged(); });
  }
}

void WebhookOwners::OnChanged() {
  for (Owner& owner : owners_) {
    const auto found = owner.watch->entries().find({"", name_});
    owner.exists = found != owner.watch->entries().end() && !found->second.stored.empty();
    if (owner.exists) owner.last_uid = found->second.stored;
  }
  const bool are_gone = std::ranges::all_of(
      owners_, [](const Owner& owner) { return !owner.exists && !owner.last_uid.empty(); });
  if (!are_gone) gone_since_.reset();
  if (are_gone && !gone_since_) gone_since_ = uv_now(client_.loop());
  changed_();
}

OwnerReferences WebhookOwners::References() const {
  if (gone_since_) return {};
  OwnerReferences out;
  for (std::size_t i = 0; i < owners_.size(); ++i) {
    if (owners_[i].last_uid.empty() || !owners_[i].watch->problem().empty()) return {};
    out.owners.push_back({std::string(kOwnerKinds[i]), name_, owners_[i].last_uid});
  }
  out.all_exist = std::ranges::all_of(owners_, &Owner::exists);
  return out;
}

bool WebhookOwners::AreBeingRemoved() const {
  return gone_since_ && uv_now(client_.loop()) - *gone_since_ < kLongestUninstallMilliseconds;
}

}  // namespace portcullis::controllers
