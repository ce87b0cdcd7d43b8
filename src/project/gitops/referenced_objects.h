#ifndef PORTCULLIS_PROJECT_GITOPS_REFERENCED_OBJECTS_H_
#define PORTCULLIS_PROJECT_GITOPS_REFERENCED_OBJECTS_H_

// Substitutes Flux variables in the objects that a release refers to, such as a ConfigMap with Helm
// values. If a dev and a prod Kustomization both deploy that ConfigMap, it has two forms. The
// caller plans the release once for each combination of forms:
//
//   do {
//     Plan(objects.AsDeployed(values), objects.AsDeployed(chart_source));
//   } while (objects.NextForm());
//
// One thread.

#include <cstddef>
#include <vector>

#include "base/arena.h"
#include "input/document.h"
#include "project/gitops/flux_variables.h"

namespace portcullis::project {

class ReferencedObjects {
 public:
  // Both are borrowed, and may be null. `scope` is the one that the release was substituted with.
  ReferencedObjects(FluxVariables* variables, const VariableScope* scope)
      : variables_(variables), release_scope_(scope), scopes_{scope} {}

  // Returns the object's form in the current combination. It lives as long as this instance.
  Substituted AsDeployed(const input::Document& object);
  // Moves on to the next combination. False if there is none.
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
  std::vector<Choice> choices_;  // in the order in which the objects are asked for
  std::size_t next_choice_ = 0;
  base::Arena arena_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_REFERENCED_OBJECTS_H_
