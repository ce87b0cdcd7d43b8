// Decides which requests are skipped by the rules that autogen derives from a Pod rule for
// Deployments, Jobs and other Pod controllers, such as an update that only scales down. WhySkipped
// decides in C++, and SkipConditions writes CEL match conditions for native policies.

#include "autogen/skips.h"

#include <algorithm>
#include <array>

#include "autogen/controllers.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "go/text.h"

namespace portcullis::autogen {
namespace {

using Effect = GeneratedRule::Effect;

constexpr std::array<std::string_view, 2> kDeploymentControllers = {
    "system:serviceaccount:kube-system:deployment-controller", "system:kube-controller-manager"};

constexpr std::string_view kJobTemplatePath = "object/spec/template";
// The fields of a Job's template that every supported Kubernetes lets change while the Job is
// suspended and has no start time.
constexpr std::array<std::string_view, 6> kMutableInSuspendedJobs = {
    "/metadata/labels",  "/metadata/annotations",       "/spec/nodeSelector",
    "/spec/tolerations", "/spec/affinity/nodeAffinity", "/spec/schedulingGates"};

bool IsAtOrBelow(std::string_view path, std::string_view parent) {
  return path.starts_with(parent) && (path.size() == parent.size() || path[parent.size()] == '/');
}

bool IsUnchanged(const match::AdmissionRequest& request,
                 std::initializer_list<std::string_view> keys) {
  return doc::DataEqual(doc::FieldAt(request.object, keys), doc::FieldAt(request.old_object, keys));
}

bool IsKind(const match::AdmissionRequest& request, std::string_view group, std::string_view kind) {
  return request.kind.kind == kind && request.kind.group == group;
}

bool IsObjectUpdate(const match::AdmissionRequest& request) {
  return request.operation == match::Operation::kUpdate && request.sub_resource.empty() &&
         request.object.is_map() && request.old_object.is_map();
}

// Returns true if `a` and `b` are maps that are equal apart from `keys`.
bool AreEqualExcept(const doc::Value& a, const doc::Value& b,
                    std::initializer_list<std::string_view> keys) {
  const auto covers = [keys](const doc::Value& one, const doc::Value& other) {
    return std::ranges::all_of(one.as_map(), [&](const doc::MapEntry& entry) {
      return entry.key.is_string() &&
             (std::ranges::count(keys, entry.key.as_string()) != 0 ||
              doc::DataEqual(entry.value, doc::FieldAt(other, {entry.key.as_string()})));
    });
  };
  return a.is_map() && b.is_map() && covers(a, b) && covers(b, a);
}

bool KeepsTemplate(const match::AdmissionRequest& request, Group group) {
  if (!IsObjectUpdate(request)) return false;
  if (group == Group::kDefaults) return IsUnchanged(request, {"spec", "template"});
  return group == Group::kCronJobs
             ? IsUnchanged(request, {"spec", "jobTemplate", "spec", "template"})
             : IsUnchanged(request, {"spec"});
}

bool ChangesFinalizersOrOwners(const match::AdmissionRequest& request) {
  return !IsUnchanged(request, {"metadata", "finalizers"}) ||
         !IsUnchanged(request, {"metadata", "ownerReferences"});
}

bool KeepsPodSpec(const match::AdmissionRequest& request) {
  return IsKind(request, "", "Pod") && IsObjectUpdate(request) && IsUnchanged(request, {"spec"});
}

bool IsFromDeploymentController(const match::AdmissionRequest& request) {
  return std::ranges::count(kDeploymentControllers, request.user_info.StringAt("username")) != 0;
}

// Returns true if the rule may skip the Deployment controller's requests for ReplicaSets. A
// validation may if the Deployment has passed the same check. A mutation always must, or the
// controller would replace its ReplicaSet forever.
bool TrustsDeploymentController(const GeneratedRule& rule) {
  return rule.covers_deployments || rule.effect != Effect::kChecks;
}

bool IsOwnedReplicaSet(const GeneratedRule& rule, const match::AdmissionRequest& request) {
  if (!IsKind(request, "apps", "ReplicaSet") ||
      !(HasController(request.object) || HasController(request.old_object)))
    return false;
  // The user is empty when manifests are checked, and in background scans.
  const std::string_view user = request.user_info.StringAt("username");
  return rule.sees_every_pod || user.empty() || request.object.is_null() ||
         KeepsTemplate(request, rule.group) ||
         (TrustsDeploymentController(rule) && IsFromDeploymentController(request));
}

// Returns true for an update that only scales a workload down, suspends it, changes its finalizers
// or owners, or edits its metadata while it is being deleted.
bool WindsDown(const match::AdmissionRequest& request) {
  if (!IsObjectUpdate(request)) return false;
  const doc::Value spec = doc::FieldAt(request.object, {"spec"});
  const doc::Value old_spec = doc::FieldAt(request.old_object, {"spec"});
  // Returns the settings that scale a workload: replicas, parallelism, and 0 if it is suspended or
  // else 1.
  const auto level = [](const doc::Value& of) {
    const auto count = [&of](std::string_view key) {
      const doc::Value value = doc::FieldAt(of, {key});
      return value.is_int() ? value.as_int() : 1;
    };
    return std::array<std::int64_t, 3>{count("replicas"), count("parallelism"),
                                       doc::BoolAt(of, {"suspend"}) ? 0 : 1};
  };
  const auto now = level(spec);
  const auto before = level(old_spec);
  return (now != before || ChangesFinalizersOrOwners(request) ||
          !doc::FieldAt(request.old_object, {"metadata", "deletionTimestamp"}).is_null()) &&
         std::ranges::equal(now, before, std::less_equal<>()) &&
         AreEqualExcept(spec, old_spec, {"replicas", "parallelism", "suspend"});
}

// Returns true if a Job update leaves the immutable parts of its Pod template alone. A mutation
// could only make such an update fail. An update that changes those parts needs the mutation to
// change them back, as when a manifest is applied again.
bool KeepsImmutableJobTemplate(const match::AdmissionRequest& request) {
  if (!IsKind(request, "batch", "Job") || !IsObjectUpdate(request)) return false;
  return KeepsTemplate(request, Group::kDefaults) ||
         (doc::BoolAt(request.old_object, {"spec", "suspend"}) &&
          AreEqualExcept(doc::FieldAt(request.object, {"spec", "template", "spec"}),
                         doc::FieldAt(request.old_object, {"spec", "template", "spec"}),
                         {"nodeSelector", "affinity", "tolerations", "schedulingGates"}));
}

// Returns CEL that tests whether the map at `path` is unchanged apart from `keys`, which is a list
// literal.
std::string EqualExceptText(std::string_view path, std::string_view keys) {
  const std::string a = std::string("dyn(object.").append(path).append(")");
  const std::string b = std::string("dyn(oldObject.").append(path).append(")");
  return std::string("[")
      .append(a)
      .append(", ")
      .append(b)
      .append("].all(m, m.all(k, k in ")
      .append(keys)
      .append(" || ")
      .append(a)
      .append("[?k] == ")
      .append(b)
      .append("[?k]))");
}

}  // namespace

bool SparesControllers(const doc::Value& policy) {
  return doc::FieldAt(policy, {"metadata", "annotations"}).StringAt(kSparesControllers) == "true";
}

Effect MutationEffectOf(const Variant& variant) {
  // Kyverno 1.19 does not mutate Pod templates if the policy also matches
  // `pods/ephemeralcontainers`. Portcullis then mutates a template only in an update that changes
  // it anyway, so that switching from Kyverno does not start a rollout.
  if (variant.is_beside_debugging) return Effect::kMutatesChanges;
  // Kyverno rewrites expressions by text replacement, so their spelling decides whether its
  // generated rule works.
  const auto fails_in_kyverno = [](const Note& note) {
    const auto has = [&note](std::string_view text) { return note.before.contains(text); };
    if (note.path.contains(".jsonPatch.")) return true;
    if (note.outcome != Note::Outcome::kMoved) return false;
    if (note.path.starts_with("spec.variables")) return true;
    return has("object.?") || has("object[") || has("Object.metadata") ||
           (note.path.contains(".applyConfiguration.") &&
            !go::TrimSpace(note.before).starts_with("Object"));
  };
  return std::ranges::any_of(variant.notes, fails_in_kyverno) ? Effect::kMutatesChanges
                                                              : Effect::kMutates;
}

bool HasController(const doc::Value& object) {
  return std::ranges::any_of(
      doc::Items(doc::FieldAt(object, {"metadata"}), "ownerReferences"),
      [](const doc::Value& owner) { return doc::BoolAt(owner, {"controller"}); });
}

std::string_view WhySkipped(const GeneratedRule& rule, const match::AdmissionRequest& request) {
  if (IsOwnedReplicaSet(rule, request))
    return "generated rules skip a ReplicaSet that has a controlling owner";
  if (rule.effect == Effect::kTriggers) return {};
  constexpr std::string_view kImmutable = "the Pod template of an existing Job is immutable";
  if (rule.effect == Effect::kMutatesStored && rule.is_beside_debugging)
    return "the policy changes a Pod template only in a request that creates or changes it";
  if (rule.effect == Effect::kMutatesStored)
    return IsKind(request, "batch", "Job") ? kImmutable : std::string_view();
  if (WindsDown(request))
    return "generated rules skip an update that only scales down, suspends or releases a workload";
  if (rule.effect == Effect::kChecks) return {};
  if (KeepsImmutableJobTemplate(request)) return kImmutable;
  if (rule.effect == Effect::kMutatesChanges && KeepsTemplate(request, rule.group))
    return "the update does not change the Pod template";
  return {};
}

std::vector<SkipCondition> SkipConditions(const GeneratedRule& rule) {
  const std::string steps = JoinSteps(rule.group, ".");
  const std::string path = steps.substr(0, steps.size() - 1);
  const std::string is_update = "request.operation == 'UPDATE'";
  const std::string keeps_template = is_update + " && object." + path + " == oldObject." + path;
  std::vector<SkipCondition> out;
  const auto skip = [&out](std::string_view name, const std::string& when) {
    out.push_back({name, "!(" + when + ")"});
  };
  if (rule.group == Group::kDefaults) {
    // In Kyverno an absent object is an empty map.
    std::string owned =
        "request.kind.kind == 'ReplicaSet' && [dyn(object), dyn(oldObject)].exists(o, o != null && "
        "o.?metadata.?ownerReferences.orValue([]).exists(r, r.?controller.orValue(false)))";
    if (!rule.sees_every_pod) {
      owned += " && (request.operation == 'DELETE' || " + keeps_template;
      for (const std::string_view user : kDeploymentControllers) {
        if (TrustsDeploymentController(rule))
          owned.append(" || request.userInfo.username == '").append(user).append("'");
      }
      owned += ")";
    }
    skip("not-an-owned-replicaset", owned);
  }
  if (rule.effect == Effect::kMutatesChanges) {
    skip("template-is-new", keeps_template);
  } else {
    skip("not-winding-down",
         is_update + " && " + EqualExceptText("spec", "['replicas', 'parallelism', 'suspend']") +
             " && ['replicas', 'parallelism'].all(k, dyn(object.spec)[?k].orValue(1) <= "
             "dyn(oldObject.spec)[?k].orValue(1)) && (dyn(object.spec).?suspend.orValue(false) || "
             "!dyn(oldObject.spec).?suspend.orValue(false)) && (object.spec != oldObject.spec || "
             "has(oldObject.metadata.deletionTimestamp) || ['finalizers', 'ownerReferences']"
             ".exists(k, dyn(object.metadata)[?k] != dyn(oldObject.metadata)[?k]))");
  }
  if (rule.effect != Effect::kChecks && rule.group == Group::kDefaults) {
    if (rule.effect == Effect::kMutates)
      skip("not-an-unchanged-job", "request.kind.kind == 'Job' && " + keeps_template);
    skip("not-rescheduling-a-job",
         is_update +
             " && request.kind.kind == 'Job' && dyn(oldObject.spec).?suspend.orValue(false) && " +
             EqualExceptText("spec.template.spec",
                             "['nodeSelector', 'affinity', 'tolerations', 'schedulingGates']"));
  }
  return out;
}

bool ReleasesPod(const match::AdmissionRequest& request) {
  return KeepsPodSpec(request) && ChangesFinalizersOrOwners(request);
}

bool ProtectsPodSpec(const match::AdmissionRequest& request) {
  return KeepsPodSpec(request) &&
         (doc::Items(doc::MapAt(request.object, "spec"), "schedulingGates").empty() ||
          ChangesFinalizersOrOwners(request));
}

bool ProtectsReplicaSetTemplate(const match::AdmissionRequest& request) {
  return IsKind(request, "apps", "ReplicaSet") && IsFromDeploymentController(request);
}

bool ProtectsJobTemplate(const match::AdmissionRequest& request) {
  return IsKind(request, "batch", "Job") && KeepsTemplate(request, Group::kDefaults);
}

doc::Value PermittedJobTemplate(const doc::Value& old_job, const doc::Value& mutated,
                                base::Arena& arena) {
  doc::Value out = doc::FieldAt(old_job, {"spec", "template"});
  if (!doc::BoolAt(old_job, {"spec", "suspend"}) ||
      !doc::FieldAt(old_job, {"status", "startTime"}).is_null())
    return out;
  for (const std::string_view field : kMutableInSuspendedJobs) {
    const doc::Path path = doc::PointerToPath(mutated, *doc::ParsePointer(field));
    const doc::Value* value = doc::Lookup(mutated, path);
    out = (value == nullptr ? doc::RemoveAt(arena, out, path)
                            : doc::SetAt(arena, out, path, *value, {.create_parents = true}))
              .value_or(out);
  }
  return out;
}

bool IsInJobTemplate(std::string_view path) { return IsAtOrBelow(path, kJobTemplatePath); }

std::string JobTemplateCondition(std::span<const std::string> written) {
  std::string is_protected =
      "request.operation == 'UPDATE' && request.kind.group == 'batch' && request.kind.kind == "
      "'Job' && dyn(object).spec.template == dyn(oldObject).spec.template";
  const auto is_always_immutable = [](std::string_view path) {
    return IsInJobTemplate(path) &&
           std::ranges::none_of(kMutableInSuspendedJobs, [&](std::string_view field) {
             return IsAtOrBelow(path.substr(kJobTemplatePath.size()), field);
           });
  };
  if (std::ranges::none_of(written, is_always_immutable)) {
    is_protected +=
        " && (!dyn(oldObject).spec.?suspend.orValue(false) || "
        "dyn(oldObject).?status.?startTime.hasValue())";
  }
  if (!std::ranges::all_of(written, IsInJobTemplate)) {
    is_protected +=
        " && ['labels', 'annotations'].all(k, dyn(object.metadata)[?k] == "
        "dyn(oldObject.metadata)[?k]) && " +
        EqualExceptText("spec", "['suspend']");
  }
  return "!(" + is_protected + ")";
}

}  // namespace portcullis::autogen
