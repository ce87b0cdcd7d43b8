#include "project/coverage/repairs.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/text.h"
#include "input/source_names.h"
#include "project/render/overlay.h"
#include "project/render/render.h"

namespace portcullis::project {
namespace {

using doc::Value;

// An error in the first field may go away when the second one changes.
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

// Fields are compared in the form `/spec/ports/*/port/`: a merge patch finds list items by key, so
// their positions say nothing.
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
    if (step == "$patch") break;  // it replaces or deletes the map that it stands in
    const bool is_item = step == "-" || step.find('=') != std::string::npos ||
                         std::ranges::all_of(step, base::IsDigit);
    for (std::size_t at = step.find("~1"); at != std::string::npos; at = step.find("~1"))
      step.replace(at, 2, "/");
    out += is_item ? "*/" : step + "/";
  }
  return out;
}

bool PatchMayRepair(const PatchedField& patched, const std::string& field, bool is_missing,
                    const input::Document& object) {
  const std::string changed = FieldPattern(patched.pointer);
  // These only say which object or item a merge patch is for.
  if (changed == "/apiVersion/" || changed == "/kind/" ||
      (changed == "/metadata/name/" && patched.value.is_string() &&
       patched.value.as_string() == object.name()))
    return false;
  const bool is_key = changed.ends_with("/*/name/") && patched.value.is_string();
  if (changed.starts_with(field) || field.starts_with(changed)) return is_missing || !is_key;
  return std::ranges::any_of(kRelatedFields, [&](const auto& related) {
    return field.find(related.first) != std::string::npos &&
           changed.find(related.second) != std::string::npos;
  });
}

// A merge patch finds the containers of a built-in kind by their names.
bool IsForOtherContainer(const PatchFields& patch, const PatchedField& patched,
                         const InvalidField& invalid, const input::Document& object) {
  const auto list = std::ranges::find_if(invalid.path, [](const doc::PathStep& step) {
    return step.key == "containers" || step.key == "initContainers";
  });
  if (invalid.path.end() - list < 2 || object.api_version.find('.') != std::string_view::npos)
    return false;
  const auto depth = static_cast<std::size_t>(list - invalid.path.begin()) + 1;
  const doc::PathView path(invalid.path);
  const Value* container = doc::Lookup(object.root, path.first(depth + 1));
  const Value* items = patch.body.is_map() ? doc::Lookup(patch.body, path.first(depth)) : nullptr;
  if (container == nullptr || items == nullptr || !items->is_list()) return false;
  return patched.pointer.find("/" + list->key + "/") != std::string::npos &&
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
  // The server copies the name of a Namespace, and that of a Job, to labels.
  const std::string field = FieldPattern(invalid.path);
  const bool is_copy = (object.kind == "Namespace" &&
                        field.starts_with("/metadata/labels/kubernetes.io/metadata.name/")) ||
                       (object.kind == "Job" && field.find("/labels/") != std::string::npos &&
                        field.ends_with("/job-name/"));
  const Value* value = doc::Lookup(object.root, invalid.path);
  const std::string_view text = is_copy                                  ? object.name()
                                : value != nullptr && value->is_string() ? value->as_string()
                                                                         : "";
  return text.find("${") != std::string_view::npos;
}

// A name like `job.tmpl.yaml`, as for envsubst.
bool IsNamedAsTemplate(std::string_view path) {
  const std::string_view name = path.substr(path.rfind('/') + 1);
  return std::ranges::any_of(std::array{".tmpl.", ".tpl.", ".template.", ".envsubst."},
                             [name](const char* part) { return name.find(part) != name.npos; });
}

// `members` are those of a kustomization, such as `namespace`.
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
  if (members.contains(OverlayMap::kAddedVariables) && HoldsFluxVariable(invalid, object))
    return true;
  if (members.contains("replicas") && field == "/spec/replicas/") return true;
  const Value* value = doc::Lookup(object.root, invalid.path);
  if (value == nullptr || !value->is_string()) return false;
  const std::string_view text = value->as_string();
  if (members.contains("vars") && text.find("$(") != std::string_view::npos) return true;
  // A prefix or suffix repairs only the first or last character of a name.
  const bool is_name =
      field == "/metadata/name/" && !text.empty() &&
      text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-.") == std::string_view::npos;
  return is_name && ((members.contains("namePrefix") && text.front() < 'a') ||
                     (members.contains("nameSuffix") && text.back() < '0'));
}

}  // namespace

const OverlayMap& Repairs::Map() {
  if (!map_) map_.emplace(kustomizations_, index_, renders_);
  return *map_;
}

// A file that nothing deploys is often a patch or a base that is no longer listed. It is excused
// for what it lacks only if the repository completes such objects elsewhere.
std::string Repairs::FindForUnused(const input::Document& object, const InvalidField& field) const {
  if (HoldsFluxVariable(field, object)) return map_->substituter();
  const bool lacks_selector = FieldPattern(field.path) == "/spec/template/metadata/labels/" &&
                              FieldAt(object.root, {"spec", "selector"}).is_null();
  if (!field.is_missing && !lacks_selector) return {};
  if (object.input.substr(object.input.rfind('/') + 1).find("patch.") != std::string_view::npos)
    return "the object that it seems to patch";
  const auto completes = [&](const PatchFields& patch) {
    return patch.target.StringAt("kind") == object.kind &&
           ((!patch.file.empty() && patch.target.StringAt("name") == object.name()) ||
            AnyFieldMayRepair(patch, field, object));
  };
  for (const OverlayMap::Overlay& overlay : map_->overlays()) {
    if (std::ranges::any_of(overlay.patches, completes)) return overlay.shown;
  }
  return {};
}

std::string Repairs::Find(const input::Document& object, const InvalidField& field) {
  if (IsNamedAsTemplate(object.input) && !IsRendered(object.input) &&
      HoldsFluxVariable(field, object) && !Map().Deploys(SourcePath(object.input)))
    return "the program that fills in this template";
  if (object.input == "-" || (Map().overlays().empty() && Map().substituter().empty())) return {};
  const std::string path = SourcePath(object.input);
  // What a release or Helm has rendered is final, but a kustomization may be a base.
  if (IsRendered(object.input) &&
      (object.input != input::RenderedName(input::RenderedSource(object.input), {}) ||
       !HasKustomization(path)))
    return {};
  const std::string pattern = FieldPattern(field.path);
  const auto repairs = [&](const PatchFields& patch) {
    return AnyFieldMayRepair(patch, field, object);
  };
  for (const OverlayMap::Overlay& overlay : Map().overlays()) {
    if (!overlay.is_built && overlay.parts.contains(path) &&
        (TransformerMayRepair(overlay.members, pattern, field, object) ||
         std::ranges::any_of(overlay.patches, repairs)))
      return overlay.shown;
  }
  const std::string other = map_->IsUnused(path) ? FindForUnused(object, field) : std::string();
  return other.empty() ? std::string() : other + ", although no release deploys this file";
}

}  // namespace portcullis::project
