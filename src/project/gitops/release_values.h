#ifndef PORTCULLIS_PROJECT_GITOPS_RELEASE_VALUES_H_
#define PORTCULLIS_PROJECT_GITOPS_RELEASE_VALUES_H_

// Collects the settings and Helm values of a release that cannot be rendered. A release is a Flux
// or Argo CD object that deploys other objects, such as a HelmRelease or an Application.
//
// Users can accept such an unchecked release in a baseline (the committed file of accepted
// findings). The baseline stores a digest of these values, so the release is reported again when
// they change. Not thread-safe.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "input/document.h"
#include "project/files/input_record.h"
#include "project/gitops/flux_variables.h"
#include "project/gitops/gitops_index.h"

namespace portcullis::project {

struct ReleaseValues {
  // Copies the texts into `reason`, from which the baseline computes the digest.
  void AddTo(UncheckedReason& reason) const {
    reason.unread = texts;
    reason.old.unread = former;
    reason.possible = possible;
  }
  void AddPossible(const std::vector<std::string>& more) {
    if (!possible) possible.emplace();
    possible->insert(possible->end(), more.begin(), more.end());
  }

  // The texts that decide what the release deploys: its own fields, its chart's URL, and the
  // ConfigMaps, files, components and variables that supply values. The chart's version and the
  // contents of Secrets are left out.
  std::vector<std::string> texts;
  // The texts that older Portcullis versions hashed instead of `texts`. They are needed to match
  // entries of baseline format 3.
  std::vector<std::string> former;
  // The contents of further files that may hold values, such as those that match a templated name.
  std::optional<std::vector<std::string>> possible;
  // The absolute paths of the files that supply values or parameters.
  std::set<std::string> files;
};

ReleaseValues ValuesOf(const input::Document& release, GitOpsIndex& index,
                       FluxVariables& variables);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_RELEASE_VALUES_H_
