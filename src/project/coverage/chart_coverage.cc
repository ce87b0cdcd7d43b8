#include "project/coverage/chart_coverage.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <iterator>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/join.h"
#include "doc/edit.h"
#include "project/coverage/chart_installers.h"
#include "project/coverage/chart_values.h"
#include "project/gitops/kustomize_edits.h"

namespace portcullis::project {
namespace {

// The values files that releases name, also those of remote charts and of other clusters. Each of
// those releases is accounted for by itself.
std::set<std::string> ValuesFilesOfReleases(GitOpsIndex& index) {
  std::set<std::string> files;
  const auto add = [&](const input::Document& from, const std::filesystem::path& path) {
    const std::string directory = index.LocalDirectory(from, {}, path.parent_path().string());
    if (!directory.empty()) files.insert(AbsolutePath(directory + "/" + path.filename().string()));
  };
  for (const char* kind : {"HelmRelease", "HelmChart"}) {
    for (const GitOpsIndex::Object& object : index.OfKind(kind)) {
      const doc::Value spec = FieldAt(object.document.root, {"spec"});
      for (const doc::Value& chart : {spec, FieldAt(spec, {"chart", "spec"})}) {
        for (const doc::Value& file : doc::Items(chart, "valuesFiles")) {
          if (file.is_string()) add(object.document, file.as_string());
        }
      }
    }
  }
  for (const GitOpsIndex::Object& object : index.OfKind("Application")) {
    for (const doc::Value& source : ArgoSources(FieldAt(object.document.root, {"spec"}))) {
      for (const doc::Value& file : doc::Items(FieldAt(source, {"helm"}), "valueFiles")) {
        const std::string_view name = file.is_string() ? file.as_string() : "";
        if (name.starts_with('$')) {  // another source
          add(object.document, name.substr(name.find('/') + 1));
        } else if (!name.empty() && source.StringAt("chart").empty()) {
          add(object.document, std::filesystem::path(source.StringAt("path")) / name);
        }
      }
    }
  }
  return files;
}

// Pipelines and scripts lie anywhere in a repository.
std::vector<ChartInstaller> InstallersAround(const InputPaths& resources, GitOpsIndex& index) {
  std::set<std::string> roots = resources.Repositories();
  std::ranges::copy_if(resources.paths(), std::inserter(roots, roots.end()),
                       [](const std::string& path) { return RepositoryOf(path).empty(); });
  std::vector<ChartInstaller> installers;
  SearchFilter filter(index.options());
  for (const std::string& root : roots)
    std::ranges::move(ChartInstallersIn(root, /*hidden=*/true, filter),
                      std::back_inserter(installers));
  return installers;
}

}  // namespace

void RecordOtherValues(const ReleaseRenderer::Output& output, const InputPaths& resources,
                       GitOpsIndex& index, FoundFiles& found) {
  constexpr std::size_t kMostNames = 3;
  if (output.local_charts.empty()) return;
  const RenderedSources rendered = SourcesAmong(output.files);
  const ValuesFiles loose = LooseValuesFiles(output.files);
  const std::set<std::string> of_releases = ValuesFilesOfReleases(index);
  const std::vector<ChartInstaller> installers = InstallersAround(resources, index);
  for (const auto& [chart, use] : output.local_charts) {
    const std::string root = AbsolutePath(chart);
    const auto is_wanted = [&](const std::string& file) {
      return resources.Overlaps(root) || resources.Contains(file);
    };
    const auto counts = [&, &use = use](const std::string& file) {
      if (use.values_files.contains(file) || index.files().IsOmitted(file)) return false;
      // A kustomization may put a file into the ConfigMap that a release takes its values from.
      return !use.has_release ||
             (is_wanted(file) && !of_releases.contains(file) && !found.IsNamedAsData(file) &&
              !file.starts_with(root + "/ci/") && !file.starts_with(root + "/tests/"));
    };
    std::vector<std::string> phrases;
    const auto add = [&](const char* start, const std::vector<std::string>& names) {
      if (!names.empty()) phrases.push_back(start + base::JoinSome(names, kMostNames));
    };
    if (!use.has_release) add("no object from ", IdleTemplatesOf(chart, rendered));
    add(use.has_release ? "no release uses " : "not used: ", ValuesFilesOf(chart, loose, counts));
    std::vector<std::string> tools;
    for (const ChartInstaller& installer : installers) {
      if (installer.configured.contains(root) && is_wanted(installer.file))
        tools.push_back(ShownPath(installer.file));
    }
    add("it gets values from ", tools);
    if (!phrases.empty()) found.AddPartlyRenderedChart(chart, base::Join(phrases, "; "));
  }
}

void RecordRemoteInstallers(const InputPaths& resources, GitOpsIndex& index, FoundFiles& found) {
  SearchFilter filter(index.options());
  std::set<std::string> files;
  for (const std::string& path : resources.paths()) {
    for (const ChartInstaller& installer : ChartInstallersIn(path, /*hidden=*/false, filter)) {
      if (installer.has_remote_chart && !found.IsNamedAsData(installer.file))
        files.insert(ShownPath(installer.file));
    }
  }
  for (const std::string& file : files) {
    found.AddUncheckedRelease(file, file, InputUse::kResources,
                              "it seems to install a chart that is not in this repository; use: "
                              "helm template ... | " +
                                  std::string(kPipeToApply),
                              Gap::kRemoteChart);
  }
}

}  // namespace portcullis::project
