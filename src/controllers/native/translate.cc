#include "controllers/native/translate.h"

#include <algorithm>
#include <initializer_list>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "analysis/effects.h"
#include "autogen/classic.h"
#include "autogen/generate.h"
#include "autogen/native.h"
#include "base/text.h"
#include "controllers/classic_kinds.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "json/json.h"
#include "model/cel_spec.h"
#include "model/exception.h"
#include "model/policy.h"
#include "policy/kyverno/cel/load.h"
#include "policy/kyverno/common/literals.h"
#include "webhooks/housekeeping.h"
#include "webhooks/needs.h"

namespace portcullis::controllers {
namespace {

using doc::BoolAt;
using doc::Value;

using policy::kyverno::SpecOf;
using FieldNames = std::initializer_list<std::string_view>;

// Returns true if the field is set, and is neither empty nor false.
bool HasContent(const Value& object, std::string_view field) {
  const Value* value = doc::Member(object, field);
  if (value == nullptr || value->is_null()) return false;
  if (value->is_string()) return !value->as_string().empty();
  return value->is_bool() ? value->as_bool() : value->size() != 0;
}

void CopyFields(const Value& from, FieldNames fields, doc::MapBuilder& to) {
  for (const std::string_view field : fields) {
    if (HasContent(from, field)) to.Set(field, doc::FieldAt(from, field));
  }
}

// Builds the native policy and binding that the controller stores for a Kyverno policy, their
// owner.
class OwnedObjects : policy::kyverno::DocumentLiterals {
 public:
  OwnedObjects(const Value& owner, base::Arena& arena) : DocumentLiterals(arena), owner_(owner) {}

  // Translates `source`, which is the owner itself or an equivalent ValidatingPolicy. For a classic
  // owner, `cel` is its `validate.cel` block, which supplies `paramKind` and `paramRef`.
  NativeForm Translate(const Value& source, std::span<const Value> exceptions,
                       const Value& cel = Value::EmptyMap()) const {
    NativeForm out;
    const std::vector<std::string> written = analysis::WrittenPaths(analysis::RulesOf(source));
    const autogen::NativeForm form =
        autogen::ToNative(source, exceptions, written, arena(), autogen::Fidelity::kExact).front();
    if (!form.refusals.empty()) {
      out.problem = form.refusals.front();
      return out;
    }
    const std::string name =
        NativeName(owner_.StringAt("kind"), doc::MapAt(owner_, "metadata").StringAt("name"));
    doc::MapBuilder spec(WithoutHousekeeping(SpecOf(form.objects[0])));
    spec.Set("failurePolicy", Text(model::CelSpec::Of(source).failure_policy()));
    CopyFields(cel, {"paramKind"}, spec);
    doc::MapBuilder binding(SpecOf(form.objects[1]));
    binding.Set("policyName", Text(name));
    CopyFields(cel, {"paramRef"}, binding);
    out.objects = {Document(name, spec), Document(name + "-binding", binding)};
    return out;
  }

 private:
  // Adds a match condition that exempts the cluster's housekeeping requests. Our webhook never
  // denies those requests, so the native policy must not deny them either.
  Value WithoutHousekeeping(const Value& spec) const {
    std::vector<match::Rule> rules;
    for (const Value& rule : model::CelSpec(spec).constraints().rules())
      rules.push_back(match::Rule::FromValue(rule));
    doc::ListBuilder conditions(Value::List(model::CelSpec(spec).match_conditions()));
    if (const std::string spared = webhooks::NeverDeniedAmong(rules).condition; !spared.empty()) {
      conditions.Add(Object({{"name", Text("portcullis/not-housekeeping")},
                             {"expression", Text("!(" + spared + ")")}}));
    }
    return doc::WithEntry(arena(), spec, "matchConditions", conditions.Build(arena()));
  }

  std::string Document(std::string_view name, const doc::MapBuilder& spec) const {
    const bool is_classic = owner_.StringAt("kind") == "ClusterPolicy";
    const Value own = doc::MapAt(owner_, "metadata");
    const Value owner =
        Object({{"apiVersion", Text(is_classic ? "kyverno.io/v1" : "policies.kyverno.io/v1beta1")},
                {"kind", Text(owner_.StringAt("kind"))},
                {"name", Text(own.StringAt("name"))},
                {"uid", Text(own.StringAt("uid"))}});
    const Value metadata =
        Object({{"name", Text(name)},
                {"labels", Object({{"app.kubernetes.io/managed-by", Text("kyverno")}})},
                {"ownerReferences", List({owner})}});
    return json::ToString(Object({{"metadata", metadata}, {"spec", spec.Build(arena())}}));
  }

  const Value owner_;
};

// Rewrites a ClusterPolicy with one `validate.cel` rule, and its exceptions, as a ValidatingPolicy.
// The translation fails on any field that this class does not know.
class ClassicTranslator : policy::kyverno::DocumentLiterals {
 public:
  ClassicTranslator(const Value& policy, const schema::TypeTable& types, base::Arena& arena)
      : DocumentLiterals(arena),
        policy_(policy),
        source_(SpecOf(policy)),
        name_(doc::MapAt(policy, "metadata").StringAt("name")),
        types_(types),
        rule_(doc::Items(source_, "rules").front()) {}

