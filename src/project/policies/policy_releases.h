#ifndef PORTCULLIS_PROJECT_POLICIES_POLICY_RELEASES_H_
#define PORTCULLIS_PROJECT_POLICIES_POLICY_RELEASES_H_

// Renders the releases that deploy a run's policies, wherever in the repository they are. A release
// is a Flux or Argo CD object that deploys other objects. The *plain* policies are what the policy
// inputs give without those releases.
//
// The rendering has an index of its own, so it changes nothing in how manifests are checked. Paths
// are absolute. Not thread-safe.

#include <cstddef>
#include <deque>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "project/gitops/flux_variables.h"
#include "project/gitops/release_renderer.h"
#include "project/policies/release_search.h"

namespace portcullis::project {

// A way from a topmost release down to a release that deploys policies.
struct ReleaseLineage {
  std::string root;                // the directory that defines the topmost release
  std::set<std::string> parents;   // the ReleaseTitle of each release above the last
  std::set<std::string> defining;  // the files and built directories that define the releases
};

// Returns the release's kind, namespace and name.
std::string ReleaseTitle(const input::Document& release);

// The chart or the paths with which one release deploys policies.
struct PolicyDeployment : ReleaseRenderer::Deployment {
  std::string place;        // see Origins::KeyOf
  std::string destination;  // empty for the cluster in which the GitOps controller runs
  std::string failure;      // tells the user why it is not rendered
  std::vector<ReleaseLineage> lineages;
  // The directories that the release deploys from. It decides about the policies in and below them.
  std::set<std::string> directories;
  // The policies' files and kustomizations among `parts` that Flux does not fetch.
  std::set<std::string> ignored;
};

class PolicyReleases {
 public:
  // `index` has the plain policies as its inputs. All arguments must outlive this object.
  PolicyReleases(GitOpsIndex& index, RenderContext& context);

  // Finds and renders the releases. `written` are the files at `paths`, and `plain` is what
  // rendering them has given. This removes from `plain` the complaints about charts that a release
  // renders with its own values. Failures of the machine go to `problems`.
  void Render(std::span<const std::string> paths, std::span<const input::InputFile> written,
              const FoundFiles::Sorted& sorted, ReleaseRenderer::Output& plain,
              input::Diagnostics& problems);

  const PolicyOrigins& origins() const { return policies_; }
  const std::deque<PolicyDeployment>& deployments() const { return deployments_; }
  // The failed builds that may have hidden or patched a release.
  const std::vector<ReleaseRenderer::Unchecked>& failures() const { return failures_; }
  // The files and directories outside the policy inputs that decide what the releases deploy.
  const std::set<std::string>& dependencies() const { return dependencies_; }

  // Substitutes the Flux variables of the deployment's release in one of its documents.
  Substituted AsDeployed(const input::Document& document, const PolicyDeployment& deployment);

 private:
  void FindOrigins(std::span<const input::InputFile> written, const FoundFiles::Sorted& sorted,
                   const ReleaseRenderer::Output& plain);
  std::vector<GitOpsIndex::Object> WrittenReleases();
  ReleaseRenderer::Output RenderSelection(ReleaseSelection& selection, bool shows_absolute_paths);
  bool IsInstaller(const input::Document& release);
  // Returns what `release` must render to reach `targets`, or nullopt if it has nothing to do with
  // them.
  std::optional<ReleasePlan> PlanFor(const input::Document& release, const VariableScope* scope,
                                     ReleaseTargets& targets);
  bool DeploysPolicies(const ReleaseRenderer::Deployment& deployment);
  void AddDeployment(const ReleaseRenderer::Deployment& deployment,
                     const ReleaseRenderer::Output& output);
  void AddReasons(PolicyDeployment& deployment, const ReleaseRenderer::Output& output);
  void AddIgnored(PolicyDeployment& deployment);
  void AddFailures(ReleaseRenderer::Output& output, const ReleaseRenderer::Output& plain,
                   input::Diagnostics& problems);
  void AddDependentCharts();
  void AddIdleTemplates(const std::set<std::string>& templates,
                        const ReleaseRenderer::Output& output);
  void DropReplacedComplaints(ReleaseRenderer::Output& plain) const;

  GitOpsIndex& plain_index_;
  RenderContext& context_;
  PolicyOrigins policies_;
  std::set<std::string> installer_files_;
  // Outside a Git repository, these are the files of the resources, where releases may be.
  std::vector<input::InputFile> resources_;
  GitOpsIndex index_;
  FluxVariables variables_;
  base::Arena arena_;  // holds the documents with their variables substituted
  std::deque<PolicyDeployment> deployments_;
  std::vector<ReleaseRenderer::Unchecked> failures_;
  std::set<std::string> dependencies_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_POLICIES_POLICY_RELEASES_H_
