#include "baseline/secret_patches.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "baseline/patch_targets.h"
#include "baseline/patched_values.h"
#include "baseline/secret_values.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "json/json.h"
#include "project/graph/changes.h"
#include "project/system/paths.h"

namespace portcullis::baseline {
namespace {

using doc::Value;

bool IsSecretDataField(std::string_view key) { return key == "data" || key == "stringData"; }

// Masks what the patch writes into `data` or `stringData`. `patch` is a merge patch, a JSON patch,
// one operation, or the text of a patch.
Value WithPatchedDataHidden(const Value& patch, base::Arena& arena) {
  if (patch.is_string())
    return doc::MakeString(arena, HideInDocuments(patch.as_string(), WithPatchedDataHidden));
  if (patch.is_list()) {
    doc::ListBuilder items;
    for (const Value& item : patch.as_list()) items.Add(WithPatchedDataHidden(item, arena));
    return items.Build(arena);
  }
  if (!patch.is_map()) return patch;
  const auto path = doc::ParsePointer(patch.StringAt("path")).value_or({});
  const bool sets_data = !path.empty() && IsSecretDataField(path.front());
  doc::MapBuilder members(patch);
  for (const auto& [key, member] : patch.as_map()) {
    if (IsSecretDataField(key.as_string()) || (sets_data && key.as_string() == "value"))
      members.Set(key, Value::String("hidden"));
  }
  return members.Build(arena);
}

// Masks the data that the inline patches anywhere in `value` write, if their target may be a
// Secret.
Value WithInlinePatchesHidden(const Value& value, base::Arena& arena) {
  // Search inside strings too, because a patch may add another patch to a Flux or Argo CD object.
  if (value.is_string() && value.as_string().find_first_of("\n{") != std::string_view::npos)
    return doc::MakeString(arena, HideInDocuments(value.as_string(), WithInlinePatchesHidden));
  if (value.is_list()) {
    doc::ListBuilder items;
    for (const Value& item : value.as_list()) items.Add(WithInlinePatchesHidden(item, arena));
    return items.Build(arena);
  }
  if (!value.is_map()) return value;
  const Value target = doc::FieldAt(value, {"target"});
  const bool may_select = target.is_map() && project::MaySelectSecrets(target);
  doc::MapBuilder members;
  for (const auto& [key, member] : value.as_map()) {
    const Value inner = WithInlinePatchesHidden(member, arena);
    const bool is_patch = key.as_string() == "patch" || key.as_string() == "jsonOp";
    members.Set(key, may_select && is_patch ? WithPatchedDataHidden(inner, arena) : inner);
  }
  return members.Build(arena);
}

// Returns true if the patch writes to `data`, and its target may select Secrets without naming that
// kind.
bool WritesDataWithoutKind(const project::PatchFields& patch) {
  return !patch.body.root.is_null() && project::MaySelectSecrets(patch.target) &&
         patch.target.StringAt("kind") != "Secret" &&
         std::ranges::any_of(patch.fields, [](const project::PatchedField& field) {
           return project::IsAtOrBelow(field.pointer, "/data");
         });
}

}  // namespace

std::string SecretPatches::Hide(const std::string& text, project::Graph& graph) {
  const std::string as_patch = HideInDocuments(text, WithPatchedDataHidden);
  return HideInDocuments(as_patch != text && TargetOfFile(text, graph).is_map() ? as_patch : text,
                         WithInlinePatchesHidden);
}

std::string SecretPatches::HideInTemplates(const std::string& text, std::string hidden,
                                           project::Graph& graph) {
  const PatchedValues values(std::move(hidden), TargetOfFile(text, graph));
  vague_targets_.insert(values.vague_targets().begin(), values.vague_targets().end());
  return values.Masked();
}

std::vector<std::string> SecretPatches::ConfigMapPatches(project::Graph& graph,
                                                         const std::string& directory,
                                                         const std::string& edits) {
  const project::Kustomization* root =
      edits.empty() ? graph.KustomizationIn(directory) : &graph.EditsIn(directory, edits);
  if (root == nullptr) return {};
  std::vector<std::string> texts;
  std::optional<PatchTargets> targets;
  for (const project::Kustomization* one : graph.WithComponents(*root)) {
    for (const project::PatchFields& patch : graph.PatchesOf(*one)) {
      if (!WritesDataWithoutKind(patch)) continue;
      if (!targets) targets.emplace(graph, directory, edits);
      const TargetKind kind = targets->KindOf(patch.target);
      (kind == TargetKind::kUnknown ? vague_targets_ : resolved_targets_)
          .insert(KeyOfTarget(patch.target));
      if (kind == TargetKind::kConfigMap)
        texts.push_back(WithoutPasswords(KeyOfTarget(patch.target) + "\n---\n" +
                                         json::ToString(patch.body.root)));
    }
  }
  return texts;
}

bool SecretPatches::TakeUnknownTargets() {
  return !std::ranges::includes(std::exchange(resolved_targets_, {}),
                                std::exchange(vague_targets_, {}));
}

Value SecretPatches::TargetOfFile(const std::string& text, project::Graph& graph) {
  const auto add = [this](const std::string& file, const Value& target) {
    if (project::IsFile(file) && target.is_map() && project::MaySelectSecrets(target))
      targets_.emplace(project::FileText(file), doc::DeepCopy(arena_, target));
  };
  for (const std::string& directory : graph.Kustomizations()) {
    if (!directories_.insert(directory).second) continue;
    const project::Kustomization& kustomization = *graph.KustomizationIn(directory);
    for (const project::PatchFields& patch : graph.PatchesOf(kustomization))
      add(patch.file, patch.target);
    // PatchesOf omits the files that cannot be parsed, such as templates, so add those here.
    for (const char* key : {"patches", "patchesJson6902"}) {
      for (const Value& item : doc::Items(kustomization.root, key))
        add(project::JoinPath(directory, item.StringAt("path")), doc::FieldAt(item, {"target"}));
    }
  }
  const auto found = targets_.find(text);
  return found == targets_.end() ? Value::Null() : found->second;
}

}  // namespace portcullis::baseline
