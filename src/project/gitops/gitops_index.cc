#include "project/gitops/gitops_index.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <filesystem>
#include <initializer_list>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "doc/edit.h"
#include "go/encoding.h"
#include "go/text.h"
#include "input/document_stream.h"
#include "input/source_names.h"
#include "project/gitops/kustomize_edits.h"
#include "project/gitops/release_sources.h"
#include "project/render/render.h"
#include "project/system/process.h"

namespace portcullis::project {
namespace {

bool IsDataKind(std::string_view kind) { return kind == "ConfigMap" || kind == "Secret"; }

bool ProvideSameData(const doc::Value& a, const doc::Value& b) {
  return DataOf(a) == DataOf(b) &&
         std::ranges::all_of(std::array{"url", "type", "ref", "chart", "version", "sourceRef",
                                        "valuesFiles", "reconcileStrategy"},
                             [&](const char* field) {
                               return doc::DataEqual(FieldAt(a, {"spec", field}),
                                                     FieldAt(b, {"spec", field}));
                             });
}

// It reads the file in pieces, because most files do not have the word.
bool FileHasWord(const input::InputFile& file, std::initializer_list<std::string_view> words) {
  input::TextWindow window;
  for (bool is_open = window.Open(file).ok(); is_open; is_open = window.ReadMore().ok()) {
    const std::string_view text = window.lines();
    for (const std::string_view word : words) {
      if (::memmem(text.data(), text.size(), word.data(), word.size()) != nullptr) return true;
    }
    if (window.at_end()) break;
    window.Consume(text.size());
  }
  return false;
}

bool IsGitOpsGroup(std::string_view api_version) {
  return api_version.find("fluxcd.") != std::string_view::npos ||
         api_version.starts_with("argoproj.io/");
}

}  // namespace

doc::Value FieldAt(const doc::Value& object, std::initializer_list<std::string_view> keys) {
  const doc::Value* found = doc::LookupKeys(object, keys);
  return found == nullptr ? doc::Value::Null() : *found;
}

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

std::string SourcePath(std::string_view input) {
  return AbsolutePath(std::string(input::RenderedSource(input)));
}

std::string ShownPath(const std::string& path) {
  std::error_code error;
  return std::filesystem::path(path)
      .lexically_proximate(std::filesystem::current_path(error))
      .string();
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
    directories_.insert(directory + "/");
    if (std::string root = RepositoryOf(directory); !root.empty())
      repositories_.insert(std::move(root));
  }
}

bool GitOpsIndex::HasInputIn(const std::string& directory) {
  ResolveInputs();
  const auto first = directories_.lower_bound(directory + "/");
  return first != directories_.end() && first->starts_with(directory + "/");
}

bool GitOpsIndex::IsInChart(const std::string& file) {
  return !neighbours_.ChartOf(file.substr(0, file.rfind('/'))).empty();
}

// An empty `kind` stands for the kinds of Flux and Argo CD.
void GitOpsIndex::ReadObjects(const input::InputFile& file, std::string_view kind, bool is_input,
                              std::vector<Object>& objects) {
  if (file.size > kLargestIndexedFile) return;
  if (!kind.empty() && !FileHasWord(file, {kind})) return;
  input::InputFile named = file;
  if (!is_input) named.path = ShownPath(file.path);
  input::DocumentStream stream({named}, {.arena = &arena_});
  for (input::Document document; stream.Next(&document);) {
    document.file = document.input;  // other names die with the stream
    const bool is_wanted =
        kind.empty() ? IsGitOpsGroup(document.api_version) : document.kind == kind;
    if (is_wanted && document.role == input::DocumentRole::kResource)
      objects.push_back({document, PlaceOf(named.path).path, is_input});
  }
  if (std::ranges::count(stream.diagnostics(), input::Severity::kError,
                         &input::Diagnostic::severity) != 0)
    with_errors_.insert(file.path);
}

const std::vector<GitOpsIndex::Object>& GitOpsIndex::OutsideObjects(const std::string& repository) {
  const auto [known, is_new] = outside_.try_emplace(repository);
  if (!is_new) return known->second;
  for (const input::InputFile& file : files_.Outside(repository).gitops) {
    if (!IsInChart(file.path)) ReadObjects(file, {}, false, known->second);
  }
  return known->second;
}

