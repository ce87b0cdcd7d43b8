#ifndef PORTCULLIS_SERVER_DISCOVERY_H_
#define PORTCULLIS_SERVER_DISCOVERY_H_

// Finds the policy kinds that the API server serves, and their versions. Thread of the loop only.

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "kube/api_client.h"
#include "kube/discovery.h"
#include "lookup/look_ups.h"
#include "server/served_kinds.h"
#include "telemetry/complaints.h"

namespace portcullis::server {

// What to watch, each kind in the best version that can be loaded. Pure function.
std::vector<lookup::ClusterResource> WantedResources(const kube::ApiDiscovery& discovery,
                                                     bool native);

// "clusterpolicies.kyverno.io": the same for all versions, and the name of the CRD.
std::string QualifiedName(const lookup::ClusterResource& resource);

class Discovery {
 public:
  // `client` and `complaints` are borrowed. `found` runs after each successful call.
  Discovery(kube::ApiClient& client, telemetry::Complaints& complaints, bool native,
            std::function<void()> found);
  ~Discovery() { client_.Cancel(call_); }
  Discovery(const Discovery&) = delete;
  Discovery& operator=(const Discovery&) = delete;

  // By QualifiedName; empty before the first success.
  const std::map<std::string, lookup::ClusterResource>& resources() const { return resources_; }
  const ServedKinds& served() const { return served_; }
  // As kube::Reflector::Relist.
  void Refresh(std::uint64_t epoch);
  std::uint64_t epoch() const { return epoch_; }
  // The result is expected to change soon.
  void Hurry();

 private:
  void Send();

  kube::ApiClient& client_;
  telemetry::Complaints& complaints_;
  const bool native_;
  const std::function<void()> found_;
  net::Timer timer_;  // runs between calls
  kube::ApiClient::CallId call_ = 0;
  unsigned failures_ = 0;
  std::uint64_t wanted_epoch_ = 0;
  std::uint64_t epoch_ = 0;
  std::map<std::string, lookup::ClusterResource> resources_;
  ServedKinds served_;
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_DISCOVERY_H_
