#include "judge/origin.h"

#include <algorithm>
#include <ranges>

#include "judge/sorts.h"

namespace portcullis::simulation {
namespace {

Value LastAppliedOf(const Value& object) {
  return FieldAt(object, {"metadata", "annotations", kLastApplied});
}

bool IsClientSideApply(const Write& write) {
  return !LastAppliedOf(write.after).is_null() &&
         !doc::DataEqual(LastAppliedOf(write.before), LastAppliedOf(write.after));
}

}  // namespace

const Write& LabellingOf(const Timeline& past, const Value& object) {
  for (const Write* write : std::views::reverse(past.WritesUpTo(object))) {
    if (TriggerUidOf(write->before) != TriggerUidOf(write->after)) return *write;
  }
  return past.CreationOf(object);
}

const Write* RestoreOf(const Timeline& past, const Value& object) {
  const Write& write = LabellingOf(past, object);
  if (IsByControllers(write) || write.time <= past.evidence().first_start) return nullptr;
  const Value trigger = past.TriggerOf(object);
  const Write* end = past.EndOf(trigger);
  return trigger.is_null() || (end != nullptr && end->version < write.version) ? &write : nullptr;
}

AppliedManifest ManifestOf(const Timeline& past, const Value& object) {
  AppliedManifest out;
  if (object.StringAt("kind") == "RoleBinding") return out;
  // managedFields have whole seconds, and a restore writes in the second of the creation too.
  constexpr std::uint64_t kUntilDistinct = 2000;
  const std::uint64_t created = past.CreationOf(object).time;
  for (const Write* write : past.WritesUpTo(object)) {
    Certainty stands = Certainty::kYes;
    if (IsByGeneration(*write)) {
      // A rule that applies on the server side does not remove what a manifest has added.
      // If a rule undoes the manifest only after the trigger's deletion, the leader may already
      // have decided to keep the object.
      const Write* end = past.EndOf(past.TriggerOf(write->after));
      const bool may_remain = write->request.IsServerSideApply() ||
                              FieldsOf(write->before) == FieldsOf(write->after) ||
                              (end != nullptr && end->version < write->version);
      out.stands = std::min(out.stands, may_remain ? Certainty::kPerhaps : Certainty::kNo);
      continue;
    }
    if (IsByControllers(*write)) continue;
    if (!IsClientSideApply(*write)) {
      if (!write->request.IsServerSideApply()) continue;
      // A tool that only adds its label does not make access the team's own.
      if (write->request.body.starts_with(R"({"metadata":{"labels":)")) {
        if (SortOf(past, object) == Sort::kAccess) continue;
        stands = Certainty::kPerhaps;
      }
    }
    if (write->time < created + kUntilDistinct) stands = Certainty::kPerhaps;
    out = {std::max(out.stands, stands), write};
  }
  return out;
}

}  // namespace portcullis::simulation
