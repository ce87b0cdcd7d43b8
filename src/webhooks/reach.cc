#include "webhooks/reach.h"

#include <algorithm>
#include <optional>
#include <set>
#include <span>

#include "base/join.h"
#include "base/text.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "match/match_resources.h"
#include "model/cel_spec.h"
#include "model/policy.h"
#include "policy/common/kinds.h"
#include "policy/kyverno/classic/match.h"
#include "webhooks/dispatch.h"
#include "webhooks/risks.h"

namespace portcullis::webhooks {
namespace {

using doc::Value;
namespace classic = policy::kyverno::classic;
using Patterns = std::vector<std::string>;  // an empty list matches anything

constexpr std::string_view kNamespaceNameLabel = "kubernetes.io/metadata.name";

// Returns the operations, as bits, with which admission sees requests for the subresources that
// match the pattern. An empty name stands for the resource itself.
unsigned OperationsOf(const schema::Kind& kind, const std::string& subresources) {
  using enum match::Operation;
  const auto of_verbs = [](unsigned verbs) {
    return ((verbs & schema::kVerbCreate) != 0 ? BitOf(kCreate) : 0U) |
           ((verbs & schema::kVerbUpdate) != 0 ? BitOf(kUpdate) : 0U) |
           ((verbs & schema::kVerbDelete) != 0 ? BitOf(kDelete) : 0U);
  };
  unsigned out = base::WildcardMatch(subresources, "") ? of_verbs(kind.verbs) : 0;
  for (const schema::Subresource& one : kind.subresources()) {
    // A subresource whose kind is an options type, such as PodExecOptions, has the operation
    // CONNECT.
    if (base::WildcardMatch(subresources, one.name))
      out |= one.kind.ends_with("Options") ? BitOf(kConnect) : of_verbs(one.verbs);
  }
  return out;
}

// Returns why no request for these subresources has one of the `wanted` operations, or an empty
// string if some request does.
std::string OfOperations(const schema::Kind& kind, const std::string& subresources,
                         unsigned wanted) {
  const unsigned found = OperationsOf(kind, subresources);
  if ((found & wanted) != 0) return {};
  const std::string name =
      std::string(kind.plural) + (subresources.empty() ? "" : "/" + subresources);
  if (found == 0) return "no request writes " + name;
  std::vector<std::string> names;
  for (std::size_t i = 0; i < match::kOperationCount; ++i) {
    const auto operation = static_cast<match::Operation>(i);
    if ((found & BitOf(operation)) != 0) names.emplace_back(match::OperationName(operation));
  }
  return "requests for " + name + " have the operation " + base::Join(names, " or ");
}

// Describes the requests that one resource rule or classic `match` filter selects.
struct Selected {
  // In each item, `kind` is a pattern for kinds, or for plural resource names if `by_resource` is
  // true.
  std::vector<classic::KindPattern> kinds;
  bool by_resource = false;
  match::Scope scope = match::Scope::kAny;
  Patterns namespaces, names;
  unsigned operations = ~0U;  // one bit for each operation
  bool is_exact = false;      // true for `matchPolicy: Exact`
};

// Returns the namespace names to which a namespaceSelector limits a policy, or an empty list if it
// does not select by name.
Patterns NamesSelectedBy(const Value* selector) {
  if (selector == nullptr) return {};
  if (const Value* name = doc::LookupKeys(*selector, {"matchLabels", kNamespaceNameLabel});
      name != nullptr && name->is_string())
    return {std::string(name->as_string())};
  Patterns out;
  for (const Value& one : doc::Items(*selector, "matchExpressions")) {
    if (!out.empty() || one.StringAt("key") != kNamespaceNameLabel ||
        one.StringAt("operator") != "In")
      continue;
    for (const Value& name : doc::Items(one, "values")) {
      if (name.is_string()) out.emplace_back(name.as_string());
    }
  }
  return out;
}

// Returns the requests that one item of `resourceRules` selects. `constraints` is the policy's
// `matchConstraints`.
Selected OfResourceRule(const Value& written, const Value& constraints) {
  constexpr std::size_t kMaxKinds = 512;
  const match::Rule rule = match::Rule::FromValue(written);
  Selected out;
  out.by_resource = true;
  out.scope = rule.scope;
  out.names = rule.resource_names;
  out.namespaces = NamesSelectedBy(doc::Member(constraints, "namespaceSelector"));
  out.operations = rule.operations;
  out.is_exact = model::Constraints(constraints).is_exact();
  if (rule.groups.size() * rule.versions.size() * rule.resources.size() > kMaxKinds) return out;
  for (const std::string& group : rule.groups) {
    for (const std::string& version : rule.versions) {
      for (const match::ResourcePattern& resource : rule.resources)
        out.kinds.push_back({group, version, resource.resource, resource.subresource});
    }
  }
  return out;
}

// Returns true if one of the `excludeResourceRules` in `constraints` covers the whole rule.
bool IsExcluded(const Value& written, const Value& constraints) {
  const match::Rule rule = match::Rule::FromValue(written);
  return std::ranges::any_of(
      model::Constraints(constraints).excluded_rules(), [&](const Value& one) {
        const match::Rule exclusion = match::Rule::FromValue(one);
        return exclusion.resource_names.empty() && IsCovered(rule, exclusion);
      });
}

// Returns the requests that one filter of a classic rule's `match` selects.
Selected OfFilter(const classic::Filter& filter, const Value& written) {
  Selected out;
  out.kinds = filter.kinds;
  out.names = filter.names;
  out.namespaces = filter.namespaces;
  if (out.namespaces.empty())
    out.namespaces = NamesSelectedBy(doc::LookupKeys(written, {"resources", "namespaceSelector"}));
  if (!filter.operations.empty()) out.operations = 0;
  for (const match::Operation operation : filter.operations) out.operations |= BitOf(operation);
  return out;
}

// Collects why each of several alternatives cannot be reached.
class UnreachableReasons {
 public:
  // Records why one alternative cannot be reached. An empty `why` means that it can. Returns false
  // once any alternative is reachable, so that the caller can stop.
  bool Add(const std::string& why) {
    is_open_ = is_open_ || why.empty();
    if (!is_open_ && std::ranges::count(reasons_, why) == 0 && reasons_.size() < kMaxReasons)
      reasons_.push_back(why);
    return !is_open_;
  }
  // Returns the joined reasons. The result is empty if an alternative is reachable, or if none was
  // added.
  std::string Text() const { return is_open_ ? std::string() : base::Join(reasons_, "; "); }

