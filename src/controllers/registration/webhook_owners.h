#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_WEBHOOK_OWNERS_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_WEBHOOK_OWNERS_H_

// Watches the ClusterRole and the ClusterRoleBinding that own the webhook configurations. The
// garbage collector deletes the configurations once both are gone, so they go with the release even
// if no replica and no hook runs. One of the two can be replaced without a gap in enforcement.
//
// Thread of the loop only.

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
  // `client` and `log` are borrowed. Both owners are called `name`.
  WebhookOwners(kube::ApiClient& client, telemetry::Log& log, std::string name,
                std::function<void()> changed);

  // There are none until both owners have been seen, while one cannot be read, and once both are
  // gone. A reference to an owner that no longer exists could get the webhooks deleted.
  OwnerReferences References() const;
  // Both owners have just been deleted, so this replica is probably about to be stopped. A
  // configuration that it created now would be left behind.
  bool AreBeingRemoved() const;

 private:
  struct Owner {
    std::unique_ptr<kube::Informer<std::string>> watch;  // the UID; empty while it is being deleted
    std::string last_uid;
    bool exists = false;
  };

  void OnChanged();

  kube::ApiClient& client_;
  const std::string name_;
  const std::function<void()> changed_;
  // The webhooks work without owners, so these do not count as problems of the registration.
  telemetry::Troubles troubles_;
  telemetry::Complaints complaints_;
  std::array<Owner, 2> owners_;
  std::optional<std::uint64_t> gone_since_;  // by the clock of the loop
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_WEBHOOK_OWNERS_H_