bool GitOpsIndex::MayHoldGitOps(const input::InputFile& file) {
  // A rendered text may change under its name.
  if (file.text) return true;
  const auto [known, is_new] = mentions_gitops_.try_emplace(file.path);
  if (is_new)
    known->second =
        file.size <= kLargestIndexedFile && FileHasWord(file, {"fluxcd.", "argoproj.io"});
  return known->second;
}

const std::vector<GitOpsIndex::Object>& GitOpsIndex::OfKind(std::string_view kind) {
  const auto [known, is_new] = kinds_.try_emplace(std::string(kind));
  std::vector<Object>& objects = known->second;
  if (!is_new) return objects;
  std::set<std::string_view> read;
  for (const input::InputFile& file : inputs_) {
    if (read.insert(file.path).second && (IsDataKind(kind) || MayHoldGitOps(file)))
      ReadObjects(file, kind, true, objects);
  }
  std::set<std::string> paths;  // lookup data is both an input and outside
  for (const Object& object : objects) paths.insert(object.path);
  ResolveInputs();
  for (const std::string& repository : repositories_) {
    if (IsDataKind(kind)) {
      for (const input::InputFile& file : files_.Outside(repository).all) {
        if (!paths.contains(file.path)) ReadObjects(file, kind, false, objects);
      }
      continue;
    }
    for (const Object& object : OutsideObjects(repository)) {
      if (object.document.kind == kind && !paths.contains(object.path)) objects.push_back(object);
    }
  }
  return objects;
}

void GitOpsIndex::LoadPatches(const std::string& repository, OutsidePatches& patches) {
  for (const input::InputFile& file : files_.Outside(repository).all) {
    const std::string_view name = std::string_view(file.path).substr(file.path.rfind('/') + 1);
    if (std::ranges::count(kKustomizationNames, name) != 0) patches.AddKustomization(file.path);
  }
  for (const Object& object : OutsideObjects(repository)) {
    for (const auto& [directory, edits] : EditsOf(object.document, *this))
      patches.AddRelease(object.path, directory, edits);
  }
  // A patch can change the patches of a parent, and those the patches of its children in turn.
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
  const auto [known, is_new] = patches_.try_emplace(repository, neighbours_);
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
  for (const Object& object : OfKind(kind)) {
    if (object.document.name() != name) continue;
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

// Only the repository's name is compared, so that forks, mirrors and SSH URLs match.
bool GitOpsIndex::IsRemoteOf(const std::string& repository, std::string_view url) {
  if (repository.empty() || url.empty()) return true;
  const auto [known, is_new] = remotes_.try_emplace(repository);
  std::string& remotes = known->second;
  if (is_new)
    remotes = go::ToLower(RunProgram({"git", "-C", repository, "remote", "-v"}).value_or(""));
  if (url.ends_with('/')) url.remove_suffix(1);
  if (url.ends_with(".git")) url.remove_suffix(4);
  const std::string name = "/" + go::ToLower(url.substr(url.find_last_of("/:") + 1));
  const auto has = [&remotes](const std::string& end) {
    return remotes.find(end + " ") != std::string::npos ||
           remotes.find(end + ".git ") != std::string::npos;
  };
  if (!has(name)) return remotes.empty();
  url.remove_suffix(std::min(name.size(), url.size()));
  const std::string owned = go::ToLower(url.substr(url.find_last_of("/:@") + 1)) + name;
  if (!has("/" + owned) && !has(":" + owned)) forks_.insert(owned);
  return true;
}

const WorkingTree& GitOpsIndex::WorkingTreeOf(const input::Document& object) {
  const std::string& repository = PlaceOf(object.input).repository;
  return working_trees_.try_emplace(repository, repository).first->second;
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
    std::error_code error;
    if (std::filesystem::is_directory(root / relative, error))
      return AbsolutePath((root / relative).string());
  }
  return {};
}

std::string GitOpsIndex::FluxDirectory(const input::Document& from, const doc::Value& source,
                                       std::string_view path) {
  // An artifact may be built from this repository, but only a path that exists here suggests so.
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
