#include "project/graph/graph.h"

#include <filesystem>
#include <functional>

namespace portcullis::project {
namespace {

using doc::Value;

Value FirstValueIn(const std::string& file, base::Arena& arena) {
  const std::vector<input::Document> documents = ReadValues({.path = file}, arena);
  return documents.empty() ? Value::Null() : documents.front().root;
}

HelmChart ReadChart(const std::string& directory, base::Arena& arena) {
  HelmChart chart{FirstValueIn(directory + "/Chart.yaml", arena), {}, {}};
  for (const auto& [file, lock] :
       {std::pair{chart.metadata, "/Chart.lock"},
        std::pair{FirstValueIn(directory + "/requirements.yaml", arena), "/requirements.lock"}}) {
    const auto listed = doc::Items(file, "dependencies");
    const auto locked = doc::Items(FirstValueIn(directory + lock, arena), "dependencies");
    for (std::size_t i = 0; i < listed.size(); ++i) {
      const bool is_locked = i < locked.size() &&
                             locked[i].StringAt("name") == listed[i].StringAt("name") &&
                             locked[i].StringAt("repository") == listed[i].StringAt("repository");
      chart.dependencies.push_back(listed[i]);
      chart.locked.push_back(is_locked ? locked[i] : listed[i]);
    }
  }
  return chart;
}

std::vector<std::string> WithAddedComponents(const std::string& directory, const Value& options) {
  std::vector<std::string> paths = {directory};
  for (const Value& component : doc::Items(options, "components")) {
    if (component.is_string()) paths.push_back(JoinPath(directory, component.as_string()));
  }
  return paths;
}

}  // namespace

// Records the file's role. An empty description means that the file holds manifests, and overrides
// any other description.
void Graph::Describe(const std::string& file, std::string_view description) {
  const auto known = descriptions_.emplace(file, description).first;
  if (description.empty()) known->second = {};
}

// Records the roles of the files that a Chainsaw test names at any depth, as in `apply: {file:
// pod.yaml}` or `assert: {file: ...}`.
void Graph::ReadChainsaw(const std::string& directory, const Value& value) {
  if (value.is_list()) {
    for (const Value& item : value.as_list()) ReadChainsaw(directory, item);
  }
  if (!value.is_map()) return;
  for (const auto& [name, step] : value.as_map()) {
    const std::string_view key = name.as_string();
    const bool is_expected = key == "assert" || key == "error";
    if (step.StringAt("file").empty()) {
      ReadChainsaw(directory, step);
    } else if (is_expected || key == "apply" || key == "create" || key == "update") {
      Describe(JoinPath(directory, step.StringAt("file")), is_expected ? "test assertion" : "");
    }
  }
}

Graph::Node& Graph::NodeAt(const std::string& path) {
  const std::scoped_lock lock(mutex_);
  const auto [known, is_new] = nodes_.try_emplace(path);
  Node& node = known->second;
  if (is_new) node.is_directory = IsDirectory(path);
  if (!is_new || !node.is_directory) return node;
  if (std::string target = AbsolutePath(path); target != path) {
    includers_.emplace(target, path);
    node.entries = {std::move(target)};
    return node;
  }
  ReadChainsaw(path, FirstValueIn(path + "/chainsaw-test.yaml", arena_));
  node.kustomization = ReadKustomization(path, arena_);
  if (!node.kustomization) return node;
  node.entries = node.kustomization->parts;
  for (const std::string& part : *node.entries) {
    includers_.emplace(part, path);
    listed_.insert(part);
    Describe(part, {});
  }
  for (const auto& [file, description] : node.kustomization->files) {
    if (!description.empty()) Describe(file, description);
  }
  return node;
}

const Kustomization* Graph::KustomizationIn(const std::string& directory) {
  const Node& node = NodeAt(directory);
  return node.kustomization ? &*node.kustomization : nullptr;
}

std::optional<std::string_view> LocalPathOf(const doc::Value& dependency) {
  constexpr std::string_view kFile = "file://";
  const std::string_view url = dependency.StringAt("repository");
  if (!url.starts_with(kFile)) return std::nullopt;
  return url.substr(kFile.size());
}

const HelmChart* Graph::ChartIn(const std::string& directory) {
  const std::scoped_lock lock(mutex_);
  const auto [known, is_new] = charts_.try_emplace(directory);
  std::optional<HelmChart>& chart = known->second;
  if (is_new && !directory.empty() && IsFile(directory + "/Chart.yaml"))
    chart = ReadChart(directory, arena_);
  return chart ? &*chart : nullptr;
}

const Kustomization& Graph::EditsIn(const std::string& directory, const std::string& edits) {
  const std::scoped_lock lock(mutex_);
  const auto [known, is_new] = edits_.try_emplace({directory, edits});
  if (is_new) known->second = ReadEdits(directory, edits, arena_);
  return known->second;
}

bool Graph::IsBuildable(const std::string& directory) {
  const Kustomization* kustomization = KustomizationIn(directory);
  return kustomization != nullptr && !kustomization->is_component();
}

bool Graph::HasPatches(const std::string& directory) {
  const Kustomization* kustomization = KustomizationIn(directory);
  return kustomization != nullptr && kustomization->changes_objects;
}

const std::string& Graph::ChartAround(const std::string& directory) {
  const std::scoped_lock lock(mutex_);
  const auto [known, is_new] = charts_around_.try_emplace(directory);
  if (!is_new) return known->second;
  std::filesystem::path top = std::filesystem::path(directory).parent_path();
  if (FileNameOf(directory) != "templates" || ChartIn(top) == nullptr)
    return known->second = ChartAround(top);
  while (top.parent_path().filename() == "charts" &&
         ChartIn(top.parent_path().parent_path()) != nullptr)
    top = top.parent_path().parent_path();
  return known->second = top.string();
}

std::span<const std::string> Graph::EntriesOf(const std::string& path) {
  const std::scoped_lock lock(mutex_);
  Node& node = NodeAt(path);
  if (node.entries) return *node.entries;
  if (!node.is_directory) return {};
  const std::vector<std::string>& entries = node.entries.emplace(VisibleEntriesOf(path));
  for (const std::string& entry : entries) includers_.emplace(entry, path);
  return entries;
}

void Graph::CollectParts(const std::string& path, std::set<std::string>& parts) {
  if (!parts.insert(path).second) return;
  for (const std::string& entry : EntriesOf(path)) CollectParts(entry, parts);
}

std::set<std::string> Graph::PartsOf(const std::string& directory, const Value& options) {
  std::set<std::string> parts;
  for (const std::string& path : WithAddedComponents(directory, options)) CollectParts(path, parts);
  return parts;
}

std::vector<const Kustomization*> Graph::WithComponents(const Kustomization& kustomization) {
  std::vector<const Kustomization*> all;
  std::set<const Kustomization*> seen;
  const std::function<void(const Kustomization*)> add = [&](const Kustomization* one) {
    if (one == nullptr || !seen.insert(one).second) return;
    for (const std::string& path : one->components) add(KustomizationIn(AbsolutePath(path)));
    all.push_back(one);
  };
  add(&kustomization);
  return all;
}

const std::vector<PatchFields>& Graph::PatchesOf(const Kustomization& kustomization) {
  const std::scoped_lock lock(mutex_);
  const auto [known, is_new] = patches_.try_emplace(&kustomization);
  if (is_new) known->second = PatchFieldsOf(kustomization.root, kustomization.directory, arena_);
  return known->second;
}

std::vector<std::string> Graph::Kustomizations() {
  const std::scoped_lock lock(mutex_);
  std::vector<std::string> directories;
  for (const auto& [path, node] : nodes_) {
    if (node.kustomization) directories.push_back(path);
  }
  return directories;
}

bool Graph::IsListed(const std::string& path) {
  const std::scoped_lock lock(mutex_);
  return listed_.contains(path);
}

std::string_view Graph::DescriptionOf(const std::string& file) {
  const std::scoped_lock lock(mutex_);
  const auto known = descriptions_.find(file);
  return known == descriptions_.end() ? std::string_view() : known->second;
}

std::set<std::string> Graph::IncludersOf(const std::string& path) {
  const std::scoped_lock lock(mutex_);
  std::set<std::string> found = {path};
  for (std::vector<const std::string*> open = {&path}; !open.empty();) {
    const auto [first, last] = includers_.equal_range(*open.back());
    open.pop_back();
    for (auto at = first; at != last; ++at) {
      if (found.insert(at->second).second) open.push_back(&at->second);
    }
  }
  return found;
}

void Roots::Add(const std::string& path, std::size_t number, const Value& options) {
  for (const std::string& root : WithAddedComponents(path, options)) {
    graph_.CollectParts(root, parts_);
    numbers_.emplace(root, number);
  }
}

std::set<std::size_t> Roots::Of(const std::string& path) const {
  std::set<std::size_t> found;
  if (!parts_.contains(path)) return found;
  for (const std::string& includer : graph_.IncludersOf(path)) {
    for (auto [at, last] = numbers_.equal_range(includer); at != last; ++at)
      found.insert(at->second);
  }
  return found;
}

}  // namespace portcullis::project
