// The checks of the level baseline (docs/spec/kyverno-classic.md 7.3).

#include <algorithm>
#include <array>
#include <vector>

#include "podsecurity/probe.h"

namespace portcullis::podsecurity {

namespace {

using doc::Value;

struct Annotation {
  std::string_view key;
  std::string_view value;
};

// Annotations of the Pod that begin with `prefix`, in the order of their keys.
base::ArenaVector<Annotation> AnnotationsWith(Probe& probe, std::string_view prefix) {
  base::ArenaVector<Annotation> found{base::ArenaAllocator<Annotation>(probe.arena())};
  if (probe.annotations() == nullptr) return found;
  for (const doc::MapEntry& entry : probe.annotations()->as_map()) {
    const std::string_view key = entry.key.as_string();
    if (key.starts_with(prefix)) found.push_back({key, probe.Item(entry.value)});
  }
  std::sort(found.begin(), found.end(),
            [](const Annotation& a, const Annotation& b) { return a.key < b.key; });
  return found;
}

std::string Setting(std::string_view key, std::string_view value) {
  std::string text(key);
  text += "=\"";
  text += value;
  text += '"';
  return text;
}

// Before 1.19 seccomp profiles were annotations, one for the Pod and one for each container.
void CheckSeccompAnnotations(Probe& probe) {
  constexpr std::string_view kPod = "seccomp.security.alpha.kubernetes.io/pod";
  constexpr std::string_view kContainer = "container.seccomp.security.alpha.kubernetes.io/";
  const auto is_safe = [](std::string_view profile) {
    return profile == "runtime/default" || profile == "docker/default" ||
           profile.starts_with("localhost/");
  };
  const auto is_container = [&](std::string_view name) {
    return std::any_of(probe.containers().begin(), probe.containers().end(),
                       [&](const Holder& holder) { return holder.name == name; });
  };
  std::string texts;
  std::size_t count = 0;
  for (const std::string_view prefix : {kContainer, kPod}) {
    for (const auto& [key, profile] : AnnotationsWith(probe, prefix)) {
      const std::string_view rest = key.substr(prefix.size());
      const bool meant = prefix == kPod ? rest.empty() : is_container(rest);
      if (!meant || is_safe(profile)) continue;
      probe.ForbidAnnotation(key, profile);
      if (count++ > 0) texts += ", ";
      texts += Setting(key, profile);
    }
  }
  if (count > 0)
    probe.Say((count == 1 ? "forbidden annotation " : "forbidden annotations ") + texts);
}

// The hosts that the probes and hooks of a container name, with their places.
void ForbidHosts(Probe& probe, const Holder& holder, const Value* parent,
                 std::initializer_list<std::string_view> handlers, std::string_view place) {
  for (const std::string_view name : handlers) {
    const Value* handler = probe.Object(parent, name);
    for (const std::string_view action : {"httpGet", "tcpSocket"}) {
      const std::string_view host = probe.Text(probe.Object(handler, action), "host");
      if (host.empty()) continue;
      std::string member(place);
      member += name;
      member += '.';
      member += action;
      member += ".host";
      probe.Forbid(holder, member, Value::String(host));
    }
  }
}

}  // namespace

bool IsSafeSeccompProfile(std::string_view type) {
  return type == "RuntimeDefault" || type == "Localhost";
}

bool HasUserNamespace(Probe& probe) {
  if (probe.version() < 35) return false;
  const Value* host_users = probe.Flag(probe.spec(), "hostUsers");
  return host_users != nullptr && !host_users->as_bool();
}

void CheckAppArmor(Probe& probe) {
  for (const Holder& holder : probe.holders()) {
    const Value* profile = probe.Object(holder.security, "appArmorProfile");
    if (profile == nullptr) continue;
    const std::string_view type = probe.Text(profile, "type");
    if (type == "RuntimeDefault" || type == "Localhost") continue;
    probe.Forbid(holder, "securityContext.appArmorProfile.type", Value::String(type));
  }
  std::string setters = probe.Setters();
  std::string values = probe.Values();
  std::size_t annotations = 0;
  for (const auto& [key, profile] :
       AnnotationsWith(probe, "container.apparmor.security.beta.kubernetes.io/")) {
    if (profile.empty() || profile == "runtime/default" || profile.starts_with("localhost/")) {
      continue;
    }
    probe.ForbidAnnotation(key, profile);
    ++annotations;
    values += (values.empty() ? "\"" : ", \"") + Setting(key, profile) + '"';
  }
  if (!probe.found()) return;
  if (annotations > 0) {
    setters += (setters.empty() ? "annotation" : " and annotation");
    if (annotations > 1) setters += 's';
  }
  probe.Say(setters + " must not set AppArmor profile type to " + values);
  const bool several = values.find("\", \"") != std::string::npos;
  probe.GiveReason(several ? "forbidden AppArmor profiles" : "forbidden AppArmor profile");
}

void CheckCapabilities(Probe& probe) {
  constexpr std::array<std::string_view, 13> kDefault{
      "AUDIT_WRITE",      "CHOWN",   "DAC_OVERRIDE", "FOWNER",  "FSETID", "KILL",      "MKNOD",
      "NET_BIND_SERVICE", "SETFCAP", "SETGID",       "SETPCAP", "SETUID", "SYS_CHROOT"};
  for (const Holder& holder : probe.containers()) {
    std::vector<std::string_view> added;
    for (const Value& item : probe.List(probe.Object(holder.security, "capabilities"), "add")) {
      const std::string_view capability = probe.Item(item);
      if (!std::ranges::contains(kDefault, capability)) added.push_back(capability);
    }
    if (!added.empty()) {
      probe.Forbid(holder, "securityContext.capabilities.add", SortedList(added, probe.arena()));
    }
  }
  if (!probe.found()) return;
  probe.Say(probe.Setters() + " must not include " + probe.Values() +
            " in securityContext.capabilities.add");
}

void CheckHostNamespaces(Probe& probe) {
  std::string set;
  for (const std::string_view name : {"hostNetwork", "hostPID", "hostIPC"}) {
    if (!probe.IsTrue(probe.spec(), name)) continue;
    probe.Forbid(probe.pod(), name, Value::Bool(true));
    if (!set.empty()) set += ", ";
    set += name;
    set += "=true";
  }
  const std::size_t first_container = probe.errors().size();
  for (const Holder& holder : probe.containers()) {
    if (probe.IsTrue(holder.object, "hostCgroupNamespace"))
      probe.Forbid(holder, "hostCgroupNamespace", Value::Bool(true));
  }
  if (probe.errors().size() > first_container) {
    if (!set.empty()) set += ", ";
    set += probe.Setters(first_container) + " must not set hostCgroupNamespace=true";
  }
  if (probe.found()) probe.Say(set);
}

void CheckHostPaths(Probe& probe) {
  const std::span<const Value> volumes = probe.List(probe.spec(), "volumes");
  std::vector<std::string_view> names;
  for (std::size_t i = 0; i < volumes.size(); ++i) {
    const Value* host_path = probe.Object(&volumes[i], "hostPath");
    if (host_path == nullptr) continue;
    probe.Forbid(probe.pod(), "volumes[" + std::to_string(i) + "].hostPath",
                 Value::String(probe.Text(host_path, "path")));
    names.push_back(probe.Text(&volumes[i], "name"));
  }
  if (probe.found()) probe.Say(Counted("volume", names));
}

void CheckHostPorts(Probe& probe) {
  std::vector<std::string> used;
  for (const Holder& holder : probe.containers()) {
    const std::span<const Value> ports = probe.List(holder.object, "ports");
    for (std::size_t i = 0; i < ports.size(); ++i) {
      const Value* port = probe.Number(&ports[i], "hostPort");
      if (port == nullptr || doc::CompareNumbers(*port, Value::Int(0)) == 0) continue;
      probe.Forbid(holder, "ports[" + std::to_string(i) + "].hostPort", *port);
      used.push_back(ValueText(*port));
    }
  }
  if (!probe.found()) return;
  std::sort(used.begin(), used.end());
  used.erase(std::unique(used.begin(), used.end()), used.end());
  const bool several = ContainersOf(probe.errors(), probe.arena()).size() > 1;
  std::string text = probe.Setters() + (several ? " use hostPort" : " uses hostPort");
  if (used.size() > 1) text += 's';
  for (std::size_t i = 0; i < used.size(); ++i) text += (i == 0 ? " " : ", ") + used[i];
  probe.Say(text);
}

void CheckHostProbes(Probe& probe) {
  for (const Holder& holder : probe.containers()) {
    ForbidHosts(probe, holder, holder.object, {"livenessProbe", "readinessProbe", "startupProbe"},
                "");
    ForbidHosts(probe, holder, probe.Object(holder.object, "lifecycle"), {"postStart", "preStop"},
                "lifecycle.");
  }
  if (!probe.found()) return;
  const bool several = ContainersOf(probe.errors(), probe.arena()).size() > 1;
  const std::string hosts = probe.Values();
  probe.Say(probe.Setters() + (several ? " use" : " uses") + " probe or lifecycle host" +
            (hosts.find("\", \"") == std::string::npos ? " " : "s ") + hosts);
  // Kyverno knows no field of this check, so that no exclusion can name it.
  if (!probe.is_standard()) probe.HideErrors();
}

void CheckHostProcess(Probe& probe) {
  for (const Holder& holder : probe.holders()) {
    if (probe.IsTrue(probe.Object(holder.security, "windowsOptions"), "hostProcess")) {
      probe.Forbid(holder, "securityContext.windowsOptions.hostProcess", Value::Bool(true));
    }
  }
  if (!probe.found()) return;
  probe.Say(probe.Setters() + " must not set securityContext.windowsOptions.hostProcess=true");
}

void CheckPrivileged(Probe& probe) {
  for (const Holder& holder : probe.containers()) {
    if (probe.IsTrue(holder.security, "privileged")) {
      probe.Forbid(holder, "securityContext.privileged", Value::Bool(true));
    }
  }
  if (probe.found()) probe.Say(probe.Setters() + " must not set securityContext.privileged=true");
}

void CheckProcMountAlways(Probe& probe) {
  for (const Holder& holder : probe.containers()) {
    const Value* type = probe.String(holder.security, "procMount");
    if (type == nullptr || type->as_string() == "Default") continue;
    probe.Forbid(holder, "securityContext.procMount", *type);
  }
  if (!probe.found()) return;
  probe.Say(probe.Setters() + " must not set securityContext.procMount to " + probe.Values());
}

void CheckProcMount(Probe& probe) {
  if (!HasUserNamespace(probe)) CheckProcMountAlways(probe);
}

void CheckSeLinux(Probe& probe) {
  constexpr std::array<std::string_view, 4> kTypes{"", "container_t", "container_init_t",
                                                   "container_kvm_t"};
  std::vector<std::string_view> types;
  bool user = false;
  bool role = false;
  for (const Holder& holder : probe.holders()) {
    const Value* options = probe.Object(holder.security, "seLinuxOptions");
    if (options == nullptr) continue;
    const std::string_view type = probe.Text(options, "type");
    const bool is_engine = type == "container_engine_t" && probe.version() >= 31;
    if (!std::ranges::contains(kTypes, type) && !is_engine) {
      types.push_back(type);
      probe.Forbid(holder, "securityContext.seLinuxOptions.type", Value::String(type));
    }
    const auto forbid = [&](std::string_view name, std::string_view member, bool& set) {
      const std::string_view text = probe.Text(options, name);
      if (text.empty()) return;
      set = true;
      probe.Forbid(holder, member, Value::String(text));
    };
    forbid("user", "securityContext.seLinuxOptions.user", user);
    forbid("role", "securityContext.seLinuxOptions.role", role);
  }
  if (!probe.found()) return;
  std::sort(types.begin(), types.end());
  types.erase(std::unique(types.begin(), types.end()), types.end());
  std::string data = types.empty() ? "" : Counted("type", types);
  if (user) data += data.empty() ? "user may not be set" : "; user may not be set";
  if (role) data += data.empty() ? "role may not be set" : "; role may not be set";
  probe.Say(probe.Setters() + " set forbidden securityContext.seLinuxOptions: " + data);
}

void CheckSeccomp(Probe& probe) {
  if (probe.version() < 19) return CheckSeccompAnnotations(probe);
  for (const Holder& holder : probe.holders()) {
    const Value* profile = probe.Object(holder.security, "seccompProfile");
    if (profile == nullptr) continue;
    const std::string_view type = probe.Text(profile, "type");
    if (IsSafeSeccompProfile(type)) continue;
    probe.Forbid(holder, "securityContext.seccompProfile.type", Value::String(type));
  }
  if (!probe.found()) return;
  probe.Say(probe.Setters() + " must not set securityContext.seccompProfile.type to " +
            probe.Values());
}

void CheckSysctls(Probe& probe) {
  struct Safe {
    std::string_view name;
    int since;
  };
  constexpr Safe kSafe[] = {{"kernel.shm_rmid_forced", 0},
                            {"net.ipv4.ip_local_port_range", 0},
                            {"net.ipv4.ip_unprivileged_port_start", 0},
                            {"net.ipv4.ping_group_range", 0},
                            {"net.ipv4.tcp_syncookies", 0},
                            {"net.ipv4.ip_local_reserved_ports", 27},
                            {"net.ipv4.tcp_fin_timeout", 29},
                            {"net.ipv4.tcp_keepalive_intvl", 29},
                            {"net.ipv4.tcp_keepalive_probes", 29},
                            {"net.ipv4.tcp_keepalive_time", 29},
                            {"net.ipv4.tcp_rmem", 32},
                            {"net.ipv4.tcp_wmem", 32},
                            {"net.ipv4.tcp_notsent_lowat", 37},
                            {"net.ipv4.tcp_slow_start_after_idle", 37}};
  const std::span<const Value> sysctls = probe.List(probe.pod().security, "sysctls");
  std::string names;
  for (std::size_t i = 0; i < sysctls.size(); ++i) {
    const std::string_view name = probe.Text(&sysctls[i], "name");
    if (std::any_of(std::begin(kSafe), std::end(kSafe), [&](const Safe& safe) {
          return safe.name == name && safe.since <= probe.version();
        })) {
      continue;
    }
    probe.Forbid(probe.pod(), "securityContext.sysctls[" + std::to_string(i) + "].name",
                 Value::String(name));
    if (!names.empty()) names += ", ";
    names += name;
  }
  if (probe.found()) probe.Say(names);
}

}  // namespace portcullis::podsecurity
