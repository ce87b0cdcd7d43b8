#include "project/policies/policy_releases.h"

#include <algorithm>
#include <functional>
#include <ranges>
#include <utility>

#include "base/output_file.h"
#include "input/document_stream.h"
#include "project/files/file_kind.h"
#include "project/gitops/application_sets.h"
#include "project/gitops/release_revisions.h"
#include "project/gitops/release_values.h"
#include "project/policies/source_ignore.h"

namespace portcullis::project {
namespace {

using Deployment = ReleaseRenderer::Deployment;

bool HasPolicy(const input::InputFile& file) {
  const auto is_policy = [](std::string_view api_version, std::string_view kind) {
    return input::IsPolicyRole(input::RoleOf(api_version, kind));
  };
  input::DocumentStream stream({file}, {.keep_limit = 0});
  input::Document document;
  return stream.Next(&document, is_policy);
}

std::string DestinationOf(const input::Document& release) {
  const doc::Value spec = FieldAt(release.root, {"spec"});
  const doc::Value destination = FieldAt(spec, {"destination"});
  for (const std::string_view name :
       {destination.StringAt("server"), destination.StringAt("name"),
        FieldAt(spec, {"kubeConfig", "secretRef"}).StringAt("name"),
        FieldAt(spec, {"kubeConfig", "configMapRef"}).StringAt("name")}) {
    if (name == "in-cluster" || name == "https://kubernetes.default.svc") break;
    if (!name.empty()) return std::string(name);
  }
  return {};
}

bool IsSameRelease(const input::Document& a, const input::Document& b) {
  return a.kind == b.kind && ReleaseId(a) == ReleaseId(b);
}

// Returns true if `parent` deploys the release of `child`, with the variables that `child` has.
bool IsParentOf(const Deployment& parent, const Deployment& child) {
  const std::string_view input = child.declared.input;
  const bool has_file = IsRendered(input)
                            ? std::ranges::contains(parent.files, input, &input::InputFile::path)
                            : parent.parts.contains(SourcePath(input));
  return has_file && (child.parent.name.empty() || child.parent == DeployerOf(parent.expanded));
}

// Adds the lineages of `release` to `out`. `below` has the releases that were passed on the way up.
void AddLineages(const Deployment& release, std::span<const Deployment> all, Origins& origins,
                 ReleaseLineage lineage, std::set<std::size_t> below,
                 std::vector<ReleaseLineage>& out) {
  below.insert(release.number);
  lineage.root = DeployerOf(release.declared).directory;
  lineage.defining.insert(
      {SourcePath(release.declared.input), AbsolutePath(origins.PlaceOf(release.declared).file)});
  bool has_parent = false;
  for (const Deployment& parent : all) {
    if (below.contains(parent.number) || !IsParentOf(parent, release)) continue;
    has_parent = true;
    ReleaseLineage longer = lineage;
    longer.parents.insert(ReleaseTitle(parent.expanded));
    AddLineages(parent, all, origins, std::move(longer), below, out);
  }
  if (has_parent) return;
  // Two releases of one cluster may both deploy this one.
  const auto same = std::ranges::find(out, lineage.root, &ReleaseLineage::root);
  if (same == out.end()) return out.push_back(std::move(lineage));
  same->parents.merge(lineage.parents);
  same->defining.merge(lineage.defining);
}

// A baseline may accept the reason, so it must not hold the tool's message, which may quote a
// value.
UncheckedReason WithoutError(UncheckedReason reason) {
  reason.error.reset();
  return reason;
}

}  // namespace

std::string ReleaseTitle(const input::Document& release) {
  const std::string ns(release.namespace_name());
  return std::string(release.kind) + " " + (ns.empty() ? "" : ns + "/") +
         std::string(release.name());
}

PolicyReleases::PolicyReleases(GitOpsIndex& index, RenderContext& context)
    : plain_index_(index),
      context_(context),
      policies_{{}, ReleaseTargets(index.graph())},
      index_(index.graph(), index.options()),
      variables_(index_, index.options().flux_variables) {
  index_.ShareGitAnswersOf(index);
}

void PolicyReleases::Render(std::span<const std::string> paths,
                            std::span<const input::InputFile> written,
                            const FoundFiles::Sorted& sorted, ReleaseRenderer::Output& plain,
                            input::Diagnostics& problems) {
  policies_.given.Add(paths);
  const std::vector<GitOpsIndex::Object> releases = WrittenReleases();
  const std::vector<input::InputFile> templates = ReleaseTemplatesOf(policies_.given, plain_index_);
  if (releases.empty() && templates.empty()) return;
  FindOrigins(written, sorted, plain);
  AddDependentCharts();
  ReleaseSelection selection =
      SelectReleases(policies_, releases, templates, installer_files_, plain_index_);
  if (selection.files.empty()) return;
  dependencies_.insert_range(selection.files);
  dependencies_.insert_range(selection.charts);
  ReleaseRenderer::Output output = RenderSelection(selection, paths.front().starts_with('/'));
  for (const Deployment& deployment : output.deployments) {
    if (DeploysPolicies(deployment)) AddDeployment(deployment, output);
  }
  AddFailures(output, plain, problems);
  AddIdleTemplates(selection.templates_of_policies, output);
  DropReplacedComplaints(plain);
}

std::vector<GitOpsIndex::Object> PolicyReleases::WrittenReleases() {
  std::vector<GitOpsIndex::Object> releases = plain_index_.Releases();
  if (!policies_.given.Repositories().empty()) return releases;
  std::vector<std::string> paths = index_.options().environments.resources;
  // Standard input and other pipes can be read only once.
  std::erase_if(paths, [](const std::string& path) { return !IsFile(path) && !IsDirectory(path); });
  SearchFilter filter(index_.options());
  input::Diagnostics reported;  // by whoever reads the resources
  resources_ = input::ExpandPaths(paths, &reported, &filter);
  for (const input::InputFile& file : resources_) {
    const std::string path = AbsolutePath(file.path);
    if (IsKustomizationName(path)) index_.graph().KustomizationIn(base::FolderOf(path));
    if (index_.IsInChart(path)) continue;
    for (const GitOpsIndex::Object& object : index_.ObjectsIn(file)) {
      if (IsRelease(object.document.api_version, object.document.kind)) releases.push_back(object);
    }
  }
  return releases;
}

void PolicyReleases::FindOrigins(std::span<const input::InputFile> written,
                                 const FoundFiles::Sorted& sorted,
                                 const ReleaseRenderer::Output& plain) {
  Graph& graph = index_.graph();
  for (const input::InputFile& file : written) {
    if (file.spool != nullptr) continue;
    const std::string path = AbsolutePath(file.path);
    // With its default values, a template may render nothing.
    if (const std::string& chart = graph.ChartAround(base::FolderOf(path)); !chart.empty()) {
      if (LooksLikePolicy(FileText(path))) policies_.targets.AddChart(chart);
    } else if (HasPolicy(file)) {
      policies_.targets.AddPath(path);
    }
  }
  for (const std::string& file : plain.unrendered_policies) {
    const std::string& chart = graph.ChartAround(base::FolderOf(AbsolutePath(file)));
    if (policies_.given.Overlaps(chart)) policies_.targets.AddChart(chart);
  }
  for (const input::InputFile& file : plain.files) {
    if (!IsRendered(file.path) || !HasPolicy(file)) continue;
    const std::string source = SourcePath(file.path);
    if (context_.deployers.contains(file.path)) policies_.released.insert(file.path);
    if (const auto found = context_.installers.find(file.path);
        found != context_.installers.end()) {
      for (const RenderContext::Installer& one : found->second) {
        policies_.installers[file.path].insert(context_.origins.KeyOf(one.declared));
        installer_files_.insert(AbsolutePath(context_.origins.PlaceOf(one.declared).file));
      }
    } else if (graph.IsBuildable(source)) {
      policies_.targets.AddPath(source);
    }
    for (const std::string& chart : sorted.charts) {
      if (IsAtOrBelow(source, AbsolutePath(chart))) policies_.targets.AddChart(AbsolutePath(chart));
    }
  }
}

ReleaseRenderer::Output PolicyReleases::RenderSelection(ReleaseSelection& selection,
                                                        bool shows_absolute_paths) {
  const auto shown = [shows_absolute_paths](const std::string& path) {
    return shows_absolute_paths ? path : ShownPath(path);
  };
  const auto as_inputs = [&shown](const auto& paths) {
    std::vector<input::InputFile> files;
    for (const std::string& path : paths)
      files.push_back({.path = shown(path), .from_folder = true});
    return files;
  };
  index_.AddArguments(selection.files | std::ranges::to<std::vector>());
  // A release is rendered only if there has been an input in its directory.
  index_.AddInputs(as_inputs(policies_.targets.paths()));
  index_.RemoveInputs(policies_.targets.paths().size());
  std::erase_if(resources_, [&](const input::InputFile& file) {
    return selection.files.contains(AbsolutePath(file.path));
  });
  index_.AddInputs(resources_);
  const std::vector<input::InputFile> written = as_inputs(selection.files);
  std::vector<input::InputFile> files = written;
  FoundFiles::Sorted sorted =
      FoundFiles(index_.graph(), index_.options()).Sort(files, InputUse::kPolicies);
  for (const std::string& chart : selection.charts) sorted.charts.insert(shown(chart));
  // The CRDs that are found here must not change how the manifests' charts are rendered.
  std::set<std::string> api_versions = context_.api_versions;
  ReleaseRenderer renderer(index_.options(), index_, variables_, context_, InputUse::kPolicies);
  renderer.Select({
      .plan =
          [&](const input::Document& release, const VariableScope* scope) {
            return PlanFor(release, scope, selection.targets);
          },
      .needs = [&](const std::string& path) { return selection.targets.AreIn(path); },
  });
  ReleaseRenderer::Output output = renderer.Run(std::move(files), written, sorted);
  context_.api_versions = std::move(api_versions);
  variables_.Invalidate();
  return output;
}

bool PolicyReleases::IsInstaller(const input::Document& release) {
  return std::ranges::any_of(policies_.installers, [&](const auto& output) {
    return output.second.contains(context_.origins.KeyOf(release));
  });
}

std::optional<ReleasePlan> PolicyReleases::PlanFor(const input::Document& release,
                                                   const VariableScope* scope,
                                                   ReleaseTargets& targets) {
  const bool is_installer = IsInstaller(release);
  if (!is_installer && targets.SourcesIn(release, index_).empty() &&
      !NamesPolicyDirectory(release, policies_, index_))
    return std::nullopt;
  ReleasePlan plan = PlanRelease(release, index_, {&variables_, scope});
  std::erase_if(plan.charts, [&](const ReleasePlan::Chart& chart) {
    return !is_installer && !targets.charts().contains(chart.directory);
  });
  // Argo CD deploys a plain directory file by file, and a file there may have a policy's data.
  std::erase_if(plan.paths, [&](const ReleasePlan::Path& path) {
    return !policies_.given.Contains(path.source) &&
           std::ranges::none_of(
               path.parts, [&](const std::string& part) { return targets.paths().contains(part); });
  });
  return plan;
}

bool PolicyReleases::DeploysPolicies(const Deployment& deployment) {
  ReleaseTargets& targets = policies_.targets;
  if (deployment.is_chart)
    return targets.charts().contains(deployment.chart) || IsInstaller(deployment.declared);
  const auto is_target = [&](const std::string& part) { return targets.paths().contains(part); };
  return std::ranges::any_of(deployment.parts, is_target) ||
         NamesPolicyDirectory(deployment.expanded, policies_, index_) ||
         (!deployment.is_rendered && (IsInstaller(deployment.declared) ||
                                      !targets.SourcesIn(deployment.expanded, index_).empty()));
}

void PolicyReleases::AddDeployment(const Deployment& deployment,
                                   const ReleaseRenderer::Output& output) {
  PolicyDeployment& out = deployments_.emplace_back();
  static_cast<Deployment&>(out) = deployment;
  out.place = context_.origins.KeyOf(out.declared);
  out.destination = DestinationOf(out.expanded);
  AddLineages(deployment, output.deployments, context_.origins, {}, {}, out.lineages);
  if (!out.is_rendered && !out.is_chart) {
    for (const std::string& source : policies_.targets.SourcesIn(out.expanded, index_)) {
      index_.graph().CollectParts(source, out.parts);
      if (policies_.targets.charts().contains(source)) out.chart = source;
    }
    for (const std::string& directory : DirectoriesOf(out.expanded, index_)) {
      if (!HasKustomization(directory)) index_.graph().CollectParts(directory, out.parts);
    }
  } else if (!out.is_chart) {
    out.directories.insert_range(DirectoriesOf(out.expanded, index_));
    for (const std::string& path : policies_.targets.paths()) {
      if (out.parts.contains(path))
        out.directories.insert(IsFile(path) ? base::FolderOf(path) : path);
    }
  }
  AddReasons(out, output);
  if (out.expanded.kind != "Application") AddIgnored(out);
}

void PolicyReleases::AddReasons(PolicyDeployment& deployment,
                                const ReleaseRenderer::Output& output) {
  std::vector<UncheckedReason>& reasons = deployment.unchecked;
  if (const std::vector<OutsideChange> changes = index_.ChangesTo(deployment.declared);
      !changes.empty()) {
    reasons.push_back(
        {Gap::kRelease, "patched",
         "it is patched by " + ShownPath(changes.front().file) + ", which cannot be built"});
  }
  reasons.append_range(WhyOtherRevision(deployment.expanded, index_));
  const bool has_failed_build = std::ranges::any_of(output.unchecked, [&](const auto& one) {
    return IsSameRelease(one.release, deployment.declared);
  });
  if (!deployment.is_rendered && reasons.empty() && !has_failed_build)
    reasons.push_back({Gap::kRelease, "unrendered", "it fails to build"});
  const ReleaseValues values = ValuesOf(deployment.expanded, index_, variables_);
  dependencies_.insert_range(values.files);
  for (UncheckedReason& reason : reasons) {
    values.AddTo(reason);
    if (deployment.expanded.kind != deployment.declared.kind)
      NameApplication(deployment.expanded, reason);
  }
  for (const ReleaseRenderer::Unchecked& one : output.unchecked) {
    if (!IsSameRelease(one.release, deployment.declared)) continue;
    if (one.reason.error) deployment.failure = one.reason.error->message;
    reasons.push_back(WithoutError(one.reason));
  }
  if (deployment.failure.empty() && !reasons.empty()) deployment.failure = reasons.front().text;
}

void PolicyReleases::AddIgnored(PolicyDeployment& deployment) {
  const input::Document& release = deployment.expanded;
  const doc::Value spec = FieldAt(release.root, {"spec"});
  const doc::Value source = deployment.is_chart ? FieldAt(spec, {"chart", "spec", "sourceRef"})
                                                : FieldAt(spec, {"sourceRef"});
  const GitOpsIndex::Object* git = index_.Find("GitRepository", source.StringAt("name"), release);
  const std::string root = index_.LocalDirectory(release, {}, ".");
  SourceIgnore ignore(
      root, git == nullptr ? "" : FieldAt(git->document.root, {"spec"}).StringAt("ignore"));
  if (git != nullptr) dependencies_.insert(git->path);
  std::vector<std::string> files;
  if (!deployment.chart.empty()) files = VisibleFilesBelow(deployment.chart);
  std::ranges::copy_if(policies_.targets.paths(), std::back_inserter(files),
                       [&](const std::string& path) { return deployment.parts.contains(path); });
  for (const std::string& file : files) {
    if (IsFile(file) && ignore.LeavesOut(file)) deployment.ignored.insert(file);
  }
  dependencies_.insert_range(ignore.files());
}

Substituted PolicyReleases::AsDeployed(const input::Document& document,
                                       const PolicyDeployment& deployment) {
  for (Substituted& variant : variables_.VariantsByScope(document, arena_)) {
    const VariableScope& scope = *variant.scope;
    // The scope of Helm's output, and that of --flux-var, belong to no release.
    if (scope.release.name.empty() ||
        (scope.release == DeployerOf(deployment.declared) &&
         scope.files.front() == SourcePath(deployment.declared.input)))
      return std::move(variant);
  }
  Substituted as_written;
  as_written.object = document.root;
  return as_written;
}

void PolicyReleases::AddFailures(ReleaseRenderer::Output& output,
                                 const ReleaseRenderer::Output& plain,
                                 input::Diagnostics& problems) {
  for (ReleaseRenderer::Unchecked& one : output.unchecked) {
    const auto is_same = [&one](const PolicyDeployment& deployment) {
      return IsSameRelease(one.release, deployment.declared);
    };
    if ((one.reason.error || one.reason.code.starts_with("unrendered")) &&
        std::ranges::none_of(deployments_, is_same))
      failures_.push_back({one.source, WithoutError(one.reason), one.release});
  }
  for (base::Error& error : output.errors) {
    const auto is_same = [&error](const base::Error& known) {
      return AbsolutePath(known.span.file) == AbsolutePath(error.span.file);
    };
    if (std::ranges::any_of(plain.errors, is_same)) continue;
    if (IsLastingFailure(error.code)) {
      failures_.push_back({error.span.file,
                           {.gap = Gap::kRelease,
                            .code = "unrendered",
                            .text = "it fails to build",
                            .unbuilt = error.span.file}});
    } else {
      problems.push_back({input::Severity::kError, std::move(error)});
    }
  }
}

// Reports each chart that depends on a chart of policies as unchecked, because it can override the
// values of those policies.
void PolicyReleases::AddDependentCharts() {
  const PathSet& charts = policies_.targets.charts();
  if (charts.empty()) return;
  for (const std::string& repository : policies_.given.Repositories()) {
    for (const input::InputFile& file : plain_index_.files().Outside(repository)) {
      const std::string directory = base::FolderOf(file.path);
      const auto is_policies = [&](const doc::Value& dependency) {
        const auto path = LocalPathOf(dependency);
        return path && charts.contains(AbsolutePath(JoinPath(directory, *path)));
      };
      const HelmChart* chart =
          FileNameOf(file.path) == "Chart.yaml" ? index_.graph().ChartIn(directory) : nullptr;
      if (chart == nullptr || std::ranges::none_of(chart->dependencies, is_policies)) continue;
      failures_.push_back({ShownPath(directory),
                           {Gap::kChartValues,
                            "policy-dependency",
                            "it may give the policies other values, because it depends on their "
                            "chart; name it as the policies instead",
                            {FileText(file.path)}}});
    }
  }
}

// A chart that nothing in the repository installs may define a release only with other values.
void PolicyReleases::AddIdleTemplates(const std::set<std::string>& templates,
                                      const ReleaseRenderer::Output& output) {
  if (!index_.options().helm_values.empty() || !index_.options().helm_set.empty()) return;
  for (const std::string& file : templates) {
    const auto has_defaults = [&file](const auto& chart) {
      return !chart.second.has_release && IsAtOrBelow(file, AbsolutePath(chart.first));
    };
    const auto is_from_file = [&file](const PolicyDeployment& deployment) {
      return SourcePath(deployment.declared.input) == file;
    };
    if (std::ranges::none_of(output.local_charts, has_defaults) ||
        std::ranges::any_of(deployments_, is_from_file))
      continue;
    failures_.push_back(
        {ShownPath(file),
         {Gap::kChartValues,
          "policy-release",
          "it may deploy the policies, but not with the chart's default values; use --helm-values",
          {FileText(file)}}});
  }
}

void PolicyReleases::DropReplacedComplaints(ReleaseRenderer::Output& plain) const {
  const auto is_replaced = [this](const std::string& source) {
    const std::string path = AbsolutePath(source);
    bool is_rendered = false;
    for (const PolicyDeployment& one : deployments_) {
      if (one.chart.empty() || !IsAtOrBelow(path, one.chart)) continue;
      if (!one.is_rendered) return false;
      is_rendered = true;
    }
    return is_rendered;
  };
  std::erase_if(plain.errors, [&](const base::Error& error) {
    return IsLastingFailure(error.code) && is_replaced(error.span.file);
  });
  std::erase_if(plain.unchecked, [&](const auto& one) {
    return one.release.kind.empty() && is_replaced(one.source);
  });
  std::erase_if(plain.empty_charts, is_replaced);
  // A release's values have chosen which templates render.
  std::erase_if(plain.unrendered_policies, is_replaced);
}

}  // namespace portcullis::project
