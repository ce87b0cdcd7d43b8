#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_KNOWN_PATHS_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_KNOWN_PATHS_H_

// The URL paths that a replica answers: those that a stored webhook configuration has, or had in
// the last ten minutes.
//
// The replicas share that history in an annotation of the Lease, because one may have started late
// or missed a change. It has the secrets from which the keys of those paths were made
// (keyed_paths.h), so its size does not depend on the policies. A path that no secret explains,
// such as one from a backup, is recorded as a digest. Each replica also keeps the history in
// memory, because deployment tools may replace the Lease.
//
// Times are the API server's, in seconds since 1970. Any thread may call the const methods of an
// object that no longer changes.

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/flat_hash_map.h"

namespace portcullis::controllers {

class KnownPaths {
 public:
  static constexpr std::string_view kAnnotation = "portcullis/paths";
  // The Lease may be this many seconds behind a replica that does not lead, so that such a replica
  // seldom has to write it.
  static constexpr std::int64_t kTolerance = 30;
  static constexpr std::int64_t kLife = 600 + kTolerance;

  // Returns true if a review at this path must be answered. Keys are compared in constant time.
  bool Includes(std::string_view path) const;

  // Adds paths that a stored configuration has. They are included from now on, and for kLife
  // seconds after the next call of Age().
  void See(std::span<const std::string> paths);
  // Adds the history in the Lease's annotation. Anything that is not understood is ignored.
  void Merge(std::string_view annotation, std::int64_t now);
  // Moves the paths that were seen into the history, and drops what has expired.
  void Age(std::int64_t now);

  // Returns the history as the value of the annotation.
  std::string Annotation() const;
  // Returns true if the annotation has every entry of the history, and none of them expires more
  // than kTolerance seconds too early there.
  bool IsRecordedIn(std::string_view annotation) const;

  // Returns true if no secret is younger than `interval`.
  bool NeedsSecret(std::int64_t interval, std::int64_t now) const;
  void AddSecret(const std::string& secret, std::int64_t now);
  // Returns the newest secret that was created at `latest` or before, or else the oldest one. The
  // result is empty if there is no secret.
  std::string SecretAt(std::int64_t latest) const;

 private:
  struct Entry {
    std::int64_t until = 0;
    std::int64_t created = 0;  // when a secret was created; 0 for a digest
  };
  using Entries = std::map<std::string, Entry, std::less<>>;
  struct History {
    Entries secrets;
    Entries digests;  // of paths
  };

  static History Parse(std::string_view annotation);
  // Returns the secret that has made the key of `path`, or null.
  const std::string* SecretOf(std::string_view path) const;
  bool HasExactly(std::string_view path) const;

  // The paths that were seen since the last Age(), by the path without its key.
  absl::flat_hash_map<std::string, std::vector<std::string>> seen_;
  History history_;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_KNOWN_PATHS_H_
