#include "server/wrong_kinds.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <string_view>

#include "controllers/loaded_state.h"
#include "doc/accessors.h"
#include "json/json.h"
#include "model/exception.h"
#include "policy/common/field_errors.h"
#include "policy/kyverno/cel/family.h"

namespace portcullis::server {
namespace {

// Returns the kinds of the loaded policies that have this name. If `tenant` is not empty, the
// policies of other namespaces are left out.
std::set<std::string_view> KindsOfPoliciesNamed(std::string_view name, std::string_view tenant,
                                                const Generation& generation) {
  std::set<std::string_view> out;
  for (const engine::PolicySet::Member& member : generation.snapshot->policies->families()) {
    for (std::size_t i = 0; i < member.set->size(); ++i) {
      const policy::PolicyInfo& info = member.set->info(i);
      if (info.type != nullptr && info.name == name &&
          (tenant.empty() || info.ns.empty() || info.ns == tenant))
        out.insert(info.type->name);
    }
  }
  return out;
}

// Returns true if the reference leads to no policy that it could exempt from. `kinds` are those of
// the policies with the reference's name.
bool IsDangling(const model::PolicyReference& reference, const std::set<std::string_view>& kinds) {
  return !reference.is_classic &&
         (!kinds.contains(reference.kind) ||
          policy::FindPolicyKind(reference.kind)->family != policy::Family::kKyvernoCel);
}

// Returns the end of a sentence that says what an exception does to a policy of the kind `actual`,
// if it names that policy under the kind `named`.
std::string EffectOfWrongKind(const policy::PolicyKind& actual, std::string_view named,
                              bool only_validates) {
  if (actual.family != policy::Family::kKyvernoCel) return "does not apply to it";
  const std::string hint = " (write `kind: " + std::string(actual.name) + "`)";
  if (only_validates || !policy::kyverno::IsStoppedByWrongKind(actual, named))
    return "does not apply to it" + hint;
  if (actual.verb == policy::Verb::kMutate)
    return "exempts no request, and stops any mutation of existing objects that it might match" +
           hint;
  return "stops it with an error for each object that the exception might match" + hint;
}

}  // namespace

std::vector<std::string> WrongKindsInException(const doc::Value& exception,
                                               policy::ExceptionUse use,
                                               const Generation& generation) {
  const model::Exception decoded = model::DecodeException(exception);
  const std::string_view tenant =
      use.is_tenants ? doc::MapAt(exception, "metadata").StringAt("namespace") : "";
  const bool only_validates = use.is_tenants || decoded.containers.has_value();
  std::vector<std::string> out;
  for (std::size_t i = 0; i < decoded.references.size(); ++i) {
    const model::PolicyReference& reference = decoded.references[i];
    const auto kinds = KindsOfPoliciesNamed(reference.name, tenant, generation);
    if (!IsDangling(reference, kinds)) continue;
    for (const std::string_view kind : kinds) {
      if (decoded.Names({kind, {}, reference.name})) continue;
      out.push_back(
          policy::Index("spec.policyRefs", i) + ".kind: the policy " + std::string(reference.name) +
          " has the kind " + std::string(kind) + ", not " + std::string(reference.kind) +
          ", so this exception " +
          EffectOfWrongKind(*policy::FindPolicyKind(kind), reference.kind, only_validates));
    }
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
  const auto kinds = KindsOfPoliciesNamed(id.name, /*tenant=*/{}, generation);
  const auto misses = [&](const model::PolicyReference& reference) {
    return reference.name == id.name && IsDangling(reference, kinds);
  };
  std::vector<std::string> out;
  for (const auto& [path, stored] : generation.for_controllers->policies) {
    if (path.find("/policyexceptions/") == path.npos) continue;
    base::Arena arena;
    const doc::Value exception = json::Parse(stored.object->text, arena).value_or({});
    const model::PolicyId own = model::PolicyId::Of(exception);
    const model::Exception decoded = model::DecodeException(exception);
    const auto wrong = std::ranges::find_if(decoded.references, misses);
    if (wrong == decoded.references.end() || decoded.Names(id) || decoded.containers ||
        !settings.Trusts(own.ns))
      continue;
    out.push_back("PolicyException " + std::string(own.ns) + "/" + std::string(own.name) +
                  " names this policy under the kind " + std::string(wrong->kind) + ", so it " +
                  EffectOfWrongKind(*actual, wrong->kind, /*only_validates=*/false));
  }
  return out;
}

}  // namespace portcullis::server
