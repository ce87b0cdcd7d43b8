#include "project/graph/patch_fields.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "doc/edit.h"
#include "project/graph/fields.h"
#include "project/graph/kustomization.h"
#include "project/system/paths.h"

namespace portcullis::project {
namespace {

using doc::Value;

void AddLeaves(const std::string& pointer, const Value& value, std::vector<PatchedField>& out) {
  if (value.is_map() && value.size() != 0) {
    for (const auto& [key, member] : value.as_map())
      AddLeaves(pointer + "/" + std::string(key.as_string()), member, out);
  } else if (value.is_list() && value.size() != 0) {
    for (std::size_t i = 0; i < value.size(); ++i)
      AddLeaves(pointer + "/" + std::to_string(i), value.as_list()[i], out);
  } else if (!value.is_map()) {
    out.push_back({pointer, value.is_list() ? Value::Null() : value});
  }
}

class PatchCollector {
 public:
  explicit PatchCollector(base::Arena& arena) : arena_(arena) {}

  void AddKustomization(const Value& root, const std::string& directory) {
    for (const std::string_view member : {"patches", "patchesJson6902", "patchesStrategicMerge"}) {
      for (const Value& item : doc::Items(root, member)) AddPatch(item, directory);
    }
    for (const Value& item : doc::Items(root, "replacements")) {
      AddReplacement(item);
      for (const input::Document& listed : Load(item.StringAt("path"), directory))
        AddReplacement(listed.root);
    }
    for (const auto& [member, kind] :
         {std::pair{"configMapGenerator", "ConfigMap"}, std::pair{"secretGenerator", "Secret"}}) {
      for (const Value& item : doc::Items(root, member)) {
        if (item.StringAt("behavior", "create") != "create")
          patches_.push_back({Target(kind, item.StringAt("name")), {{"/data", Value::Null()}}});
      }
    }
    for (const Value& item : doc::Items(root, "transformers")) AddTransformer(item, directory);
  }

  std::vector<PatchFields> Take() { return std::move(patches_); }

 private:
  // Kustomize takes either a file name or the YAML itself in several places.
  static bool IsInline(std::string_view text) {
    return text.find_first_of(":\n") != std::string_view::npos;
  }

  std::vector<input::Document> Load(std::string_view text, const std::string& directory) {
    if (IsInline(text)) return ReadValues(input::TextInput("patch", text), arena_);
    return ReadValues({.path = AbsolutePath(JoinPath(directory, text))}, arena_);
  }

  Value Target(std::string_view kind, std::string_view name) {
    doc::MapBuilder target;
    target.Set("kind", Value::String(kind));
    target.Set("name", Value::String(name));
    return target.Build(arena_);
  }

  void AddPatch(const Value& item, const std::string& directory) {
    const std::string_view text =
        item.is_string() ? item.as_string() : item.StringAt("patch", item.StringAt("path"));
    std::vector<input::Document> documents = Load(text, directory);
    // One that cannot be read counts as a merge that sets nothing.
    if (documents.empty()) documents.emplace_back().root = Value::EmptyMap();
    const Value target = FieldAt(item, {"target"});
    for (const input::Document& document : documents) {
      const Value& body = document.root;
      PatchFields patch{target.is_null() ? Target(body.StringAt("kind"), document.name()) : target,
                        {},
                        std::string(IsInline(text) ? "" : document.input),
                        !target.is_null() && body.is_map(),
                        document,
                        IsInline(text) ? text : ""};
      if (body.is_list()) {
        for (const Value& operation : body.as_list()) AddOperation(operation, patch.fields);
      } else {
        AddLeaves("", body, patch.fields);
      }
      patches_.push_back(std::move(patch));
    }
  }

  static void AddOperation(const Value& operation, std::vector<PatchedField>& fields) {
    if (!operation.is_map() || operation.StringAt("op") == "test") return;
    const Value* value = doc::Member(operation, "value");
    AddLeaves(std::string(operation.StringAt("path")), value == nullptr ? Value::Null() : *value,
              fields);
  }

  void AddReplacement(const Value& replacement) {
    if (replacement.is_list()) {
      for (const Value& item : replacement.as_list()) AddReplacement(item);
    }
    for (const Value& target : doc::Items(replacement, "targets")) {
      const Value* select = doc::Member(target, "select");
      PatchFields patch{select == nullptr ? Value::Null() : *select, {}};
      for (const Value& path : doc::Items(target, "fieldPaths")) {
        if (!path.is_string()) continue;
        std::string pointer = "/" + std::string(path.as_string());
        std::ranges::replace(pointer, '.', '/');
        patch.fields.push_back({std::move(pointer), Value::Null()});
      }
      patches_.push_back(std::move(patch));
    }
  }

  void AddTransformer(const Value& item, const std::string& directory) {
    const auto documents = Load(item.is_string() ? item.as_string() : "", directory);
    bool is_understood = !documents.empty();
    bool may_redirect = documents.empty();
    for (const input::Document& transformer : documents) {
      const std::string_view kind = transformer.root.StringAt("kind");
      if (kind == "PatchTransformer") {
        AddPatch(transformer.root, directory);
      } else if (kind != "LabelTransformer" && kind != "AnnotationsTransformer") {
        is_understood = false;
        may_redirect =
            may_redirect || (kind != "NamespaceTransformer" && kind != "ImageTagTransformer" &&
                             kind != "ReplicaCountTransformer");
      }
    }
    if (!is_understood) patches_.push_back({Value::Null(), {{"", Value::Null()}}});
    // It may point a release, or that release's children, at any path.
    if (may_redirect)
      patches_.push_back(
          {Value::Null(), {{"/spec/path", Value::Null()}, {"/spec/patches", Value::Null()}}});
  }

  base::Arena& arena_;
  std::vector<PatchFields> patches_;
};

}  // namespace

bool PatchFields::MaySelect(const input::Document& object) const {
  const auto is_open = [](std::string_view pattern) {
    return pattern.empty() || pattern.find_first_of("*+?|[($\\") != std::string_view::npos;
  };
  const std::string_view group = target.StringAt("group");
  const std::string_view kind = target.StringAt("kind");
  const std::string_view name = target.StringAt("name");
  // A base may have added a prefix or a suffix to the name.
  return (is_open(kind) || kind == object.kind) &&
         (is_open(group) || object.api_version.starts_with(group)) &&
         (is_open(name) || name.find(object.name()) != std::string_view::npos);
}

std::vector<PatchFields> PatchFieldsOf(const Value& kustomization, const std::string& directory,
                                       base::Arena& arena) {
  PatchCollector collector(arena);
  collector.AddKustomization(kustomization, directory);
  return collector.Take();
}

}  // namespace portcullis::project
