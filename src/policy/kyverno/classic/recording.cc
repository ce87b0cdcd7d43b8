#include "policy/kyverno/classic/recording.h"

#include <algorithm>
#include <initializer_list>
#include <string_view>

#include "doc/accessors.h"
#include "doc/metadata.h"
#include "jmespath/jmespath.h"
#include "variables/template.h"

namespace portcullis::policy::kyverno::classic {
namespace {

// Returns true if the path leads to, or into, a part of the request that the controllers may see
// differently than the webhook.
bool ReachesUnsteadyPart(const jmespath::KeyPath& path) {
  const auto reaches = [&path](std::initializer_list<std::string_view> part) {
    const auto [in_path, in_part] = std::ranges::mismatch(path, part);
    return in_path == path.end() || in_part == part.end();
  };
  // The write gives the object a new resourceVersion, and roles are looked up again. The journal
  // does not keep the other parts.
  return reaches({"request", "object", "metadata", "resourceVersion"}) ||
         reaches({"request", "roles"}) || reaches({"request", "clusterRoles"}) ||
         reaches({"request", "object", "metadata", "managedFields"}) ||
         reaches({"request", "oldObject", "metadata", "managedFields"}) ||
         reaches({"request", "requestKind"}) || reaches({"request", "requestResource"}) ||
         reaches({"request", "requestSubResource"});
}

bool CallsUnsteadyFunction(const jmespath::Expression& expression) {
  return expression.reads_clock() || expression.is_random();
}

bool IsSteadyExpression(const jmespath::Expression& expression) {
  return !CallsUnsteadyFunction(expression) && !expression.reads_whole_root() &&
         std::ranges::none_of(expression.root_paths(), ReachesUnsteadyPart);
}

// An expression that is put together from other `{{ }}` variables may read anything.
bool HasSteadyVariables(const doc::Value& part) {
  base::Arena arena;
  const auto compiled = variables::Template::Compile(part, {}, arena);
  return std::ranges::all_of(compiled.holes(), [](const variables::Hole& hole) {
    return hole.expression != nullptr && IsSteadyExpression(*hole.expression);
  });
}

// Entries of the other kinds are lookups, so a request is recorded as soon as it needs one of them.
bool IsSteadyOrLookup(const doc::Value& entry) {
  const doc::Value variable = doc::MapAt(entry, "variable");
  if (!HasSteadyVariables(variable)) return false;
  const std::string_view query = variable.StringAt("jmesPath");
  if (query.empty()) return true;
  base::Arena arena;
  if (!variables::Template::Compile(doc::Value::String(query), {}, arena).holes().empty())
    return false;
  const auto parsed = jmespath::Expression::Parse(query);
  if (!parsed.ok()) return false;
  // The paths of the query start at the entry's `value`, if it has one.
  return doc::Member(variable, "value") != nullptr ? !CallsUnsteadyFunction(*parsed)
                                                   : IsSteadyExpression(*parsed);
}

// Returns true if the controllers will see the same `request.name` and `request.namespace`. They
// take both from the object if the request deletes a collection, or if it creates an object whose
// name is generated or mutated.
bool HasFinalName(const match::AdmissionRequest& request) {
  if (request.name.empty()) return false;
  if (request.operation != match::Operation::kCreate || !request.sub_resource.empty()) return true;
  const bool is_namespace =
      request.resource.group.empty() && request.resource.resource == "namespaces";
  return request.name == MetadataText(request.object, "name") &&
         (!is_namespace || request.ns == request.name);
}

}  // namespace

bool HasSteadyPreconditions(const doc::Value& rule) {
  const doc::Value* preconditions = doc::Member(rule, "preconditions");
  return preconditions != nullptr && HasSteadyVariables(*preconditions) &&
         std::ranges::all_of(doc::Items(rule, "context"), IsSteadyOrLookup);
}

bool IsSkippedWithoutLookups(const Policy& policy, const Rule& rule, Context& context) {
  if (!rule.has_steady_preconditions || !HasFinalName(context.request().request)) return false;
  const Context::Level level(context);
  context.BeginRule(policy.info, rule.name);
  context.Register(rule.entries);
  context.ForbidLookups(true);
  const ConditionsAnswer answer = rule.preconditions.Evaluate(context, context.arena());
  context.ForbidLookups(false);
  // The `default` of a variable hides the error of a forbidden lookup or of an exhausted budget, so
  // the answer alone does not show them.
  return !answer.holds && answer.error.empty() && !context.HasFailedEntry() &&
         !context.request().IsOverBudget();
}

}  // namespace portcullis::policy::kyverno::classic
