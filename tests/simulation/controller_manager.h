#ifndef PORTCULLIS_TESTS_SIMULATION_CONTROLLER_MANAGER_H_
#define PORTCULLIS_TESTS_SIMULATION_CONTROLLER_MANAGER_H_

// Imitates the parts of kube-controller-manager that our controllers meet: the garbage collector,
// the namespace controller, and the Deployment controller's revision annotation.

#include <map>
#include <set>
#include <string>

#include "api_server.h"

namespace portcullis::simulation {

class ControllerManager {
 public:
  explicit ControllerManager(ApiServer& server) : server_(server) {}
  // Runs one round of each controller. It blocks if ApiServer::admit does.
  void Reconcile();

 private:
  void Patch(const doc::Value& object, const std::string& subresource, const doc::Value& metadata);
  void EmptyNamespace(const doc::Value& space);
  void OrphanDependentsOf(const doc::Value& owner);

  ApiServer& server_;
  std::map<std::string, doc::Value> templates_;  // that were rolled out, by the Deployment's UID
  std::set<std::string> orphaned_;  // the UIDs of the owners whose dependents have been released
};

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_CONTROLLER_MANAGER_H_
