#include "mistakes/subresource_selectors.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/join.h"
#include "doc/accessors.h"
#include "model/cel_spec.h"
#include "policy/kyverno/classic/match.h"

namespace portcullis::mistakes {
namespace {

using doc::Value;

// Returns true for the subresources that open a connection. Their objects have no metadata at all.
bool IsConnection(std::string_view subresource) {
  return subresource == "exec" || subresource == "attach" || subresource == "portforward" ||
         subresource == "proxy";
}

// Returns true if a request for this subresource holds an object without its parent's labels.
bool LacksLabelsOfParent(std::string_view subresource) {
  return IsConnection(subresource) || subresource == "eviction" || subresource == "scale" ||
         subresource == "binding" || subresource == "token";
}

bool RequiresLabel(const Value& selector) {
  return doc::MapAt(selector, "matchLabels").size() != 0 ||
         std::ranges::any_of(doc::Items(selector, "matchExpressions"), [](const Value& item) {
           return item.StringAt("operator") == "In" || item.StringAt("operator") == "Exists";
         });
}

void WarnOfSelector(const std::string& path, const std::set<std::string>& resources,
                    std::string_view lookup, base::ErrorList& out) {
  if (resources.empty()) return;
  base::Error& warning = out.emplace_back(
      base::ErrorCode::kInvalid,
      "this selector never matches " + base::Join(std::vector(resources.begin(), resources.end())) +
          ", because such a request does not have the labels of its parent object",
      path);
  warning.hint = "use a namespaceSelector";
  if (!lookup.empty()) warning.hint.append(", or look the parent up with ").append(lookup);
}

void CheckObjectSelector(const Value& constraints, const std::string& path,
                         std::span<const Value> rules, std::string_view lookup,
                         base::ErrorList& out) {
  const Value selector = doc::MapAt(constraints, "objectSelector");
  const bool requires_label = RequiresLabel(selector);
  if (!requires_label && doc::Items(selector, "matchExpressions").empty()) return;
  std::set<std::string> missed;
  for (const Value& rule : rules) {
    for (const std::string_view resource : doc::StringViewsAt(rule, "resources")) {
      const std::size_t slash = resource.find('/');
      if (slash == std::string_view::npos) continue;
      const std::string_view subresource = resource.substr(slash + 1);
      // For the API server, not even `DoesNotExist` matches an object without metadata.
      if (requires_label ? LacksLabelsOfParent(subresource) : IsConnection(subresource))
        missed.emplace(resource);
    }
  }
  WarnOfSelector(path + ".objectSelector", missed, lookup, out);
}

// Returns the kinds in these classic filters that name a subresource without its parent's labels,
// such as `Pod/exec`.
std::set<std::string> KindsWithoutLabels(std::span<const Value> filters) {
  std::set<std::string> out;
  for (const Value& filter : filters) {
    for (const std::string_view kind :
         doc::StringViewsAt(doc::MapAt(filter, "resources"), "kinds")) {
      if (LacksLabelsOfParent(policy::kyverno::classic::KindPattern::Parse(kind).subresource))
        out.emplace(kind);
    }
  }
  return out;
}

// Checks the selectors of `part`, which is a classic rule or the spec of a classic exception.
void CheckClassicSelectors(const Value& part, const std::string& path, base::ErrorList& out) {
  const Value match = doc::MapAt(part, "match");
  std::set<std::string> matched = KindsWithoutLabels({&match, 1});
  for (const char* form : {"any", "all"})
    matched.merge(KindsWithoutLabels(doc::Items(match, form)));
  const auto check = [&](const Value& filter, const std::string& at) {
    const Value resources = doc::MapAt(filter, "resources");
    if (!RequiresLabel(doc::MapAt(resources, "selector"))) return;
    // A filter without kinds applies to all kinds of the rule.
    WarnOfSelector(
        at + ".resources.selector",
        doc::Items(resources, "kinds").empty() ? matched : KindsWithoutLabels({&filter, 1}),
        "an apiCall in the rule's context", out);
  };
  for (const char* name : {"match", "exclude"}) {
    const Value block = doc::MapAt(part, name);
    const std::string at = path + "." + name;
    check(block, at);
    for (const char* form : {"any", "all"}) {
      const std::span<const Value> filters = doc::Items(block, form);
      for (std::size_t i = 0; i < filters.size(); ++i)
        check(filters[i], at + "." + form + "[" + std::to_string(i) + "]");
    }
  }
}

}  // namespace

base::ErrorList FindSelectorsOnSubresources(const Value& policy) {
  base::ErrorList out;
  const Value spec = doc::MapAt(policy, "spec");
  const model::Constraints constraints = model::CelSpec(spec).constraints();
  const bool can_look_up = policy.StringAt("apiVersion").starts_with("policies.kyverno.io/");
  CheckObjectSelector(constraints.written(), "spec.matchConstraints", constraints.rules(),
                      can_look_up ? "resource.Get()" : "", out);
  CheckClassicSelectors(spec, "spec", out);
  const std::span<const Value> rules = doc::Items(spec, "rules");
  for (std::size_t i = 0; i < rules.size(); ++i)
    CheckClassicSelectors(rules[i], "spec.rules[" + std::to_string(i) + "]", out);
  return out;
}

base::ErrorList FindSelectorsOnSubresources(const Value& binding, const Value& policy) {
  const model::Constraints own = model::CelSpec::Of(binding).binding_resources();
  std::span<const Value> rules = own.rules();
  if (rules.empty()) rules = model::CelSpec::Of(policy).constraints().rules();
  base::ErrorList out;
  CheckObjectSelector(own.written(), "spec.matchResources", rules, "", out);
  return out;
}

}  // namespace portcullis::mistakes
