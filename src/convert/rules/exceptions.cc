// Converts a classic PolicyException into exceptions of policies.kyverno.io, one for each distinct
// set of match conditions. The results must agree with src/policy/kyverno/classic/exceptions.cc.

#include <algorithm>
#include <cstdint>

#include "analysis/analysis.h"
#include "autogen/native.h"
#include "base/text.h"
#include "convert/language/conditions.h"
#include "convert/language/text_tests.h"
#include "convert/rules/documents.h"
#include "convert/rules/spec_writer.h"
#include "convert/tree/simplify.h"
#include "doc/accessors.h"
#include "model/exception.h"
#include "model/policy.h"
#include "policy/kyverno/common/exception_scope.h"
#include "policy/kyverno/common/exempt_containers.h"
#include "policy/kyverno/common/ttl.h"

namespace portcullis::convert {
namespace {

using doc::Value;

std::vector<std::string> RuleNamesFor(const model::Exception& exception, const Source& source) {
  const model::PolicyId policy{source.ns.empty() ? "ClusterPolicy" : "Policy", source.ns,
                               source.name};
  std::vector<std::string> out;
  for (const model::PolicyReference& reference : exception.references) {
    if (reference.Names(policy))
      out.insert(out.end(), reference.rules.begin(), reference.rules.end());
  }
  return out;
}

// Returns CEL that is true for the requests whose rule is among an exception's `names`. Generated
// rules for Pod controllers, such as `autogen-check-image`, must be named separately, unless the
// exception is for single containers.
Expr NamesRule(const std::vector<std::string>& names, bool for_containers, const Rule& rule) {
  const auto is_own = [&](const std::string& name) { return base::WildcardMatch(name, rule.name); };
  if (for_containers && std::ranges::any_of(names, is_own)) return Bool(true);
  std::vector<std::string> kinds;
  std::size_t named = 0;
  for (const Resource& resource : rule.selection.resources) {
    if (std::ranges::none_of(names, [&](const std::string& name) {
          return base::WildcardMatch(name, resource.rule_name);
        }))
      continue;
    ++named;
    if (std::ranges::count(kinds, resource.kind) == 0) kinds.push_back(resource.kind);
  }
  if (named == rule.selection.resources.size()) return Bool(true);
  return MatchesAnyWildcard(
      Select(SubjectOf(rule.selection, View::kRequest), "kind", false, Type::kString), kinds);
}

// Returns true if the rule's anchors, preconditions or context entries look at containers. After
// conversion they may be part of a validation, which does not see exempt containers. Exempting the
// container that they look for would then switch off the whole policy.
bool HasGuardOnContainers(const Rule& rule, const Source& source) {
  const auto is_guard = [](std::string_view place) {
    return place.starts_with("preconditions") || place.starts_with("celPreconditions") ||
           place.starts_with("context") || place.contains("foreach/preconditions");
  };
  const auto guards_containers = [&](const auto& read) {
    const std::string_view list = std::string_view(read.first).substr(read.first.rfind('/') + 1);
    return (list == "containers" || list == "initContainers" || list == "ephemeralContainers") &&
           std::ranges::any_of(read.second.places, is_guard);
  };
  return policy::kyverno::HasAnchorOnContainers(rule.body) ||
         std::ranges::any_of(analysis::ClassicRule(source.document, rule.body).reads,
                             guards_containers);
}

// Returns the new exception's match conditions for the requests of one rule, or null if it exempts
// none of them.
Value ConditionsFor(const Value& spec, const Expr& is_named, Rule rule, const Source& source,
                    Job& job) {
  // The conditions of an exception are about the controller itself, and not about its Pod.
  for (Resource& resource : rule.selection.resources) resource.is_controller = false;
  const Scope scope = ScopeOf(rule, source, job);
  const bool writes = rule.decoded.runs_later();
  BlockReading reading = ReadingOf(rule, scope);
  if (writes) reading.operation = nullptr;
  reading.selects_namespaces = true;
  reading.has_own_labels = !writes;
  const Job::Place place(job, "spec", false);
  // Test the namespace too, because `policyRefs` has none and would also match policies of the same
  // name in other namespaces.
  const Expr is_own =
      source.ns.empty() || source.is_native
          ? Bool(true)
          : Equal(Select(Name("request"), "namespace", false, Type::kString), Text(source.ns));
  const Expr matches = Simplify(
      And({is_own, is_named, InBlock(MapAt(spec, "match"), rule.selection, reading, job)}));
  const Verdict verdict =
      TranslateConditions(spec, "conditions", scope.WithReader(ConditionReader::OfException()));
  if (IsFalse(Tidy(matches))) return {};
  if (rule.decoded.type == model::RuleType::kMutateExisting)
    job.Decline(
        "an exception of a MutatingPolicy is about the targets, and a classic one about the "
        "trigger");
  SpecWriter writer(rule.selection, source, job);
  std::vector<Value> out;
  // When the conditions of a classic exception end in an error, the exception exempts nothing, but
  // a generate or mutate-existing rule (`writes`) still does not run. So for those rules, the new
  // exception also matches on an error. For a native policy, the match conditions stay unnamed
  // here, because they later take the exception's name.
  for (const auto& [name, test] :
       {std::pair{"match", matches},
        std::pair{"conditions", writes ? Or(verdict.holds, verdict.error) : verdict.holds}}) {
    if (!IsTrue(test))
      out.push_back(
          writer.Named(source.is_native ? "" : name, writer.WriteInline(test, Type::kBool)));
  }
  if (out.empty())
    out.push_back(writer.Named(source.is_native ? "" : "always", Value::String("true")));
  return doc::MakeList(job.arena(), out);
}

// Turns the exception's time to live into a fixed end time, if that is known. A time to live counts
// from an object's creation, so it would start again for the new exception.
Value WithSameEnd(const Value& converted, const Value& exception, Job& job) {
  const auto ttl = policy::kyverno::ReadTimeToLive(exception, 0);
  if (!ttl || !ttl->error.empty()) return converted;
  if (!policy::kyverno::KnownEndOfLife(exception)) {
    job.Differs(
        "The time to live of an exception starts again when you apply the new one. Convert with "
        "--cluster to keep its end");
    return converted;
  }
  if (MapAt(exception, "metadata").StringAt("creationTimestamp").empty()) return converted;
  const doc::Path path{"metadata", "labels", std::string(policy::kyverno::kTtlLabel)};
  const std::int64_t end = std::clamp<std::int64_t>(ttl->end, 0, INT64_MAX / go::kUnixSecond);
  const std::string label = policy::kyverno::TtlLabelAfter(end * go::kUnixSecond, 0);
  return doc::SetAt(job.arena(), converted, path, doc::MakeString(job.arena(), label))
      .value_or(converted);
}

}  // namespace

std::vector<Value> ConvertException(const Value& exception, const Source& source,
                                    const Drafts& drafts, Job& job) {
  base::Arena& arena = job.arena();
  const Value spec = MapAt(exception, "spec");
  const model::Exception decoded = model::DecodeException(exception);
  const bool for_containers = decoded.containers.has_value();
  const std::string prefix(for_containers ? model::kContainersPrefix : "");
  const std::vector<std::string> names = RuleNamesFor(decoded, source);
  if (!doc::Items(spec, "podSecurity").empty()) {
    const Job::Place place(job, "spec.podSecurity", false);
    job.Decline("exceptions for single Pod Security controls are not converted");
  }
  struct Group {
    Value conditions;
    std::vector<Value> references;
  };
  std::vector<Group> groups;
  for (const Draft& draft : drafts) {
    if (for_containers && draft.kind != "ValidatingPolicy") continue;
    const Expr is_named = NamesRule(names, for_containers, draft.rules[0]);
    if (std::ranges::any_of(draft.rules, [&](const Rule& rule) {
          return !Same(NamesRule(names, for_containers, rule), is_named);
        }))
      job.Decline("it names only some of the mutations that become one policy",
                  "move the rules that it names to a policy of their own");
    if (IsFalse(is_named)) continue;
    if (for_containers && HasGuardOnContainers(draft.rules[0], source))
      job.Decline("it exempts a container, and the anchors or preconditions of the rule " +
                  draft.rules[0].name + " look at containers");
    Rule joint = draft.rules[0];
    for (const Rule& rule : draft.rules) joint.selection.Add(rule.selection);
    const Value conditions = ConditionsFor(spec, is_named, joint, source, job);
    if (conditions.is_null()) continue;
    auto group = std::ranges::find_if(
        groups, [&](const Group& g) { return doc::DataEqual(g.conditions, conditions); });
    if (group == groups.end()) group = groups.insert(group, {conditions, {}});
    group->references.push_back(MapWithoutEmptyContainers(
        arena, {{"name", doc::MakeString(arena, prefix + draft.name)},
                {"kind", doc::MakeString(arena, KindOf(draft, source))}}));
  }
  if (!groups.empty() && !model::DecodeSettings(spec).in_background &&
      source.settings.in_background)
    job.Differs(difference::kExceptionsInScans);
  const bool is_alone =
      groups.size() == 1 && std::ranges::all_of(decoded.references, [&](const auto& reference) {
        return reference.name == decoded.references.front().name;
      });
  std::vector<Value> out;
  for (const Group& group : groups) {
    std::string name(MapAt(exception, "metadata").StringAt("name"));
    if (!is_alone && !source.ns.empty()) name.append("-").append(source.ns);
    if (!is_alone)
      name.append("-").append(group.references[0].StringAt("name").substr(prefix.size()));
    out.push_back(MapWithoutEmptyContainers(
        arena, {{"apiVersion", Value::String(kCelPolicyVersion)},
                {"kind", Value::String("PolicyException")},
                {"metadata", MetadataFor(exception, name, true, arena)},
                {"spec", MapWithoutEmptyContainers(
                             arena, {{"policyRefs", doc::MakeList(arena, group.references)},
                                     {"matchConditions", group.conditions}})}}));
    out.back() = WithSameEnd(out.back(), exception, job);
  }
  return out;
}

}  // namespace portcullis::convert
