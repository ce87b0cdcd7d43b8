#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_OWN_WEBHOOKS_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_OWN_WEBHOOKS_H_

// The webhook configurations that a server registers for itself: what must be written for the API
// server to have just those that its policies need.
//
// Both kinds have the name of the Service. An object is ours when it has the label of all our
// objects and belongs to this Service, as its annotation `portcullis/service` says, or without one
// the address that it asks. Nothing else is ever changed or deleted. Pure functions.

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"

#include "webhooks/generate.h"

namespace portcullis::controllers {

struct WebhookKind {
  std::string_view kind;
  std::string_view folder;  // where the API has them
};
inline constexpr WebhookKind kWebhookKinds[] = {
    {"MutatingWebhookConfiguration",
     "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations"},
    {"ValidatingWebhookConfiguration",
     "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"},
};

// In these functions, `service` is NAMESPACE/NAME.
bool CallsService(const doc::Value& webhook, std::string_view service);
bool IsOurs(const doc::Value& object, std::string_view service);

// The PEM texts that the webhooks of `found` (JSON) trust; none if it is empty or not ours.
std::set<std::string> BundlesIn(const std::string& found, std::string_view service);

// Objects of the group rbac.authorization.k8s.io that own the configurations.
struct OwnerReferences {
  struct Owner {
    std::string kind;
    std::string name;
    std::string uid;

    bool operator==(const Owner&) const = default;
  };
  std::vector<Owner> owners;
  // If not, only a new configuration gets them. The garbage collector removes references to missing
  // owners, and would have to do that again after each write.
  bool all_exist = false;

  bool operator==(const OwnerReferences&) const = default;
};

struct WebhookChange {
  enum class Deed : std::uint8_t {
    kNone,  // all is as it should be
    kCreate,
    kReplace,
    kDelete,
    kForeign,  // an object of somebody else is in the way
  };
  Deed deed = Deed::kNone;
  std::string body;  // to be written; also with kNone, if a configuration is wanted

  std::string_view Method() const {
    return deed == Deed::kCreate ? "POST" : deed == Deed::kDelete ? "DELETE" : "PUT";
  }
};

// What brings the API server from `found` to `wanted`; both are JSON, and empty for nothing. An API
// server adds defaults, and others add annotations: neither is a difference. `authorities`, PEM,
// are whom the API server is to trust; empty: somebody else fills that in, and it stays as found.
WebhookChange ChangeOf(const std::string& wanted, const std::string& found,
                       std::string_view service, std::string_view authorities,
                       const OwnerReferences& owners = {});

// A text that changes with those fields of `found` that ChangeOf compares with `wanted`.
std::string ManagedFields(const std::string& found, const std::string& wanted);

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_OWN_WEBHOOKS_H_
