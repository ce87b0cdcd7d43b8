#ifndef PORTCULLIS_PROJECT_GITOPS_REFERENCED_OBJECTS_H_
#define PORTCULLIS_PROJECT_GITOPS_REFERENCED_OBJECTS_H_

// The objects that one release reads, as Flux deploys them: with its variables substituted. An
// object that several Kustomizations deploy has several forms, and the release is planned once for
// each combination of forms.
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

  // The result lives as long as this.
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
  // Those of this combination. What one Kustomization deploys is only combined with itself.
  std::vector<const VariableScope*> scopes_;
  std::vector<Choice> choices_;  // in the order in which the objects are asked for
  std::size_t next_choice_ = 0;
  base::Arena arena_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_REFERENCED_OBJECTS_H_
