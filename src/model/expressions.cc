// Holds the table of the fields that contain CEL. src/policy/kyverno/cel/expression_fields_test.cc
// compares it with the tables of each kind's fields.

#include "model/expressions.h"

#include <algorithm>

namespace portcullis::model {
namespace {

struct ExpressionPlace {
  std::string_view place;
  Role role;
};

constexpr ExpressionPlace kExpressionPlaces[] = {
    {"matchConditions/expression", Role::kMatchCondition},
    {"variables/expression", Role::kVariable},
    {"validations/expression", Role::kValidation},
    {"validations/messageExpression", Role::kMessage},
    {"auditAnnotations/valueExpression", Role::kAuditAnnotation},
    {"mutations/applyConfiguration/expression", Role::kApplyConfiguration},
    {"mutations/jsonPatch/expression", Role::kJsonPatch},
    {"targetMatchConstraints/expression", Role::kTargets},
    {"targetMatchConditions/expression", Role::kTargetCondition},
    {"generate/expression", Role::kGeneration},
    {"conditions/expression", Role::kDeleteCondition},
    {"matchImageReferences/expression", Role::kImageReference},
    {"images/expression", Role::kImages},
    {"attestors/cosign/key/expression", Role::kAttestor},
    {"attestors/cosign/keyless/identities/subjectExpression", Role::kAttestor},
    {"attestors/cosign/certificate/cert/expression", Role::kAttestor},
    {"attestors/cosign/certificate/certChain/expression", Role::kAttestor},
    {"attestors/cosign/trustedRoot/expression", Role::kAttestor},
    {"attestors/notary/certs/expression", Role::kAttestor},
    {"attestors/notary/tsaCerts/expression", Role::kAttestor},
    {"projections/expression", Role::kProjection},
    // The remaining places are those of a classic policy.
    {"webhookConfiguration/matchConditions/expression", Role::kMatchCondition},
    {"rules/celPreconditions/expression", Role::kMatchCondition},
    {"rules/validate/cel/variables/expression", Role::kVariable},
    {"rules/validate/cel/expressions/expression", Role::kValidation},
    {"rules/validate/cel/expressions/messageExpression", Role::kMessage},
    {"rules/validate/cel/auditAnnotations/valueExpression", Role::kAuditAnnotation},
};

// Adds the expressions below `owner`. `place` is that of `owner`, and is empty or ends with a
// slash. The walk enters only fields that lead to an expression, so the table limits its depth.
void AddExpressions(const doc::Value& owner, const std::string& place, const std::string& path,
                    std::vector<Expression>& out) {
  if (!owner.is_map()) return;
  for (const auto& [key, value] : owner.as_map()) {
    if (!key.is_string()) continue;
    std::string below = place + std::string(key.as_string());
    const auto own_path = [&] { return path + "." + std::string(key.as_string()); };
    if (value.is_string()) {
      if (const auto role = RoleOfPlace(below))
        out.push_back({*role, value.as_string(), own_path(), owner});
      continue;
    }
    below += '/';
    const auto is_below = [&](const ExpressionPlace& one) { return one.place.starts_with(below); };
    if (std::ranges::none_of(kExpressionPlaces, is_below)) continue;
    AddExpressions(value, below, own_path(), out);
    for (std::size_t i = 0; value.is_list() && i < value.size(); ++i)
      AddExpressions(value.as_list()[i], below, own_path() + "[" + std::to_string(i) + "]", out);
  }
}

}  // namespace

std::vector<Expression> ExpressionsOf(const doc::Value& spec) {
  std::vector<Expression> out;
  AddExpressions(spec, "", "spec", out);
  return out;
}

std::optional<Role> RoleOfPlace(std::string_view place) {
  const auto* found = std::ranges::find(kExpressionPlaces, place, &ExpressionPlace::place);
  return found == std::end(kExpressionPlaces) ? std::nullopt : std::optional(found->role);
}

std::optional<Role> RoleAt(doc::PathView path) {
  if (path.empty() || path.front().key != "spec") return std::nullopt;
  std::string place;
  for (const doc::PathStep& step : path.subspan(1)) {
    if (!step.is_index()) place.append(place.empty() ? "" : "/").append(step.key);
  }
  return RoleOfPlace(place);
}

std::optional<Role> RoleAt(std::string_view path) {
  const doc::Path steps = doc::ParsePath(path).value_or({});
  return RoleAt(doc::PathView(steps));
}

}  // namespace portcullis::model
