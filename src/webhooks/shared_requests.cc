// Works out which requests one shared webhook can answer for policies that would otherwise need
// separate webhooks. The rules that are indexed with [0] here each name a single resource.

#include "webhooks/shared_requests.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "base/join.h"
#include "match/match_resources.h"
#include "webhooks/protected_requests.h"
#include "webhooks/risks.h"

namespace portcullis::webhooks {
namespace {

using match::Rule;

// Returns true if the rule's API group, resource or subresource is `*`.
bool HasWildResource(const Rule& rule) {
  return rule.groups[0] == "*" || rule.resources[0].resource == "*" ||
         rule.resources[0].subresource == "*";
}

// Returns the operations, as bits, with which the rules match `subresource` in the version of
// `kind`.
unsigned OperationsOn(const schema::Kind& kind, const std::string& subresource,
                      std::span<const Rule> rules) {
  const auto fits = [](const std::string& pattern, std::string_view text) {
    return pattern == "*" || pattern == text;
  };
  unsigned out = 0;
  for (const Rule& rule : rules) {
    if (fits(rule.groups[0], kind.group) && fits(rule.versions[0], kind.version) &&
        fits(rule.resources[0].resource, kind.plural) &&
        fits(rule.resources[0].subresource, subresource))
      out |= rule.operations;
  }
  return out;
}

// Returns the list of versions of each known resource that the rule names.
std::vector<std::vector<const schema::Kind*>> ResourcesNamedBy(const Rule& rule,
                                                               const schema::TypeTable& types) {
  const std::string& group = rule.groups[0];
  const std::string& resource = rule.resources[0].resource;
  std::set<std::pair<std::string_view, std::string_view>> names;
  if (group != "*" && resource != "*") {
    names.emplace(group, resource);
  } else {
    for (const schema::Kind* kind : types.All()) {
      if ((group == "*" || group == kind->group) && (resource == "*" || resource == kind->plural))
        names.emplace(kind->group, kind->plural);
    }
  }
  std::vector<std::vector<const schema::Kind*>> out;
  for (const auto& name : names) {
    out.push_back(match::EquivalentKinds(types, name.first, name.second));
    if (out.back().empty()) out.pop_back();
  }
  return out;
}

}  // namespace

std::vector<Rule> ShareableRules(std::span<const Rule> rules, const schema::TypeTable& types) {
  std::map<std::tuple<std::string, std::string, std::string>, Rule> joined;
  for (const Rule& rule : rules) {
    if (HasWildResource(rule) || ProtectedUseOf({&rule, 1}).matched != 0) continue;
    const match::ResourcePattern& resource = rule.resources[0];
    const auto versions = match::EquivalentKinds(types, rule.groups[0], resource.resource);
    if (versions.size() != 1 || OperationsOn(*versions[0], resource.subresource, {&rule, 1}) == 0)
      continue;
    joined.try_emplace({rule.groups[0], resource.resource, resource.subresource}, rule)
        .first->second.operations |= rule.operations;
  }
  std::vector<Rule> out;
  for (auto& [name, rule] : joined) out.push_back(std::move(rule));
  return out;
}

std::vector<Rule> RemoveShared(std::vector<Rule>& rules, std::span<const Rule> shared) {
  std::vector<Rule> left;
  for (const Rule& one : shared) {
    bool is_left = false;
    for (Rule& rule : rules) {
      if (!Overlap(rule, one)) continue;
      is_left = is_left || HasWildResource(rule);
      if (!HasWildResource(rule)) rule.operations &= static_cast<std::uint8_t>(~one.operations);
    }
    if (is_left) left.push_back(one);
  }
  std::erase_if(rules, [](const Rule& rule) { return rule.operations == 0; });
  return left;
}

std::string ConditionExcept(std::span<const Rule> shared) {
  std::set<std::string> requests;
  for (const Rule& rule : shared) {
    for (std::size_t i = 0; i < match::kOperationCount; ++i) {
      if ((rule.operations >> i & 1U) == 0) continue;
      requests.insert("'" + std::string(match::OperationName(static_cast<match::Operation>(i))) +
                      " " + rule.groups[0] + "/" + rule.resources[0].resource + "/" +
                      rule.resources[0].subresource + "'");
    }
  }
  return "!(request.operation + ' ' + request.resource.group + '/' + request.resource.resource + "
         "'/' + (has(request.subResource) ? request.subResource : '') in [" +
         base::Join(requests) + "])";
}

std::string NamedVersions(std::span<const Rule> rules, const schema::TypeTable& types,
                          bool only_unconvertible) {
  std::set<std::string> out;
  for (const Rule& rule : rules) {
    const match::ResourcePattern& resource = rule.resources[0];
    if (rule.groups[0] == "*" && rule.versions[0] == "*") continue;
    const auto resources = ResourcesNamedBy(rule, types);
    if (resources.empty() && rule.versions[0] != "*" && !only_unconvertible)
      out.insert(rule.groups[0] + "/" + rule.versions[0] + "/" + resource.resource);
    for (const std::vector<const schema::Kind*>& versions : resources) {
      if (only_unconvertible && !versions[0]->has_conversion_webhook) continue;
      std::vector<unsigned> operations;
      for (const schema::Kind* version : versions)
        operations.push_back(OperationsOn(*version, resource.subresource, rules));
      if (std::ranges::count(operations, operations[0]) == std::ssize(operations)) continue;
      std::string text = match::GroupResourceString(versions[0]->group, versions[0]->plural) + "/" +
                         resource.subresource;
      for (const unsigned bits : operations) text += " " + std::to_string(bits);
      out.insert(std::move(text));
    }
  }
  return base::Join(out);
}

}  // namespace portcullis::webhooks
