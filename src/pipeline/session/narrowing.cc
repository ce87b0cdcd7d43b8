// Implements --changed-since, which skips the manifests that Git reports as unchanged. All
// manifests are still evaluated if a change may affect other files' results, such as a change to a
// policy or to an object that policies look up. A release is a Flux or Argo CD object.

#include "pipeline/session/narrowing.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "base/count_text.h"
#include "base/join.h"
#include "json/json.h"
#include "pipeline/cluster/workloads.h"
#include "pipeline/session/graph_findings.h"
#include "project/coverage/affected_files.h"
#include "project/files/file_kind.h"
#include "project/graph/kustomization.h"

namespace portcullis::pipeline {
namespace {

using project::ChangedFiles;

// Returns the part of a path before its first wildcard or template action, as an absolute path.
std::string FixedPartOf(const std::string& path) {
  const std::size_t open = path.find_first_of("*?[{");
  if (open == std::string::npos || project::Exists(path)) return project::AbsolutePath(path);
  return project::AbsolutePath(path.substr(0, path.rfind('/', open) + 1));
}

// Returns all input paths that the options name, except for the manifests and for the payloads,
// which are always read.
std::vector<std::string> SharedPathsOf(Options options) {
  options.resources = options.payloads = options.http_payloads = options.envoy_payloads = {};
  std::vector<std::string> paths = InputPathsOf(options);
  for (const std::string& location : options.apply.schemas) {
    if (location.find("://") == std::string::npos)
      paths.push_back(location.substr(0, location.find("{{")));
  }
  std::erase(paths, "-");
  std::erase(paths, "");
  return paths;
}

bool HaveSharedInputsChanged(const Options& options, const Inputs& inputs,
                             const ChangedFiles& changed) {
  const auto has_changed = [&](const std::string& path) {
    // A glob no longer matches a deleted file, so also look for deletions below its fixed part.
    return changed.Contains(path) || project::HasAtOrBelow(changed.deleted(), FixedPartOf(path));
  };
  const auto is_configuration = [](const std::string& file) {
    return file.ends_with("/portcullis.yaml") || file.ends_with("/portcullis.yml");
  };
  return std::ranges::any_of(SharedPathsOf(options), has_changed) ||
         std::ranges::any_of(changed.deleted(), is_configuration) ||
         std::ranges::any_of(inputs.FilesBesideResources(), [&](const input::InputFile& file) {
           return !file.text && changed.Contains(file.path);
         });
}

void NoteUntrackedInputs(const Inputs& inputs, const ChangedFiles& changed, DiagnosticSink& sink) {
  constexpr std::size_t kMostNames = 3;
  std::vector<std::string> names;
  for (const input::InputFile& file : inputs.FilesBesideResources()) {
    if (!file.text && !changed.IsTracked(file.path)) names.push_back(file.path);
  }
  if (names.empty()) return;
  base::Error note(base::ErrorCode::kUnsupported,
                   "--changed-since takes " + base::CountText(names.size(), "file", "files") +
                       " of policies or their data to be unchanged, because this repository does "
                       "not track them: " +
                       base::JoinSome(names, kMostNames));
  note.hint = "after changing them, run once without --changed-since";
  sink.Notice(note);
}

// Returns the paths where the manifests are, or were before they were deleted.
project::PathSet PlacesOfResources(const Options& options, const input::DocumentStream& resources) {
  project::PathSet places;
  for (const std::string& path : options.resources) places.insert(FixedPartOf(path));
  const project::PathSet named = places;
  for (const input::InputFile& file : resources.files()) {
    const std::string path = project::SourcePath(file.path);
    const auto holds = [&](const std::string& place) { return project::IsAtOrBelow(path, place); };
    // The file is outside the named paths, because a symbolic link led to it.
    if (file.from_folder && std::ranges::none_of(named, holds))
      places.insert(path.substr(0, path.rfind('/')));
  }
  return places;
}

// Holds the changed files as they were before the changes.
class OldManifests {
 public:
  explicit OldManifests(const ChangedFiles& changed) : files_(changed.Before()) {
    std::vector<input::InputFile> texts;
    for (const ChangedFiles::OldFile& file : files_) {
      if (file.text)
        texts.emplace_back(input::TextInput(file.path, *file.text)).may_repeat_keys = true;
    }
    stream_.emplace(std::move(texts), input::StreamOptions{input::kKeepAll});
    for (input::Document document; stream_->Next(&document);) documents_.push_back(document);
    for (const input::Diagnostic& problem : stream_->diagnostics())
      with_diagnostics_.insert(problem.error.span.file);
  }

