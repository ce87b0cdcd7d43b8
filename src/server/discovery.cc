// Polls API discovery to find which policy kinds, and which other resources that the server
// watches, the cluster serves, and in which versions.

#include "server/discovery.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "engine/policy_set.h"
#include "net/backoff.h"

namespace portcullis::server {

std::vector<lookup::ClusterResource> WantedResources(const kube::ApiDiscovery& discovery,
                                                     bool native) {
  std::vector<lookup::ClusterResource> out = {
      {"v1", "Namespace", "/api/v1/namespaces", /*required=*/true, /*is_data=*/true}};
  const engine::PolicySetBuilder families;
  const auto is_wanted = [&](std::string_view group, const std::string& api_version,
                             std::string_view kind) {
    if (group == "rbac.authorization.k8s.io") return true;
    if (group == "apiextensions.k8s.io") return kind == "CustomResourceDefinition";
    if (group == "admissionregistration.k8s.io" && !native) return false;
    return families.Handles(api_version, kind);
  };
  std::set<std::pair<std::string_view, std::string_view>> seen;  // groups and kinds
  for (const kube::DiscoveredResource& one : discovery.resources()) {
    if (one.group.empty() || one.kind.empty()) continue;
    const std::string api_version = one.group + "/" + one.version;
    if (!is_wanted(one.group, api_version, one.kind) || !seen.emplace(one.group, one.kind).second)
      continue;
    out.push_back({api_version, one.kind, one.Path(),
                   // Policies take effect even if GlobalContextEntries cannot be listed, because
                   // the entries only hold data that some policies read.
                   families.Handles(api_version, one.kind) && one.kind != "GlobalContextEntry",
                   /*is_data=*/one.group == "rbac.authorization.k8s.io"});
  }
  return out;
}

std::string QualifiedName(const lookup::ClusterResource& resource) {
  return resource.path.substr(resource.path.rfind('/') + 1)
      .append(".")
      .append(schema::ParseApiVersion(resource.api_version).group);
}

Discovery::Discovery(kube::ApiClient& client, telemetry::Complaints& complaints, bool native,
                     std::function<void()> found)
    : client_(client),
      complaints_(complaints),
      native_(native),
      found_(std::move(found)),
      timer_(client.loop(), [this] { Send(); }) {
  Send();
}

void Discovery::Refresh(std::uint64_t epoch) {
  wanted_epoch_ = epoch;
  if (timer_.is_running() && failures_ == 0) timer_.Start(0);
}

void Discovery::Hurry() {
  if (timer_.is_running() && failures_ == 0) timer_.StartWithin(net::Jitter(300));
}

void Discovery::Send() {
  constexpr std::uint64_t kPeriodMilliseconds = 30'000;
  const auto on_answer = [this, epoch = wanted_epoch_](const kube::ApiAnswer& answer) {
    if (!answer.ok() || answer.object.StringAt("kind") != "APIGroupDiscoveryList") {
      complaints_.Tell("discovery",
                       answer.ok() ? "Kubernetes 1.27 or later is needed" : answer.problem);
      return timer_.Start(std::max(net::Backoff(failures_++), answer.retry_after));
    }
    complaints_.Tell("discovery", "");
    failures_ = 0;
    epoch_ = epoch;
    const kube::ApiDiscovery discovery(answer.object);
    resources_.clear();
    for (const lookup::ClusterResource& resource : WantedResources(discovery, native_))
      resources_[QualifiedName(resource)] = resource;
    served_ = ServedKindsOf(discovery, served_);
    timer_.Start(epoch_ == wanted_epoch_ ? net::Jitter(kPeriodMilliseconds) : 0);
    found_();
  };
  call_ = client_.Send({.target = "/apis",
                        .accept = kube::kDiscoveryForm,
                        .new_connection = failures_ != 0 || epoch_ != wanted_epoch_},
                       on_answer);
}

}  // namespace portcullis::server
