#include "project/graph/merge_schemas.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <string>
#include <string_view>
#include <system_error>

#include "doc/edit.h"
#include "project/files/search.h"
#include "project/graph/patch_fields.h"
#include "project/render/overlay.h"
#include "schema/schema.h"

namespace portcullis::project {
namespace {

using doc::Value;

// Members of a kustomization that neither merge objects nor bring schemas.
constexpr std::string_view kMembersWithoutMerges[] = {"apiVersion",
                                                      "kind",
                                                      "metadata",
                                                      "namespace",
                                                      "namePrefix",
                                                      "nameSuffix",
                                                      "labels",
                                                      "commonLabels",
                                                      "commonAnnotations",
                                                      "images",
                                                      "replicas",
                                                      "configMapGenerator",
                                                      "secretGenerator",
                                                      "generatorOptions",
                                                      "buildMetadata",
                                                      "sortOptions",
                                                      "replacements",
                                                      "configurations"};

// A target's kind is a regular expression. Kustomize still knows kinds that Kubernetes has removed.
bool NamesCustomKind(std::string_view kind) {
  return !kind.empty() && kind.find_first_of(".*+?|[({^$\\") == std::string_view::npos &&
         kind != "PodSecurityPolicy" && schema::TypeTable::Builtin().KindsNamed(kind).empty();
}

// Each function returns false if the built-in schemas may matter.
class MergeSearch {
 public:
  explicit MergeSearch(base::Arena& arena) : arena_(arena) {}

  bool Kustomization(const Value& root, const std::string& directory) {
    return root.is_map() && std::ranges::all_of(root.as_map(), [&](const doc::MapEntry& member) {
             const std::string_view key = member.key.as_string();
             const bool lists_parts = key == "resources" || key == "bases" || key == "components";
             if (!lists_parts && key != "patches")
               return std::ranges::count(kMembersWithoutMerges, key) != 0;
             return std::ranges::all_of(doc::Items(root, key), [&](const Value& item) {
               return lists_parts ? Part(item, directory) : Patch(item, directory);
             });
           });
  }

  bool merges() const { return merges_; }

 private:
  bool Part(const Value& name, const std::string& directory) {
    if (!name.is_string()) return false;
    const std::string path = AbsolutePath(directory + "/" + std::string(name.as_string()));
    std::error_code error;
    if (std::filesystem::is_regular_file(path, error) || !visited_.insert(path).second) return true;
    return Kustomization(ReadKustomizationIn(path, arena_).value_or(Value::Null()), path);
  }

  bool Patch(const Value& item, const std::string& directory) {
    doc::ListBuilder one;
    one.Add(item);
    const auto patches = PatchFieldsOf(
        doc::WithEntry(arena_, Value::EmptyMap(), "patches", one.Build(arena_)), directory, arena_);
    return !patches.empty() && std::ranges::all_of(patches, [this](const PatchFields& patch) {
      merges_ = merges_ || patch.body.is_map();
      // The walk may take the schema from the patch's own kind.
      const std::string_view own = patch.body.StringAt("kind");
      return patch.body.is_list() || (NamesCustomKind(patch.target.StringAt("kind")) &&
                                      (own.empty() || NamesCustomKind(own)));
    });
  }

  base::Arena& arena_;
  std::set<std::string> visited_;
  bool merges_ = false;
};

}  // namespace

bool MergesOnlyCustomResources(const Value& kustomization, const std::string& directory,
                               base::Arena& arena) {
  MergeSearch search(arena);
  return search.Kustomization(kustomization, directory) && search.merges();
}

}  // namespace portcullis::project