  const std::vector<ChangedFiles::OldFile>& files() const { return files_; }
  const std::vector<input::Document>& documents() const { return documents_; }
  // Returns true if documents() certainly has all that the file held.
  bool IsReadCleanly(const ChangedFiles::OldFile& file) const {
    return file.text && !with_diagnostics_.contains(file.path);
  }

 private:
  std::vector<ChangedFiles::OldFile> files_;
  std::optional<input::DocumentStream> stream_;
  std::vector<input::Document> documents_;
  project::PathSet with_diagnostics_;
};

// Returns true if the branch deleted a file that may have affected other manifests' results. The
// current inputs cannot show whether the file was an input, because a shell glob or a symbolic link
// may have led to it. So a deleted file is harmless only if it was below the resource paths and
// held only workloads.
bool HasDeletedInput(const project::PathSet& places, const world::Builder& builder,
                     const ChangedFiles& changed, const OldManifests& old) {
  const auto may_matter = [&](const ChangedFiles::OldFile& file) {
    const auto holds = [&](const std::string& place) {
      return project::IsAtOrBelow(file.path, place);
    };
    return changed.deleted().contains(file.path) &&
           (!old.IsReadCleanly(file) || std::ranges::none_of(places, holds));
  };
  const auto may_be_read = [&](const input::Document& document) {
    const bool is_pod = document.api_version == "v1" && document.kind == "Pod";
    return changed.deleted().contains(document.input) &&
           (!(is_pod || IsWorkload(document.root)) || builder.Keeps(document));
  };
  const auto is_kustomization = [](const std::string& file) {
    return project::IsKustomizationName(file);  // `Kustomization` has no extension
  };
  return std::ranges::any_of(old.files(), may_matter) ||
         std::ranges::any_of(old.documents(), may_be_read) ||
         std::ranges::any_of(changed.deleted(), is_kustomization);
}

// Returns true if reading the old text of an edited manifest gives a diagnostic, so that the file
// may have had objects that `old` lacks. Files of other tools, such as CI workflows, do not count.
bool HasUnreadableOldManifest(const input::DocumentStream& resources, const OldManifests& old) {
  project::PathSet suspects;
  for (const ChangedFiles::OldFile& file : old.files()) {
    const auto may_be_manifest = [&file](std::string_view text) {
      return project::HoldsNothing(text) ||
             project::KindOfFile(file.path, text, /*is_broken=*/true).role !=
                 project::FileKind::Role::kOther;
    };
    if (!old.IsReadCleanly(file) &&
        (may_be_manifest(file.text.value_or("")) || may_be_manifest(project::FileText(file.path))))
      suspects.insert(file.path);
  }
  return !suspects.empty() &&
         std::ranges::any_of(resources.files(), [&](const input::InputFile& file) {
           return suspects.contains(project::SourcePath(file.path));
         });
}

// Returns true if the objects that the run keeps for lookups differ in any file that is not proven
// to be unchanged. Rendered objects are not compared.
bool HaveKeptObjectsChanged(const project::PathSet& places, const world::Builder& builder,
                            input::DocumentStream& resources, const ChangedFiles& changed,
                            const OldManifests& old) {
  const auto is_among_resources = [&](std::string_view path) {
    return std::ranges::any_of(places, [path](const std::string& place) {
      return project::IsAtOrBelow(path, place) || project::IsAtOrBelow(place, path);
    });
  };
  for (const ChangedFiles::OldFile& file : old.files()) {
    if (!file.text && is_among_resources(file.path)) return true;
  }
  std::map<std::string, std::vector<std::string>> before;
  std::map<std::string, std::vector<std::string>> after;
  for (const input::Document& document : old.documents()) {
    if (builder.Keeps(document) && is_among_resources(document.input))
      before[std::string(document.input)].push_back(json::ToString(document.written));
  }
  for (input::Document document; resources.Next(&document);) {
    const std::string file(document.input);
    if (builder.Keeps(document) && !project::IsRendered(file) && !changed.IsUnchanged(file))
      after[project::AbsolutePath(file)].push_back(json::ToString(document.written));
  }
  resources.Rewind();
  return before != after;
}

// Returns true if a Helm or Kustomize build may have changed. Policies may look up the objects that
// it now renders, or no longer renders.
bool MayRenderOtherObjects(Inputs& inputs, const input::DocumentStream& resources,
                           const ChangedFiles& changed) {
  const auto has_changed_source = [&](const input::InputFile& file) {
    return project::IsRendered(file.path) && changed.Contains(project::SourcePath(file.path));
  };
  return std::ranges::any_of(resources.files(), has_changed_source) ||
         project::HasChangedBuild(changed, inputs.reader().index(), inputs.reader().variables());
}

}  // namespace

std::optional<Narrowing> Narrowing::Of(const Options& options, Inputs& inputs,
                                       input::DocumentStream& resources, DiagnosticSink& sink) {
  auto found = ChangedFiles::Since(options.changed_since, ".");
  if (!found.ok()) {
    sink.Error(found.error());
    return std::nullopt;
  }
  project::RepositoryReader& reader = inputs.reader();
  Narrowing out(reader, std::move(found).value());
  ChangedFiles& changed = out.changed_;
  if (HaveSharedInputsChanged(options, inputs, changed)) return std::nullopt;
  const OldManifests old(changed);
  const project::PathSet places = PlacesOfResources(options, resources);
  if (HasDeletedInput(places, inputs.builder(), changed, old) ||
      HasUnreadableOldManifest(resources, old))
    return std::nullopt;
  std::vector<input::Document> old_releases;
  for (const input::Document& document : old.documents()) {
    if (project::IsRelease(document.api_version, document.kind)) old_releases.push_back(document);
    if (document.kind == "ConfigMap" || document.kind == "Secret") out.may_lack_variables_ = true;
  }
  if (reader.renders() &&
      (!old_releases.empty() || MayRenderOtherObjects(inputs, resources, changed)))
    return std::nullopt;
  if (HaveKeptObjectsChanged(places, inputs.builder(), resources, changed, old))
    return std::nullopt;
  out.redeployed_ =
      project::AddIncludedFiles(changed, old_releases, reader.index(), reader.variables());
  const std::set<std::string>& substituted = inputs.substituted_files();
  if (std::ranges::any_of(substituted, [&](const std::string& file) {
        return out.may_lack_variables_ || changed.Contains(file);
      }))
    return std::nullopt;
  NoteUntrackedInputs(inputs, changed, sink);
  return out;
}

bool Narrowing::IsUnchanged(std::string_view file) {
  if (asked_file_ != file) {
    asked_file_ = file;
    is_unchanged_ = changed_.IsUnchanged(asked_file_);
  }
  return is_unchanged_;
}

bool Narrowing::Skips(const input::Document& document, const project::VariableScope* scope) {
  // Git cannot tell whether the output of Helm or Kustomize has changed.
  if (project::IsRendered(document.file) || HasLostPath(*reader_, document, changed_)) return false;
  if (scope == nullptr || scope->files.empty()) return IsUnchanged(document.input);
  const auto has_changed = [this](const std::string& file) { return changed_.Contains(file); };
  if (std::ranges::any_of(scope->files, has_changed) ||
      (may_lack_variables_ && !scope->missing_source.empty()))
    return false;
  // A changed release does not affect the variants that other releases deploy.
  const std::string file(document.input);
  return IsUnchanged(file) ||
         (redeployed_.contains(project::SourcePath(file)) && changed_.IsTracked(file));
}

}  // namespace portcullis::pipeline
