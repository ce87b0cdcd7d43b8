#ifndef PORTCULLIS_SIGNATURE_TUF_H_
#define PORTCULLIS_SIGNATURE_TUF_H_

// A client for The Update Framework, through which Sigstore publishes trusted_root.json.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/error.h"
#include "signature/fetch.h"

namespace portcullis::signature {

inline constexpr std::string_view kSigstoreMirror = "https://tuf-repo-cdn.sigstore.dev";
inline constexpr std::string_view kTrustedRootTarget = "trusted_root.json";

// Returns the built-in root.json of the public Sigstore repository.
std::string_view SigstoreTufRoot();

// The TUF metadata that has been verified so far. For the first update, set only `root`. Then pass
// each result's state to the next update, so that rollbacks are detected.
struct TufState {
  std::string root = {};
  std::string timestamp = {};
  std::string snapshot = {};
};

// The PEM files of a TUF repository that has no trusted_root.json. Files with the same purpose are
// concatenated.
struct PemTargets {
  std::string certificate_authorities = {};
  std::string rekor_logs = {};
  std::string ct_logs = {};
};

struct TufTarget {
  std::string content;
  std::int64_t expires_unix_seconds = 0;  // the earliest expiry among the metadata files
  TufState state;
  // Set instead of `content` if the repository has no trusted_root.json.
  std::optional<PemTargets> pem = {};
};

// Updates the TUF metadata and downloads the file `name`, which the top-level targets role must
// list. If `name` is kTrustedRootTarget and the repository lacks that file, the result has the PEM
// files instead. The error kIo means that the mirror is unavailable or out of date.
base::Result<TufTarget> FetchTufTarget(std::string_view mirror, const TufState& trusted,
                                       std::string_view name, std::int64_t now, const Fetch& fetch);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_TUF_H_
