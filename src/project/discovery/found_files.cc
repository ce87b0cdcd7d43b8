#include "project/discovery/found_files.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <iterator>

#include "base/count_text.h"
#include "base/join.h"
#include "base/output_file.h"
#include "base/shell_word.h"
#include "doc/edit.h"
#include "input/template_names.h"
#include "project/discovery/computed_names.h"
#include "project/discovery/other_tools.h"
#include "project/files/file_kind.h"
#include "project/files/search.h"
#include "project/graph/build.h"
#include "project/graph/changes.h"

namespace portcullis::project {
namespace {

namespace fs = std::filesystem;

// The command ends the line, so that it can be copied.
std::string RenderHint(const std::string& command, const std::set<std::string>& folders,
                       const std::string& pipe_target) {
  return std::string(pipe_target.empty() ? "use --render, or" : "use") +
         (folders.size() > 1 ? " for each: " : ": ") + command + base::ShellWord(*folders.begin()) +
         " | " + (pipe_target.empty() ? std::string(kPipeToApply) : pipe_target);
}

base::Error Note(std::string message, std::string hint, const std::string& file = {}) {
  base::Error note(base::ErrorCode::kUnsupported, std::move(message));
  note.hint = std::move(hint);
  note.span.file = file;
  return note;
}

// The absolute directory `chart` in the form in which the user wrote the path of its file.
std::string ShownChart(const std::string& path, const std::string& chart) {
  std::string shown = base::FolderOf(path);
  while (AbsolutePath(shown) != chart) {
    std::string parent = base::FolderOf(shown);
    if (parent == shown) return chart;  // behind a link the chart is not above the file
    shown = std::move(parent);
  }
  return shown;
}

// Helm renders packaged subcharts and templates with any extension, but a search finds only YAML
// and JSON files.
bool HasOtherTemplates(const std::string& chart) {
  const auto is_other = [](const std::string& file) {
    return !FileNameOf(file).starts_with('_') && FileNameOf(file) != "NOTES.txt" &&
           !input::HasManifestExtension(file);
  };
  return std::ranges::any_of(VisibleFilesBelow(chart + "/templates"), is_other) ||
         std::ranges::any_of(VisibleEntriesOf(chart + "/charts"),
                             [](const std::string& entry) { return entry.ends_with(".tgz"); });
}

UncheckedReason UnbuiltReason(Graph& graph, const Kustomization& kustomization, std::string code,
                              std::string text) {
  return {.gap = Gap::kKustomization,
          .code = std::move(code),
          .text = std::move(text),
          .unread = ChangesIn(graph, kustomization),
          .old = {.unread = FormerChangesIn(kustomization)}};
}

// Its values files and helpers.
std::set<std::string> FilesForAllTemplates(const std::string& chart) {
  std::set<std::string> files = ValuesFilesInChart(chart);
  for (const std::string& file : VisibleEntriesOf(chart + "/templates")) {
    if (FileNameOf(file).starts_with('_')) files.insert(file);
  }
  return files;
}

UncheckedInput UncheckedInputOf(const input::Document& object, UncheckedReason reason) {
  const std::string ns(object.namespace_name());
  return {.reason = std::move(reason),
          .file = object.input,
          .object = std::string(object.kind) + "/" + (ns.empty() ? "" : ns + "/") +
                    std::string(object.name()),
          .document = &object};
}

std::string TitleOfObject(const input::Document& object) {
  return std::string(object.kind) + " " + std::string(object.name());
}

}  // namespace

const std::string& FoundFiles::FolderOf(const std::string& path) {
  const std::string_view parent = std::string_view(path).substr(0, path.rfind('/') + 1);
  const auto known = absolute_.find(parent);
  if (known != absolute_.end()) return known->second;
  return absolute_.emplace(parent, AbsolutePath(base::FolderOf(path))).first->second;
}

void FoundFiles::AddUnchecked(InputUse use, const std::string& file,
                              const UncheckedReason& reason) {
  record_.Add(use, file, InputState::kUnchecked, reason.text);
  record_.AddGap({reason, file});
}

void FoundFiles::AddTemplate(const std::string& path, InputUse use, const std::string& chart) {
  templates_.insert(path);
  UncheckedReason reason{
      Gap::kTemplate, "template", "template that was not rendered", {FileText(path)}};
  if (!chart.empty()) reason.possible = TextsWithNames(FilesForAllTemplates(chart));
  AddUnchecked(use, path, reason);
}

UncheckedReason FoundFiles::WithNamedValues(UncheckedReason reason, const std::string& file,
                                            std::string_view text) {
  const NamedValues named = ValuesNamedIn(graph_, file, text);
  reason.old.unread = reason.unread;
  std::ranges::transform(named.literal, std::back_inserter(reason.unread), FileText);
  named.AddTo(reason);
  AddUsedValues(named.all);
  return reason;
}

// Returns the paths that the chosen kustomizations include. Only those may be removed.
std::set<std::string> FoundFiles::ChooseKustomizations(std::span<const input::InputFile> files,
                                                       Sorted& sorted) {
  std::map<std::string, std::string> candidates;  // absolute directory, and as written
  const std::string* last = nullptr;
  for (const input::InputFile& file : files) {
    if (file.spool != nullptr) continue;
    const std::string& folder = FolderOf(file.path);
    if (&folder == last) continue;
    const bool is_buildable = graph_.IsBuildable(folder);
    if (!file.from_folder) continue;
    last = &folder;
    if (!options_.render || !is_buildable || candidates.contains(folder)) continue;
    if (std::string reason = KustomizeBuild(graph_, folder, {}).ForbiddenDownload(options_);
        reason.empty()) {
      candidates.emplace(folder, base::FolderOf(file.path));
    } else {
      downloading_.emplace(folder, std::move(reason));
    }
  }
  std::set<std::string> bases;
  for (const auto& [folder, shown] : candidates) {
    for (const std::string& entry : graph_.EntriesOf(folder)) graph_.CollectParts(entry, bases);
  }
  std::set<std::string> included;
  // The second round finds only cycles, which kustomize then reports.
  for (const std::set<std::string>* excluded : {&bases, &included}) {
    for (const auto& [folder, shown] : candidates) {
      if (excluded->contains(folder)) continue;
      sorted.kustomizations.insert(shown);
      graph_.CollectParts(folder, included);
      AddBuilt(folder);
    }
  }
  for (const auto& [folder, shown] : candidates) {
    if (!sorted.kustomizations.contains(shown)) sorted.bases.insert(folder);
  }
  replaced_.insert(included.begin(), included.end());
  return included;
}

void FoundFiles::AddBuilt(const std::string& path) {
  if (!accounted_.insert(path).second || graph_.HasPatches(path)) return;
  for (const std::string& part : graph_.EntriesOf(path)) AddBuilt(part);
}

// Reading files as written misses what a kustomization patches, generates or takes from elsewhere.
void FoundFiles::RecordUnbuilt(std::span<const input::InputFile> files,
                               const std::set<std::string>& built, InputUse use, Sorted& sorted) {
  if (graph_.Kustomizations().empty()) return;
  std::map<std::string, std::string> unbuilt;  // absolute directory, and as written
  std::set<std::string> named;
  std::set<std::string> searched;
  for (const input::InputFile& file : files) {
    if (file.spool != nullptr) continue;
    const std::string& directory = FolderOf(file.path);
    const std::string name = file.path.substr(file.path.rfind('/') + 1);
    if (file.from_folder) {
      searched.insert(directory);
    } else {
      named.insert((fs::path(directory) / name).string());
    }
    if (file.from_folder ? !options_.render || downloading_.contains(directory)
                         : IsKustomizationName(name) && !built.contains(directory)) {
      if (!unbuilt.contains(directory)) unbuilt.emplace(directory, base::FolderOf(file.path));
    }
  }
  const auto is_input = [&](const std::string& part) {
    return unbuilt.contains(part) || named.contains(part) ||
           (input::HasManifestExtension(part) && searched.contains(base::FolderOf(part)) &&
            !FileNameOf(part).starts_with('.') && Exists(part));
  };
  for (const auto& [directory, shown] : unbuilt) {
    const Kustomization* kustomization = graph_.KustomizationIn(directory);
    if (kustomization == nullptr) continue;
    const bool is_complete =
        kustomization->urls.empty() && std::ranges::all_of(kustomization->parts, is_input);
    const auto download = downloading_.find(directory);
    if (is_complete && !graph_.HasPatches(directory) && download == downloading_.end()) continue;
    for (const std::string& part : kustomization->parts) {
      // The whole directory may be a submodule that is not checked out.
      if (!Exists(part) && Exists(base::FolderOf(part))) sorted.missing.emplace_back(shown, part);
    }
    accounted_.insert(directory);
    const std::string reason = "kustomization that was not built";
    if (download == downloading_.end()) {
      kustomizations_.insert(shown);
      if (!is_complete || use == InputUse::kResources)
        AddUnchecked(use, shown, UnbuiltReason(graph_, *kustomization, "unbuilt", reason));
    } else if (use == InputUse::kPolicies) {
      // Policies that are not loaded would let everything pass.
      sorted.problems.push_back({input::Severity::kError,
                                 Note("these policies were not built", download->second, shown)});
      record_.Add(use, shown, InputState::kError);
    } else {
      const UncheckedReason why =
          UnbuiltReason(graph_, *kustomization, "download", reason + ": " + download->second);
      AddUnchecked(use, shown, why);
      for (std::size_t i = 1; i < kustomization->urls.size(); ++i) record_.AddGap({why, shown});
    }
  }
}

// `apply` only warns of an invalid object, so `validate` must not suggest it.
std::string FoundFiles::ForCommand(std::string hint) const {
  if (options_.validates && hint.ends_with(kPipeToApply))
    hint.replace(hint.size() - kPipeToApply.size(), kPipeToApply.size(), "portcullis validate -");
  return hint;
}

bool FoundFiles::TakeChartFile(const input::InputFile& file, InputUse use, Sorted& sorted) {
  const bool is_metadata = file.path == "Chart.yaml" || file.path.ends_with("/Chart.yaml");
  const std::string& folder = FolderOf(file.path);
  const std::string& chart =
      is_metadata ? graph_.ChartAround(folder + "/templates") : graph_.ChartAround(folder);
  if (chart.empty() || (is_metadata && graph_.ChartIn(folder) == nullptr)) return false;
  const std::string text = input::ReadWhole(file).value_or("");
  // An umbrella chart deploys its dependencies and may have no template of its own.
  if (is_metadata && graph_.ChartIn(folder)->dependencies.empty() && !HasOtherTemplates(folder))
    return false;
  // A template without any action is applied as it is written.
  if (!is_metadata && !options_.render && text.find("{{") == std::string::npos) return false;
  if (graph_.ChartIn(chart)->metadata.StringAt("type") == "library") {
    Skip(file.path, "part of a Helm library chart", use);
    return true;
  }
  const std::string& shown = *charts_.insert(ShownChart(file.path, chart)).first;
  if (options_.render) {
    sorted.charts.insert(shown);
    record_.Add(use, file.path, InputState::kSkipped, "replaced by the rendered chart");
  } else if (use == InputUse::kPolicies && LooksLikePolicy(text)) {
    sorted.problems.push_back(
        {input::Severity::kError,
         Note("this policy is a Helm template and was not loaded", "use --render", file.path)});
    record_.Add(use, file.path, InputState::kError);
  } else {
    AddTemplate(file.path, use, chart);
  }
  return true;
}

// `path` is the absolute one of the file.
bool FoundFiles::TakeToolFile(const input::InputFile& file, const std::string& path, InputUse use,
                              Sorted& sorted) {
  // What Kustomize reads is no other tool's, whatever it looks like.
  if (file.kustomized || file.spool != nullptr || file.size > kLargestIndexedFile) return false;
  const std::string text = FileText(file.path);
  const bool is_template = file.from_folder && input::HasTemplateName(path);
  const ToolFile read =
      file.from_folder || use == InputUse::kResources ? ReadToolFile(path, text) : ToolFile();
  const bool is_deployer = read.tool == kHelmfile || read.tool == kFleet;
  if ((read.tool == kUpdatecli && file.from_folder) || (is_deployer && use == InputUse::kLookups)) {
    Skip(file.path, std::string(read.tool) + " configuration", use);
  } else if (read.tool == kHelmfile) {
    AddUncheckedRelease(
        file.path, use,
        WithNamedValues({Gap::kTemplate,
                         "helmfile",
                         "a Helmfile is not rendered; use: helmfile template -f " +
                             base::ShellWord(file.path) + " | " + std::string(kPipeToApply),
                         {text}},
                        file.path, text));
  } else if (read.tool == kFleet) {
    fleet_bundles_.push_back(FolderOf(file.path) + "/");
    AddUncheckedRelease(
        file.path, use,
        WithNamedValues({Gap::kRelease, "fleet", "a Fleet bundle is not rendered", {text}},
                        file.path, text));
  } else if (is_template) {
    if (use != InputUse::kLookups && MayGiveManifests(text)) AddTemplate(file.path, use);
  } else if (!HasActionsInComments(text)) {
    if (read.has_remote_chart && use == InputUse::kResources) AddRemoteInstaller(file.path);
    return false;
  } else if (use == InputUse::kPolicies && LooksLikePolicy(text)) {
    sorted.problems.push_back(
        {input::Severity::kError,
         Note("this policy is a template and was not loaded", "render it first", file.path)});
    record_.Add(use, file.path, InputState::kError);
  } else {
    AddTemplate(file.path, use);
    with_actions_.insert(file.path);
    return false;
  }
  return true;
}

void FoundFiles::SkipNamed(const input::InputFile& file, const std::string& description,
                           InputUse use, Sorted& sorted) {
  Skip(file.path, description, use);
  if (use != InputUse::kPolicies || (options_.render && description.ends_with("patch"))) return;
  const std::string text = input::ReadWhole(file).value_or("");
  // A test that asserts a policy's status contains no rules.
  if (!LooksLikePolicy(text) || (description.starts_with("test assertion") &&
                                 std::ranges::count(OuterKeys(text), "status") != 0))
    return;
  sorted.problems.push_back(
      {input::Severity::kWarning,
       Note("this file looks like a policy but was skipped: " + description,
            "name the file to load it, or use --render to apply patches", file.path)});
}

FoundFiles::Sorted FoundFiles::Sort(std::vector<input::InputFile>& files, InputUse use) {
  Sorted sorted;
  const std::set<std::string> included = ChooseKustomizations(files, sorted);
  RecordUnbuilt(files, included, use, sorted);
  std::vector<input::InputFile> kept;
  kept.reserve(files.size());
  std::string path;
  for (input::InputFile& file : files) {
    path.assign(FolderOf(file.path)).append("/").append(file.path, file.path.rfind('/') + 1);
    file.kustomized = graph_.IsListed(path);
    // kubectl takes the last value of a repeated key, but Kustomize refuses the file.
    file.may_repeat_keys =
        use != InputUse::kPolicies && !file.kustomized && !options_.refuses_repeated_keys;
    if (file.from_folder) {
      if (included.contains(path)) {
        record_.Add(use, file.path, InputState::kSkipped, "replaced by the built kustomization");
        continue;
      }
      if (const std::string description(graph_.DescriptionOf(path)); !description.empty()) {
        SkipNamed(file, description, use, sorted);
        continue;
      }
      if (TakeChartFile(file, use, sorted)) continue;
    }
    if (TakeToolFile(file, path, use, sorted)) continue;
    // A kustomization needs no apiVersion or kind, and hooks name every changed file.
    const Kustomization* own =
        IsKustomizationName(path) ? graph_.KustomizationIn(FolderOf(file.path)) : nullptr;
    if (file.from_folder || (own != nullptr && own->root.is_map()))
      found_[static_cast<std::size_t>(use)].insert(file.path);
    kept.push_back(std::move(file));
  }
  files = std::move(kept);
  return sorted;
}

bool FoundFiles::IsInChart(std::string_view path) const {
  return std::ranges::any_of(charts_, [path](const std::string& chart) {
    return chart == "." || path.starts_with(chart + "/");
  });
}

bool FoundFiles::IsInFleetBundle(const std::string& path) const {
  return !path.empty() && std::ranges::any_of(fleet_bundles_, [&path](const std::string& bundle) {
    return (AbsolutePath(path) + "/").starts_with(bundle);
  });
}

bool FoundFiles::Explains(const base::Error& problem, InputUse use) {
  const std::string& path = problem.span.file;
  if (problem.code == base::ErrorCode::kIo || problem.code == base::ErrorCode::kResourceLimit)
    return false;
  // A template's other documents are checked, so each skipped document is an unchecked input.
  if (HasActions(path) ? problem.code != base::ErrorCode::kSyntax
                       : templates_.contains(path) && judged_.contains({use, path})) {
    record_.AddGap({{.gap = Gap::kTemplate,
                     .code = "document",
                     .text = "a document of this template cannot be read",
                     .verbatim = {FileText(path)}},
                    path});
    return true;
  }
  if (!found_[static_cast<std::size_t>(use)].contains(path)) return false;
  const auto [known, is_new] = judged_.try_emplace({use, path}, false);
  if (!is_new) return known->second;
  const auto text = input::ReadWhole({.path = path});
  if (!text.ok() || (use == InputUse::kPolicies && LooksLikePolicy(*text))) return false;
  if (text->starts_with("version https://git-lfs.")) {
    AddUncheckedRelease(path, use,
                        {Gap::kRelease, "lfs", "this is a pointer of Git LFS; use: git lfs pull"});
    return known->second = true;
  }
  // What a kustomization lists as a resource must be a manifest.
  if (graph_.IsListed(AbsolutePath(path)) && !HoldsNothing(*text)) return false;
  const FileKind kind = KindOfFile(path, *text, problem.code == base::ErrorCode::kSyntax);
  if (kind.role == FileKind::Role::kTemplate) AddTemplate(path, use);
  if (kind.role == FileKind::Role::kOther) Skip(path, kind.description, use);
  if (kind.description == kHelmValues && use == InputUse::kResources &&
      !LiesInChart(AbsolutePath(path)))
    loose_values_.insert(path);
  return known->second = kind.role != FileKind::Role::kManifest;
}

void FoundFiles::Skip(const std::string& path, const std::string& description, InputUse use) {
  if (description != kOwnFile) skipped_.emplace(path, description);
  record_.Add(use, path, InputState::kSkipped, description);
}

bool FoundFiles::IsUnchecked(const input::Document& release) {
  return release_places_.contains(origins_.KeyOf(release));
}

void FoundFiles::ListRelease(const input::Document& release, InputUse use,
                             const UncheckedReason& reason) {
  const std::string text = TitleOfObject(release) + ": " + ForCommand(reason.text);
  record_.Add(use, release.input, InputState::kUnchecked, text);
  release_ids_.insert(release.Locate({}).ToString());
  release_places_.insert(origins_.KeyOf(release));
  releases_.push_back(origins_.PlaceOf(release).ToString() + ": " + text);
  examples_.try_emplace(reason.gap, releases_.back());
}

void FoundFiles::AddUncheckedRelease(const input::Document& release, InputUse use,
                                     const std::vector<UncheckedReason>& reasons) {
  ListRelease(release, use, reasons.front());
  for (UncheckedReason reason : reasons) {
    reason.text = ForCommand(std::move(reason.text));
    record_.AddGap(UncheckedInputOf(release, std::move(reason)));
  }
}

bool FoundFiles::AddFailedRelease(const input::Document& release, const UncheckedReason& reason) {
  if (!record_.AddGap(UncheckedInputOf(release, reason))) return false;
  ListRelease(release, InputUse::kResources, reason);
  return true;
}

void FoundFiles::AddUncheckedPods(const input::Document& object, UncheckedReason reason) {
  record_.Add(InputUse::kResources, object.input, InputState::kUnchecked,
              TitleOfObject(object) + ": " + reason.text);
  custom_pods_.push_back(origins_.PlaceOf(object).ToString() + ": " + TitleOfObject(object) + ": " +
                         reason.text);
  UncheckedInput unchecked = UncheckedInputOf(object, std::move(reason));
  unchecked.unread = object.root;
  unchecked.is_in_object = true;
  record_.AddGap(unchecked);
}

void FoundFiles::AddUncheckedRelease(const std::string& file, InputUse use,
                                     UncheckedReason reason) {
  reason.text = ForCommand(std::move(reason.text));
  AddUnchecked(use, file, reason);
  release_ids_.insert(file);
  examples_.try_emplace(reason.gap, releases_.emplace_back(file + ": " + reason.text));
}

void FoundFiles::AddRemoteInstaller(const std::string& file) {
  const std::string text = FileText(file);
  const UncheckedReason reason = {
      .gap = Gap::kRemoteChart,
      .code = "installer",
      .text =
          "it seems to install a chart that is not in this repository; use: helm template ... | " +
          std::string(kPipeToApply),
      .verbatim = {text}};
  AddUncheckedRelease(file, InputUse::kResources, WithNamedValues(reason, file, text));
}

void FoundFiles::AddChangedBase(const std::string& directory) {
  AddUnchecked(InputUse::kResources, directory,
               {Gap::kBase, "base", "base that was built only as changed by an overlay"});
  changed_bases_.push_back(directory);
}

void FoundFiles::AddPartlyRenderedChart(const std::string& chart, const std::string& unused) {
  record_.Add(InputUse::kResources, chart, InputState::kUnchecked,
              "chart that may deploy more with other values: " + unused);
  partly_rendered_.push_back(chart + ": " + unused);
}

void FoundFiles::AddUnselectedRelease(const input::Document& release) {
  const std::string name = TitleOfObject(release);
  record_.Add(InputUse::kResources, release.input, InputState::kSkipped,
              name + ": a release among the inputs deploys the same files");
  unselected_.push_back(release.Locate({}).ToString() + ": " + name);
}

bool FoundFiles::HasVagueFiles() const {
  return std::ranges::any_of(
      skipped_, [](const auto& file) { return IsVagueDescription(file.first, file.second); });
}

std::vector<std::string> FoundFiles::UnusedValues() const {
  std::vector<std::string> unused;
  std::ranges::copy_if(loose_values_, std::back_inserter(unused), [this](const std::string& file) {
    return !used_values_.contains(AbsolutePath(file));
  });
  return unused;
}

base::ErrorList FoundFiles::Notes(bool lists) const {
  base::ErrorList notes;
  // Without `lists`, the hint is `example`, or else the first item.
  const auto add = [&](const auto& items, const std::string& message, std::string example = {}) {
    if (items.empty()) return;
    notes.push_back(
        Note(message + (lists ? "" : " (-v lists them)"), lists ? base::Join(items, "\n    ")
                                                          : example.empty() ? *items.begin()
                                                                            : std::move(example)));
  };
  const auto kustomizations = [](const auto& items) {
    return base::CountText(items.size(), "kustomization was", "kustomizations were");
  };
  add(templates_,
      base::CountText(templates_.size(), "template was", "templates were") +
          " not rendered, and not checked",
      charts_.empty() || options_.render ? ""
                                         : RenderHint("helm template ", charts_, pipe_target_));
  if (!kustomizations_.empty()) {
    notes.push_back(Note(
        kustomizations(kustomizations_) + " not built; the resources were checked as written",
        lists ? base::Join(kustomizations_, "\n    ")
        : options_.render
            ? "pass the directory " + base::ShellWord(*kustomizations_.begin()) + " to build it"
            : RenderHint("kubectl kustomize ", kustomizations_, pipe_target_)));
  }
  std::set<std::string> reasons;
  for (const auto& [directory, reason] : downloading_) reasons.insert(reason);
  add(reasons, kustomizations(downloading_) +
                   " not built, to avoid a download; the resources were checked as written");
  add(releases_,
      "the workloads of " +
          base::CountText(release_ids_.size(), "release or template", "releases or templates") +
          " were not checked",
      base::Join(examples_, "\n    ", [](const auto& one) { return one.second; }));
  add(custom_pods_,
      "the Pods of " + base::CountText(custom_pods_.size(), "custom resource", "custom resources") +
          " were not checked");
  add(unselected_, "left out " +
                       base::CountText(unselected_.size(), "other release", "other releases") +
                       " of the same files; the releases among the inputs select the cluster");
  add(changed_bases_, kustomizations(changed_bases_) +
                          " checked only as changed by an overlay; to check a base itself, name "
                          "only its directory");
  add(partly_rendered_, base::CountText(partly_rendered_.size(), "chart", "charts") +
                            " may deploy more with other values; check a chart alone, once for "
                            "each environment, with --helm-values");
  const std::vector<std::string> unused = UnusedValues();
  add(unused, "nothing checked " + base::CountText(unused.size(), "file", "files") +
                  " of Helm values, which no release among the inputs names");
  // A file that is known for what it is cannot be a manifest with a mistake.
  if (lists || HasVagueFiles()) {
    std::vector<std::string> lines;
    for (const auto& [file, description] : skipped_)
      lines.push_back(lists ? file + ": " + description : "");
    add(lines,
        "skipped " + base::CountText(lines.size(), "non-Kubernetes file", "non-Kubernetes files"));
  }
  for (base::Error& note : notes) note.hint = ForCommand(std::move(note.hint));
  return notes;
}

}  // namespace portcullis::project
