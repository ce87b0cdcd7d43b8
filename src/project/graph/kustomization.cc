#include "project/graph/kustomization.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "doc/edit.h"
#include "go/text.h"
#include "input/document_stream.h"
#include "project/files/file_kind.h"
#include "project/graph/fields.h"
#include "project/system/paths.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

using doc::Value;

// Describes one top-level field of a kustomization.yaml.
struct KustomizeMember {
  enum Holds : std::uint8_t { kData, kParts, kFiles, kPlugins, kCharts, kUnknown };
  std::string_view name;
  bool changes_objects = true;  // True if the field changes objects whenever it is not empty.
  Holds holds = kData;
  std::string_view description = {};  // The role of the files that the field names.
};

constexpr std::string_view kPatchFile = "kustomize patch";
constexpr std::string_view kConfigurationFile = "kustomize configuration";
constexpr KustomizeMember kKustomizeMembers[] = {
    {"apiVersion", false},
    {"kind", false},
    {"metadata", false},
    {"sortOptions", false},
    {"generatorOptions", false},
    {"helmGlobals", false},
    {kMergedImages, false},
    {kOptionalComponents, false},
    {"namespace"},
    {"namePrefix"},
    {"nameSuffix"},
    {"labels"},
    {"commonLabels"},
    {"commonAnnotations"},
    {"images"},
    {"replicas"},
    {"vars"},
    {"buildMetadata"},
    {"resources", false, KustomizeMember::kParts},
    {"bases", false, KustomizeMember::kParts},
    {"components", true, KustomizeMember::kParts},
    {"patches", true, KustomizeMember::kFiles, kPatchFile},
    {"patchesJson6902", true, KustomizeMember::kFiles, kPatchFile},
    {"patchesStrategicMerge", true, KustomizeMember::kFiles, kPatchFile},
    {"replacements", true, KustomizeMember::kFiles, kPatchFile},
    {"configMapGenerator", true, KustomizeMember::kFiles, "kustomize generator data"},
    {"secretGenerator", true, KustomizeMember::kFiles, "kustomize generator data"},
    {"configurations", false, KustomizeMember::kFiles, kConfigurationFile},
    {"crds", false, KustomizeMember::kFiles, kConfigurationFile},
    {"openapi", false, KustomizeMember::kFiles, kConfigurationFile},
    {"generators", true, KustomizeMember::kPlugins},
    {"transformers", true, KustomizeMember::kPlugins},
    {"validators", false, KustomizeMember::kPlugins},
    {"helmCharts", true, KustomizeMember::kCharts, "Helm values"},
    {"helmChartInflationGenerator", true, KustomizeMember::kCharts, "Helm values"}};

// The keys whose values never name a file. Text below any other key may. They are in lower case,
// because Kustomize accepts any case.
constexpr std::string_view kKeysOfData[] = {
    "apiversion", "kind",     "metadata", "name",        "namespace", "annotations",  "labels",
    "options",    "literals", "behavior", "type",        "version",   "patch",        "jsonop",
    "target",     "targets",  "source",   "sourcevalue", "imagetag",  "valuesinline", "repo"};

// Returns true if the file configures only built-in transformers that read no further files.
bool HasOnlyPlainTransformers(const input::InputFile& file) {
  constexpr std::string_view kKinds[] = {"AnnotationsTransformer",  "ImageTagTransformer",
                                         "LabelTransformer",        "NamespaceTransformer",
                                         "PrefixSuffixTransformer", "PrefixTransformer",
                                         "ReplicaCountTransformer", "SuffixTransformer"};
  input::DocumentStream stream({file}, {.shape = input::Shape::kValues});
  for (input::Document plugin; stream.Next(&plugin);) {
    if (plugin.root.StringAt("apiVersion") != "builtin" ||
        std::ranges::count(kKinds, plugin.root.StringAt("kind")) == 0)
      return false;
  }
  return stream.diagnostics().empty();
}

bool IsHttpUrl(std::string_view name) {
  const std::string start = go::ToLower(name.substr(0, name.find(':') + 1));
  return (start == "http:" || start == "https:") && !name.contains('\n');
}

