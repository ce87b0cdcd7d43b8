#include "mistakes/debug_containers.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "analysis/analysis.h"
#include "autogen/debugging.h"
#include "autogen/generate.h"
#include "cel/syntax/access.h"
#include "cel/syntax/parser.h"
#include "doc/accessors.h"
#include "mistakes/matched_objects.h"
#include "model/expressions.h"
#include "policy/common/kinds.h"
#include "webhooks/needs.h"

namespace portcullis::mistakes {
namespace {

using doc::Value;
using match::Operation;

bool MatchesPods(const Value& spec, Operation operation, std::string_view subresource) {
  return MatchesRequest(spec, operation, {"", "v1", "pods"}, subresource);
}

bool SelectsEphemeralImages(const model::Expression& expression) {
  if (expression.role != model::Role::kVariable && expression.role != model::Role::kValidation)
    return false;
  cel::Ast ast;
  return cel::ParseWithAllMacros(expression.source, ast) &&
         cel::FindPath(ast, "images.ephemeralContainers") != cel::kNoExpr;
}

bool ChecksEphemeralContainers(const analysis::Rule& rule) {
  // `rule.reads` counts any use of `images` as a read of all lists of containers. So for an image
  // policy, look at the expressions instead.
  if (rule.type == analysis::Type::kVerifyImages)
    return std::ranges::any_of(model::ExpressionsOf(rule.spec), SelectsEphemeralImages);
  return (rule.type == analysis::Type::kValidate || rule.type == analysis::Type::kMutate) &&
         rule.reads.contains("object/spec/ephemeralContainers");
}

}  // namespace

std::optional<base::Error> FindUnseenDebugContainers(const Value& policy) {
  const policy::PolicyKind* kind = policy::FindPolicyKind(policy.StringAt("kind"));
  const Value spec = doc::MapAt(policy, "spec");
  const bool sees_pods =
      MatchesPods(spec, Operation::kCreate, "") || MatchesPods(spec, Operation::kUpdate, "");
  base::Arena arena;
  if (kind == nullptr || !sees_pods || webhooks::SkipsAdmission(spec) ||
      MatchesPods(spec, Operation::kUpdate, "ephemeralcontainers") ||
      autogen::ConstraintsWithDebugging(kind->name, spec, arena) ||
      std::ranges::none_of(analysis::RulesOf(policy), ChecksEphemeralContainers))
    return std::nullopt;

  base::Error warning(base::ErrorCode::kInvalid,
                      "the policy reads ephemeralContainers, but does not see the request with "
                      "which `kubectl debug` adds one",
                      "spec.matchConstraints.resourceRules");
  if (kind->family != policy::Family::kKyvernoCel ||
      autogen::Generate(policy, arena).variants.empty()) {
    warning.hint =
        "add the rule `{apiGroups: [''], apiVersions: [v1], operations: [UPDATE], resources: "
        "[pods/ephemeralcontainers]}`";
    return warning;
  }
  // The hint extends the existing resource rule, because a second rule would switch autogen off.
  warning.hint = "in its rule, write `resources: [pods, pods/ephemeralcontainers]`";
  if (!MatchesPods(spec, Operation::kUpdate, "")) warning.hint += " and add the operation UPDATE";
  if (kind->verb == policy::Verb::kMutate)
    warning.hint +=
        "; to go on mutating Pod controllers, list them in spec.autogen.podControllers.controllers";
  return warning;
}

}  // namespace portcullis::mistakes
