#include "project/render/overlay.h"

#include <algorithm>
#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>

#include "base/output_file.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "input/document_stream.h"
#include "input/files.h"
#include "project/files/file_kind.h"
#include "project/graph/build.h"
#include "project/render/render.h"
#include "project/system/temporary_directory.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

namespace fs = std::filesystem;
using doc::Value;

// Copies the directory below `scratch`, and links what surrounds it so that `../base` resolves.
// Linking its own files would need Kustomize's load restrictions to be turned off.
base::Result<fs::path> MirrorDirectory(const fs::path& directory, const fs::path& scratch) {
  const auto mirrored = [&](const fs::path& path) { return scratch / path.relative_path(); };
  std::error_code error;
  fs::create_directories(mirrored(directory), error);
  for (const std::string& entry : AllEntriesOf(directory, error)) {
    if (!error && entry != scratch)
      fs::copy(entry, mirrored(entry),
               fs::copy_options::recursive | fs::copy_options::copy_symlinks, error);
  }
  if (error)
    return base::OutputError(directory.string(), "cannot copy the directory: " + error.message());
  LinkSurroundings(directory, RepositoryOf(directory), scratch);
  return mirrored(directory);
}

// Returns true for a YAML file that is or looks like a manifest. A broken manifest is included, so
// that Kustomize reports it.
bool IsYamlManifest(const std::string& file) {
  if (!file.ends_with(".yaml") && !file.ends_with(".yml")) return false;
  const auto text = input::ReadWhole({.path = file});
  input::Document first;
  return !text.ok() || KindOfFile(file, *text, /*is_broken=*/true).role != FileKind::Role::kOther ||
         input::DocumentStream({input::TextInput(file, *text)}).Next(&first);
}

// Adds the manifests and kustomizations below `directory` to `list`, as the `resources` of a
// generated kustomization.
void ListManifests(Graph& graph, const std::string& root, const std::string& directory,
                   doc::ListBuilder& list, base::Arena& arena) {
  for (const std::string& entry : graph.EntriesOf(directory)) {
    if (IsDirectory(entry) ? HasKustomization(entry) : IsYamlManifest(entry)) {
      list.Add(doc::MakeString(arena, entry.substr(root.size() + 1)));
    } else if (!IsLink(entry)) {
      ListManifests(graph, root, entry, list, arena);
    }
  }
}

// Merges `image` into `old`, an item of a kustomization's `images`. A new tag or digest replaces
// both the old tag and the old digest.
Value MergeImage(const Value& old, const Value& image, base::Arena& arena) {
  doc::MapBuilder out(old);
  if (!image.StringAt("newTag").empty() || !image.StringAt("digest").empty()) {
    out.Remove("newTag");
    out.Remove("digest");
  }
  for (const std::string_view field : {"newName", "newTag", "digest"}) {
    if (!image.StringAt(field).empty()) out.Set(field, doc::FieldAt(image, field));
  }
  return out.Build(arena);
}

Value WithoutMissingComponents(const Value& edits, const fs::path& directory, base::Arena& arena) {
  doc::ListBuilder found;
  for (const Value& component : doc::Items(edits, "components")) {
    if (!component.is_string() || Exists(directory / component.as_string())) found.Add(component);
  }
  return doc::WithEntry(arena, edits, "components", found.Build(arena));
}

// Returns the kustomization with `edits` merged in. Lists are extended, and an item replaces an
// existing item of the same name.
Value EditKustomization(const Value& kustomization, const Value& edits, base::Arena& arena) {
  doc::MapBuilder out(kustomization);
  for (const auto& [key, value] : edits.as_map()) {
    if (key.as_string() == kMergedImages || key.as_string() == kOptionalComponents) continue;
    const bool merges = key.as_string() == "images" && edits.Find(kMergedImages) != nullptr;
    const Value* old = out.Find(key.as_string());
    if (old != nullptr && old->is_list() && value.is_list()) {
      doc::ListBuilder list(*old);
      for (const Value& item : value.as_list()) {
        const auto same = std::ranges::find_if(list.items(), [&](const Value& other) {
          return !item.StringAt("name").empty() && other.StringAt("name") == item.StringAt("name");
        });
        if (same == list.items().end()) {
          list.Add(item);
        } else {
          *same = merges ? MergeImage(*same, item, arena) : item;
        }
      }
      out.Set(key, list.Build(arena));
    } else {
      out.Set(key, old != nullptr && old->is_map() && value.is_map()
                       ? EditKustomization(*old, value, arena)
                       : value);
    }
  }
  return out.Build(arena);
}

