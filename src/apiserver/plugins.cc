#include "apiserver/plugins.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <vector>

#include "apiserver/defaulting/rules.h"
#include "apiserver/service_account.h"
#include "doc/edit.h"
#include "go/text.h"

namespace portcullis::apiserver {
namespace {

using match::Operation;

std::span<const doc::Value> ItemsOf(const doc::Value& list) {
  return list.is_list() ? list.as_list() : std::span<const doc::Value>();
}

// ---- tolerations --------------------------------------------------------------------------------

// Does a Pod stay on a node with this NoExecute taint, for whatever time?
bool Tolerates(const doc::Value& tolerations, std::string_view taint) {
  for (const doc::Value& toleration : ItemsOf(tolerations)) {
    const std::string_view key = toleration.StringAt("key");
    const std::string_view effect = toleration.StringAt("effect");
    if ((key.empty() || key == taint) && (effect.empty() || effect == "NoExecute")) return true;
  }
  return false;
}

// DefaultTolerationSeconds: five minutes on a node that is gone.
void AddDefaultTolerations(Fields& spec) {
  const doc::Value given = spec.Get("tolerations");
  for (const std::string_view taint :
       {"node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"}) {
    if (Tolerates(given, taint)) continue;
    Fields added(spec.workspace());
    added.SetString("effect", "NoExecute");
    added.SetString("key", taint);
    added.SetString("operator", "Exists");
    added.SetInt("tolerationSeconds", 300);
    const doc::Value toleration = added.Build();
    spec.AddItem("tolerations", toleration);
  }
}

// Does `wide` tolerate all that `narrow` does?
bool Includes(const doc::Value& wide, const doc::Value& narrow) {
  if (doc::DataEqual(wide, narrow)) return true;
  const std::string_view key = wide.StringAt("key");
  const std::string_view op = wide.StringAt("operator");
  const std::string_view effect = wide.StringAt("effect");
  if (key != narrow.StringAt("key") && (!key.empty() || op != "Exists")) return false;
  if (!effect.empty() && effect != narrow.StringAt("effect")) return false;
  const doc::Value* seconds = wide.Find("tolerationSeconds");
  if (effect == "NoExecute" && seconds != nullptr && seconds->is_int()) {
    const doc::Value* others = narrow.Find("tolerationSeconds");
    if (others == nullptr || !others->is_int() || others->as_int() > seconds->as_int()) {
      return false;
    }
  }
  if (op == "Exists") return true;
  return (op.empty() || op == "Equal") && narrow.StringAt("operator") == "Equal" &&
         narrow.StringAt("value") == wide.StringAt("value");
}

// Without those that another one includes.
std::vector<doc::Value> MergeTolerations(const std::vector<doc::Value>& all) {
  std::vector<doc::Value> merged;
  for (std::size_t i = 0; i < all.size(); ++i) {
    const auto covered = [&](const doc::Value& other) { return Includes(other, all[i]); };
    if (std::any_of(merged.begin(), merged.end(), covered)) continue;
    const bool later = std::any_of(
        all.begin() + static_cast<std::ptrdiff_t>(i) + 1, all.end(),
        [&](const doc::Value& other) { return !doc::DataEqual(other, all[i]) && covered(other); });
    if (!later) merged.push_back(all[i]);
  }
  return merged;
}

// ---- the plug-ins -------------------------------------------------------------------------------

class Plugins {
 public:
  Plugins(const match::AdmissionRequest& request, const PluginObjects& cluster,
          PluginResult& result)
      : request_(request), cluster_(cluster), result_(result) {}

  void AdmitPod(Fields& pod) {
    const bool created = request_.operation == Operation::kCreate;
    if (created) ApplyLimitRanges(pod);
    const bool mirrors =
        Annotations(pod.Get("metadata")).Find("kubernetes.io/config.mirror") != nullptr;
    pod.Edit("spec", true, [&](Fields& spec) {
      // The server leaves updates alone, but who applies a manifest keeps what the Pod got.
      if (cluster_.service_accounts && !mirrors) {
        ApplyServiceAccount(spec, request_, cluster_, result_.refusal);
      }
      if (!result_.refusal.empty()) return;
      if (created) {
        ResolvePriority(spec);
      } else {
        KeepPriority(spec);
      }
      if (!result_.refusal.empty()) return;
      AddDefaultTolerations(spec);
      if (created) ApplyRuntimeClass(spec);
    });
  }

