#include "project/gitops/outside_patches.h"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <utility>

#include "doc/edit.h"
#include "json/json.h"
#include "match/selector_text.h"
#include "project/gitops/gitops_index.h"
#include "project/gitops/release_fields.h"

namespace portcullis::project {
namespace {

// Returns true if the field decides what a release deploys, or holds values for a release.
// Intervals, dependencies and sync options do not. A patch that names no kind is usually meant for
// workloads, so for such a patch only the fields listed below count.
bool AffectsDeployment(std::string_view kind, const std::string& pointer) {
  constexpr std::string_view kFields[] = {"/data",
                                          "/stringData",
                                          "/spec/path",
                                          "/spec/sourceRef",
                                          "/spec/postBuild",
                                          "/spec/targetNamespace",
                                          "/spec/patches",
                                          "/spec/images",
                                          "/spec/components",
                                          "/spec/namePrefix",
                                          "/spec/nameSuffix",
                                          "/spec/commonMetadata",
                                          "/spec/source",
                                          "/spec/destination/namespace",
                                          "/spec/chart",
                                          "/spec/values",
                                          "/spec/postRenderers",
                                          "/spec/releaseName",
                                          "/spec/generators",
                                          "/spec/template/spec/source",
                                          "/spec/template/spec/destination/namespace"};
  if (pointer.ends_with("/targetRevision") || pointer == "/spec/chart/spec/version") return false;
  if (IsRelevantField(kind, pointer)) return true;
  return std::ranges::any_of(kFields, [&](std::string_view field) {
    return pointer.starts_with(field) || field.starts_with(pointer + "/");
  });
}

bool SetsRevision(const std::string& pointer) {
  return pointer.ends_with("/targetRevision") || (pointer + "/").starts_with("/spec/ref/") ||
         pointer == "/spec/sync/ref";
}

// Returns true if FluxVariables already merges this field of a parent's patch into the child.
bool IsMergedPostBuild(const PatchFields& patch, const PatchedField& field,
                       const input::Document& child) {
  base::Arena arena;
  return patch.merges_by_target && field.pointer.starts_with("/spec/postBuild/") &&
         patch.target.StringAt("kind") == "Kustomization" &&
         patch.target.StringAt("name", child.name()) == child.name() &&
         match::ParseLabelSelector(patch.target.StringAt("labelSelector"), arena).has_value() &&
         patch.target.StringAt("annotationSelector").empty();
}

doc::Value MapWith(std::string_view key, const doc::Value& value, base::Arena& arena) {
  return doc::WithEntry(arena, doc::Value::EmptyMap(), key, value);
}

// Returns the part of a Flux Kustomization's spec that the patched `field`, one of `changes`, may
// put into effect. A patch whose target is uncertain gets an empty target, which selects every
// object.
doc::Value NestedEdits(const doc::Value& spec, const PatchedField& field,
                       std::span<const OutsideChange> changes, base::Arena& arena) {
  const auto& [pointer, value] = field;
  if (pointer == "/spec/path" || pointer.starts_with("/spec/sourceRef")) return spec;
  std::vector<doc::Value> items;
  const bool is_component = pointer.starts_with("/spec/components");
  if (is_component && value.is_string()) {
    items.push_back(value);
    return MapWith("components", doc::MakeList(arena, items), arena);
  }
  if (!is_component && !pointer.starts_with("/spec/patches")) return doc::Value::Null();
  const auto add = [&](std::string_view text, const doc::Value& target) {
    doc::MapBuilder item;
    item.Set("patch", doc::Value::String(text));
    item.Set("target", target);
    items.push_back(item.Build(arena));
  };
  const std::string entry =
      pointer.substr(0, pointer.find('/', std::string_view("/spec/patches/").size()));
  const auto values_at = [&](const char* member) {
    std::vector<doc::Value> values;
    for (const OutsideChange& change : changes) {
      if (change.field.pointer == entry + member) values.push_back(change.field.value);
    }
    return values;
  };
  const std::size_t texts = values_at("/patch").size();
  if (pointer == entry + "/patch" && value.is_string()) {
    const std::vector<doc::Value> kinds = values_at("/target/kind");
    add(value.as_string(), texts == 1 && kinds.size() == 1 ? MapWith("kind", kinds[0], arena)
                                                           : doc::Value::EmptyMap());
  } else if (is_component || pointer == "/spec/patches" || pointer == entry + "/patch") {
    // The new patch is unknown, so it may do anything. It is modelled as a removal, because removed
    // fields also count as having unknown values.
    add("[{op: remove, path: /spec/path}, {op: remove, path: /spec/targetNamespace}]",
        doc::Value::EmptyMap());
  } else if (texts == 0) {  // An existing patch gets another target.
    for (const doc::Value& written : doc::Items(spec, "patches"))
      add(written.StringAt("patch"), doc::Value::EmptyMap());
  }
  return MapWith("patches", doc::MakeList(arena, items), arena);
}

// Translates a change to an Application into the same change to a Flux Kustomization.
OutsideChange AsFluxChange(OutsideChange change) {
  constexpr std::string_view kOptions = "/kustomize";
  std::string& pointer = change.field.pointer;
  if (pointer.ends_with(kOptions)) {
    pointer = "/spec/patches";
  } else if (const std::size_t at = pointer.find(kOptions); at != std::string::npos) {
    pointer.replace(0, at + kOptions.size(), "/spec");
  } else if (pointer.ends_with("/path") || pointer.ends_with("/repoURL")) {
    pointer = "/spec/path";
  }
  return change;
}

}  // namespace

void OutsidePatches::AddKustomization(const std::string& file) {
  const std::string directory = file.substr(0, file.rfind('/'));
  // A component's patches count for the kustomizations that use it.
  if (graph_.IsBuildable(directory)) Add({file, false}, *graph_.KustomizationIn(directory));
}

void OutsidePatches::AddRelease(const std::string& file, const std::string& directory,
                                const std::string& edits) {
  Add({file, true}, graph_.EditsIn(directory, edits));
}

bool OutsidePatches::AddNested(const input::Document& parent, const std::string& directory,
                               std::span<const OutsideChange> changes) {
  std::vector<doc::Value> specs = {FieldAt(parent.root, {"spec"})};
  std::vector<OutsideChange> own(changes.begin(), changes.end());
  if (parent.kind == "Application") {
    const doc::Value spec = specs.front();
    specs.clear();
    for (const doc::Value& source : ArgoSources(spec))
      specs.push_back(FieldAt(source, {"kustomize"}));
    std::ranges::transform(own, own.begin(), AsFluxChange);
  }
  const std::size_t known = nested_.size();
  for (const doc::Value& spec : specs) {
    for (const OutsideChange& change : own) {
      const doc::Value edits = NestedEdits(spec, change.field, own, arena_);
      // Edits are recorded only once, because releases can deploy themselves and each other.
      if (edits.is_map() && nested_.insert(directory + "\n" + json::ToString(edits)).second)
        Add({change.file, false}, graph_.EditsIn(directory, json::ToString(edits)));
    }
  }
  return nested_.size() != known;
}

void OutsidePatches::Add(Overlay overlay, const Kustomization& kustomization) {
  for (const Kustomization* one : graph_.WithComponents(kustomization)) {
    for (PatchFields patch : graph_.PatchesOf(*one)) {
      std::erase_if(patch.fields, [&](const PatchedField& field) {
        return !AffectsDeployment(patch.target.StringAt("kind"), field.pointer) &&
               !SetsRevision(field.pointer);
      });
      if (patch.fields.empty()) continue;
      if (!patch.file.empty()) patch_files_.Add(patch.file, overlays_.size());
      overlay.patches.push_back(std::move(patch));
    }
  }
  if (overlay.patches.empty()) return;
  roots_.Add(kustomization.directory, overlays_.size(), kustomization.root);
  overlays_.push_back(std::move(overlay));
}

std::vector<OutsideChange> OutsidePatches::ChangesTo(const input::Document& object,
                                                     const std::string& path, ChangeKind kind) {
  std::vector<OutsideChange> changes;
  const std::set<std::size_t> including = roots_.Of(path);
  std::set<std::size_t> numbers = patch_files_.Of(path);
  numbers.insert(including.begin(), including.end());
  for (const std::size_t number : numbers) {
    const Overlay& overlay = overlays_[number];
    for (const PatchFields& patch : overlay.patches) {
      // An object in a patch file looks like the patched object but is incomplete, so its own patch
      // always counts as a change to it.
      if (patch.file != path && (!patch.MaySelect(object) || !including.contains(number))) continue;
      for (const PatchedField& field : patch.fields) {
        const bool counts = kind == ChangeKind::kRevision
                                ? SetsRevision(field.pointer)
                                : AffectsDeployment(patch.target.StringAt("kind"), field.pointer);
        if (counts && (!overlay.is_release || !IsMergedPostBuild(patch, field, object)))
          changes.push_back({field, overlay.file, overlay.is_release});
      }
    }
  }
  return changes;
}

}  // namespace portcullis::project
