// The API server's validation rules for a single container: ports, environment variables, mounts,
// probes and restart rules. Most functions are named after what they check, and the rule table
// below (see rules.h) applies them to fields.

#include <algorithm>

#include "go/text.h"
#include "schema/names.h"
#include "validation/builtin/rules.h"

namespace portcullis::validation {
namespace {

void EnvName(const Node& name) {
  if (schema::TargetLacks("RelaxedEnvironmentVariableValidation")) {
    const std::string_view text = name.Text();
    if (MatchesPattern(text, "[-._a-zA-Z][-._a-zA-Z0-9]*") && text != "." &&
        !text.starts_with(".."))
      return;
    return name.Invalid(
        "a valid environment variable name must consist of alphabetic characters, digits, '_', "
        "'-', or '.', and must not start with a digit");
  }
  if (std::ranges::all_of(name.Text(), [](char c) { return c >= ' ' && c <= '~' && c != '='; }))
    return;
  name.Invalid(
      "a valid environment variable name must consist only of printable ASCII characters other "
      "than '='");
}

// Reports an error unless `count`, the number of sources that are set, is 1. `choices` lists them
// for the message.
void OneSource(const Node& node, std::string_view choices, std::size_t count) {
  if (count == 0) node.With("").Invalid(Cat("must specify one of: ", choices));
  if (count > 1) node.With("").Invalid("may not have more than one field specified at a time");
}

void EnvVariable(const Node& variable) {
  const Node from = variable["valueFrom"];
  if (!from) return;
  if (!from.IsEmpty() && variable["value"])
    return from.With("").Invalid("may not be specified when `value` is not empty");
  OneSource(from,
            "`fieldRef`, `resourceFieldRef`, `configMapKeyRef`, `secretKeyRef` or `fileKeyRef`",
            from.Count());
}

void EnvFrom(const Node& source) {
  OneSource(source.Unnamed(), "`configMapRef` or `secretRef`",
            static_cast<std::size_t>(source.CountSet("configMapRef secretRef")));
}

void EnvFromName(const Node& name) {
  name.InvalidFor(schema::ValidateDns1123Subdomain(schema::MaskTrailingDash(name.Text())));
}

void EnvField(const Node& reference) {
  DownwardField(reference,
                "metadata.name metadata.namespace metadata.uid spec.nodeName "
                "spec.serviceAccountName status.hostIP status.hostIPs status.podIP status.podIPs");
}

void ResourceField(const Node& reference) {
  constexpr std::string_view kSupported =
      "limits.cpu limits.ephemeral-storage limits.memory requests.cpu requests.ephemeral-storage "
      "requests.memory";
  const Node resource = reference["resource"];
  const std::string_view text = resource.Text();
  if (text.empty()) return resource.Required();
  const bool huge =
      text.starts_with("limits.hugepages-") || text.starts_with("requests.hugepages-");
  if (!huge && !IsOneOf(text, kSupported)) return resource.NotSupported(kSupported);
  const Node divisor = reference["divisor"];
  const bool cpu = !huge && text.ends_with("cpu");
  if (divisor.Amount().Sign() == 0 ||
      IsOneOf(divisor.Text(), cpu ? "1m 1" : "1 1k 1M 1G 1T 1P 1E 1Ki 1Mi 1Gi 1Ti 1Pi 1Ei"))
    return;
  std::string_view what = huge ? "hugepages" : text.substr(text.find('.') + 1);
  if (what == "ephemeral-storage") what = "local ephemeral storage";
  divisor.With(text).Invalid(
      Cat("only divisor's values ",
          cpu ? "1m and 1" : "1, 1k, 1M, 1G, 1T, 1P, 1E, 1Ki, 1Mi, 1Gi, 1Ti, 1Pi, 1Ei",
          " are supported with the ", what, " resource"));
}

void MountOptions(const Node& mount, const Node& container) {
  constexpr std::string_view kPropagations = "Bidirectional HostToContainer None";
  // Return early if the mount has no fields beyond name, mountPath (both always set) and readOnly.
  if (mount.Count() == (mount["readOnly"] ? 3U : 2U)) return;
  const Node options = mount.Unnamed();
  RelativePath(options["subPath"]);
  if (const Node expression = options["subPathExpr"]) {
    if (mount["subPath"])
      mount["subPathExpr"].Invalid("subPathExpr and subPath are mutually exclusive");
    RelativePath(expression);
  }
  const Node propagation = options["mountPropagation"];
  if (propagation && !IsOneOf(propagation.Text(), kPropagations))
    propagation.NotSupported(kPropagations);
  if (propagation == "Bidirectional" && !container["securityContext"]["privileged"].IsTrue())
    propagation.Forbidden(
        "Bidirectional mount propagation is available only to privileged containers");
  const Node recursive = options["recursiveReadOnly"];
  if (!recursive || recursive == "Disabled") return;
  if (recursive != "Enabled" && recursive != "IfPossible")
    return recursive.NotSupported("Disabled Enabled IfPossible");
  if (!mount["readOnly"].IsTrue())
    recursive.Forbidden("may only be specified when readOnly is true");
  if (propagation && propagation != "None")
    recursive.Forbidden("may only be specified when mountPropagation is None or not specified");
}

// Reports the items of `list` whose `field` repeats that of an earlier item.
void Distinct(const Node& list, std::string_view field) {
  if (list.Count() < 2) return;
  NameSet seen;
  for (const Node& item : list.Each()) {
    if (!seen.insert(item[field].Text()).second) item[field].Invalid("must be unique");
  }
}

// Reports the items of `list` whose `field` equals the `other_field` of an item in `others`.
void Disjoint(const Node& list, std::string_view field, const Node& others,
              std::string_view other_field) {
  NameSet taken;
  for (const Node& other : others.Each()) taken.insert(other[other_field].Text());
  for (const Node& item : list.Each()) {
    if (taken.contains(item[field].Text()))
      item[field].Invalid(Cat("must not already exist ", field == "name" ? "" : "as a path ", "in ",
                              others.name()));
  }
}

void MountsAndDevices(const Node& container) {
  const Node mounts = container["volumeMounts"];
  const Node devices = container["volumeDevices"];
  for (const Node& mount : mounts.Each()) MountOptions(mount, container);
  Distinct(mounts, "mountPath");
  if (!devices) return;
  Distinct(devices, "name");
  Distinct(devices, "devicePath");
  Disjoint(mounts, "name", devices, "name");
  Disjoint(devices, "name", mounts, "name");
  Disjoint(mounts, "mountPath", devices, "devicePath");
  Disjoint(devices, "devicePath", mounts, "mountPath");
}

void DevicePath(const Node& path) {
  if (Cat("/", path.Text(), "/").contains("/../")) path.Invalid("can not contain backsteps ('..')");
}

void HeaderName(const Node& name) {
  if (MatchesPattern(name.Text(), "[-A-Za-z0-9]+")) return;
  name.Invalid(
      "a valid HTTP header must consist of alphanumeric characters or '-' (e.g. 'X-Header-Name', "
      "regex used for validation is '[-A-Za-z0-9]+')");
}

void Http2Request(const Node& action) {
  const Node protocol = action["protocol"];
  if (protocol != "HTTP2") return;
  if (action["scheme"] != "HTTP") return protocol.Invalid("is only supported with HTTP (H2C)");
  if (!action["host"].IsEmpty())
    action["host"].Invalid(R"(must be empty when `protocol` is "HTTP2")");
}

void Probe(const Node& probe) {
  OneType(probe, "exec httpGet tcpSocket grpc", "handler");
  const Node grace = probe["terminationGracePeriodSeconds"];
  if (grace && grace.Int() <= 0) grace.Invalid("must be greater than 0");
  if (probe.name() == "readinessProbe") {
    if (grace) grace.Invalid("must not be set for readinessProbes");
  } else if (probe["successThreshold"].Int() != 1) {
    probe["successThreshold"].Invalid("must be 1");
  }
}

void LifecycleHandler(const Node& handler) {
  OneType(handler, "exec httpGet tcpSocket sleep", "handler");
}

void ResizePolicies(const Node& policies) {
  NameSet seen;
  for (const Node& policy : policies.Each()) {
    const Node resource = policy["resourceName"].Unnamed();
    if (!seen.insert(resource.Text()).second) resource.Duplicate();
    for (const auto& [field, values] : {std::pair{"resourceName", "cpu memory"},
                                        {"restartPolicy", "NotRequired RestartContainer"}}) {
      const Node value = policy.Unnamed()[field].Unnamed();
      if (value.IsEmpty()) {
        value.Required();
      } else if (!IsOneOf(value.Text(), values)) {
        value.NotSupported(values);
      }
    }
  }
}

void RestartRules(const Node& container) {
  if (container["restartPolicyRules"] && !container["restartPolicy"])
    container["restartPolicy"].Required("must specify restartPolicy when restart rules are used");
}

constexpr Rule kContainerRows[] = {
    {"Container", "name", kRequired, DnsLabel},
    {"Container", "image", kRequired},
    {"Container", "imagePullPolicy", kRequired, "Always IfNotPresent Never"},
    {"Container", "terminationMessagePolicy", kRequired, "File FallbackToLogsOnError"},
    {"Container", "restartPolicy", kIfSet, "Always Never OnFailure"},
    {"Container", "restartPolicyRules", kIfSet, MaxItems<20>},
    {"Container", "resizePolicy", kIfSet, ResizePolicies},
    {"Container", "ports", kIfSet, UniqueNames},
    {"Container", MountsAndDevices},
    {"Container", RestartRules},
    {"ContainerRestartRule", "action", kAlways,
     [](const Node& action) {
       const std::string_view actions = schema::TargetLacks("RestartAllContainersOnContainerExits")
                                            ? "Restart"
                                            : "Restart RestartAllContainers";
       if (!IsOneOf(action.Text(), actions)) action.NotSupported(actions);
     }},
    {"ContainerRestartRule", "exitCodes", kAlways,
     [](const Node& codes) {
       if (!codes) codes.Required("must be specified");
     }},
    {"ContainerRestartRuleOnExitCodes", "operator", kAlways, "In NotIn"},
    {"ContainerRestartRuleOnExitCodes", "values", kIfSet, MaxItems<255>},
    {"ContainerPort", "name", kIfSet, PortName},
    {"ContainerPort", "containerPort", kRequired, Port},
    {"ContainerPort", "hostPort", kIfFilled, Port},
    {"ContainerPort ServicePort", "protocol", kRequired, "SCTP TCP UDP"},
    {"EnvVar", "name", kRequired, EnvName},
    {"EnvVar", EnvVariable},
    {"EnvVarSource", "fieldRef", kIfSet, EnvField},
    {"ResourceFieldSelector", ResourceField},
    {"ConfigMapKeySelector SecretKeySelector", "name", kAlways, Subdomain},
    {"ConfigMapKeySelector SecretKeySelector", "key", kRequired, ConfigKey},
    {"FileKeySelector", "key", kRequired, EnvName},
    {"FileKeySelector", "volumeName", kRequired, DnsLabel},
    {"FileKeySelector", "path", kRequired, NoBacksteps},
    {"EnvFromSource", "prefix", kIfSet, EnvName},
    {"EnvFromSource", EnvFrom},
    {"ConfigMapEnvSource SecretEnvSource", "name", kRequired, EnvFromName},
    {"VolumeMount", "name mountPath", kRequired},
    {"VolumeDevice", "name", kRequired},
    {"VolumeDevice", "devicePath", kRequired, DevicePath},
    {"Probe", "initialDelaySeconds timeoutSeconds periodSeconds successThreshold failureThreshold",
     kIfSet, NonNegative},
    {"Probe", Probe},
    {"LifecycleHandler", LifecycleHandler},
    {"ExecAction", "command", kRequired},
    {"HTTPGetAction TCPSocketAction GRPCAction", "port", kAlways, Port},
    {"HTTPGetAction", "scheme", kAlways, "HTTP HTTPS"},
    {"HTTPGetAction", "protocol", kIfSet, "HTTP1 HTTP2"},
    {"HTTPGetAction", Http2Request},
    {"GRPCAction", "mode", kIfSet, "Plaintext TLS"},
    {"HTTPHeader", "name", kAlways, HeaderName},
};

}  // namespace

constinit const RuleTable kContainerRules{"core.v1", kContainerRows};

// Checks a downward API `fieldRef`. `supported` lists the field paths that are allowed here,
// separated by spaces.
void DownwardField(const Node& reference, std::string_view supported) {
  constexpr std::string_view kKnown =
      "metadata.annotations metadata.labels metadata.name metadata.namespace metadata.uid "
      "spec.nodeName spec.restartPolicy spec.serviceAccountName spec.schedulerName status.phase "
      "status.hostIP status.hostIPs status.podIP status.podIPs";
  const Node path = reference["fieldPath"];
  const std::string_view text = path == "spec.host" ? "spec.nodeName" : path.Text();
  const auto unconvertible = [&](std::string_view why, std::string_view what) {
    path.Invalid(Cat("error converting fieldPath: ", why, ": ", what));
  };
  if (text.empty()) return path.Required();
  if (const Node version = reference["apiVersion"]; version != "v1")
    return unconvertible("unsupported pod version", version.Text());
  if (IsOneOf(text, supported)) return;
  if (IsOneOf(text, kKnown)) return path.With(text).NotSupported(supported);
  const std::size_t open = text.find("['");
  if (open == std::string_view::npos || open == 0 || !text.substr(open + 2).ends_with("']"))
    return unconvertible("field label not supported", text);
  const std::string_view map = text.substr(0, open);
  const std::string_view key = text.substr(open + 2, text.size() - open - 4);
  if (map == "metadata.labels") return QualifiedName(path.Unnamed().With(key));
  if (map == "metadata.annotations") return QualifiedName(path.Unnamed().With(go::ToLower(key)));
  unconvertible("field label does not support subscript", text);
}

}  // namespace portcullis::validation