  // TaintNodesByCondition: a new node takes no pods before it is ready.
  void AdmitNode(Fields& node) const {
    if (request_.operation != Operation::kCreate) return;
    node.Edit("spec", true, [](Fields& spec) {
      for (const doc::Value& taint : spec.Items("taints")) {
        if (taint.StringAt("key") == "node.kubernetes.io/not-ready" &&
            taint.StringAt("effect") == "NoSchedule") {
          return;
        }
      }
      Fields taint(spec.workspace());
      taint.SetString("effect", "NoSchedule");
      taint.SetString("key", "node.kubernetes.io/not-ready");
      const doc::Value built = taint.Build();
      spec.AddItem("taints", built);
    });
  }

  void AdmitClaim(Fields& claim) const {
    if (request_.operation != Operation::kCreate) return;
    const doc::Value annotations = Annotations(claim.Get("metadata"));
    claim.Edit("spec", true, [&](Fields& spec) {
      if (spec.Has("storageClassName") ||
          annotations.Find("volume.beta.kubernetes.io/storage-class") != nullptr) {
        return;
      }
      SetDefaultClass(spec, "storageClassName", "storage.k8s.io/v1", "StorageClass",
                      {"storageclass.kubernetes.io/is-default-class",
                       "storageclass.beta.kubernetes.io/is-default-class"});
    });
    Protect(claim, "kubernetes.io/pvc-protection");
  }

  void AdmitVolume(Fields& volume) const { Protect(volume, "kubernetes.io/pv-protection"); }
  void AdmitAttributes(Fields& object) const { Protect(object, "kubernetes.io/vac-protection"); }

  void AdmitIngress(Fields& ingress) const {
    if (request_.operation != Operation::kCreate ||
        Annotations(ingress.Get("metadata")).Find("kubernetes.io/ingress.class") != nullptr) {
      return;
    }
    ingress.Edit("spec", true, [&](Fields& spec) {
      if (spec.Has("ingressClassName")) return;
      SetDefaultClass(spec, "ingressClassName", "networking.k8s.io/v1", "IngressClass",
                      {"ingressclass.kubernetes.io/is-default-class", ""});
    });
  }

 private:
  static doc::Value Annotations(const doc::Value& metadata) {
    const doc::Value* annotations = metadata.Find("annotations");
    return annotations != nullptr && annotations->is_map() ? *annotations : doc::Value::EmptyMap();
  }

  std::vector<doc::Value> List(std::string_view api_version, std::string_view kind,
                               std::string_view ns) const {
    return cluster_.objects == nullptr ? std::vector<doc::Value>{}
                                       : cluster_.objects->List(api_version, kind, ns);
  }

  // The class that a Pod names. Null when there is none; then either the request is refused with
  // `missing`, or nobody knows the class.
  doc::Value FindClass(std::string_view api_version, std::string_view kind, std::string_view name,
                       const std::string& missing) {
    if (cluster_.objects != nullptr) {
      const provider::Lookup found = cluster_.objects->Find(api_version, kind, {}, name);
      if (found.found()) return found.object;
    }
    if (cluster_.complete) {
      result_.refusal = missing;
    } else {
      result_.unknown = std::string(kind) + " " + go::GoQuote(name);
    }
    return doc::Value::Null();
  }

  // StorageObjectInUseProtection: a finalizer keeps what is in use.
  void Protect(Fields& object, std::string_view finalizer) const {
    if (request_.operation != Operation::kCreate) return;
    object.Edit("metadata", true, [&](Fields& metadata) {
      for (const doc::Value& present : metadata.Items("finalizers")) {
        if (present.is_string() && present.as_string() == finalizer) return;
      }
      metadata.AddItem("finalizers", doc::Value::String(finalizer));
    });
  }

