#ifndef PORTCULLIS_SERVER_SERVER_VERSION_H_
#define PORTCULLIS_SERVER_SERVER_VERSION_H_

// Asks the API server for its version, and makes that the Kubernetes version that this process
// targets. Nothing blocks on the answer. Use this class only on the event loop's thread.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "kube/api_client.h"
#include "schema/version_table.h"
#include "telemetry/complaints.h"

namespace portcullis::server {

class ServerVersion {
 public:
  // `client` and `log` must outlive this object. `answered` is called when the target version has
  // been set.
  ServerVersion(kube::ApiClient& client, telemetry::Log& log, std::function<void()> answered = {})
      : client_(client), log_(log), on_answer_(std::move(answered)) {}
  ~ServerVersion() { client_.Cancel(call_); }
  ServerVersion(const ServerVersion&) = delete;
  ServerVersion& operator=(const ServerVersion&) = delete;

  // Requests the version, unless it is already known for this `epoch`. An upgrade of the API server
  // begins a new epoch.
  void Ask(std::uint64_t epoch) {
    if (answered_ == epoch) return;
    client_.Cancel(call_);
    call_ = client_.Send({.target = "/version"}, [this, epoch](const kube::ApiAnswer& answer) {
      if (!answer.ok()) return;
      answered_ = epoch;
      const std::string doubt = schema::TargetServer(answer.object, /*limits_policies=*/false);
      if (!doubt.empty()) log_.Write(telemetry::Level::kWarning, doubt, {});
      if (on_answer_) on_answer_();
    });
  }

 private:
  kube::ApiClient& client_;
  telemetry::Log& log_;
  const std::function<void()> on_answer_;
  kube::ApiClient::CallId call_ = 0;
  std::optional<std::uint64_t> answered_;
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_SERVER_VERSION_H_
