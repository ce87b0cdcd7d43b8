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

// The built-in root.json of the public Sigstore repository.
std::string_view SigstoreTufRoot();

// Verified metadata. Start with only `root`, and pass each result's state to the next update, so
// that rollbacks are detected.
struct TufState {
  std::string root = {};
  std::string timestamp = {};
  std::string snapshot = {};
};

// The PEM targets of a repository that has no trusted_root.json, joined by their use.
struct PemTargets {
  std::string certificate_authorities = {};
  std::string rekor_logs = {};
  std::string ct_logs = {};
};

struct TufTarget {
  std::string content;
  std::int64_t expires = 0;  // when the first of the metadata expires, in seconds since 1970
  TufState state;
  std::optional<PemTargets> pem = {};  // instead of `content`
};

// Updates the metadata and downloads one target of the top-level targets role. If that is
// kTrustedRootTarget and the repository lacks it, the result has the PEM targets. The error
// kIo means that the mirror is unavailable or out of date.
base::Result<TufTarget> FetchTufTarget(std::string_view mirror, const TufState& trusted,
                                       std::string_view name, std::int64_t now, const Fetch& fetch);

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_TUF_H_
