#ifndef PORTCULLIS_PROJECT_FILES_IGNORE_RULES_H_
#define PORTCULLIS_PROJECT_FILES_IGNORE_RULES_H_

// The patterns of --exclude, which have the language of .gitignore files:
//
//   *.tmp.yaml      a name at any depth       /charts     only in the folder of the rules
//   generated/      a folder, not a file      a/**/b      any folders between, also none
//   !keep.yaml      found after all, unless a folder above it is left out
//
// Value type. Judging changes nothing, so that threads may share rules.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace portcullis::project {

class IgnoreRules {
 public:
  // A line without a pattern adds nothing.
  void AddLine(std::string_view line);

  enum class Verdict : std::uint8_t { kNone, kIgnored, kKept };
  // What the last rule says that matches. `path` is relative to the folder of the rules.
  Verdict Judge(std::string_view path, bool is_folder) const;

  bool empty() const { return rules_.empty(); }

 private:
  struct Rule {
    std::vector<std::string> segments;  // `**` stands for any number of folders, also none
    bool keeps = false;
    bool folders_only = false;
  };
  std::vector<Rule> rules_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_FILES_IGNORE_RULES_H_
