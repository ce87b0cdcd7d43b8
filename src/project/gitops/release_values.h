#ifndef PORTCULLIS_PROJECT_GITOPS_RELEASE_VALUES_H_
#define PORTCULLIS_PROJECT_GITOPS_RELEASE_VALUES_H_

// Collects the settings and Helm values of a Flux or Argo CD release that cannot be rendered. A
// baseline stores their digest, so its entry for the release stops matching when they change. One
// thread.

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

  // YAML texts: the fields of the release that decide what it deploys, apart from the version of
  // its chart; the URL of that chart; and the ConfigMaps, files, components and variables that it
  // takes values from. Nothing in them comes from a Secret.
  std::vector<std::string> texts;
  // What the first Portcullis release with baseline format 3 collected instead of `texts`.
  std::vector<std::string> former;
  // The contents of further files that may hold values, such as those that match a templated name.
  std::optional<std::vector<std::string>> possible;
  std::set<std::string> files;  // of its values and parameters; absolute
};

ReleaseValues ValuesOf(const input::Document& release, GitOpsIndex& index,
                       FluxVariables& variables);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_RELEASE_VALUES_H_
