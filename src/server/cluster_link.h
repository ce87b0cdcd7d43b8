#ifndef PORTCULLIS_SERVER_CLUSTER_LINK_H_
#define PORTCULLIS_SERVER_CLUSTER_LINK_H_

// Wires up all parts of a server that talk to the API server. They share one client on the main
// event loop. Destroy this object only after the threads that use it have ended.

#include <functional>
#include <optional>

#include "controllers/kyverno_watch.h"
#include "controllers/native/native_controller.h"
#include "controllers/registration/registration.h"
#include "lookup/fetcher.h"
#include "lookup/rbac_index.h"
#include "server/cluster.h"
#include "server/entry_poller.h"
#include "server/server.h"
#include "server/state.h"

namespace portcullis::server {

class ClusterLink {
 public:
  // `loop`, `options` and `state` must outlive this object, and `state.cluster` must be set.
  // `changed` is called when watched objects have changed. `fetched` is called when a request that
  // waits for a lookup may continue.
  ClusterLink(uv_loop_t* loop, kube::ApiServer server, const ServerOptions& options,
              ServerState& state, std::function<void()> changed, std::function<void()> fetched);

  ClusterSource& source() { return watch_; }
  // Call this each time the policy loader has finished a load.
  void OnLoaded();
  // Gives up leadership, so that another replica can lead. The webhook configurations stay
  // registered.
  void Release() {
    if (manager_) manager_->election().Release();
  }
  bool released() { return !manager_ || manager_->election().released(); }

 private:
  void StartControllers(const ServerOptions& options, ServerState& state);
  void WatchKyverno(const ServerOptions& options, ServerState& state);
  // Returns the loaded state for the controllers, or null before the first load.
  std::shared_ptr<const controllers::LoadedState> Loaded() const;
  // Returns the current generation of policies. It also notifies `status_` if the permissions, the
  // allowed lookups or the unreadable resources differ from those of the previous generation.
  const Generation* UpdateGeneration();
  void OnEntryRefreshed(const std::string& name);

  kube::ApiClient client_;
  lookup::Fetcher fetcher_;
  ClusterWatch watch_;
  telemetry::Complaints complaints_;
  const Publisher& publisher_;
  EntryPoller entries_;
  // The remaining fields are used only with --register.
  std::shared_ptr<const Generation> generation_;
  lookup::OwnGrants grants_;
  std::optional<controllers::Manager> manager_;
  std::optional<controllers::StatusController> status_;
  std::optional<controllers::NativeController> native_;
  std::optional<controllers::KyvernoWatch> kyverno_;
  std::optional<controllers::Registration> registration_;
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_CLUSTER_LINK_H_
