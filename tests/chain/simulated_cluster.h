#ifndef PORTCULLIS_TESTS_CHAIN_SIMULATED_CLUSTER_H_
#define PORTCULLIS_TESTS_CHAIN_SIMULATED_CLUSTER_H_

// The simulated API server in front of the server's own plan, routing and answers. One thread.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "input/document_stream.h"
#include "server/routing.h"
#include "webhooks/exchange.h"
#include "world/builder.h"

namespace portcullis::chain {

// A snapshot of a whole cluster, with the documents that it was made of.
struct World {
  World(const std::vector<doc::Value>& documents, world::Options options);

  base::Arena texts;
  input::DocumentStream stream;
  world::Builder builder;
  std::shared_ptr<const engine::Snapshot> snapshot;
};

struct Outcome {
  bool allowed = false;
  doc::Value object;
  std::string message;
  int mutating_calls = 0, validating_calls = 0;
  std::int64_t milliseconds = 0;
  bool is_unconverted = false;  // some policy was not evaluated
  bool lacks_second_run = false;
  std::map<std::string, int> timeouts;  // the shortest of each cluster-wide policy that was asked
};

// Whether `apply` has warned of the error with which the API server's own conditions deny.
bool IsAnnounced(const Outcome& got, const engine::Answer& wanted);

class SimulatedCluster final : private webhooks::HookServer {
 public:
  enum class Server : std::uint8_t {
    kCurrent,
    kOutdated,  // it knows no revision of the configuration
    kDown,
    kSilent,
  };

  // `objects` are the CRDs and Namespaces. `known` is borrowed.
  SimulatedCluster(const std::vector<doc::Value>& objects, const std::vector<doc::Value>& policies,
                   const webhooks::WebhookTarget& target, engine::KnownDocuments& known);

  Outcome Send(const match::AdmissionRequest& request, Server server, base::Arena& arena);

  World& served() { return *served_; }
  const server::Routing& routing() const { return *current_; }
  // Why a policy or a configuration was rejected; empty if none was.
  const std::string& problem() const { return problem_; }

 private:
  webhooks::HookReply Post(const webhooks::HookCall& call) override;

  base::Arena arena_;
  std::optional<World> served_, api_server_;
  std::optional<server::Routing> current_, outdated_;
  Server server_ = Server::kCurrent;
  Outcome outcome_;
  std::string problem_;
};

}  // namespace portcullis::chain

#endif  // PORTCULLIS_TESTS_CHAIN_SIMULATED_CLUSTER_H_
