#ifndef PORTCULLIS_PROJECT_GITOPS_RELEASE_VALUES_H_
#define PORTCULLIS_PROJECT_GITOPS_RELEASE_VALUES_H_

// All that a repository says about what a release deploys, for a release that cannot be rendered. A
// baseline keeps a digest of it, so that accepting the release does not accept its later values.
// One thread.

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
  // Makes them what a baseline covers of the hole.
  void AddTo(HoleReason& reason) const {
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
  std::vector<std::string> former;                   // see OldRecord::unread
  std::optional<std::vector<std::string>> possible;  // see HoleReason
  std::set<std::string> files;                       // of its values and parameters; absolute
};

ReleaseValues ValuesOf(const input::Document& release, GitOpsIndex& index,
                       FluxVariables& variables);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_RELEASE_VALUES_H_
