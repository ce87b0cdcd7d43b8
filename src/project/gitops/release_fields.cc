#include "project/gitops/release_fields.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.h"
#include "doc/edit.h"
#include "json/json.h"
#include "project/graph/kustomization.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

// Classifies the fields of one map in a release. Each list has field names separated by spaces, and
// a listed field includes all fields below it.
struct FieldGroup {
  std::string_view kind;
  std::string_view parent;  // The map's path, without list indexes.
  std::string_view modelled;
  std::string_view irrelevant;
  // Fields that are not modelled, but are harmless while false or empty.
  std::string_view unset = {};
};

constexpr FieldGroup kFieldGroups[] = {
    {"Kustomization", "spec",
     "path sourceRef targetNamespace namePrefix nameSuffix patches patchesStrategicMerge "
     "patchesJson6902 components ignoreMissingComponents buildMetadata",
     "decryption deletionPolicy dependsOn force healthCheckExprs healthChecks ignore interval "
     "kubeConfig prune retryInterval serviceAccountName suspend timeout validation wait"},
    {"Kustomization", "spec.commonMetadata", "annotations labels", ""},
    {"Kustomization", "spec.images", "name newName newTag digest", ""},
    {"Kustomization", "spec.postBuild", "substitute substituteStrategy", ""},
    {"Kustomization", "spec.postBuild.substituteFrom", "kind name optional", ""},

    {"HelmRelease", "spec", "chartRef releaseName targetNamespace values postRenderStrategy",
     "dependsOn driftDetection healthCheckExprs interval kubeConfig maxHistory persistentClient "
     "rollback serviceAccountName storageNamespace suspend timeout uninstall waitStrategy"},
    {"HelmRelease", "spec.chart", "kind", "metadata"},
    {"HelmRelease", "spec.chart.spec",
     "chart version sourceRef valuesFiles ignoreMissingValuesFiles verify reconcileStrategy",
     "interval", "valuesFile"},
    {"HelmRelease", "spec.commonMetadata", "annotations labels", ""},
    {"HelmRelease", "spec.valuesFrom", "kind name valuesKey targetPath optional literal", ""},
    {"HelmRelease", "spec.postRenderers.kustomize",
     "patches patchesStrategicMerge patchesJson6902 images", ""},
    {"HelmRelease", "spec.install", "disableHooks disableSchemaValidation",
     "crds createNamespace disableOpenAPIValidation disableTakeOwnership disableWait "
     "disableWaitForJobs remediation replace serverSideApply skipCRDs strategy timeout"},
    {"HelmRelease", "spec.upgrade", "disableHooks",
     "chartNameChangeStrategy cleanupOnFail crds disableOpenAPIValidation disableSchemaValidation "
     "disableTakeOwnership disableWait disableWaitForJobs force remediation serverSideApply "
     "strategy timeout",
     "preserveValues"},
    {"HelmRelease", "spec.test", "enable", "filters ignoreFailures timeout"},

    {"FluxInstance", "spec", "",
     "cluster commonMetadata components distribution migrateResources sharding storage wait"},
    {"FluxInstance", "spec.kustomize", "patches", ""},
    {"FluxInstance", "spec.sync", "kind url path", "interval name provider pullSecret ref"},

    {"GitRepository", "spec", "url",
     "accessFrom gitImplementation ignore interval provider proxySecretRef recurseSubmodules ref "
     "secretRef serviceAccountName sparseCheckout suspend timeout verify",
     "include"},
    {"HelmRepository", "spec", "url type insecure",
     "accessFrom certSecretRef interval passCredentials provider secretRef suspend timeout"},
    {"OCIRepository", "spec", "url insecure verify layerSelector",
     "certSecretRef interval provider proxySecretRef secretRef serviceAccountName suspend timeout",
     "ignore"},
    {"OCIRepository", "spec.ref", "digest semver tag", "", "semverFilter"},
    {"HelmChart", "spec",
     "chart version sourceRef valuesFiles ignoreMissingValuesFiles verify reconcileStrategy",
     "accessFrom interval suspend", "valuesFile"},

    {"Application", "spec", "", "ignoreDifferences info project revisionHistoryLimit"},
    {"Application", "spec.destination", "namespace", "name server"},
    {"Application", "spec.syncPolicy", "", "automated retry syncOptions",
     "managedNamespaceMetadata"},
    {"Application", "spec.sourceHydrator", "", "hydrateTo syncSource"},
    {"Application", "spec.source", "repoURL path chart ref targetRevision", "name", "tagPrefix"},
    {"Application", "spec.source.directory", "recurse include exclude", "jsonnet",
     "disableExtensionFilter"},
    {"Application", "spec.source.helm",
     "valueFiles ignoreMissingValueFiles values valuesObject releaseName namespace kubeVersion "
     "apiVersions skipTests skipSchemaValidation",
     "passCredentials skipCrds version", "fileParameters"},
    {"Application", "spec.source.helm.parameters", "name value forceString", ""},
    {"Application", "spec.source.kustomize",
     "namespace namePrefix nameSuffix images replicas patches components ignoreMissingComponents "
     "commonLabels commonAnnotations commonAnnotationsEnvsubst forceCommonLabels "
     "forceCommonAnnotations",
     "", "apiVersions kubeVersion labelIncludeTemplates labelWithoutSelector version"},
};