  // The class that an annotation marks as the default; of several the newest, then the first by
  // name.
  void SetDefaultClass(Fields& spec, std::string_view field, std::string_view api_version,
                       std::string_view kind, std::array<std::string_view, 2> marks) const {
    doc::Value chosen;  // metadata
    for (const doc::Value& object : List(api_version, kind, {})) {
      const doc::Value* metadata = object.Find("metadata");
      if (metadata == nullptr) continue;
      const doc::Value annotations = Annotations(*metadata);
      if (annotations.StringAt(marks[0]) != "true" &&
          (marks[1].empty() || annotations.StringAt(marks[1]) != "true")) {
        continue;
      }
      const std::string_view created = metadata->StringAt("creationTimestamp");
      const std::string_view newest = chosen.StringAt("creationTimestamp");
      if (chosen.is_null() || created > newest ||
          (created == newest && metadata->StringAt("name") < chosen.StringAt("name"))) {
        chosen = *metadata;
      }
    }
    if (!chosen.is_null()) spec.SetString(field, chosen.StringAt("name"));
  }

  // ---- Priority ----

  struct Priority {
    std::string_view class_name;
    std::int64_t value = 0;
    std::string_view preemption = "PreemptLowerPriority";
  };

  static Priority FromClass(const doc::Value& object) {
    Priority out;
    const doc::Value* metadata = object.Find("metadata");
    const doc::Value* value = object.Find("value");
    if (metadata != nullptr) out.class_name = metadata->StringAt("name");
    if (value != nullptr && value->is_int()) out.value = value->as_int();
    out.preemption = object.StringAt("preemptionPolicy", out.preemption);
    return out;
  }

  // Of several classes that claim to be the default the lowest counts.
  Priority DefaultPriority() const {
    Priority out;
    for (const doc::Value& object : List("scheduling.k8s.io/v1", "PriorityClass", {})) {
      const doc::Value* is_default = object.Find("globalDefault");
      if (is_default == nullptr || !is_default->is_bool() || !is_default->as_bool()) continue;
      const Priority found = FromClass(object);
      if (out.class_name.empty() || found.value < out.value) out = found;
    }
    return out;
  }

  void ResolvePriority(Fields& spec) {
    const std::string_view name = spec.GetString("priorityClassName");
    Priority priority;
    if (name.empty()) {
      priority = DefaultPriority();
      if (!priority.class_name.empty()) spec.SetString("priorityClassName", priority.class_name);
    } else if (name == "system-cluster-critical") {
      priority.value = 2000000000;
    } else if (name == "system-node-critical") {
      priority.value = 2000001000;
    } else {
      const doc::Value found =
          FindClass("scheduling.k8s.io/v1", "PriorityClass", name,
                    "no PriorityClass with name " + std::string(name) + " was found");
      if (found.is_null()) return;
      priority = FromClass(found);
    }
    const doc::Value given = spec.Get("priority");
    const std::string_view preemption = spec.GetString("preemptionPolicy");
    if (given.is_int() && given.as_int() != priority.value) {
      result_.refusal = "the integer value of priority (" + std::to_string(given.as_int()) +
                        ") must not be provided in pod spec; priority admission controller "
                        "computed " +
                        std::to_string(priority.value) + " from the given PriorityClass name";
    } else if (!preemption.empty() && preemption != priority.preemption) {
      result_.refusal = "the string value of PreemptionPolicy (" + std::string(preemption) +
                        ") must not be provided in pod spec; priority admission controller "
                        "computed " +
                        std::string(priority.preemption) + " from the given PriorityClass name";
    }
    if (!result_.refusal.empty()) return;
    spec.DefaultInt("priority", priority.value);
    spec.DefaultString("preemptionPolicy", priority.preemption);
  }

  // An update that leaves them out does not change them.
  void KeepPriority(Fields& spec) const {
    const doc::Value* old = request_.old_object.Find("spec");
    if (old == nullptr) return;
    for (const std::string_view field : {"priority", "preemptionPolicy"}) {
      if (const doc::Value* value = old->Find(field)) spec.Default(field, *value);
    }
  }

