#include "project/graph/neighbours.h"

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "base/arena.h"
#include "doc/edit.h"
#include "input/files.h"
#include "project/files/file_kind.h"
#include "project/files/search.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

namespace fs = std::filesystem;
using doc::Value;

// Any other member of a kustomization changes or generates objects. Kustomize also accepts
// deprecated names and any letter case, so listing those would miss some.
constexpr std::string_view kInertMembers[] = {
    "apiVersion", "kind",           "metadata",    "resources",  "bases",       "crds",
    "openapi",    "configurations", "sortOptions", "validators", "helmGlobals", "generatorOptions"};

// These do nothing while they are empty. Kustomize refuses an unknown member even then.
constexpr std::string_view kChangingMembers[] = {"namespace",
                                                 "namePrefix",
                                                 "nameSuffix",
                                                 "labels",
                                                 "commonLabels",
                                                 "commonAnnotations",
                                                 "images",
                                                 "replicas",
                                                 "patches",
                                                 "patchesJson6902",
                                                 "patchesStrategicMerge",
                                                 "replacements",
                                                 "vars",
                                                 "components",
                                                 "configMapGenerator",
                                                 "secretGenerator",
                                                 "generators",
                                                 "transformers",
                                                 "helmCharts",
                                                 "buildMetadata"};

bool IsFile(const fs::path& path) {
  std::error_code error;
  return fs::is_regular_file(path, error);
}

// The first document of a file; null when it cannot be read, which is told elsewhere.
Value ReadDocument(const fs::path& path, base::Arena& arena) {
  if (!IsFile(path)) return Value::Null();
  const auto text = input::ReadWhole({.path = path.string()});
  if (!text.ok()) return Value::Null();
  const auto root = yaml::Parse(*text, arena);
  return root.ok() ? *root : Value::Null();
}

}  // namespace

void Neighbours::Name(const std::string& folder, const Value* file, std::string_view description) {
  if (file == nullptr || !file->is_string() || file->as_string().empty()) return;
  const std::string_view name = file->as_string();
  // A patch may also stand in the kustomization itself.
  if (name.find('\n') != std::string_view::npos) return;
  std::string path = (fs::path(folder) / name).lexically_normal().string();
  if (description.empty()) {
    objects_.insert(std::move(path));
  } else {
    named_[folder].push_back(path);
    files_.emplace(std::move(path), description);
  }
}

void Neighbours::ReadKustomization(const std::string& folder, const Value& root) {
  if (!root.is_map()) return;
  const auto for_each = [&root](std::string_view member, const auto& use) {
    const Value* list = root.Find(member);
    if (list == nullptr || !list->is_list()) return;
    for (const Value& item : list->as_list()) use(item);
  };
  if (root.StringAt("kind") != "Component") tops_.insert(folder);
  std::vector<std::string>& listed = listed_[folder];
  for (const std::string_view member : {"resources", "bases", "components"}) {
    for_each(member, [&](const Value& item) {
      if (!item.is_string()) return;
      fs::path part = (fs::path(folder) / item.as_string()).lexically_normal();
      parts_.insert(
          listed.emplace_back((part.has_filename() ? part : part.parent_path()).string()));
    });
  }
  constexpr std::string_view kPatch = "kustomize patch";
  for (const std::string_view member : {"patches", "patchesJson6902", "replacements"}) {
    for_each(member, [&](const Value& item) {
      Name(folder, item.is_map() ? item.Find("path") : &item, kPatch);
    });
  }
  for_each("resources", [&](const Value& item) { Name(folder, &item, {}); });
  for_each("patchesStrategicMerge", [&](const Value& item) { Name(folder, &item, kPatch); });
  for (const std::string_view member :
       {"configurations", "crds", "transformers", "generators", "validators"}) {
    for_each(member, [&](const Value& item) { Name(folder, &item, "kustomize configuration"); });
  }
  for (const std::string_view member : {"configMapGenerator", "secretGenerator"}) {
    for_each(member, [&](const Value& item) {
      const Value* files = item.is_map() ? item.Find("files") : nullptr;
      if (files == nullptr || !files->is_list()) return;
      for (const Value& file : files->as_list()) {
        if (!file.is_string()) continue;
        // `key=path`, or the path alone.
        const std::string_view text = file.as_string();
        const Value name = Value::String(text.substr(text.find('=') + 1));
        Name(folder, &name, "kustomize generator data");
      }
    });
  }
  for_each("helmCharts", [&](const Value& item) {
    Name(folder, item.is_map() ? item.Find("valuesFile") : nullptr, "Helm values");
  });
  for (const auto& [key, value] : root.as_map()) {
    const bool is_empty = value.is_null() || (value.is_list() && value.size() == 0);
    if (std::ranges::count(kInertMembers, key.as_string()) == 0 &&
        (!is_empty || std::ranges::count(kChangingMembers, key.as_string()) == 0))
      folders_[folder] = true;
  }
}

