#ifndef PORTCULLIS_CONTROLLERS_LOADED_STATE_H_
#define PORTCULLIS_CONTROLLERS_LOADED_STATE_H_

// What controllers know of the policies that a replica has loaded. Immutable once shared.

#include <array>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace portcullis::controllers {

// A policy, an exception, a binding or a CRD of the cluster. A changed object is a new instance.
struct ClusterObject {
  std::string place;  // "Policy shop/no-latest", in the place of a file name
  std::string path;   // in the API
  std::string text;   // JSON, without status and resourceVersion
  // Of a CRD, whose `text` has no schemas: the CRD with them, compressed.
  std::string packed = {};

  bool operator==(const ClusterObject&) const = default;
};

// The native policy that a Kyverno policy asks for; all empty if it asks for none.
struct NativeForm {
  std::array<std::string, 2> objects;  // the policy and its binding, as JSON
  std::string problem;                 // why there is none
  std::string revision;                // of the webhook that it replaces
  bool is_partial = false;             // that webhook is still needed for Pod controllers
  bool is_enforced = false;            // set by NativeController

  bool operator==(const NativeForm&) const = default;
};

class PartialPlanner;

struct LoadedState {
  struct Policy {
    std::shared_ptr<const ClusterObject> object;
    std::string error;  // why it is not enforced as written
    NativeForm native = {};
    std::string unreachable = {};  // why no request reaches it
    // Set by Registration: why the API server does not have the policy's webhooks, and how it has
    // weakened those that it has.
    std::string unregistered = {};
    std::string weakened = {};
    std::string not_called = {};  // also set by Registration, from its WebhookProbe
    bool operator==(const Policy&) const = default;
  };

  std::vector<std::string> webhooks;       // the configurations that the policies need, as JSON
  std::map<std::string, Policy> policies;  // of the cluster, by path
  std::shared_ptr<const PartialPlanner> planner;  // for the policies of `webhooks`

  bool operator==(const LoadedState&) const = default;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_LOADED_STATE_H_
