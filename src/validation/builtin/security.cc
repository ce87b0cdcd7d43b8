// The API server's validation rules for security contexts, host namespaces, operating systems, and
// the seccomp and AppArmor annotations. Most functions are named after what they check, and the
// rule table below (see rules.h) applies them to fields.

#include <algorithm>

#include "base/strings.h"
#include "go/text.h"
#include "validation/builtin/rules.h"

namespace portcullis::validation {
namespace {

constexpr std::string_view kSeccompOfPod = "seccomp.security.alpha.kubernetes.io/pod";
constexpr std::string_view kSeccompOfContainer = "container.seccomp.security.alpha.kubernetes.io/";
constexpr std::string_view kLocalProfile = "localhost/";

void Escalation(const Node& context) {
  if (!context["allowPrivilegeEscalation"].IsFalse()) return;
  constexpr std::string_view kConflict = "cannot set `allowPrivilegeEscalation` to false and ";
  if (context["privileged"].IsTrue()) context.Invalid(Cat(kConflict, "`privileged` to true"));
  if (context["capabilities"]["add"].Contains("CAP_SYS_ADMIN"))
    context.Invalid(Cat(kConflict, "`capabilities.Add` CAP_SYS_ADMIN"));
}

// Checks `procMount`. An API server without the feature gate ProcMountType resets the field, so it
// accepts any value.
void ProcMount(const Node& mount) {
  constexpr std::string_view kTypes = "Default Unmasked";
  if (!schema::TargetLacks("ProcMountType") && !IsOneOf(mount.Text(), kTypes))
    mount.NotSupported(kTypes);
}

void LocalhostProfile(const Node& profile) {
  const bool seccomp = profile.name() == "seccompProfile";
  const std::string_view when =
      seccomp ? " when seccomp type is Localhost" : " when AppArmor type is Localhost";
  const Node name = profile["localhostProfile"];
  if (profile["type"] != "Localhost") {
    if (name) name.Invalid(Cat("can only be set", when));
    return;
  }
  if (!name || (!seccomp && name.IsEmpty())) return name.Required(Cat("must be set", when));
  if (seccomp) return RelativePath(name);
  if (name != go::TrimSpace(name.Text())) name.Invalid("must not be padded with whitespace");
  if (name.Text().size() > 4095) name.TooLong(4095);
}

// Checks `seccompProfile.oci`. The API server does not drop this field while its feature gate is
// off, and does not support the type that it needs.
void OciProfile(const Node& profile) {
  if (profile["oci"] && profile["type"] != "OCI")
    profile["oci"].With("").Invalid(R"(may only be specified when `type` is "OCI")");
}

void SysctlName(const Node& name) {
  constexpr std::string_view kPattern =
      R"(^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?$)";
  if (name.Text().size() > 253 || !MatchesPattern(name.Text(), kPattern))
    name.Invalid(Cat("must have at most 253 characters and match regex ", kPattern));
}

void CredentialSpec(const Node& spec) {
  if (spec.IsEmpty()) spec.Invalid("gmsaCredentialSpec cannot be an empty string");
  if (spec.Text().size() > 65'536) spec.Invalid("gmsaCredentialSpec size must be under 64 KiB");
}

void WindowsUser(const Node& name) {
  const auto fail = [&](std::string_view detail) { name.Invalid(Cat("runAsUserName", detail)); };
  const std::vector<std::string_view> parts = base::Split(name.Text(), '\\');
  if (name.IsEmpty()) return fail(" cannot be an empty string");
  if (!MatchesPattern(name.Text(), "[^[:cntrl:]]*"))
    return fail(" cannot contain control characters");
  if (parts.size() > 2) return fail(" cannot contain more than one backslash");
  if (parts.size() == 2) {
    const auto is_label = [](std::string_view label) {
      return MatchesPattern(label, "[[:alnum:]]([-[:alnum:]]{0,61}[[:alnum:]])?");
    };
    const bool netbios =
        !parts[0].starts_with('.') && MatchesPattern(parts[0], R"([^/:*?"<>|]{1,15})");
    if (parts[0].size() >= 256) fail("'s Domain length must be under 256 characters");
    if (!netbios && !std::ranges::all_of(base::Split(parts[0], '.'), is_label))
      fail("'s Domain doesn't match the NetBios nor the DNS format");
  }
  constexpr std::string_view kReserved = R"("/\:;|=,+*?<>@[])";
  const std::string_view user = parts.back();
  if (user.empty()) return fail("'s User cannot be empty");
  if (user.size() > 104) fail("'s User length must not be longer than 104 characters");
  if (user.find_first_not_of(". ") == std::string_view::npos)
    fail("'s User cannot contain only periods or spaces");
  if (user.find_first_of(kReserved) != std::string_view::npos)
    fail(Cat("'s User cannot contain the following characters: ", kReserved));
}

void HostNamespaces(const Node& spec) {
  if (spec["hostPID"].IsTrue() && spec["shareProcessNamespace"].IsTrue())
    spec["shareProcessNamespace"].Invalid(
        "ShareProcessNamespace and HostPID cannot both be enabled");
  for (const Node& sysctl : spec["securityContext"]["sysctls"].Each()) {
    for (const auto& [host, pattern] :
         {std::pair{"hostNetwork", "net[./].*"},
          {"hostIPC",
           "kernel[./](sem|shm(all|max|mni|_rmid_forced)?|msg(max|mnb|mni)?)|fs[./]mqueue[./"
           "].*"}}) {
      if (spec[host].IsTrue() && MatchesPattern(sysctl["name"].Text(), pattern))
        sysctl["name"].Invalid(Cat("may not be specified when '", host, "' is true"));
    }
  }
}

void UserNamespace(const Node& spec) {
  constexpr std::string_view kDetail = "when `hostUsers` is false";
  const bool isolated = spec["hostUsers"].IsFalse();
  ForEachContainer(spec, [&](const Node& container) {
    if (isolated && schema::TargetKubernetes() >= 34)
      ForbidFields(container, "volumeDevices", kDetail);
    if (isolated || schema::TargetLacks("ProcMountType")) return;
    const Node mount = container["securityContext"]["procMount"];
    if (mount == "Unmasked") mount.Invalid("`hostUsers` must be false to use `Unmasked`");
  });
  if (!isolated) return;
  for (const auto& [field, shown] :
       {std::pair{"hostNetwork", "hostNetwork"}, {"hostPID", "HostPID"}, {"hostIPC", "HostIPC"}}) {
    if (spec[field].IsTrue()) spec[field].Unnamed()[shown].Forbidden(kDetail);
  }
}

void HostProcesses(const Node& spec) {
  const auto setting = [](const Node& owner) {
    return owner["securityContext"]["windowsOptions"]["hostProcess"];
  };
  const Node shared = setting(spec);
  bool any = false;
  bool all = true;
  ForEachContainer(spec, [&](const Node& container) {
    const Node own = setting(container);
    if (own && shared && own.IsTrue() != shared.IsTrue())
      own.Invalid("pod hostProcess value must be identical if both are specified, was " +
                  shared.Shown());
    const bool on_host = (own ? own : shared).IsTrue();
    any = any || on_host;
    all = all && on_host;
  });
  if (!any) return;
  if (!all)
    spec.With("").Invalid(
        "If pod contains any hostProcess containers then all containers must be HostProcess "
        "containers");
  if (!spec["hostNetwork"].IsTrue())
    spec["hostNetwork"]
        .With(doc::Value::Bool(false))
        .Invalid("hostNetwork must be true if pod contains any hostProcess containers");
}

void OperatingSystem(const Node& spec) {
  if (!spec["os"]) return;
  const Node name = spec["os"]["name"];
  if (name.IsEmpty()) return name.Required();
  if (name != "linux" && name != "windows") return name.Unnamed().NotSupported("linux windows");
  constexpr std::string_view kNotOnWindows = "cannot be set for a windows pod";
  const auto check = [&](const Node& owner) {
    if (name == "linux")
      return ForbidFields(owner["securityContext"], "windowsOptions",
                          "windows options cannot be set for a linux pod");
    ForbidFields(
        owner["securityContext"],
        "appArmorProfile seLinuxOptions seccompProfile fsGroup fsGroupChangePolicy sysctls "
        "runAsUser runAsGroup supplementalGroups supplementalGroupsPolicy seLinuxChangePolicy "
        "capabilities readOnlyRootFilesystem privileged allowPrivilegeEscalation procMount",
        kNotOnWindows);
  };
  check(spec);
  ForEachContainer(spec, check);
  if (name == "linux") return;
  ForbidFields(spec, "hostUsers hostPID hostIPC shareProcessNamespace", kNotOnWindows);
  ForbidFields(spec, "resources", "may not be set for a windows pod");
}

// Checks that a seccomp or AppArmor profile field agrees with the older annotation for the same
// setting. `module` names which of the two it is, for the message.
void ProfileAgrees(const Node& profile, const Node& annotation, std::string_view module) {
  const Node type = profile["type"];
  if (!annotation || !IsOneOf(type.Text(), "Localhost RuntimeDefault Unconfined")) return;
  const std::string_view text = annotation.Text();
  const bool same = (type == "Localhost" && text.starts_with(kLocalProfile)) ||
                    (type == "Unconfined" && text == "unconfined") ||
                    (type == "RuntimeDefault" && IsOneOf(text, "runtime/default docker/default"));
  if (!same) return type.Forbidden(Cat(module, " type in annotation and field must match"));
  const Node name = profile["localhostProfile"];
  if (type == "Localhost" && name != text.substr(kLocalProfile.size()))
    name.Forbidden(Cat(module, " profile in annotation and field must match"));
}

void SeccompAnnotation(const Node& annotation) {
  const std::string_view text = annotation.Text();
  if (text.starts_with(kLocalProfile))
    return RelativePath(annotation.With(text.substr(kLocalProfile.size())));
  if (!IsOneOf(text, "runtime/default docker/default unconfined"))
    annotation.Invalid("must be a valid seccomp profile");
}

void AppArmorAnnotation(const Node& annotation, const NameSet& containers) {
  const std::string_view name = annotation.name().substr(kAppArmorAnnotation.size());
  const std::string_view text = annotation.Text();
  if (!containers.contains(name)) annotation.With(name).Invalid("container not found");
  if (!text.empty() && !text.starts_with(kLocalProfile) &&
      !IsOneOf(text, "runtime/default unconfined"))
    annotation.Invalid("invalid AppArmor profile name: " + annotation.Shown());
}

void ProfileAnnotations(const Node& pod) {
  const Node annotations =
      (pod["kind"] ? pod["metadata"] : pod["metadata"].Unnamed())["annotations"];
  const Node spec = pod["spec"];
  NameSet containers;
  for (const Node& annotation : annotations.Each()) {
    const std::string_view key = annotation.name();
    const bool seccomp = key == kSeccompOfPod || key.starts_with(kSeccompOfContainer);
    if (!seccomp && !key.starts_with(kAppArmorAnnotation)) continue;
    if (containers.empty()) containers = ContainerNames(spec);
    if (seccomp) {
      SeccompAnnotation(annotations[key]);
    } else {
      AppArmorAnnotation(annotation, containers);
    }
  }
  if (containers.empty() || (pod["kind"] && pod.Old())) return;
  const Node shared = spec["securityContext"];
  ProfileAgrees(shared["seccompProfile"], annotations[kSeccompOfPod], "seccomp");
  ForEachContainer(spec, [&](const Node& container) {
    const std::string_view name = container["name"].Text();
    const Node own = container["securityContext"]["appArmorProfile"];
    ProfileAgrees(own ? own : own.With(shared["appArmorProfile"].value()),
                  annotations[Cat(kAppArmorAnnotation, name)], "apparmor");
    ProfileAgrees(container["securityContext"]["seccompProfile"],
                  annotations[Cat(kSeccompOfContainer, name)], "seccomp");
  });
}

constexpr Rule kSecurityRows[] = {
    {"SecurityContext PodSecurityContext", "runAsUser runAsGroup", kIfSet, Between<0, INT32_MAX>},
    {"SecurityContext", "procMount", kIfSet, ProcMount},
    {"SecurityContext", Escalation},
    {"PodSecurityContext", "fsGroup", kIfSet, Between<0, INT32_MAX>},
    {"PodSecurityContext", "supplementalGroups", kEach, Between<0, INT32_MAX>},
    {"PodSecurityContext", "fsGroupChangePolicy", kIfSet, "Always OnRootMismatch"},
    {"PodSecurityContext", "supplementalGroupsPolicy", kIfSet, "Merge Strict"},
    {"PodSecurityContext", "seLinuxChangePolicy", kIfSet, "MountOption Recursive"},
    {"PodSecurityContext", "sysctls", kIfSet, UniqueNames},
    {"Sysctl", "name", kRequired, SysctlName},
    {"SeccompProfile", "type", kRequired, "Localhost RuntimeDefault Unconfined",
     "type is required when seccompProfile is set"},
    {"AppArmorProfile", "type", kRequired, "Localhost RuntimeDefault Unconfined",
     "type is required when appArmorProfile is set"},
    {"SeccompProfile AppArmorProfile", LocalhostProfile},
    {"SeccompProfile", OciProfile},
    {"WindowsSecurityContextOptions", "gmsaCredentialSpecName", kIfSet, Subdomain},
    {"WindowsSecurityContextOptions", "gmsaCredentialSpec", kIfSet, CredentialSpec},
    {"WindowsSecurityContextOptions", "runAsUserName", kIfSet, WindowsUser},
    {"PodSpec", HostNamespaces},
    {"PodSpec", UserNamespace},
    {"PodSpec", HostProcesses},
    {"PodSpec", OperatingSystem},
    {"Pod PodTemplateSpec", ProfileAnnotations},
};

}  // namespace

constinit const RuleTable kSecurityRules{"core.v1", kSecurityRows};

}  // namespace portcullis::validation
