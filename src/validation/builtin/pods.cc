// The API server's validation rules for Pods and Pod templates: their own fields, and the
// references from containers to volumes and claims. Most functions are named after what they check,
// and the rule table below (see rules.h) applies them to fields.

#include <algorithm>
#include <set>

#include "absl/container/flat_hash_map.h"
#include "base/join.h"
#include "go/text.h"
#include "schema/names.h"
#include "validation/builtin/rules.h"

namespace portcullis::validation {
namespace {

// Checks that each volume mount and device names a volume of the Pod. An invalid volume counts as
// missing. A StatefulSet's claim templates count as volumes.
void VolumeReferences(const Node& spec) {
  absl::flat_hash_map<std::string_view, doc::Value> volumes;
  for (const Node& claim : spec.Root()["spec"]["volumeClaimTemplates"].Each()) {
    const std::string_view name = claim["metadata"]["name"].Text();
    if (schema::IsDns1123Label(name)) volumes.emplace(name, doc::Value());
  }
  volumes.reserve(spec["volumes"].Count());
  const bool any_invalid = spec["volumes"].HasErrors();
  for (const Node& volume : spec["volumes"].Each()) {
    if (!any_invalid || !volume.HasErrors()) volumes.emplace(volume["name"].Text(), volume.value());
  }
  ForEachContainer(spec, [&](const Node& container) {
    for (const Node& mount : container["volumeMounts"].Each()) {
      if (!volumes.contains(mount["name"].Text())) mount["name"].NotFound();
    }
    for (const Node& device : container["volumeDevices"].Each()) {
      const auto volume = volumes.find(device["name"].Text());
      if (volume == volumes.end()) {
        device["name"].NotFound();
      } else if (volume->second.is_map() &&
                 spec.With(volume->second).CountSet("persistentVolumeClaim ephemeral") == 0) {
        device["name"].Invalid(
            "can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode");
      }
    }
  });
}

void EnvFileVolumes(const Node& spec) {
  absl::flat_hash_map<std::string_view, bool> is_empty_dir;  // filled on first use
  ForEachContainer(spec, [&](const Node& container) {
    const std::span<const doc::Value> variables = doc::Items(container.value(), "env");
    for (std::size_t i = 0; i < variables.size(); ++i) {
      const doc::Value* source = variables[i].Find("valueFrom");
      if (source == nullptr || source->Find("fileKeyRef") == nullptr) continue;
      if (is_empty_dir.empty()) {
        for (const Node& volume : spec["volumes"].Each())
          is_empty_dir[volume["name"].Text()] = static_cast<bool>(volume["emptyDir"]);
      }
      const Node name = container["env"].Item(i)["valueFrom"]["fileKeyRef"]["volumeName"];
      const auto volume = is_empty_dir.find(name.Text());
      if (volume == is_empty_dir.end()) {
        name.NotFound();
      } else if (!volume->second) {
        name.Invalid("referenced volume must be of type emptyDir");
      }
    }
  });
}

// Checks a container's `resources.claims`. `declared` holds the names in the Pod's
// `resourceClaims`.
void ClaimReferences(const Node& claims, const std::set<std::string_view>& declared) {
  // The requests seen so far for each claim. The empty string stands for the whole claim.
  absl::flat_hash_map<std::string_view, NameSet> requests;
  for (const Node& claim : claims.Each()) {
    const Node name = claim["name"].Unnamed();
    if (name.IsEmpty()) {
      name.Required();
      continue;
    }
    const std::string_view request = claim["request"].Text();
    NameSet& seen = requests[name.Text()];
    if (seen.contains("") || (request.empty() && !seen.empty())) {
      name.Duplicate();
    } else if (!seen.insert(request).second) {
      name.With(Cat(name.Text(), "/", request)).Duplicate();
    }
    if (declared.contains(name.Text())) continue;
    name.NotFound(Cat("must be one of the names in pod.spec.resourceClaims",
                      declared.empty() ? " which is empty" : ": ", base::Join(declared)));
  }
}

// Checks the containers against the rest of the Pod: unique names, resource claims, sleep hooks and
// resize policies.
void ContainersInPod(const Node& spec) {
  std::set<std::string_view> declared;
  for (const Node& claim : spec["resourceClaims"].Each()) declared.insert(claim["name"].Text());
  declared.erase("");
  NameSet names;
  ForEachContainer(spec, [&](const Node& container) {
    if (!names.insert(container["name"].Text()).second) container["name"].Duplicate();
    if (const Node claims = container["resources"]["claims"]) ClaimReferences(claims, declared);
    for (const Node& handler : container["lifecycle"].Each()) {
      const Node seconds = container["lifecycle"][handler.name()]["sleep"]["seconds"];
      const std::int64_t grace = spec["terminationGracePeriodSeconds"].Int();
      if (seconds && (seconds.Int() < 0 || seconds.Int() > grace))
        seconds.Unnamed().Invalid(
            Cat("must be non-negative and less than terminationGracePeriodSeconds (", grace, ")"));
    }
    for (const Node& resize : container["resizePolicy"].Each()) {
      const Node restart = resize.Unnamed()["restartPolicy"].Unnamed();
      if (spec["restartPolicy"] == "Never" && restart != "NotRequired")
        restart.Invalid("must be 'NotRequired' when pod `restartPolicy` is 'Never'");
    }
  });
}

// Checks each container's stop signal against the signals of the Pod's operating system.
void StopSignals(const Node& spec) {
  constexpr std::string_view kOfLinux =
      "SIGABRT SIGALRM SIGBUS SIGCHLD SIGCLD SIGCONT SIGFPE SIGHUP SIGILL SIGINT SIGIO SIGIOT "
      "SIGKILL SIGPIPE SIGPOLL SIGPROF SIGPWR SIGQUIT SIGRTMAX SIGRTMAX-1 SIGRTMAX-10 SIGRTMAX-11 "
      "SIGRTMAX-12 SIGRTMAX-13 SIGRTMAX-14 SIGRTMAX-2 SIGRTMAX-3 SIGRTMAX-4 SIGRTMAX-5 SIGRTMAX-6 "
      "SIGRTMAX-7 SIGRTMAX-8 SIGRTMAX-9 SIGRTMIN SIGRTMIN+1 SIGRTMIN+10 SIGRTMIN+11 SIGRTMIN+12 "
      "SIGRTMIN+13 SIGRTMIN+14 SIGRTMIN+15 SIGRTMIN+2 SIGRTMIN+3 SIGRTMIN+4 SIGRTMIN+5 SIGRTMIN+6 "
      "SIGRTMIN+7 SIGRTMIN+8 SIGRTMIN+9 SIGSEGV SIGSTKFLT SIGSTOP SIGSYS SIGTERM SIGTRAP SIGTSTP "
      "SIGTTIN SIGTTOU SIGURG SIGUSR1 SIGUSR2 SIGVTALRM SIGWINCH SIGXCPU SIGXFSZ";
  ForEachContainer(spec, [&](const Node& container) {
    const Node signal = container["lifecycle"]["stopSignal"];
    if (!signal) return;
    const Node os = spec["os"];
    if (!os) return signal.Forbidden("may not be set for containers with empty `spec.os.name`");
    const std::string_view signals = os["name"] == "windows" ? "SIGKILL SIGTERM" : kOfLinux;
    if (!IsOneOf(signal.Text(), signals)) signal.NotSupported(signals);
  });
}

// Checks `podNetwork`, whose feature gate is off by default. The API server then drops the value
// Default, and rejects every other value.
void PodNetwork(const Node& network) {
  if (network == "Default") return;
  network.Forbidden("the NetworkIsolatedPods feature gate is disabled");
  if (network != "Isolated") network.NotSupported("Default Isolated");
}

// Adds the container's host ports to `taken`, and reports those that are already there.
void ClaimHostPorts(const Node& container, absl::flat_hash_set<std::string>& taken) {
  for (const Node& port : container["ports"].Each()) {
    const Node number = port["hostPort"];
    if (number.IsEmpty()) continue;
    const std::string key =
        Cat(port["protocol"].Text(), "/", port["hostIP"].Text(), "/", number.Int());
    if (!taken.insert(key).second) number.With(key).Duplicate();
  }
}

void HostPorts(const Node& spec) {
  absl::flat_hash_set<std::string> taken;
  for (const Node& container : spec["containers"].Each()) {
    ClaimHostPorts(container, taken);
    if (!spec["hostNetwork"].IsTrue()) continue;
    for (const Node& port : container["ports"].Each()) {
      const Node number = port["hostPort"];
      if (!number.IsEmpty() && number.Int() != port["containerPort"].Int())
        number.Invalid("must match `containerPort` when `hostNetwork` is true");
    }
  }
}

void InitContainer(const Node& container) {
  // Each init container gets its own set of host ports, because init containers run one at a time.
  absl::flat_hash_set<std::string> taken;
  ClaimHostPorts(container, taken);
  if (container["restartPolicy"] == "Always") return;
  ForbidFields(container, "lifecycle livenessProbe readinessProbe startupProbe",
               "may not be set for init containers without restartPolicy=Always");
  if (schema::TargetKubernetes() < 36) return;
  for (const Node& resize : container["resizePolicy"].Each()) {
    if (resize["restartPolicy"] == "RestartContainer")
      resize["restartPolicy"].Invalid(
          "must not be set to 'RestartContainer' for non-sidecar initContainers");
  }
}

void PodClaim(const Node& claim) {
  const int sources = claim.CountSet("resourceClaimName resourceClaimTemplateName");
  if (sources == 0)
    claim.Invalid("must specify one of: `resourceClaimName`, `resourceClaimTemplateName`");
  if (sources == 2)
    claim.Invalid(
        "at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified");
}

void SearchDomain(const Node& search) {
  constexpr std::string_view kPattern =
      R"(_?[a-z0-9]([-_a-z0-9]*[a-z0-9])?(\._?[a-z0-9]([-_a-z0-9]*[a-z0-9])?)*)";
  std::string_view name = search.Text();
  if (name.ends_with('.')) name.remove_suffix(1);
  if (schema::TargetLacks("RelaxedDNSSearchValidation")) return Subdomain(search.With(name));
  if (search == ".") return;
  if (name.size() > 253) search.With(name).Invalid("must be no more than 253 characters");
  if (MatchesPattern(name, kPattern)) return;
  search.With(name).Invalid(
      Cat("a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '_', "
          "'-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', "
          "regex used for validation is '",
          kPattern, "')"));
}

void PodDns(const Node& spec) {
  const Node config = spec["dnsConfig"];
  const bool needed = spec["dnsPolicy"] == "None";
  if (!config) {
    if (needed) config.Required("must provide `dnsConfig` when `dnsPolicy` is None");
    return;
  }
  const Node servers = config["nameservers"];
  const Node searches = config["searches"];
  if (needed && !servers)
    servers.Required("must provide at least one DNS nameserver when `dnsPolicy` is None");
  if (servers.Count() > 3) servers.Invalid("must not have more than 3 nameservers");
  if (searches.Count() > 32) searches.Invalid("must not have more than 32 search paths");
  if (TotalSize(searches) + searches.Count() > 2048 + 1)
    searches.Invalid(
        "must not have more than 2048 characters (including spaces) in the search list");
}

void HostnameOverride(const Node& spec) {
  const Node name = spec["hostnameOverride"];
  if (!name) return;
  for (const std::string_view other : {"setHostnameAsFQDN", "hostNetwork"}) {
    if (spec[other].IsTrue()) name.Forbidden(Cat("may not be specified when ", other, " is true"));
  }
  if (name.Text().size() > 64) name.TooLong(64);
  Subdomain(name);
}

void PodAnnotations(const Node& annotations, const Node& spec) {
  if (!annotations) return;
  if (const Node mirror = annotations.Key("kubernetes.io/config.mirror");
      mirror && !spec["nodeName"])
    mirror.Invalid("must set spec.nodeName if mirror pod annotation is set");
  const Node cost = annotations.Key("controller.kubernetes.io/pod-deletion-cost");
  if (!cost) return;
  std::int64_t number = 0;
  go::ParseInt(cost.Text(), number);
  if (!MatchesPattern(cost.Text(), "0|(-[0-9]|[1-9])[0-9]*") || number < INT32_MIN ||
      number > INT32_MAX)
    cost.Invalid("must be a 32bit integer");
}

// Checks the names of the PersistentVolumeClaims that are created for ephemeral volumes. Each claim
// is named after the Pod and the volume.
void EphemeralClaimNames(const Node& pod) {
  absl::flat_hash_set<std::string> claims;
  const Node volumes = pod["spec"]["volumes"];
  for (const Node& volume : volumes.Each()) {
    if (!volume["ephemeral"] || volume["name"].IsEmpty() || !pod["metadata"]["name"]) continue;
    const std::string claim = Cat(pod["metadata"]["name"].Text(), "-", volume["name"].Text());
    for (const std::string& message : schema::ValidateDns1123Subdomain(claim))
      volume["name"].Invalid(Cat("PVC name ", go::GoQuote(claim), ": ", message));
    claims.insert(claim);
  }
  if (claims.empty()) return;
  for (const Node& volume : volumes.Each()) {
    const Node name = volume["persistentVolumeClaim"]["claimName"];
    if (claims.contains(std::string(name.Text())))
      name.Invalid("must not reference a PVC that gets created for an ephemeral volume");
  }
}

void Pod(const Node& pod) {
  const Node spec = pod["spec"];
  PodAnnotations(pod["metadata"]["annotations"], spec);
  ForEachContainer(spec, [](const Node& container) {
    const Node image = container["image"];
    if (image != go::TrimSpace(image.Text()))
      image.Invalid("must not have leading or trailing whitespace");
  });
  if (pod.Old()) return;
  ForbidFields(spec, "ephemeralContainers", "cannot be set on create");
  if (spec["schedulingGates"])
    ForbidFields(spec, "nodeName", "cannot be set until all schedulingGates have been cleared");
}

void PodTemplate(const Node& pod) {
  const Node metadata = pod["metadata"].Unnamed();
  Labels(metadata["labels"]);
  Annotations(metadata["annotations"]);
  PodAnnotations(metadata["annotations"], pod["spec"]);
  ForbidFields(pod["spec"], "ephemeralContainers",
               "ephemeral containers not allowed in pod template");
}

constexpr Rule kPodRows[] = {
    {"Pod", Pod},
    {"PodTemplateSpec", PodTemplate},
    {"PodSpec", "containers", kRequired},
    {"PodSpec", "initContainers", kEach, InitContainer},
    {"PodSpec", "volumes resourceClaims", kIfSet, UniqueNames},
    {"PodSpec", "restartPolicy", kRequired, "Always OnFailure Never"},
    {"PodSpec", "dnsPolicy", kRequired, "ClusterFirstWithHostNet ClusterFirst Default None"},
    {"PodSpec", "serviceAccountName nodeName priorityClassName runtimeClassName", kIfSet,
     Subdomain},
    {"PodSpec", "hostname subdomain", kIfSet, DnsLabel},
    {"PodSpec", "activeDeadlineSeconds", kIfSet, Between<1, INT32_MAX>},
    {"PodSpec",
     [](const Node& spec) {
       if (spec.Root()["kind"] == "Pod") EphemeralClaimNames(spec.Root());
     }},
    {"PodSpec", VolumeReferences},
    {"PodSpec", EnvFileVolumes},
    {"PodSpec", ContainersInPod},
    {"PodSpec", StopSignals},
    {"PodSpec", HostPorts},
    {"PodSpec", "podNetwork", kIfSet, PodNetwork},
    {"PodSpec", PodDns},
    {"PodSpec", HostnameOverride},
    {"PodResourceClaim", "name", kRequired, DnsLabel},
    {"PodResourceClaim", "resourceClaimName resourceClaimTemplateName", kIfSet, Subdomain},
    {"PodResourceClaim", PodClaim},
    {"ResourceClaim", "request", kIfSet, DnsLabel},
    {"PodReadinessGate", "conditionType", kAlways, QualifiedName},
    {"PodDNSConfig", "nameservers", kEach, Ip},
    {"PodDNSConfig", "searches", kEach, SearchDomain},
    {"PodDNSConfigOption", "name", kRequired, Check{}, "must not be empty"},
    {"HostAlias", "ip", kAlways, Ip},
    {"HostAlias", "hostnames", kEach, Subdomain},
};

}  // namespace

constinit const RuleTable kPodRules{"core.v1", kPodRows};

NameSet ContainerNames(const Node& pod_spec) {
  NameSet names;
  ForEachContainer(pod_spec,
                   [&](const Node& container) { names.insert(container["name"].Text()); });
  return names;
}

}  // namespace portcullis::validation
