#include "policy/native/common/invocation.h"

#include <algorithm>
#include <vector>

#include "apiserver/convert.h"
#include "cel/k8s/libraries.h"
#include "doc/edit.h"
#include "go/text.h"
#include "policy/common/context.h"
#include "policy/common/field_errors.h"
#include "policy/common/unknown_namespace.h"
#include "schema/schema.h"

namespace portcullis::policy::native {
namespace {

const VariablesType& NativeVariables() {
  static const VariablesType kType("kubernetes.variables");
  return kType;
}

doc::Value ErrorValue(base::Arena& arena, std::string_view prefix, std::string_view name,
                      std::string_view verb, std::string_view message) {
  return doc::Value::Error(arena.New<doc::ErrorRep>(arena.Join({prefix, name, verb, message})));
}

}  // namespace

Evaluator::Evaluator(const PolicyCore& policy, const Invocation& invocation,
                     const MatchedView& view, RequestContext& context, const Bindings& bindings,
                     std::uint64_t budget)
    : PolicyActivation(policy.variables, context),
      invocation_(invocation),
      view_(view),
      bindings_(bindings),
      fails_closed_(policy.fail),
      budget_(budget) {}

// As the API server joins errors: equal ones are said once.
std::string_view Evaluator::JoinErrors(std::span<const std::string_view> errors) const {
  base::Arena& arena = context_.arena;
  TextList seen{base::ArenaAllocator<std::string_view>(arena)};
  for (const std::string_view error : errors) {
    if (std::find(seen.begin(), seen.end(), error) == seen.end()) seen.push_back(error);
  }
  return seen.size() == 1 ? seen.front() : arena.Join({"[", arena.JoinAll(seen, ", "), "]"});
}

// The API server takes a name such as `a__dot__b` for an escaped one, looks for `a.b` and never
// finds the variable.
bool Evaluator::CanRead(std::string_view variable) const {
  const std::size_t open = variable.find("__");
  if (open == std::string_view::npos) return true;
  return variable.find("__", open + 3) == std::string_view::npos;
}

cel::EvalOptions Evaluator::options() const {
  cel::EvalOptions options;
  options.host = &context_;
  options.interrupt = context_.interrupt;
  return options;
}

bool Evaluator::Resolve(std::string_view name, doc::Value& out) {
  if (name == "object") {
    out = view_.object;
  } else if (name == "oldObject") {
    out = view_.old_object;
  } else if (name == "request") {
    out = view_.request;
  } else if (name == "params" && invocation_.has_params) {
    out = invocation_.params;
  } else if (name == "namespaceObject") {
    out = bindings_.namespace_object ? view_.namespace_object : doc::Value::Null();
  } else if (name == "variables" && bindings_.variables) {
    out = Variables(NativeVariables());
  } else if (name == "authorizer" && bindings_.authorizer) {
    out = cel::MakeAuthorizer(context_.arena);
  } else if (name == "authorizer.requestResource" && bindings_.authorizer) {
    const match::AdmissionRequest& request = context_.request;
    out = cel::MakeRequestResource(context_.arena, request.request_resource.group,
                                   request.request_resource.resource, request.request_sub_resource,
                                   request.ns, request.name);
  } else {
    return false;
  }
  return true;
}

doc::Value Evaluator::EvaluateVariable(const NamedExpression& variable) {
  base::Arena& arena = context_.arena;
  constexpr std::string_view kPrefix = "composited variable \"";
  const Expression& expression = variable.expression;
  if (!expression) {
    return ErrorValue(arena, kPrefix, variable.name, "\" fails to compile: ", expression.error);
  }
  const cel::EvalResult result = cel::Evaluate(*expression.program, *this, arena, options());
  variable_cost_ += result.cost;
  if (!result.value.is_error()) return result.value;
  return ErrorValue(arena, kPrefix, variable.name,
                    "\" fails to evaluate: ", cel::ErrorMessage(result.value));
}

Evaluated Evaluator::Evaluate(const Expression& expression) {
  using State = Evaluated::State;
  if (!expression) {
    return {State::kError, {}, context_.arena.Join({"compilation error: ", expression.error})};
  }
  variable_cost_ = 0;
  const cel::EvalResult result =
      cel::Evaluate(*expression.program, *this, context_.arena, options());
  const std::uint64_t cost = result.cost + variable_cost_;
  if (cost > budget_) return {State::kOutOfBudget, {}, kBudgetMessage};
  budget_ -= cost;
  // For the API server, a match condition of another type matches, and such a validation or audit
  // annotation denies. An error in their place would admit the request under failurePolicy Ignore.
  const bool caller_checks_type = expression.wanted == ResultType::kStringOrNull ||
                                  (expression.wanted == ResultType::kBool && !fails_closed_);
  const doc::Value value =
      caller_checks_type ? result.value : CheckedResult(expression, result.value, context_.arena);
  if (!value.is_error()) return {State::kValue, value, {}};
  return {State::kError,
          {},
          context_.arena.Join({"expression '", expression.source,
                               "' resulted in error: ", cel::ErrorMessage(value)})};
}

ConditionsResult EvaluateMatchConditions(const PolicyCore& policy, const Invocation& invocation,
                                         const MatchedView& view, RequestContext& context) {
  if (policy.match_conditions.empty()) return {};
  return Evaluator(policy, invocation, view, context,
                   {.authorizer = true, .namespace_object = false, .variables = false},
                   kMatchConditionBudget)
      .EvaluateConditions(policy.match_conditions);
}

namespace {

constexpr std::string_view kPolicyPrefix = "failed to configure policy: ";
constexpr std::string_view kBindingPrefix = "failed to configure binding: ";

// How a parameter kind is scoped; `known` is false when the cluster does not have it.
struct ParamScope {
  bool known = false;
  bool namespaced = false;
};

ParamScope FindParamScope(const ParamKind& kind, const RequestContext& context) {
  if (context.types != nullptr) {
    const schema::Kind* found = context.types->FindKind(kind.api_version, kind.kind);
    if (found != nullptr && !found->plural.empty()) return {true, found->namespaced};
  }
  if (context.providers.params != nullptr) {
    const auto namespaced = context.providers.params->Namespaced(kind.api_version, kind.kind);
    if (namespaced) return {true, *namespaced};
  }
  return {};
}

std::string_view UnknownParamKind(const ParamKind& kind, base::Arena& arena) {
  const schema::GroupVersion version = schema::ParseApiVersion(kind.api_version);
  return arena.Join({"failed to find resource referenced by paramKind: '", version.group, "/",
                     version.version, ", Kind=", kind.kind, "'"});
}

// Params always show apiVersion and kind.
doc::Value CompleteParam(const ParamKind& kind, doc::Value param, base::Arena& arena) {
  if (doc::Member(param, "apiVersion") == nullptr) {
    param = doc::WithEntry(arena, param, "apiVersion", doc::Value::String(kind.api_version));
  }
  if (doc::Member(param, "kind") == nullptr) {
    param = doc::WithEntry(arena, param, "kind", doc::Value::String(kind.kind));
  }
  return param;
}

std::string_view ParamKey(std::string_view ns, const doc::Value& param, base::Arena& arena) {
  const doc::Value* metadata = doc::Member(param, "metadata");
  return arena.Join({ns, "/", metadata == nullptr ? "" : metadata->StringAt("name")});
}

// See provider::Params::ShowsLists.
void AddLists(std::span<Invocation> invocations, base::Arena& arena) {
  base::ArenaVector<doc::Value> items{base::ArenaAllocator<doc::Value>(arena)};
  for (const Invocation& invocation : invocations) items.push_back(invocation.params);
  const doc::Value list = doc::MakeList(arena, items);
  for (Invocation& invocation : invocations) {
    if (invocation.params.Find("items") == nullptr) {
      invocation.params = doc::WithEntry(arena, invocation.params, "items", list);
    }
  }
}

std::string_view MissingParam(const ParamKind& kind, const ParamRef& ref, std::string_view ns,
                              base::Arena& arena) {
  const std::string_view slash = ns.empty() ? "" : "/";
  if (!ref.name.empty()) {
    return arena.Join({"its parameter ", kind.kind, " ", ns, slash, ref.name, " does not exist"});
  }
  return arena.Join(
      {"no ", kind.kind, ns.empty() ? "" : " in the namespace ", ns, " matches paramRef.selector"});
}

// Adds one invocation for each parameter object of a binding; `error` when they cannot be had.
void CollectParams(const PolicyCore& policy, const BindingCore& binding, const ParamScope& scope,
                   RequestContext& context, base::ArenaVector<Invocation>& out,
                   std::string_view& error) {
  base::Arena& arena = context.arena;
  const ParamRef& ref = binding.param_ref;
  const ParamKind& kind = policy.param_kind;
  std::string_view ns;
  if (!scope.namespaced) {
    if (!ref.ns.empty()) {
      error = "paramRef.namespace must not be provided for a cluster-scoped `paramKind`";
      return;
    }
  } else if (!ref.ns.empty()) {
    ns = ref.ns;
  } else if (context.request.ns.empty()) {
    error =
        "cannot use namespaced paramRef in policy binding that matches cluster-scoped resources";
    return;
  } else {
    ns = context.request.ns;
  }

  const std::size_t first = out.size();
  const auto add = [&](const doc::Value& param) {
    if (!param.is_map()) {
      error = "a parameter is not an object";
      return;
    }
    out.push_back({&binding, true, CompleteParam(kind, param, arena), ParamKey(ns, param, arena)});
  };
  const provider::Params* params = context.providers.params;
  if (params != nullptr && !ref.name.empty()) {
    const provider::Lookup lookup = params->Find(kind.api_version, kind.kind, ns, ref.name);
    if (lookup.state == provider::Lookup::State::kError) {
      error = arena.CopyString(lookup.error);
      return;
    }
    if (lookup.found()) add(lookup.object);
  } else if (params != nullptr) {
    // A list cannot say that nobody could read it, and no object has an empty name.
    const provider::Lookup lookup = params->Find(kind.api_version, kind.kind, ns, {});
    if (lookup.state == provider::Lookup::State::kError) {
      error = arena.CopyString(lookup.error);
      return;
    }
    const auto add_selected = [&](const std::vector<doc::Value>& all) {
      for (const doc::Value& param : all) {
        if (ref.selector.Matches(match::LabelsOf(param))) add(param);
      }
    };
    add_selected(params->List(kind.api_version, kind.kind, ns));
    if (out.size() == first) add_selected(params->ListUncached(kind.api_version, kind.kind, ns));
    if (params->ShowsLists()) AddLists(std::span(out).subspan(first), arena);
  }
  if (out.size() != first || !error.empty()) return;
  if (context.silences != nullptr && context.silences->IsWanted(policy.info)) {
    context.silences->Note(policy.info, Silence::kNoParam, MissingParam(kind, ref, ns, arena));
  }
  if (ref.deny_if_absent) {
    error = "no params found for policy binding with `Deny` parameterNotFoundAction";
  }
}

// Tells why a policy is not about a request.
void ExplainPolicy(const PolicyCore& policy, RequestContext& context) {
  if (!context.silences->IsWanted(policy.info)) return;
  match::Mismatch why;
  policy.constraints.Match(context.match_context(), &why);
  context.silences->Note(policy.info, SilenceOf(why.about), why.text);
}

// Tells why a binding is not about an object that its policy is about.
void ExplainBinding(const PolicyCore& policy, const BindingCore& binding, RequestContext& context) {
  const PolicyPart part{"binding", binding.name, {}, &binding.span};
  const bool asks_for_policy = context.silences->IsWanted(policy.info);
  if (!context.silences->IsWanted(policy.info, part) && !asks_for_policy) return;
  match::Mismatch lacks;
  binding.match.Match(context.match_context(), &lacks);
  const Silence silence = SilenceOf(lacks.about);
  const std::string_view why = context.arena.Join({"binding ", binding.name, ": ", lacks.text});
  if (asks_for_policy) context.silences->Note(policy.info, silence, why);
  context.silences->Note(policy.info, part, silence, why);
}

bool IsNamespaceKind(const match::GroupVersionKind& kind) {
  return kind.group.empty() && kind.version == "v1" && kind.kind == "Namespace";
}

}  // namespace

PolicyInvocations CollectInvocations(const PolicyCore& policy,
                                     std::span<const BindingCore* const> bindings, bool unbound,
                                     RequestContext& context) {
  PolicyInvocations out(context.arena);
  const auto add_error = [&](const BindingCore* binding, std::string_view text) {
    const std::string_view prefix = binding == nullptr ? kPolicyPrefix : kBindingPrefix;
    out.errors.push_back({binding, context.arena.Join({prefix, text})});
  };
  out.match = policy.constraints.Match(context.match_context());
  if (out.match.error) {
    out.matched = true;
    add_error(nullptr, out.match.error->message);
    return out;
  }
  if (!out.match.matched) {
    if (context.silences != nullptr) ExplainPolicy(policy, context);
    return out;
  }
  out.matched = true;
  ParamScope scope;
  if (policy.param_kind) {
    scope = FindParamScope(policy.param_kind, context);
    if (!scope.known) {
      add_error(nullptr, UnknownParamKind(policy.param_kind, context.arena));
      return out;
    }
  }
  if (unbound) {
    out.invocations.push_back({nullptr, static_cast<bool>(policy.param_kind), {}, {}});
    return out;
  }
  for (const BindingCore* binding : bindings) {
    if (binding->has_match) {
      const match::MatchResult match = binding->match.Match(context.match_context());
      if (match.error) {
        add_error(binding, match.error->message);
        continue;
      }
      if (!match.matched) {
        if (context.silences != nullptr) ExplainBinding(policy, *binding, context);
        continue;
      }
    }
    if (context.silences != nullptr) {
      context.silences->Meet(policy.info, {"binding", binding->name, {}, &binding->span});
    }
    if (!policy.param_kind || !binding->param_ref.present) {
      out.invocations.push_back({binding, static_cast<bool>(policy.param_kind), {}, {}});
      continue;
    }
    std::string_view error;
    CollectParams(policy, *binding, scope, context, out.invocations, error);
    if (!error.empty()) add_error(binding, error);
  }
  return out;
}

void TellUnseen(const PolicyInfo& policy, RequestContext& context) {
  if (context.silences == nullptr || !context.silences->IsWanted(policy)) return;
  const std::string_view what = match::ExemptFromPolicies(context.request)
                                    ? context.request.resource.resource
                                    : "DELETE requests";
  context.silences->Note(policy, Silence::kOtherKind,
                         context.arena.Join({"policies of this kind never see ", what}));
}

ViewResult BuildView(const match::MatchResult& match, RequestContext& context) {
  ViewResult out;
  const match::AdmissionRequest& request = context.request;
  out.view.kind = match.kind;
  out.view.resource = match.resource;
  const auto convert = [&](const doc::Value& object) -> doc::Value {
    if (object.is_null() || match.kind == request.kind) return object;
    const auto converted =
        apiserver::ConvertObject(object, request.kind, match.kind, context.types, context.arena);
    if (converted) return *converted;
    out.conversion_error =
        context.arena.Join({"failed to convert object version: converting (", request.kind.version,
                            ".", request.kind.kind, ") to (", match.kind.version, ".",
                            match.kind.kind, "): unknown conversion"});
    return object;
  };
  out.view.object = convert(request.object);
  out.view.old_object = convert(request.old_object);
  out.view.request = context.RequestValue(match.kind, match.resource);
  if (request.ns.empty() || IsNamespaceKind(request.kind)) return out;

  const provider::Lookup& lookup = context.RequestNamespace();
  switch (lookup.state) {
    case provider::Lookup::State::kFound:
      out.view.namespace_object = lookup.object;
      break;
    case provider::Lookup::State::kUnknown:
      out.view.namespace_object = UnknownNamespace(request.ns, context.arena);
      break;
    case provider::Lookup::State::kNotFound:
      out.fatal = NamespaceNotFound(request.ns, context.arena);
      break;
    case provider::Lookup::State::kError:
      out.fatal = InternalErrorStatus(lookup.error, context.arena);
      break;
  }
  return out;
}

BlamedMember FindBlamedMember(const PolicyCore& policy, const Invocation& invocation,
                              const MatchedView& view, RequestContext& context,
                              const Expression& expression) {
  if (!expression) return {};
  Evaluator evaluator(policy, invocation, view, context, {}, kEvaluationBudget);
  return policy::FindBlamedMember(*expression.program, evaluator, view.object, view.old_object,
                                  context);
}

void ShowExpression(const PolicyCore& policy, const Invocation& invocation, const MatchedView& view,
                    RequestContext& context, std::string path, const Expression& expression,
                    std::string_view name) {
  if (context.observer == nullptr) return;
  Evaluator evaluator(policy, invocation, view, context, {}, kEvaluationBudget);
  ObservedExpression shown;
  shown.policy = &policy.info;
  if (invocation.binding != nullptr) shown.binding = invocation.binding->name;
  shown.path = std::move(path);
  shown.name = name;
  shown.source = expression.source;
  shown.program = expression.program.get();
  context.observer->Observe(shown, evaluator, context);
}

void ShowCommonExpressions(const PolicyCore& policy, const Invocation& invocation,
                           const MatchedView& view, RequestContext& context) {
  for (std::size_t i = 0; i < policy.match_conditions.size(); ++i) {
    const NamedExpression& condition = policy.match_conditions[i];
    ShowExpression(policy, invocation, view, context,
                   Child(Index("spec.matchConditions", i), "expression"), condition.expression,
                   condition.name);
  }
  for (std::size_t i = 0; i < policy.variables.size(); ++i) {
    const NamedExpression& variable = policy.variables[i];
    ShowExpression(policy, invocation, view, context,
                   Child(Index("spec.variables", i), "expression"), variable.expression,
                   variable.name);
  }
}

}  // namespace portcullis::policy::native
