#include "project/gitops_index.h"

#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "doc/edit.h"
#include "go/encoding.h"
#include "go/text.h"
#include "input/document_stream.h"
#include "input/source_names.h"
#include "project/process.h"
#include "project/render.h"

namespace portcullis::project {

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

const std::vector<GitOpsIndex::Object>& GitOpsIndex::OfKind(std::string_view kind) {
  const auto [known, is_new] = kinds_.try_emplace(std::string(kind));
  std::vector<Object>& objects = known->second;
  if (!is_new) return objects;
  std::set<std::string> seen;
  const auto read = [&](const input::InputFile& file, bool is_input) {
    if (file.size > kLargestIndexedFile) return;
    const auto text = input::ReadWhole(file);
    if (!text.ok() || text->find(kind) == std::string::npos) return;
    const std::string path = SourcePath(file.path);
    if (!seen.insert(IsRendered(file.path) ? file.path : path).second) return;
    input::DocumentStream stream({file}, {.arena = &arena_});
    for (input::Document document; stream.Next(&document);) {
      document.file = document.input;  // other names die with the stream
      if (document.kind == kind && document.role == input::DocumentRole::kResource)
        objects.push_back({document, path, is_input});
    }
  };
  for (const input::InputFile& file : inputs_) read(file, true);
  ResolveInputs();
  input::Diagnostics ignored;  // these files are not inputs of the run
  const std::vector<std::string> roots(repositories_.begin(), repositories_.end());
  for (const input::InputFile& file : input::ExpandPaths(roots, &ignored, &filter_))
    read(file, false);
  return objects;
}

const GitOpsIndex::Object* GitOpsIndex::Find(std::string_view kind, std::string_view name,
                                             const input::Document& from) {
  const std::filesystem::path here = SourcePath(from.input);
  const Object* best = nullptr;
  bool is_ambiguous = false;
  std::pair<std::ptrdiff_t, bool> best_rank;
  for (const Object& object : OfKind(kind)) {
    if (object.document.name() != name) continue;
    // A missing namespace is usually set by a kustomization. Sources may be in any namespace.
    const std::string_view ns = object.document.namespace_name();
    if (kind != "GitRepository" && !ns.empty() && !from.namespace_name().empty() &&
        ns != from.namespace_name())
      continue;
    const std::filesystem::path there = object.path;
    const auto fork = std::mismatch(here.begin(), here.end(), there.begin(), there.end()).first;
    const std::pair rank(std::distance(here.begin(), fork), object.is_input);
    if (best != nullptr && rank == best_rank &&
        DataOf(object.document.root) != DataOf(best->document.root))
      is_ambiguous = true;
    if (best != nullptr && rank <= best_rank) continue;
    is_ambiguous = false;
    best = &object;
    best_rank = rank;
  }
  return is_ambiguous ? nullptr : best;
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
  return remotes.empty() || remotes.find(name + " ") != std::string::npos ||
         remotes.find(name + ".git ") != std::string::npos;
}

std::string GitOpsIndex::LocalDirectory(const input::Document& from, std::string_view url,
                                        std::string_view path) {
  const std::filesystem::path relative =
      std::filesystem::path(path).relative_path().lexically_normal();
  const std::string file = SourcePath(from.input);
  const std::string repository = RepositoryOf(file);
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
