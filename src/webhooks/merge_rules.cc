#include "webhooks/merge_rules.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "doc/literals.h"
#include "webhooks/risks.h"

namespace portcullis::webhooks {
namespace {

using doc::Value;
using match::Operation;
using match::Rule;
using match::Scope;
using Texts = std::set<std::string>;

std::string ResourceText(const match::ResourcePattern& pattern) {
  return pattern.subresource.empty() ? pattern.resource
                                     : pattern.resource + "/" + pattern.subresource;
}

// The scope of a known resource, if the rule is about it at all.
Scope ExactScope(const std::string& group, const match::ResourcePattern& resource, Scope scope,
                 const schema::TypeTable& types) {
  const schema::Kind* kind = types.PreferredResource(group, resource.resource);
  if (kind == nullptr) return scope;
  const Scope own = kind->namespaced ? Scope::kNamespaced : Scope::kCluster;
  return scope == Scope::kAny || scope == own ? own : Scope::kNever;
}

bool SameRequests(const Rule& a, const Rule& b) { return IsCovered(a, b) && IsCovered(b, a); }

// Joins rules that differ in their operations only, then drops those that add nothing.
std::vector<Rule> Reduced(std::vector<Rule> rules) {
  std::map<std::tuple<std::string, std::string, std::string, Scope>, Rule> joined;
  for (Rule& rule : rules) {
    const auto [it, is_new] = joined.try_emplace(
        {rule.groups[0], rule.versions[0], ResourceText(rule.resources[0]), rule.scope}, rule);
    if (!is_new) it->second.operations |= rule.operations;
  }
  std::vector<Rule> all;
  for (auto& [key, rule] : joined) all.push_back(std::move(rule));
  std::vector<Rule> out;
  for (std::size_t i = 0; i < all.size(); ++i) {
    const auto covers = [&](std::size_t k) {
      return k != i && IsCovered(all[i], all[k]) && (k < i || !SameRequests(all[i], all[k]));
    };
    bool covered = false;
    for (std::size_t k = 0; k < all.size() && !covered; ++k) covered = covers(k);
    if (!covered) out.push_back(all[i]);
  }
  return out;
}

Value Operations(std::uint8_t operations, base::Arena& arena) {
  std::vector<Value> out;
  for (std::size_t i = 0; i < match::kOperationCount; ++i) {
    if ((operations >> i & 1U) == 0) continue;
    out.push_back(Value::String(match::OperationName(static_cast<Operation>(i))));
  }
  return doc::MakeList(arena, out);
}

std::string_view ScopeText(Scope scope) {
  return scope == Scope::kCluster ? "Cluster" : scope == Scope::kNamespaced ? "Namespaced" : "*";
}

}  // namespace

std::vector<Rule> SingleRules(std::span<const Rule> rules, const schema::TypeTable& types,
                              bool mutating) {
  std::vector<Rule> out;
  for (const Rule& rule : rules) {
    for (const std::string& group : rule.groups) {
      for (const std::string& version : rule.versions) {
        for (const match::ResourcePattern& resource : rule.resources) {
          std::uint8_t operations = rule.operations;
          if (mutating) operations &= static_cast<std::uint8_t>(~BitOf(Operation::kDelete));
          // Only subresources are connected to.
          if (resource.subresource.empty()) {
            operations &= static_cast<std::uint8_t>(~BitOf(Operation::kConnect));
          }
          const Scope scope = ExactScope(group, resource, rule.scope, types);
          if (operations == 0 || scope == Scope::kNever) continue;
          out.push_back({{group}, {version}, {resource}, {}, operations, scope});
        }
      }
    }
  }
  return out;
}

std::vector<Rule> BoundedRules(std::vector<Rule> rules, std::size_t most) {
  const auto is_name = [](const std::string& text, std::size_t longest) {
    return text == "*" ||
           (text.size() <= longest &&
            text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-.") == std::string::npos);
  };
  std::uint8_t operations = 0;
  for (Rule& rule : rules) {
    std::erase_if(rule.groups, [&](const std::string& group) { return !is_name(group, 253); });
    std::erase_if(rule.versions, [&](const std::string& version) {
      return version.empty() || !is_name(version, 63);
    });
    std::erase_if(rule.resources, [&](const match::ResourcePattern& pattern) {
      return pattern.resource.empty() || !is_name(pattern.resource, 63) ||
             pattern.subresource.size() > 63;
    });
    operations |= rule.operations;
  }
  // Counts distinct combinations, with long names counting as several.
  const auto fits = [&] {
    std::set<std::string> seen;
    std::size_t size = 0;
    for (const Rule& rule : rules) {
      if (rule.groups.size() * rule.versions.size() * rule.resources.size() > most) return false;
      for (const std::string& group : rule.groups) {
        for (const std::string& version : rule.versions) {
          for (const match::ResourcePattern& resource : rule.resources) {
            const auto [text, is_new] =
                seen.insert(group + " " + version + " " + ResourceText(resource));
            if (is_new) size += 1 + text->size() / 100;
          }
        }
      }
      if (size > most) return false;
    }
    return true;
  };
  if (fits()) return rules;
  for (Rule& rule : rules) rule.groups = rule.versions = {"*"};
  if (fits()) return rules;
  const bool namespaced =
      std::ranges::all_of(rules, [](const Rule& rule) { return rule.scope == Scope::kNamespaced; });
  return {
      {{"*"}, {"*"}, {{"*", "*"}}, {}, operations, namespaced ? Scope::kNamespaced : Scope::kAny}};
}

bool MayOverlap(std::span<const Rule> a, std::span<const Rule> b) {
  const auto same = [](const std::string& x, const std::string& y) {
    return x == y || x == "*" || y == "*";
  };
  const auto same_resource = [&](const match::ResourcePattern& x, const match::ResourcePattern& y) {
    return same(x.resource, y.resource) && same(x.subresource, y.subresource);
  };
  const auto overlap = [&](const Rule& x, const Rule& y) {
    return (x.operations & y.operations) != 0 &&
           std::ranges::find_first_of(x.resources, y.resources, same_resource) != x.resources.end();
  };
  return std::ranges::find_first_of(a, b, overlap) != a.end();
}

Value MergedRules(std::span<const Rule> rules, const schema::TypeTable& types, bool mutating,
                  base::Arena& arena) {
  // Resources with the same versions of the same group, asked about alike, stand in one rule.
  std::map<std::tuple<std::string, std::string, Scope, std::uint8_t>, Texts> versions;
  for (const Rule& rule : Reduced(SingleRules(rules, types, mutating))) {
    versions[{rule.groups[0], ResourceText(rule.resources[0]), rule.scope, rule.operations}].insert(
        rule.versions[0]);
  }
  std::map<std::tuple<std::string, Texts, Scope, std::uint8_t>, Texts> resources;
  for (const auto& [key, list] : versions) {
    const auto& [group, resource, scope, operations] = key;
    resources[{group, list, scope, operations}].insert(resource);
  }
  std::vector<Value> out;
  for (const auto& [key, list] : resources) {
    const auto& [group, version_list, scope, operations] = key;
    const doc::MapEntry entries[] = {
        {Value::String("apiGroups"), doc::MakeStringList(arena, {group})},
        {Value::String("apiVersions"), doc::MakeStringList(arena, version_list)},
        {Value::String("resources"), doc::MakeStringList(arena, list)},
        {Value::String("operations"), Operations(operations, arena)},
        {Value::String("scope"), Value::String(ScopeText(scope))}};
    out.push_back(doc::MakeMap(arena, entries));
  }
  return doc::MakeList(arena, out);
}

}  // namespace portcullis::webhooks
