#ifndef PORTCULLIS_PROJECT_GITOPS_RELEASES_H_
#define PORTCULLIS_PROJECT_GITOPS_RELEASES_H_

// A release is an object that makes a GitOps controller deploy other objects: a Flux HelmRelease or
// Kustomization, or an Argo CD Application or ApplicationSet (docs/gitops.md). PlanRelease works
// out which charts and directories must be rendered for one. One thread.

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "project/files/input_record.h"
#include "project/gitops/gitops_index.h"
#include "project/gitops/substitution.h"
#include "project/render/charts.h"
#include "project/render/render.h"

namespace portcullis::project {

bool IsRelease(std::string_view api_version, std::string_view kind);

struct ReleasePlan {
  struct Chart {
    std::string directory;  // absolute; empty for a remote chart
    HelmOptions options;    // values files that are not absolute lie in the remote chart
    // Each post-renderer, as a kustomization in JSON.
    std::vector<std::string> post_renderers = {};
    bool post_renders_hooks = false;
    std::string ns = {};  // for objects that have none
    ChartReference remote = {};
    // Files that together replace the chart's values.yaml.
    std::optional<std::vector<std::string>> default_values = {};
    bool may_lack_files = false;      // missing values files are left out
    bool is_upgraded = true;          // Argo CD renders every sync as an installation
    bool has_other_values = false;    // that are not applied here
    std::string build_metadata = {};  // a placeholder for what Flux appends to the chart's version
    std::vector<UnknownField> unknown = {};  // Flux variables in its values that have no value
    bool runs_tests = true;
  };
  // Manifests that the release deploys.
  struct Path {
    std::string source;  // absolute: a directory to build, or a file
    // The release's patches and other changes, as a kustomization in JSON.
    std::string edits;
    std::string ns;               // for objects that have none
    std::set<std::string> parts;  // the files and directories that it includes

    bool changes_objects() const { return !edits.empty() || !ns.empty(); }
  };
  std::vector<Chart> charts;  // to render
  std::vector<UncheckedReason>
      unchecked;  // why the charts and the inputs do not cover what it deploys
  std::vector<Path> paths = {};
  std::vector<UncheckedReason> remote_charts =
      {};  // that are not fetched, and so not among `charts`
};

class FluxVariables;

// How Flux substitutes in the objects that a release refers to.
struct ReferenceVariables {
  FluxVariables* variables = nullptr;    // null: they are read as written
  const VariableScope* scope = nullptr;  // that the release itself was substituted with, if any
};

// If the release refers to an object that several Kustomizations deploy with different variables,
// the plan has one chart for each result. Expand an ApplicationSet with ExpandRelease first, or it
// is reported as unchecked.
ReleasePlan PlanRelease(const input::Document& release, GitOpsIndex& index,
                        const ReferenceVariables& references = {});

// The directory from which a FluxInstance syncs its cluster; empty if it is not in this repository.
std::string SyncDirectory(const input::Document& instance, GitOpsIndex& index);
bool IsChart(const std::string& directory);
// Whether the file has a namespaced object without a namespace.
bool LacksNamespace(const std::string& path);
// Whether a Flux Kustomization has both the path `./` and a `targetNamespace`. It then probably
// refers to another repository, because nobody deploys a whole GitOps repository into one
// namespace.
bool MovesWholeRepository(std::string_view path, const doc::Value& spec);
// The files in the directory that override the parameters of an Argo CD Application.
std::vector<std::string> ArgoOverridesIn(const std::string& directory,
                                         std::string_view application);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_RELEASES_H_