// Returns true if Kustomize clones this resource with git, even if a directory of that name exists.
// The forms are `SCHEME://...`, `USER@HOST:PATH` and `github.com/PATH`, each optionally after
// `git::`.
bool IsCloned(std::string_view name) {
  const std::string text = go::ToLower(name);
  const std::size_t at = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-");
  return text.contains("://") || text.starts_with("git::") || text.starts_with("github.com/") ||
         text.starts_with("github.com:") ||
         (at != 0 && at != std::string::npos && text[at] == '@' &&
          text.find_first_of("/:") != std::string::npos);
}

class KustomizationParser {
 public:
  KustomizationParser(const std::string& directory, base::Arena& arena) : arena_(arena) {
    out_.directory = directory;
  }

  Kustomization Parse(const input::InputFile& file) {
    if (!file.text) out_.file = file.path;
    const std::vector<input::Document> documents = ReadValues(file, arena_);
    if (!documents.empty()) {
      out_.document = documents.front();
    } else if (!file.text) {  // The file may have a repeated key, which Kustomize accepts.
      out_.document.root = yaml::Parse(FileText(file.path), arena_).value_or(Value::Null());
      out_.is_opaque = true;
    }
    if (!out_.document.root.is_map()) {
      // The kustomization is malformed. These flags get it built, so that Kustomize reports the
      // mistake.
      out_.changes_objects = out_.is_opaque = true;
      return std::move(out_);
    }
    doc::MapBuilder root;
    for (const auto& [key, value] : out_.document.root.as_map()) {
      KustomizeMember member{key.as_string(), true, KustomizeMember::kUnknown};
      for (const KustomizeMember& known : kKustomizeMembers) {
        if (go::EqualFold(known.name, key.as_string())) member = known;
      }
      root.Set(member.name, value);
      // Kustomize refuses an unknown member even if it is empty.
      if (!IsEmptyField(value) || member.holds == KustomizeMember::kUnknown) Add(member, value);
    }
    out_.root = root.Build(arena_);
    return std::move(out_);
  }

 private:
  void Add(const KustomizeMember& member, const Value& value) {
    out_.changes_objects |= member.changes_objects;
    out_.has_charts |= member.holds == KustomizeMember::kCharts;
    out_.is_opaque |= member.holds >= KustomizeMember::kPlugins &&
                      !(member.name == "transformers" && value.is_list());
    const bool has_plugins = member.holds == KustomizeMember::kPlugins;
    if (!value.is_list() || (member.holds != KustomizeMember::kParts && !has_plugins)) {
      if (member.holds != KustomizeMember::kData) AddFiles(value, {}, member.description);
      return;
    }
    for (const Value& item : value.as_list()) {
      if (!item.is_string()) continue;
      const std::string_view name = item.as_string();
      const std::string path = JoinPath(out_.directory, name);
      if (has_plugins && name.find_first_of("\n{") != std::string_view::npos && !Exists(path)) {
        AddPlugins(input::TextInput("plug-in", name));
      } else if (IsHttpUrl(name) || (IsCloned(name) && !IsFile(path))) {
        out_.urls.emplace_back(name);
      } else if (!has_plugins) {
        out_.parts.push_back(path);
        if (member.name == "components") out_.components.push_back(path);
      } else if (IsFile(path)) {
        out_.files.push_back({path, kConfigurationFile});
        AddPlugins({.path = path});
      } else {
        out_.is_opaque = true;
        out_.plugins.push_back(path);
      }
    }
  }

  void AddPlugins(const input::InputFile& file) {
    out_.is_opaque |= !HasOnlyPlainTransformers(file);
    for (const input::Document& plugin : ReadValues(file, arena_)) {
      out_.has_charts |= plugin.root.StringAt("kind") == "HelmChartInflationGenerator";
      AddFiles(plugin.root, {}, plugin.root.StringAt("apiVersion") == "builtin" ? kPatchFile : "");
    }
  }

