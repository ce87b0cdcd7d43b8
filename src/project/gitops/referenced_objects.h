#ifndef PORTCULLIS_PROJECT_GITOPS_REFERENCED_OBJECTS_H_
#define PORTCULLIS_PROJECT_GITOPS_REFERENCED_OBJECTS_H_

// Substitutes Flux `postBuild` variables in the objects that a HelmRelease refers to, such as a
// ConfigMap with Helm values. If a dev and a prod Kustomization deploy that ConfigMap with
// different variables, it has two forms. This class iterates over the combinations of such forms:
//
//   do {
//     Plan(objects.AsDeployed(values), objects.AsDeployed(chart_source));
//   } while (objects.NextForm());
//
// Not thread-safe.

#include <cstddef>
#include <vector>

#include "base/arena.h"
#include "input/document.h"
#include "project/gitops/flux_variables.h"

namespace portcullis::project {

class ReferencedObjects {
 public:
  // `scope` holds the variables that were substituted in the HelmRelease itself, or is null. If
  // `variables` is null, objects are returned as written. Both must outlive this instance.
  ReferencedObjects(FluxVariables* variables, const VariableScope* scope)
      : variables_(variables), release_scope_(scope), scopes_{scope} {}

  // Returns the object's form in the current combination. It lives as long as this instance.
  Substituted AsDeployed(const input::Document& object);
  // Advances to the next combination. Returns false if all combinations have been visited.
  bool NextForm();

 private:
  struct Choice {
    std::size_t chosen;
    std::size_t forms;
  };

  FluxVariables* variables_;
  const VariableScope* release_scope_;
  // The variable scopes of the current combination. Two objects that the same Kustomization deploys
  // always get that Kustomization's variables together.
  std::vector<const VariableScope*> scopes_;
  // Records which form each object takes, in the order of the calls to AsDeployed.
  std::vector<Choice> choices_;
  std::size_t next_choice_ = 0;
  base::Arena arena_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_REFERENCED_OBJECTS_H_
