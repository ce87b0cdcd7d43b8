#ifndef PORTCULLIS_CONVERT_REPOSITORY_OUTPUT_H_
#define PORTCULLIS_CONVERT_REPOSITORY_OUTPUT_H_

// The directory that `convert -o` writes. One thread.

#include <filesystem>
#include <map>
#include <string>
#include <utility>

#include "base/error.h"

namespace portcullis::convert {

// Files that are written together at the end, or not at all.
class Output {
 public:
  void Set(const std::filesystem::path& place, std::string text) {
    files_[place] = std::move(text);
  }
  bool Has(const std::filesystem::path& place) const { return files_.contains(place); }
  const std::string& TextAt(const std::filesystem::path& place) const { return files_.at(place); }

  // Never replaces a file that the run has read, and another file with other contents only if
  // `replaces`.
  base::ErrorList Write(const std::filesystem::path& directory, bool replaces) const;

 private:
  std::map<std::filesystem::path, std::string> files_;
};

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_REPOSITORY_OUTPUT_H_
