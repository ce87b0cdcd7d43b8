#ifndef PORTCULLIS_CONTROLLERS_NATIVE_NATIVE_OBJECTS_H_
#define PORTCULLIS_CONTROLLERS_NATIVE_NATIVE_OBJECTS_H_

// Watches the generated native policies and bindings, in the API versions that the cluster serves.
// Thread of the loop only.

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "kube/discovery.h"
#include "kube/informer.h"

namespace portcullis::controllers {

struct NativeObject {
  std::string uid;
  std::string owner;        // as ClusterObject::place; empty if it was not generated
  std::string essence;      // NativeEssence
  std::uint64_t since = 0;  // the loop's time when it got that essence
};

// The owner and the spec without defaults: equal for a wanted object and its stored form.
std::string NativeEssence(const doc::Value& object);

class NativeObjects {
 public:
  using Cache = kube::Informer<NativeObject>;

  // `client` and `log` are borrowed.
  NativeObjects(kube::ApiClient& client, telemetry::Log& log, std::function<void()> changed);

  // Whether each kind has been listed, or has failed to be.
  bool is_decided() const;
  bool empty() const;
  // For `part` 0 the policies, for 1 the bindings. Null: the cluster does not serve them.
  Cache* Of(bool mutating, std::size_t part) {
    auto& cache = caches_[(mutating ? 2U : 0U) + part];
    return cache ? &*cache : nullptr;
  }

 private:
  void Discover();
  void Watch(const kube::ApiDiscovery& discovery);

  kube::ApiClient& client_;
  const std::function<void()> changed_;
  telemetry::Troubles troubles_;
  telemetry::Complaints complaints_;
  net::Timer timer_;
  bool has_asked_ = false;
  std::array<std::optional<Cache>, 4> caches_;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_NATIVE_NATIVE_OBJECTS_H_
