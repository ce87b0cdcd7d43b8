#include "background/cleanup/deletion.h"

#include "background/cluster/objects.h"
#include "background/cluster/permissions.h"
#include "policy/kyverno/classic/cleanup.h"
#include "policy/kyverno/common/exception_scope.h"
#include "policy/kyverno/common/ttl.h"

namespace portcullis::background {

using doc::Value;

std::optional<std::int64_t> ExpiryOf(const Value& object) {
  const auto ttl = policy::kyverno::ReadTimeToLive(object, NowSeconds());
  return ttl && ttl->error.empty() && !IsTerminating(object) ? std::optional(ttl->end)
                                                             : std::nullopt;
}

std::optional<std::int64_t> NextRun(const PolicyEntry& policy, std::int64_t last) {
  if (const auto schedule = policy::kyverno::classic::CleanupSchedule::Parse(policy.schedule))
    return schedule->Next(last);
  const auto extended = functions::CronSchedule::Parse(policy.schedule);
  return extended.ok() ? extended->Next(last) : std::nullopt;
}

base::Result<void> Deleter::Delete(const ObjectRef& ref, const Value& object,
                                   const DeleteOptions& options) {
  // Taking over must not delete more than Kyverno's cleanup controller could.
  if (!knows_account_ && account_.empty() && view_.kyverno_compat && !writer_.plan) {
    base::Arena arena;
    PC_ASSIGN(const Value found,
              writer_.client.Get(
                  "/api/v1/namespaces/kyverno/serviceaccounts/kyverno-cleanup-controller", arena));
    if (!found.is_null()) account_ = "system:serviceaccount:kyverno:kyverno-cleanup-controller";
  }
  knows_account_ = true;
  const std::string collection = ref.resource->Path(ref.ns);
  if (!account_.empty() && !allowed_.contains(collection)) {
    const ObjectRef all{ref.resource, ref.ns, {}};
    PC_ASSIGN(const bool is_allowed, IsAllowed(writer_.client, account_, "delete", all));
    allowed_[collection] = is_allowed;
  }
  if (!account_.empty() && !allowed_[collection])
    return base::Error(base::ErrorCode::kForbidden, account_ + " may not delete " + ref.Describe());
  return writer_.Delete(ref, object, options);
}

base::Result<void> Deleter::Expire(const ResourcePtr& resource, const Value& object) {
  const std::optional<std::int64_t> expiry = ExpiryOf(object);
  if (!expiry || *expiry > NowSeconds()) return {};
  if (resource->kind == "PolicyException" && policy::kyverno::NamesContainers(object)) return {};
  // The API server rejects an unknown value, so a misspelt Orphan deletes no dependents.
  const std::string_view propagation = FieldAt(object, {"metadata", "annotations"})
                                           .StringAt("cleanup.kyverno.io/propagation-policy");
  return Delete(
      ObjectRef::Of(resource, object), object,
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
    if (!row.exceptions.empty()) return false;  // also one that is reported as a pass
  }
  if (answer.produced.empty()) return false;
  PC_ASSIGN(const bool is_exempt, evaluator.IsExempt(request));
  if (is_exempt) {
    ++exempted_;
    return false;
  }
  PC_TRY(Delete(ref, object, {policy.propagation, policy.Describe()}));
  return true;
}

void Deleter::RunPolicy(const PolicyEntry& policy, const Callbacks& callbacks) {
  writer_.tenant = policy.info->ns;
  std::optional<Evaluator> evaluator;
  for (const ResourcePtr& resource :
       writer_.client.resources()->Matching(policy.resources, /*lists_only=*/true)) {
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
