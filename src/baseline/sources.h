#ifndef PORTCULLIS_PROJECT_FINDINGS_BASELINE_SOURCES_H_
#define PORTCULLIS_PROJECT_FINDINGS_BASELINE_SOURCES_H_

// Where the resource of a baseline entry is defined, and whether it still is. A source is a file, a
// rendered directory or a git URL; paths are relative to the baseline. Sources are stored in
// baseline files and must stay stable. One thread.

#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "input/document.h"

namespace portcullis::project {

inline constexpr std::string_view kStdinSource = "(stdin)";  // or any other pipe
inline constexpr std::string_view kClusterSource = "(cluster)";

class BaselineSources {
 public:
  // `inputs` are the paths of the resources of this run.
  BaselineSources(const std::string& baseline, std::vector<std::string> inputs);

  const std::string& Of(const input::Document& document);
  // The same for the name of any input, also of a directory.
  std::string NameOf(const std::string& input) const;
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

  std::filesystem::path directory_;  // of the baseline
  std::vector<std::string> inputs_;
  std::pair<std::string, std::string> last_{"-", kStdinSource};  // an input and its source
  std::map<std::string, Contents> files_;
  std::optional<Contents> outside_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_FINDINGS_BASELINE_SOURCES_H_
