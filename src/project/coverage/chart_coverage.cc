#include "project/coverage/chart_coverage.h"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <iterator>
#include <map>

#include "base/join.h"
#include "project/discovery/computed_names.h"
#include "project/discovery/other_tools.h"
#include "project/files/file_kind.h"
#include "project/gitops/application_sets.h"
#include "project/gitops/release_fields.h"

namespace portcullis::project {
namespace {

namespace fs = std::filesystem;

// Maps the absolute path of each template to its rendered text.
using RenderedSources = std::map<std::string, std::string_view>;
// Maps the absolute path of each YAML file that holds no Kubernetes object to its top-level keys.
using ValuesFiles = std::map<std::string, std::vector<std::string>>;
// The templates of a chart that rendered none (`whole`) or only some (`partly`) of their objects.
struct IdleTemplates {
  std::vector<std::string> whole;
  std::vector<std::string> partly;
};

RenderedSources RenderedSourcesOf(const ReleaseRenderer::Output& output) {
  RenderedSources rendered;
  for (const input::InputFile& file : output.files) {
    if (IsRendered(file.path)) rendered.emplace(SourcePath(file.path), file.text.value_or(""));
  }
  return rendered;
}

// Returns the files below the subdirectory `part` of the chart, relative to the chart. Names that
// begin with `_` are left out.
std::vector<std::string> ChartFilesIn(const std::string& chart, const std::string& part) {
  std::vector<std::string> files;
  for (const std::string& file : VisibleFilesBelow(chart + part)) {
    if (!FileNameOf(file).starts_with('_')) files.push_back(file.substr(chart.size() + 1));
  }
  return files;
}

// Returns true if the template `file` defines objects that are missing from its rendered `output`.
// Helm renders objects from a file of any name, but a file without a manifest's extension usually
// holds only helpers.
bool HasIdleObjects(const std::string& file, std::string_view output) {
  const std::string text = FileText(file);
  if (output.empty() && input::HasManifestExtension(file)) return !HoldsNothing(text);
  return !std::ranges::includes(KindsInTemplate(output), KindsInTemplate(text));
}

// Adds to `idle` the templates of the chart and its subcharts that rendered none or only some of
// their objects. `output` is the directory under which Helm names the chart's output, which for a
// subchart ends in its name or alias. `shown` is that directory relative to the top chart.
void FindIdleTemplates(Graph& graph, const std::string& chart, const std::string& output,
                       const std::string& shown, const RenderedSources& rendered,
                       IdleTemplates& idle) {
  for (const std::string& file : ChartFilesIn(chart, "/templates")) {
    const auto text = rendered.find(AbsolutePath(output + "/" + file));
    const std::string_view given = text == rendered.end() ? "" : text->second;
    const std::string path = chart + "/" + file;
    if (file.ends_with("NOTES.txt") || !HasIdleObjects(path, given)) continue;
    (given.empty() ? idle.whole : idle.partly).push_back(shown + file);
  }
  std::map<std::string, std::string, std::less<>> directories;  // by the name of the subchart
  for (const std::string& entry : VisibleEntriesOf(chart + "/charts")) {
    // Symbolic links are skipped, because one may lead back to the chart.
    if (graph.ChartIn(entry) != nullptr && !IsLink(entry))
      directories.emplace(graph.ChartIn(entry)->metadata.StringAt("name"), entry);
  }
  std::map<std::string, std::string> subcharts(directories.begin(), directories.end());  // by alias
  for (const doc::Value& dependency : graph.ChartIn(chart)->dependencies) {
    const std::string name(dependency.StringAt("name"));
    const std::string alias(dependency.StringAt("alias", name));
    const std::string prefix = AbsolutePath(output + "/charts/" + alias) + "/";
    const auto first = rendered.lower_bound(prefix);
    if (const auto local = directories.find(name); local != directories.end()) {
      subcharts.erase(name);
      subcharts[alias] = local->second;
    } else if (!dependency.StringAt("condition").empty() &&
               (first == rendered.end() || !first->first.starts_with(prefix))) {
      idle.whole.push_back(shown + "charts/" + alias);
    }
  }
  for (const auto& [alias, directory] : subcharts)
    FindIdleTemplates(graph, directory, output + "/charts/" + alias,
                      shown + "charts/" + alias + "/", rendered, idle);
}

// Adds the file to `files` if it may hold Helm values: it has top-level keys, but no `apiVersion`.
void AddValuesFile(const std::string& path, ValuesFiles& files) {
  const std::string name = fs::path(path).filename().string();
  if (!input::HasManifestExtension(name) || name.ends_with(".schema.json") ||
      IsKustomizationName(name))
    return;
  std::vector<std::string> keys = OuterKeys(FileText(path));
  if (!keys.empty() && std::ranges::count(keys, "apiVersion") == 0)
    files.emplace(AbsolutePath(path), std::move(keys));
}

// Returns the files that seem to hold values for `chart` and that `counts` accepts, relative to the
// chart. A file qualifies if the chart reads all its top-level keys. A file with "values" in its
// path only needs to lie in the chart, or to have one key that the chart reads.
std::vector<std::string> ValuesFilesOf(const std::string& chart, ValuesFiles loose,
                                       const std::function<bool(const std::string&)>& counts) {
  const std::string root = AbsolutePath(chart);
  const std::string parent = fs::path(root).parent_path().string();
  std::string templates;
  for (const std::string& file : ChartFilesIn(root, "")) {
    if (file.starts_with("templates/")) {
      templates += FileText(root + "/" + file);
    } else if (!file.starts_with("charts/") && !file.starts_with("crds/") &&
               file != "values.yaml") {
      AddValuesFile(root + "/" + file, loose);
    }
  }
  for (const std::string& file : VisibleEntriesOf(parent)) {
    if (FileNameOf(file).find("values") != std::string::npos && !LiesInChart(file))
      AddValuesFile(file, loose);
  }
  const std::vector<std::string> defaults = OuterKeys(FileText(root + "/values.yaml"));
  const auto is_read = [&](const std::string& key) {
    return std::ranges::count(defaults, key) != 0 || templates.contains(".Values." + key);
  };
  std::vector<std::string> unused;
  for (const auto& [path, keys] : loose) {
    std::string shown = fs::path(path).lexically_relative(root).string();
    const bool is_named = shown.contains("values");
    const bool fits = is_named ? !shown.starts_with("..") || std::ranges::any_of(keys, is_read)
                               : std::ranges::all_of(keys, is_read);
    if (fits && counts(path)) unused.push_back(std::move(shown));
  }
  return unused;
}

// Returns the possible values files among `files` that lie in no chart.
ValuesFiles LooseValuesFiles(std::span<const input::InputFile> files) {
  ValuesFiles found;
  for (const input::InputFile& file : files) {
    if (!file.text && file.spool == nullptr) AddValuesFile(file.path, found);
  }
  std::erase_if(found, [](const auto& file) { return LiesInChart(file.first); });
  return found;
}

// Returns the values files that any release names, including releases of remote charts and of other
// clusters. Each of those releases is checked or reported separately.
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
  base::Arena arena;
  std::vector<input::Document> applications;
  for (const char* kind : {"Application", "ApplicationSet"}) {
    for (const GitOpsIndex::Object& object : index.OfKind(kind))
      std::ranges::move(ExpandRelease(object.document, index, arena),
                        std::back_inserter(applications));
  }
  for (const input::Document& application : applications) {
    for (const doc::Value& source : ArgoSources(FieldAt(application.root, {"spec"}))) {
      for (const doc::Value& file : doc::Items(FieldAt(source, {"helm"}), "valueFiles")) {
        const std::string_view name = file.is_string() ? file.as_string() : "";
        if (name.starts_with('$')) {  // `$ref/path` names a file in another source.
          add(application, name.substr(name.find('/') + 1));
        } else if (!name.empty() && source.StringAt("chart").empty()) {
          add(application, std::filesystem::path(source.StringAt("path")) / name);
        }
      }
    }
  }
  return files;
}

// Returns the files of other tools that install charts. They may lie anywhere, so the whole
// repository of each path in `resources` is searched.
std::vector<ToolFile> InstallersAround(const InputPaths& resources, GitOpsIndex& index) {
  std::set<std::string> roots = resources.Repositories();
  std::ranges::copy_if(resources.paths(), std::inserter(roots, roots.end()),
                       [](const std::string& path) { return RepositoryOf(path).empty(); });
  std::vector<ToolFile> installers;
  SearchFilter filter(index.options());
  for (const std::string& root : roots)
    std::ranges::move(ChartInstallersIn(root, /*with_yaml=*/true, filter),
                      std::back_inserter(installers));
  return installers;
}

}  // namespace