  NativeForm Run(std::span<const Value> attached) {
    const Value cel = doc::MapAt(doc::MapAt(rule_, "validate"), "cel");
    const model::Settings settings = model::DecodeSettings(source_);
    CheckFields();
    AddConditions(doc::Items(rule_, "celPreconditions"));
    AddConditions(settings.request_conditions.items());
    AddMatch();
    AddExclusions(doc::MapAt(rule_, "exclude"), "exclude");
    for (const Value& document : attached) {
      if (document.StringAt("kind") == "PolicyException") AddException(document);
    }
    NativeForm out;
    out.problem = problem_;
    if (!problem_.empty()) return out;
    constraints_.Set("resourceRules", Written(matched_));
    constraints_.Set("excludeResourceRules", Written(excluded_));
    doc::MapBuilder spec(Object(
        {{"failurePolicy", Text(settings.ignores_errors ? "Ignore" : "Fail")},
         {"evaluation",
          Object({{"admission", Object({{"enabled", Value::Bool(settings.on_admission)}})}})},
         {"matchConstraints", constraints_.Build(arena())},
         {"matchConditions", conditions_.Build(arena())},
         {"validations", Value::List(doc::Items(cel, "expressions"))},
         {"validationActions", webhooks::NeverDenies(source_, rule_)
                                   ? List({Text("Audit"), Text("Warn")})
                                   : List({Text("Deny")})}}));
    CopyFields(cel, {"variables", "auditAnnotations"}, spec);
    const Value restated = Object({{"kind", Text("ValidatingPolicy")},
                                   {"metadata", doc::MapAt(policy_, "metadata")},
                                   {"spec", spec.Build(arena())}});
    out = OwnedObjects(policy_, arena()).Translate(restated, {}, cel);
    out.is_partial = autogen::ClassicRules(policy_, arena()).rules.size() > 1;
    return out;
  }

 private:
  struct ResourceRule {
    Value rest;  // all fields of the rule except `resources`
    std::set<std::string_view> resources;
  };
  using ResourceRules = std::vector<ResourceRule>;

  void Refuse(std::string_view what) {
    if (problem_.empty()) problem_ = std::string("a native policy cannot express ").append(what);
  }

  void RefuseFields(const Value& object, FieldNames fields, std::string_view where) {
    for (const std::string_view field : fields) {
      if (HasContent(object, field)) Refuse(arena().Join({field, " in ", where}));
    }
  }

  // Fails the translation if `object` sets a field that is not in `known`. The known fields are
  // either translated or have no effect on the verdict.
  void RefuseAllBut(const Value& object, FieldNames known, std::string_view where) {
    if (!object.is_map()) return;
    for (const doc::MapEntry& entry : object.as_map()) {
      const std::string_view field = entry.key.as_string();
      if (std::ranges::count(known, field) == 0) RefuseFields(object, {field}, where);
    }
  }

  void CheckFields() {
    const Value validate = doc::MapAt(rule_, "validate");
    if (doc::Items(source_, "rules").size() != 1) Refuse("several rules");
    RefuseAllBut(source_,
                 {"rules", "applyRules", "admission", "background", "failurePolicy",
                  "validationFailureAction", "webhookConfiguration", "webhookTimeoutSeconds",
                  "emitWarning", "schemaValidation", "useServerSideApply", "generateExisting",
                  "generateExistingOnPolicyUpdate", "mutateExistingOnPolicyUpdate"},
                 "spec");
    RefuseAllBut(doc::MapAt(source_, "webhookConfiguration"),
                 {"failurePolicy", "matchConditions", "timeoutSeconds"}, "webhookConfiguration");
    RefuseAllBut(rule_,
                 {"name", "match", "exclude", "celPreconditions", "validate", "reportProperties",
                  "skipBackgroundRequests"},
                 "a rule");
    RefuseAllBut(validate, {"cel", "message", "failureAction", "allowExistingViolations"},
                 "validate");
    RefuseAllBut(
        doc::MapAt(validate, "cel"),
        {"generate", "expressions", "variables", "auditAnnotations", "paramKind", "paramRef"},
        "validate.cel");
  }

  void AddCondition(std::string name, std::string_view expression) {
    for (std::size_t i = conditions_.size(); !condition_names_.insert(name).second; ++i)
      name = "condition-" + std::to_string(i);
    conditions_.Add(Object({{"name", Text(name)}, {"expression", Text(expression)}}));
  }

  void AddConditions(std::span<const Value> conditions) {
    for (const Value& one : conditions)
      AddCondition(std::string(one.StringAt("name")), one.StringAt("expression"));
  }

