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
    if (!location.contains("://")) paths.push_back(location.substr(0, location.find("{{")));
  }
  std::erase(paths, "-");
  std::erase(paths, "");
  return paths;
}

// Returns the first path for which `holds` is true, or an empty string.
template <typename Paths, typename Predicate>
std::string FirstPath(const Paths& paths, const Predicate& holds) {
  const auto found = std::ranges::find_if(paths, holds);
  return found == paths.end() ? std::string() : std::string(*found);
}

// Returns a changed input other than a manifest, such as a policy, or an empty string.
std::string ChangedSharedInput(const Options& options, const Inputs& inputs,
                               const ChangedFiles& changed) {
  for (const input::InputFile& file : inputs.FilesBesideResources()) {
    if (!file.text && changed.Contains(file.path)) return file.path;
  }
  for (const std::string& path : SharedPathsOf(options)) {
    // A glob no longer matches a deleted file, so also look for deletions below its fixed part.
    const std::string place = FixedPartOf(path);
    const auto is_below = [&](const std::string& file) {
      return project::IsAtOrBelow(file, place);
    };
    if (std::string file = FirstPath(changed.deleted(), is_below); !file.empty()) return file;
    if (!changed.Contains(path)) continue;
    const std::string file = FirstPath(changed.files(), is_below);
    return file.empty() ? path : file;
  }
  return FirstPath(changed.deleted(), [](const std::string& file) {
    return file.ends_with("/portcullis.yaml") || file.ends_with("/portcullis.yml");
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

// Returns a deleted file that may have affected other manifests' results, or an empty string. The
// current inputs cannot show whether the file was an input, because a shell glob or a symbolic link
// may have led to it. So a deleted file is harmless only if it was below the resource paths and
// held only workloads.
std::string DeletedInput(const project::PathSet& places, const world::Builder& builder,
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
  if (const auto file = std::ranges::find_if(old.files(), may_matter); file != old.files().end())
    return file->path;
  const auto document = std::ranges::find_if(old.documents(), may_be_read);
  if (document != old.documents().end()) return std::string(document->input);
  return FirstPath(changed.deleted(), is_kustomization);
}

// Returns an edited manifest whose old text gives a diagnostic, so that it may have had objects
// that `old` lacks, or an empty string. Files of other tools, such as CI workflows, do not count.
std::string UnreadableOldManifest(const input::DocumentStream& resources, const OldManifests& old) {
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
  if (suspects.empty()) return {};
  for (const input::InputFile& file : resources.files()) {
    if (std::string path = project::SourcePath(file.path); suspects.contains(path)) return path;
  }
  return {};
}

// Returns a file that is not proven to be unchanged, and in which the objects that the run keeps
// for lookups differ, or an empty string. Rendered objects are not compared.
std::string FileWithOtherKeptObjects(const project::PathSet& places, const world::Builder& builder,
                                     input::DocumentStream& resources, const ChangedFiles& changed,
                                     const OldManifests& old) {
  const auto is_among_resources = [&](std::string_view path) {
    return std::ranges::any_of(places, [path](const std::string& place) {
      return project::IsAtOrBelow(path, place) || project::IsAtOrBelow(place, path);
    });
  };
  for (const ChangedFiles::OldFile& file : old.files()) {
    if (!file.text && is_among_resources(file.path)) return file.path;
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
  const auto [was, is] = std::ranges::mismatch(before, after);
  if (was == before.end()) return is == after.end() ? std::string() : is->first;
  return is == after.end() ? was->first : std::min(was->first, is->first);
}

// Returns a changed file that a Helm or Kustomize build may read, or an empty string. Policies may
// look up the objects that the build now renders, or no longer renders.
std::string ChangedSourceOfBuild(Inputs& inputs, const input::DocumentStream& resources,
                                 const ChangedFiles& changed) {
  for (const input::InputFile& file : resources.files()) {
    if (!project::IsRendered(file.path)) continue;
    const std::string source = project::SourcePath(file.path);
    if (!changed.Contains(source)) continue;
    const std::string below = FirstPath(changed.files(), [&](const std::string& path) {
      return project::IsAtOrBelow(path, source);
    });
    return below.empty() ? source : below;
  }
  return project::ChangedFileOfBuild(changed, inputs.reader().index(), inputs.reader().variables());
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
  // Returns true, and says why, if there is such a file.
  const auto affects_all = [&](std::string_view file, std::string_view why) {
    if (file.empty()) return false;
    sink.Explain("--changed-since evaluates everything, because " +
                 project::ShownPath(project::SourcePath(file)) + " " + std::string(why));
    return true;
  };
  if (affects_all(ChangedSharedInput(options, inputs, changed),
                  "has changed, and is an input for all manifests"))
    return std::nullopt;
  if (affects_all(FirstPath(reader.PolicyDependencies(),
                            [&](const std::string& path) { return changed.Contains(path); }),
                  "has changed, and decides how policies are deployed"))
    return std::nullopt;
  const OldManifests old(changed);
  const project::PathSet places = PlacesOfResources(options, resources);
  if (affects_all(DeletedInput(places, inputs.builder(), changed, old),
                  "was deleted, and may have affected other manifests") ||
      affects_all(UnreadableOldManifest(resources, old),
                  "has changed, and its earlier text cannot be read"))
    return std::nullopt;
  std::vector<input::Document> old_releases;
  std::string_view old_variables;  // a changed file that had a ConfigMap or Secret
  for (const input::Document& document : old.documents()) {
    if (project::IsRelease(document.api_version, document.kind)) old_releases.push_back(document);
    if (document.kind == "ConfigMap" || document.kind == "Secret") old_variables = document.input;
  }
  out.may_lack_variables_ = !old_variables.empty();
  if (reader.renders() &&
      affects_all(old_releases.empty() ? ChangedSourceOfBuild(inputs, resources, changed)
                                       : std::string(old_releases.front().input),
                  "has changed, and may affect what is rendered"))
    return std::nullopt;
  if (affects_all(FileWithOtherKeptObjects(places, inputs.builder(), resources, changed, old),
                  "may have changed an object that other results depend on"))
    return std::nullopt;
  out.redeployed_ =
      project::AddIncludedFiles(changed, old_releases, reader.index(), reader.variables());
  const std::set<std::string>& substituted = inputs.substituted_files();
  constexpr std::string_view kOfVariables =
      "may have changed the Flux variables of an object that other results depend on";
  if (affects_all(substituted.empty() ? std::string_view() : old_variables, kOfVariables) ||
      affects_all(
          FirstPath(substituted, [&](const std::string& file) { return changed.Contains(file); }),
          kOfVariables))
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
