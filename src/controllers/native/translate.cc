#include "controllers/native/translate.h"

#include <algorithm>
#include <initializer_list>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "account/account.h"
#include "autogen/classic.h"
#include "autogen/failing_conditions.h"
#include "autogen/generate.h"
#include "autogen/native.h"
#include "autogen/skips.h"
#include "base/join.h"
#include "base/text.h"
#include "controllers/classic_kinds.h"
#include "doc/edit.h"
#include "json/json.h"
#include "policy/kyverno/cel/load.h"
#include "policy/kyverno/common/exception_scope.h"
#include "policy/kyverno/common/literals.h"
#include "webhooks/housekeeping.h"
#include "webhooks/needs.h"

namespace portcullis::controllers {
namespace {

using doc::Value;
using policy::kyverno::BoolAt;
using policy::kyverno::IsEnabled;
using policy::kyverno::ObjectAt;
using policy::kyverno::SpecOf;
using FieldNames = std::initializer_list<std::string_view>;

bool HasContent(const Value& object, std::string_view field) {
  const Value* value = doc::Member(object, field);
  if (value == nullptr || value->is_null()) return false;
  if (value->is_string()) return !value->as_string().empty();
  return value->is_bool() ? value->as_bool() : value->size() != 0;
}

void CopyFields(const Value& from, FieldNames fields, doc::MapBuilder& to) {
  for (const std::string_view field : fields) {
    if (HasContent(from, field)) to.Set(field, *from.Find(field));
  }
}

std::string Parenthesized(std::string_view expression) {
  const bool may_end_in_comment = expression.find("//") != std::string_view::npos;
  return std::string("(").append(expression).append(may_end_in_comment ? "\n)" : ")");
}

// Whether the spec of an exception, of either group, exempts containers from the policy.
bool NamesContainersOf(const Value& exception, std::string_view policy) {
  const std::string name = std::string(autogen::kContainersPrefix).append(policy);
  const auto names = [&](std::string_view list, std::string_view field) {
    return std::ranges::any_of(doc::Items(exception, list),
                               [&](const Value& entry) { return entry.StringAt(field) == name; });
  };
  return names("policyRefs", "name") || names("exceptions", "policyName");
}

// What the translations of both families share.
class NativeBuilder : protected policy::kyverno::DocumentLiterals {
 protected:
  NativeBuilder(const Value& policy, base::Arena& arena)
      : DocumentLiterals(arena),
        policy_(policy),
        source_(SpecOf(policy)),
        name_(ObjectAt(policy, "metadata").StringAt("name")) {
    spec_.Set("failurePolicy",
              Text(ObjectAt(source_, "webhookConfiguration")
                       .StringAt("failurePolicy", source_.StringAt("failurePolicy", "Fail"))));
    std::vector<policy::LoadReport::Note> notes;
    if (policy::kyverno::SelfService::Load(policy, notes).is_allowed)
      Refuse("self-service exceptions");
    if (autogen::SparesControllers(policy)) Refuse(autogen::kSparesControllers);
  }

  void Refuse(std::string_view what) {
    if (problem_.empty()) problem_ = std::string("a native policy cannot express ").append(what);
  }

  void RefuseFields(const Value& object, FieldNames fields, std::string_view where) {
    for (const std::string_view field : fields) {
      if (HasContent(object, field)) Refuse(arena().Join({field, " in ", where}));
    }
  }

  void AddCondition(std::string name, std::string_view expression) {
    // The API server compiles it, but does not give match conditions the Namespace.
    if (std::ranges::count(account::PathsOfCel(expression), "namespaceObject") != 0)
      Refuse("namespaceObject in a match condition");
    for (std::size_t i = conditions_.size(); !condition_names_.insert(name).second; ++i)
      name = "condition-" + std::to_string(i);
    conditions_.Add(Object({{"name", Text(name)}, {"expression", Text(expression)}}));
  }

  void AddConditions(std::span<const Value> conditions) {
    for (const Value& one : conditions)
      AddCondition(std::string(one.StringAt("name")), one.StringAt("expression"));
  }

