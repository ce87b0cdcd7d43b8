#include "project/coverage/outside_releases.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "project/coverage/source_coverage.h"
#include "project/files/file_kind.h"
#include "project/gitops/release_revisions.h"
#include "project/gitops/release_sources.h"
#include "project/gitops/releases.h"

namespace portcullis::project {
namespace {

// Nothing is deployed from an ignored directory, such as build output.
std::set<std::string> RepositoriesOf(const InputPaths& resources, RepositoryFiles& files) {
  std::set<std::string> repositories;
  for (const std::string& path : resources.paths()) {
    std::string repository = RepositoryOf(path);
    if (!repository.empty() && !repositories.contains(repository) && !files.IsOmitted(path))
      repositories.insert(std::move(repository));
  }
  return repositories;
}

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
        found_.AddUncheckedRelease(document, InputUse::kResources, Reason(release));
      } else if (!found_.IsReplaced(release.object.path)) {
        found_.AddUnselectedRelease(document);
      }
    }
  }

  void RecordUnparsedFiles() {
    for (const input::InputFile& file : index_.files().Outside(repository_).gitops) {
      const bool is_template = index_.IsInChart(file.path);
      if (!is_template && !index_.HasErrors(file.path)) continue;
      const std::string text = input::ReadWhole(file).value_or("");
      if (!is_template && HasTemplateActions(text)) continue;  // no controller renders it
      const auto declares = [&](std::string_view kind) {
        return text.find(kind) != std::string::npos;
      };
      if (!declares("\nkind: Application") && !declares("\nkind: Kustomization")) continue;
      const std::string shown = ShownPath(file.path);
      input::Document from;
      from.input = shown;
      if (!AnyIn(missed_, SourcesOfTemplate(from, text, index_))) continue;
      found_.AddUncheckedRelease(
          shown, shown, InputUse::kResources,
          is_template ? "this template may deploy the resources with changes that were "
                        "not applied; add its chart to the resources and use --render"
                      : "it may deploy the resources, but cannot be parsed; add it to the "
                        "resources to see why");
    }
  }

 private:
  struct Release {
    const GitOpsIndex::Object& object;
    std::vector<OutsideChange> changes;
    ReleaseEffects inherited = {};  // from a parent that is patched
  };

  static std::string Reason(const Release& release) {
    if (!release.changes.empty()) {
      return "it is patched by " + ShownPath(release.changes.front().file) +
             ", which was not applied; add that directory to the resources and use --render";
    }
    if (release.object.document.kind.ends_with("Set"))
      return "it may deploy the resources with changes, and its generators are not evaluated";
    return "it deploys the resources with an overlay, patches, values or a namespace, which was "
           "not applied; add this file and its path to the resources and use --render";
  }

  static bool AnyIn(MissedResources& resources, const std::vector<ReleaseSource>& sources) {
    return std::ranges::any_of(sources, [&](const ReleaseSource& source) {
      return resources.AnyIn(source.path, source.effects);
    });
  }

  // Whatever it deploys from another revision may differ from the resources.
  void RecordRevision(const input::Document& release, std::vector<ReleaseSource> sources) {
    const std::string reason = WhyOtherRevision(release, index_);
    if (reason.empty()) return;
    for (ReleaseSource& source : sources) source.effects.changes_objects = true;
    if (AnyIn(missed_, sources))
      found_.AddUncheckedRelease(release, InputUse::kResources, reason, Gap::kRevision);
  }

  // A patch can give a release variables for the releases that it deploys.
  void PassOnChanges(const Release& parent) {
    if (parent.changes.empty()) return;
    std::set<std::string> parts;
    bool substitutes = false;
    for (const ReleaseSource& source :
         SourcesOf(parent.object.document, parent.changes, {}, index_)) {
      index_.neighbours().CollectParts(source.path, parts);
      substitutes = substitutes || source.effects.substitutes;
    }
    for (Release& child : releases_) {
      if (&child == &parent || !parts.contains(child.object.path)) continue;
      const input::Document& document = child.object.document;
      child.inherited.substitutes |=
          substitutes && document.source.text().find("${") != std::string_view::npos;
    }
  }

  // The releases among the inputs select the cluster that is checked for what they deploy.
  bool IsSelected(const std::string& path) {
    if (selected_) return selected_->contains(path);
    selected_.emplace();
    for (const char* kind : {"Kustomization", "Application", "HelmRelease", "FluxInstance"}) {
      for (const GitOpsIndex::Object& object : index_.OfKind(kind)) {
        if (!object.is_input || !IsRelease(object.document.api_version, kind)) continue;
        // Lookup data and old objects are read, but not deployed.
        if (std::ranges::any_of(releases_, [&](const Release& outside) {
              return outside.object.path == object.path;
            }))
          continue;
        ReleasePlan plan = PlanRelease(object.document, index_);
        for (ReleasePlan::Path& planned : plan.paths) selected_->merge(planned.parts);
        for (const ReleasePlan::Chart& chart : plan.charts) selected_->insert(chart.directory);
      }
    }
    return selected_->contains(path);
  }

  const std::string& repository_;
  GitOpsIndex& index_;
  FoundFiles& found_;
  MissedResources changed_;  // whatever the releases among the inputs deploy
  MissedResources missed_;
  std::vector<Release> releases_;
  std::optional<std::set<std::string>> selected_;
};

}  // namespace

void RecordOutsideReleases(const InputPaths& resources, GitOpsIndex& index, FoundFiles& found) {
  for (const std::string& repository : RepositoriesOf(resources, index.files())) {
    OutsideSearch search(resources, repository, index, found);
    search.RecordReleases();
    search.RecordUnparsedFiles();
  }
}

}  // namespace portcullis::project
