#include "podsecurity/controls.h"

namespace portcullis::podsecurity {
namespace {

constexpr std::string_view kWindows = "{{25 variables.isWindows}}";
constexpr std::string_view kUserNamespace = "{{35 variables.hasUserNamespace}}";

// ---- baseline -----------------------------------------------------------------------------------

constexpr ControlRule kAppArmor[] = {
    {Scope::kSettings,
     R"(it.?securityContext.?appArmorProfile.?type.orValue("RuntimeDefault") in ["RuntimeDefault", "Localhost"])",
     "disabling AppArmor is not allowed: remove appArmorProfile, or set its type to RuntimeDefault "
     "or Localhost"},
    {Scope::kPod,
     R"(variables.annotations.all(key,
  !key.startsWith("container.apparmor.security.beta.kubernetes.io/") ||
  variables.annotations[key] in ["", "runtime/default"] ||
  variables.annotations[key].startsWith("localhost/")))",
     "disabling AppArmor is not allowed: remove the annotation, or set it to runtime/default"}};

constexpr ControlRule kCapabilities[] = {
    {Scope::kContainer, R"(it.?securityContext.?capabilities.?add.orValue([]).all(name, name in [
  "AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "MKNOD", "NET_BIND_SERVICE",
  "SETFCAP", "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT"]))",
     "adding non-default capabilities is not allowed: remove them from "
     "securityContext.capabilities.add"}};

constexpr ControlRule kHostNamespaces[] = {
    {Scope::kPod, "!variables.spec.?hostNetwork.orValue(false)",
     "sharing the host network namespace is not allowed: remove hostNetwork, and expose the Pod "
     "through a Service"},
    {Scope::kPod, "!variables.spec.?hostPID.orValue(false)",
     "sharing the host PID namespace is not allowed: remove hostPID"},
    {Scope::kPod, "!variables.spec.?hostIPC.orValue(false)",
     "sharing the host IPC namespace is not allowed: remove hostIPC"},
    {Scope::kContainer, "!it.?hostCgroupNamespace.orValue(false)",
     "sharing the host cgroup namespace is not allowed: remove hostCgroupNamespace"}};

constexpr ControlRule kHostPaths[] = {{Scope::kVolume, "!has(it.hostPath)",
                                       "hostPath volumes are not allowed: use a "
                                       "persistentVolumeClaim, configMap or emptyDir instead"}};

constexpr ControlRule kHostPorts[] = {
    {Scope::kContainer, "it.?ports.orValue([]).all(port, port.?hostPort.orValue(0) == 0)",
     "host ports are not allowed: remove hostPort, and expose the Pod through a Service"}};

constexpr ControlRule kHostProbes[] = {
    {Scope::kContainer,
     R"((!has(it.livenessProbe) || (it.livenessProbe.?httpGet.?host.orValue("") == "" &&
  it.livenessProbe.?tcpSocket.?host.orValue("") == "")) &&
(!has(it.readinessProbe) || (it.readinessProbe.?httpGet.?host.orValue("") == "" &&
  it.readinessProbe.?tcpSocket.?host.orValue("") == "")) &&
(!has(it.startupProbe) || (it.startupProbe.?httpGet.?host.orValue("") == "" &&
  it.startupProbe.?tcpSocket.?host.orValue("") == "")) &&
(!has(it.lifecycle) || ["postStart", "preStop"].all(hook,
  it.lifecycle[?hook].?httpGet.?host.orValue("") == "" &&
  it.lifecycle[?hook].?tcpSocket.?host.orValue("") == "")))",
     "probes and lifecycle hooks must not target another host: remove host"}};

constexpr ControlRule kHostProcess[] = {
    {Scope::kSettings, "!it.?securityContext.?windowsOptions.?hostProcess.orValue(false)",
     "Windows HostProcess containers are not allowed: remove windowsOptions.hostProcess"}};

constexpr ControlRule kPrivileged[] = {
    {Scope::kContainer, "!it.?securityContext.?privileged.orValue(false)",
     "privileged containers are not allowed: remove securityContext.privileged"}};

constexpr std::string_view kDefaultProcMount =
    R"(it.?securityContext.?procMount.orValue("Default") == "Default")";
constexpr std::string_view kProcMountMessage =
    "unmasking /proc is not allowed: remove securityContext.procMount";

constexpr ControlRule kProcMount[] = {
    {Scope::kContainer, kDefaultProcMount, kProcMountMessage, kUserNamespace}};

constexpr ControlRule kSeLinux[] = {
    {Scope::kSettings, R"(!it.?securityContext.?seLinuxOptions.hasValue() || (
  it.securityContext.seLinuxOptions.?type.orValue("") in [
    "", "container_t", "container_init_t", "container_kvm_t"{{31 , "container_engine_t"}}] &&
  it.securityContext.seLinuxOptions.?user.orValue("") == "" &&
  it.securityContext.seLinuxOptions.?role.orValue("") == ""))",
     "custom SELinux options are not allowed: remove user and role from seLinuxOptions, and omit "
     "type or set it to container_t"}};

