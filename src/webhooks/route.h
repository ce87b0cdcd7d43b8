#ifndef PORTCULLIS_WEBHOOKS_ROUTE_H_
#define PORTCULLIS_WEBHOOKS_ROUTE_H_

// Builds and parses the URL path segment `route.REVISION.KIND.MODE`, which tells a replica what the
// webhook configuration expects of it. In a registered path, a dash and a key follow REVISION, and
// parsing skips them. All functions are pure.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "policy/common/family.h"

namespace portcullis::webhooks {

// The Route::kind of a webhook that records requests for the controllers, and validates nothing.
inline constexpr std::string_view kRecordingKind = "record";

inline constexpr std::string_view kKindsPrefix = "kinds.";

struct Route {
  // A digest of the webhook's policies at the time when the configuration was written. It is "0" in
  // a configuration that is not updated with its policies.
  std::string_view revision = "0";
  std::string_view kind = "any";  // the kind of the policies, in lower case
  // For a mutating webhook with several policy kinds, the next path segment: `kinds.KIND.KIND`.
  std::string_view kinds = {};
  bool once = false;  // true if another call does the policies' second run
  // If a separate webhook does the second run of mutations (second_call.h), KIND starts with
  // `first-` or `again-`.
  enum class Call : std::uint8_t { kOnly, kFirst, kAgain };
  Call call = Call::kOnly;

  // Parses a path segment, and borrows from it. Returns nullopt if the segment is a policy's name
  // and not a route.
  static std::optional<Route> Parse(std::string_view segment);
  std::string Segment() const;
  bool records() const { return kind == kRecordingKind; }
  bool is_pinned() const { return revision != "0"; }
  // Returns true if the policy belongs to the webhook with this route. `names` is the rest of the
  // path, which lists policy names.
  bool Selects(const policy::PolicyInfo& policy, std::string_view names) const;
};

// Returns a policy's name as a path segment that the API server accepts. A name that is not a DNS
// subdomain is replaced by its digest.
std::string NameSegment(std::string_view name);

// Returns the first `digits` hexadecimal digits of the text's SHA-256 hash.
std::string ShortDigest(std::string_view text, std::size_t digits);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_ROUTE_H_