  // ---- RuntimeClass ----

  void ApplyRuntimeClass(Fields& spec) {
    const doc::Value name = spec.Get("runtimeClassName");
    constexpr std::string_view kStray =
        "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead";
    if (!name.is_string() || name.as_string().empty()) {
      if (spec.Has("overhead")) result_.refusal = kStray;
      return;
    }
    const doc::Value found =
        FindClass("node.k8s.io/v1", "RuntimeClass", name.as_string(),
                  "pod rejected: RuntimeClass " + go::GoQuote(name.as_string()) + " not found");
    if (found.is_null()) return;
    if (const doc::Value* overhead = doc::LookupKeys(found, {"overhead", "podFixed"})) {
      const doc::Value given = spec.Get("overhead");
      if (given.is_map() && given.size() > 0 && !doc::DataEqual(given, *overhead)) {
        result_.refusal =
            "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead";
        return;
      }
      spec.Set("overhead", *overhead);
    } else if (spec.Has("overhead")) {
      result_.refusal = kStray;
      return;
    }
    if (const doc::Value* scheduling = doc::Member(found, "scheduling")) {
      ApplyScheduling(spec, *scheduling);
    }
  }

  void ApplyScheduling(Fields& spec, const doc::Value& scheduling) {
    const doc::Value* selector = doc::Member(scheduling, "nodeSelector");
    if (selector != nullptr && selector->is_map() && selector->size() > 0) {
      spec.Edit("nodeSelector", true, [&](Fields& own) {
        for (const doc::MapEntry& entry : selector->as_map()) {
          const std::string_view key = entry.key.as_string();
          const std::string_view wanted =
              entry.value.is_string() ? entry.value.as_string() : std::string_view();
          if (own.Has(key) && own.GetString(key) != wanted) {
            const std::string at = ".nodeSelector[" + std::string(key) + "] = ";
            result_.refusal = "conflict: runtimeClass.scheduling" + at + std::string(wanted) +
                              "; pod.spec" + at + std::string(own.GetString(key));
            return;
          }
          own.Default(key, entry.value);
        }
      });
    }
    const std::span<const doc::Value> more = doc::Items(scheduling, "tolerations");
    const doc::Value given = spec.Get("tolerations");
    std::vector<doc::Value> all(ItemsOf(given).begin(), ItemsOf(given).end());
    all.insert(all.end(), more.begin(), more.end());
    const std::vector<doc::Value> merged = MergeTolerations(all);
    if (merged.size() != ItemsOf(given).size() || !more.empty()) {
      spec.Set("tolerations", doc::MakeList(spec.arena(), merged));
    }
  }

  // ---- LimitRanger ----

  // Sets what `defaults` has and the container lacks; returns the names, sorted.
  static std::vector<std::string> AddResources(Fields& resources, std::string_view field,
                                               const doc::Value& defaults) {
    std::vector<std::string> set;
    if (!defaults.is_map() || defaults.size() == 0) return set;
    resources.Edit(field, true, [&](Fields& list) {
      for (const doc::MapEntry& entry : defaults.as_map()) {
        if (list.Has(entry.key.as_string())) continue;
        list.Set(entry.key.as_string(), entry.value);
        set.emplace_back(entry.key.as_string());
      }
    });
    std::sort(set.begin(), set.end());
    return set;
  }

  // Containers without requests and limits get those of the namespace; an annotation tells.
  void ApplyLimitRanges(Fields& pod) const {
    for (const doc::Value& range : List("v1", "LimitRange", request_.ns)) {
      doc::MapBuilder requests;
      doc::MapBuilder limits;
      const doc::Value* spec = range.Find("spec");
      if (spec == nullptr) continue;
      for (const doc::Value& limit : doc::Items(*spec, "limits")) {
        if (limit.StringAt("type") != "Container") continue;
        const auto collect = [&](std::string_view field, doc::MapBuilder& out) {
          const doc::Value* values = doc::Member(limit, field);
          if (values == nullptr || !values->is_map()) return;
          for (const doc::MapEntry& entry : values->as_map()) out.Set(entry.key, entry.value);
        };
        collect("defaultRequest", requests);
        collect("default", limits);
      }
      ApplyLimitRange(pod, requests.Build(pod.arena()), limits.Build(pod.arena()));
    }
  }

