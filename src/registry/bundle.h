#ifndef PORTCULLIS_REGISTRY_BUNDLE_H_
#define PORTCULLIS_REGISTRY_BUNDLE_H_

// Reads Kyverno's policy bundles of format 1 (docs/reference/checking-files/bundles.md). A bundle
// is an OCI artifact with an archive of YAML files, and an index that lists each of their
// documents.

#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "doc/value.h"

namespace portcullis::registry {

class Repository;

struct BundleFile {
  std::string path;  // relative, and without the segments `.` and `..`
  std::string text;
};

// Downloads the bundle that the repository's image names, and checks all its digests.
base::Result<std::vector<BundleFile>> DownloadBundle(Repository& repository);

// Returns the files of a bundle's content layer. It fails if the layer exceeds a limit, or if an
// entry is anything but a directory or a YAML file inside the bundle.
base::Result<std::vector<BundleFile>> UnpackBundle(std::string_view layer);

// Fails unless the index in the bundle's `config` lists exactly the documents of `files`, and each
// of them is a CEL policy or exception of Kyverno with a name of its own.
base::Result<void> CheckBundleIndex(const doc::Value& config, const std::vector<BundleFile>& files);

}  // namespace portcullis::registry

#endif  // PORTCULLIS_REGISTRY_BUNDLE_H_
