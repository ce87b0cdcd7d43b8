#ifndef PORTCULLIS_PROJECT_POLICIES_SOURCE_IGNORE_H_
#define PORTCULLIS_PROJECT_POLICIES_SOURCE_IGNORE_H_

// Tells which files Flux leaves out of the artifact that it makes from a repository. The patterns
// come from the `.sourceignore` files above a file, and then from the source's `spec.ignore`. The
// last pattern that matches the file or a directory above it decides. Not thread-safe.

#include <map>
#include <ranges>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "project/files/ignore_rules.h"

namespace portcullis::project {

class SourceIgnore {
 public:
  // `root` is the absolute directory of the repository. `patterns` is the source's `spec.ignore`.
  SourceIgnore(std::string root, std::string_view patterns)
      : root_(std::move(root)), of_source_(RulesIn(patterns)) {}

  // `file` is an absolute path.
  bool LeavesOut(const std::string& file);
  // Returns the `.sourceignore` files that LeavesOut has looked for, whether or not they exist.
  auto files() const { return std::views::keys(by_file_); }

 private:
  // Each pattern stands alone, because a later one takes back a file of an ignored directory too.
  using Rules = std::vector<IgnoreRules>;
  static Rules RulesIn(std::string_view text);

  std::string root_;
  Rules of_source_;
  std::map<std::string, Rules> by_file_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_POLICIES_SOURCE_IGNORE_H_
