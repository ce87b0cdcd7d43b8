#include "project/gitops/release_renderer.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "input/document_stream.h"
#include "input/source_names.h"
#include "project/file_kind.h"
#include "project/gitops/overlay.h"

namespace portcullis::project {
namespace {

base::Result<std::vector<RenderedText>> RenderReleaseChart(const ReleasePlan::Chart& chart,
                                                           const std::string& shown) {
  PC_ASSIGN(std::vector<RenderedText> texts, RenderChart(shown, chart.options));
  if (chart.post_renderers.empty() || texts.empty()) return texts;
  std::string all;
  for (const RenderedText& text : texts) all += text.text;
  for (const std::string& edits : chart.post_renderers) {
    PC_ASSIGN(all, PostRender(all, edits));
  }
  return std::vector<RenderedText>{{shown, std::move(all)}};
}

base::Result<std::vector<RenderedText>> RenderReleasePath(const ReleasePlan::Path& path,
                                                          const std::string& shown,
                                                          std::span<const std::string> flags) {
  std::error_code error;
  if (path.edits.empty() && std::filesystem::is_directory(path.source, error))
    return RenderKustomization(shown, flags);
  PC_ASSIGN(std::string text, path.edits.empty() ? input::ReadWhole({.path = path.source})
                                                 : BuildWithEdits(path.source, path.edits, flags));
  return std::vector<RenderedText>{{shown, std::move(text)}};
}

}  // namespace

ReleaseRenderer::Output ReleaseRenderer::Run(const std::vector<input::InputFile>& sources,
                                             const std::set<std::string>& charts,
                                             const std::set<std::string>& bases) {
  constexpr int kMaxRounds = 12;
  HelmOptions defaults;
  defaults.values_files = options_.helm_values;
  for (const std::string& assignment : options_.helm_set)
    defaults.flags.push_back("--set=" + assignment);
  Output output;
  output.files = sources;
  index_.AddInputs(output.files);
  Round last;
  for (int i = 0; i < kMaxRounds; ++i) {
    variables_.Invalidate();
    Round round;
    input::DocumentStream stream(output.files, {.keep_limit = 0});
    for (input::Document release; stream.Next(&release, IsRelease);)
      AddRelease(release, bases, round);
    for (const std::string& chart : charts) {
      if (!round.charts.contains(AbsolutePath(chart)))
        AddChart({AbsolutePath(chart), defaults}, chart, round);
    }
    const auto is_same = [](const auto& a, const auto& b) {
      return a.first == b.first && a.second.owners == b.second.owners;
    };
    if (std::ranges::equal(round.builds, last.builds, is_same) &&
        (round.changed.empty() || round.unchanged == last.unchanged)) {
      return output;
    }
    index_.RemoveInputs(output.files.size());
    output = Assemble(sources, round);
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
  const auto shown = [&](const std::filesystem::path& path) {
    return (release.input.starts_with('/') ? path : path.lexically_proximate(AbsolutePath(".")))
        .string();
  };
  std::vector<Substituted> variants;
  if (options_.gitops) variants = variables_.Variants(release, arena_);
  if (variants.empty()) variants.emplace_back().object = release.root;
  for (const Substituted& variant : variants) {
    release.root = variant.object;
    const ReleasePlan plan = PlanRelease(release, index_);
    for (const ReleasePlan::Chart& chart : plan.charts) {
      round.charts.insert(chart.directory);
      AddChart(chart, shown(chart.directory), round).unknown = variant.unknown;
    }
    for (const ReleasePlan::Path& path : plan.paths) {
      (path.changes_objects() ? round.changed : round.unchanged)
          .insert(path.parts.begin(), path.parts.end());
      if (!path.changes_objects() && !bases.contains(path.source)) continue;
      Build& build = AddPath(path, shown(path.source), round);
      build.release = release.name();
      build.owners.insert(id);
    }
  }
}

ReleaseRenderer::Build& ReleaseRenderer::AddChart(const ReleasePlan::Chart& chart,
                                                  const std::string& shown, Round& round) {
  const HelmOptions& helm = chart.options;
  std::string key = shown + '\0' + helm.release + '\0' + helm.ns;
  for (const auto* list : {&helm.values_files, &helm.values, &helm.flags, &chart.post_renderers}) {
    for (const std::string& text : *list) key.append(1, '\0').append(text);
  }
  if (!built_.contains(key)) built_.emplace(key, RenderReleaseChart(chart, shown));
  return round.builds.try_emplace(key, Build{shown, helm.release, helm.ns, true}).first->second;
}

ReleaseRenderer::Build& ReleaseRenderer::AddPath(const ReleasePlan::Path& path,
                                                 const std::string& shown, Round& round) {
  const std::string key = shown + '\n' + path.ns + '\n' + path.edits;
  if (!built_.contains(key))
    built_.emplace(key, RenderReleasePath(path, shown, options_.kustomize_flags));
  return round.builds.try_emplace(key, Build{shown, {}, path.ns}).first->second;
}

ReleaseRenderer::Output ReleaseRenderer::Assemble(const std::vector<input::InputFile>& sources,
                                                  const Round& round) {
  Output output;
  for (const input::InputFile& file : sources) {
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
    std::string label = build.is_chart && forms[build.source] == 1 ? "" : build.release;
    if (const int count = ++labels[{build.source, label}]; count > 1)
      label += " " + std::to_string(count);
    const Texts& texts = built_.at(key);
    if (!texts.ok()) {
      base::Error& error = output.errors.emplace_back(texts.error());
      error.span = {build.source, 0, 0};
      if (!build.release.empty()) error.message.insert(0, "as deployed by " + build.release + ": ");
      continue;
    }
    if (texts->empty()) output.empty_charts.push_back(build.source);
    for (const RenderedText& text : *texts) {
      if (HoldsNothing(text.text)) continue;
      const std::string name = input::RenderedName(input::RenderedSource(text.name), label);
      output.files.push_back(input::TextInput(name, arena_.CopyString(text.text)));
      output.files.back().release_namespace = arena_.CopyString(build.ns);
      if (build.is_chart) {
        variables_.AddHelmOutput(name, build.unknown);
      } else {
        variables_.SetOwners(name, build.owners);
      }
    }
  }
  return output;
}

}  // namespace portcullis::project
