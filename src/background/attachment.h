#ifndef PORTCULLIS_BACKGROUND_ATTACHMENT_H_
#define PORTCULLIS_BACKGROUND_ATTACHMENT_H_

// What report scans need to know about an exception or a binding: when it has changed, and which
// objects must then be scanned again. Pure.

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "doc/value.h"
#include "policy/common/family.h"

namespace portcullis::background {

struct Attachment {
  // `document` is valid.
  static Attachment Of(const doc::Value& document, policy::ExceptionUse use);

  // Changes with the document, and when it expires. `now` is in seconds since 1970.
  std::uint64_t DigestAt(std::int64_t now) const {
    return digest + (expiry && *expiry < now ? 1 : 0);
  }

  std::string key;  // of an exception, as in PolicyInfo::exceptions; empty for a binding
  std::uint64_t digest = 0;
  std::uint64_t spec_digest = 0;  // its part of TriggerRule::exceptions_digest
  std::optional<std::int64_t> expiry;
  // The only namespaces whose objects it can match. Nullopt: it may match in any.
  std::optional<std::set<std::string>> namespaces;
  // Whether it may change the result of a cluster-scoped object although it has `namespaces`. A
  // condition that reads the namespace of such an object fails, and the result says so.
  bool reaches_cluster_scope = false;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_ATTACHMENT_H_
