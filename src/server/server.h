#ifndef PORTCULLIS_SERVER_SERVER_H_
#define PORTCULLIS_SERVER_SERVER_H_

// The admission webhook as a process (docs/server.md): listens, hands connections to its loops,
// watches policies and certificate, and stops in the order in which no request is lost.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/error.h"
#include "controllers/selection.h"
#include "registry/options.h"
#include "telemetry/log.h"
#include "webhooks/generate.h"
#include "webhooks/request_filter.h"

namespace portcullis::server {

struct ServerOptions {
  std::vector<std::string> policies;  // files and folders
  // Where else policies come from: the cluster of a kubeconfig, or that of this Pod.
  std::string kubeconfig;
  std::string context;  // of that file; empty: the current one
  bool in_cluster = false;
  std::vector<std::string> look_ups;  // what policies may look up there (look_ups.h)
  registry::Options registry;
  bool cached_look_ups = false;    // from watches instead of from the API server
  bool secret_parameters = false;  // --secret-parameters
  bool kyverno_compat = false;     // follow Kyverno's ConfigMap
  bool stops_predicting = false;   // --predict-kyverno=false
  std::string kyverno_config_namespace = "kyverno";
  std::string kyverno_config_name = "kyverno";
  std::string kyverno_namespace = "kyverno";  // its Leases pause the controllers
  webhooks::RequestFilter filter;
  controllers::Selection controllers;
  controllers::Tuning tuning;
  std::size_t memory_limit = 0;  // bytes; 0: that of the cgroup
  bool native = false;  // also the cluster's native policies, which its API server evaluates itself
  // The Service of this server, for which it registers webhooks in that cluster. Without a
  // certificate_file it then also makes the certificate that the replicas of the Service share.
  std::optional<webhooks::WebhookTarget> service;
  std::chrono::seconds certificate_life{std::chrono::hours(24 * 365)};
  std::optional<std::chrono::seconds> key_rotation;  // see controllers::PathKeeper
  // PEM: whom API servers are to trust when there is a certificate_file. Empty: `ca.crt` beside it.
  std::string authority_file;
  std::string webhook_owner;  // the name of a ClusterRole and its binding; empty: none
  std::vector<std::string> exception_namespaces;  // whose PolicyExceptions count; `*` for all
  bool self_service_exceptions = false;
  bool ignore_failures = false;         // Kyverno's policies, as if their failurePolicy were Ignore
  bool observe = false;                 // admit everything unchanged, and write no status
  std::string listen = "0.0.0.0:9443";  // or `[::]:9443`
  // PEM files. Without them the server makes a certificate of its own, for trying it out.
  std::string certificate_file;
  std::string key_file;
  std::string own_certificate_file;  // where to write that certificate, for clients
  // PEM. If it is set, only a client with a certificate from these CAs may post reviews.
  std::string client_authority_file;
  std::string client_name;  // the common name of that certificate
  std::size_t threads = 0;  // 0: one for each processor that the process may use
  std::size_t max_body = std::size_t{20} << 20;
  std::size_t max_connections = 10'000;
  std::chrono::milliseconds client_timeout{10'000};
  std::chrono::milliseconds max_wait{20};
  std::chrono::milliseconds shutdown_delay{5'000};
  telemetry::LogFormat log_format = telemetry::LogFormat::kJson;
};

// Serves until SIGTERM or SIGINT, and then returns. Error: it could not start. Call it once, from
// the main thread.
base::Result<void> Serve(const ServerOptions& options);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_SERVER_H_