  NativeForm Finish(std::string_view owner_version) {
    NativeForm out;
    out.problem = problem_;
    if (!problem_.empty()) return out;
    const std::string name = NativeName(policy_.StringAt("kind"), name_);
    SpareHousekeeping();
    spec_.Set("matchConditions", conditions_.Build(arena()));
    binding_.Set("policyName", Text(name));
    out.objects = {Document(name, owner_version, spec_),
                   Document(name + "-binding", owner_version, binding_)};
    return out;
  }

  const Value policy_;
  const Value source_;  // its spec
  const std::string_view name_;
  doc::MapBuilder spec_;
  doc::MapBuilder binding_;

 private:
  // The API server enforces the policy, so it must leave alone what our server never denies.
  void SpareHousekeeping() {
    std::vector<match::Rule> rules;
    if (const Value* constraints = spec_.Find("matchConstraints")) {
      for (const Value& rule : doc::Items(*constraints, "resourceRules"))
        rules.push_back(match::Rule::FromValue(rule));
    }
    const std::string condition = webhooks::NeverDeniedAmong(rules).condition;
    if (!condition.empty()) AddCondition("portcullis/not-housekeeping", "!(" + condition + ")");
  }

  std::string Document(std::string_view name, std::string_view owner_version,
                       const doc::MapBuilder& spec) const {
    const Value owner = Object({{"apiVersion", Text(owner_version)},
                                {"kind", Text(policy_.StringAt("kind"))},
                                {"name", Text(name_)},
                                {"uid", Text(ObjectAt(policy_, "metadata").StringAt("uid"))}});
    const Value metadata =
        Object({{"name", Text(name)},
                {"labels", Object({{"app.kubernetes.io/managed-by", Text("kyverno")}})},
                {"ownerReferences", List({owner})}});
    return json::ToString(Object({{"metadata", metadata}, {"spec", spec.Build(arena())}}));
  }

  doc::ListBuilder conditions_;
  std::set<std::string> condition_names_;
  std::string problem_;
};

// For a ValidatingPolicy or a MutatingPolicy.
class CelTranslator : NativeBuilder {
 public:
  CelTranslator(const Value& policy, base::Arena& arena)
      : NativeBuilder(policy, arena), mutates_(policy.StringAt("kind") == "MutatingPolicy") {}

  NativeForm Run(std::span<const Value> attached) {
    if (!autogen::Generate(policy_, arena()).variants.empty())
      Refuse("rules for Pod controllers; set autogen.podControllers.controllers to []");
    RefuseFields(source_, {"targetMatchConstraints"}, "spec");
    RefuseFields(ObjectAt(source_, "evaluation"), {"useServerSideApply"}, "spec.evaluation");
    AddConditions(doc::Items(source_, "matchConditions"));
    for (const Value& document : attached) {
      if (document.StringAt("kind") == "PolicyException") AddException(SpecOf(document));
    }
    CopyFields(source_, {"matchConstraints"}, spec_);
    if (mutates_) {
      CopyFields(source_, {"variables", "mutations"}, spec_);
      spec_.Set("reinvocationPolicy", Text(source_.StringAt("reinvocationPolicy", "Never")));
    } else {
      AddValidations();
    }
    return Finish("policies.kyverno.io/v1beta1");
  }

 private:
  void AddException(const Value& exception) {
    if (NamesContainersOf(exception, name_)) Refuse("a PolicyException for containers");
    const auto is_ours = [this](const Value& reference) {
      return reference.StringAt("kind") == policy_.StringAt("kind") &&
             reference.StringAt("name") == name_;
    };
    if (std::ranges::none_of(doc::Items(exception, "policyRefs"), is_ours)) return;
    RefuseFields(exception, {"expiresAt", "validations", "evaluationMode"}, "a PolicyException");
    if (mutates_) RefuseFields(exception, {"images", "allowedValues"}, "a PolicyException");
    const auto conditions = doc::Items(exception, "matchConditions");
    // An error in the exception would skip the policy.
    if (!conditions.empty() && spec_.Find("failurePolicy")->as_string() == "Ignore")
      Refuse("a PolicyException under failurePolicy Ignore");
    std::string holds = base::Join(conditions, " && ", [](const Value& condition) {
      return Parenthesized(condition.StringAt("expression"));
    });
    if (conditions.size() != 1) holds = Parenthesized(conditions.empty() ? "true" : holds);
    // Its error would deny a compliant object.
    if (autogen::MayFail(holds, policy_))
      Refuse("a PolicyException that may fail to evaluate; guard its fields with has()");
    if (!HasContent(exception, "images") && !HasContent(exception, "allowedValues")) {
      AddCondition(std::string(conditions.empty() ? "exception" : conditions[0].StringAt("name")),
                   std::string("!").append(holds));
      return;
    }
    for (auto& [variable, grants] : grants_) {
      const std::string_view field = variable == "allowedImages" ? "images" : variable;
      if (!HasContent(exception, field)) continue;
      const std::string list = json::ToString(*exception.Find(field));
      grants.push_back(conditions.empty() ? list : Parenthesized(holds + " ? " + list + " : []"));
    }
  }