 private:
  static constexpr std::size_t kMaxReasons = 4;
  bool is_open_ = false;
  std::vector<std::string> reasons_;
};

// Each method whose name starts with Of returns why no request reaches that part of a policy, or an
// empty string if one may.
class ReachFinder {
 public:
  ReachFinder(const Installation& installation, const policy::PolicyKind& kind, std::string_view ns)
      : installation_(installation),
        is_native_(kind.family == policy::Family::kNative),
        ns_(kind.namespaced ? ns : std::string_view()),
        is_namespaced_(kind.namespaced),
        excluded_(ExcludedNamespaces(installation.target)) {}

  std::string OfSelected(const Selected& selected, bool mutates) const {
    if (mutates && selected.operations == BitOf(match::Operation::kDelete))
      return "a DELETE has no object to mutate";
    UnreachableReasons kinds;
    for (const classic::KindPattern& pattern : selected.kinds) {
      if (!kinds.Add(OfPattern(pattern, selected))) break;
    }
    return selected.kinds.empty() && !ns_.empty() ? OfNamespace(ns_) : kinds.Text();
  }

  // Returns why no request reaches the rule. It also appends the rule's filters to `all`.
  std::string OfClassicRule(const Value& rule, bool mutates, std::vector<Selected>& all) const {
    const Value* written = doc::Member(rule, "match");
    if (written == nullptr) return {};
    const classic::Block block = classic::Block::Compile(*written);
    const bool needs_all = block.form() == classic::Block::Form::kAll;
    const std::span<const Value> filters = block.form() == classic::Block::Form::kFlat
                                               ? std::span(written, 1)
                                               : doc::Items(*written, needs_all ? "all" : "any");
    UnreachableReasons any;
    for (std::size_t i = 0; i < block.filters().size(); ++i) {
      std::string why =
          OfSelected(all.emplace_back(OfFilter(block.filters()[i], filters[i])), mutates);
      if (needs_all && !why.empty()) return why;
      any.Add(why);
    }
    return any.Text();
  }

