#ifndef PORTCULLIS_PROJECT_SYSTEM_TEMPORARY_DIRECTORY_H_
#define PORTCULLIS_PROJECT_SYSTEM_TEMPORARY_DIRECTORY_H_

// A private temporary directory that is removed with its owner. One thread.

#include <string>

#include "base/error.h"

namespace portcullis::project {

class TemporaryDirectory {
 public:
  TemporaryDirectory() = default;
  ~TemporaryDirectory();
  TemporaryDirectory(const TemporaryDirectory&) = delete;
  TemporaryDirectory& operator=(const TemporaryDirectory&) = delete;

  // Creates the directory on the first call.
  base::Result<std::string> Path();

 private:
  std::string path_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_SYSTEM_TEMPORARY_DIRECTORY_H_
