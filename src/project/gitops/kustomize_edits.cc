#include "project/gitops/kustomize_edits.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "doc/edit.h"
#include "json/json.h"
#include "project/gitops/gitops_index.h"
#include "project/gitops/release_fields.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

using doc::Value;

// Copies the option only where it matters, so that it alone does not count as a change.
void AddComponentOption(const Value& options, doc::MapBuilder& edits) {
  if (edits.Find("components") != nullptr && !IsEmptyField(FieldAt(options, {kOptionalComponents})))
    edits.Set(kOptionalComponents, Value::Bool(true));
}

std::string EditsText(const doc::MapBuilder& edits, base::Arena& arena) {
  return edits.size() == 0 ? std::string() : json::ToString(edits.Build(arena));
}

Value InlinePatch(const Value& body, const Value& target, base::Arena& arena) {
  doc::MapBuilder patch;
  patch.Set("patch", doc::MakeString(arena, json::ToString(body)));
  if (target.is_map()) patch.Set("target", target);
  return patch.Build(arena);
}

// `[OLD=]NAME[:TAG][@DIGEST]`, as for `kustomize edit set image`.
Value ImageOverride(std::string_view text, base::Arena& arena) {
  doc::MapBuilder image;
  const std::size_t equals = text.find('=');
  std::string_view name = text.substr(equals + 1);
  for (const auto& [mark, field] : {std::pair{'@', "digest"}, std::pair{':', "newTag"}}) {
    const std::size_t at = name.find(mark, name.rfind('/') + 1);
    if (at == std::string_view::npos) continue;
    image.Set(field, Value::String(name.substr(at + 1)));
    name = name.substr(0, at);
  }
  image.Set("name",
            Value::String(equals == std::string_view::npos ? name : text.substr(0, equals)));
  image.Set("newName", Value::String(name));
  return image.Build(arena);
}

}  // namespace

std::string FluxEdits(const Value& spec) {
  base::Arena arena;
  doc::MapBuilder edits;
  for (const std::string_view field :
       {"targetNamespace", "namePrefix", "nameSuffix", "images", "components", "buildMetadata"}) {
    if (const Value value = FieldAt(spec, {field}); !IsEmptyField(value))
      edits.Set(field == "targetNamespace" ? "namespace" : field, value);
  }
  if (edits.Find("images") != nullptr) edits.Set(kMergedImages, Value::Bool(true));
  AddComponentOption(spec, edits);
  doc::ListBuilder patches;
  for (const Value& body : doc::Items(spec, "patchesStrategicMerge"))
    patches.Add(InlinePatch(body, Value::Null(), arena));
  for (const Value& patch : doc::Items(spec, "patches")) patches.Add(patch);
  for (const Value& patch : doc::Items(spec, "patchesJson6902"))
    patches.Add(InlinePatch(FieldAt(patch, {"patch"}), FieldAt(patch, {"target"}), arena));
  // Unlike commonLabels, this leaves selectors and Pod templates alone.
  if (const Value metadata = FieldAt(spec, {"commonMetadata"}); metadata.is_map()) {
    const Value body = yaml::Parse("{apiVersion: v1, kind: Any}", arena).value();
    const Value named = doc::WithEntry(arena, metadata, "name", Value::String("any"));
    patches.Add(InlinePatch(doc::WithEntry(arena, body, "metadata", named),
                            yaml::Parse("{name: '.*'}", arena).value(), arena));
  }
  if (patches.size() != 0) edits.Set("patches", patches.Build(arena));
  return EditsText(edits, arena);
}

std::vector<std::string> PostRendererEdits(const Value& spec) {
  base::Arena arena;
  std::vector<std::string> steps;
  for (const Value& renderer : doc::Items(spec, "postRenderers"))
    steps.push_back(FluxEdits(FieldAt(renderer, {"kustomize"})));
  steps.push_back(FluxEdits(doc::WithEntry(arena, Value::EmptyMap(), "commonMetadata",
                                           FieldAt(spec, {"commonMetadata"}))));
  std::erase(steps, "");
  return steps;
}

std::vector<Value> ArgoSources(const Value& spec) {
  // The hydrator renders its dry source to a branch, which Argo CD then deploys.
  if (const Value dry = FieldAt(spec, {"sourceHydrator", "drySource"}); dry.is_map()) return {dry};
  const auto sources = doc::Items(spec, "sources");
  if (sources.empty()) return {FieldAt(spec, {"source"})};
  return {sources.begin(), sources.end()};
}

std::string ArgoEdits(const Value& options, std::string& unsupported) {
  constexpr std::string_view kSameName[] = {"namespace",    "namePrefix",        "nameSuffix",
                                            "commonLabels", "commonAnnotations", "replicas",
                                            "patches",      "components"};
  if (!options.is_map()) return {};
  base::Arena arena;
  doc::MapBuilder edits;
  for (const auto& [key, value] : options.as_map()) {
    if (IsEmptyField(value)) continue;
    if (key.as_string() == "images" && value.is_list()) {
      doc::ListBuilder images;
      for (const Value& image : value.as_list()) {
        // An asterisk keeps a part of the kustomization's own entry.
        if (!image.is_string() || image.as_string().find('*') != std::string_view::npos) {
          unsupported = "images";
        } else {
          images.Add(ImageOverride(image.as_string(), arena));
        }
      }
      edits.Set(key, images.Build(arena));
    } else if (std::ranges::count(kSameName, key.as_string()) != 0) {
      edits.Set(key, value);
    }
  }
  AddComponentOption(options, edits);
  return EditsText(edits, arena);
}

}  // namespace portcullis::project
