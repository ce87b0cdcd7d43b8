#include "convert/exemptions.h"

#include <algorithm>
#include <set>

#include "base/text.h"
#include "convert/language/text_tests.h"
#include "convert/rules/documents.h"
#include "convert/tree/print.h"
#include "convert/tree/simplify.h"
#include "doc/accessors.h"
#include "doc/literals.h"
#include "go/text.h"
#include "json/json.h"
#include "webhooks/request_filter.h"

namespace portcullis::convert {
namespace {

using doc::Value;
using Filter = webhooks::RequestFilter::Resource;

constexpr std::string_view kNameLabel = "kubernetes.io/metadata.name";

// Reads a string field of `request` with the default "", because the API server omits empty fields.
Expr RequestText(std::string_view field) {
  return OrValue(Select(Name("request"), field, true, Type::kString), Text(""));
}

// Returns true if a filter's `pattern` may match this part of a resource's name, such as its group.
bool MayFit(std::string_view pattern, std::string_view part) {
  return base::HasWildcard(part) || base::WildcardMatch(pattern, part);
}

// Returns true if an entry of `resourceFilters` may match requests for the resource.
bool MayFilter(const Filter& filter, const Resource& resource) {
  return MayFit(filter.kind.group, resource.group) &&
         MayFit(filter.kind.version, resource.version) && MayFit(filter.kind.kind, resource.kind) &&
         MayFit(filter.kind.subresource, resource.subresource);
}

bool IsWholeNamespace(const Filter& filter) {
  return filter.kind.group == "*" && filter.kind.version == "*" && filter.kind.kind == "*" &&
         filter.kind.subresource == "*" && filter.name == "*" && !filter.ns.empty() &&
         !base::HasWildcard(filter.ns);
}

// Returns CEL that is true if `filter` matches the request. It must agree with
// RequestFilter::Resource::Matches.
Expr IsFiltered(const Filter& filter, std::span<const Resource> resources) {
  const Expr kind = Select(Name("request"), "kind");
  const auto fits = [&](const Expr& text, const std::string& pattern,
                        std::string Resource::* part) {
    const bool always = std::ranges::all_of(resources, [&](const Resource& resource) {
      return pattern == "*" || pattern == resource.*part;
    });
    return always ? Bool(true) : MatchesWildcard(text, pattern);
  };
  const auto of_kind = [&](std::string_view field) {
    return Select(kind, field, false, Type::kString);
  };
  const bool may_be_namespace = std::ranges::any_of(
      resources, [](const Resource& resource) { return MayFit("Namespace", resource.kind); });
  const Expr is_namespace = And({Bool(may_be_namespace), Equal(of_kind("kind"), Text("Namespace")),
                                 MatchesWildcard(RequestText("name"), filter.ns)});
  return And({fits(of_kind("group"), filter.kind.group, &Resource::group),
              fits(of_kind("version"), filter.kind.version, &Resource::version),
              fits(of_kind("kind"), filter.kind.kind, &Resource::kind),
              fits(RequestText("subResource"), filter.kind.subresource, &Resource::subresource),
              Or(is_namespace, And(MatchesWildcard(RequestText("namespace"), filter.ns),
                                   MatchesWildcard(RequestText("name"), filter.name)))});
}

// Returns CEL that is true if the requesting user is in the filter's usernames or groups. With
// `negated`, only the entries that start with `!` count, and otherwise only the others.
Expr IsListed(const webhooks::RequestFilter& filter, bool negated) {
  const auto patterns = [negated](const std::vector<std::string>& items) {
    std::vector<std::string> out;
    for (const std::string_view item : items) {
      if (item.starts_with('!') == negated)
        out.emplace_back(go::TrimSpace(item.substr(negated ? 1 : 0)));
    }
    return out;
  };
  const Expr user = Select(Name("request"), "userInfo");
  const Expr name = OrValue(Select(user, "username", true, Type::kString), Text(""));
  const Expr groups = OrValue(Select(user, "groups", true, Type::kList), List({}));
  const Expr group = NewLocal("g", Type::kString);
  return Or(MatchesAnyWildcard(name, patterns(filter.usernames())),
            Loop("exists", groups, group, MatchesAnyWildcard(group, patterns(filter.groups()))));
}

class ExemptionWriter {
 public:
  ExemptionWriter(const Exemptions& exemptions, base::Arena& arena)
      : arena_(arena),
        config_(exemptions.config),
        namespaces_(exemptions.namespaces.begin(), exemptions.namespaces.end()) {
    filter_.AddConfig(exemptions.config);
    filter_.Add(exemptions.flags);
    hooks_ = json::Parse(config_.StringAt("webhooks", "{}"), arena).value_or({});
    out_.is_complete =
        hooks_.is_map() && filter_.roles().empty() && filter_.cluster_roles().empty();
    for (const Value& term : doc::Items(MapAt(hooks_, "namespaceSelector"), "matchExpressions")) {
      if (term.StringAt("key") != kNameLabel || term.StringAt("operator") != "NotIn") {
        other_terms_.push_back(term);
        continue;
      }
      for (std::string& name : doc::StringsAt(term, "values")) namespaces_.insert(std::move(name));
    }
    for (const Filter& one : filter_.resources()) {
      if (IsWholeNamespace(one)) namespaces_.insert(one.ns);
    }
  }

