#ifndef PORTCULLIS_PROJECT_SYSTEM_TEMPORARY_DIRECTORY_H_
#define PORTCULLIS_PROJECT_SYSTEM_TEMPORARY_DIRECTORY_H_

// A temporary directory that only the current user can access. The destructor removes it with all
// its contents. Not thread-safe.

#include <string>

#include "base/error.h"

namespace portcullis::project {

class TemporaryDirectory {
 public:
  TemporaryDirectory() = default;
  ~TemporaryDirectory();
  TemporaryDirectory(const TemporaryDirectory&) = delete;
  TemporaryDirectory& operator=(const TemporaryDirectory&) = delete;

  // Returns the directory's absolute path. The first call creates the directory.
  base::Result<std::string> Path();

 private:
  std::string path_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_SYSTEM_TEMPORARY_DIRECTORY_H_
