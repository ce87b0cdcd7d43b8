#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_WEBHOOK_OWNERS_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_WEBHOOK_OWNERS_H_

// Watches the ClusterRole and the ClusterRoleBinding that own the webhook configurations. The
// garbage collector deletes the configurations once both owners are gone, so uninstalling removes
// them even if no replica and no Helm hook runs. Either owner can be replaced without a gap in
// enforcement.
//
// Use this class only on the event loop's thread.

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "controllers/registration/own_webhooks.h"
#include "kube/api_client.h"
#include "kube/informer.h"
#include "telemetry/complaints.h"

namespace portcullis::controllers {

class WebhookOwners {
 public:
  // `client` and `log` must outlive this object. `name` is the name of both owners.
  WebhookOwners(kube::ApiClient& client, telemetry::Log& log, std::string name,
                std::function<void()> changed);

  // Returns the owner references for the webhook configurations. The result is empty until both
  // owners have been seen, while one cannot be read, and once both are gone. A reference to an
  // owner that no longer exists could get the webhooks deleted.
  OwnerReferences References() const;
  // Returns true if both owners have just been deleted. This replica is then probably about to be
  // stopped, and a configuration that it created now would be left behind.
  bool AreBeingRemoved() const;

 private:
  struct Owner {
    // This informer stores the owner's UID, or an empty string while the owner is being deleted.
    std::unique_ptr<kube::Informer<std::string>> watch;
    std::string last_uid;
    bool exists = false;
  };

  void OnChanged();

  kube::ApiClient& client_;
  const std::string name_;
  const std::function<void()> changed_;
  // The webhooks work without owners, so errors in reading the owners are kept apart from the
  // registration's problems.
  telemetry::Troubles troubles_;
  telemetry::Complaints complaints_;
  std::array<Owner, 2> owners_;
  std::optional<std::uint64_t> gone_since_;  // on the event loop's clock
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_WEBHOOK_OWNERS_H_
