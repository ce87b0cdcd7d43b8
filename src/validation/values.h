#ifndef PORTCULLIS_VALIDATION_VALUES_H_
#define PORTCULLIS_VALIDATION_VALUES_H_

// Checks of single values that many kinds share: names, numbers, paths and addresses. Each check
// reports its errors at the node that it is given.

#include <cstdint>
#include <optional>
#include <string_view>

#include "absl/container/flat_hash_set.h"
#include "go/netip.h"
#include "validation/node.h"

namespace portcullis::validation {

using Check = void (*)(const Node&);
using NameSet = absl::flat_hash_set<std::string_view>;

// Returns true if all of `text` matches the regular expression `pattern`, which must be a valid
// constant.
bool MatchesPattern(std::string_view text, std::string_view pattern);

void NotEmpty(const Node& node);
void DnsLabel(const Node& node);
void Dns1035Label(const Node& node);  // like DnsLabel, but must start with a letter
void ServiceName(const Node& node);
void KindName(const Node& node);
void Subdomain(const Node& node);
void QualifiedName(const Node& node);
void LabelValue(const Node& node);
void PathSegment(const Node& node);
void ConfigKey(const Node& node);
void PortName(const Node& node);
void Port(const Node& node);  // accepts a port number or a port name

void NonNegative(const Node& node);  // checks an integer or a quantity
void Positive(const Node& node);
void AtMost(const Node& node, std::int64_t limit, std::string_view when = {});
void InRange(const Node& node, std::int64_t low, std::int64_t high);
template <std::int64_t kLow, std::int64_t kHigh>
void Between(const Node& node) {
  InRange(node, kLow, kHigh);
}
template <std::size_t kLimit>
void MaxItems(const Node& node) {
  if (node.Count() > kLimit) node.TooMany(kLimit);
}
// Returns the number in an integer or a percentage: both 3 and "3%" give 3.
std::int64_t NumberOrPercent(const Node& node);
void CountOrPercent(const Node& node);
void CountOrPercentUpTo100(const Node& node);  // like CountOrPercent, but at most 100%

void AbsolutePath(const Node& path);
void NoBacksteps(const Node& node);
void RelativePath(const Node& node);

// These two functions parse addresses as net.ParseIP did before Go 1.17, which allowed leading
// zeros.
std::optional<go::IpAddress> ParseLenientIp(std::string_view text);
std::optional<go::IpPrefix> ParseLenientCidr(std::string_view text);
void Ip(const Node& node);
void Cidr(const Node& node);
// Checks that an IP address is not loopback, link-local or unspecified.
void ReachableIp(const Node& address);
// These two checks also require the address to be written as Go prints it. Newer API fields demand
// that.
void CanonicalIp(const Node& node);
void CanonicalCidr(const Node& node);

// Reports each item of a list whose `field` repeats that of an earlier item. Empty values are
// ignored.
void UniqueBy(const Node& list, std::string_view field);
inline void UniqueNames(const Node& list) { UniqueBy(list, "name"); }
void UniqueItems(const Node& list);
// Reports a Forbidden error for each of the space-separated `fields` that is set.
void ForbidFields(const Node& node, std::string_view fields, std::string_view detail);
// Checks that exactly one of the space-separated `fields` is set. `what` is the noun for the error
// message: "volume" or "handler".
void OneType(const Node& node, std::string_view fields, std::string_view what);

}  // namespace portcullis::validation

#endif  // PORTCULLIS_VALIDATION_VALUES_H_
