#ifndef PORTCULLIS_SERVER_DISCOVERY_H_
#define PORTCULLIS_SERVER_DISCOVERY_H_

// Finds out which policy kinds the API server serves, and in which versions. Use the Discovery
// class only on the event loop's thread.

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

// Returns the resources to watch, each in the most preferred version that can be loaded. The
// function has no side effects.
std::vector<lookup::ClusterResource> WantedResources(const kube::ApiDiscovery& discovery,
                                                     bool native);

// Returns a name such as "clusterpolicies.kyverno.io". It is the same for all versions of the
// resource, and is also the name of its CRD.
std::string QualifiedName(const lookup::ClusterResource& resource);

class Discovery {
 public:
  // `client` and `complaints` must outlive this object. `found` is called after each successful
  // discovery request.
  Discovery(kube::ApiClient& client, telemetry::Complaints& complaints, bool native,
            std::function<void()> found);
  ~Discovery() { client_.Cancel(call_); }
  Discovery(const Discovery&) = delete;
  Discovery& operator=(const Discovery&) = delete;

  // Returns the resources to watch, by QualifiedName(). The map is empty until discovery first
  // succeeds.
  const std::map<std::string, lookup::ClusterResource>& resources() const { return resources_; }
  const ServedKinds& served() const { return served_; }
  // Repeats the discovery. Once epoch() has reached `epoch`, the result includes everything from
  // before this call.
  void Refresh(std::uint64_t epoch);
  std::uint64_t epoch() const { return epoch_; }
  // Repeats the discovery shortly. Call this when its result is expected to change.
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