constexpr std::string_view kSafeSeccomp =
    R"(it.?securityContext.?seccompProfile.?type.orValue("RuntimeDefault") in ["RuntimeDefault", "Localhost"])";
constexpr std::string_view kSafeSeccompMessage =
    "disabling seccomp is not allowed: set seccompProfile.type to RuntimeDefault or Localhost";
constexpr int kFirstWithSeccompField = 19;

constexpr ControlRule kSeccomp[] = {
    {.about = Scope::kSettings,
     .expression = kSafeSeccomp,
     .message = kSafeSeccompMessage,
     .since = kFirstWithSeccompField},
    {.about = Scope::kPod,
     .expression = R"(variables.annotations.all(key,
  (key != "seccomp.security.alpha.kubernetes.io/pod" && !variables.containers.exists(c,
    key == "container.seccomp.security.alpha.kubernetes.io/" + c.name)) ||
  variables.annotations[key] in ["runtime/default", "docker/default"] ||
  variables.annotations[key].startsWith("localhost/")))",
     .message = "disabling seccomp is not allowed: set the annotation to runtime/default",
     .until = kFirstWithSeccompField - 1}};

constexpr ControlRule kSysctls[] = {
    {Scope::kPod,
     R"(variables.spec.?securityContext.?sysctls.orValue([]).all(sysctl, sysctl.name in [
  "kernel.shm_rmid_forced", "net.ipv4.ip_local_port_range", "net.ipv4.ip_unprivileged_port_start",
  "net.ipv4.ping_group_range", "net.ipv4.tcp_syncookies"{{27 ,
  "net.ipv4.ip_local_reserved_ports"}}{{29 ,
  "net.ipv4.tcp_fin_timeout", "net.ipv4.tcp_keepalive_intvl", "net.ipv4.tcp_keepalive_probes",
  "net.ipv4.tcp_keepalive_time"}}{{32 ,
  "net.ipv4.tcp_rmem", "net.ipv4.tcp_wmem"}}{{37 ,
  "net.ipv4.tcp_notsent_lowat", "net.ipv4.tcp_slow_start_after_idle"}}]))",
     "unsafe sysctls are not allowed: remove the sysctl, or set it on the node"}};

// ---- restricted ---------------------------------------------------------------------------------

constexpr ControlRule kDropCapabilities[] = {
    {Scope::kContainer, R"("ALL" in it.?securityContext.?capabilities.?drop.orValue([]))",
     "containers must drop all capabilities: set securityContext.capabilities.drop to [ALL]",
     kWindows},
    {Scope::kContainer,
     R"(it.?securityContext.?capabilities.?add.orValue([]).all(name, name == "NET_BIND_SERVICE"))",
     "only the NET_BIND_SERVICE capability may be added: remove the others from "
     "securityContext.capabilities.add",
     kWindows}};

constexpr ControlRule kCgroups[] = {
    {Scope::kContainer,
     R"(it.?securityContext.?cgroupOptions.?mountMode.orValue("ReadOnly") == "ReadOnly")",
     "writable cgroups are not allowed: remove securityContext.cgroupOptions, or set its mountMode "
     "to ReadOnly"}};

constexpr ControlRule kPrivilegeEscalation[] = {
    {Scope::kContainer, "!it.?securityContext.?allowPrivilegeEscalation.orValue(true)",
     "privilege escalation is not allowed: set securityContext.allowPrivilegeEscalation to false",
     kWindows}};

constexpr ControlRule kProcMountAlways[] = {
    {Scope::kContainer, kDefaultProcMount, kProcMountMessage}};

constexpr ControlRule kNonRoot[] = {
    {Scope::kSettings, "it.?securityContext.?runAsNonRoot.orValue(true)",
     "containers must not run as root: set securityContext.runAsNonRoot to true", kUserNamespace},
    {Scope::kContainer,
     R"(variables.spec.?securityContext.?runAsNonRoot.hasValue() ||
  it.?securityContext.?runAsNonRoot.hasValue())",
     "containers must not run as root: set securityContext.runAsNonRoot to true, for the Pod or "
     "for "
     "each container",
     kUserNamespace}};

constexpr ControlRule kRunAsUser[] = {
    {Scope::kSettings, "it.?securityContext.?runAsUser.orValue(1) != 0",
     "containers must not run as root: remove runAsUser, or set it to a non-zero UID",
     kUserNamespace}};