  // `exceptions.allowedImages` and `exceptions.allowedValues` become variables.
  void AddValidations() {
    doc::MapBuilder parts;
    CopyFields(source_, {"variables", "validations", "auditAnnotations"}, parts);
    std::string text = json::ToString(parts.Build(arena()));
    doc::ListBuilder variables;
    for (const auto& [variable, grants] : grants_) {
      const std::string_view use = arena().Join({"exceptions.", variable});
      if (text.find(use) == std::string::npos) continue;
      if (text.find(arena().Join({"variables.", variable})) != std::string::npos)
        Refuse(arena().Join({use, " beside a variable of that name"}));
      for (std::size_t at = 0; (at = text.find(use, at)) != std::string::npos;)
        text.replace(at, use.find('.'), "variables");
      variables.Add(
          Object({{"name", Text(variable)},
                  {"expression", Text(grants.empty() ? "[]" : base::Join(grants, " + "))}}));
    }
    const Value rewritten = *json::Parse(text, arena());
    for (const Value& variable : doc::Items(rewritten, "variables")) variables.Add(variable);
    spec_.Set("variables", variables.Build(arena()));
    CopyFields(rewritten, {"validations", "auditAnnotations"}, spec_);
    binding_.Set("validationActions", List({Text("Deny")}));
    CopyFields(source_, {"validationActions"}, binding_);
  }

  const bool mutates_;
  std::map<std::string_view, std::vector<std::string>> grants_ = {{"allowedImages", {}},
                                                                  {"allowedValues", {}}};
};

// For a ClusterPolicy.
class ClassicTranslator : NativeBuilder {
 public:
  ClassicTranslator(const Value& policy, const schema::TypeTable& types, base::Arena& arena)
      : NativeBuilder(policy, arena), types_(types), rule_(doc::Items(source_, "rules").front()) {}

  NativeForm Run(std::span<const Value> attached) {
    const Value validate = ObjectAt(rule_, "validate");
    const Value cel = ObjectAt(validate, "cel");
    if (doc::Items(source_, "rules").size() != 1) Refuse("several rules");
    RefuseFields(source_, {"validationFailureActionOverrides"}, "spec");
    RefuseFields(validate, {"failureActionOverrides"}, "validate");
    RefuseFields(rule_, {"preconditions", "context"}, "a rule");
    AddConditions(doc::Items(rule_, "celPreconditions"));
    AddConditions(doc::Items(ObjectAt(source_, "webhookConfiguration"), "matchConditions"));
    AddMatch();
    AddExclusions(ObjectAt(rule_, "exclude"), "exclude");
    for (const Value& document : attached) {
      if (document.StringAt("kind") == "PolicyException") AddException(SpecOf(document));
    }
    constraints_.Set("resourceRules", Written(matched_));
    constraints_.Set("excludeResourceRules", Written(excluded_));
    spec_.Set("matchConstraints", constraints_.Build(arena()));
    spec_.Set("validations", Value::List(doc::Items(cel, "expressions")));
    CopyFields(cel, {"paramKind", "variables", "auditAnnotations"}, spec_);
    CopyFields(cel, {"paramRef"}, binding_);
    binding_.Set("validationActions", webhooks::NeverDenies(source_, rule_)
                                          ? List({Text("Audit"), Text("Warn")})
                                          : List({Text("Deny")}));
    NativeForm out = Finish("kyverno.io/v1");
    out.is_partial = autogen::ClassicRules(policy_, arena()).rules.size() > 1;
    return out;
  }