void RecordOtherValues(const ReleaseRenderer::Output& output, const InputPaths& resources,
                       GitOpsIndex& index, FoundFiles& found, Repairs& repairs) {
  constexpr std::size_t kMostNames = 3;
  if (output.local_charts.empty()) return;
  const RenderedSources rendered = RenderedSourcesOf(output);
  const ValuesFiles loose = LooseValuesFiles(output.files);
  const std::set<std::string> of_releases = ValuesFilesOfReleases(index);
  const std::vector<ToolFile> installers = InstallersAround(resources, index);
  for (const auto& [chart, use] : output.local_charts) {
    const std::string root = AbsolutePath(chart);
    found.AddUsedValues(use.values_files);
    // Nothing is reported for a chart that lacks a dependency. Its values may configure the
    // dependency, and the dependency's defaults may complete its objects.
    if (use.lacks_dependency) {
      repairs.AddValues(root, "a dependency that was not fetched");
      continue;
    }
    const auto is_wanted = [&](const std::string& file) {
      return resources.Overlaps(root) || resources.Contains(file);
    };
    const auto counts = [&, &use = use](const std::string& file) {
      if (use.values_files.contains(file) || index.files().IsOmitted(file)) return false;
      // A file that a kustomization reads is not reported, because it may go into the ConfigMap
      // from which a release takes its values.
      return !use.has_release ||
             (is_wanted(file) && !of_releases.contains(file) &&
              index.graph().DescriptionOf(file).empty() && !file.starts_with(root + "/ci/") &&
              !file.starts_with(root + "/tests/"));
    };
    std::vector<std::string> phrases;
    const auto add = [&, &chart = chart](const char* code, const char* start,
                                         const std::vector<std::string>& names,
                                         std::vector<std::string> UncheckedReason::* texts) {
      for (const std::string& name : names) {
        UncheckedReason reason{Gap::kChartValues, code + name, start + name};
        reason.*texts = {FileText(JoinPath(root, name))};
        found.AddUsedValues({JoinPath(root, name)});
        found.record().AddGap({std::move(reason), chart});
      }
      if (!names.empty()) phrases.push_back(start + base::JoinSome(names, kMostNames));
    };
    IdleTemplates idle;
    if (!use.has_release) FindIdleTemplates(index.graph(), root, root, "", rendered, idle);
    add("idle:", "no object from ", idle.whole, &UncheckedReason::verbatim);
    add("partly-idle:", "no object from a part of ", idle.partly, &UncheckedReason::verbatim);
    const std::vector<std::string> unused = ValuesFilesOf(chart, loose, counts);
    add("values-file:", use.has_release ? "no release uses " : "not used: ", unused,
        &UncheckedReason::unread);
    std::vector<std::string> tools;
    for (const auto& [file, tool, configured, has_remote_chart] : installers) {
      if (!configured.contains(root) && !configured.contains(JoinPath(root, "../*"))) continue;
      if (!is_wanted(file)) continue;
      phrases.push_back("it gets values from " + tools.emplace_back(ShownPath(file)));
      const std::string code = "tool:" + fs::path(file).lexically_relative(root).string();
      UncheckedReason reason{Gap::kChartValues, code, phrases.back(), {FileText(file)}};
      if (tool != kShell) {
        const NamedValues named = ValuesNamedIn(index.graph(), file, reason.unread.front());
        named.AddTo(reason);
        found.AddUsedValues(named.all);
      }
      found.record().AddGap({std::move(reason), chart});
    }
    if (!use.has_release && use.values_files.empty() && index.options().helm_set.empty() &&
        !(tools.empty() && unused.empty()))
      repairs.AddValues(root,
                        tools.empty() ? ShownPath(JoinPath(root, unused.front())) : tools.front());
    if (!phrases.empty()) found.AddPartlyRenderedChart(chart, base::Join(phrases, "; "));
  }
}

void RecordRemoteInstallers(const InputPaths& resources, SearchFilter& filter, FoundFiles& found) {
  for (const std::string& path : resources.paths()) {
    for (const ToolFile& installer : ChartInstallersIn(path, /*with_yaml=*/false, filter)) {
      if (installer.has_remote_chart) found.AddRemoteInstaller(ShownPath(installer.file));
    }
  }
}

}  // namespace portcullis::project
