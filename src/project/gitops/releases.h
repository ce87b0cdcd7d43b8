#ifndef PORTCULLIS_PROJECT_GITOPS_RELEASES_H_
#define PORTCULLIS_PROJECT_GITOPS_RELEASES_H_

// Works out which charts and directories must be rendered, and with which options, to see what a
// release deploys. A release is an object that makes a GitOps controller deploy other objects, such
// as a Flux HelmRelease or Kustomization, or an Argo CD Application (docs/gitops.md).
// Not thread-safe.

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

// Returns true for every kind of release, including kinds that Portcullis cannot render, such as
// Fleet's GitRepo.
bool IsRelease(std::string_view api_version, std::string_view kind);

struct ReleasePlan {
  // A Helm chart that the release installs.
  struct Chart {
    // The absolute directory of a local chart. If it is empty, `remote` names the chart.
    std::string directory;
    // The options for `helm template`. A relative values file lies inside the remote chart.
    HelmOptions options;
    // Each post-renderer, as a kustomization in JSON.
    std::vector<std::string> post_renderers = {};
    bool post_renders_hooks = false;
    // The namespace for rendered objects that have none.
    std::string ns = {};
    ChartReference remote = {};
    // Files that together replace the chart's values.yaml.
    std::optional<std::vector<std::string>> default_values = {};
    // True if a missing values file is skipped instead of being an error.
    bool may_lack_files = false;
    // True if later syncs are Helm upgrades. Argo CD renders every sync as an installation.
    bool is_upgraded = true;
    // True if the release may pass further values that Portcullis cannot apply.
    bool has_other_values = false;
    // A placeholder for the suffix that Flux appends to the chart's version, as in `1.0.0+SUFFIX`.
    std::string build_metadata = {};
    // The fields of the values that use a Flux variable whose value is unknown.
    std::vector<UnknownField> unknown = {};
    bool runs_tests = true;
  };
  // Manifests that the release deploys.
  struct Path {
    // The absolute path of a directory to build, or of a single file.
    std::string source;
    // The release's patches and other changes, as a kustomization in JSON.
    std::string edits;
    // The namespace for objects that have none.
    std::string ns;
    // All files and directories that building `source` includes.
    std::set<std::string> parts;

    bool changes_objects() const { return !edits.empty() || !ns.empty(); }
  };
  std::vector<Chart> charts;
  // The reasons why the release may deploy more than `charts` and `paths` describe.
  std::vector<UncheckedReason> unchecked;
  std::vector<Path> paths = {};
  // One reason for each remote chart that will not be downloaded, and so is not in `charts`.
  std::vector<UncheckedReason> remote_charts = {};
};

class FluxVariables;

// Supplies the Flux variables for the objects that a release refers to, such as a ConfigMap in
// `valuesFrom`.
struct ReferenceVariables {
  // If this is null, the objects are read without substitution.
  FluxVariables* variables = nullptr;
  // The variables that were substituted in the release itself, or null.
  const VariableScope* scope = nullptr;
};

// Returns what must be rendered for the release. If dev and prod substitute different variables in
// an object that the release refers to, the plan has a chart for each. Expand an ApplicationSet
// with ExpandRelease first, or the plan only reports it as unchecked.
ReleasePlan PlanRelease(const input::Document& release, GitOpsIndex& index,
                        const ReferenceVariables& references = {});

// Returns the directory from which a FluxInstance syncs its cluster, or an empty string if that
// directory is not in this repository.
std::string SyncDirectory(const input::Document& instance, GitOpsIndex& index);
bool IsChart(const std::string& directory);
// Returns true if the file has an object of a namespaced kind without `metadata.namespace`.
bool LacksNamespace(const std::string& path);
// Returns true if a Flux Kustomization has both the path `./` and a `targetNamespace`. It then
// probably refers to another repository, because nobody deploys a whole GitOps repository into one
// namespace.
bool MovesWholeRepository(std::string_view path, const doc::Value& spec);
// Returns the `.argocd-source*.yaml` files in `directory` that override the parameters of the named
// Argo CD Application.
std::vector<std::string> ArgoOverridesIn(const std::string& directory,
                                         std::string_view application);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_RELEASES_H_
