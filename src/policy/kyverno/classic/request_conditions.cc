#include "policy/kyverno/classic/request_conditions.h"

#include <string>
#include <utility>

#include "model/policy.h"
#include "policy/common/unknown_namespace.h"
#include "policy/native/common/scope.h"

namespace portcullis::policy::kyverno::classic {

RequestConditions RequestConditions::Compile(const doc::Value& spec, FieldErrors& errors) {
  constexpr std::string_view kPath = "spec.webhookConfiguration.matchConditions";
  RequestConditions out;
  const model::Field conditions = model::DecodeSettings(spec).request_conditions;
  if (!conditions) return out;
  native::PolicyScope scope(false);
  FieldErrors found;
  out.core_.match_conditions = native::LoadMatchConditions(scope, conditions.value, kPath, found);
  if (found.empty()) return out;
  std::string text = "match conditions compilation errors: [";
  for (const base::Error& error : found.list()) {
    if (text.back() != '[') text += ' ';
    text += error.message;
  }
  errors.Refused(found.list()[0].path, text + "]");
  return out;
}

native::MatchedView ViewOf(const match::MatchResult& match, RequestContext& context) {
  native::ViewResult result = native::BuildView(match, context);
  if (result.fatal) {
    result.view.namespace_object = UnknownNamespace(context.request.ns, context.arena);
  }
  return result.view;
}

ConditionsResult RequestConditions::Evaluate(RequestContext& context) const {
  if (core_.match_conditions.empty()) return {};
  match::MatchResult match;
  match.matched = true;
  match.resource = context.request.resource;
  match.kind = context.request.kind;
  return native::EvaluateMatchConditions(core_, native::Invocation(), ViewOf(match, context),
                                         context);
}

}  // namespace portcullis::policy::kyverno::classic
