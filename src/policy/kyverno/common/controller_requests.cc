// Keeps policies from blocking the requests of Kubernetes' own controllers, such as the removal of
// a Pod's finalizer. A "generated" rule is one that autogen derives from a Pod rule for Deployments
// and other Pod controllers.

#include "policy/kyverno/common/controller_requests.h"

#include "doc/edit.h"
#include "policy/kyverno/common/image_updates.h"
#include "policy/kyverno/common/objects.h"

namespace portcullis::policy::kyverno {
namespace {

bool KeepsLabelsAndAnnotations(const match::AdmissionRequest& request) {
  const auto is_unchanged = [&](std::string_view field) {
    return doc::DataEqual(MapAt(MapAt(request.object, "metadata"), field),
                          MapAt(MapAt(request.old_object, "metadata"), field));
  };
  return is_unchanged("labels") && is_unchanged("annotations");
}

// Returns true if a manifest stands in for its own old object, as when a policy for updates is
// tried on one file. Nobody has then said that the update leaves the spec alone.
bool IsOwnOldObject(const match::AdmissionRequest& request, const RequestContext& context) {
  const bool is_manifest =
      context.admits_new_manifest || request.user_info.StringAt("username").empty();
  return is_manifest && !autogen::ReleasesPod(request) && KeepsLabelsAndAnnotations(request);
}

// An update that suspends or releases a Job keeps its labels and annotations too, so a Job that is
// its own old object must also keep its spec, finalizers and owners.
bool IsOwnOldJob(const match::AdmissionRequest& request, const RequestContext& context) {
  const auto is_unchanged = [&](std::initializer_list<std::string_view> keys) {
    return doc::DataEqual(doc::FieldAt(request.object, keys),
                          doc::FieldAt(request.old_object, keys));
  };
  return IsOwnOldObject(request, context) && is_unchanged({"spec"}) &&
         is_unchanged({"metadata", "finalizers"}) && is_unchanged({"metadata", "ownerReferences"});
}

}  // namespace

bool SkipsGeneratedRule(autogen::GeneratedRule rule, const PolicyInfo& policy,
                        RequestContext& context) {
  Reads reads = policy.reads;
  reads |= policy.exception_reads;
  // A check that reads the object's kind or owners may be meant for controllers alone, so checking
  // the Pods cannot replace it.
  rule.sees_every_pod = !context.may_exempt_pod_creator && !reads.requester &&
                        !(reads.kind && rule.effect == autogen::GeneratedRule::Effect::kChecks);
  match::AdmissionRequest request = context.request;
  // Compare as if the stored image digests were still there. An image rule may be about to restore
  // them, and their absence must not trigger a mutation.
  if (rule.effect != autogen::GeneratedRule::Effect::kChecks && request.old_object.is_map())
    request.object = WithStoredPins(
        rule.group == autogen::Group::kCronJobs ? "jobTemplate" : "template", context);
  const std::string_view why = autogen::WhySkipped(rule, request);
  if (!why.empty() && context.silences != nullptr && context.silences->IsWanted(policy))
    context.silences->Note(policy, Silence::kNoWork, why);
  return !why.empty();
}

bool OnlyReleasesPod(const doc::Value& before, const RequestContext& context) {
  match::AdmissionRequest sent = context.request;
  sent.object = before;
  return autogen::ReleasesPod(sent) && KeepsLabelsAndAnnotations(sent);
}

doc::Value WithoutBlockingChange(const doc::Value& before, const RequestContext& context) {
  const doc::Value& after = context.request.object;
  if (after.bits() == before.bits()) return after;
  match::AdmissionRequest sent = context.request;
  sent.object = before;
  const doc::Value* spec = doc::Member(before, "spec");
  if (spec == nullptr) return after;
  if (autogen::ProtectsPodSpec(sent) && !IsOwnOldObject(sent, context))
    return doc::WithEntry(context.arena, after, "spec", *spec);
  const doc::Value* pod = doc::Member(*spec, "template");
  if (pod == nullptr) return after;
  const auto with_template = [&](const doc::Value& kept) {
    return doc::WithEntry(context.arena, after, "spec",
                          doc::WithEntry(context.arena, MapAt(after, "spec"), "template", kept));
  };
  if (autogen::ProtectsReplicaSetTemplate(sent)) return with_template(*pod);
  if (!autogen::ProtectsJobTemplate(sent) || IsOwnOldJob(sent, context)) return after;
  return with_template(autogen::PermittedJobTemplate(
      sent.old_object, doc::FieldAt(after, {"spec", "template"}), context.arena));
}

}  // namespace portcullis::policy::kyverno