// `apply: {file: pod.yaml}`, `assert: {file: ...}` and the like at any depth.
void Neighbours::ReadChainsaw(const std::string& folder, const Value& value) {
  if (value.is_list()) {
    for (const Value& item : value.as_list()) ReadChainsaw(folder, item);
  } else if (value.is_map()) {
    for (const doc::MapEntry& entry : value.as_map()) {
      const std::string_view key = entry.key.as_string();
      const bool is_expected = key == "assert" || key == "error";
      const bool is_object = key == "apply" || key == "create" || key == "update";
      const Value* file =
          (is_expected || is_object) && entry.value.is_map() ? entry.value.Find("file") : nullptr;
      if (file != nullptr) Name(folder, file, is_expected ? "test assertion" : "");
      if (file == nullptr) ReadChainsaw(folder, entry.value);
    }
  }
}

void Neighbours::Read(const std::string& folder) {
  if (!folders_.emplace(folder, false).second) return;
  base::Arena arena;
  for (const std::string_view name : kKustomizationNames) {
    const fs::path file = fs::path(folder) / name;
    if (!IsFile(file)) continue;
    const Value root = ReadDocument(file, arena);
    if (root.is_map()) {
      named_[folder].push_back(file.string());
      ReadKustomization(folder, root);
    } else if (!HoldsNothing(input::ReadWhole({.path = file.string()}).value_or("?"))) {
      // It may do anything. Building it reports the mistake.
      ReadKustomization(folder, Value::EmptyMap());
      folders_[folder] = true;
    }
  }
  const Value test = ReadDocument(fs::path(folder) / "chainsaw-test.yaml", arena);
  if (test.is_map()) ReadChainsaw(folder, test);
}

void Neighbours::CollectParts(const std::string& path, std::set<std::string>& parts) {
  std::error_code error;
  if (!parts.insert(path).second || !fs::is_directory(path, error)) return;
  for (const std::string& entry : EntriesOf(path)) CollectParts(entry, parts);
}

std::vector<std::string> Neighbours::EntriesOf(const std::string& directory) {
  std::error_code error;
  if (fs::is_symlink(directory, error)) return {fs::canonical(directory, error).string()};
  Read(directory);
  if (const auto listed = listed_.find(directory); listed != listed_.end()) return listed->second;
  std::vector<std::string> entries;
  for (fs::directory_iterator entry(directory, error); !error && entry != fs::directory_iterator();
       entry.increment(error)) {
    if (!entry->path().filename().string().starts_with('.'))
      entries.push_back(entry->path().string());
  }
  std::ranges::sort(entries);
  return entries;
}

std::vector<std::string> Neighbours::Kustomizations() const {
  std::vector<std::string> directories;
  for (const auto& [directory, listed] : listed_) directories.push_back(directory);
  return directories;
}

std::span<const std::string> Neighbours::FilesNamedIn(const std::string& directory) const {
  const auto named = named_.find(directory);
  if (named == named_.end()) return {};
  return named->second;
}

std::set<std::string> Neighbours::PartsOf(const std::string& directory, const Value& options) {
  std::set<std::string> parts;
  CollectParts(directory, parts);
  for (const Value& component : doc::Items(options, "components")) {
    if (component.is_string())
      CollectParts(AbsolutePath(directory + "/" + std::string(component.as_string())), parts);
  }
  return parts;
}

std::span<const std::string> Neighbours::ListedIn(const std::string& directory) const {
  const auto listed = listed_.find(directory);
  if (listed == listed_.end()) return {};
  return listed->second;
}

const std::string& Neighbours::ChartOf(const std::string& folder) {
  const auto known = charts_.find(folder);
  if (known != charts_.end()) return known->second;
  const fs::path at(folder);
  std::string chart;
  if (at.filename() == "templates" && IsFile(at.parent_path() / "Chart.yaml")) {
    fs::path top = at.parent_path();
    while (top.parent_path().filename() == "charts" &&
           IsFile(top.parent_path().parent_path() / "Chart.yaml")) {
      top = top.parent_path().parent_path();
    }
    chart = top.string();
  } else if (at.has_relative_path()) {
    chart = ChartOf(at.parent_path().string());
  }
  return charts_.emplace(folder, std::move(chart)).first->second;
}

const std::string* Neighbours::DescriptionOf(const std::string& file) const {
  const auto found = files_.find(file);
  return found == files_.end() || objects_.contains(file) ? nullptr : &found->second;
}

bool Neighbours::HasPatches(const std::string& folder) const {
  const auto found = folders_.find(folder);
  return found != folders_.end() && found->second;
}

}  // namespace portcullis::project