 private:
  struct ResourceRule {
    Value rest;  // all but `resources`
    std::set<std::string_view> resources;
  };
  using ResourceRules = std::vector<ResourceRule>;

  // The `resources` of each alternative of a match or exclude block.
  std::vector<Value> Alternatives(const Value& block, std::string_view where) {
    if (doc::Items(block, "all").size() > 1) Refuse(arena().Join({"several `all` in ", where}));
    std::vector<Value> out;
    for (const Value& filter : FiltersOf(block)) {
      RefuseFields(filter, {"subjects", "roles", "clusterRoles"}, where);
      const Value resources = ObjectAt(filter, "resources");
      RefuseFields(resources, {"annotations"}, where);
      if (HasContent(resources, "name")) RefuseFields(resources, {"names"}, "addition to name");
      if (json::ToString(doc::WithoutEntry(arena(), resources, "kinds")).find_first_of("*?") !=
          std::string::npos)
        Refuse(arena().Join({"wildcards in ", where}));
      if (resources.size() != 0) out.push_back(resources);
    }
    return out;
  }

  void AddMatch() {
    std::optional<Value> shared;
    for (const Value& resources : Alternatives(ObjectAt(rule_, "match"), "match")) {
      if (!HasContent(resources, "kinds")) Refuse("a match without kinds");
      AddRules(resources, matched_);
      const Value selectors = Object({{"namespaceSelector", NamespaceSelector(resources)},
                                      {"objectSelector", ObjectAt(resources, "selector")}});
      if (shared) {
        RefuseFields(resources, {"namespaceSelector", "selector"}, "one of several matches");
        if (!doc::DataEqual(*shared, selectors)) Refuse("matches with different selectors");
      }
      shared = selectors;
      constraints_ = doc::MapBuilder(selectors);
    }
  }

  Value NamespaceSelector(const Value& resources) const {
    const Value selector = ObjectAt(resources, "namespaceSelector");
    if (!HasContent(resources, "namespaces")) return selector;
    doc::ListBuilder all(Value::List(doc::Items(selector, "matchExpressions")));
    all.Add(Object({{"key", Text("kubernetes.io/metadata.name")},
                    {"operator", Text("In")},
                    {"values", *resources.Find("namespaces")}}));
    return doc::WithEntry(arena(), selector, "matchExpressions", all.Build(arena()));
  }

  void AddExclusions(const Value& block, std::string_view where) {
    for (const Value& resources : Alternatives(block, where)) {
      RefuseFields(resources, {"namespaceSelector", "selector"}, where);
      if (!HasContent(resources, "namespaces")) {
        if (!HasContent(resources, "kinds")) Refuse(arena().Join({where, " without kinds"}));
        AddRules(resources, excluded_);
        continue;
      }
      RefuseFields(resources, {"kinds", "name", "names"}, "excluded namespaces");
      const Value& namespaces = *resources.Find("namespaces");
      const Value operations = Operations(resources);
      // The rule is for the Namespaces themselves, the condition for what they contain.
      RuleFor("", "v1", operations, namespaces, excluded_).resources.insert("namespaces");
      AddCondition("excluded-namespaces",
                   arena().Join({"!(has(request.namespace) && request.namespace in ",
                                 json::ToString(namespaces), " && request.operation in ",
                                 json::ToString(operations), ")"}));
    }
  }

  void AddException(const Value& exception) {
    if (NamesContainersOf(exception, name_)) Refuse("a PolicyException for containers");
    const auto is_our_rule = [this](const Value& pattern) {
      return pattern.is_string() &&
             base::WildcardMatch(pattern.as_string(), rule_.StringAt("name"));
    };
    const auto is_ours = [&](const Value& entry) {
      return entry.StringAt("policyName") == name_ &&
             std::ranges::any_of(doc::Items(entry, "ruleNames"), is_our_rule);
    };
    if (std::ranges::none_of(doc::Items(exception, "exceptions"), is_ours)) return;
    RefuseFields(exception, {"conditions", "podSecurity"}, "a PolicyException");
    AddExclusions(ObjectAt(exception, "match"), "a PolicyException");
  }

