#ifndef PORTCULLIS_PROJECT_DISCOVERY_FOUND_FILES_H_
#define PORTCULLIS_PROJECT_DISCOVERY_FOUND_FILES_H_

// Classifies the files that a directory search found: manifests, sources of charts and
// kustomizations, and unrelated YAML or JSON. Files that the user named are never skipped.
//
//   FoundFiles found(graph);
//   found.Sort(files);
//   ... read the files; for each problem:
//   if (!found.Explains(problem)) Report(problem);
//   for (const base::Error& note : found.Notes(verbose)) Report(note);
//
// One thread.

#include <array>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "base/error.h"
#include "input/files.h"
#include "project/files/input_record.h"
#include "project/files/search.h"
#include "project/graph/graph.h"
#include "project/graph/origins.h"

namespace portcullis::project {

// Ends a hint that shows how to check the output of another tool.
inline constexpr std::string_view kPipeToApply = "portcullis apply ... -r -";

class FoundFiles {
 public:
  // With `render`, the caller renders the charts and kustomizations that Sort returns.
  explicit FoundFiles(Graph& graph, SearchOptions options = {})
      : graph_(graph), options_(std::move(options)) {}

  struct Sorted {
    std::set<std::string> charts;  // directories to render in place of the removed files
    std::set<std::string> kustomizations;
    std::set<std::string> bases;  // absolute; built only as part of other kustomizations
    input::Diagnostics problems;  // about policies among the removed files
    // Files that an unbuilt kustomization lists and that do not exist: its directory as written,
    // and the absolute path.
    std::vector<std::pair<std::string, std::string>> missing = {};
  };
  // Removes the files that are not applied as written, and records why.
  Sorted Sort(std::vector<input::InputFile>& files, InputUse use = InputUse::kResources);

  // Whether the problem is expected, because its file was found and is not a manifest.
  bool Explains(const base::Error& problem, InputUse use = InputUse::kResources);

  // For a command without --render. Hints then show only the pipe into `command`.
  void AdvisePipeInto(std::string command) { pipe_target_ = std::move(command); }

  // Records a file that holds no Kubernetes object.
  void Skip(const std::string& path, const std::string& description,
            InputUse use = InputUse::kResources);
  // The release counts once, however many reasons there are.
  void AddUncheckedRelease(const input::Document& release, InputUse use,
                           const std::vector<UncheckedReason>& reasons);
  // Returns true if the release was recorded as unchecked, from whichever build of its file.
  bool IsUnchecked(const input::Document& release);
  // For a reason with an error. Returns whether a baseline accepts it; if not, the caller reports
  // it.
  bool AddFailedRelease(const input::Document& release, const UncheckedReason& reason);
  // A custom resource whose Pods no policy has seen.
  void AddUncheckedPods(const input::Document& object, UncheckedReason reason);
  void AddUncheckedRelease(const std::string& file, InputUse use, UncheckedReason reason);
  // The file of another tool that installs a remote chart.
  void AddRemoteInstaller(const std::string& file);
  // Values files that were rendered, or that belong to an unchecked input. Paths are absolute.
  void AddUsedValues(const std::set<std::string>& files) {
    used_values_.insert(files.begin(), files.end());
  }
  // A release outside the inputs that gives way to one among them.
  void AddUnselectedRelease(const input::Document& release);
  // A kustomization that was built only as part of others that change it.
  void AddChangedBase(const std::string& directory);
  // A rendered chart. `unused` says what its values left out. The caller records the holes.
  void AddPartlyRenderedChart(const std::string& chart, const std::string& unused);
  // Whether a kustomization is built or counted as unchecked, or whether a built one includes the
  // path without changing it. `path` is absolute, as for the next.
  bool IsAccountedFor(const std::string& path) const { return accounted_.contains(path); }
  // Whether a built kustomization includes the path.
  bool IsReplaced(const std::string& path) const { return replaced_.contains(path); }
  bool HasBuilds() const { return !replaced_.empty(); }
  // Whether the file is a template that is read as it is, because its actions are comments.
  bool HasActions(std::string_view path) const { return with_actions_.contains(path); }
  // Whether the file lies anywhere in the directory of a chart that Sort has seen.
  bool IsInChart(std::string_view path) const;
  // The same for the directory of a fleet.yaml.
  bool IsInFleetBundle(const std::string& path) const;

  // Whether a file was skipped that a script might pass to Helm.
  bool HasUnknownFiles() const { return HasVagueFiles() || !UnusedValues().empty(); }
  // Summaries of what was skipped or left unchecked. With `lists` each file is named.
  base::ErrorList Notes(bool lists) const;
  InputRecord& record() { return record_; }
  Origins& origins() { return origins_; }

 private:
  const std::string& FolderOf(const std::string& path);
  std::set<std::string> ChooseKustomizations(std::span<const input::InputFile> files,
                                             Sorted& sorted);
  void RecordUnbuilt(std::span<const input::InputFile> files, const std::set<std::string>& built,
                     InputUse use, Sorted& sorted);
  std::string ForCommand(std::string hint) const;
  void AddBuilt(const std::string& path);
  bool TakeChartFile(const input::InputFile& file, InputUse use, Sorted& sorted);
  bool TakeToolFile(const input::InputFile& file, const std::string& path, InputUse use,
                    Sorted& sorted);
  void SkipNamed(const input::InputFile& file, const std::string& description, InputUse use,
                 Sorted& sorted);
  void AddUnchecked(InputUse use, const std::string& file, const UncheckedReason& reason);
  // `chart` is the directory of the chart that it belongs to, if there is one.
  void AddTemplate(const std::string& path, InputUse use, const std::string& chart = {});
  // Adds the values files that the file of another tool names to a reason about it.
  UncheckedReason WithNamedValues(UncheckedReason reason, const std::string& file,
                                  std::string_view text);
  void ListRelease(const input::Document& release, InputUse use, const UncheckedReason& reason);
  bool HasVagueFiles() const;
  std::vector<std::string> UnusedValues() const;

  Graph& graph_;
  SearchOptions options_;
  std::string pipe_target_;  // empty: the command has --render
  InputRecord record_;
  Origins origins_{graph_};
  std::array<std::unordered_set<std::string>, 3> found_;      // by InputUse
  std::map<std::string, std::string, std::less<>> absolute_;  // by directory as written
  std::map<std::pair<InputUse, std::string>, bool> judged_;   // answers of Explains
  std::map<std::string, std::string> skipped_;                // descriptions
  std::set<std::string> loose_values_;  // skipped values files outside of charts
  std::set<std::string> used_values_;
  std::set<std::string> accounted_;
  std::set<std::string> replaced_;
  std::set<std::string> templates_;
  PathSet with_actions_;
  std::set<std::string> charts_;                    // as the user would write them
  std::set<std::string> kustomizations_;            // unbuilt ones that change or add objects
  std::map<std::string, std::string> downloading_;  // unbuilt for that: absolute directory, reason
  std::vector<std::string> releases_;               // unchecked ones, with location and reason
  std::map<Gap, std::string> examples_;             // the first of those in each class
  std::set<std::string> release_ids_;               // to count each of them once
  std::set<std::string> release_places_;            // for IsUnchecked
  std::vector<std::string> custom_pods_;  // the objects of AddUncheckedPods, with location
  std::vector<std::string> unselected_;
  std::vector<std::string> fleet_bundles_;  // absolute, with a trailing slash
  std::vector<std::string> changed_bases_;
  std::vector<std::string> partly_rendered_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_DISCOVERY_FOUND_FILES_H_