  // Returns the resources that the cluster serves, but in none of the versions that the policy
  // names.
  std::set<std::string> Outdated(std::span<const Selected> all) const {
    std::set<std::string> missed, reached;
    for (const Selected& selected : all) {
      for (const classic::KindPattern& pattern : selected.kinds) {
        std::set<std::string> named;
        bool has_version = false;
        for (const schema::Kind* kind : installation_.types.All()) {
          if (!Names(pattern, selected, *kind)) continue;
          const std::string name = match::GroupResourceString(kind->group, kind->plural);
          if (IsKnown(pattern, selected, *kind)) named.insert(name);
          if (!HasVersion(pattern, selected, *kind)) continue;
          has_version = true;
          reached.insert(name);
        }
        if (!has_version) missed.merge(named);
      }
    }
    std::erase_if(missed, [&](const std::string& name) { return reached.contains(name); });
    return missed;
  }

 private:
  static bool Names(const classic::KindPattern& pattern, const Selected& selected,
                    const schema::Kind& kind) {
    return base::WildcardMatch(pattern.kind, selected.by_resource ? kind.plural : kind.kind) &&
           base::WildcardMatch(pattern.group, kind.group);
  }

  // Returns true if the pattern certainly means `kind`, and not a kind that is unknown here.
  // Classic rules need no check, because loading them already reports a version that does not
  // exist.
  bool IsKnown(const classic::KindPattern& pattern, const Selected& selected,
               const schema::Kind& kind) const {
    return installation_.knows_all_kinds ||
           (selected.by_resource && pattern.group == kind.group && pattern.kind == kind.plural);
  }

  // Returns true if the pattern names this version, or one that requests are converted to. That
  // includes versions that the CRD declares but no longer serves.
  bool HasVersion(const classic::KindPattern& pattern, const Selected& selected,
                  const schema::Kind& kind) const {
    return base::WildcardMatch(pattern.version, kind.version) ||
           (!selected.is_exact &&
            installation_.types.FindDeclared(kind.group, pattern.version, kind.kind) != nullptr);
  }

  std::string OfPattern(const classic::KindPattern& pattern, const Selected& selected) const {
    UnreachableReasons served;
    bool is_known = installation_.knows_all_kinds;
    for (const schema::Kind* kind : installation_.types.All()) {
      if (!Names(pattern, selected, *kind)) continue;
      is_known = is_known || IsKnown(pattern, selected, *kind);
      if (HasVersion(pattern, selected, *kind) &&
          !served.Add(OfKind(*kind, pattern.subresource, selected)))
        return {};
    }
    if (std::string why = served.Text(); !why.empty()) return why;
    if (!is_known) return ns_.empty() ? std::string() : OfNamespace(ns_);
    const std::string version = pattern.version == "*" ? "" : " in version " + pattern.version;
    return "the cluster does not serve " +
           match::GroupResourceString(pattern.group == "*" ? "" : pattern.group, pattern.kind) +
           version + " (yet)";
  }

  std::string OfKind(const schema::Kind& kind, const std::string& subresource,
                     const Selected& selected) const {
    match::AdmissionRequest request;
    request.kind = {kind.group, kind.version, kind.kind};
    request.resource = {kind.group, kind.version, kind.plural};
    request.sub_resource = subresource;
    const std::string resource(kind.plural);
    // Token and access reviews also count as exempt for our own webhooks, in every version.
    if (match::ExemptFromPolicies(request) || (!is_native_ && ExemptFromHooks(request))) {
      return "the API server asks no " + std::string(is_native_ ? "policy" : "webhook") +
             " about " + resource;
    }
    if (!kind.namespaced && (is_namespaced_ || selected.scope == match::Scope::kNamespaced))
      return resource + " are not in a namespace";
    if (kind.namespaced && selected.scope == match::Scope::kCluster)
      return resource + " are not cluster-scoped";
    if (std::string why = OfOperations(kind, subresource, selected.operations);
        !why.empty() || is_native_)
      return why;
    const bool is_namespace = kind.group.empty() && kind.kind == "Namespace";
    Patterns namespaces = kind.namespaced || is_namespace ? selected.namespaces : Patterns();
    if (!ns_.empty()) namespaces = {std::string(ns_)};
    if (is_namespace && !selected.names.empty()) namespaces = selected.names;
    if (namespaces.empty()) namespaces = {kind.namespaced || is_namespace ? "*" : ""};
    UnreachableReasons out;
    for (const std::string& ns : namespaces) {
      std::string why = OfNamespace(ns);
      if (why.empty() &&
          IsFiltered(request, is_namespace ? "" : ns, is_namespace ? Patterns{ns} : selected.names))
        why = "a resource filter exempts these " + resource;
      if (!out.Add(why)) break;
    }
    return out.Text();
  }