constexpr ControlRule kSeccompSet[] = {
    {Scope::kSettings, kSafeSeccomp, kSafeSeccompMessage, kWindows},
    {Scope::kContainer,
     R"(variables.spec.?securityContext.?seccompProfile.hasValue() ||
  it.?securityContext.?seccompProfile.hasValue())",
     "a seccomp profile is required: set securityContext.seccompProfile to {type: RuntimeDefault}, "
     "for the Pod or for each container",
     kWindows}};

constexpr ControlRule kVolumeTypes[] = {
    {Scope::kVolume, R"(["configMap", "csi", "downwardAPI", "emptyDir", "ephemeral", "image",
  "persistentVolumeClaim", "projected", "secret"].exists(type, type in it))",
     "this volume type is not allowed: use a persistentVolumeClaim, configMap, secret or "
     "emptyDir"}};

constexpr Control kControls[] = {
    {"appArmorProfile", "app-armor", "medium", "AppArmor profiles",
     "AppArmor restricts what a container can do on its node. A Pod may choose a profile, but must "
     "not run unconfined.",
     kAppArmor},
    {"capabilities_baseline", "capabilities", "high", "Added capabilities",
     "Linux capabilities beyond the default set let a container change the node's network, clock "
     "or processes.",
     kCapabilities},
    {"hostNamespaces", "host-namespaces", "high", "Host namespaces",
     "A Pod that shares host namespaces can observe and interfere with the node and other Pods.",
     kHostNamespaces},
    {"hostPathVolumes", "host-paths", "high", "HostPath volumes",
     "Access to the host file system can be used to take over the node and every Pod on it.",
     kHostPaths},
    {"hostPorts", "host-ports", "medium", "Host ports",
     "A host port exposes the Pod to anyone who can reach the node, and only one Pod per node can "
     "use it.",
     kHostPorts},
    {"hostProbesAndHostLifecycle", "host-probes", "medium", "Host probes and lifecycle hooks",
     "The kubelet runs probes and lifecycle hooks. Setting host lets a Pod send requests to "
     "addresses that it could not reach itself.",
     kHostProbes},
    {"privileged", "privileged", "critical", "Privileged containers",
     "A privileged container has almost no isolation: it can access all host devices and become "
     "root on the node.",
     kPrivileged},
    {"procMount", "proc-mount", "medium", "Masked /proc",
     "Parts of /proc are masked in containers because they expose and control the host.",
     kProcMount},
    {"seLinuxOptions", "selinux", "medium", "SELinux options",
     "SELinux isolates containers by type. Custom users, roles and types can allow a container "
     "escape.",
     kSeLinux},
    {"seccompProfile_baseline", "seccomp", "medium", "Seccomp profiles",
     "Seccomp blocks rarely needed system calls that exploits often use. A Pod may choose a "
     "profile, but must not run unconfined.",
     kSeccomp},
    {"sysctls", "sysctls", "medium", "Sysctls",
     "Most sysctls affect the whole node. Only those isolated to the Pod are safe.", kSysctls},
    {"windowsHostProcess", "host-process", "critical", "Windows HostProcess containers",
     "A HostProcess container runs on its Windows node without isolation.", kHostProcess},
    {"allowPrivilegeEscalation", "privilege-escalation", "medium", "Privilege escalation",
     "Unless this is disabled, a process can gain more privileges than its parent, for example "
     "through a setuid binary.",
     kPrivilegeEscalation},
    {"capabilities_restricted", "drop-capabilities", "medium", "Dropped capabilities",
     "Few programs need Linux capabilities. Dropping them limits what an attacker can do in a "
     "compromised container.",
     kDropCapabilities},
    {"cgroupOptions", "cgroups", "medium", "Read-only cgroups",
     "A container that can write to its cgroups can create more of them, which uses up resources "
     "of the node.",
     kCgroups},
    {"procMount_restricted", "proc-mount-always", "medium", "Masked /proc",
     "Parts of /proc are masked in containers because they expose and control the host.",
     kProcMountAlways},
    {"restrictedVolumes", "volume-types", "medium", "Volume types",
     "Other volume types access host or network storage directly, bypassing PersistentVolume "
     "controls.",
     kVolumeTypes},
    {"runAsNonRoot", "run-as-non-root", "medium", "Running as non-root",
     "A root process that escapes its container is root on the node. Set a non-root user in the "
     "image or with runAsUser.",
     kNonRoot},
    {"runAsUser", "run-as-user", "medium", "Running as a non-root user",
     "UID 0 is root, whatever the user name.", kRunAsUser},
    {"seccompProfile_restricted", "seccomp-set", "medium", "Required seccomp profiles",
     "Seccomp blocks rarely needed system calls that exploits often use. On most nodes it is off "
     "unless the Pod sets a profile.",
     kSeccompSet},
};

}  // namespace

std::span<const Control> Controls() { return kControls; }

}  // namespace portcullis::podsecurity