  Value Operations(const Value& resources) const {
    constexpr std::string_view kAll[] = {"CREATE", "UPDATE", "CONNECT", "DELETE"};
    return HasContent(resources, "operations") ? *resources.Find("operations") : Texts(kAll);
  }

  void AddRules(const Value& resources, ResourceRules& rules) {
    const Value names = HasContent(resources, "name") ? List({*resources.Find("name")})
                                                      : Value::List(doc::Items(resources, "names"));
    for (const Value& item : doc::Items(resources, "kinds")) {
      const std::string_view text = item.is_string() ? item.as_string() : "";
      if (text == "*") {
        RuleFor("*", "*", Operations(resources), names, rules).resources.insert("*");
        continue;
      }
      const std::vector<KindResource> found = ResourcesOfKind(text, types_);
      if (found.size() != 1) return Refuse(arena().Join({"the unknown or ambiguous kind ", text}));
      const auto& [group, version, resource] = found.front();
      auto& named = RuleFor(group, version, Operations(resources), names, rules).resources;
      named.insert(arena().CopyString(resource));
      if (group.empty() && resource == "pods") named.insert("pods/ephemeralcontainers");
    }
  }

  ResourceRule& RuleFor(std::string_view group, std::string_view version, const Value& operations,
                        const Value& names, ResourceRules& rules) const {
    const Value rest = Object({{"apiGroups", List({Text(group)})},
                               {"apiVersions", List({Text(version)})},
                               {"operations", operations},
                               {"resourceNames", names}});
    for (ResourceRule& rule : rules) {
      if (doc::DataEqual(rule.rest, rest)) return rule;
    }
    return rules.emplace_back(ResourceRule{rest, {}});
  }

  Value Written(const ResourceRules& rules) const {
    doc::ListBuilder out;
    for (const auto& [rest, resources] : rules) {
      const std::vector<std::string_view> sorted(resources.begin(), resources.end());
      out.Add(doc::WithEntry(arena(), rest, "resources", Texts(sorted)));
    }
    return out.Build(arena());
  }

  const schema::TypeTable& types_;
  const Value rule_;
  doc::MapBuilder constraints_;
  ResourceRules matched_;
  ResourceRules excluded_;
};

}  // namespace

std::string NativeName(std::string_view kind, std::string_view name) {
  if (kind == "ClusterPolicy") return std::string("cpol-").append(name);
  if (kind == "ValidatingPolicy") return std::string("vpol-").append(name);
  return kind == "MutatingPolicy" ? std::string("mpol-").append(name) : std::string();
}

std::string LeftInForce(const Value& policy) {
  return "a native policy that was generated earlier is not updated, and stays in force until you "
         "delete its binding " +
         NativeName(policy.StringAt("kind"), ObjectAt(policy, "metadata").StringAt("name")) +
         "-binding";
}

bool AsksForNativePolicy(const Value& policy) {
  const std::string_view kind = policy.StringAt("kind");
  const Value settings = ObjectAt(SpecOf(policy), "autogen");
  if (kind == "ValidatingPolicy") return IsEnabled(settings, "validatingAdmissionPolicy", false);
  if (kind == "MutatingPolicy") return IsEnabled(settings, "mutatingAdmissionPolicy", false);
  return kind == "ClusterPolicy" &&
         std::ranges::any_of(doc::Items(SpecOf(policy), "rules"), [](const Value& rule) {
           return BoolAt(ObjectAt(ObjectAt(rule, "validate"), "cel"), "generate", false);
         });
}

NativeForm TranslateToNative(const Value& policy, std::span<const Value> attached,
                             const schema::TypeTable& types) {
  base::Arena arena;
  return policy.StringAt("kind") == "ClusterPolicy"
             ? ClassicTranslator(policy, types, arena).Run(attached)
             : CelTranslator(policy, arena).Run(attached);
}

}  // namespace portcullis::controllers
