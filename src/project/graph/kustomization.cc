#include "project/graph/kustomization.h"

#include <algorithm>
#include <cstdint>
#include <utility>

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

struct KustomizeMember {
  enum Holds : std::uint8_t { kData, kParts, kFiles, kPlugins, kCharts, kUnknown };
  std::string_view name;
  bool changes_objects = true;  // unless it is empty
  Holds holds = kData;
  std::string_view description = {};  // of its files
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

// In lower case, because Kustomize accepts any. Text below every other key may name a file.
constexpr std::string_view kKeysOfData[] = {
    "apiversion", "kind",     "metadata", "name",        "namespace", "annotations",  "labels",
    "options",    "literals", "behavior", "type",        "version",   "patch",        "jsonop",
    "target",     "targets",  "source",   "sourcevalue", "imagetag",  "valuesinline", "repo"};

bool IsHttpUrl(std::string_view name) {
  const std::string start = go::ToLower(name.substr(0, name.find(':') + 1));
  return (start == "http:" || start == "https:") && name.find('\n') == std::string_view::npos;
}

// Kustomize clones these even if such a directory exists: `SCHEME://...`, `USER@HOST:PATH` and
// `github.com/PATH`, each also after `git::`.
bool IsCloned(std::string_view name) {
  const std::string text = go::ToLower(name);
  const std::size_t at = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-");
  return text.find("://") != std::string::npos || text.starts_with("git::") ||
         text.starts_with("github.com/") || text.starts_with("github.com:") ||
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
    } else if (!file.text) {  // Kustomize accepts a repeated key
      out_.document.root = yaml::Parse(FileText(file.path), arena_).value_or(Value::Null());
      out_.is_opaque = true;
    }
    if (!out_.document.root.is_map()) {
      out_.changes_objects = out_.is_opaque = true;  // building it reports the mistake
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
    out_.is_opaque |= member.holds >= KustomizeMember::kPlugins;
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
        out_.plugins.push_back(path);
      }
    }
  }

  void AddPlugins(const input::InputFile& file) {
    for (const input::Document& plugin : ReadValues(file, arena_)) {
      out_.has_charts |= plugin.root.StringAt("kind") == "HelmChartInflationGenerator";
      AddFiles(plugin.root, {}, plugin.root.StringAt("apiVersion") == "builtin" ? kPatchFile : "");
    }
  }

  // `key` is the nearest one above the value, in lower case.
  void AddFiles(const Value& value, std::string_view key, std::string_view description) {
    if (std::ranges::count(kKeysOfData, key) != 0) return;
    out_.reads_variables |= key == "env" || key == "envs";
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
      }
    }
  }

  base::Arena& arena_;
  Kustomization out_;
};

}  // namespace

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
    document.file = document.input;  // other names die with the stream
    documents.push_back(document);
  }
  return documents;
}

}  // namespace portcullis::project
