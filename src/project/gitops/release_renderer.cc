#include "project/gitops/release_renderer.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <optional>
#include <tuple>

#include "base/processors.h"
#include "base/progress_counter.h"
#include "input/document_stream.h"
#include "input/source_names.h"
#include "project/discovery/computed_names.h"
#include "project/files/file_kind.h"
#include "project/gitops/application_sets.h"
#include "project/gitops/chart_render.h"
#include "project/gitops/release_fields.h"
#include "project/gitops/release_sources.h"
#include "project/gitops/release_values.h"
#include "project/graph/build.h"
#include "project/system/parallel.h"
#include "schema/kubernetes_version.h"

namespace portcullis::project {
namespace {

// Calls `build` for each number below `count`. Only a few builds run at once, because each is a
// process that may take a few hundred megabytes.
void RunCountedBuilds(std::size_t count, const std::function<void(std::size_t)>& build) {
  base::ProgressCounter progress("builds rendered", count);
  RunInParallel(count, std::clamp<std::size_t>(base::Processors(), 2, 8), [&](std::size_t number) {
    build(number);
    progress.Step();
  });
}

}  // namespace

// Adds the release unless it is already listed. Several variants of one release may ask for the
// same build.
void ReleaseRenderer::Build::Add(Release one) {
  const auto key = [](const Release& some) {
    return std::tuple(some.declared.input, some.expanded.namespace_name(), some.expanded.name());
  };
  if (std::ranges::count(releases, key(one), key) == 0) releases.push_back(std::move(one));
}

// Returns a function that builds the kustomization, and that may be called on any thread. Kustomize
// reads only files below a kustomization's directory. Flux extends that to the whole repository,
// and many Flux repositories rely on it.
std::function<base::Result<std::string>()> ReleaseRenderer::BuilderOf(const std::string& directory,
                                                                      const std::string& edits) {
  Graph& graph = index_.graph();
  const std::string root = AbsolutePath(directory);
  const auto is_flux = [](const GitOpsIndex::Object& one) {
    return IsRelease(one.document.api_version, one.document.kind);
  };
  const bool is_unrestricted = options_.IsLenient() && options_.kustomize_flags.empty() &&
                               std::ranges::any_of(index_.OfKind("Kustomization"), is_flux) &&
                               KustomizeBuild(graph, root, edits).NeedsWholeRepository();
  return [this, directory, edits, is_unrestricted] {
    return context_.builds.Build(directory, edits, is_unrestricted);
  };
}

// Builds the kustomizations, and replaces their empty texts in `sources_` with the output. Returns
// false if `directories` is empty.
bool ReleaseRenderer::BuildKustomizations(const std::vector<std::string>& directories) {
  std::vector<std::optional<base::Result<std::string>>> texts(directories.size());
  std::vector<std::function<base::Result<std::string>()>> builders;
  for (const std::string& directory : directories) builders.push_back(BuilderOf(directory, {}));
  RunCountedBuilds(directories.size(), [&](std::size_t i) { texts[i].emplace(builders[i]()); });
  std::map<std::string, std::string_view> built;  // by name
  for (std::size_t i = 0; i < directories.size(); ++i) {
    unbuilt_.erase(directories[i]);
    const std::string name = input::RenderedName(directories[i], {});
    built[name] = context_.arena.CopyString(texts[i]->ok() ? **texts[i] : "");
    context_.origins.AddBuild(name);
    if (!texts[i]->ok()) errors_.push_back(texts[i]->TakeError());
  }
  for (input::InputFile& source : sources_) {
    if (const auto text = built.find(source.path); text != built.end())
      source = input::TextInput(text->first, text->second);
  }
  std::erase_if(sources_, [&](const input::InputFile& source) {
    return built.contains(source.path) && HoldsNothing(*source.text);
  });
  return !directories.empty();
}

ReleaseRenderer::Round ReleaseRenderer::Plan(const std::vector<input::InputFile>& files,
                                             const FoundFiles::Sorted& sorted) {
  variables_.Invalidate();
  Round round;
  round.unscanned = files;
  for (const input::InputFile& file : files) {
    for (const GitOpsIndex::Object& object : index_.ObjectsIn(file)) {
      if (IsRelease(object.document.api_version, object.document.kind))
        AddRelease(object.document, sorted.bases, round);
    }
  }
  HelmOptions defaults;
  defaults.values_files = options_.helm_values;
  for (const std::string& assignment : options_.helm_set)
    defaults.flags.push_back("--set=" + assignment);
  for (const std::string& chart : sorted.charts) {
    if (!round.charts.contains(AbsolutePath(chart)))
      AddChart({AbsolutePath(chart), defaults}, chart, {}, round);
  }
  return round;
}

ReleaseRenderer::Output ReleaseRenderer::Run(std::vector<input::InputFile> files,
                                             std::span<const input::InputFile> written,
                                             const FoundFiles::Sorted& sorted) {
  constexpr int kMaxRounds = 30;
  sources_ = std::move(files);
  // A directory that a Flux Kustomization probably deploys with edits is not built yet. It is built
  // as written later, and only if that guess proves wrong.
  index_.AddInputs(written);
  std::set<std::string> edited;
  for (const GitOpsIndex::Object& release : index_.OfKind("Kustomization")) {
    for (auto& [directory, edits] : EditsOf(release.document, index_))
      edited.insert(std::move(directory));
  }
  std::vector<std::string> needed;
  unbuilt_ = sorted.kustomizations;
  for (const std::string& directory : unbuilt_) {
    sources_.push_back(input::TextInput(input::RenderedName(directory, {}), ""));
    if (!edited.contains(AbsolutePath(directory))) needed.push_back(directory);
  }
  BuildKustomizations(needed);
  index_.RemoveInputs(written.size());
  Round last;
  Output output = Assemble(last);
  index_.AddInputs(output.files);
  for (int i = 0; i < kMaxRounds; ++i) {
    Round round = Plan(output.files, sorted);
    const auto is_new = [this](const auto& build) { return !built_.contains(build.first); };
    bool is_settled = std::ranges::none_of(
        round.builds, [&](const auto& build) { return !build.second.is_chart && is_new(build); });
    if (is_settled) {
      needed.clear();
      std::ranges::copy_if(unbuilt_, std::back_inserter(needed), [&](const std::string& directory) {
        const std::string path = AbsolutePath(directory);
        return !round.changed.contains(path) || round.unchanged.contains(path);
      });
      is_settled = !BuildKustomizations(needed);
    }
    // New charts wait, because another build may still patch their releases.
    if (!is_settled) {
      std::erase_if(round.builds,
                    [&](const auto& build) { return build.second.is_chart && is_new(build); });
      PostponeChildren(round);
    }
    const auto is_same = [](const auto& a, const auto& b) {
      return a.first == b.first && a.second.owners == b.second.owners &&
             a.second.deployers == b.second.deployers;
    };
    if (is_settled && std::ranges::equal(round.builds, last.builds, is_same) &&
        (round.builds.empty() || round.deployers == last.deployers) &&
        (round.changed.empty() || round.unchanged == last.unchanged)) {
      AddUnrendered(last, output);
      if (selection_) AddDeployments(round, output);
      return output;
    }
    RunBuilds(round);
    index_.RemoveInputs(output.files.size());
    output = Assemble(round);
    index_.AddInputs(output.files);
    last = std::move(round);
  }
  output.errors.emplace_back(base::ErrorCode::kResourceLimit,
                             "releases are nested too deeply, or keep changing each other");
  return output;
}

void ReleaseRenderer::AddRelease(input::Document release, const std::set<std::string>& bases,
                                 Round& round) {
  const std::string id = ReleaseId(release);
  std::vector<Substituted> variants;
  // Equal variants are kept, because their variables may still give the release different values
  // through a ConfigMap or Secret.
  if (options_.gitops) variants = variables_.VariantsByScope(release, context_.arena);
  if (variants.empty()) variants.emplace_back().object = release.root;
  for (const Substituted& variant : variants) {
    release.root = variant.object;
    for (const input::Document& one : ExpandRelease(release, index_, context_.arena)) {
      std::optional<ReleasePlan> plan =
          selection_ ? selection_->plan(one, variant.scope)
                     : PlanRelease(one, index_, {&variables_, variant.scope});
      if (!plan) continue;
      for (ReleasePlan::Chart& chart : plan->charts)
        std::ranges::copy(variant.unknown, std::back_inserter(chart.unknown));
      std::vector<const Build*> builds =
          AddPlan(*plan, {release, one}, id, DeployersFor(one, variant.scope, variants.size() > 1),
                  bases, round);
      if (!selection_) continue;
      round.releases.push_back({{release, one},
                                variant.scope == nullptr ? Deployer() : variant.scope->release,
                                *std::move(plan),
                                std::move(builds)});
    }
  }
}

// A HelmRelease counts once for each cluster that gives it variables or patches, under that
// cluster's directory. Older baselines name the cluster's directory only if there are several
// clusters.
std::vector<Deployer> ReleaseRenderer::DeployersFor(const input::Document& release,
                                                    const VariableScope* scope,
                                                    bool has_other_scopes) const {
  const Deployer own = DeployerOf(release);
  if (release.kind != "HelmRelease") return {own};
  const auto found = context_.deployers.find(release.input);
  const Deployers parents = found == context_.deployers.end() ? Deployers() : found->second;
  const bool has_scope = scope != nullptr && !scope->release.name.empty();
  const bool has_other_parents = parents.of_source.size() > 1;
  std::set<Deployer> clusters(parents.of_form.begin(), parents.of_form.end());
  if (has_scope && (has_other_scopes || !has_other_parents)) clusters = {scope->release};
  if (clusters.empty()) return {own};
  const bool is_shared = (has_scope && has_other_scopes) || has_other_parents;
  std::vector<Deployer> deployers;
  for (const Deployer& cluster : clusters)
    deployers.push_back({own.name, cluster.directory, is_shared ? "" : own.directory});
  return deployers;
}

std::vector<const ReleaseRenderer::Build*> ReleaseRenderer::AddPlan(
    const ReleasePlan& plan, const Release& planned, const std::string& owner,
    const std::vector<Deployer>& deployers, const std::set<std::string>& bases, Round& round) {
  std::vector<const Build*> builds;
  const input::Document& release = planned.expanded;
  const auto shown = [&](const std::filesystem::path& path) {
    return (release.input.starts_with('/') ? path : path.lexically_proximate(AbsolutePath(".")))
        .string();
  };
  const auto add_deployers = [&](std::vector<Deployer>& list) {
    list.insert(list.end(), deployers.begin(), deployers.end());
  };
  for (const ReleasePlan::Chart& chart : plan.charts) {
    if (!options_.also_renders_charts_alone || release.kind == planned.declared.kind)
      round.charts.insert(chart.directory);
    const std::string source = chart.directory.empty()
                                   ? std::string(input::RenderedSource(release.input))
                                   : shown(chart.directory);
    Build& build = AddChart(chart, source, planned, round);
    builds.push_back(&build);
    build.unknown = chart.unknown;
    add_deployers(build.deployers);
    add_deployers(round.deployers[source]);
  }
  for (const ReleasePlan::Path& path : plan.paths) {
    (path.changes_objects() ? round.changed : round.unchanged)
        .insert(path.parts.begin(), path.parts.end());
    add_deployers(round.deployers[shown(path.source)]);
    builds.push_back(nullptr);
    if (!path.changes_objects() && !bases.contains(path.source)) continue;
    Build& build = AddPath(path, shown(path.source), round);
    builds.back() = &build;
    build.release = release.name();
    if (build.owners.empty()) build.editor = release;
    build.Add(planned);
    build.owners.insert(owner);
    add_deployers(build.deployers);
    build.edits = path.edits;
    build.declared_in = SourcePath(release.input);
    if (path.changes_objects()) build.parts = path.parts;
  }
  return builds;
}

void ReleaseRenderer::ScanCrds(std::span<const input::InputFile> files) {
  std::vector<input::InputFile> fresh;
  std::ranges::copy_if(files, std::back_inserter(fresh), [this](const input::InputFile& file) {
    return scanned_.emplace(file.path, file.size).second;
  });
  const auto is_crd = [](std::string_view api_version, std::string_view kind) {
    return input::RoleOf(api_version, kind) == input::DocumentRole::kCrd;
  };
  input::DocumentStream stream(std::move(fresh), {.keep_limit = 0});
  for (input::Document crd; stream.Next(&crd, is_crd);) {
    const doc::Value spec = FieldAt(crd.root, {"spec"});
    for (const doc::Value& version : doc::Items(spec, "versions")) {
      if (IsEmptyField(FieldAt(version, {"served"}))) continue;
      AddApiVersion(spec.StringAt("group"), version.StringAt("name"),
                    FieldAt(spec, {"names"}).StringAt("kind"), context_.api_versions);
    }
  }
}

// Returns true if --fetch-charts may download the chart or its dependencies, but --exclude names
// the release's file. Such a release still gets here, because Kustomize and Helm also read excluded
// files. A pattern for a directory does not count, because users exclude a base and still want its
// overlays checked.
bool ReleaseRenderer::IsExcludedDownload(const ReleasePlan::Chart& chart,
                                         const input::Document& release) {
  if (!options_.fetch_charts || options_.excludes.empty() || release.kind.empty()) return false;
  if (!chart.directory.empty()) {
    const HelmChart* local = index_.graph().ChartIn(chart.directory);
    if (local == nullptr || local->dependencies.empty()) return false;
  }
  SearchFilter filter({.excludes = options_.excludes,
                       .exclude_folder = options_.exclude_folder,
                       .gitignore = false});
  return filter.LeavesOut(context_.origins.PlaceOf(release).file, /*is_folder=*/false);
}

ReleaseRenderer::Build& ReleaseRenderer::AddChart(ReleasePlan::Chart chart,
                                                  const std::string& shown, Release release,
                                                  Round& round) {
  const bool is_excluded = IsExcludedDownload(chart, release.declared);
  ScanCrds(std::exchange(round.unscanned, {}));
  HelmOptions& helm = chart.options;
  // The set of known APIs only grows, so its size is enough for the build's key.
  std::string key = std::to_string(helm.api_versions.empty() ? context_.api_versions.size() : 0);
  const std::vector<std::string> fields = {helm.release,
                                           helm.ns,
                                           helm.kube_version,
                                           chart.ns,
                                           chart.remote.ToString(),
                                           chart.build_metadata,
                                           chart.post_renders_hooks ? "hooks" : "",
                                           chart.is_upgraded ? "upgraded" : "",
                                           chart.runs_tests ? "tests" : "",
                                           is_excluded ? "excluded" : "",
                                           chart.default_values ? "defaults" : ""};
  for (const auto& list : {fields, helm.values_files, helm.values, helm.flags, helm.api_versions,
                           chart.post_renderers, chart.default_values.value_or(fields)}) {
    key += '\n';
    for (const std::string& text : list) key.append(1, '\0').append(text);
  }
  if (helm.ns.empty()) helm.ns = options_.default_namespace;
  if (helm.kube_version.empty()) helm.kube_version = "v" + schema::KubernetesName() + ".0";
  Build build{{}, shown, helm.release, chart.ns, true, chart.directory.empty()};
  build.has_other_values = chart.has_other_values;
  build.values_files = chart.default_values.value_or(std::vector<std::string>());
  std::ranges::copy(helm.values_files, std::back_inserter(build.values_files));
  release.values = ValuesOf(release.expanded, index_, variables_);
  for (std::vector<std::string>* values : {&release.values.texts, &release.values.former}) {
    if (release.declared.kind.empty())
      std::ranges::transform(build.values_files, std::back_inserter(*values), FileText);
    if (!build.is_remote) values->push_back(FileText(chart.directory + "/values.yaml"));
  }
  if (const HelmChart* local =
          build.is_remote ? nullptr : index_.graph().ChartIn(chart.directory)) {
    for (const doc::Value& dependency : local->dependencies)
      release.values.texts.emplace_back(dependency.StringAt("repository"));
    const std::set<std::string> files = ValuesFilesInChart(chart.directory);
    std::ranges::transform(files, std::back_inserter(release.values.texts), FileText);
    if (files.size() > 1) release.values.AddPossible(TextsWithNames(files));
  }
  build.run = [this, shown, is_excluded, planned = std::move(chart)]() -> Texts {
    if (is_excluded) {
      const UncheckedReason reason{
          .gap = Gap::kRemoteChart,
          .code = "unrendered:excluded",
          .text = "its chart was not fetched, because --exclude names its file"};
      return Rendering{.texts = {}, .unchecked = {reason}, .lacks_dependency = true};
    }
    ReleasePlan::Chart complete = planned;
    // A chart without a release needs no check for missing APIs, because its templates that
    // rendered nothing are reported anyway.
    const bool may_lack_apis = complete.options.api_versions.empty() &&
                               !complete.options.release.empty() && !context_.knows_all_apis;
    if (complete.options.api_versions.empty())
      complete.options.api_versions.assign(context_.api_versions.begin(),
                                           context_.api_versions.end());
    return RenderPlannedChart(std::move(complete), shown, use_, may_lack_apis, context_.charts,
                              context_.builds);
  };
  Build& shared = round.builds.try_emplace(shown + '\0' + key, std::move(build)).first->second;
  shared.Add(std::move(release));
  return shared;
}

ReleaseRenderer::Build& ReleaseRenderer::AddPath(const ReleasePlan::Path& path,
                                                 const std::string& shown, Round& round) {
  const std::string key = shown + '\n' + path.ns + '\n' + path.edits;
  const auto run = [shown, build = IsFile(shown) || built_.contains(key)
                                       ? nullptr
                                       : BuilderOf(shown, path.edits)]() -> Texts {
    PC_ASSIGN(std::string text, build ? build() : input::ReadWhole({.path = shown}));
    return Rendering{{{shown, std::move(text)}}};
  };
  return round.builds.try_emplace(key, Build{run, shown, {}, path.ns}).first->second;
}

// Moves a build to the next round if another new build may still patch its release. It would
// otherwise run twice.
void ReleaseRenderer::PostponeChildren(Round& round) const {
  std::map<std::string, const Build*> pending;
  // For each path, the number of pending builds that replace it.
  std::map<std::string_view, std::size_t> parents;
  for (const auto& [key, build] : round.builds) {
    if (built_.contains(key)) continue;
    pending.emplace(key, &build);
    for (const std::string& part : build.parts) ++parents[part];
  }
  std::vector<std::string> children;
  for (const auto& [key, build] : pending) {
    if (parents[build->declared_in] > build->parts.count(build->declared_in))
      children.push_back(key);
  }
  // The releases deploy each other, so none can wait.
  if (children.size() == pending.size()) return;
  for (const std::string& key : children) round.builds.erase(key);
}

void ReleaseRenderer::RunBuilds(const Round& round) {
  std::vector<std::pair<const Build*, Texts*>> pending;
  for (const auto& [key, build] : round.builds) {
    const auto [texts, is_new] = built_.try_emplace(key, Rendering());
    if (is_new) pending.emplace_back(&build, &texts->second);
  }
  RunCountedBuilds(pending.size(),
                   [&](std::size_t i) { *pending[i].second = pending[i].first->run(); });
}

ReleaseRenderer::Output ReleaseRenderer::Assemble(const Round& round) {
  Output output;
  output.errors = errors_;
  context_.deployers.clear();
  context_.installers.clear();
  for (const input::InputFile& file : sources_) {
    const std::string path = round.changed.empty() ? "" : SourcePath(file.path);
    // A generated kustomization lists only YAML files, so others must stay inputs.
    const bool is_built = file.text || path.ends_with(".yaml") || path.ends_with(".yml");
    if (is_built && round.changed.contains(path) && !round.unchanged.contains(path)) {
      output.replaced.push_back(file.path);
    } else {
      output.files.push_back(file);
    }
  }
  std::map<std::string, int> forms;  // by source
  for (const auto& [key, build] : round.builds) ++forms[build.source];
  std::map<std::pair<std::string, std::string>, int> labels;
  for (const auto& [key, build] : round.builds) {
    const bool is_alone = build.is_chart && !build.is_remote && forms[build.source] == 1;
    std::string label = is_alone ? "" : build.release;
    if (const int count = ++labels[{build.source, label}]; count > 1)
      label += " " + std::to_string(count);
    const Texts& rendering = built_.at(key);
    if (!rendering.ok() || (rendering->lacks_dependency && options_.whole_charts)) continue;
    if (build.is_chart && !build.is_remote) {
      ChartUse& use = output.local_charts[build.source];
      use.has_release |= !build.release.empty();
      use.lacks_dependency &= rendering->lacks_dependency;
      for (const std::string& file : build.values_files)
        use.values_files.insert(AbsolutePath(file));
    }
    output.unrendered_policies.insert(rendering->unrendered_policies.begin(),
                                      rendering->unrendered_policies.end());
    if (rendering->texts.empty() && !rendering->lacks_dependency)
      output.empty_charts.push_back(build.source);
    const auto earlier = std::ssize(output.files);
    AddTexts(build, rendering->texts, label, round, output);
    if (selection_)
      files_of_builds_[key].assign(output.files.begin() + earlier, output.files.end());
    AddTexts(build, rendering->upgraded, label.empty() ? "upgrade" : label + " upgrade", round,
             output);
  }
  return output;
}

void ReleaseRenderer::AddTexts(const Build& build, const std::vector<RenderedText>& texts,
                               const std::string& label, const Round& round, Output& output) {
  if (build.is_chart) output.installations.emplace_back();
  for (const RenderedText& text : texts) {
    if (HoldsNothing(text.text)) continue;
    // The templates of a remote chart are not in the repository, so findings point to its release.
    const std::string file(input::RenderedSource(text.name));
    const std::string name =
        build.is_remote
            ? input::RenderedName(build.source, label + file.substr(build.source.size()))
            : input::RenderedName(file, label);
    output.files.push_back(input::TextInput(name, context_.arena.CopyString(text.text)));
    output.files.back().release_namespace = context_.arena.CopyString(build.ns);
    if (!build.deployers.empty())
      context_.deployers[name] = {build.deployers, round.deployers.at(build.source)};
    output.files.back().may_repeat_keys = build.is_chart;
    if (build.is_chart) {
      output.installations.back().push_back(output.files.back());
      variables_.AddHelmOutput(name, build.unknown);
      std::vector<RenderContext::Installer> installers;
      for (const Release& one : build.releases)
        installers.push_back({one.declared, one.expanded, build.is_remote ? "" : build.source});
      if (!build.release.empty()) context_.installers[name] = std::move(installers);
      if (build.is_remote) context_.origins.AddRemoteChart(name, build.releases.front().declared);
    } else {
      variables_.SetOwners(name, build.owners);
      context_.origins.AddBuild(name, build.edits, build.editor);
    }
  }
}

}  // namespace portcullis::project
