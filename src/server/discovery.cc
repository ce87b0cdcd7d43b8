#include "server/discovery.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "doc/path.h"
#include "engine/policy_set.h"
#include "net/backoff.h"

namespace portcullis::server {

using doc::Value;

std::vector<lookup::ClusterResource> WantedResources(const Value& discovery, bool native) {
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
  for (const Value& group : doc::Items(discovery, "items")) {
    const Value* metadata = group.is_map() ? group.Find("metadata") : nullptr;
    if (metadata == nullptr || !metadata->is_map()) continue;
    const std::string_view name = metadata->StringAt("name");
    // A kind may be served in several versions, the best first.
    std::set<std::string_view> seen;
    for (const Value& version : doc::Items(group, "versions")) {
      const std::string api_version =
          std::string(name) + "/" + std::string(version.StringAt("version"));
      for (const Value& resource : doc::Items(version, "resources")) {
        const Value* kind = resource.is_map() ? resource.Find("responseKind") : nullptr;
        if (kind == nullptr || !kind->is_map()) continue;
        const std::string_view kind_name = kind->StringAt("kind");
        if (!is_wanted(name, api_version, kind_name) || !seen.insert(kind_name).second) continue;
        out.push_back(
            {api_version, std::string(kind_name),
             "/apis/" + api_version + "/" + std::string(resource.StringAt("resource")),
             // Entries only hold what some policies read.
             families.Handles(api_version, kind_name) && kind_name != "GlobalContextEntry",
             /*is_data=*/name == "rbac.authorization.k8s.io"});
      }
    }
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
  constexpr std::uint64_t kPeriod = 30'000;
  const auto on_answer = [this, epoch = wanted_epoch_](const kube::ApiAnswer& answer) {
    if (!answer.ok() || answer.object.StringAt("kind") != "APIGroupDiscoveryList") {
      complaints_.Tell("discovery",
                       answer.ok() ? "Kubernetes 1.27 or later is needed" : answer.problem);
      return timer_.Start(std::max(net::Backoff(failures_++), answer.retry_after));
    }
    complaints_.Tell("discovery", "");
    failures_ = 0;
    epoch_ = epoch;
    resources_.clear();
    for (const lookup::ClusterResource& resource : WantedResources(answer.object, native_))
      resources_[QualifiedName(resource)] = resource;
    served_ = ServedKindsOf(answer.object, served_);
    timer_.Start(epoch_ == wanted_epoch_ ? net::Jitter(kPeriod) : 0);
    found_();
  };
  call_ = client_.Send({.target = "/apis",
                        .accept = kube::kDiscoveryForm,
                        .new_connection = failures_ != 0 || epoch_ != wanted_epoch_},
                       on_answer);
}

}  // namespace portcullis::server