// Writes the edited kustomization into `directory` and builds it. `directory` is a copy of
// `original`, or holds Helm's output if `original` is empty.
base::Result<std::string> BuildInPlace(Graph& graph, const std::string& original,
                                       const fs::path& directory, const std::string& edits,
                                       std::span<const std::string> flags) {
  base::Arena arena;
  const Kustomization* own = graph.KustomizationIn(original);
  if (own != nullptr && own->root.is_null()) {
    PC_TRY(yaml::Parse(FileText(own->file), arena));
    return base::Error(base::ErrorCode::kInvalid, ShownPath(own->file) + " is not a kustomization");
  }
  doc::ListBuilder resources;
  if (original.empty()) resources.Add(Value::String("chart.yaml"));
  if (own == nullptr) ListManifests(graph, original, original, resources, arena);
  Value kustomization = own != nullptr ? own->root
                                       : doc::WithEntry(arena, Value::EmptyMap(), "resources",
                                                        resources.Build(arena));
  Value changes = graph.EditsIn(original, edits).root;
  if (changes.Find(kOptionalComponents) != nullptr)
    changes = WithoutMissingComponents(changes, directory, arena);
  std::error_code error;
  // The kustomization files are removed rather than overwritten, because one may be a link into the
  // checkout.
  for (const std::string_view name : kKustomizationNames) fs::remove(directory / name, error);
  kustomization = EditKustomization(kustomization, changes, arena);
  if (KustomizeBuild(graph, original, edits).MergesOnlyCustomResources()) {
    constexpr std::string_view kNoSchemas = ".no-schemas.json";
    fs::remove(directory / kNoSchemas, error);
    PC_TRY(base::WriteWhole((directory / kNoSchemas).string(), R"({"definitions": {}})"));
    kustomization =
        doc::WithEntry(arena, kustomization, "openapi",
                       doc::WithEntry(arena, Value::EmptyMap(), "path", Value::String(kNoSchemas)));
  }
  PC_TRY(base::WriteWhole((directory / kKustomizationNames[0]).string(),
                          yaml::ToString(kustomization)));
  return RenderKustomization(directory.string(), flags);
}

}  // namespace

base::Result<std::string> BuildWithEdits(Graph& graph, const std::string& directory,
                                         const std::string& edits,
                                         std::span<const std::string> flags) {
  TemporaryDirectory scratch;
  PC_ASSIGN(const std::string root, scratch.Path());
  PC_ASSIGN(const fs::path copy, MirrorDirectory(directory, root));
  return BuildInPlace(graph, directory, copy, edits, flags);
}

base::Result<std::string> PostRender(Graph& graph, std::string_view manifests,
                                     const std::string& edits, bool with_hooks) {
  std::string hooks;
  std::string others;
  while (!manifests.empty()) {
    const std::string_view document = manifests.substr(0, manifests.find("\n---\n", 1));
    manifests.remove_prefix(document.size());
    base::Arena arena;
    const Value object = yaml::Parse(document, arena).value_or(Value::Null());
    const bool is_hook =
        doc::LookupKeys(object, {"metadata", "annotations", "helm.sh/hook"}) != nullptr;
    (is_hook && !with_hooks ? hooks : others).append("---\n").append(document).append("\n");
  }
  TemporaryDirectory scratch;
  PC_ASSIGN(const std::string root, scratch.Path());
  PC_TRY(base::WriteWhole(root + "/chart.yaml", others));
  auto built = BuildInPlace(graph, {}, root, edits, {});
  if (!built.ok())
    return KustomizeBuild(graph, {}, edits).Classified(built.TakeError(), /*has_flags=*/false);
  return *built + hooks;
}

}  // namespace portcullis::project
