#include <vector>

#include "apiserver/defaulting/rules.h"
#include "go/encoding.h"

namespace portcullis::apiserver {

namespace {

// stringData is write-only: it goes into data, over what is there.
void MergeStringData(Fields& fields) {
  const doc::Value text = fields.Get("stringData");
  if (text.is_map() && text.size() > 0) {
    fields.Edit("data", true, [&](Fields& data) {
      for (const doc::MapEntry& entry : text.as_map()) {
        if (!entry.value.is_string()) continue;
        data.Set(entry.key.as_string(),
                 doc::MakeString(data.arena(), go::Base64Encode(entry.value.as_string())));
      }
    });
  }
  fields.Remove("stringData");
}

void LabelNamespace(Fields& fields) {
  const doc::Value metadata = fields.Get("metadata");
  const std::string_view name = metadata.StringAt("name");
  if (name.empty()) return;
  fields.Edit("metadata", true, [&](Fields& edited) {
    edited.Edit("labels", true, [&](Fields& labels) {
      if (labels.GetString("kubernetes.io/metadata.name") != name) {
        labels.SetString("kubernetes.io/metadata.name", name);
      }
    });
  });
}

void AddMissing(Fields& list, const doc::Value& from) {
  if (!from.is_map()) return;
  for (const doc::MapEntry& entry : from.as_map()) list.Default(entry.key.as_string(), entry.value);
}

// Limits for containers: a maximum is the default limit, that and then the minimum the request.
void DefaultLimits(Fields& fields) {
  if (fields.GetString("type") != "Container") return;
  const doc::Value max = fields.Get("max");
  if (max.is_map() && max.size() > 0) {
    fields.Edit("default", true, [&](Fields& limits) { AddMissing(limits, max); });
  }
  const doc::Value limits = fields.Get("default");
  const doc::Value min = fields.Get("min");
  if (limits.is_map() || min.is_map()) {
    fields.Edit("defaultRequest", true, [&](Fields& requests) {
      AddMissing(requests, limits);
      AddMissing(requests, min);
    });
  }
}

void DefaultAllocatable(Fields& fields) {
  if (fields.TakeWritten("allocatable")) return;
  const doc::Value capacity = fields.Get("capacity");
  if (capacity.is_map()) fields.Set("allocatable", capacity);
}

// podCIDR is the first of podCIDRs, and wins.
void SyncPodCidrs(Fields& fields) {
  const std::string_view one = fields.GetString("podCIDR");
  const doc::Value all = fields.Get("podCIDRs");
  std::string_view first;
  if (all.is_list() && all.size() > 0 && all.as_list()[0].is_string()) {
    first = all.as_list()[0].as_string();
  }
  if (one.empty() && !first.empty()) fields.SetString("podCIDR", first);
  if (one.empty() || one == first) return;
  const doc::Value only = doc::Value::String(one);
  fields.Set("podCIDRs", doc::MakeList(fields.arena(), {&only, 1}));
}

// A replication controller without selector or labels takes those of its template.
void CopyTemplateLabels(Fields& fields) {
  const doc::Value spec = fields.Get("spec");
  if (!spec.is_map()) return;
  const doc::Value* tmpl = spec.Find("template");
  const doc::Value* metadata = tmpl == nullptr ? nullptr : tmpl->Find("metadata");
  const doc::Value* labels = metadata == nullptr ? nullptr : metadata->Find("labels");
  if (labels == nullptr || !labels->is_map()) return;
  fields.Edit("spec", true, [&](Fields& edited) { edited.Default("selector", *labels); });
  fields.Edit("metadata", true, [&](Fields& edited) { edited.Default("labels", *labels); });
}

constexpr LiteralRule kCoreLiterals[] = {
    {"core.v1.Secret", "type", "\"Opaque\""},
    {"core.v1.NamespaceStatus", "phase", "\"Active\""},
    {"core.v1.EndpointPort", "protocol", "\"TCP\""},
};

constexpr HookRule kCoreHooks[] = {
    {"core.v1.Secret", MergeStringData},
    {"core.v1.Namespace", LabelNamespace},
    {"core.v1.LimitRangeItem", DefaultLimits},
    {"core.v1.NodeSpec", SyncPodCidrs},
    {"core.v1.NodeStatus", DefaultAllocatable, "allocatable"},
    {"core.v1.ReplicationController", CopyTemplateLabels},
};

}  // namespace

RuleGroup CoreRules() { return {kCoreLiterals, kCoreHooks}; }

namespace {

void DefaultTargetPort(Fields& fields) {
  const doc::Value target = fields.Get("targetPort");
  const bool unset = target.is_null() || (target.is_int() && target.as_int() == 0) ||
                     (target.is_string() && target.size() == 0);
  if (!unset) return;
  const doc::Value port = fields.Get("port");
  fields.SetInt("targetPort", port.is_int() ? port.as_int() : 0);
}

void DefaultAffinity(Fields& fields) {
  fields.DefaultString("sessionAffinity", "None");
  const std::string_view affinity = fields.GetString("sessionAffinity");
  if (affinity == "None") fields.Remove("sessionAffinityConfig");
  if (affinity != "ClientIP") return;
  const doc::Value config = fields.Get("sessionAffinityConfig");
  const doc::Value* client = config.Find("clientIP");
  if (client != nullptr && client->Find("timeoutSeconds") != nullptr) return;
  fields.Remove("sessionAffinityConfig");
  fields.Edit("sessionAffinityConfig", true, [](Fields& edited) {
    edited.Edit("clientIP", true, [](Fields& timeout) { timeout.SetInt("timeoutSeconds", 10800); });
  });
}

void DefaultSpec(Fields& fields) {
  DefaultAffinity(fields);
  fields.DefaultString("type", "ClusterIP");
  const std::string_view type = fields.GetString("type");
  const bool balanced = type == "LoadBalancer";
  const bool allocated = type == "ClusterIP" || type == "NodePort" || balanced;
  const doc::Value external = fields.Get("externalIPs");
  if (balanced || type == "NodePort" ||
      (type == "ClusterIP" && external.is_list() && external.size() > 0)) {
    fields.DefaultString("externalTrafficPolicy", "Cluster");
  }
  if (allocated) fields.DefaultString("internalTrafficPolicy", "Cluster");
  if (balanced) fields.DefaultBool("allocateLoadBalancerNodePorts", true);
}

void DefaultIpMode(Fields& fields) {
  const doc::Value spec = fields.Get("spec");
  if (spec.StringAt("type") != "LoadBalancer") return;
  fields.Edit("status", false, [](Fields& status) {
    status.Edit("loadBalancer", false, [](Fields& balancer) {
      balancer.EditItems("ingress", [](Fields& ingress) {
        if (!ingress.GetString("ip").empty()) ingress.DefaultString("ipMode", "VIP");
      });
    });
  });
}

constexpr HookRule kServiceHooks[] = {
    {"core.v1.ServicePort", DefaultTargetPort},
    {"core.v1.ServiceSpec", DefaultSpec},
    {"core.v1.Service", DefaultIpMode},
};

}  // namespace

RuleGroup ServiceRules() { return {{}, kServiceHooks}; }

namespace {

void DefaultLifecycleModes(Fields& fields) {
  if (fields.Has("volumeLifecycleModes")) return;
  const doc::Value mode = doc::Value::String("Persistent");
  fields.Set("volumeLifecycleModes", doc::MakeList(fields.arena(), {&mode, 1}));
}

constexpr LiteralRule kStorageLiterals[] = {
    {"storage.v1.StorageClass", "reclaimPolicy", "\"Delete\""},
    {"storage.v1.StorageClass", "volumeBindingMode", "\"Immediate\""},
    {"storage.v1.CSIDriverSpec", "attachRequired", "true"},
    {"storage.v1.CSIDriverSpec", "podInfoOnMount", "false"},
    {"storage.v1.CSIDriverSpec", "storageCapacity", "false"},
    {"storage.v1.CSIDriverSpec", "fsGroupPolicy", "\"ReadWriteOnceWithFSType\""},
    {"storage.v1.CSIDriverSpec", "requiresRepublish", "false"},
    {"storage.v1.CSIDriverSpec", "seLinuxMount", "false"},
    {"storage.v1.CSIDriverSpec", "preventPodSchedulingIfMissing", "false"},
};

constexpr HookRule kStorageHooks[] = {
    {"storage.v1.CSIDriverSpec", DefaultLifecycleModes},
};

}  // namespace

RuleGroup StorageRules() { return {kStorageLiterals, kStorageHooks}; }

namespace {

void DefaultCount(Fields& fields) {
  fields.DefaultString("allocationMode", "ExactCount");
  if (fields.GetString("allocationMode") == "ExactCount") fields.DefaultInt("count", 1);
}

// v1beta1 has one type for requests and lists of alternatives; the latter have no class.
void DefaultCountOfClass(Fields& fields) {
  if (!fields.GetString("deviceClassName").empty()) DefaultCount(fields);
}

constexpr std::string_view kNowField = "timeAdded";

void StampTaint(Fields& fields) {
  const std::string_view now = fields.workspace().now;
  if (!now.empty() && !fields.Has(kNowField)) {
    fields.Set(kNowField, doc::MakeString(fields.arena(), now));
  }
}

constexpr LiteralRule kDeviceLiterals[] = {
    {"resource.v1beta1.Device", "basic", "{}"},
};

constexpr HookRule kDeviceHooks[] = {
    {"resource.v1.ExactDeviceRequest", DefaultCount},
    {"resource.v1.DeviceSubRequest", DefaultCount},
    {"resource.v1beta2.ExactDeviceRequest", DefaultCount},
    {"resource.v1beta2.DeviceSubRequest", DefaultCount},
    {"resource.v1.DeviceTaint", StampTaint},
    {"resource.v1beta2.DeviceTaint", StampTaint},
    {"resource.v1beta1.DeviceTaint", StampTaint},
    {"resource.v1alpha3.DeviceTaint", StampTaint},
    {"resource.v1beta1.DeviceRequest", DefaultCountOfClass},
    {"resource.v1beta1.DeviceSubRequest", DefaultCount},
};

}  // namespace

RuleGroup DeviceRules() { return {kDeviceLiterals, kDeviceHooks}; }

}  // namespace portcullis::apiserver
