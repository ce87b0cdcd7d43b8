#include "project/coverage/outside_releases.h"

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "input/document_stream.h"
#include "project/coverage/chart_coverage.h"
#include "project/files/file_kind.h"
#include "project/gitops/application_sets.h"
#include "project/gitops/release_revisions.h"
#include "project/gitops/release_sources.h"
#include "project/gitops/releases.h"

namespace portcullis::project {
namespace {

// Returns true if the file holds objects that would be deployed. A file that a kustomization lists
// always does. Any other file is parsed, because documentation and data may lie beside manifests.
bool IsDeployedFile(const std::string& path, Graph& graph) {
  if (graph.IsListed(path)) return true;
  if (!input::HasManifestExtension(path)) return false;
  input::DocumentStream stream({{.path = path}});
  for (input::Document document; stream.Next(&document);) {
    if (document.role != input::DocumentRole::kToolConfig) return true;
  }
  return false;
}

// Returns the paths of the directory's kustomization file, and of the patches and data that it
// names.
std::vector<std::string> FilesNamedIn(const std::string& directory, Graph& graph) {
  const Kustomization* kustomization = graph.KustomizationIn(directory);
  if (kustomization == nullptr) return {};
  std::vector<std::string> paths = {kustomization->file};
  for (const Kustomization::File& file : kustomization->files) paths.push_back(file.path);
  return paths;
}

bool HasVariables(const std::string& path) {
  return FileText(path).find("${") != std::string::npos;
}

// Implements FirstUncheckedPart. `visited` holds the paths that were already searched.
std::string FindUnchecked(const std::string& path, GitOpsIndex& index, const FoundFiles& found,
                          std::set<std::string>& visited) {
  if (!visited.insert(path).second || found.IsAccountedFor(path)) return {};
  Graph& graph = index.graph();
  const auto unless_omitted = [&] { return index.files().IsOmitted(path) ? "" : path; };
  if (!IsDirectory(path)) {
    const InputPaths& inputs = index.files().inputs();
    const bool is_read = inputs.Contains(path) || inputs.Contains(AbsolutePath(path));
    if (is_read && !found.IsReplaced(path)) return {};
    return IsDeployedFile(path, graph) ? unless_omitted() : "";
  }
  if (graph.HasPatches(path)) return unless_omitted();
  for (const std::string& entry : graph.EntriesOf(path)) {
    if (std::string part = FindUnchecked(entry, index, found, visited); !part.empty()) return part;
  }
  return {};
}

// Finds resources that a release outside the inputs deploys in a form that was not checked.
class MissedResources {
 public:
  // Tells whether a release among the inputs deploys a path.
  using IsSelected = std::function<bool(const std::string&)>;

  // All arguments are borrowed.
  MissedResources(const InputPaths& resources, GitOpsIndex& index, const FoundFiles& found,
                  IsSelected is_selected)
      : resources_(resources), index_(index), found_(found), is_selected_(std::move(is_selected)) {}

  // Returns true if deploying `path` with these effects gives a resource in a form that was not
  // checked.
  bool AnyIn(const std::string& path, ReleaseEffects effects) {
    // The provisional answer, false, also stops the recursion if kustomizations form a cycle.
    const auto [answer, is_new] = answers_.try_emplace({path, effects}, false);
    if (is_new) answer->second = Search(path, effects);
    return answer->second;
  }

 private:
  bool Search(const std::string& path, ReleaseEffects effects) {
    Graph& graph = index_.graph();
    const auto counts = [&] { return !is_selected_(path) && !index_.files().IsOmitted(path); };
    if (IsLink(path) && Exists(path) && AnyIn(AbsolutePath(path), effects)) return true;
    const bool is_resource = resources_.Contains(path);
    if (IsLink(path) || !IsDirectory(path)) {
      return is_resource && IsAffected(path, effects) && IsDeployedFile(path, graph) && counts();
    }
    if (effects.renders_charts && IsChart(path)) {
      if (resources_.Overlaps(path)) return counts();
      if (!HasKustomization(path)) return false;
    }
    if (is_resource && found_.IsAccountedFor(path)) return IsAffected(path, effects) && counts();
    if (graph.HasPatches(path)) {
      const auto is_named = [&](const std::string& file) { return resources_.Contains(file); };
      if ((is_resource || std::ranges::any_of(FilesNamedIn(path, graph), is_named)) && counts())
        return true;
      effects.changes_objects = true;
    }
    return std::ranges::any_of(graph.EntriesOf(path),
                               [&](const std::string& entry) { return AnyIn(entry, effects); });
  }

