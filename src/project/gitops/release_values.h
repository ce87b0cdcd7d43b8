#ifndef PORTCULLIS_PROJECT_GITOPS_RELEASE_VALUES_H_
#define PORTCULLIS_PROJECT_GITOPS_RELEASE_VALUES_H_

// All that a repository says about what a release deploys, for a release that cannot be rendered. A
// baseline keeps a digest of it, so that accepting the release does not accept its later values.
// One thread.

#include <string>
#include <vector>

#include "input/document.h"
#include "project/gitops/flux_variables.h"
#include "project/gitops/gitops_index.h"

namespace portcullis::project {

// YAML texts: the fields of the release that decide what it deploys, apart from the version of its
// chart; the URL of that chart; and the ConfigMaps, files, components and variables that it takes
// values from. Nothing in them comes from a Secret.
std::vector<std::string> ValuesOf(const input::Document& release, GitOpsIndex& index,
                                  FluxVariables& variables);

// See HoleReason::former.
std::vector<std::string> FormerValuesOf(const input::Document& release, GitOpsIndex& index,
                                        FluxVariables& variables);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_RELEASE_VALUES_H_
