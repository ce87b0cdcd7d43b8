#include "background/excluded_users.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "analysis/analysis.h"
#include "background/cluster/objects.h"
#include "cel/check/environments.h"
#include "cel/eval/program.h"
#include "model/field_names.h"

namespace portcullis::background {
namespace {

using doc::Value;

// The users that an exclusion or a match condition can treat differently from an ordinary user.
enum class Users : std::uint8_t { kNobody, kKubelets, kAnybody };

Users UsersNamed(std::string_view name) {
  return name == "system:nodes" || name.starts_with("system:node:") ? Users::kKubelets
                                                                    : Users::kAnybody;
}

// Returns the users that the webhooks' match conditions can single out.
Users UsersOfConditions(const Value& conditions) {
  if (!conditions.is_list()) return Users::kNobody;
  base::Arena arena;
  const std::vector<analysis::Rule> rules = analysis::RulesOf(MapWithoutUnset(
      arena, {{"kind", "ValidatingAdmissionPolicy"},
              {"spec", MapWithoutUnset(arena, {{model::field::kMatchConditions, conditions}})}}));
  Users out = Users::kNobody;
  for (const auto& [path, read] : rules.front().reads) {
    if (analysis::IsWithin(path, "authorizer")) return Users::kAnybody;
    if (!rules.front().ReadsWhole(path) ||
        (path != "request" && !analysis::IsWithin(path, "request/userInfo")))
      continue;
    if (read.constants.empty()) return Users::kAnybody;
    for (const std::string& name : read.constants) out = std::max(out, UsersNamed(name));
  }
  return out;
}

Users ExcludedUsers(const webhooks::RequestFilter& filter, const Value& conditions) {
  Users out = UsersOfConditions(conditions);
  for (const auto* names :
       {&filter.groups(), &filter.usernames(), &filter.roles(), &filter.cluster_roles()}) {
    for (const std::string& name : *names) {
      if (!name.starts_with('!')) out = std::max(out, UsersNamed(name));
    }
  }
  return out;
}

// Returns true if the condition holds for every request of an ordinary user about the object.
// Fields that a watch does not show are left out, so that reading them is an error.
bool AlwaysHolds(std::string_view expression, const ApiResource& resource, const Value& object) {
  const auto environment = std::make_shared<cel::Env>(cel::EnvironmentByName("cel"));
  environment->options = cel::EnvironmentByName("cel")->options;
  for (const std::string_view name : {"request", "object", "oldObject"})
    environment->AddVariable(name, &cel::types::kDyn);
  cel::CompileFailure failure;
  const auto program = cel::Compile(environment, expression, failure);
  if (program == nullptr) return false;
  base::Arena arena;
  const auto named = [&](std::string_view field, std::string_view name) {
    return MapWithoutUnset(
        arena,
        {{"group", Value::String(resource.group)}, {"version", resource.version}, {field, name}});
  };
  const match::AdmissionRequest about = RequestFor(resource, object);
  const Value user =
      MapWithoutUnset(arena, {{"username", "somebody"}, {"groups", Value::List({})}});
  for (const std::string_view operation : {"CREATE", "UPDATE", "DELETE"}) {
    cel::MapActivation variables;
    variables.Bind("request",
                   MapWithoutUnset(arena, {{"operation", operation},
                                           {"kind", named("kind", resource.kind)},
                                           {"requestKind", named("kind", resource.kind)},
                                           {"resource", named("resource", resource.plural)},
                                           {"requestResource", named("resource", resource.plural)},
                                           {"name", about.name},
                                           {"namespace", about.ns},
                                           {"dryRun", Value::Bool(false)},
                                           {"userInfo", user}}));
    if (!object.is_null()) {
      variables.Bind("object", operation == "DELETE" ? Value() : object);
      if (operation != "UPDATE")
        variables.Bind("oldObject", operation == "CREATE" ? Value() : object);
    }
    const Value result = cel::Evaluate(*program, variables, arena, {}).value;
    if (!result.is_bool() || !result.as_bool()) return false;
  }
  return true;
}

// Returns true if the Node authorizer and the NodeRestriction plugin let a kubelet write the
// object. Writes to the status do not count, because the status is no part of a trigger.
bool MayBeOfKubelet(const ApiResource& resource, const Value& object) {
  constexpr std::string_view kWritten[] = {"nodes",
                                           "csinodes.storage.k8s.io",
                                           "leases.coordination.k8s.io",
                                           "certificatesigningrequests.certificates.k8s.io",
                                           "events",
                                           "events.events.k8s.io"};
  if (resource.name() != "pods") return std::ranges::count(kWritten, resource.name()) != 0;
  // Only its kubelet sends a DELETE request for an evicted Pod.
  const auto is_eviction = [](const Value& condition) {
    return condition.StringAt("reason") == "EvictionByEvictionAPI";
  };
  return object.is_null() ||
         !FieldAt(object, {"metadata", "annotations", "kubernetes.io/config.mirror"}).is_null() ||
         std::ranges::any_of(doc::Items(MapAt(object, "status"), "conditions"), is_eviction);
}

}  // namespace

bool ExcludesUsers(const webhooks::RequestFilter& filter, const Value& conditions) {
  return ExcludedUsers(filter, conditions) == Users::kAnybody;
}

bool MayBeOfExcludedUser(const PolicyView& view, const ApiResource& resource, const Value& object) {
  if (view.filter == nullptr) return false;
  const Value& conditions = view.selectors.conditions;
  const Users excluded = ExcludedUsers(*view.filter, conditions);
  const auto may_fail = [&](const Value& condition) {
    return !AlwaysHolds(condition.StringAt("expression"), resource, object);
  };
  return excluded == Users::kAnybody ||
         (excluded == Users::kKubelets && MayBeOfKubelet(resource, object)) ||
         (conditions.is_list() && std::ranges::any_of(conditions.as_list(), may_fail));
}

}  // namespace portcullis::background
