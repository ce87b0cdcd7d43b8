#include "project/gitops/repairs.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.h"
#include "project/gitops/kustomize_edits.h"
#include "project/gitops/overlay.h"
#include "project/gitops/release_fields.h"
#include "project/gitops/release_sources.h"
#include "project/render.h"
#include "yaml/yaml.h"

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

void Repairs::AddMembers(const Value& kustomization, const std::string& directory,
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

void Repairs::Add(const std::string& file, const std::string& directory,
                  const Value& kustomization) {
  Overlay overlay{ShownPath(file),
                  index_.neighbours().PartsOf(directory, kustomization),
                  PatchFieldsOf(kustomization, directory, arena_),
                  {}};
  std::set<std::string> visited;
  AddMembers(kustomization, directory, visited, overlay);
  overlays_->push_back(std::move(overlay));
}

void Repairs::Load() {
  overlays_.emplace();
  for (const std::string& directory : directories_)
    Add(directory, directory, ReadKustomizationIn(directory, arena_).value_or(Value::Null()));
  for (const char* kind : {"Kustomization", "Application"}) {
    for (const GitOpsIndex::Object& release : index_.OfKind(kind)) {
      if (renders_ && release.is_input) continue;
      for (const auto& [directory, edits] : EditsOf(release.document, index_))
        Add(release.path, directory, yaml::Parse(edits, arena_).value_or(Value::Null()));
    }
  }
}

std::string Repairs::Find(const input::Document& object, const InvalidField& field) {
  if (object.input == "-" || IsRendered(object.input)) return {};
  if (!overlays_) Load();
  const std::string path = SourcePath(object.input);
  const std::string pattern = FieldPattern(field.path);
  const auto repairs = [&](const PatchFields& patch) {
    return patch.MaySelect(object) &&
           std::ranges::any_of(patch.fields, [&](const PatchedField& patched) {
             return PatchMayRepair(patched, pattern, field.is_missing, object);
           });
  };
  for (const Overlay& overlay : *overlays_) {
    if (overlay.parts.contains(path) &&
        (TransformerMayRepair(overlay.members, pattern, field, object) ||
         std::ranges::any_of(overlay.patches, repairs)))
      return overlay.shown;
  }
  return {};
}

}  // namespace portcullis::project
