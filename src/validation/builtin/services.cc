// The API server's validation rules for Services. The cluster's address ranges, node port range and
// IP families are unknown here, so they are not checked. Most functions are named after what they
// check, and the rule table below (see rules.h) applies them to fields.

#include <cstdint>

#include "absl/container/flat_hash_map.h"
#include "base/strings.h"
#include "go/text.h"
#include "validation/builtin/rules.h"

namespace portcullis::validation {
namespace {

constexpr std::string_view kLoadBalancerOnly = "may only be used when `type` is 'LoadBalancer'";

void ServicePorts(const Node& spec) {
  const Node ports = spec["ports"];
  if (!ports && spec["clusterIP"] != "None" && spec["type"] != "ExternalName") ports.Required();
  absl::flat_hash_set<std::pair<std::string_view, std::int64_t>> numbers;
  absl::flat_hash_set<std::pair<std::string_view, std::int64_t>> node_ports;
  for (const Node& port : ports.Each()) {
    if (ports.Count() > 1) NotEmpty(port["name"]);
    const std::string_view protocol = port["protocol"].Text();
    if (!numbers.emplace(protocol, port["port"].Int()).second) port.Duplicate();
    const Node node_port = port["nodePort"];
    if (!node_port) continue;
    if (spec["type"] == "ClusterIP")
      node_port.Forbidden("may not be used when `type` is 'ClusterIP'");
    if (!node_ports.emplace(protocol, node_port.Int()).second) node_port.Duplicate();
  }
}

void ExternalName(const Node& spec) {
  constexpr std::string_view kDetail = "may not be set for ExternalName services";
  if (spec["clusterIP"]) spec["clusterIP"].Unnamed()["clusterIPs"].Forbidden(kDetail);
  ForbidFields(spec, "clusterIPs ipFamilies ipFamilyPolicy", kDetail);
  const Node name = spec["externalName"];
  std::string_view text = name.Text();
  if (text.ends_with('.')) text.remove_suffix(1);
  if (text.empty()) return name.Required();
  Subdomain(name.With(text));
}

void ClusterAddresses(const Node& spec) {
  if (spec["type"] == "ExternalName") return ExternalName(spec);
  const Node addresses = spec["clusterIPs"];
  const Node families = spec["ipFamilies"];
  if (!addresses) return;
  // Errors in the first address point to the line of `clusterIP`, because manifests usually set
  // that field and not `clusterIPs`.
  const Node first = spec["clusterIP"].Unnamed().Field("clusterIPs", addresses.value()).Item(0);
  if (first != spec["clusterIP"].Text())
    addresses.Invalid(spec["clusterIP"] ? "first value must match `clusterIP`"
                                        : "must be empty when `clusterIP` is not specified");
  if (addresses.Count() > 2) addresses.Invalid("may only hold up to 2 values");
  if (const Node policy = spec["ipFamilyPolicy"]; policy == "SingleStack" && !spec.Old()) {
    for (const auto& [list, what] :
         {std::pair{addresses, "cluster IPs"}, {families, "IP families"}}) {
      if (list.Count() == 2 && !list.HasErrors())
        policy.Invalid(Cat("must be 'RequireDualStack' or 'PreferDualStack' when multiple ", what,
                           " are specified"));
    }
  }
  if (first == "None") {
    if (addresses.Count() > 1) addresses.Invalid("'None' must be the first and only value");
    if (IsOneOf(spec["type"].Text(), "LoadBalancer NodePort"))
      first.Invalid(Cat("may not be set to 'None' for ", spec["type"].Text(), " services"));
    return;
  }
  for (const Node& item : addresses.Each()) {
    const Node& address = item.index() == 0 ? first : item;
    Ip(address);
    const bool v6 = address.Text().contains(":");
    const Node family = families.Item(item.index());
    if (item.index() == 1 && v6 == first.Text().contains(":"))
      addresses.Invalid("may specify no more than one IP for each IP family");
    if (family == (v6 ? "IPv4" : "IPv6"))
      address.Invalid(Cat("expected an ", family.Text(), " value as indicated by `ipFamilies[",
                          item.index(), "]`"));
  }
}

void ExternalIp(const Node& node) {
  Ip(node);
  if (ParseLenientIp(node.Text())) ReachableIp(node);
}

void SourceRange(const Node& range) { Cidr(range.With(go::TrimSpace(range.Text()))); }

void ExternalTraffic(const Node& spec) {
  const Node type = spec["type"];
  if (type != "LoadBalancer")
    ForbidFields(spec, "loadBalancerSourceRanges allocateLoadBalancerNodePorts loadBalancerClass",
                 kLoadBalancerOnly);
  const Node policy = spec["externalTrafficPolicy"];
  const bool external =
      type == "LoadBalancer" || type == "NodePort" || (type == "ClusterIP" && spec["externalIPs"]);
  if (policy && !external) policy.Invalid("may only be set for externally-accessible services");
  const Node health = spec["healthCheckNodePort"];
  if (health && (type != "LoadBalancer" || policy != "Local"))
    health.Invalid(
        "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'");
}

void AffinityTimeout(const Node& seconds) {
  if (seconds.Int() < 1 || seconds.Int() > 86'400)
    seconds.Invalid("must be greater than 0 and less than 86400");
}

void ServiceAnnotations(const Node& service) {
  const Node annotations = service["metadata"]["annotations"];
  const Node mode = annotations.Key("service.kubernetes.io/topology-mode");
  const Node hints = annotations.Key("service.kubernetes.io/topology-aware-hints");
  if (mode && hints && mode != hints.Text())
    mode.Invalid(Cat("must match annotations[", hints.name(), "] when both are specified"));
  const Node ranges = annotations.Key("service.beta.kubernetes.io/load-balancer-source-ranges");
  if (!ranges || service["spec"]["loadBalancerSourceRanges"]) return;
  if (service["spec"]["type"] != "LoadBalancer") ranges.Forbidden(kLoadBalancerOnly);
  if (go::IsBlank(ranges.Text()) || ranges.IsUnchanged()) return;
  for (const std::string_view range : base::Split(ranges.Text(), ','))
    SourceRange(ranges.With(range));
}

constexpr Rule kServiceRows[] = {
    {"Service", ServiceAnnotations},
    {"ServiceSpec", "type", kRequired, "ClusterIP ExternalName LoadBalancer NodePort"},
    {"ServiceSpec", "selector", kIfSet, Labels},
    {"ServiceSpec", "ports", kIfSet, UniqueNames},
    {"ServiceSpec", "sessionAffinity", kRequired, "ClientIP None"},
    {"ServiceSpec", "externalIPs", kEach, ExternalIp},
    {"ServiceSpec", "loadBalancerSourceRanges", kEach, SourceRange},
    {"ServiceSpec", "loadBalancerClass", kIfSet, QualifiedName},
    {"ServiceSpec", "externalTrafficPolicy internalTrafficPolicy", kIfSet, "Cluster Local"},
    {"ServiceSpec", "healthCheckNodePort", kIfSet, Port},
    {"ServiceSpec", "trafficDistribution", kIfSet, "PreferClose PreferSameZone PreferSameNode"},
    {"ServiceSpec", "ipFamilies", kEach, "IPv4 IPv6"},
    {"ServiceSpec", "ipFamilies", kIfSet, UniqueItems},
    {"ServiceSpec", "ipFamilyPolicy", kIfSet, "PreferDualStack RequireDualStack SingleStack"},
    {"ServiceSpec", ServicePorts},
    {"ServiceSpec", ClusterAddresses},
    {"ServiceSpec", ExternalTraffic},
    {"ServicePort", "name", kIfSet, DnsLabel},
    {"ServicePort", "port targetPort", kAlways, Port},
    {"ServicePort", "appProtocol", kIfSet, QualifiedName},
    {"ClientIPConfig", "timeoutSeconds", kIfSet, AffinityTimeout},
};

}  // namespace

constinit const RuleTable kServiceRules{"core.v1", kServiceRows};

}  // namespace portcullis::validation
