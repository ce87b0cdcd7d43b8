// The API server's validation rules for Endpoints and EndpointSlices. Most functions are named
// after what they check, and the rule tables below (see rules.h) apply them to fields.

#include <algorithm>

#include "base/join.h"
#include "base/strings.h"
#include "schema/names.h"
#include "validation/builtin/rules.h"

namespace portcullis::validation {
namespace {

void Subset(const Node& subset) {
  if (subset.CountSet("addresses notReadyAddresses") == 0)
    subset.Required("must specify `addresses` or `notReadyAddresses`");
  const Node ports = subset["ports"];
  if (ports.Count() < 2) return;
  for (const Node& port : ports.Each()) NotEmpty(port["name"]);
}

void DomainName(const Node& address) {
  if (address.IsEmpty()) return address.Required();
  std::string_view name = address.Text();
  if (name.ends_with('.')) name.remove_suffix(1);
  if (const auto messages = schema::ValidateDns1123Subdomain(name); !messages.empty())
    return address.With(name).Invalid(base::Join(messages, ","));
  if (!name.contains("."))
    return address.With(name).Invalid(
        "should be a domain with at least two segments separated by dots");
  for (const std::string_view label : base::Split(name, '.')) {
    if (const auto messages = schema::ValidateDns1123Label(label); !messages.empty())
      return address.With(label).Invalid(base::Join(messages, ","));
  }
}

void SliceAddress(const Node& address) {
  const Node type = address.Root()["addressType"];
  if (type == "FQDN") return DomainName(address);
  if (type != "IPv4" && type != "IPv6") return;
  if (type == "IPv6" && schema::TargetKubernetes() >= 33) {
    CanonicalIp(address);
  } else {
    Ip(address);
  }
  const auto ip = ParseLenientIp(address.Text());
  if (!ip || address.HasErrors()) return;
  if ((ip->v6 && !ip->Is4In6()) != (type == "IPv6"))
    address.Unnamed().Invalid(Cat("must be an ", type.Text(), " address"));
  ReachableIp(address);
}

void SlicePorts(const Node& ports) {
  MaxItems<20'000>(ports);
  NameSet names;
  for (const Node& port : ports.Each()) {
    if (!names.insert(port["name"].Text()).second) port["name"].Duplicate();
  }
}

// Drops the errors in a list that an update leaves unchanged, because the API server lets stored
// addresses stay even if they break a newer rule.
void AllowUnchangedAddresses(const Node& list) {
  if (list.IsUnchanged()) list.DropErrors();
}

constexpr Rule kEndpointsRows[] = {
    {"EndpointAddress", "ip", kAlways, Ip},
    {"EndpointAddress", "ip", kAlways, ReachableIp},
    {"EndpointAddress", "hostname", kIfSet, DnsLabel},
    {"EndpointAddress", "nodeName", kIfSet, Subdomain},
    {"EndpointPort", "name", kIfSet, DnsLabel},
    {"EndpointPort", "port", kAlways, Port},
    {"EndpointPort", "protocol", kRequired, "SCTP TCP UDP"},
    {"EndpointPort", "appProtocol", kIfSet, QualifiedName},
    {"EndpointSubset", Subset},
    {"Endpoints", "subsets", kIfSet, AllowUnchangedAddresses},
};

constexpr Rule kEndpointSliceRows[] = {
    {"Endpoint", "addresses", kRequired, MaxItems<100>},
    {"Endpoint", "addresses", kEach, SliceAddress},
    {"Endpoint", "nodeName", kIfSet, Subdomain},
    {"Endpoint", "hostname", kIfSet, DnsLabel},
    {"EndpointHints", "forZones forNodes", kIfSet, MaxItems<8>},
    {"EndpointHints", "forZones forNodes", kIfSet, UniqueNames},
    {"ForZone", "name", kAlways, LabelValue},
    {"ForNode", "name", kAlways, Subdomain},
    {"EndpointPort", "name", kIfFilled, DnsLabel},
    {"EndpointPort", "protocol", kIfSet, "SCTP TCP UDP"},
    {"EndpointPort", "appProtocol", kIfSet, QualifiedName},
    {"EndpointSlice", "addressType", kRequired, "FQDN IPv4 IPv6"},
    {"EndpointSlice", "ports", kIfSet, SlicePorts},
    {"EndpointSlice", "endpoints", kIfSet, MaxItems<1000>},
    {"EndpointSlice", "endpoints", kIfSet, AllowUnchangedAddresses},
};

}  // namespace

constinit const RuleTable kEndpointsRules{"core.v1", kEndpointsRows};
constinit const RuleTable kEndpointSliceRules{"discovery.v1", kEndpointSliceRows};

}  // namespace portcullis::validation
