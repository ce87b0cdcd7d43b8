#ifndef PORTCULLIS_BACKGROUND_ATTACHMENT_H_
#define PORTCULLIS_BACKGROUND_ATTACHMENT_H_

// An attachment is a PolicyException or a policy binding. This struct tells report scans when one
// has changed, and which objects must then be scanned again. It does no I/O.

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "doc/value.h"
#include "policy/common/family.h"

namespace portcullis::background {

struct Attachment {
  // `document` must be a valid exception or binding.
  static Attachment Of(const doc::Value& document, policy::ExceptionUse use);

  // Returns a hash that changes when the document is edited, and when the exception expires. `now`
  // is in seconds since 1970.
  std::uint64_t DigestAt(std::int64_t now) const {
    return digest + (expiry && *expiry < now ? 1 : 0);
  }

  // An exception's "namespace/name", as in PolicyInfo::exceptions. It is empty for a binding.
  std::string key;
  std::uint64_t digest = 0;
  // The hash that this exception contributes to TriggerRule::exceptions_digest.
  std::uint64_t spec_digest = 0;
  std::optional<std::int64_t> expiry;
  // The exception can match objects only in these namespaces. Nullopt means any namespace.
  std::optional<std::set<std::string>> namespaces;
  // True if the exception may change the result of a cluster-scoped object although `namespaces` is
  // set. A condition that reads the namespace of such an object fails, and the result says so.
  bool reaches_cluster_scope = false;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_ATTACHMENT_H_
