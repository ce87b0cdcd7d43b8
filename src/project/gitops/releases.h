#ifndef PORTCULLIS_PROJECT_GITOPS_RELEASES_H_
#define PORTCULLIS_PROJECT_GITOPS_RELEASES_H_

// Objects that make a GitOps controller deploy other objects: Flux HelmReleases and Kustomizations,
// Argo CD Applications and ApplicationSets (docs/gitops.md). One thread.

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
    std::vector<std::string> post_renderers = {};  // see overlay.h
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
    std::string source;           // absolute: a directory to build, or a file
    std::string edits;            // see overlay.h
    std::string ns;               // for objects that have none
    std::set<std::string> parts;  // the files and directories that it includes

    bool changes_objects() const { return !edits.empty() || !ns.empty(); }
  };
  std::vector<Chart> charts;          // to render
  std::vector<HoleReason> unchecked;  // why the charts and the inputs do not cover what it deploys
  std::vector<Path> paths = {};
  std::vector<HoleReason> remote_charts = {};  // that are not fetched, and so not among `charts`
};

class FluxVariables;

// How Flux substitutes in the objects that a release refers to.
struct ReferenceVariables {
  FluxVariables* variables = nullptr;    // null: they are read as written
  const VariableScope* scope = nullptr;  // that the release itself was substituted with, if any
};

// If several Kustomizations deploy a referenced object, the plan has a chart for each of its forms.
// An ApplicationSet is unchecked: see ExpandRelease.
ReleasePlan PlanRelease(const input::Document& release, GitOpsIndex& index,
                        const ReferenceVariables& references = {});

// The directory from which a FluxInstance syncs its cluster; empty if it is not in this repository.
std::string SyncDirectory(const input::Document& instance, GitOpsIndex& index);
bool IsChart(const std::string& directory);
// Whether the file has a namespaced object without a namespace.
bool LacksNamespace(const std::string& path);
// Whether a Flux Kustomization with this path sets the namespace of a repository's root. The root
// of any repository exists here too, and moving all of this one is hardly meant.
bool MovesWholeRepository(std::string_view path, const doc::Value& spec);
// The files in the directory that override the parameters of an Argo CD Application.
std::vector<std::string> ArgoOverridesIn(const std::string& directory,
                                         std::string_view application);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_RELEASES_H_
