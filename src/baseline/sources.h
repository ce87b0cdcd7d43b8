#ifndef PORTCULLIS_BASELINE_SOURCES_H_
#define PORTCULLIS_BASELINE_SOURCES_H_

// Names the source of an object for its baseline entry, and tells whether a source still defines an
// object. A source is a file, a rendered directory or a git URL; paths are relative to the
// baseline. Baselines store these names, so they must not change. One thread.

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
  // `inputs` are the paths of the resources of this run.
  Sources(const std::string& baseline, std::vector<std::string> inputs);

  const std::string& Of(const input::Document& document) {
    return Of(document.input.empty() ? document.file : document.input);
  }
  // Returns the source for the name of an input file or directory.
  const std::string& Of(std::string_view input);
  // Whether the inputs include the source, or it is gone.
  bool IsCovered(const std::string& source) const;
  // Whether the source certainly no longer defines the resource (Kind/namespace/name).
  bool IsGone(const std::string& source, const std::string& resource);
  // Whether a manifest outside the inputs may define the resource. The first call searches the
  // project.
  bool IsDefinedOutsideInputs(const std::string& resource);

 private:
  struct Contents {
    void Read(const std::string& path);
    bool MayDefine(const std::string& resource) const;

    std::map<std::string, std::set<std::string>> namespaces;  // by Kind/name
    bool is_complete = true;
  };

  std::string NameOf(const std::string& input) const;

  std::filesystem::path directory_;  // of the baseline
  std::vector<std::string> inputs_;
  std::pair<std::string, std::string> last_{"-", kStdinSource};  // an input and its source
  std::map<std::string, Contents> files_;
  std::optional<Contents> outside_;
};

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_SOURCES_H_