  static void ApplyLimitRange(Fields& pod, const doc::Value& requests, const doc::Value& limits) {
    std::string said;
    const auto say = [&](const std::vector<std::string>& names, std::string_view what,
                         std::string_view which, std::string_view container) {
      if (names.empty()) return;
      said += said.empty() ? "LimitRanger plugin set: " : "; ";
      for (const std::string& name : names) said += (&name == &names.front() ? "" : ", ") + name;
      said += std::string(what) + std::string(which) + " " + std::string(container);
    };
    pod.Edit("spec", true, [&](Fields& spec) {
      for (const auto& [list, which] :
           {std::pair{"containers", "container"}, std::pair{"initContainers", "init container"}}) {
        spec.EditItems(list, [&, which = which](Fields& container) {
          const std::string_view name = container.GetString("name");
          container.Edit("resources", true, [&](Fields& resources) {
            const auto set_limits = AddResources(resources, "limits", limits);
            say(AddResources(resources, "requests", requests), " request for ", which, name);
            say(set_limits, " limit for ", which, name);
          });
        });
      }
    });
    if (said.empty()) return;
    pod.Edit("metadata", true, [&](Fields& metadata) {
      metadata.Edit("annotations", true, [&](Fields& annotations) {
        annotations.Set("kubernetes.io/limit-ranger", doc::MakeString(pod.arena(), said));
      });
    });
  }

  const match::AdmissionRequest& request_;
  const PluginObjects& cluster_;
  PluginResult& result_;
};

using Admit = void (*)(Plugins& plugins, Fields& object);
struct AdmitRow {
  std::string_view group;
  std::string_view resource;
  Admit admit;
};

constexpr AdmitRow kAdmitted[] = {
    {"", "pods", [](Plugins& plugins, Fields& object) { plugins.AdmitPod(object); }},
    {"", "nodes", [](Plugins& plugins, Fields& object) { plugins.AdmitNode(object); }},
    {"", "persistentvolumeclaims",
     [](Plugins& plugins, Fields& object) { plugins.AdmitClaim(object); }},
    {"", "persistentvolumes",
     [](Plugins& plugins, Fields& object) { plugins.AdmitVolume(object); }},
    {"storage.k8s.io", "volumeattributesclasses",
     [](Plugins& plugins, Fields& object) { plugins.AdmitAttributes(object); }},
    {"networking.k8s.io", "ingresses",
     [](Plugins& plugins, Fields& object) { plugins.AdmitIngress(object); }},
};

Admit FindAdmit(const match::GroupVersionResource& resource) {
  for (const AdmitRow& row : kAdmitted) {
    if (row.group == resource.group && row.resource == resource.resource) return row.admit;
  }
  return nullptr;
}

}  // namespace

PluginResult RunMutatingPlugins(const match::AdmissionRequest& request,
                                const PluginObjects& cluster, base::Arena& arena) {
  PluginResult out;
  out.object = request.object;
  const bool writes =
      request.operation == Operation::kCreate || request.operation == Operation::kUpdate;
  if (!writes || !request.sub_resource.empty() || !request.object.is_map()) return out;
  // Looking up an object that plug-ins read completes that object, which comes back to here: such
  // kinds have no plug-ins of their own, and must leave the workspace alone.
  const Admit admit = FindAdmit(request.resource);
  if (admit == nullptr) return out;
  thread_local Workspace workspace;
  workspace.Reset(arena);
  Fields object(workspace, request.object);
  Plugins plugins(request, cluster, out);
  admit(plugins, object);
  if (object.changed()) out.object = object.Build();
  return out;
}

}  // namespace portcullis::apiserver
