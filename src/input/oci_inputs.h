#ifndef PORTCULLIS_INPUT_OCI_INPUTS_H_
#define PORTCULLIS_INPUT_OCI_INPUTS_H_

// Recognises the URL of a policy bundle in an OCI registry, and words the errors for the places
// where a bundle is not downloaded. Pure functions.

#include <string>
#include <string_view>

#include "base/error.h"

namespace portcullis::input {

inline constexpr std::string_view kOciScheme = "oci://";

inline bool IsOciUrl(std::string_view path) { return path.starts_with(kOciScheme); }

// Returns the error for a bundle's URL that was given where only local paths are read.
inline base::Error OciRefusal(std::string_view url) {
  base::Error error(base::ErrorCode::kUnsupported, "a bundle cannot be read here");
  error.span.file = url;
  error.hint = "download it with `kyverno oci pull`, and pass the directory with its files";
  return error;
}

// Returns the message for a bundle that a file names, in a run without --registry. A file must not
// decide alone which servers a run contacts.
inline std::string BundleNeedsRegistry(std::string_view url) {
  return std::string(url) + " is not downloaded: a bundle that a file names needs --registry";
}

}  // namespace portcullis::input

#endif  // PORTCULLIS_INPUT_OCI_INPUTS_H_
