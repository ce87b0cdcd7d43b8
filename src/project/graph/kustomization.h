#ifndef PORTCULLIS_PROJECT_GRAPH_KUSTOMIZATION_H_
#define PORTCULLIS_PROJECT_GRAPH_KUSTOMIZATION_H_

// Parses a kustomization.yaml without running Kustomize, to find the files that it names and the
// fields that its patches may change.
//
// It also parses "edits": the patches and other changes that a Flux or Argo CD object adds to a
// build, written as a kustomization in JSON. Parsed values live in the caller's arena. Thread-safe.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "input/document.h"
#include "input/files.h"

namespace portcullis::project {

inline constexpr std::string_view kKustomizationNames[] = {"kustomization.yaml",
                                                           "kustomization.yml", "Kustomization"};

// If edits have this key, each of their `images` is merged into the kustomization's entry of the
// same name, instead of replacing it.
inline constexpr std::string_view kMergedImages = "mergeImages";
// If edits have this key, their components that do not exist are skipped.
inline constexpr std::string_view kOptionalComponents = "ignoreMissingComponents";

// A parsed kustomization. All paths are absolute.
struct Kustomization {
  struct File {
    std::string path;
    // The file's role, such as "kustomize patch". It is empty if the file may hold manifests.
    std::string_view description;
  };

  std::string directory;
  // The path of the kustomization.yaml. It is empty for edits.
  std::string file;
  // The content as it is written.
  input::Document document;
  // The content with its top-level keys in their standard letter case, since Kustomize accepts any
  // case. It is null if the file cannot be parsed.
  doc::Value root;

  std::vector<std::string> parts;       // the local resources, bases and components
  std::vector<std::string> components;  // only the components
  std::vector<std::string> plugins;     // the directories whose objects configure plugins
  std::vector<File> files;              // the patch, data and configuration files
  // The entries of `files` that generators read as KEY=VALUE lines.
  std::vector<std::string> env_files;
  std::vector<std::string> urls;

  // True if the kustomization changes or generates objects, rather than only listing them.
  bool changes_objects = false;
  // True if the build renders Helm charts, as with `helmCharts`.
  bool has_charts = false;
  // True if the build may read files that are not listed here, for example through a plugin.
  bool is_opaque = false;

  bool is_component() const { return root.StringAt("kind") == "Component"; }
};

inline bool SetsNamespace(const Kustomization* kustomization) {
  return kustomization != nullptr && !kustomization->root.StringAt("namespace").empty();
}

// Returns the files from which the kustomization generates Secrets.
std::vector<std::string> SecretFilesOf(const Kustomization& kustomization);

bool IsKustomizationName(std::string_view path);
bool HasKustomization(const std::string& directory);

// Returns nullopt if the directory has no kustomization file, or an empty one.
std::optional<Kustomization> ReadKustomization(const std::string& directory, base::Arena& arena);
Kustomization ReadEdits(const std::string& directory, std::string_view edits, base::Arena& arena);

// Returns the YAML or JSON documents of `file` that can be parsed. They need not be manifests.
std::vector<input::Document> ReadValues(const input::InputFile& file, base::Arena& arena);

struct PatchedField {
  // The field's JSON pointer, such as `/spec/replicas`. It is empty for the whole object.
  std::string pointer;
  // The new scalar value. It is null if the field is removed or its value is unknown.
  doc::Value value;
};

// Describes one patch, replacement, generator or transformer, and the fields that it may change.
struct PatchFields {
  // Selects the patched objects by `group`, `kind` and `name`, each of which is optional.
  doc::Value target;
  std::vector<PatchedField> fields;
  // The absolute path of the patch file. It is empty for an inline patch.
  std::string file = {};
  // True for a strategic merge patch with an explicit `target`.
  bool merges_by_target = false;
  // The parsed merge patch or list of JSON Patch operations. Its root is null for other changes.
  input::Document body = {};
  // The source text of an inline patch.
  std::string_view text = {};

  // Returns true if `target` may match the object. Selectors and regular expressions are assumed to
  // match.
  bool MaySelect(const input::Document& object) const;
};

// Returns the fields that a kustomization in `directory` may change through patches, replacements,
// transformers, and generators that merge into or replace an object.
std::vector<PatchFields> PatchFieldsOf(const doc::Value& kustomization,
                                       const std::string& directory, base::Arena& arena);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GRAPH_KUSTOMIZATION_H_
