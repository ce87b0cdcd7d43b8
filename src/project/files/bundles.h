#ifndef PORTCULLIS_PROJECT_FILES_BUNDLES_H_
#define PORTCULLIS_PROJECT_FILES_BUNDLES_H_

// Lets users pass an `oci://` URL in place of a local path, by unpacking the policy bundle into a
// temporary directory (docs/reference/checking-files/bundles.md). Thread-safe.

#include <expected>
#include <map>
#include <mutex>
#include <string>
#include <utility>

#include "base/error.h"
#include "project/system/temporary_directory.h"
#include "registry/options.h"

namespace portcullis::project {

class Bundles {
 public:
  explicit Bundles(registry::Options options) : options_(std::move(options)) {}

  // Returns the directory with the files of the bundle. Each URL is downloaded once, so that a run
  // sees one version of a tag. The directories are deleted when this object is destroyed.
  base::Result<std::string> Fetch(const std::string& url);

 private:
  base::Result<std::string> Download(const std::string& url);

  const registry::Options options_;
  std::mutex mutex_;  // guards the fields below
  TemporaryDirectory directory_;
  std::map<std::string, std::expected<std::string, base::Error>> results_;  // by URL
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_FILES_BUNDLES_H_
