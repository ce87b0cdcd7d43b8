// The API server's validation rules for Ingresses, IngressClasses, NetworkPolicies and
// ServiceCIDRs. Most functions are named after what they check, and the rule table below (see
// rules.h) applies them to fields.

#include "schema/names.h"
#include "validation/builtin/rules.h"

namespace portcullis::validation {
namespace {

void HostPattern(const Node& host) {
  const std::string_view text = host.Text();
  if (!text.contains("*")) return Subdomain(host);
  if (text.size() > 253) return host.Invalid("must be no more than 253 characters");
  if (text.starts_with("*.") && schema::IsDns1123Subdomain(text.substr(2))) return;
  host.Invalid(
      "a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS subdomain, "
      "which must consist of lower case alphanumeric characters, '-' or '.' and end with an "
      "alphanumeric character (e.g. '*.example.com', regex used for validation is "
      R"('\*\.[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*'))");
}

void RuleHost(const Node& host) {
  if (ParseLenientIp(host.Text())) host.Invalid("must be a DNS name, not an IP address");
  HostPattern(host);
}

void IngressPath(const Node& entry) {
  const Node type = entry["pathType"];
  const Node path = entry["path"];
  if (!type) return type.Required("pathType must be specified");
  const bool literal = type == "Exact" || type == "Prefix";
  if (literal || path) AbsolutePath(path);
  if (!literal) return;
  for (const std::string_view part : {"//", "/./", "/../", "%2f", "%2F"}) {
    if (path.Text().contains(part)) path.Invalid(Cat("must not contain '", part, "'"));
  }
  for (const std::string_view end : {"/..", "/."}) {
    if (path.Text().ends_with(end)) path.Invalid(Cat("cannot end with '", end, "'"));
  }
}

void TypedReference(const Node& reference) {
  if (reference["apiGroup"]) Subdomain(reference["apiGroup"]);
  for (const std::string_view field : {"kind", "name"}) {
    NotEmpty(reference[field]);
    PathSegment(reference[field]);
  }
}

void IngressBackend(const Node& backend) {
  if (backend.IsEmpty()) return backend.With("").Invalid("resource or service backend is required");
  if (backend.Count() > 1)
    return backend.With("").Invalid("cannot set both resource and service backends");
  if (const Node resource = backend["resource"]) return TypedReference(resource);
  const Node port = backend["service"].Unnamed()["port"].Unnamed();
  if (port.IsEmpty()) port.Required("port name or number is required");
  if (port.Count() > 1) port.With("").Invalid("cannot set both port name & port number");
}

void Ingress(const Node& ingress) {
  const Node spec = ingress["spec"];
  if (spec.CountSet("rules defaultBackend") == 0)
    spec.Report(Reason::kInvalid, "null", "either `defaultBackend` or `rules` must be specified");
  const Node annotation =
      ingress["metadata"].Unnamed()["annotations"]["kubernetes.io/ingress.class"];
  const Node name = spec["ingressClassName"];
  if (!ingress.Old() && annotation && name && name != annotation.Text())
    annotation.Invalid("must match `ingressClassName` when both are specified");
}

void IngressController(const Node& controller) {
  constexpr std::string_view kPath = R"([A-Za-z0-9/\-._~%!$&'()*+,;=:]+)";
  const std::string_view text = controller.Text();
  if (text.size() > 250) controller.TooLong(250);
  const std::size_t slash = text.find('/');
  if (slash == 0 || slash >= text.size() - 1)
    return controller.Invalid(R"(must be a domain-prefixed path (such as "acme.io/foo"))");
  Subdomain(controller.With(text.substr(0, slash)));
  if (const Node path = controller.With(text.substr(slash + 1));
      !MatchesPattern(path.Text(), kPath))
    path.Invalid(Cat("Invalid path (regex used for validation is '", kPath, "')"));
}

void IngressParameters(const Node& reference) {
  TypedReference(reference);
  const Node ns = reference["namespace"];
  if (reference["scope"] == "Cluster" && ns) ns.Forbidden("`parameters.scope` is set to 'Cluster'");
  if (reference["scope"] != "Namespace") return;
  if (!ns) return ns.Required("`parameters.scope` is set to 'Namespace'");
  DnsLabel(ns);
}

void ServiceRanges(const Node& cidrs) {
  if (cidrs.Count() > 2) return cidrs.Invalid("may only hold up to 2 values");
  for (const Node& cidr : cidrs.Each()) CanonicalCidr(cidr);
  const auto first = ParseLenientCidr(cidrs.Item(0).Text());
  const auto second = ParseLenientCidr(cidrs.Item(1).Text());
  if (first && second && first->address.v6 == second->address.v6)
    cidrs.Invalid(
        "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64");
}

void PortRange(const Node& range) {
  const Node end = range["endPort"];
  const Node port = range["port"];
  if (!end) return;
  if (!port.value().is_number())
    return end.Invalid(
        Cat("may not be specified when `port` is ", port ? "non-numeric" : "not specified"));
  if (end.Int() < port.Int()) end.Invalid("must be greater than or equal to `port`");
  Port(end);
}

void Peer(const Node& peer) {
  if (peer.IsEmpty()) peer.Required("must specify a peer");
  if (peer.Count() > 1 && peer["ipBlock"])
    peer.Forbidden("may not specify both ipBlock and another peer");
}

// Checks that the `except` ranges of an `ipBlock` are strict subsets of its `cidr`.
void BlockExceptions(const Node& block) {
  const auto outer = ParseLenientCidr(block["cidr"].Text());
  if (!outer) return;
  for (const Node& except : block["except"].Each()) {
    Cidr(except);
    const auto inner = ParseLenientCidr(except.Text());
    if (inner && (inner->bits <= outer->bits || !outer->Contains(inner->address)))
      except.Invalid("must be a strict subset of `cidr`");
  }
}

void PolicyTypes(const Node& types) {
  if (types.Count() > 2) types.Invalid("may not specify more than two policyTypes");
}

constexpr Rule kNetworkingRows[] = {
    {"Ingress", Ingress},
    {"IngressSpec", "ingressClassName", kIfSet, Subdomain},
    {"IngressTLS", "hosts", kEach, HostPattern},
    {"IngressTLS", "secretName", kIfSet, Subdomain},
    {"IngressRule", "host", kIfSet, RuleHost},
    {"HTTPIngressRuleValue", "paths", kRequired},
    {"HTTPIngressPath", "pathType", kIfSet, "Exact ImplementationSpecific Prefix"},
    {"HTTPIngressPath", IngressPath},
    {"IngressBackend", IngressBackend},
    {"IngressServiceBackend", "name", kRequired, ServiceName},
    {"ServiceBackendPort", "name number", kIfSet, Port},
    {"IngressClassSpec", "controller", kRequired, IngressController},
    {"IngressClassParametersReference", "scope", kIfSet, "Cluster Namespace"},
    {"IngressClassParametersReference", IngressParameters},
    {"ServiceCIDRSpec", "cidrs", kRequired, ServiceRanges, "at least one CIDR required"},
    {"NetworkPolicySpec NetworkPolicyPeer", "podSelector", kIfSet, Selector},
    {"NetworkPolicySpec", "policyTypes", kEach, "Ingress Egress"},
    {"NetworkPolicySpec", "policyTypes", kIfSet, PolicyTypes},
    {"NetworkPolicyPort", "protocol", kIfSet, "TCP UDP SCTP"},
    {"NetworkPolicyPort", "port", kIfSet, Port},
    {"NetworkPolicyPort", PortRange},
    {"NetworkPolicyPeer", "namespaceSelector", kIfSet, Selector},
    {"NetworkPolicyPeer", Peer},
    {"IPBlock", "cidr", kRequired, Cidr},
    {"IPBlock", BlockExceptions},
};

}  // namespace

constinit const RuleTable kNetworkingRules{"networking.v1", kNetworkingRows};

}  // namespace portcullis::validation
