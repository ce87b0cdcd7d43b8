#ifndef PORTCULLIS_CONVERT_REPOSITORY_OUTPUT_H_
#define PORTCULLIS_CONVERT_REPOSITORY_OUTPUT_H_

// Writes the output directory of `convert -o`. This code is single-threaded.

#include <filesystem>
#include <map>
#include <string>
#include <utility>

#include "base/error.h"

namespace portcullis::convert {

// Collects files, and writes them at the end only if none conflicts with an existing file.
class Output {
 public:
  void Set(const std::filesystem::path& place, std::string text) {
    files_[place] = std::move(text);
  }
  bool Has(const std::filesystem::path& place) const { return files_.contains(place); }
  const std::string& TextAt(const std::filesystem::path& place) const { return files_.at(place); }

  // Writes all files below `directory`. It never replaces a file that the run has read. It replaces
  // any other file with different contents only if `replaces` is true.
  base::ErrorList Write(const std::filesystem::path& directory, bool replaces) const;

 private:
  std::map<std::filesystem::path, std::string> files_;
};

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_REPOSITORY_OUTPUT_H_
