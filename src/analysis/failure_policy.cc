#include "analysis/failure_policy.h"

#include <algorithm>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "analysis/requests.h"
#include "doc/accessors.h"
#include "model/cel_spec.h"
#include "schema/schema.h"

namespace portcullis::analysis {
namespace {

// Returns true if the pattern names Namespaces or one custom resource. `group` may be "*".
bool NamesNamespacesOrCustomResource(std::string_view group,
                                     const match::ResourcePattern& pattern) {
  if (pattern.resource == "*" || !pattern.subresource.empty()) return false;
  if (pattern.resource == "namespaces" && (group.empty() || group == "*")) return true;
  static const std::vector<const schema::Kind*> kBuiltIn = schema::TypeTable::Builtin().All();
  return std::ranges::none_of(kBuiltIn, [&](const schema::Kind* kind) {
    return group == "*" ? kind->plural == pattern.resource : kind->group == group;
  });
}

// Adds the parts of `rule` to `out` for a policy that fails closed only for guarded creations.
void SplitOffCreations(const match::Rule& rule, RulesByFailurePolicy& out) {
  constexpr std::uint8_t kCreate = BitOf(match::Operation::kCreate);
  const auto add = [&](std::vector<match::Rule>& list, const match::ResourcePattern& pattern,
                       const std::vector<std::string>& groups, int operations) {
    if (groups.empty() || operations == 0) return;
    match::Rule& part = list.emplace_back(rule);
    part.groups = groups;
    part.resources = {pattern};
    part.operations = static_cast<std::uint8_t>(operations);
  };
  for (const match::ResourcePattern& pattern : rule.resources) {
    std::vector<std::string> guarded;
    std::vector<std::string> others;
    for (const std::string& group : rule.groups)
      (NamesNamespacesOrCustomResource(group, pattern) ? guarded : others).push_back(group);
    add(out.fail, pattern, guarded, rule.operations & kCreate);
    add(out.ignore, pattern, guarded, rule.operations & ~kCreate);
    add(out.ignore, pattern, others, rule.operations);
  }
}

}  // namespace

RulesByFailurePolicy SplitByFailurePolicy(const doc::Value& policy,
                                          std::span<const match::Rule> rules,
                                          bool guards_creations) {
  const doc::Value written =
      doc::FieldAt(policy, {"metadata", "annotations", "portcullis/failure-policy"});
  RulesByFailurePolicy out;
  if (written.is_string()) {
    (written.as_string() == "Ignore" ? out.ignore : out.fail).assign_range(rules);
  } else if (guards_creations) {
    for (const match::Rule& rule : rules) SplitOffCreations(rule, out);
  } else {
    out.ignore.assign_range(rules);
  }
  return out;
}

RulesByFailurePolicy SplitByFailurePolicy(const Rule& rule, bool defaults_to_ignore) {
  if (rule.family != policy::Family::kKyvernoCel || rule.type != Type::kGenerate ||
      !model::CelSpec(rule.spec).on_admission())
    return {};
  std::vector<match::Rule> rules;
  for (const doc::Value& one : model::CelSpec(rule.spec).constraints().rules())
    rules.push_back(match::Rule::FromValue(one));
  return SplitByFailurePolicy(rule.document, rules, !defaults_to_ignore && ReadsRequester(rule));
}

}  // namespace portcullis::analysis
