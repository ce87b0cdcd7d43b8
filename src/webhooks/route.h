#ifndef PORTCULLIS_WEBHOOKS_ROUTE_H_
#define PORTCULLIS_WEBHOOKS_ROUTE_H_

// The path segment `route.REVISION.KIND.MODE`, which tells a replica what the webhook configuration
// expects of it. Pure functions.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "policy/common/family.h"

namespace portcullis::webhooks {

// As Route::kind: the webhook records requests for the controllers, and validates nothing.
inline constexpr std::string_view kRecordingKind = "record";

inline constexpr std::string_view kKindsPrefix = "kinds.";

struct Route {
  // A digest of the webhook's policies as the writer of the configuration had them; "0" in a
  // configuration that does not follow its policies.
  std::string_view revision = "0";
  std::string_view kind = "any";  // of the policies, in lower case
  // Of a mutating webhook for several kinds: the next segment, `kinds.KIND.KIND`. Earlier releases
  // take it for the name of a policy.
  std::string_view kinds = {};
  bool once = false;  // another call makes the second run of its policies
  // With a webhook for second runs (second_call.h), KIND starts with `first-` or `again-`.
  enum class Call : std::uint8_t { kOnly, kFirst, kAgain };
  Call call = Call::kOnly;

  // Borrows from `segment`. Nullopt: it is the name of a policy.
  static std::optional<Route> Parse(std::string_view segment);
  std::string Segment() const;
  bool records() const { return kind == kRecordingKind; }
  bool is_pinned() const { return revision != "0"; }
  // Whether the policy belongs to a webhook with this route, followed by `names`.
  bool Selects(const policy::PolicyInfo& policy, std::string_view names) const;
};

// A policy's name as a path segment that the API server accepts.
std::string NameSegment(std::string_view name);

// The first hexadecimal digits of the SHA-256.
std::string ShortDigest(std::string_view text, std::size_t digits);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_ROUTE_H_