  // Returns true if the deployed form of `path` may differ from what was checked. `path` is a file,
  // or a kustomization that was built.
  bool IsAffected(const std::string& path, ReleaseEffects effects) {
    if (effects.changes_objects || (found_.IsReplaced(path) && !found_.IsAccountedFor(path)))
      return true;
    if (!effects.sets_namespace && !effects.substitutes) return false;
    Graph& graph = index_.graph();
    const bool sets_namespace =
        effects.sets_namespace && !SetsNamespace(graph.KustomizationIn(path));
    return std::ranges::any_of(graph.PartsOf(path, {}), [&](const std::string& part) {
      return (sets_namespace && LacksNamespace(part)) ||
             (effects.substitutes &&
              (HasVariables(part) || std::ranges::any_of(FilesNamedIn(part, graph), HasVariables)));
    });
  }

  const InputPaths& resources_;
  GitOpsIndex& index_;
  const FoundFiles& found_;
  IsSelected is_selected_;
  std::map<std::pair<std::string, ReleaseEffects>, bool> answers_;
};

// Returns the git repositories that contain the resources. Ignored paths, such as build output, are
// skipped, because nothing is deployed from them.
std::set<std::string> RepositoriesOf(const InputPaths& resources, RepositoryFiles& files) {
  std::set<std::string> repositories;
  for (const std::string& path : resources.paths()) {
    std::string repository = RepositoryOf(path);
    if (!repository.empty() && !repositories.contains(repository) && !files.IsOmitted(path))
      repositories.insert(std::move(repository));
  }
  return repositories;
}

// Searches one git repository for releases outside the inputs that deploy the checked manifests,
// and records them in `found`.
class OutsideSearch {
 public:
  OutsideSearch(const InputPaths& resources, const std::string& repository, GitOpsIndex& index,
                FoundFiles& found)
      : repository_(repository),
        index_(index),
        found_(found),
        changed_(resources, index, found, [](const std::string&) { return false; }),
        missed_(resources, index, found,
                [this](const std::string& path) { return IsSelected(path); }) {}

  void RecordReleases() {
    const std::vector<GitOpsIndex::Object>& objects = index_.OutsideObjects(repository_);
    for (const GitOpsIndex::Object& object : objects) {
      if (!IsRelease(object.document.api_version, object.document.kind)) continue;
      releases_.push_back({object, index_.ChangesTo(object.document)});
    }
    for (const Release& parent : releases_) PassOnChanges(parent);
    for (const Release& release : releases_) {
      const input::Document& document = release.object.document;
      const auto sources = SourcesOf(document, release.changes, release.inherited, index_);
      RecordRevision(document, sources);
      if (!AnyIn(changed_, sources)) continue;
      if (AnyIn(missed_, sources)) {
        found_.AddUncheckedRelease(document, InputUse::kResources,
                                   {{Gap::kRelease, "outside", Reason(release)}});
      } else if (!found_.IsReplaced(release.object.path)) {
        found_.AddUnselectedRelease(document);
      }
    }
  }

  void RecordUnparsedFiles() {
    for (const input::InputFile& file : index_.files().Outside(repository_)) {
      const bool is_template = index_.IsInChart(file.path);
      if (!is_template && !index_.HasErrors(file.path)) continue;
      const std::string text = input::ReadWhole(file).value_or("");
      // A template outside a chart is skipped, because neither Flux nor Argo CD renders it.
      if (is_template ? !MayHoldGitOps(file) : HasTemplateActions(text)) continue;
      const std::multiset<std::string_view> kinds = KindsInTemplate(text);
      if (!kinds.empty() && std::ranges::none_of(kinds, [](std::string_view kind) {
            return kind.starts_with("Application") || kind == "Kustomization";
          }))
        continue;
      const std::string shown = ShownPath(file.path);
      input::Document from;
      from.input = shown;
      if (!AnyIn(missed_, SourcesOfTemplate(from, text, index_))) continue;
      found_.AddUncheckedRelease(
          shown, InputUse::kResources,
          {Gap::kRelease, "outside",
           is_template ? "this template may deploy the resources with changes that were "
                         "not applied; add its chart to the resources and use --render"
                       : "it may deploy the resources, but cannot be parsed; add it to the "
                         "resources to see why"});
    }
  }