enum class FieldUse : std::uint8_t { kUnknown, kParent, kModelled, kIrrelevant, kUnset };

// Returns the class of each known field, keyed by kind and path, such as `HelmRelease.spec.values`.
const std::map<std::string, FieldUse, std::less<>>& FieldUses() {
  static const auto uses = [] {
    std::map<std::string, FieldUse, std::less<>> out;
    for (const FieldGroup& group : kFieldGroups) {
      const std::string prefix = std::string(group.kind) + "." + std::string(group.parent) + ".";
      for (std::size_t dot = prefix.find('.'); dot != std::string::npos;
           dot = prefix.find('.', dot + 1))
        out.emplace(prefix.substr(0, dot), FieldUse::kParent);
      for (auto [names, use] : {std::pair{group.modelled, FieldUse::kModelled},
                                std::pair{group.irrelevant, FieldUse::kIrrelevant},
                                std::pair{group.unset, FieldUse::kUnset}}) {
        while (!names.empty()) {
          const std::string_view name = names.substr(0, names.find(' '));
          out.emplace(prefix + std::string(name), use);
          names.remove_prefix(std::min(name.size() + 1, names.size()));
        }
      }
    }
    return out;
  }();
  return uses;
}

// Appends a step to the path and looks it up. All sources of an Application have the same fields.
FieldUse EnterField(std::string& path, std::string_view name) {
  path.append(".").append(name);
  if (path == "Application.spec.sources" || path == "Application.spec.sourceHydrator.drySource")
    path = "Application.spec.source";
  const auto known = FieldUses().find(path);
  return known == FieldUses().end() ? FieldUse::kUnknown : known->second;
}

// Returns the first field below `path` that may affect what is deployed but that Portcullis does
// not apply, in the form `.a.b`. Returns an empty string if there is none.
std::string FirstUnmodelled(const doc::Value& value, const std::string& path) {
  if (value.is_list()) {
    for (const doc::Value& item : value.as_list()) {
      if (std::string found = FirstUnmodelled(item, path); !found.empty()) return found;
    }
  }
  if (!value.is_map()) return {};
  for (const auto& [key, member] : value.as_map()) {
    std::string below = path;
    const FieldUse use = EnterField(below, key.as_string());
    if (below == "HelmRelease.spec.chart.spec" && value.StringAt("kind") == "OCIRepository")
      below = "OCIRepository.spec";
    const std::string step = "." + std::string(key.as_string());
    if (use == FieldUse::kParent) {
      if (const std::string found = FirstUnmodelled(member, below); !found.empty())
        return step + found;
    } else if ((use == FieldUse::kUnknown && !member.is_null()) ||
               (use == FieldUse::kUnset && !IsEmptyField(member))) {
      return std::string(step);
    }
  }
  return {};
}

using doc::Value;

// Copies the option to ignore missing components only if there are components, so that the option
// alone does not count as a change.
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

// Converts `[OLD=]NAME[:TAG][@DIGEST]`, the syntax of `kustomize edit set image`, into an item of a
// kustomization's `images`.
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

std::string UnmodelledField(const doc::Value& object) {
  std::string path(object.StringAt("kind"));
  const doc::Value* spec = object.Find("spec");
  if (spec == nullptr || EnterField(path, "spec") != FieldUse::kParent) return {};
  const std::string found = FirstUnmodelled(*spec, path);
  return found.empty() ? std::string() : "spec" + found;
}

bool IsRelevantField(std::string_view kind, std::string_view pointer) {
  std::string path(kind);
  if (!FieldUses().contains(path) || !pointer.starts_with("/spec/")) return false;
  while (!pointer.empty()) {
    const std::string_view name = pointer.substr(1, pointer.find('/', 1) - 1);
    pointer.remove_prefix(name.size() + 1);
    if (name == "-" || std::ranges::all_of(name, base::IsDigit)) continue;
    const FieldUse use = EnterField(path, name);
    if (use != FieldUse::kParent) return use != FieldUse::kIrrelevant;
  }
  return true;
}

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
  // `commonMetadata` becomes a patch because, unlike commonLabels, it must leave selectors and Pod
  // templates alone.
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
        // An asterisk means "keep this part of the kustomization's own entry", which is not
        // supported.
        if (!image.is_string() || image.as_string().contains('*')) {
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
