#ifndef PORTCULLIS_SERVER_SERVER_VERSION_H_
#define PORTCULLIS_SERVER_SERVER_VERSION_H_

// Makes the API server's version the target of this process. Nothing waits for the answer. Used on
// the loop's thread.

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
  // `client` and `log` are borrowed. `answered` runs when the target has been set.
  ServerVersion(kube::ApiClient& client, telemetry::Log& log, std::function<void()> answered = {})
      : client_(client), log_(log), on_answer_(std::move(answered)) {}
  ~ServerVersion() { client_.Cancel(call_); }
  ServerVersion(const ServerVersion&) = delete;
  ServerVersion& operator=(const ServerVersion&) = delete;

  // Asks once in each epoch, because an upgrade of the server begins a new one.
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