  // Returns the `resources` of each alternative in a `match` or `exclude` block.
  std::vector<Value> Alternatives(const Value& block, std::string_view where) {
    if (doc::Items(block, "all").size() > 1) Refuse(arena().Join({"several `all` in ", where}));
    std::vector<Value> out;
    for (const Value& filter : FiltersOf(block)) {
      RefuseAllBut(filter, {"any", "all", "resources"}, where);
      const Value resources = doc::MapAt(filter, "resources");
      RefuseAllBut(
          resources,
          {"kinds", "name", "names", "namespaces", "operations", "selector", "namespaceSelector"},
          where);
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
    for (const Value& resources : Alternatives(doc::MapAt(rule_, "match"), "match")) {
      if (!HasContent(resources, "kinds")) Refuse("a match without kinds");
      AddRules(resources, matched_);
      const Value selectors = Object({{"namespaceSelector", NamespaceSelector(resources)},
                                      {"objectSelector", doc::MapAt(resources, "selector")}});
      if (shared) {
        RefuseFields(resources, {"namespaceSelector", "selector"}, "one of several matches");
        if (!doc::DataEqual(*shared, selectors)) Refuse("matches with different selectors");
      }
      shared = selectors;
      constraints_ = doc::MapBuilder(selectors);
    }
  }

  Value NamespaceSelector(const Value& resources) const {
    const Value selector = doc::MapAt(resources, "namespaceSelector");
    if (!HasContent(resources, "namespaces")) return selector;
    doc::ListBuilder all(Value::List(doc::Items(selector, "matchExpressions")));
    all.Add(Object({{"key", Text("kubernetes.io/metadata.name")},
                    {"operator", Text("In")},
                    {"values", doc::FieldAt(resources, "namespaces")}}));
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
      const Value namespaces = doc::FieldAt(resources, "namespaces");
      const Value operations = Operations(resources);
      // The resource rule excludes the Namespace objects themselves, and the match condition
      // excludes the objects inside them.
      RuleFor("", "v1", operations, namespaces, excluded_).resources.insert("namespaces");
      AddCondition("excluded-namespaces",
                   arena().Join({"!(has(request.namespace) && request.namespace in ",
                                 json::ToString(namespaces), " && request.operation in ",
                                 json::ToString(operations), ")"}));
    }
  }

  void AddException(const Value& document) {
    const model::Exception exception = model::DecodeException(document);
    const model::PolicyId policy{"ClusterPolicy", {}, name_};
    if (exception.containers && exception.Names(policy)) Refuse("a PolicyException for containers");
    const auto is_our_rule = [this](const std::string& pattern) {
      return base::WildcardMatch(pattern, rule_.StringAt("name"));
    };
    const auto is_ours = [&](const model::PolicyReference& reference) {
      return reference.Names(policy) && std::ranges::any_of(reference.rules, is_our_rule);
    };
    if (exception.containers || std::ranges::none_of(exception.references, is_ours)) return;
    const Value spec = SpecOf(document);
    RefuseAllBut(spec, {"exceptions", "match", "background"}, "a PolicyException");
    for (const model::PolicyReference& reference : exception.references)
      RefuseAllBut(reference.item, {"policyName", "ruleNames"}, "a PolicyException");
    AddExclusions(doc::MapAt(spec, "match"), "a PolicyException");
  }

  Value Operations(const Value& resources) const {
    constexpr std::string_view kAll[] = {"CREATE", "UPDATE", "CONNECT", "DELETE"};
    return HasContent(resources, "operations") ? doc::FieldAt(resources, "operations")
                                               : Texts(kAll);
  }

  void AddRules(const Value& resources, ResourceRules& rules) {
    const Value names = HasContent(resources, "name") ? List({doc::FieldAt(resources, "name")})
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

  const Value policy_;
  const Value source_;  // the spec of `policy_`
  const std::string_view name_;
  const schema::TypeTable& types_;
  const Value rule_;
  std::string problem_;
  doc::ListBuilder conditions_;
  std::set<std::string> condition_names_;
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

std::string StaleNativePolicyWarning(const Value& policy) {
  return "a native policy that was generated earlier is not updated, and stays in force until you "
         "delete its binding " +
         NativeName(policy.StringAt("kind"), doc::MapAt(policy, "metadata").StringAt("name")) +
         "-binding";
}

bool AsksForNativePolicy(const Value& policy) {
  const std::string_view kind = policy.StringAt("kind");
  if (kind == "ValidatingPolicy") return model::CelSpec::Of(policy).wants_native_validation();
  if (kind == "MutatingPolicy") return model::CelSpec::Of(policy).wants_native_mutation();
  return kind == "ClusterPolicy" &&
         std::ranges::any_of(doc::Items(SpecOf(policy), "rules"), [](const Value& rule) {
           return BoolAt(doc::MapAt(doc::MapAt(rule, "validate"), "cel"), "generate", false);
         });
}

NativeForm TranslateToNative(const Value& policy, std::span<const Value> attached,
                             const schema::TypeTable& types) {
  base::Arena arena;
  if (policy.StringAt("kind") == "ClusterPolicy")
    return ClassicTranslator(policy, types, arena).Run(attached);
  if (autogen::Generate(policy, arena).variants.empty())
    return OwnedObjects(policy, arena).Translate(policy, attached);
  NativeForm out;
  out.problem =
      "a native policy cannot express rules for Pod controllers; set "
      "autogen.podControllers.controllers to []";
  return out;
}

}  // namespace portcullis::controllers
