#include "project/policies/release_search.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "base/output_file.h"
#include "project/gitops/application_sets.h"
#include "project/gitops/release_fields.h"
#include "project/gitops/release_sources.h"
#include "project/gitops/releases.h"
#include "project/graph/build.h"

namespace portcullis::project {
namespace {

std::vector<std::string> SourcesWithTargets(std::span<const ReleaseSource> sources,
                                            ReleaseTargets& targets) {
  std::vector<std::string> found;
  for (const auto& [path, effects] : sources) {
    if ((effects.renders_charts && targets.charts().contains(path)) || targets.AreIn(path))
      found.push_back(path);
  }
  return found;
}

class ReleaseSearch {
 public:
  ReleaseSearch(const PolicyOrigins& policies, GitOpsIndex& index)
      : policies_(policies), index_(index), out_{policies.targets}, carriers_(index.graph()) {}

  // Selects a file or built directory that defines a release.
  bool AddCarrier(const std::string& path) {
    if (index_.IsInChart(path)) return AddChart(index_.graph().ChartAround(base::FolderOf(path)));
    if (carriers_.paths().contains(path)) return false;
    carriers_.AddPath(path);
    out_.targets.AddPath(path);
    return true;
  }

  // Selects the release if it may deploy a target. Returns true if that has added a target.
  bool Consider(const GitOpsIndex::Object& release) {
    bool is_selected = false;
    base::Arena arena;
    for (const input::Document& one : ExpandRelease(release.document, index_, arena)) {
      const std::vector<std::string> sources = out_.targets.SourcesIn(one, index_);
      sources_.insert_range(sources);
      is_selected = is_selected || !sources.empty() || NamesPolicyDirectory(one, policies_, index_);
    }
    return is_selected && AddCarrier(release.path);
  }

  // The same for a Helm template that may define releases.
  bool Consider(const input::InputFile& file) {
    input::Document from;
    from.input = file.path;
    const std::vector<std::string> sources =
        SourcesWithTargets(SourcesOfTemplate(from, FileText(file.path), index_), out_.targets);
    sources_.insert_range(sources);
    if (sources.empty()) return false;
    const auto is_given = [this](const std::string& path) {
      return policies_.given.Contains(path);
    };
    if (std::ranges::all_of(sources, is_given)) out_.templates_of_policies.insert(file.path);
    return AddCarrier(file.path);
  }

  ReleaseSelection Finish() {
    for (const std::string& path : carriers_.paths()) AddFilesOf(path);
    for (const std::string& path : sources_) AddFilesOf(path);
    // Any kustomization that includes a release may patch it.
    for (const std::string& directory : index_.graph().Kustomizations()) {
      if (carriers_.AreIn(directory)) AddFilesOf(directory);
    }
    for (const std::string& chart : out_.charts) out_.files.insert(chart + "/Chart.yaml");
    return std::move(out_);
  }

 private:
  bool AddChart(const std::string& directory) {
    out_.targets.AddChart(directory);
    return out_.charts.insert(directory).second;
  }

  // Selects the files on the ways from `path` to the targets.
  void AddFilesOf(const std::string& path) {
    if (!out_.targets.AreIn(path) || !visited_.insert(path).second) return;
    Graph& graph = index_.graph();
    if (IsFile(path)) out_.files.insert(path);
    // A kustomization that cannot be built stays outside, where its patches count as not applied.
    if (const Kustomization* kustomization = graph.KustomizationIn(path);
        kustomization != nullptr &&
        KustomizeBuild(graph, path, {}).ForbiddenDownload(index_.options()).empty())
      out_.files.insert(kustomization->file);
    for (const std::string& entry : graph.EntriesOf(path)) AddFilesOf(entry);
  }

  const PolicyOrigins& policies_;
  GitOpsIndex& index_;
  ReleaseSelection out_;
  ReleaseTargets carriers_;        // the paths that define a selected release
  std::set<std::string> sources_;  // the paths with targets that selected releases may deploy
  std::set<std::string> visited_;
};

}  // namespace

void ReleaseTargets::AddPath(const std::string& path) {
  paths_.insert(path);
  answers_.clear();
}

bool ReleaseTargets::AreIn(const std::string& path) {
  if (paths_.contains(path)) return true;
  // The provisional answer, false, also stops the recursion if kustomizations form a cycle.
  const auto [answer, is_new] = answers_.try_emplace(path, false);
  if (is_new) {
    answer->second = std::ranges::any_of(graph_->EntriesOf(path),
                                         [this](const std::string& entry) { return AreIn(entry); });
  }
  return answer->second;
}

std::vector<std::string> ReleaseTargets::SourcesIn(const input::Document& release,
                                                   GitOpsIndex& index) {
  std::vector<ReleaseSource> sources = SourcesOf(release, index.ChangesTo(release), {}, index);
  if (FieldAt(release.root, {"spec", "chartRef"}).StringAt("kind") == "HelmChart") {
    for (const ReleasePlan::Chart& chart : PlanRelease(release, index).charts)
      sources.push_back({chart.directory, {.renders_charts = true}});
  }
  return SourcesWithTargets(sources, *this);
}

std::vector<std::string> DirectoriesOf(const input::Document& release, GitOpsIndex& index) {
  const doc::Value spec = FieldAt(release.root, {"spec"});
  std::vector<std::string> directories;
  if (release.kind == "Kustomization" && !MovesWholeRepository(spec.StringAt("path"), spec))
    directories = FluxDirectoriesOf(release, spec, index);
  if (release.kind != "Application") return directories;
  for (const doc::Value& source : ArgoSources(spec)) {
    const std::string_view path = source.StringAt("path");
    std::string directory = index.LocalDirectory(release, source.StringAt("repoURL"), path);
    if (!path.empty() && !directory.empty()) directories.push_back(std::move(directory));
  }
  return directories;
}

bool NamesPolicyDirectory(const input::Document& release, const PolicyOrigins& policies,
                          GitOpsIndex& index) {
  return std::ranges::any_of(DirectoriesOf(release, index), [&](const std::string& directory) {
    return policies.given.Contains(directory) && HasAtOrBelow(policies.targets.paths(), directory);
  });
}

std::vector<input::InputFile> ReleaseTemplatesOf(const InputPaths& inputs, GitOpsIndex& index) {
  std::vector<input::InputFile> templates;
  for (const std::string& repository : inputs.Repositories()) {
    for (const input::InputFile& file : index.files().Outside(repository)) {
      if (index.IsInChart(file.path) && MayHoldGitOps(file)) templates.push_back(file);
    }
  }
  return templates;
}

ReleaseSelection SelectReleases(const PolicyOrigins& policies,
                                std::span<const GitOpsIndex::Object> releases,
                                std::span<const input::InputFile> templates,
                                const std::set<std::string>& installers, GitOpsIndex& index) {
  ReleaseSearch search(policies, index);
  for (const std::string& repository : policies.given.Repositories())
    index.ReadOutsideKustomizations(repository);
  for (const std::string& file : installers) search.AddCarrier(file);
  for (bool has_new = true; std::exchange(has_new, false);) {
    for (const GitOpsIndex::Object& release : releases) has_new |= search.Consider(release);
    for (const input::InputFile& file : templates) has_new |= search.Consider(file);
  }
  return search.Finish();
}

}  // namespace portcullis::project
