#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_PATH_KEEPER_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_PATH_KEEPER_H_

// Keeps a replica's KnownPaths up to date, and gives the leader the secret for new keys.
//
// A path that is not known may be one that this replica has missed. So the server refuses it only
// after a "round", which reads both webhook configurations and then the Lease. Callers share the
// rounds, and reads are a second apart, so a flood of wrong keys cannot overload the API server.
//
// Use it only on the event loop's thread, except where it says otherwise.

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "controllers/manager.h"
#include "controllers/registration/known_paths.h"
#include "controllers/registration/own_webhooks.h"
#include "net/event_loop.h"

namespace portcullis::controllers {

class PathKeeper {
 public:
  // `manager` must outlive the keeper. `ns` and `name` are those of the Service. Without a
  // `rotation`, the interval between secrets depends on the version of the API server.
  PathKeeper(Manager& manager, const std::string& ns, const std::string& name,
             std::optional<std::chrono::seconds> rotation);
  ~PathKeeper() { client_.Cancel(call_); }
  PathKeeper(const PathKeeper&) = delete;
  PathKeeper& operator=(const PathKeeper&) = delete;

  // Takes the stored configuration of kWebhookKinds[kind] as JSON, or an empty text for none.
  void OnStored(std::size_t kind, const std::string& configuration);
  // Returns the secret with which the leader makes keys, and creates the next one if it is due. The
  // result is empty if the system has no random numbers.
  std::string Secret();

  // Any thread may call the next three methods.
  bool IsKnown(std::string_view path) const;
  // Returns the number of a round that begins after this call.
  std::uint64_t AskForRound();
  // Returns true once IsKnown() reflects that round.
  bool HasFinished(std::uint64_t round) const;

 private:
  // Returns the value that the Lease's annotation should have, given the one that it has.
  std::string OnLease(std::string_view annotation);
  void Publish();
  void ScheduleRead();
  void Read();
  void OnRead(const kube::ApiAnswer& answer);

  kube::ApiClient& client_;
  kube::Election& election_;
  const std::string service_;  // NAMESPACE/NAME
  const std::optional<std::chrono::seconds> rotation_;
  KnownPaths known_;
  std::array<std::vector<std::string>, std::size(kWebhookKinds)> stored_;

  std::vector<std::string> objects_;  // the API paths that a round reads, in order
  std::size_t next_object_ = 0;
  kube::ApiClient::CallId call_ = 0;
  std::uint64_t next_read_at_ = 0;  // by the loop's clock
  net::Timer timer_;
  net::Wakeup wakeup_;

  mutable std::mutex mutex_;  // guards the members below
  std::shared_ptr<const KnownPaths> published_ = std::make_shared<const KnownPaths>();
  std::uint64_t wanted_round_ = 0;
  std::uint64_t begun_round_ = 0;
  std::uint64_t finished_round_ = 0;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_PATH_KEEPER_H_