 private:
  struct Release {
    const GitOpsIndex::Object& object;
    std::vector<OutsideChange> changes;
    ReleaseEffects inherited = {};  // The effects that come from a patched parent release.
  };

  static std::string Reason(const Release& release) {
    if (!release.changes.empty()) {
      return "it is patched by " + ShownPath(release.changes.front().file) +
             ", which was not applied; add that directory to the resources and use --render";
    }
    if (release.object.document.kind.ends_with("Set"))
      return "it may deploy the resources with changes; add this file to the resources and use "
             "--render";
    return "it deploys the resources with an overlay, patches, values or a namespace, which was "
           "not applied; add this file and its path to the resources and use --render";
  }

  static bool AnyIn(MissedResources& resources, const std::vector<ReleaseSource>& sources) {
    return std::ranges::any_of(sources, [&](const ReleaseSource& source) {
      return resources.AnyIn(source.path, source.effects);
    });
  }

  // Records a release as unchecked if it deploys the resources from another git revision, where
  // they may differ from the working tree.
  void RecordRevision(const input::Document& release, std::vector<ReleaseSource> sources) {
    const std::vector<UncheckedReason> reasons = WhyOtherRevision(release, index_);
    if (reasons.empty()) return;
    for (ReleaseSource& source : sources) source.effects.changes_objects = true;
    if (AnyIn(missed_, sources)) found_.AddUncheckedRelease(release, InputUse::kResources, reasons);
  }

  // A patch may give `parent` Flux variables. If `parent` is patched and substitutes variables,
  // this marks the releases that it deploys and that contain `${` as subject to that substitution.
  void PassOnChanges(const Release& parent) {
    if (parent.changes.empty()) return;
    std::set<std::string> parts;
    bool substitutes = false;
    for (const ReleaseSource& source :
         SourcesOf(parent.object.document, parent.changes, {}, index_)) {
      index_.graph().CollectParts(source.path, parts);
      substitutes = substitutes || source.effects.substitutes;
    }
    for (Release& child : releases_) {
      if (&child == &parent || !parts.contains(child.object.path)) continue;
      const input::Document& document = child.object.document;
      child.inherited.substitutes |= substitutes && document.source.text().contains("${");
    }
  }

  // Returns true if a release among the inputs deploys `path`. By passing that release, the user
  // has selected the cluster for which the path is checked.
  bool IsSelected(const std::string& path) {
    if (selected_) return selected_->contains(path);
    selected_.emplace();
    // Releases that were read only as lookup data or old objects select nothing.
    std::set<std::string> outside;
    for (const Release& release : releases_) outside.insert(release.object.path);
    for (const GitOpsIndex::Object& object : index_.Releases()) {
      if (!object.is_input || outside.contains(object.path)) continue;
      base::Arena arena;
      for (const input::Document& release : ExpandRelease(object.document, index_, arena)) {
        ReleasePlan plan = PlanRelease(release, index_);
        for (ReleasePlan::Path& planned : plan.paths) selected_->merge(planned.parts);
        for (const ReleasePlan::Chart& chart : plan.charts) selected_->insert(chart.directory);
      }
    }
    return selected_->contains(path);
  }

  const std::string& repository_;
  GitOpsIndex& index_;
  FoundFiles& found_;
  // Unlike `missed_`, this also counts paths that releases among the inputs deploy.
  MissedResources changed_;
  MissedResources missed_;
  std::vector<Release> releases_;
  std::optional<std::set<std::string>> selected_;
};

}  // namespace

std::string FirstUncheckedPart(const std::string& source, GitOpsIndex& index,
                               const FoundFiles& found) {
  std::set<std::string> visited;
  return FindUnchecked(source, index, found, visited);
}

void RecordOutsideReleases(const InputPaths& resources, GitOpsIndex& index, FoundFiles& found) {
  for (const std::string& repository : RepositoriesOf(resources, index.files())) {
    OutsideSearch search(resources, repository, index, found);
    search.RecordReleases();
    search.RecordUnparsedFiles();
  }
}

}  // namespace portcullis::project
