#ifndef PORTCULLIS_PROJECT_FILES_FILE_SET_H_
#define PORTCULLIS_PROJECT_FILES_FILE_SET_H_

// Files of repositories, as git lists them.

#include <set>
#include <string>
#include <string_view>

namespace portcullis::project {

class FileSet {
 public:
  // Adds what git prints with `-z`: names relative to the repository, each ended by a zero byte.
  void Add(std::string_view names, const std::string& repository);

  // Whether the file is one of them, or any file below the folder. `path` is absolute.
  bool Contains(const std::string& path) const;
  bool empty() const { return files_.empty(); }

 private:
  std::set<std::string> files_;  // absolute
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_FILES_FILE_SET_H_
