#ifndef PORTCULLIS_SERVER_CLUSTER_LINK_H_
#define PORTCULLIS_SERVER_CLUSTER_LINK_H_

// Wires up all parts of a server that talk to the API server. They share one client on the main
// loop. Destroy it after the threads that use it have ended.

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
  // `loop`, `options` and `state` are borrowed; `state.cluster` must exist. `changed` runs when
  // watched objects have changed, `fetched` when a waiting request may go on.
  ClusterLink(uv_loop_t* loop, kube::ApiServer server, const ServerOptions& options,
              ServerState& state, std::function<void()> changed, std::function<void()> fetched);

  ClusterSource& source() { return watch_; }
  // The loader has finished a round.
  void OnLoaded();
  // Lets another replica lead. The webhook configurations stay.
  void Release() {
    if (manager_) manager_->election().Release();
  }
  bool released() { return !manager_ || manager_->election().released(); }

 private:
  void StartControllers(const ServerOptions& options, ServerState& state);
  void WatchKyverno(const ServerOptions& options, ServerState& state);
  // Null before the first load.
  std::shared_ptr<const controllers::LoadedState> Loaded() const;
  // The current generation. Tells `status_` if policies can do more or less in it than before.
  const Generation* Follow();
  void OnEntryRefreshed(const std::string& name);

  kube::ApiClient client_;
  lookup::Fetcher fetcher_;
  ClusterWatch watch_;
  telemetry::Complaints complaints_;
  const Publisher& publisher_;
  EntryPoller entries_;
  // With --register.
  std::shared_ptr<const Generation> followed_;
  lookup::OwnGrants grants_;
  std::optional<controllers::Manager> manager_;
  std::optional<controllers::StatusController> status_;
  std::optional<controllers::NativeController> native_;
  std::optional<controllers::KyvernoWatch> kyverno_;
  std::optional<controllers::Registration> registration_;
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_CLUSTER_LINK_H_
