#include <vector>

#include "apiserver/defaulting/rules.h"
#include "functions/image_reference.h"
#include "schema/version_table.h"

namespace portcullis::apiserver {

namespace {

// serviceAccount is the old name of serviceAccountName; the server writes both.
void SyncServiceAccount(Fields& fields) {
  doc::Value name = fields.Get("serviceAccountName");
  const doc::Value old_name = fields.Get("serviceAccount");
  if (name.is_null() && old_name.is_string()) {
    name = old_name;
    fields.Set("serviceAccountName", name);
  }
  if (name.is_string() && !(old_name.is_string() && old_name.as_string() == name.as_string())) {
    fields.Set("serviceAccount", name);
  }
}

void DefaultHostPorts(Fields& containers) {
  containers.EditItems("ports", [](Fields& port) {
    const doc::Value number = port.Get("containerPort");
    if (number.is_int() && number.as_int() != 0) port.DefaultInt("hostPort", number.as_int());
  });
}

void DefaultPodOnly(Fields& fields) {
  if (!fields.workspace().is_pod) return;
  const doc::Value grace = fields.Get("terminationGracePeriodSeconds");
  if (grace.is_int() && grace.as_int() < 0) fields.SetInt("terminationGracePeriodSeconds", 1);
  fields.DefaultBool("enableServiceLinks", true);
  const doc::Value host_network = fields.Get("hostNetwork");
  if (host_network.is_bool() && host_network.as_bool()) {
    fields.EditItems("containers", DefaultHostPorts);
    fields.EditItems("initContainers", DefaultHostPorts);
  }
}

void SyncPodIps(Fields& fields) {
  const std::string_view ip = fields.GetString("podIP");
  const doc::Value ips = fields.Get("podIPs");
  std::string_view first;
  if (ips.is_list() && ips.size() > 0) first = ips.as_list()[0].StringAt("ip");
  if (ip.empty() && !first.empty()) fields.SetString("podIP", first);
  if (!ip.empty() && ip != first) {
    Fields entry(fields.workspace());
    entry.SetString("ip", ip);
    const doc::Value only = entry.Build();
    fields.Set("podIPs", doc::MakeList(fields.arena(), {&only, 1}));
  }
}

constexpr LiteralRule kPodLiterals[] = {
    {"core.v1.PodSpec", "dnsPolicy", "\"ClusterFirst\""},
    {"core.v1.PodSpec", "restartPolicy", "\"Always\""},
    {"core.v1.PodSpec", "securityContext", "{}"},
    {"core.v1.PodSpec", "terminationGracePeriodSeconds", "30"},
    {"core.v1.PodSpec", "schedulerName", "\"default-scheduler\""},
};

constexpr HookRule kPodHooks[] = {
    {"core.v1.PodSpec", SyncServiceAccount},
    {"core.v1.PodSpec", DefaultPodOnly},
    {"core.v1.PodStatus", SyncPodIps},
};

}  // namespace

RuleGroup PodRules() { return {kPodLiterals, kPodHooks}; }

namespace {

void DefaultPullPolicy(Fields& fields) {
  if (fields.Has("imagePullPolicy")) return;
  fields.SetString("imagePullPolicy",
                   functions::IsLatestImage(fields.GetString("image")) ? "Always" : "IfNotPresent");
}

// Only in Pods, not in templates: a limit without a request is also the request.
void DefaultRequests(Fields& fields) {
  if (!fields.workspace().is_pod) return;
  const doc::Value resources = fields.Get("resources");
  if (!resources.is_map()) return;
  const doc::Value* limits = resources.Find("limits");
  if (limits == nullptr || !limits->is_map()) return;
  fields.Edit("resources", false, [&](Fields& edited) {
    edited.Edit("requests", true, [&](Fields& requests) {
      for (const doc::MapEntry& limit : limits->as_map()) {
        // These two resources have only limits.
        const std::string_view name = limit.key.as_string();
        if (name != "swap" && name != "pids") requests.Default(name, limit.value);
      }
    });
    if (edited.Get("requests").size() == 0) edited.Remove("requests");
  });
}

// The API server sets the protocol of a probe or hook in a Pod, but not in a Pod template.
void DefaultHttpProtocol(Fields& fields) {
  if (fields.workspace().is_pod && !schema::TargetLacks("H2CContainerProbe"))
    fields.DefaultString("protocol", "HTTP1");
}

constexpr LiteralRule kContainerLiterals[] = {
    {"core.v1.Container", "terminationMessagePath", "\"/dev/termination-log\""},
    {"core.v1.Container", "terminationMessagePolicy", "\"File\""},
    {"core.v1.EphemeralContainer", "terminationMessagePath", "\"/dev/termination-log\""},
    {"core.v1.EphemeralContainer", "terminationMessagePolicy", "\"File\""},
    {"core.v1.Probe", "timeoutSeconds", "1"},
    {"core.v1.Probe", "periodSeconds", "10"},
    {"core.v1.Probe", "successThreshold", "1"},
    {"core.v1.Probe", "failureThreshold", "3"},
    {"core.v1.HTTPGetAction", "path", "\"/\""},
    {"core.v1.HTTPGetAction", "scheme", "\"HTTP\""},
    {"core.v1.ObjectFieldSelector", "apiVersion", "\"v1\""},
};

constexpr HookRule kContainerHooks[] = {
    {"core.v1.Container", DefaultPullPolicy},
    {"core.v1.Container", DefaultRequests},
    {"core.v1.EphemeralContainer", DefaultPullPolicy},
    {"core.v1.HTTPGetAction", DefaultHttpProtocol},
};

}  // namespace

RuleGroup ContainerRules() { return {kContainerLiterals, kContainerHooks}; }

namespace {

// A volume that names no source is an empty directory.
void DefaultSource(Fields& fields) {
  if (fields.size() > (fields.Has("name") ? 1U : 0U)) return;
  fields.Set("emptyDir", doc::Value::EmptyMap());
}

void DefaultImagePullPolicy(Fields& fields) {
  if (fields.Has("pullPolicy")) return;
  fields.SetString("pullPolicy", functions::IsLatestImage(fields.GetString("reference"))
                                     ? "Always"
                                     : "IfNotPresent");
}

// Not of the volume inside an attachment.
void DefaultVolume(Fields& fields) {
  fields.Edit("spec", true, [](Fields& spec) {
    spec.DefaultString("persistentVolumeReclaimPolicy", "Retain");
    spec.DefaultString("volumeMode", "Filesystem");
  });
}

constexpr LiteralRule kVolumeLiterals[] = {
    {"core.v1.SecretVolumeSource", "defaultMode", "420"},
    {"core.v1.ConfigMapVolumeSource", "defaultMode", "420"},
    {"core.v1.DownwardAPIVolumeSource", "defaultMode", "420"},
    {"core.v1.ProjectedVolumeSource", "defaultMode", "420"},
    {"core.v1.ServiceAccountTokenProjection", "expirationSeconds", "3600"},
    {"core.v1.HostPathVolumeSource", "type", "\"\""},
    {"core.v1.PersistentVolumeStatus", "phase", "\"Pending\""},
    {"core.v1.PersistentVolumeClaimSpec", "volumeMode", "\"Filesystem\""},
    {"core.v1.PersistentVolumeClaimStatus", "phase", "\"Pending\""},
};

constexpr HookRule kVolumeHooks[] = {
    {"core.v1.Volume", DefaultSource},
    {"core.v1.PersistentVolume", DefaultVolume},
    {"core.v1.ImageVolumeSource", DefaultImagePullPolicy},
};

}  // namespace

RuleGroup VolumeRules() { return {kVolumeLiterals, kVolumeHooks}; }

}  // namespace portcullis::apiserver
