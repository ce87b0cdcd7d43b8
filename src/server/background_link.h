#ifndef PORTCULLIS_SERVER_BACKGROUND_LINK_H_
#define PORTCULLIS_SERVER_BACKGROUND_LINK_H_

// Connects the background controllers to the policies that a server loads. Create this object after
// the ClusterLink, and destroy it before the ClusterLink.

#include <functional>

#include "background/runtime.h"
#include "server/server.h"
#include "server/state.h"

namespace portcullis::server {

class BackgroundLink {
 public:
  // `loop`, `options` and `state` must outlive this object. `server` must not be shared with
  // another client. `recorded` is called on `loop` when a request that waits to be recorded may
  // continue.
  BackgroundLink(uv_loop_t* loop, kube::ApiServer server, const ServerOptions& options,
                 ServerState& state, std::function<void()> recorded);

  background::Runtime& runtime() { return runtime_; }

 private:
  net::Wakeup recorded_;
  background::Runtime runtime_;
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_BACKGROUND_LINK_H_
