// The checks that the level restricted adds to baseline (docs/spec/kyverno-classic.md 7.3).

#include <algorithm>
#include <array>
#include <vector>

#include "podsecurity/probe.h"

namespace portcullis::podsecurity {

namespace {

using doc::Value;

// From 1.25 on, Pods for Windows need not set what Windows does not have.
bool IsWindows(Probe& probe) {
  return probe.version() >= 25 && probe.Text(probe.Object(probe.spec(), "os"), "name") == "windows";
}

constexpr std::array<std::string_view, 9> kAllowedVolumes{
    "configMap", "csi",    "downwardAPI",          "emptyDir", "ephemeral", "image",
    "projected", "secret", "persistentVolumeClaim"};
constexpr std::array<std::string_view, 21> kOtherVolumes{
    "hostPath",
    "gcePersistentDisk",
    "awsElasticBlockStore",
    "gitRepo",
    "nfs",
    "iscsi",
    "glusterfs",
    "rbd",
    "flexVolume",
    "cinder",
    "cephfs",
    "flocker",
    "fc",
    "azureFile",
    "vsphereVolume",
    "quobyte",
    "azureDisk",
    "photonPersistentDisk",
    "portworxVolume",
    "scaleIO",
    "storageos",
};

// The first of `types` that the volume is, or empty.
template <std::size_t N>
std::string_view VolumeType(Probe& probe, const Value& volume,
                            const std::array<std::string_view, N>& types) {
  const auto* found = std::find_if(types.begin(), types.end(), [&](std::string_view type) {
    return probe.Object(&volume, type) != nullptr;
  });
  return found == types.end() ? std::string_view() : *found;
}

}  // namespace

void CheckCapabilitiesDropped(Probe& probe) {
  if (IsWindows(probe)) return;
  constexpr std::string_view kDrop = "securityContext.capabilities.drop";
  for (const Holder& holder : probe.containers()) {
    const std::span<const Value> items =
        probe.List(probe.Object(holder.security, "capabilities"), "drop");
    if (std::any_of(items.begin(), items.end(),
                    [&](const Value& item) { return probe.Item(item) == "ALL"; })) {
      continue;
    }
    std::vector<std::string_view> dropped;
    for (const Value& item : items) dropped.push_back(probe.Item(item));
    if (dropped.empty()) {
      probe.Require(holder, kDrop);
    } else {
      probe.Forbid(holder, kDrop, SortedList(dropped, probe.arena()));
    }
  }
  std::string text;
  if (probe.found())
    text = probe.Setters() + " must set securityContext.capabilities.drop=[\"ALL\"]";
  const std::size_t first_added = probe.errors().size();
  for (const Holder& holder : probe.containers()) {
    std::vector<std::string_view> added;
    for (const Value& item : probe.List(probe.Object(holder.security, "capabilities"), "add")) {
      const std::string_view capability = probe.Item(item);
      if (capability != "NET_BIND_SERVICE") added.push_back(capability);
    }
    if (!added.empty()) {
      probe.Forbid(holder, "securityContext.capabilities.add", SortedList(added, probe.arena()));
    }
  }
  if (probe.errors().size() > first_added) {
    if (!text.empty()) text += "; ";
    text += probe.Setters(first_added) + " must not include " + probe.Values(first_added) +
            " in securityContext.capabilities.add";
  }
  if (probe.found()) probe.Say(text);
}

void CheckCgroupOptions(Probe& probe) {
  for (const Holder& holder : probe.containers()) {
    const Value* mode = probe.String(probe.Object(holder.security, "cgroupOptions"), "mountMode");
    if (mode != nullptr && mode->as_string() != "ReadOnly")
      probe.Forbid(holder, "securityContext.cgroupOptions.mountMode", *mode);
  }
  if (!probe.found()) return;
  probe.Say(probe.Setters() + " must not set securityContext.cgroupOptions.mountMode to " +
            probe.Values());
}

void CheckPrivilegeEscalation(Probe& probe) {
  if (IsWindows(probe)) return;
  constexpr std::string_view kMember = "securityContext.allowPrivilegeEscalation";
  for (const Holder& holder : probe.containers()) {
    const Value* allowed = probe.Flag(holder.security, "allowPrivilegeEscalation");
    if (holder.security == nullptr) {
      probe.Require(holder, kMember);
    } else if (allowed == nullptr) {
      probe.Forbid(holder, kMember, Value::String("nil"));
    } else if (allowed->as_bool()) {
      probe.Forbid(holder, kMember, *allowed);
    }
  }
  if (!probe.found()) return;
  probe.Say(probe.Setters() + " must set securityContext.allowPrivilegeEscalation=false");
}

void CheckRunAsNonRoot(Probe& probe) {
  if (HasUserNamespace(probe)) return;
  constexpr std::string_view kMember = "securityContext.runAsNonRoot";
  const bool pod_says = probe.IsTrue(probe.pod().security, "runAsNonRoot");
  for (const Holder& holder : probe.holders()) {
    const Value* flag = probe.Flag(holder.security, "runAsNonRoot");
    if (flag != nullptr && !flag->as_bool()) probe.Forbid(holder, kMember, *flag);
  }
  std::string text;
  if (probe.found()) text = probe.Setters() + " must not set securityContext.runAsNonRoot=false";
  // The API server tells who says nothing only if nobody says no.
  const std::size_t first_silent = probe.errors().size();
  if (!pod_says && (!probe.found() || !probe.is_standard())) {
    for (const Holder& holder : probe.containers()) {
      if (probe.Flag(holder.security, "runAsNonRoot") == nullptr) probe.Require(holder, kMember);
    }
  }
  if (probe.errors().size() > first_silent) {
    if (!text.empty()) text += '\n';
    text += "pod or " + probe.Setters(first_silent) + " must set securityContext.runAsNonRoot=true";
  }
  if (probe.found()) probe.Say(text);
}

void CheckRunAsUser(Probe& probe) {
  if (HasUserNamespace(probe)) return;
  for (const Holder& holder : probe.holders()) {
    const Value* user = probe.Number(holder.security, "runAsUser");
    if (user == nullptr || doc::CompareNumbers(*user, Value::Int(0)) != 0) continue;
    probe.Forbid(holder, "securityContext.runAsUser", Value::Int(0));
  }
  if (probe.found()) probe.Say(probe.Setters() + " must not set runAsUser=0");
}

void CheckSeccompSet(Probe& probe) {
  if (IsWindows(probe)) return;
  constexpr std::string_view kMember = "securityContext.seccompProfile.type";
  const auto profile_of = [&](const Holder& holder) {
    return probe.Object(holder.security, "seccompProfile");
  };
  for (const Holder& holder : probe.holders()) {
    const Value* profile = profile_of(holder);
    if (profile == nullptr) continue;
    const std::string_view type = probe.Text(profile, "type");
    if (!IsSafeSeccompProfile(type)) probe.Forbid(holder, kMember, Value::String(type));
  }
  if (probe.found()) {
    probe.Say(probe.Setters() + " must not set securityContext.seccompProfile.type to " +
              probe.Values());
    return;
  }
  if (profile_of(probe.pod()) != nullptr) return;
  for (const Holder& holder : probe.containers()) {
    if (profile_of(holder) == nullptr) probe.Require(holder, kMember);
  }
  if (!probe.found()) return;
  probe.Say("pod or " + probe.Setters() +
            " must set securityContext.seccompProfile.type to \"RuntimeDefault\" or \"Localhost\"");
}

void CheckVolumeTypes(Probe& probe) {
  const std::span<const Value> volumes = probe.List(probe.spec(), "volumes");
  std::vector<std::string_view> names;
  std::vector<std::string_view> types;
  for (std::size_t i = 0; i < volumes.size(); ++i) {
    if (!VolumeType(probe, volumes[i], kAllowedVolumes).empty()) continue;
    std::string_view type = VolumeType(probe, volumes[i], kOtherVolumes);
    if (type.empty()) type = "unknown";
    std::string member = "volumes[" + std::to_string(i) + "].";
    member += type;
    probe.Forbid(probe.pod(), member);
    names.push_back(probe.Text(&volumes[i], "name"));
    types.push_back(type);
  }
  if (!probe.found()) return;
  std::sort(types.begin(), types.end());
  types.erase(std::unique(types.begin(), types.end()), types.end());
  probe.Say(Counted("volume", names) + (names.size() == 1 ? " uses " : " use ") +
            Counted("restricted volume type", types));
}

}  // namespace portcullis::podsecurity
