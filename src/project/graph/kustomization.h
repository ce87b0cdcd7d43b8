#ifndef PORTCULLIS_PROJECT_GRAPH_KUSTOMIZATION_H_
#define PORTCULLIS_PROJECT_GRAPH_KUSTOMIZATION_H_

// Parses a kustomization.yaml: the files that it names, and the fields that its patches may change.
// Values live in the arena. Thread-safe.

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

// Two extra keys in a release's edits, which are its changes as a kustomization in JSON. With
// kMergedImages, an entry of `images` is merged into the existing entry of that name instead of
// replacing it. With kOptionalComponents, components that do not exist are skipped.
inline constexpr std::string_view kMergedImages = "mergeImages";
inline constexpr std::string_view kOptionalComponents = "ignoreMissingComponents";

// Paths are absolute.
struct Kustomization {
  struct File {
    std::string path;
    std::string_view description;  // "kustomize patch"; empty if it may hold manifests
  };

  std::string directory;
  std::string file;          // empty for the edits of a release
  input::Document document;  // as written
  doc::Value root;           // with members in their usual letter case; null if it cannot be parsed

  std::vector<std::string> parts;       // resources, bases and components
  std::vector<std::string> components;  // among them
  std::vector<std::string> plugins;     // directories whose objects configure plug-ins
  std::vector<File> files;              // patches, data and configuration
  std::vector<std::string> urls;

  bool changes_objects = false;  // or generates some
  bool has_charts = false;
  bool reads_variables = false;  // of the environment
  bool is_opaque = false;        // it may read more than it names

  bool is_component() const { return root.StringAt("kind") == "Component"; }
};

inline bool SetsNamespace(const Kustomization* kustomization) {
  return kustomization != nullptr && !kustomization->root.StringAt("namespace").empty();
}

// Returns the files from which the kustomization generates Secrets.
std::vector<std::string> SecretFilesOf(const Kustomization& kustomization);

bool IsKustomizationName(std::string_view path);
bool HasKustomization(const std::string& directory);

// Returns nothing if the directory has no kustomization file, or an empty one.
std::optional<Kustomization> ReadKustomization(const std::string& directory, base::Arena& arena);
Kustomization ReadEdits(const std::string& directory, std::string_view edits, base::Arena& arena);

// The YAML or JSON values of a file or text, as far as it can be parsed.
std::vector<input::Document> ReadValues(const input::InputFile& file, base::Arena& arena);

struct PatchedField {
  std::string pointer;  // as in JSON Patch; empty for the whole object
  doc::Value value;     // a scalar; null if the field is removed or its value is unknown
};

struct PatchFields {
  doc::Value target;  // `group`, `kind` and `name`, each optional
  std::vector<PatchedField> fields;
  std::string file = {};          // absolute; empty for an inline patch
  bool merges_by_target = false;  // a merge patch with an explicit `target`
  input::Document body = {};      // a merge patch or a list of operations; null for other changes
  std::string_view text = {};     // of an inline patch

  bool MaySelect(const input::Document& object) const;
};

// Returns the fields that a kustomization in `directory` may change through patches, replacements,
// merging generators and transformers. It runs no build, and assumes that every selector and
// pattern matches.
std::vector<PatchFields> PatchFieldsOf(const doc::Value& kustomization,
                                       const std::string& directory, base::Arena& arena);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GRAPH_KUSTOMIZATION_H_
