#ifndef PORTCULLIS_INPUT_OCI_INPUTS_H_
#define PORTCULLIS_INPUT_OCI_INPUTS_H_

// Kyverno 1.20 reads policies from bundles in an OCI registry. Portcullis does not, and says what
// to do instead. Pure functions.

#include <string_view>

#include "base/error.h"

namespace portcullis::input {

inline constexpr std::string_view kOciAdvice =
    "pull the bundle first, for example with `kyverno oci pull`, and pass the directory with its "
    "files";

inline bool IsOciUrl(std::string_view path) { return path.starts_with("oci://"); }

inline base::Error OciRefusal(std::string_view url) {
  base::Error error(base::ErrorCode::kUnsupported, "Portcullis does not read OCI bundles");
  error.span.file = url;
  error.hint = kOciAdvice;
  return error;
}

}  // namespace portcullis::input

#endif  // PORTCULLIS_INPUT_OCI_INPUTS_H_
