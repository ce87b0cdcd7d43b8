#ifndef PORTCULLIS_CONTROLLERS_LOADED_STATE_H_
#define PORTCULLIS_CONTROLLERS_LOADED_STATE_H_

// Describes the policies that a replica has loaded, for use by the controllers. A LoadedState never
// changes once it has been shared.

#include <array>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace portcullis::controllers {

// A policy, an exception, a binding or a CRD that was read from the cluster. When the object
// changes in the cluster, a new instance replaces this one.
struct ClusterObject {
  // Messages show this text, such as "Policy shop/no-latest", instead of a file name.
  std::string place;
  std::string path;  // the object's URL path on the API server
  std::string text;  // JSON, without status and resourceVersion
  // For a CRD, this holds the compressed CRD with its schemas, which `text` leaves out.
  std::string packed = {};

  bool operator==(const ClusterObject&) const = default;
};

// The native admission policy that is generated from a Kyverno policy. All fields are empty if the
// Kyverno policy does not ask for one.
struct NativeForm {
  std::array<std::string, 2> objects;  // the policy and its binding, as JSON
  std::string problem;                 // why no native policy could be generated
  std::string revision;                // the revision of the webhook that it replaces
  // True if the Kyverno policy's webhook is still needed for Pod controllers.
  bool is_partial = false;
  // NativeController sets this once the API server enforces the native policy.
  bool is_enforced = false;

  bool operator==(const NativeForm&) const = default;
};

class PartialPlanner;

struct LoadedState {
  struct Policy {
    std::shared_ptr<const ClusterObject> object;
    std::string error;  // why the policy is not enforced as written
    NativeForm native = {};
    std::string unreachable = {};  // why no request reaches the policy
    // Registration sets these two fields. `unregistered` says why the API server lacks the policy's
    // webhooks, and `weakened` says how the registered webhooks are weaker than the policy asks
    // for.
    std::string unregistered = {};
    std::string weakened = {};
    // Says why the API server does not call the policy's webhooks. Registration sets this from its
    // WebhookProbe.
    std::string not_called = {};
    bool operator==(const Policy&) const = default;
  };

  std::vector<std::string> webhooks;  // The webhook configurations that the policies need, as JSON.
  std::map<std::string, Policy> policies;  // the cluster's policies, by URL path
  // Plans webhook configurations for a subset of the policies that `webhooks` covers.
  std::shared_ptr<const PartialPlanner> planner;

  bool operator==(const LoadedState&) const = default;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_LOADED_STATE_H_
