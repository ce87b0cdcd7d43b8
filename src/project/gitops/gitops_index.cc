#include "project/gitops/gitops_index.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <initializer_list>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "base/strings.h"
#include "doc/edit.h"
#include "go/encoding.h"
#include "go/text.h"
#include "input/document_stream.h"
#include "input/source_names.h"
#include "project/files/file_kind.h"
#include "project/gitops/release_sources.h"
#include "project/gitops/releases.h"
#include "project/render/render.h"
#include "project/system/process.h"

namespace portcullis::project {
namespace {

bool IsDataKind(std::string_view kind) { return kind == "ConfigMap" || kind == "Secret"; }

// Returns true if two ConfigMaps, Secrets or Flux sources would give a release the same values or
// chart.
bool ProvideSameData(const doc::Value& a, const doc::Value& b) {
  return DataOf(a) == DataOf(b) &&
         std::ranges::all_of(std::array{"url", "type", "ref", "chart", "version", "sourceRef",
                                        "valuesFiles", "reconcileStrategy"},
                             [&](const char* field) {
                               return doc::DataEqual(FieldAt(a, {"spec", field}),
                                                     FieldAt(b, {"spec", field}));
                             });
}

// Returns true if the file contains one of the words. It is read in pieces rather than loaded
// whole, because most files contain none.
bool FileHasWord(const input::InputFile& file, std::initializer_list<std::string_view> words) {
  input::TextWindow window;
  for (bool is_open = window.Open(file).ok(); is_open; is_open = window.ReadMore().ok()) {
    const std::string_view text = window.lines();
    if (std::ranges::any_of(words, [text](auto word) { return Mentions(text, word); })) return true;
    if (window.at_end()) break;
    window.Consume(text.size());
  }
  return false;
}

// Returns the `OWNER/NAME` of a git URL, in lower case.
std::string RepositoryNameIn(std::string_view url) {
  if (url.ends_with('/')) url.remove_suffix(1);
  if (url.ends_with(".git")) url.remove_suffix(4);
  const std::size_t name = url.find_last_of("/:");
  std::string owned = go::ToLower(url.substr(url.substr(0, name).find_last_of("/:@") + 1));
  std::ranges::replace(owned, ':', '/');
  return owned;
}

bool IsGitOpsGroup(std::string_view api_version) {
  return api_version.contains("fluxcd.") || api_version.starts_with("argoproj.io/");
}

}  // namespace

std::map<std::string, std::optional<std::string>> DataOf(const doc::Value& object) {
  std::map<std::string, std::optional<std::string>> out;
  for (const std::string_view field : {"data", "stringData"}) {
    const doc::Value map = FieldAt(object, {field});
    if (!map.is_map()) continue;
    for (const doc::MapEntry& entry : map.as_map()) {
      std::optional<std::string>& value = out[std::string(entry.key.as_string())];
      if (!entry.value.is_string() || entry.value.as_string().starts_with("ENC[")) continue;
      if (field != "data" || object.StringAt("kind") != "Secret") {
        value = entry.value.as_string();
      } else if (const auto decoded = go::Base64Decode(entry.value.as_string()); decoded.ok()) {
        value = *decoded;
      }
    }
  }
  return out;
}

doc::Value MergeValues(const doc::Value& under, const doc::Value& over, base::Arena& arena) {
  if (!under.is_map() || !over.is_map()) return over;
  doc::MapBuilder out(under);
  for (const auto& [key, value] : over.as_map())
    out.Set(key, MergeValues(FieldAt(under, {key.as_string()}), value, arena));
  return out.Build(arena);
}

bool MayHoldGitOps(const input::InputFile& file) {
  return FileHasWord(file, {"fluxcd.", "argoproj.io"});
}

void GitOpsIndex::AddArguments(std::span<const std::string> arguments) {
  files_.AddInputs(arguments);
  kinds_.clear();
  outside_.clear();
  patches_.clear();
}

void GitOpsIndex::AddInputs(std::span<const input::InputFile> files) {
  inputs_.insert(inputs_.end(), files.begin(), files.end());
  kinds_.clear();
}

void GitOpsIndex::RemoveInputs(std::size_t count) {
  if (count == 0) return;
  ResolveInputs();
  inputs_.resize(inputs_.size() - count);
  resolved_ = inputs_.size();
  kinds_.clear();
}

const GitOpsIndex::Place& GitOpsIndex::PlaceOf(std::string_view input) {
  if (const auto known = places_.find(input); known != places_.end()) return known->second;
  std::string path = SourcePath(input);
  std::string repository = RepositoryOf(path);
  return places_.emplace(input, Place{std::move(path), std::move(repository)}).first->second;
}

void GitOpsIndex::ResolveInputs() {
  std::set<std::string> parents;
  for (; resolved_ < inputs_.size(); ++resolved_) {
    const std::string& path = inputs_[resolved_].path;
    parents.insert(IsRendered(path) ? path : path.substr(0, path.rfind('/') + 1));
  }
  for (const std::string& parent : parents) {
    const std::string directory = SourcePath(parent);
    directories_.insert(directory);
    if (std::string root = RepositoryOf(directory); !root.empty())
      repositories_.insert(std::move(root));
  }
}

bool GitOpsIndex::HasInputIn(const std::string& directory) {
  ResolveInputs();
  return HasAtOrBelow(directories_, directory);
}

bool GitOpsIndex::IsInChart(const std::string& file) {
  return !graph_.ChartAround(file.substr(0, file.rfind('/'))).empty();
}

const std::vector<GitOpsIndex::Object>& GitOpsIndex::ObjectsIn(const input::InputFile& file,
                                                               bool is_input, bool are_data) {
  std::string key = file.path + '\0' + std::string(file.release_namespace) + '\0';
  for (const bool flag : {is_input, are_data, file.kustomized, file.may_repeat_keys})
    key += flag ? '+' : '-';
  // The key includes a hash of a rendered text, because the text may change while its name stays.
  if (file.text) key += std::to_string(std::hash<std::string_view>()(*file.text));
  const auto [known, is_new] = parsed_.try_emplace(std::move(key));
  std::vector<Object>& objects = known->second;
  if (!is_new || !(are_data ? FileHasWord(file, {"ConfigMap", "Secret"}) : MayHoldGitOps(file)))
    return objects;
  input::InputFile named = file;
  if (!is_input) named.path = ShownPath(file.path);
  input::DocumentStream stream({named}, {.arena = &arena_});
  for (input::Document document; stream.Next(&document);) {
    document.file = document.input;  // Any other name would dangle once the stream is destroyed.
    if ((are_data ? IsDataKind(document.kind) : IsGitOpsGroup(document.api_version)) &&
        document.role == input::DocumentRole::kResource)
      objects.push_back({document, PlaceOf(named.path).path, is_input});
  }
  if (std::ranges::count(stream.diagnostics(), input::Severity::kError,
                         &input::Diagnostic::severity) != 0)
    with_errors_.insert(file.path);
  return objects;
}

void GitOpsIndex::ReadOutsideKustomizations(const std::string& repository) {
  for (const input::InputFile& file : files_.Outside(repository)) {
    if (IsKustomizationName(file.path))
      graph_.KustomizationIn(file.path.substr(0, file.path.rfind('/')));
  }
}

const std::vector<GitOpsIndex::Object>& GitOpsIndex::OutsideObjects(const std::string& repository) {
  const auto [known, is_new] = outside_.try_emplace(repository);
  if (!is_new) return known->second;
  for (const input::InputFile& file : files_.Outside(repository)) {
    if (!IsInChart(file.path))
      std::ranges::copy(ObjectsIn(file, /*is_input=*/false), std::back_inserter(known->second));
  }
  return known->second;
}

const std::vector<GitOpsIndex::Object>& GitOpsIndex::OfKind(std::string_view kind) {
  const auto [known, is_new] = kinds_.try_emplace(std::string(kind));
  std::vector<Object>& objects = known->second.objects;
  if (!is_new) return objects;
  // The inputs' paths. A file of lookup data is both an input and outside, and must be added only
  // once.
  std::set<std::string> paths;
  const auto add = [&](const std::vector<Object>& some) {
    for (const Object& object : some) {
      if (object.document.kind != kind || (!object.is_input && paths.contains(object.path)))
        continue;
      objects.push_back(object);
      if (object.is_input) paths.insert(object.path);
    }
  };
  std::set<std::string_view> read;
  for (const input::InputFile& file : inputs_) {
    if (file.size <= kLargestIndexedFile && read.insert(file.path).second)
      add(ObjectsIn(file, /*is_input=*/true, IsDataKind(kind)));
  }
  ResolveInputs();
  for (const std::string& repository : repositories_) {
    if (!IsDataKind(kind)) {
      add(OutsideObjects(repository));
      continue;
    }
    for (const input::InputFile& file : files_.Outside(repository))
      add(ObjectsIn(file, /*is_input=*/false, /*are_data=*/true));
  }
  for (const Object& object : objects)
    known->second.by_name[std::string(object.document.name())].push_back(&object);
  return objects;
}

std::vector<const GitOpsIndex::Object*> GitOpsIndex::Named(std::string_view kind,
                                                           std::string_view name) {
  OfKind(kind);
  return kinds_.find(kind)->second.by_name[std::string(name)];
}

const std::vector<GitOpsIndex::Object>& GitOpsIndex::Releases() {
  const auto [known, is_new] = kinds_.try_emplace("");
  std::vector<Object>& releases = known->second.objects;
  if (!is_new) return releases;
  deployed_.clear();
  followed_ = 0;
  for (const char* kind : {"Kustomization", "Application", "HelmRelease", "ApplicationSet",
                           "FluxInstance", "ResourceSet"}) {
    std::ranges::copy_if(OfKind(kind), std::back_inserter(releases), [kind](const Object& one) {
      return IsRelease(one.document.api_version, kind);
    });
  }
  return releases;
}

std::vector<const GitOpsIndex::Object*> GitOpsIndex::DeployersOf(const std::string& path) {
  const std::vector<Object>& releases = Releases();
  for (std::size_t i = std::exchange(followed_, releases.size()); i < releases.size(); ++i) {
    const input::Document& release = releases[i].document;
    const doc::Value spec = FieldAt(release.root, {"spec"});
    if (release.kind == "HelmRelease") continue;  // a chart is rendered, not deployed
    if (release.kind != "Kustomization") {
      for (const ReleaseSource& source : SourcesOf(release, {}, {}, *this))
        deployed_.Add(source.path, i);
      // Without a `sourceRef`, the Kustomization is not applied itself.
    } else if (FieldAt(spec, {"sourceRef"}).is_map()) {
      for (const std::string& directory : FluxDirectoriesOf(release, spec, *this))
        deployed_.Add(directory, i, spec);
    }
  }
  std::vector<const Object*> found;
  for (const std::size_t number : deployed_.Of(path)) found.push_back(&releases[number]);
  return found;
}

void GitOpsIndex::LoadPatches(const std::string& repository, OutsidePatches& patches) {
  for (const input::InputFile& file : files_.Outside(repository)) {
    if (IsKustomizationName(file.path)) patches.AddKustomization(file.path);
  }
  for (const Object& object : OutsideObjects(repository)) {
    for (const auto& [directory, edits] : EditsOf(object.document, *this))
      patches.AddRelease(object.path, directory, edits);
  }
  // The loop repeats until nothing is new, because a patch can change a parent release's patches,
  // which can change its children's patches in turn.
  for (bool has_new = true; std::exchange(has_new, false);) {
    for (const Object& parent : OutsideObjects(repository)) {
      if (parent.document.kind != "Kustomization" && parent.document.kind != "Application")
        continue;
      const std::vector<OutsideChange> changes = patches.ChangesTo(parent.document, parent.path);
      if (changes.empty()) continue;
      for (const ReleaseSource& source : SourcesOf(parent.document, changes, {}, *this))
        has_new |= patches.AddNested(parent.document, source.path, changes);
    }
  }
}

std::vector<OutsideChange> GitOpsIndex::ChangesTo(const input::Document& object, ChangeKind kind) {
  const auto& [path, repository] = PlaceOf(object.input);
  const auto [known, is_new] = patches_.try_emplace(repository, graph_);
  if (is_new) LoadPatches(repository, known->second);
  return known->second.ChangesTo(object, path, kind);
}

const GitOpsIndex::Object* GitOpsIndex::Find(std::string_view kind, std::string_view name,
                                             const input::Document& from, std::string_view ns) {
  if (ns.empty()) ns = from.namespace_name();
  const bool is_git = kind == "GitRepository";
  const std::filesystem::path here = PlaceOf(from.input).path;
  const Object* best = nullptr;
  bool is_ambiguous = false;
  std::tuple<std::ptrdiff_t, bool, bool> best_rank;
  for (const Object* named : Named(kind, name)) {
    const Object& object = *named;
    // A missing namespace is usually set by a kustomization. Git sources may be in any namespace.
    const std::string_view own = object.document.namespace_name();
    if (!is_git && !own.empty() && !ns.empty() && own != ns) continue;
    const std::filesystem::path there = object.path;
    const auto fork = std::mismatch(here.begin(), here.end(), there.begin(), there.end()).first;
    const std::tuple rank(std::distance(here.begin(), fork), object.is_input,
                          object.document.input == from.input);
    if (best != nullptr && rank == best_rank && !is_git &&
        !ProvideSameData(object.document.root, best->document.root))
      is_ambiguous = true;
    if (best != nullptr && rank <= best_rank) continue;
    is_ambiguous = false;
    best = &object;
    best_rank = rank;
  }
  if (best == nullptr || is_ambiguous) return nullptr;
  return !is_git && !ChangesTo(best->document).empty() ? nullptr : best;
}

// Returns the OWNER/NAME of each git remote. The URLs are read as written, because the user's own
// git configuration may rewrite them.
const std::vector<std::string>& GitOpsIndex::RemotesOf(const std::string& repository) {
  const auto [known, is_new] = git_->remotes.try_emplace(repository);
  if (!is_new || repository.empty()) return known->second;
  const std::string lines =
      RunGit(repository, {"config", "--local", "--get-regexp", R"(^remote\..*url$)"}).value_or("");
  for (const std::string_view line : base::SplitNonEmpty(lines, '\n'))
    known->second.push_back(RepositoryNameIn(line.substr(line.find(' ') + 1)));
  return known->second;
}

bool GitOpsIndex::IsOwnUrl(const input::Document& from, std::string_view url) {
  return std::ranges::count(RemotesOf(PlaceOf(from.input).repository), RepositoryNameIn(url)) != 0;
}

// Returns true if `url` may refer to `repository`. Only the repository's name is compared, so that
// forks, mirrors and SSH URLs match.
bool GitOpsIndex::IsRemoteOf(const std::string& repository, std::string_view url) {
  if (url.empty() || RemotesOf(repository).empty()) return true;
  const std::vector<std::string>& remotes = RemotesOf(repository);
  const std::string owned = RepositoryNameIn(url);
  if (std::ranges::count(remotes, FileNameOf(owned), FileNameOf) == 0) return false;
  if (std::ranges::count(remotes, owned) == 0) forks_.insert(owned);
  return true;
}

const WorkingTree& GitOpsIndex::WorkingTreeOf(const input::Document& object) {
  const std::string& repository = PlaceOf(object.input).repository;
  return git_->working_trees.try_emplace(repository, repository).first->second;
}

std::string GitOpsIndex::LocalDirectory(const input::Document& from, std::string_view url,
                                        std::string_view path) {
  const std::filesystem::path relative =
      std::filesystem::path(path).relative_path().lexically_normal();
  const auto& [file, repository] = PlaceOf(from.input);
  if (relative.string().starts_with("..") || !IsRemoteOf(repository, url)) return {};
  // Without git the root is unknown: try the working directory, then those above the file.
  std::vector<std::filesystem::path> roots;
  const std::string first = repository.empty() ? AbsolutePath(".") : repository;
  if ((file + "/").starts_with(first + "/")) roots.emplace_back(first);
  for (std::filesystem::path at = file; at.has_relative_path() && at != first;
       at = at.parent_path())
    roots.push_back(at);
  for (const std::filesystem::path& root : roots) {
    if (IsDirectory(root / relative)) return AbsolutePath(root / relative);
  }
  return {};
}

std::string GitOpsIndex::FluxDirectory(const input::Document& from, const doc::Value& source,
                                       std::string_view path) {
  // A source other than git, such as an OCI artifact, may be built from this repository. That is
  // assumed only if its path exists here and is not the root.
  if (source.StringAt("kind") != "GitRepository" &&
      path.find_first_not_of("./") == std::string_view::npos)
    return {};
  const Object* repository = source.StringAt("kind") == "GitRepository"
                                 ? Find("GitRepository", source.StringAt("name"), from)
                                 : nullptr;
  return LocalDirectory(
      from,
      repository == nullptr ? "" : FieldAt(repository->document.root, {"spec"}).StringAt("url"),
      path);
}

}  // namespace portcullis::project