  // Records the files and URLs that `value` names. `key` is the nearest key above the value, in
  // lower case.
  void AddFiles(const Value& value, std::string_view key, std::string_view description) {
    if (std::ranges::count(kKeysOfData, key) != 0) return;
    if (value.is_list()) {
      for (const Value& item : value.as_list()) AddFiles(item, key, description);
    } else if (value.is_map()) {
      for (const auto& [inner, member] : value.as_map())
        AddFiles(member, go::ToLower(inner.as_string()), description);
    } else if (value.is_string()) {
      std::string_view name = value.as_string();
      if (key == "files" && !IsHttpUrl(name)) name.remove_prefix(name.find('=') + 1);  // `key=file`
      out_.is_opaque |= name.starts_with('/');  // Kustomize reads such a path as it is written
      if (IsHttpUrl(name)) {
        out_.urls.emplace_back(name);
      } else {
        out_.files.push_back({JoinPath(out_.directory, name), description});
        if (key == "env" || key == "envs") out_.env_files.push_back(out_.files.back().path);
      }
    }
  }

  base::Arena& arena_;
  Kustomization out_;
};

// Adds a PatchedField to `out` for each scalar and each empty list in `value`, which lies at
// `pointer`.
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
  // Returns true if the text is inline YAML rather than a file name. Kustomize accepts either in
  // several fields.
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
    // A patch that cannot be read counts as a merge patch that sets nothing.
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
    // An unknown transformer may point a release, or that release's children, at any path.
    if (may_redirect)
      patches_.push_back(
          {Value::Null(), {{"/spec/path", Value::Null()}, {"/spec/patches", Value::Null()}}});
  }

  base::Arena& arena_;
  std::vector<PatchFields> patches_;
};

}  // namespace

std::vector<std::string> SecretFilesOf(const Kustomization& kustomization) {
  std::vector<std::string> files;
  const auto add = [&](const Value& name) {
    // An entry has the form PATH or KEY=PATH.
    if (name.is_string())
      files.push_back(JoinPath(kustomization.directory,
                               name.as_string().substr(name.as_string().find('=') + 1)));
  };
  for (const Value& generator : doc::Items(kustomization.root, "secretGenerator")) {
    add(FieldAt(generator, {"env"}));
    for (const char* key : {"files", "envs"})
      std::ranges::for_each(doc::Items(generator, key), add);
  }
  return files;
}

bool IsKustomizationName(std::string_view path) {
  return std::ranges::count(kKustomizationNames, FileNameOf(path)) != 0;
}

bool HasKustomization(const std::string& directory) {
  return std::ranges::any_of(kKustomizationNames, [&](std::string_view name) {
    return IsFile(directory + "/" + std::string(name));
  });
}

std::optional<Kustomization> ReadKustomization(const std::string& directory, base::Arena& arena) {
  std::optional<Kustomization> found;
  for (const std::string_view name : kKustomizationNames) {
    const std::string file = directory + "/" + std::string(name);
    if (!IsFile(file)) continue;
    if (found) {
      found->changes_objects = found->is_opaque = true;  // Kustomize refuses a second one
      continue;
    }
    found = KustomizationParser(directory, arena).Parse({.path = file});
    if (found->root.is_null() && HoldsNothing(input::ReadWhole({.path = file}).value_or("?")))
      found.reset();
  }
  return found;
}

Kustomization ReadEdits(const std::string& directory, std::string_view edits, base::Arena& arena) {
  return KustomizationParser(directory, arena)
      .Parse(input::TextInput("edits", edits.empty() ? "{}" : arena.CopyString(edits)));
}

std::vector<input::Document> ReadValues(const input::InputFile& file, base::Arena& arena) {
  std::vector<input::Document> documents;
  if (!file.text && !IsFile(file.path)) return documents;
  input::DocumentStream stream({file}, {.shape = input::Shape::kValues, .arena = &arena});
  for (input::Document document; stream.Next(&document);) {
    document.file = document.input;  // Any other name would dangle once the stream is destroyed.
    documents.push_back(document);
  }
  return documents;
}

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
         (is_open(name) || name.contains(object.name()));
}

std::vector<PatchFields> PatchFieldsOf(const Value& kustomization, const std::string& directory,
                                       base::Arena& arena) {
  PatchCollector collector(arena);
  collector.AddKustomization(kustomization, directory);
  return collector.Take();
}

}  // namespace portcullis::project