  std::string OfNamespace(std::string_view ns) const {
    if (ns.empty() || ns.find_first_of("*?") != std::string_view::npos) return {};
    const Value& configured = installation_.target.filter.namespace_selector;
    const auto selector =
        configured.is_map() ? match::LabelSelector::Compile(configured) : match::LabelSelector();
    base::Arena arena;
    const Value labels =
        doc::WithEntry(arena, Value::EmptyMap(), kNamespaceNameLabel, Value::String(ns));
    if (!excluded_.contains(std::string(ns)) &&
        (!selector.OnlyReads(kNamespaceNameLabel) || selector.Matches(labels)))
      return {};
    return "the webhooks skip the namespace " + std::string(ns);
  }

  // Returns true if a resource filter exempts all these names. A name pattern is tested as plain
  // text, because a filter that matches that text also matches every name that the pattern does.
  bool IsFiltered(match::AdmissionRequest request, std::string_view ns, Patterns names) const {
    if (names.empty()) names = {"*"};
    return std::ranges::all_of(names, [&](const std::string& name) {
      base::Arena arena;
      const doc::MapEntry metadata[] = {{Value::String("namespace"), Value::String(ns)},
                                        {Value::String("name"), Value::String(name)}};
      request.object =
          doc::WithEntry(arena, Value::EmptyMap(), "metadata", doc::MakeMap(arena, metadata));
      return installation_.filter.ExemptsResource(request);
    });
  }

  const Installation& installation_;
  const bool is_native_;
  const std::string_view ns_;  // the policy's namespace; a file may omit it
  const bool is_namespaced_;
  const std::set<std::string> excluded_;
};

}  // namespace

Reach ReachOf(const Value& policy, const Installation& installation) {
  const policy::PolicyKind* kind = policy::FindPolicyKind(policy.StringAt("kind"));
  const Value* spec = doc::Member(policy, "spec");
  const Value* metadata = doc::Member(policy, "metadata");
  if (kind == nullptr || spec == nullptr || metadata == nullptr || SkipsAdmission(*spec) ||
      !(kind->validates() || kind->verb == policy::Verb::kMutate) ||
      model::CelSpec(*spec).targets())
    return {};
  const ReachFinder finder(installation, *kind, metadata->StringAt("namespace"));
  const std::string title = std::string(kind->name) + " " + std::string(metadata->StringAt("name"));
  Reach out;
  UnreachableReasons whole;
  std::vector<Selected> all;
  const model::Constraints constraints = model::CelSpec(*spec).constraints();
  for (const Value& rule : constraints.rules()) {
    whole.Add(IsExcluded(rule, constraints.written())
                  ? "its excludeResourceRules cover its rule"
                  : finder.OfSelected(all.emplace_back(OfResourceRule(rule, constraints.written())),
                                      kind->verb == policy::Verb::kMutate));
  }
  const std::vector<model::Rule> rules = model::DecodePolicy(*spec).rules;
  for (std::size_t i = 0; i < rules.size(); ++i) {
    const bool mutates = rules[i].type == model::RuleType::kMutate;
    const std::string why =
        rules[i].runs_later() ? "" : finder.OfClassicRule(rules[i].written, mutates, all);
    whole.Add(why);
    if (why.empty()) continue;
    out.unreachable.emplace_back(base::ErrorCode::kInvalid,
                                 "no admission request reaches rule " + std::string(rules[i].name) +
                                     " of " + title + ": " + why,
                                 "spec.rules[" + std::to_string(i) + "].match");
  }
  out.is_never_asked = !whole.Text().empty();
  if (out.is_never_asked) {
    out.problem = "no admission request reaches " + title + ": " + whole.Text();
    out.unreachable.clear();
  } else if (const std::set<std::string> outdated = finder.Outdated(all); !outdated.empty()) {
    out.problem = "no admission request reaches " + title + " for " + base::Join(outdated) +
                  ": the cluster serves none of the versions that it names";
  }
  if (!out.problem.empty())
    out.unreachable.emplace_back(base::ErrorCode::kInvalid, out.problem,
                                 kind->has_rules ? "spec.rules" : "spec.matchConstraints");
  return out;
}

}  // namespace portcullis::webhooks
