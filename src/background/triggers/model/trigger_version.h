#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_TRIGGER_VERSION_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_TRIGGER_VERSION_H_

// Describes a trigger by digests of what its users write, so that the leader can tell later whether
// somebody has edited it, or has created it again unchanged. The functions are pure.

#include <cstdint>
#include <string_view>

#include "doc/value.h"

namespace portcullis::background {

struct TriggerVersion {
  // The digest of the labels, annotations and owners. Finalizers do not count, and nor do the
  // annotations of `kubectl apply` and of a workload's revision.
  std::uint64_t metadata = 0;
  // The digest of all other fields but the status.
  std::uint64_t content = 0;
  std::int64_t generation = 0;
  // The creationTimestamp, in Unix seconds.
  std::int64_t created = 0;
  // The digest of the UID.
  std::uint64_t uid = 0;

  static TriggerVersion Of(const doc::Value& trigger);

  bool HasUid(std::string_view text) const;
  bool IsLike(const TriggerVersion& other) const {
    return metadata == other.metadata && content == other.content;
  }
  // Returns true if somebody has edited the trigger since `before`. A field that is dropped from a
  // CRD changes the content too, but not the generation.
  bool IsEditOf(const TriggerVersion& before) const {
    return metadata != before.metadata ||
           (content != before.content && (generation == 0 || generation != before.generation));
  }
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_TRIGGER_VERSION_H_
