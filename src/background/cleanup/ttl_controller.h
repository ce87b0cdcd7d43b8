#ifndef PORTCULLIS_BACKGROUND_CLEANUP_TTL_CONTROLLER_H_
#define PORTCULLIS_BACKGROUND_CLEANUP_TTL_CONTROLLER_H_

// Deletes objects whose label cleanup.kyverno.io/ttl has expired, on the leader. It watches the
// labelled objects of every resource that it may delete. Use it only on the event loop's thread.

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "background/environment.h"
#include "kube/informer.h"

namespace portcullis::background {

class TtlController {
 public:
  explicit TtlController(Environment& env);
  // Call this when the served resources or our permissions may have changed.
  void Update() { survey_.StartWithin(2000); }
  // Call this when a pause of the controllers has ended.
  void Resume() { queue_.Resume(); }

 private:
  struct Watched {
    ResourcePtr resource;
    std::optional<kube::Informer<std::optional<std::int64_t>>> expiries;
  };

  void Survey();
  void Watch(const ResourcePtr& resource);
  void Schedule(const std::string& key, std::int64_t expiry);
  void Reconcile(const std::string& key, const controllers::WorkQueue::Done& done);

  Environment& env_;
  std::map<std::string, Watched> watched_;  // by ApiResource::name
  net::Timer survey_;
  Jobs jobs_;
  controllers::WorkQueue queue_;  // by ObjectRef::Key
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_CLEANUP_TTL_CONTROLLER_H_
