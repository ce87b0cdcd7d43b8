#include "project/coverage/overlay_map.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/text.h"
#include "doc/edit.h"
#include "json/json.h"
#include "project/gitops/release_fields.h"
#include "project/gitops/release_sources.h"
#include "project/gitops/releases.h"
#include "project/graph/downloads.h"
#include "project/render/overlay.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

using doc::Value;

// An object that has nothing but `value`, at a JSON pointer.
Value NestedAt(std::string_view pointer, Value value, base::Arena& arena) {
  while (pointer.starts_with('/')) {
    const std::string_view step = pointer.substr(pointer.rfind('/') + 1);
    pointer.remove_suffix(step.size() + 1);
    if (step == "-" || std::ranges::all_of(step, base::IsDigit)) {
      doc::ListBuilder list;
      list.Add(value);
      value = list.Build(arena);
    } else {
      value = doc::WithEntry(arena, Value::EmptyMap(), step, value);
    }
  }
  return value;
}

// What a patch adds to an object, in the form of merge patches.
std::vector<Value> AdditionsOf(const PatchFields& patch, base::Arena& arena) {
  constexpr std::string_view kNamespace = "/spec/targetNamespace";
  const Value& body = patch.body;
  // A replacement copies a value that is not known here.
  if (body.is_null() && std::ranges::count(patch.fields, kNamespace, &PatchedField::pointer) != 0)
    return {NestedAt(kNamespace, Value::String("unknown"), arena)};
  if (!body.is_list()) return {body};
  std::vector<Value> additions;
  for (const Value& operation : body.as_list())
    additions.push_back(NestedAt(operation.StringAt("path"), FieldAt(operation, {"value"}), arena));
  return additions;
}

}  // namespace

OverlayMap::OverlayMap(const std::map<std::string, bool>& kustomizations, GitOpsIndex& index,
                       bool renders)
    : index_(index) {
  for (const auto& [directory, is_built] : kustomizations)
    Add(directory, directory, ReadKustomizationIn(directory, arena_).value_or(Value::Null()),
        is_built);
  std::vector<GitOpsIndex::Object> releases;
  for (const char* kind :
       {"Kustomization", "Application", "ApplicationSet", "FluxInstance", "ResourceSet"}) {
    for (const GitOpsIndex::Object& object : index_.OfKind(kind)) {
      if (IsRelease(object.document.api_version, kind)) releases.push_back(object);
    }
  }
  for (const GitOpsIndex::Object& release : releases)
    AddRelease(release, Value::EmptyMap(), renders && release.is_input);
  // The list grows meanwhile.
  for (std::size_t next = 0; next != overlays_.size();)
    AddPatchedReleases(overlays_[next++], releases);
}

void OverlayMap::AddMembers(const Value& kustomization, const std::string& directory,
                            std::set<std::string>& visited, Overlay& overlay) {
  if (!kustomization.is_map() || !visited.insert(directory).second) return;
  for (const auto& [key, value] : kustomization.as_map()) {
    // `labels` reach selectors and templates only if they say so.
    const auto reaches_spec = [](const Value& item) {
      return !IsEmptyField(FieldAt(item, {"includeSelectors"})) ||
             !IsEmptyField(FieldAt(item, {"includeTemplates"}));
    };
    if (key.as_string() == "labels"
            ? std::ranges::any_of(doc::Items(kustomization, "labels"), reaches_spec)
            : !IsEmptyField(value))
      overlay.members.emplace(key.as_string());
  }
  for (const Value& item : doc::Items(kustomization, "components")) {
    if (!item.is_string()) continue;
    const std::string component = AbsolutePath(directory + "/" + std::string(item.as_string()));
    AddMembers(ReadKustomizationIn(component, arena_).value_or(Value::Null()), component, visited,
               overlay);
  }
}

OverlayMap::Overlay& OverlayMap::Add(const std::string& file, const std::string& directory,
                                     const Value& kustomization, bool is_built) {
  Overlay& overlay = overlays_.emplace_back();
  overlay.shown = ShownPath(file);
  overlay.parts = index_.neighbours().PartsOf(directory, kustomization);
  overlay.patches = PatchFieldsOf(kustomization, directory, arena_);
  overlay.is_built = is_built;
  std::set<std::string> visited;
  AddMembers(kustomization, directory, visited, overlay);
  return overlay;
}

// `patch` is merged into the release's `spec`.
void OverlayMap::AddRelease(const GitOpsIndex::Object& release, const Value& patch, bool is_built) {
  input::Document patched = release.document;
  const Value spec = MergeValues(FieldAt(patched.root, {"spec"}), patch, arena_);
  patched.root = doc::WithEntry(arena_, patched.root, "spec", spec);
  if (!added_.insert(release.path + '\n' + json::ToString(patched.root)).second) return;
  for (const auto& [directory, edits] : EditsOf(patched, index_)) {
    Add(release.path, directory, yaml::Parse(edits, arena_).value_or(Value::Null()),
        is_built && ForbiddenDownload(directory, edits, index_.options()).empty());
  }
  if (patched.kind != "Kustomization") {
    const bool is_server_side = json::ToString(FieldAt(spec, {"syncPolicy", "syncOptions"}))
                                    .find("\"ServerSideApply=true\"") != std::string::npos;
    for (const ReleaseSource& source : SourcesOf(patched, {}, {}, index_)) {
      index_.neighbours().CollectParts(source.path, deployed_);
      if (is_server_side) index_.neighbours().CollectParts(source.path, server_side_);
    }
    return;
  }
  if (substituter_.empty() && FieldAt(spec, {"postBuild"}).is_map())
    substituter_ = ShownPath(release.path);
  for (const std::string& directory : FluxDirectoriesOf(patched, spec, index_)) {
    if (FieldAt(patch, {"postBuild"}).is_map())
      Add(release.path, directory, Value::Null(), is_built).members.emplace(kAddedVariables);
    // Without a source it is not applied itself.
    if (FieldAt(spec, {"sourceRef"}).is_map())
      deployed_.merge(index_.neighbours().PartsOf(directory, spec));
  }
}

void OverlayMap::AddPatchedReleases(const Overlay& overlay,
                                    const std::vector<GitOpsIndex::Object>& releases) {
  if (overlay.is_built) return;  // its releases are among the inputs as it left them
  for (const GitOpsIndex::Object& release : releases) {
    if (!overlay.parts.contains(release.path)) continue;
    for (const PatchFields& patch : overlay.patches) {
      if (!patch.MaySelect(release.document)) continue;
      for (const Value& addition : AdditionsOf(patch, arena_)) {
        if (const Value spec = FieldAt(addition, {"spec"}); spec.is_map())
          AddRelease(release, spec, /*is_built=*/false);
      }
    }
  }
}

}  // namespace portcullis::project
