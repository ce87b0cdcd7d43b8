#include "project/coverage/repairs.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/strings.h"
#include "base/text.h"
#include "doc/edit.h"
#include "input/source_names.h"
#include "json/json.h"
#include "project/gitops/release_sources.h"
#include "project/gitops/substitution.h"
#include "project/graph/build.h"
#include "project/render/render.h"

namespace portcullis::project {
namespace {

using doc::Value;

// This name is added to an overlay's `members` if a patch gives its release a `postBuild`.
constexpr const char* kAddedVariables = "postBuild";
constexpr const char* kTemplateProgram = "the program that fills in this template";

// Returns an object that holds only `value`, at the JSON pointer `pointer`.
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

// Returns what a patch adds to an object, in the form of merge patches.
std::vector<Value> AdditionsOf(const PatchFields& patch, base::Arena& arena) {
  constexpr std::string_view kNamespace = "/spec/targetNamespace";
  const Value& body = patch.body.root;
  // A replacement copies a value that is not known here.
  if (body.is_null() && std::ranges::count(patch.fields, kNamespace, &PatchedField::pointer) != 0)
    return {NestedAt(kNamespace, Value::String("unknown"), arena)};
  if (!body.is_list()) return {body};
  std::vector<Value> additions;
  for (const Value& operation : body.as_list())
    additions.push_back(NestedAt(operation.StringAt("path"), FieldAt(operation, {"value"}), arena));
  return additions;
}

// In each pair, an error in the first field may go away when the second field changes.
constexpr std::pair<std::string_view, std::string_view> kRelatedFields[] = {
    {"/volumeMounts/*/name/", "/volumes/"},
    {"/volumeMounts/*/name/", "/volumeClaimTemplates/"},
    {"/template/metadata/labels/", "/spec/selector/"},
    {"/resources/requests/", "/resources/limits/"},
    {"/resources/limits/", "/resources/requests/"},
    {"/spec/maxReplicas/", "/spec/minReplicas/"},
    {"/ports/*/nodePort/", "/spec/type/"},
    {"/spec/clusterIP", "/spec/type/"},
    {"/strategy/rollingUpdate/", "/strategy/type/"},
    {"/updateStrategy/rollingUpdate/", "/updateStrategy/type/"},
    {"/env/*/valueFrom/", "/env/*/value/"},
    {"/spec/externalTrafficPolicy/", "/spec/type/"},
    {"/spec/loadBalancerSourceRanges/", "/spec/type/"}};

// Returns the path in the form in which fields are compared, such as `/spec/ports/*/port/`. List
// indexes become `*`, because a merge patch finds list items by key, not by position.
std::string FieldPattern(const doc::Path& path) {
  std::string out = "/";
  for (const doc::PathStep& step : path) out += step.is_index() ? "*/" : step.key + "/";
  return out;
}

std::string FieldPattern(std::string_view pointer) {
  std::string out = "/";
  while (!pointer.empty()) {
    std::string step(pointer.substr(1, pointer.find('/', 1) - 1));
    pointer.remove_prefix(step.size() + 1);
    if (step == "$patch") break;  // `$patch` replaces or deletes the whole map that contains it.
    const bool is_item =
        step == "-" || step.contains('=') || std::ranges::all_of(step, base::IsDigit);
    step = base::ReplaceAll(step, "~1", "/");
    out += is_item ? "*/" : step + "/";
  }
  return out;
}

// Returns true if the patched field may correct the invalid `field`, which is a result of
// FieldPattern.
bool PatchMayRepair(const PatchedField& patched, const std::string& field, bool is_missing,
                    const input::Document& object) {
  const std::string changed = FieldPattern(patched.pointer);
  // These fields only identify the object or list item that a merge patch applies to.
  if (changed == "/apiVersion/" || changed == "/kind/" ||
      (changed == "/metadata/name/" && patched.value.is_string() &&
       patched.value.as_string() == object.name()))
    return false;
  const bool is_key = changed.ends_with("/*/name/") && patched.value.is_string();
  if (changed.starts_with(field) || field.starts_with(changed)) return is_missing || !is_key;
  return std::ranges::any_of(kRelatedFields, [&](const auto& related) {
    return field.contains(related.first) && changed.contains(related.second);
  });
}

// Returns true if the patch changes only containers other than the one with the invalid field. A
// merge patch finds the containers of a built-in kind by their names.
bool IsForOtherContainer(const PatchFields& patch, const PatchedField& patched,
                         const InvalidField& invalid, const input::Document& object) {
  const auto list = std::ranges::find_if(invalid.path, [](const doc::PathStep& step) {
    return step.key == "containers" || step.key == "initContainers";
  });
  if (invalid.path.end() - list < 2 || object.api_version.contains('.')) return false;
  const auto depth = static_cast<std::size_t>(list - invalid.path.begin()) + 1;
  const doc::PathView path(invalid.path);
  const Value* container = doc::Lookup(object.root, path.first(depth + 1));
  const Value* items =
      patch.body.root.is_map() ? doc::Lookup(patch.body.root, path.first(depth)) : nullptr;
  if (container == nullptr || items == nullptr || !items->is_list()) return false;
  return patched.pointer.contains("/" + list->key + "/") &&
         std::ranges::none_of(items->as_list(), [&](const Value& item) {
           return item.StringAt("name").empty() ||
                  item.StringAt("name") == container->StringAt("name");
         });
}

bool AnyFieldMayRepair(const PatchFields& patch, const InvalidField& invalid,
                       const input::Document& object) {
  const std::string pattern = FieldPattern(invalid.path);
  return patch.MaySelect(object) &&
         std::ranges::any_of(patch.fields, [&](const PatchedField& patched) {
           return PatchMayRepair(patched, pattern, invalid.is_missing, object) &&
                  !IsForOtherContainer(patch, patched, invalid, object);
         });
}

bool HoldsFluxVariable(const InvalidField& invalid, const input::Document& object) {
  // The API server copies the name of a Namespace or a Job into labels.
  const std::string field = FieldPattern(invalid.path);
  const bool is_copy =
      (object.kind == "Namespace" &&
       field.starts_with("/metadata/labels/kubernetes.io/metadata.name/")) ||
      (object.kind == "Job" && field.contains("/labels/") && field.ends_with("/job-name/"));
  if (is_copy) return object.name().contains("${");
  const Value* value = doc::Lookup(object.root, invalid.path);
  return value != nullptr && value->is_string() && value->as_string().contains("${");
}

// Returns true for a file name such as `job.tmpl.yaml`, which suggests a template for envsubst or a
// similar program.
bool IsNamedAsTemplate(std::string_view path) {
  const std::string_view name = path.substr(path.rfind('/') + 1);
  return std::ranges::any_of(std::array{".tmpl.", ".tpl.", ".template.", ".envsubst."},
                             [name](const char* part) { return name.find(part) != name.npos; });
}

// Returns true if the kustomization gives its objects the mark that can disable Flux's
// substitution.
bool SetsSubstituteMark(const Value& kustomization) {
  const auto has_mark = [](const Value& holder, std::string_view map) {
    return !FieldAt(holder, {map, kSubstituteMark}).is_null();
  };
  return has_mark(kustomization, "commonAnnotations") || has_mark(kustomization, "commonLabels") ||
         std::ranges::any_of(doc::Items(kustomization, "labels"),
                             [&](const Value& item) { return has_mark(item, "pairs"); });
}

// Returns true if a Kustomize transformer may correct the invalid field. `members` are the
// top-level keys that the kustomization sets, such as `namespace`.
bool TransformerMayRepair(const std::set<std::string>& members, const std::string& field,
                          const InvalidField& invalid, const input::Document& object) {
  if (members.contains("namespace") &&
      (field == "/metadata/namespace/" || field == "/subjects/*/namespace/" ||
       field.ends_with("/service/namespace/") ||
       (object.kind == "Namespace" &&
        (field == "/metadata/name/" || field == "/metadata/labels/kubernetes.io/metadata.name/"))))
    return true;
  if ((members.contains("commonLabels") || members.contains("labels")) &&
      (field.ends_with("/spec/selector/") || field.ends_with("/template/metadata/labels/")))
    return true;
  if (members.contains(kAddedVariables) && HoldsFluxVariable(invalid, object)) return true;
  if (members.contains(std::string(kSubstituteMark)) && !invalid.path.empty() &&
      invalid.path.back().key == kSubstituteMark)
    return true;
  if (members.contains("replicas") && field == "/spec/replicas/") return true;
  const Value* value = doc::Lookup(object.root, invalid.path);
  if (value == nullptr || !value->is_string()) return false;
  const std::string_view text = value->as_string();
  if (members.contains("vars") && text.contains("$(")) return true;
  // A prefix or suffix repairs only the first or last character of a name.
  const bool is_name =
      field == "/metadata/name/" && !text.empty() &&
      text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-.") == std::string_view::npos;
  return is_name && ((members.contains("namePrefix") && text.front() < 'a') ||
                     (members.contains("nameSuffix") && text.back() < '0'));
}

}  // namespace

void Repairs::Load() {
  is_loaded_ = true;
  overlays_.clear();
  added_.clear();
  roots_.clear();
  for (const std::string& directory : index_.graph().Kustomizations())
    Add(directory, *index_.graph().KustomizationIn(directory), found_.IsReplaced(directory));
  std::multimap<std::string, GitOpsIndex::Object> releases;  // by path
  for (const GitOpsIndex::Object& release : index_.Releases()) {
    if (release.document.kind == "HelmRelease") continue;
    releases.emplace(release.path, release);
    AddRelease(release, Value::EmptyMap(), index_.options().render && release.is_input);
  }
  // The loop uses an index, because AddPatchedReleases appends to `overlays_`.
  for (std::size_t next = 0; next != overlays_.size();)
    AddPatchedReleases(overlays_[next++], releases);
}

Repairs::Overlay& Repairs::Add(const std::string& file, const Kustomization& kustomization,
                               bool is_built) {
  // An item of `labels` changes selectors and Pod templates only if it sets one of these options.
  const auto reaches_spec = [](const Value& item) {
    return !IsEmptyField(FieldAt(item, {"includeSelectors"})) ||
           !IsEmptyField(FieldAt(item, {"includeTemplates"}));
  };
  roots_.Add(kustomization.directory, overlays_.size(), kustomization.root);
  Overlay& overlay = overlays_.emplace_back(Overlay{ShownPath(file), &kustomization});
  for (const Kustomization* one : index_.graph().WithComponents(kustomization)) {
    if (is_built || !one->root.is_map()) continue;
    for (const PatchFields& patch : index_.graph().PatchesOf(*one))
      overlay.patches.push_back(&patch);
    if (SetsSubstituteMark(one->root)) overlay.members.emplace(kSubstituteMark);
    for (const auto& [key, value] : one->root.as_map()) {
      if (key.as_string() == "labels"
              ? std::ranges::any_of(doc::Items(one->root, "labels"), reaches_spec)
              : !IsEmptyField(value))
        overlay.members.emplace(key.as_string());
    }
  }
  return overlay;
}

// Adds the overlays that the release amounts to, after merging `patch` into its `spec`.
void Repairs::AddRelease(const GitOpsIndex::Object& release, const Value& patch, bool is_built) {
  input::Document patched = release.document;
  const Value spec = MergeValues(FieldAt(patched.root, {"spec"}), patch, arena_);
  patched.root = doc::WithEntry(arena_, patched.root, "spec", spec);
  if (!added_.insert(release.path + '\n' + json::ToString(patched.root)).second) return;
  for (const auto& [directory, edits] : EditsOf(patched, index_)) {
    Add(release.path, index_.graph().EditsIn(directory, edits),
        is_built && KustomizeBuild(index_.graph(), directory, edits)
                        .ForbiddenDownload(index_.options())
                        .empty());
  }
  if (patched.kind != "Kustomization" || !FieldAt(patch, {"postBuild"}).is_map()) return;
  for (const std::string& directory : FluxDirectoriesOf(patched, spec, index_))
    Add(release.path, index_.graph().EditsIn(directory, {}), is_built)
        .members.emplace(kAddedVariables);
}

// Adds the releases that `overlay` patches, in their patched form. An overlay that the run builds
// has no patches here, because its patched releases are already among the inputs.
void Repairs::AddPatchedReleases(const Overlay& overlay,
                                 const std::multimap<std::string, GitOpsIndex::Object>& releases) {
  if (overlay.patches.empty() || releases.empty()) return;
  for (const std::string& part :
       index_.graph().PartsOf(overlay.kustomization->directory, overlay.kustomization->root)) {
    for (auto [at, last] = releases.equal_range(part); at != last; ++at) {
      for (const PatchFields* patch : overlay.patches) {
        if (!patch->MaySelect(at->second.document)) continue;
        for (const Value& addition : AdditionsOf(*patch, arena_)) {
          if (const Value spec = FieldAt(addition, {"spec"}); spec.is_map())
            AddRelease(at->second, spec, /*is_built=*/false);
        }
      }
    }
  }
}

std::string Repairs::Find(const input::Document& object, const InvalidField& field) {
  if (IsNamedAsTemplate(object.input) && !IsRendered(object.input) &&
      HoldsFluxVariable(field, object) && index_.DeployersOf(SourcePath(object.input)).empty())
    return kTemplateProgram;
  if (object.input == "-") return {};
  const std::string path = SourcePath(object.input);
  // Other values may fill in what the defaults leave empty.
  const auto values = values_.find(index_.graph().ChartAround(path.substr(0, path.rfind('/'))));
  const Value* value = doc::Lookup(object.root, field.path);
  if (found_.HasActions(object.input) && (value == nullptr || value->is_null()))
    return kTemplateProgram;
  if (values != values_.end() && (value == nullptr ? field.is_missing : IsEmptyField(*value)))
    return values->second;
  // The output of a release or of Helm is final. Only a kustomization's output may still be
  // patched, because the kustomization may be a base.
  if (IsRendered(object.input) &&
      (object.input != input::RenderedName(input::RenderedSource(object.input), {}) ||
       !HasKustomization(path)))
    return {};
  const std::string pattern = FieldPattern(field.path);
  const auto repairs = [&](const PatchFields* patch) {
    return AnyFieldMayRepair(*patch, field, object);
  };
  if (!is_loaded_) Load();
  for (const std::size_t number : roots_.Of(path)) {
    const Overlay& overlay = overlays_[number];
    if (TransformerMayRepair(overlay.members, pattern, field, object) ||
        std::ranges::any_of(overlay.patches, repairs))
      return overlay.shown;
  }
  return {};
}

}  // namespace portcullis::project
