#include "baseline/secret_patches.h"

#include <string_view>

#include "baseline/secret_values.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "project/graph/changes.h"
#include "project/system/paths.h"

namespace portcullis::baseline {
namespace {

using doc::Value;

bool IsSecretDataField(std::string_view key) { return key == "data" || key == "stringData"; }

// `patch` is a merge patch, a JSON patch, one operation, or the text of a patch.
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

Value WithInlinePatchesHidden(const Value& value, base::Arena& arena) {
  // One patch may add another to a Flux or Argo CD object.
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

}  // namespace

std::string SecretPatches::Hide(const std::string& text, project::Graph& graph) {
  const std::string as_patch = HideInDocuments(text, WithPatchedDataHidden);
  return HideInDocuments(as_patch != text && MayPatchSecrets(text, graph) ? as_patch : text,
                         WithInlinePatchesHidden);
}

bool SecretPatches::MayPatchSecrets(const std::string& text, project::Graph& graph) {
  for (const std::string& directory : graph.Kustomizations()) {
    if (!directories_.insert(directory).second) continue;
    base::Arena arena;
    for (const project::PatchFields& patch :
         project::PatchFieldsOf(graph.KustomizationIn(directory)->root, directory, arena)) {
      if (!patch.file.empty() && project::MaySelectSecrets(patch.target))
        texts_.insert(project::FileText(patch.file));
    }
  }
  return texts_.contains(text);
}

}  // namespace portcullis::baseline
