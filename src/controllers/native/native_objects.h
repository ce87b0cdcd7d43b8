#ifndef PORTCULLIS_CONTROLLERS_NATIVE_NATIVE_OBJECTS_H_
#define PORTCULLIS_CONTROLLERS_NATIVE_NATIVE_OBJECTS_H_

// Watches the generated native policies and bindings, in the API versions that the cluster serves.
// Use these classes only on the event loop's thread.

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
  // The owning policy, in the form of ClusterObject::place. It is empty if the object was not
  // generated.
  std::string owner;
  std::string fingerprint;  // the result of NativeFingerprint()
  std::uint64_t since = 0;  // when `fingerprint` last changed, on the event loop's clock
};

// Returns the owner's UID and the spec without default values, as one text. The text is the same
// for a desired object and for the form in which the API server stores it.
std::string NativeFingerprint(const doc::Value& object);

class NativeObjects {
 public:
  using Cache = kube::Informer<NativeObject>;

  // `client` and `log` must outlive this object.
  NativeObjects(kube::ApiClient& client, telemetry::Log& log, std::function<void()> changed);

  // Returns true once the first list request for each kind has succeeded or failed.
  bool is_decided() const;
  bool empty() const;
  // Returns the cache of the policies (`part` 0) or of the bindings (`part` 1), or null if the
  // cluster does not serve that kind.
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
