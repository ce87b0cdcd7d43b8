#include "project/graph/changes.h"

#include <algorithm>
#include <iterator>
#include <string_view>

#include "doc/edit.h"
#include "json/json.h"
#include "project/files/file_kind.h"
#include "project/system/paths.h"

namespace portcullis::project {
namespace {

// Returns the kustomization's fields and files as texts, without `resources` and `secret_files`.
// The fields are taken from `root`, which may be an edited copy of `kustomization.root`.
std::vector<std::string> TextsOfChanges(const Kustomization& kustomization, const doc::Value& root,
                                        const std::vector<std::string>& secret_files) {
  if (!root.is_map()) return {FileText(kustomization.file)};
  base::Arena arena;
  std::vector<std::string> texts = {json::ToString(doc::WithoutEntry(arena, root, "resources"))};
  for (const Kustomization::File& file : kustomization.files) {
    if (std::ranges::count(secret_files, file.path) == 0) texts.push_back(FileText(file.path));
  }
  return texts;
}

// Returns the URL without the parts that name a version: the digits in its path, and its query.
std::string WithoutVersion(std::string_view url) {
  const std::size_t scheme = url.find("://");
  const std::size_t path = std::min(url.find('/', scheme == url.npos ? 0 : scheme + 3), url.size());
  std::string rest(url.substr(path, url.find('?', path) - path));
  std::erase_if(rest, [](char c) { return c >= '0' && c <= '9'; });
  return std::string(url.substr(0, path)) + rest;
}

// Returns the texts of ChangesIn for one kustomization, without those of its components.
std::vector<std::string> OwnChangesIn(const Kustomization& kustomization) {
  base::Arena arena;
  doc::Value root = kustomization.root;
  std::vector<std::string> secret_files = SecretFilesOf(kustomization);
  for (const std::string_view key : {"helmCharts", "patches", "patchesJson6902"}) {
    doc::ListBuilder items;
    for (doc::Value item : doc::Items(root, key)) {
      if (key == "helmCharts" && item.is_map()) {
        item = doc::WithoutEntry(arena, item, "version");
      } else if (PatchesSecret(item)) {
        secret_files.push_back(JoinPath(kustomization.directory, item.StringAt("path")));
        item = doc::WithoutEntry(arena, item, "patch");
      }
      items.Add(item);
    }
    if (items.size() != 0) root = doc::WithEntry(arena, root, key, items.Build(arena));
  }
  std::vector<std::string> texts = TextsOfChanges(kustomization, root, secret_files);
  std::ranges::transform(kustomization.urls, std::back_inserter(texts), WithoutVersion);
  return texts;
}

// Returns true if the patch may set a Secret's data. Any patch whose target has the kind Secret
// counts. A patch without fields may be unreadable, so it counts too if it may select a Secret.
bool MaySetSecretValues(const PatchFields& patch) {
  if (!MaySelectSecrets(patch.target)) return false;
  if (patch.target.StringAt("kind") == "Secret") return true;
  return patch.fields.empty() || std::ranges::any_of(patch.fields, [](const PatchedField& field) {
           return field.pointer.starts_with("/data") || field.pointer.starts_with("/stringData");
         });
}

}  // namespace

bool MaySelectSecrets(const doc::Value& target) {
  const std::string_view kind = target.StringAt("kind");
  return kind.empty() || kind == "Secret" || kind.find_first_of(".*|[(") != std::string_view::npos;
}

std::string WithoutSecretPatches(const Kustomization& kustomization, std::set<std::string>& files) {
  const std::string text = FileText(kustomization.file);
  doc::Value root = kustomization.root;
  if (!root.is_map())
    return Mentions(text, "Secret") || Mentions(text, "secretGenerator") ? "" : text;
  base::Arena arena;
  for (const std::string_view key : {"patches", "patchesJson6902", "patchesStrategicMerge"}) {
    doc::ListBuilder others;
    for (const doc::Value& item : doc::Items(root, key)) {
      const doc::Value alone =
          doc::WithEntry(arena, doc::Value::EmptyMap(), key, doc::MakeList(arena, {&item, 1}));
      if (std::ranges::none_of(PatchFieldsOf(alone, kustomization.directory, arena),
                               MaySetSecretValues)) {
        others.Add(item);
        continue;
      }
      files.erase(JoinPath(kustomization.directory,
                           item.is_string() ? item.as_string() : item.StringAt("path")));
    }
    if (others.size() != doc::Items(root, key).size())
      root = doc::WithEntry(arena, root, key, others.Build(arena));
  }
  return doc::DataEqual(root, kustomization.root) ? text : json::ToString(root);
}

std::vector<std::string> ChangesIn(Graph& graph, const Kustomization& kustomization) {
  std::vector<std::string> texts;
  for (const Kustomization* one : graph.WithComponents(kustomization))
    std::ranges::move(OwnChangesIn(*one), std::back_inserter(texts));
  return texts;
}

std::vector<std::string> FormerChangesIn(const Kustomization& kustomization) {
  return TextsOfChanges(kustomization, kustomization.root, SecretFilesOf(kustomization));
}

}  // namespace portcullis::project
