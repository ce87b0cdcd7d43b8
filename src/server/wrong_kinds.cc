#include "server/wrong_kinds.h"

#include <cstddef>
#include <string_view>

#include "controllers/loaded_state.h"
#include "doc/accessors.h"
#include "json/json.h"
#include "model/exception.h"
#include "policy/common/field_errors.h"
#include "policy/kyverno/cel/near_misses.h"

namespace portcullis::server {
namespace {

using policy::kyverno::FindNearMisses;
using policy::kyverno::NearMiss;

std::vector<policy::kyverno::PolicyRef> PolicyRefsOf(const model::Exception& exception) {
  std::vector<policy::kyverno::PolicyRef> out;
  for (const model::PolicyReference& one : exception.references) {
    if (!one.is_classic) out.push_back({std::string(one.name), std::string(one.kind)});
  }
  return out;
}

// Returns the end of a sentence that says what the exception does to the policy that it misses.
std::string EffectOf(const NearMiss& miss) {
  const policy::PolicyKind& actual = *miss.actual;
  if (actual.family != policy::Family::kKyvernoCel) return "does not apply to it";
  const std::string hint = " (write `kind: " + std::string(actual.name) + "`)";
  if (!miss.stops_policy) return "does not apply to it" + hint;
  if (actual.verb == policy::Verb::kMutate)
    return "exempts no request, and stops any mutation of existing objects that it might match" +
           hint;
  return "stops it with an error for each object that the exception might match" + hint;
}

}  // namespace

policy::kyverno::PolicyNames LoadedNames(std::string_view tenant, const Generation& generation) {
  policy::kyverno::PolicyNames out;
  for (const engine::PolicySet::Member& member : generation.snapshot->policies->families()) {
    for (std::size_t i = 0; i < member.set->size(); ++i) {
      const policy::PolicyInfo& info = member.set->info(i);
      if (info.type != nullptr && (tenant.empty() || info.ns.empty() || info.ns == tenant))
        out.emplace(info.name, info.type->name);
    }
  }
  return out;
}

std::vector<std::string> WrongKindsInException(const doc::Value& exception,
                                               policy::ExceptionUse use,
                                               const Generation& generation) {
  const model::Exception decoded = model::DecodeException(exception);
  const std::string_view tenant =
      use.is_tenants ? doc::MapAt(exception, "metadata").StringAt("namespace") : "";
  const bool only_validates = use.is_tenants || decoded.containers.has_value();
  std::vector<std::string> out;
  const auto refs = PolicyRefsOf(decoded);
  for (const NearMiss& miss :
       FindNearMisses(refs, only_validates, LoadedNames(tenant, generation))) {
    // A tenant's exception stops a DeletingPolicy under any kind, and gets another warning for
    // that.
    if (use.is_tenants && !decoded.containers && miss.actual->verb == policy::Verb::kDelete &&
        miss.actual->family == policy::Family::kKyvernoCel)
      continue;
    out.push_back(policy::Index("spec.policyRefs", miss.index) + ".kind: the policy " +
                  refs[miss.index].name + " has the kind " + std::string(miss.actual->name) +
                  ", not " + refs[miss.index].kind + ", so this exception " + EffectOf(miss));
  }
  return out;
}

std::vector<std::string> ExceptionsWithWrongKind(const doc::Value& policy,
                                                 const world::ExceptionSettings& settings,
                                                 const Generation& generation) {
  const model::PolicyId id = model::PolicyId::Of(policy);
  const policy::PolicyKind* actual = policy::FindPolicyKind(id.kind);
  if (actual == nullptr || actual->family != policy::Family::kKyvernoCel ||
      actual->verb != policy::Verb::kDelete || generation.for_controllers == nullptr)
    return {};
  policy::kyverno::PolicyNames names = LoadedNames(/*tenant=*/{}, generation);
  names.emplace(id.name, id.kind);
  std::vector<std::string> out;
  for (const auto& [path, stored] : generation.for_controllers->policies) {
    if (path.find("/policyexceptions/") == path.npos) continue;
    base::Arena arena;
    const doc::Value exception = json::Parse(stored.object->text, arena).value_or({});
    const model::PolicyId own = model::PolicyId::Of(exception);
    const model::Exception decoded = model::DecodeException(exception);
    if (!settings.Trusts(own.ns)) continue;
    const auto refs = PolicyRefsOf(decoded);
    for (const NearMiss& miss : FindNearMisses(refs, decoded.containers.has_value(), names)) {
      if (!miss.stops_policy || miss.actual != actual || refs[miss.index].name != id.name) continue;
      out.push_back("PolicyException " + std::string(own.ns) + "/" + std::string(own.name) +
                    " names this policy under the kind " + refs[miss.index].kind + ", so it " +
                    EffectOf(miss));
      break;
    }
  }
  return out;
}

}  // namespace portcullis::server
