#include "project/outside_patches.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "project/overlay.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

// Whether the field decides what a release deploys, or holds the values for one. Intervals,
// dependencies and sync options do not.
bool AffectsDeployment(const std::string& pointer) {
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
  return std::ranges::any_of(kFields, [&](std::string_view field) {
    return pointer.starts_with(field) || field.starts_with(pointer + "/");
  });
}

// Whether FluxVariables merges this part of a parent's patch into the child.
bool IsMergedPostBuild(const PatchFields& patch, const PatchedField& field,
                       const input::Document& child) {
  return patch.merges_by_target && field.pointer.starts_with("/spec/postBuild/") &&
         patch.target.StringAt("kind") == "Kustomization" &&
         patch.target.StringAt("name", child.name()) == child.name() &&
         patch.target.StringAt("labelSelector").find(',') == std::string_view::npos &&
         patch.target.StringAt("annotationSelector").empty();
}

}  // namespace

void OutsidePatches::AddKustomization(const std::string& file) {
  const std::string directory = file.substr(0, file.rfind('/'));
  const doc::Value root = ReadKustomizationIn(directory, arena_).value_or(doc::Value::Null());
  // A component's patches count for the kustomizations that use it.
  if (root.StringAt("kind") != "Component") Add({file, directory, root, false, {}});
}

void OutsidePatches::AddRelease(const std::string& file, const std::string& directory,
                                const std::string& edits) {
  const auto root = yaml::Parse(arena_.CopyString(edits), arena_);
  if (root.ok()) Add({file, directory, *root, true, {}});
}

void OutsidePatches::Add(Overlay overlay) {
  overlay.patches = PatchFieldsOf(overlay.kustomization, overlay.directory, arena_);
  for (PatchFields& patch : overlay.patches) {
    std::erase_if(patch.fields,
                  [](const PatchedField& field) { return !AffectsDeployment(field.pointer); });
  }
  std::erase_if(overlay.patches, [](const PatchFields& patch) { return patch.fields.empty(); });
  if (!overlay.patches.empty()) overlays_.push_back(std::move(overlay));
}

bool OutsidePatches::Includes(Overlay& overlay, const std::string& path) {
  if (!overlay.parts) overlay.parts = neighbours_.PartsOf(overlay.directory, overlay.kustomization);
  return overlay.parts->contains(path);
}

std::vector<OutsideChange> OutsidePatches::ChangesTo(const input::Document& object,
                                                     const std::string& path) {
  std::vector<OutsideChange> changes;
  for (Overlay& overlay : overlays_) {
    for (const PatchFields& patch : overlay.patches) {
      // A patch file looks like the object, but holds only a part of it.
      if (patch.file != path && (!patch.MaySelect(object) || !Includes(overlay, path))) continue;
      for (const PatchedField& field : patch.fields) {
        if (!overlay.is_release || !IsMergedPostBuild(patch, field, object))
          changes.push_back({field, overlay.file, overlay.is_release});
      }
    }
  }
  return changes;
}

}  // namespace portcullis::project
