// The part of ReleaseRenderer that tells which files and texts each release deploys.

#include <algorithm>

#include "input/source_names.h"
#include "project/gitops/release_fields.h"
#include "project/gitops/release_renderer.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

bool HasEdits(const ReleasePlan::Chart& chart) {
  base::Arena arena;
  const auto has_values = [&arena](const std::string& text) {
    return !IsEmptyField(yaml::Parse(text, arena).value_or(doc::Value::Null()));
  };
  const auto sets_value = [](const std::string& flag) { return flag.starts_with("--set"); };
  return chart.default_values || !chart.post_renderers.empty() ||
         !chart.options.values_files.empty() ||
         std::ranges::any_of(chart.options.values, has_values) ||
         std::ranges::any_of(chart.options.flags, sets_value);
}

}  // namespace

void ReleaseRenderer::AddDeployments(const Round& round, Output& output) {
  std::map<const Build*, std::string> keys;
  for (const auto& [key, build] : round.builds) keys.emplace(&build, key);
  const auto add_build = [&](const Build* build, Deployment& deployment) {
    const Texts& rendering = built_.at(keys.at(build));
    if (!rendering.ok() || rendering->lacks_dependency) deployment.is_rendered = false;
    deployment.files.append_range(files_of_builds_[keys.at(build)]);
  };
  for (std::size_t number = 0; number < round.releases.size(); ++number) {
    const auto& [release, parent, plan, builds] = round.releases[number];
    Deployment of_paths{release.declared, release.expanded, parent, number, plan.unchecked};
    auto build = builds.begin();
    for (const ReleasePlan::Chart& chart : plan.charts) {
      Deployment& of_chart = output.deployments.emplace_back(of_paths);
      of_chart.is_chart = true;
      of_chart.chart = chart.directory;
      of_chart.has_edits = HasEdits(chart);
      add_build(*build++, of_chart);
    }
    if (plan.paths.empty() && !plan.charts.empty()) continue;
    if (plan.paths.empty()) {
      of_paths.unchecked.append_range(plan.remote_charts);
      of_paths.is_rendered = of_paths.unchecked.empty();
    }
    for (const ReleasePlan::Path& path : plan.paths) {
      of_paths.parts.insert_range(path.parts);
      of_paths.has_edits = of_paths.has_edits || !path.edits.empty();
      if (const Build* own = *build++; own != nullptr) {
        add_build(own, of_paths);
      } else {
        AddUnchangedPath(path.source, release.declared.input.starts_with('/'), of_paths);
      }
    }
    output.deployments.push_back(std::move(of_paths));
  }
}

void ReleaseRenderer::AddUnchangedPath(const std::string& path, bool is_shown_whole,
                                       Deployment& deployment) {
  const std::string shown = is_shown_whole ? path : ShownPath(path);
  if (!IsDirectory(path)) {
    if (input::HasManifestExtension(path)) deployment.files.push_back({.path = shown});
  } else if (IsLink(path) || !index_.graph().IsBuildable(path)) {
    // A link may lead back to a directory above it.
    if (IsLink(path) && IsAtOrBelow(path, AbsolutePath(path))) return;
    for (const std::string& entry : index_.graph().EntriesOf(path))
      AddUnchangedPath(entry, is_shown_whole, deployment);
  } else if (const auto built = std::ranges::find(sources_, input::RenderedName(shown, {}),
                                                  &input::InputFile::path);
             built != sources_.end() && !unbuilt_.contains(shown)) {
    deployment.files.push_back(*built);
  } else if (selection_->needs(path)) {
    // The kustomization is a base of another, so it has not been built by itself.
    const base::Result<std::string> text = BuilderOf(shown, {})();
    if (!text.ok()) {
      deployment.is_rendered = false;
      return;
    }
    const std::string name = input::RenderedName(shown, {});
    context_.origins.AddBuild(name);
    deployment.files.push_back(input::TextInput(name, context_.arena.CopyString(*text)));
  }
}

}  // namespace portcullis::project