  KeptExemptions Write(std::span<const Resource> resources, const std::string& ns) {
    Exprs filtered;
    for (const Filter& one : filter_.resources()) {
      if (!namespaces_.contains(one.ns) && (ns.empty() || base::WildcardMatch(one.ns, ns)) &&
          std::ranges::any_of(resources, std::bind_front(MayFilter, one)))
        filtered.push_back(IsFiltered(one, resources));
    }
    Require("not-filtered", Not(Or(filtered)));
    // Users are exempted only if no excluded role starts with `!`. Such a role can cancel the
    // exemption, and a native policy cannot see roles.
    const auto cancels = [](const std::string& role) { return role.starts_with('!'); };
    if (std::ranges::none_of(filter_.roles(), cancels) &&
        std::ranges::none_of(filter_.cluster_roles(), cancels))
      Require("not-an-excluded-user", Or(Not(IsListed(filter_, false)), IsListed(filter_, true)));
    const Value conditions =
        json::Parse(config_.StringAt("matchConditions", "[]"), arena_).value_or({});
    out_.is_complete = out_.is_complete && conditions.is_list();
    for (std::size_t i = 0; conditions.is_list() && i < conditions.size(); ++i)
      Add("installation-" + std::to_string(i + 1), conditions.as_list()[i].StringAt("expression"));
    if (!ns.empty())
      std::erase_if(namespaces_, [&](const std::string& other) { return other != ns; });
    out_.match_resources = MapWithoutEmptyContainers(
        arena_, {{"namespaceSelector", NamespaceSelector()},
                 {"objectSelector", doc::FieldAt(hooks_, "objectSelector")}});
    return out_;
  }

 private:
  void Add(std::string_view name, std::string_view expression) {
    out_.conditions.push_back(
        MapWithoutEmptyContainers(arena_, {{"name", doc::MakeString(arena_, name)},
                                           {"expression", doc::MakeString(arena_, expression)}}));
  }

  void Require(std::string_view name, const Expr& condition) {
    if (const Expr ready = Tidy(condition); !IsTrue(ready)) Add(name, Print(ready));
  }

  Value NamespaceSelector() const {
    std::vector<Value> terms = other_terms_;
    if (!namespaces_.empty())
      terms.push_back(MapWithoutEmptyContainers(
          arena_, {{"key", Value::String(kNameLabel)},
                   {"operator", Value::String("NotIn")},
                   {"values", doc::MakeStringList(
                                  arena_, std::vector(namespaces_.begin(), namespaces_.end()))}}));
    return MapWithoutEmptyContainers(
        arena_, {{"matchLabels", doc::FieldAt(MapAt(hooks_, "namespaceSelector"), "matchLabels")},
                 {"matchExpressions", doc::MakeList(arena_, terms)}});
  }

  base::Arena& arena_;
  Value config_;
  Value hooks_;
  webhooks::RequestFilter filter_;
  std::set<std::string> namespaces_;
  std::vector<Value> other_terms_;  // the other matchExpressions of the namespaceSelector
  KeptExemptions out_;
};

}  // namespace

KeptExemptions KeepExemptions(const Exemptions& exemptions, std::span<const Resource> resources,
                              const std::string& ns, base::Arena& arena) {
  return ExemptionWriter(exemptions, arena).Write(resources, ns);
}

}  // namespace portcullis::convert
