#include "server/widened_cleanup.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.h"
#include "doc/accessors.h"
#include "doc/value.h"
#include "model/cel_spec.h"
#include "policy/common/field_errors.h"
#include "policy/common/kinds.h"
#include "policy/kyverno/classic/match.h"

namespace portcullis::server {
namespace {

using policy::kyverno::classic::Block;
using policy::kyverno::classic::KindPattern;

// A filter of a cleanup policy's `match`.
struct CleanupFilter {
  doc::Value resources;
  std::string path;
  std::vector<KindPattern> kinds;
  // The keys that limit the filter beyond its kinds. An empty list is a limit too, because it
  // matches nothing. A list with "*" is none.
  std::set<std::string_view> limits;
};

std::vector<CleanupFilter> CleanupFiltersOf(const doc::Value& policy) {
  const doc::Value match = doc::MapAt(policy, {"spec", "match"});
  const Block block = Block::Compile(match);
  const bool is_flat = block.form() == Block::Form::kFlat;
  const std::string_view list = block.form() == Block::Form::kAny ? "any" : "all";
  std::vector<CleanupFilter> out;
  for (std::size_t i = 0; i < block.filters().size(); ++i) {
    const auto& filter = block.filters()[i];
    CleanupFilter& one = out.emplace_back();
    one.resources = doc::MapAt(is_flat ? match : doc::Items(match, list)[i], "resources");
    one.path = is_flat ? "spec.match" : policy::Index(policy::Child("spec.match", list), i);
    one.kinds = filter.kinds.empty() ? std::vector{KindPattern::Parse("*")} : filter.kinds;
    const auto is_limited = [&](std::string_view key, const std::vector<std::string>& items) {
      return items.empty() ? one.resources.Find(key) != nullptr
                           : !std::ranges::contains(items, "*");
    };
    if (is_limited("namespaces", filter.namespaces)) one.limits.insert("namespaces");
    if (is_limited("names", filter.names)) one.limits.insert("names");
    if (!filter.annotations.empty()) one.limits.insert("annotations");
    if (filter.has_selector) one.limits.insert("selector");
    if (filter.has_namespace_selector) one.limits.insert("namespaceSelector");
  }
  return out;
}

// Returns true if the filter has a kind that some objects of `kind` may have.
bool MayShareKind(const CleanupFilter& filter, const KindPattern& kind) {
  const auto overlap = [](const std::string& a, const std::string& b) {
    return base::WildcardMatch(a, b) || base::WildcardMatch(b, a);
  };
  return std::ranges::any_of(filter.kinds, [&](const KindPattern& own) {
    return overlap(own.group, kind.group) && overlap(own.kind, kind.kind);
  });
}

// Returns true if the filter has the key, even with a value that limits nothing.
bool SpellsOut(const CleanupFilter& filter, std::string_view key) {
  return filter.limits.contains(key) || filter.resources.Find(key) != nullptr;
}

// Returns the one of `lists` that `filter` has lost for `kind`, or "". `earlier` has the filters
// that it may have been before. It has lost none if it has all limits of one of them.
std::string_view LostList(const CleanupFilter& filter, const KindPattern& kind,
                          std::span<const CleanupFilter> earlier,
                          std::span<const std::string_view> lists) {
  std::string_view out;
  for (const CleanupFilter& one : earlier) {
    if (!MayShareKind(one, kind)) continue;
    const auto is_kept = [&](std::string_view key) { return SpellsOut(filter, key); };
    if (std::ranges::all_of(one.limits, is_kept)) return {};
    for (const std::string_view key : lists) {
      if (out.empty() && one.limits.contains(key) && !is_kept(key)) out = key;
    }
  }
  return out;
}

std::optional<base::Error> FindLostList(const doc::Value& before, const doc::Value& after,
                                        bool is_namespaced) {
  // A namespaced policy may not list namespaces, so it could not follow the hint.
  const std::vector<std::string_view> lists =
      is_namespaced ? std::vector<std::string_view>{"names"}
                    : std::vector<std::string_view>{"namespaces", "names"};
  // Filters have no names, and their positions change. So the unchanged ones are set aside, and the
  // others are paired by kind. A filter that is merely added then has no predecessor.
  std::vector<CleanupFilter> earlier = CleanupFiltersOf(before);
  std::vector<CleanupFilter> changed;
  for (CleanupFilter& filter : CleanupFiltersOf(after)) {
    const auto same = std::ranges::find_if(earlier, [&](const CleanupFilter& one) {
      return doc::DataEqual(one.resources, filter.resources);
    });
    if (same == earlier.end()) {
      changed.push_back(std::move(filter));
    } else {
      earlier.erase(same);
    }
  }
  for (const CleanupFilter& filter : changed) {
    for (const KindPattern& kind : filter.kinds) {
      const std::string key(LostList(filter, kind, earlier, lists));
      if (key.empty()) continue;
      base::Error out(base::ErrorCode::kForbidden,
                      "this update removes the list or leaves it without a value, so the policy "
                      "would delete without that limit",
                      policy::Child(policy::Child(filter.path, "resources"), key));
      out.hint = "write `" + key + ": [\"*\"]` if you mean all, or `" + key + ": []` for none";
      return out;
    }
  }
  return std::nullopt;
}

// `resourceNames` has no wildcard, so removing the key must stay the way to lift that limit.
std::optional<base::Error> FindEmptiedResourceNames(const doc::Value& before,
                                                    const doc::Value& after) {
  const auto rules_of = [](const doc::Value& policy) {
    return model::CelSpec::Of(policy).constraints().rules();
  };
  const auto lists_names = [](const doc::Value& rule) {
    return !doc::Items(rule, "resourceNames").empty();
  };
  const std::span<const doc::Value> earlier = rules_of(before);
  const std::span<const doc::Value> rules = rules_of(after);
  for (std::size_t i = 0; i < rules.size(); ++i) {
    const doc::Value& rule = rules[i];
    if (doc::Member(rule, "resourceNames") == nullptr || lists_names(rule)) continue;
    const std::vector<std::string> resources = doc::StringsAt(rule, "resources");
    const auto had_names = [&](const doc::Value& one) {
      const std::vector<std::string> own = doc::StringsAt(one, "resources");
      return lists_names(one) && std::ranges::find_first_of(own, resources) != own.end();
    };
    const auto is_same = [&](const doc::Value& one) { return doc::DataEqual(one, rule); };
    if (std::ranges::any_of(earlier, is_same) || std::ranges::none_of(earlier, had_names)) continue;
    base::Error out(
        base::ErrorCode::kForbidden,
        "this update empties the list, so the policy would delete objects of every name",
        policy::Child(policy::Index("spec.matchConstraints.resourceRules", i), "resourceNames"));
    out.hint = "remove the key if you mean all, or the rule for none";
    return out;
  }
  return std::nullopt;
}

}  // namespace

std::optional<base::Error> FindWidenedCleanup(const doc::Value& before, const doc::Value& after) {
  const policy::PolicyKind* kind = policy::FindPolicyKind(after.StringAt("kind"));
  if (kind == nullptr || kind->verb != policy::Verb::kDelete || !before.is_map())
    return std::nullopt;
  return kind->family == policy::Family::kKyvernoClassic
             ? FindLostList(before, after, kind->namespaced)
             : FindEmptiedResourceNames(before, after);
}

}  // namespace portcullis::server
