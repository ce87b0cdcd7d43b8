#ifndef PORTCULLIS_PROJECT_GRAPH_NEIGHBOURS_H_
#define PORTCULLIS_PROJECT_GRAPH_NEIGHBOURS_H_

// What the files of other tools say about their neighbours: a Chart.yaml makes templates of the
// files in `templates`, a kustomization names its patches and data, and a Chainsaw test the files
// with what it expects. Each of them may look like an object and is none.
//
// Reads each of those files once, when it is asked about its folder. Paths are absolute. One
// thread.

#include <map>
#include <set>
#include <string>
#include <string_view>

#include <span>
#include <vector>
#include "doc/value.h"

namespace portcullis::project {

inline constexpr std::string_view kKustomizationNames[] = {"kustomization.yaml",
                                                           "kustomization.yml", "Kustomization"};

class Neighbours {
 public:
  // Takes note of what the kustomization or the tests of the folder name, in any folder.
  void Read(const std::string& folder);

  // The chart in whose `templates` the folder lies, or the one of which that chart is a part; empty
  // if in none.
  const std::string& ChartOf(const std::string& folder);

  // What a file is whose neighbours name it: "patch of a kustomization"; null if none does, or if
  // one says that the file holds objects.
  const std::string* DescriptionOf(const std::string& file) const;

  bool has_kustomizations() const { return !listed_.empty(); }
  // The directories that were read and have a kustomization.
  std::vector<std::string> Kustomizations() const;
  // Whether the directory has a kustomization that is not a Component.
  bool IsBuildable(const std::string& folder) const { return tops_.contains(folder); }
  // Adds `path` and all that building it includes. A directory without a kustomization includes
  // everything below it, as in Flux.
  void CollectParts(const std::string& path, std::set<std::string>& parts);
  // What building a directory includes directly.
  std::vector<std::string> EntriesOf(const std::string& directory);
  // The same as CollectParts with the `components` that a Flux or Argo CD object adds in `options`.
  std::set<std::string> PartsOf(const std::string& directory, const doc::Value& options);
  // The resources and components that the kustomization of the directory lists directly.
  std::span<const std::string> ListedIn(const std::string& directory) const;
  // The kustomization of the directory, with its patches and data.
  std::span<const std::string> FilesNamedIn(const std::string& directory) const;
  // Whether a kustomization lists the file or directory.
  bool IsPart(const std::string& path) const { return parts_.contains(path); }

  // Whether the kustomization of the folder, if there is one, changes or generates objects.
  bool HasPatches(const std::string& folder) const;

 private:
  void ReadKustomization(const std::string& folder, const doc::Value& root);
  void ReadChainsaw(const std::string& folder, const doc::Value& value);
  // An empty description says that the file holds objects.
  void Name(const std::string& folder, const doc::Value* file, std::string_view description);

  std::map<std::string, std::string> files_;
  std::map<std::string, std::vector<std::string>> listed_;  // by kustomization directory
  std::map<std::string, std::vector<std::string>> named_;   // likewise
  std::set<std::string> objects_;                           // files that are named as manifests
  std::set<std::string> tops_;                 // folders with kustomizations, components excepted
  std::set<std::string> parts_;                // that kustomizations take in: files and folders
  std::map<std::string, std::string> charts_;  // by folder
  std::map<std::string, bool> folders_;        // that were read; whether a kustomization patches
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GRAPH_NEIGHBOURS_H_
