// Deletes the objects that a cleanup policy selects, or whose TTL label has expired. If there is a
// cleanup account, it deletes only what RBAC allows that account to delete.

#include "background/cleanup/deletion.h"

#include <algorithm>
#include <vector>

#include "background/cluster/objects.h"
#include "background/cluster/permissions.h"
#include "base/text.h"
#include "model/exception.h"
#include "policy/kyverno/classic/cleanup.h"
#include "policy/kyverno/classic/existing.h"
#include "policy/kyverno/common/ttl.h"

namespace portcullis::background {
namespace {

using doc::Value;

// Returns the resources that the cleanup policy selects. A kind without a group selects only one
// resource.
std::vector<ResourcePtr> ResourcesToClean(const PolicyEntry& policy, const ApiResources& served,
                                          const schema::TypeTable& types,
                                          const Deleter::Callbacks& callbacks) {
  using policy::kyverno::classic::KindPattern;
  std::vector<ResourcePtr> out = served.Matching(policy.resources, /*lists_only=*/true);
  if (policy.info->type->family != policy::Family::kKyvernoClassic) return out;
  const auto names = [](const KindPattern& kind, const ResourcePtr& resource) {
    return base::WildcardMatch(kind.group, resource->group) &&
           base::WildcardMatch(kind.kind, resource->kind);
  };
  std::vector<KindPattern> meant;
  for (const policy::IndexEntry::KindUse& use : policy.versions->kinds()) {
    const KindPattern written{use.group, use.version, use.pattern, use.subresource};
    const base::Result<KindPattern> kind = ResolveGroup(written, types);
    if (!kind.ok()) {
      callbacks.failed(kind.error());
      continue;
    }
    // Discovery can know a kind before the policies have been loaded with it.
    if (kind->group == "*" && std::ranges::count(out, kind->kind, &ApiResource::kind) > 1) {
      callbacks.failed(
          Transient("several API groups have the kind " + kind->kind + "; name its group"));
      continue;
    }
    meant.push_back(*kind);
    const auto namesake = std::ranges::find_if(out, std::bind_front(names, written));
    if (namesake != out.end() && std::ranges::none_of(out, std::bind_front(names, *kind)))
      callbacks.failed({base::ErrorCode::kNotFound,
                        "the kind " + kind->kind +
                            " means Kubernetes' own resource, which the cluster does not serve; to "
                            "delete another, name its group, as in " +
                            (*namesake)->api_version() + "/" + kind->kind});
  }
  std::erase_if(out, [&](const ResourcePtr& resource) {
    return std::ranges::none_of(meant,
                                [&](const KindPattern& kind) { return names(kind, resource); });
  });
  return out;
}

}  // namespace

std::optional<std::int64_t> ExpiryOf(const Value& object, std::int64_t now) {
  const auto ttl = policy::kyverno::ReadTimeToLive(object, now);
  return ttl && ttl->error.empty() && !IsTerminating(object) ? std::optional(ttl->end)
                                                             : std::nullopt;
}

std::optional<std::int64_t> NextRun(const PolicyEntry& policy, std::int64_t last) {
  if (const auto schedule = policy::kyverno::classic::CleanupSchedule::Parse(policy.schedule))
    return schedule->Next(last);
  const auto extended = functions::CronSchedule::Parse(policy.schedule);
  return extended.ok() ? extended->Next(last) : std::nullopt;
}

base::Result<void> Deleter::Authorize(const ObjectRef& ref, const controllers::Permission& needed) {
  // After a migration from Kyverno, cleanup must not delete more than Kyverno's cleanup controller
  // could.
  if (!knows_account_ && account_.empty() && view_.kyverno_compat && !writer_.plan) {
    base::Arena arena;
    PC_ASSIGN(const Value found,
              writer_.client.Get(controllers::kKyvernoCleanupAccountPath, arena));
    if (!found.is_null()) account_ = controllers::kKyvernoCleanupAccount;
  }
  knows_account_ = true;
  if (account_.empty()) return {};
  for (const std::string_view verb : needed.verbs) {
    if (!CleanupAccountNeeds(needed, verb, view_.kyverno_compat)) continue;
    const std::pair key(ref.resource->Path(needed.ns), verb);
    if (!allowed_.contains(key)) {
      const ObjectRef all{ref.resource, needed.ns, {}};
      PC_ASSIGN(const bool is_allowed, IsAllowed(writer_.client, account_, verb, all));
      allowed_[key] = is_allowed;
    }
    if (!allowed_[key])
      return base::Error(base::ErrorCode::kForbidden,
                         account_ + " may not delete " + ref.Describe() +
                             ": it lacks the permission to " + std::string(verb) + " " +
                             ref.resource->name() +
                             (needed.ns.empty() ? " in the whole cluster" : " in that namespace"));
  }
  return {};
}

base::Result<void> Deleter::Expire(const ResourcePtr& resource, const Value& object) {
  const std::int64_t now = writer_.client.NowSeconds();
  const std::optional<std::int64_t> expiry = ExpiryOf(object, now);
  if (!expiry || *expiry > now) return {};
  // A PolicyException for containers is kept after its expiry, because it still restricts the
  // images of the Pods that it admitted.
  if (resource->kind == "PolicyException" && model::DecodeException(object).containers) return {};
  // The API server rejects an unknown value, so a misspelt Orphan deletes no dependents.
  const std::string_view propagation = FieldAt(object, {"metadata", "annotations"})
                                           .StringAt("cleanup.kyverno.io/propagation-policy");
  const ObjectRef ref = ObjectRef::Of(resource, object);
  PC_TRY(Authorize(ref, controllers::TtlPermission({resource->group, {}, resource->plural})));
  return writer_.Delete(
      ref, object,
      {.propagation = propagation, .ttl = LabelsOf(object).StringAt(policy::kyverno::kTtlLabel)});
}

base::Result<bool> Deleter::Consider(Evaluator& evaluator, const PolicyEntry& policy,
                                     const ResourcePtr& resource, const Value& object) {
  if (object.is_null() || IsTerminating(object)) return false;
  const match::AdmissionRequest request = RequestFor(*resource, object);
  const ObjectRef ref = ObjectRef::Of(resource, object);
  engine::Options options;
  options.purpose = policy::Purpose::kBackground;
  options.only = [&](const policy::PolicyInfo& info) { return &info == policy.info; };
  PC_ASSIGN(const engine::Answer answer, evaluator.Evaluate(request, options));
  for (const policy::ResultRow& row : answer.rows) {
    if (row.outcome == policy::Outcome::kError)
      return base::Error(
          base::ErrorCode::kInvalid,
          ref.Describe() + ": " + evaluator.secrets().Masked(std::string(row.message)));
    // An exception keeps the object, even if the result is reported as a pass.
    if (!row.exceptions.empty()) return false;
  }
  if (answer.produced.empty()) return false;
  PC_ASSIGN(const bool is_exempt, evaluator.IsExempt(request));
  if (is_exempt) {
    ++exempted_;
    return false;
  }
  PC_TRY(Authorize(
      ref, controllers::CleanupPermission({resource->group, {}, resource->plural}, ref.ns)));
  PC_TRY(writer_.Delete(ref, object, {policy.propagation, policy.Describe()}));
  return true;
}

void Deleter::RunPolicy(const PolicyEntry& policy, const Callbacks& callbacks) {
  writer_.tenant = policy.info->ns;
  std::optional<Evaluator> evaluator;
  const std::vector<ResourcePtr> resources = ResourcesToClean(
      policy, *writer_.client.resources(), *view_.catalog->snapshot().types, callbacks);
  if (resources.empty() && writer_.log != nullptr)
    writer_.log->Write(telemetry::Level::kWarning,
                       "a cleanup policy matches no resource that the cluster serves; check its "
                       "groups and versions",
                       {{"policy", policy.Describe()}});
  for (const ResourcePtr& resource : resources) {
    const base::Result<void> listed =
        writer_.client.List(*resource, {.ns = policy.info->ns}, [&](const Value& object) {
          if (callbacks.includes && !callbacks.includes(object)) return true;
          if (!evaluator) evaluator.emplace(writer_.client, view_, Evaluator::Use::kWrite);
          base::Result<bool> deleted = Consider(*evaluator, policy, resource, object);
          if (!deleted.ok() &&
              IsTransient(deleted.error())) {  // it may have changed since the list
            base::Arena arena;
            const base::Result<Value> current =
                writer_.client.ListOne(ObjectRef::Of(resource, object), arena);
            if (current.ok()) deleted = Consider(*evaluator, policy, resource, *current);
          }
          if (!deleted.ok()) {
            callbacks.failed(deleted.error());
          } else if (*deleted) {
            callbacks.deleted(object);
            evaluator.reset();  // a condition may count the objects that are left
          }
          return !writer_.may_write || writer_.may_write();
        });
    if (!listed.ok()) callbacks.failed(listed.error());
  }
}

}  // namespace portcullis::background
