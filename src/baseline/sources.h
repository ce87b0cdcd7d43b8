#ifndef PORTCULLIS_BASELINE_SOURCES_H_
#define PORTCULLIS_BASELINE_SOURCES_H_

// Each entry of a baseline (the committed file of accepted findings) names the source of its
// object: a file, a rendered chart or kustomization, or a git URL. This class computes those names,
// and tells whether a source still defines an object.
//
// Paths are relative to the baseline's directory, as in `apps/web.yaml` or `charts/web (rendered)`.
// Baselines store the names, so their form must not change. Not thread-safe.

#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "baseline/entry.h"
#include "input/document.h"

namespace portcullis::baseline {

class Sources {
 public:
  // `baseline` is the path of the baseline file. `inputs` are the paths that this run checks.
  Sources(const std::string& baseline, std::vector<std::string> inputs);

  const std::string& Of(const input::Document& document) {
    return Of(document.input.empty() ? document.file : document.input);
  }
  // Returns the source name for an input file or directory. The next call overwrites the result.
  const std::string& Of(std::string_view input);
  // Returns true if the source lies within the inputs, or no longer exists.
  bool IsCovered(const std::string& source) const;
  // Returns true if the source certainly no longer defines `resource` (Kind/namespace/name).
  bool IsGone(const std::string& source, const std::string& resource);
  // Returns true if a manifest outside the inputs may define `resource`. The first call reads the
  // project's other manifests.
  bool IsDefinedOutsideInputs(const std::string& resource);

 private:
  // Lists the objects that one or more files define.
  struct Contents {
    void Read(const std::string& path);
    bool MayDefine(const std::string& resource) const;

    std::map<std::string, std::set<std::string>> namespaces;  // keyed by Kind/name
    bool is_complete = true;
  };

  std::string NameOf(const std::string& input) const;

  std::filesystem::path directory_;  // the directory of the baseline file
  std::vector<std::string> inputs_;
  // Caches the last argument of Of, and its result.
  std::pair<std::string, std::string> last_{"-", kStdinSource};
  std::map<std::string, Contents> files_;
  std::optional<Contents> outside_;
};

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_SOURCES_H_
