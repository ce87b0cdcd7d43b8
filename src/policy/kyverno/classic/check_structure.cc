// What Kyverno finds in the fields of a spec, before it looks at what rules mean (errors E10 to
// E26).

#include <algorithm>
#include <initializer_list>

#include "base/text.h"
#include "doc/accessors.h"
#include "doc/value.h"
#include "go/text.h"
#include "match/match_resources.h"
#include "policy/kyverno/classic/policy_checks.h"
#include "policy/kyverno/classic/shown_value.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;

constexpr std::string_view kAutogenAnnotation = "pod-policies.kyverno.io/autogen-controllers";
constexpr std::size_t kMaxPolicyName = 63;

bool IsSet(const Value& object, std::string_view name) {
  return doc::Member(object, name) != nullptr;
}

bool Holds(std::initializer_list<std::string_view> names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

// ---- settings -----------------------------------------------------------------------------------

void CheckMetadata(const Value& metadata, FieldErrors& errors) {
  const Value* annotations = doc::Member(metadata, "annotations");
  if (annotations != nullptr && annotations->is_map() &&
      annotations->StringAt(kAutogenAnnotation) == "all") {
    errors.Forbidden("metadata.annotations",
                     "Autogen annotation does not support 'all' anymore, remove the annotation or "
                     "set it to a valid value");
  }
  if (metadata.StringAt("name").size() > kMaxPolicyName) {
    errors.TooLong("name", kMaxPolicyName);
    errors.PlaceLast("metadata.name");
  }
}

void CheckTimeout(const Value& object, std::string_view name, const std::string& path,
                  FieldErrors& errors) {
  constexpr std::int64_t kLongest = 30;
  const Value* seconds = doc::Member(object, name);
  if (seconds == nullptr || !seconds->is_int()) return;
  if (seconds->as_int() >= 1 && seconds->as_int() <= kLongest) return;
  errors.InvalidJson(path, std::to_string(seconds->as_int()),
                     "the timeout value must be between 1 and 30 seconds");
}

void CheckSettings(const CheckedPolicy& policy, FieldErrors& errors) {
  const Value& spec = policy.spec;
  const Value* webhook = doc::Member(spec, "webhookConfiguration");
  const Value& configuration = webhook == nullptr ? Value::EmptyMap() : *webhook;
  if (IsSet(spec, "webhookTimeoutSeconds") && IsSet(configuration, "timeoutSeconds")) {
    errors.Forbidden(
        "spec.webhookTimeoutSeconds",
        "remove the deprecated field and use spec.webhookConfiguration.timeoutSeconds instead");
  }
  if (IsSet(spec, "failurePolicy") && IsSet(configuration, "failurePolicy")) {
    errors.Forbidden(
        "spec.failurePolicy",
        "remove the deprecated field and use spec.webhookConfiguration.failurePolicy instead");
  }
  if (IsSet(spec, "generateExistingOnPolicyUpdate")) {
    errors.Forbidden(
        "spec.generateExistingOnPolicyUpdate",
        "remove the deprecated field and use spec.generate[*].generateExisting instead");
  }
  const std::vector<model::Rule>& rules = policy.decoded.rules;
  for (std::size_t i = 0; i < rules.size(); ++i) {
    if (!rules[i].mutate || !rules[i].targets.empty()) continue;
    const bool of_policy = doc::BoolAt(spec, "mutateExistingOnPolicyUpdate");
    if (!of_policy && !doc::BoolAt(rules[i].mutate.value, "mutateExistingOnPolicyUpdate")) continue;
    errors.Forbidden("spec.mutateExistingOnPolicyUpdate",
                     Index("rules", i) +
                         ".mutate.targets has to be specified when mutateExistingOnPolicyUpdate is "
                         "set");
    if (!of_policy) {
      errors.PlaceLast(Index("spec.rules", i) + ".mutate.mutateExistingOnPolicyUpdate");
    }
  }
  CheckTimeout(spec, "webhookTimeoutSeconds", "spec.webhookTimeoutSeconds", errors);
  CheckTimeout(configuration, "timeoutSeconds", "spec.webhookConfiguration.timeoutSeconds", errors);
}

// ---- match and exclude --------------------------------------------------------------------------

void CheckUsers(const Value& filter, const Place& place, FieldErrors& errors) {
  const std::span<const Value> subjects = doc::Items(filter, "subjects");
  for (std::size_t i = 0; i < subjects.size(); ++i) {
    const Place subject = place.Child("subjects").Item(i);
    const std::string_view kind = subjects[i].StringAt("kind");
    const auto required = [&](std::string_view name, std::string_view detail) {
      errors.Required(subject.Child(name).said, detail);
      errors.PlaceLast(subject.Child(name).path);
    };
    if (kind.empty()) {
      required("kind", {});
    } else if (!Holds({"User", "Group", "ServiceAccount"}, kind)) {
      errors.Invalid(subject.Child("kind").said, kind,
                     "kind must be 'User', 'Group', or 'ServiceAccount'");
      errors.PlaceLast(subject.Child("kind").path);
    }
    if (subjects[i].StringAt("name").empty()) required("name", {});
    if (kind == "ServiceAccount" && subjects[i].StringAt("namespace").empty()) {
      required("namespace", "namespace is required when Kind is ServiceAccount");
    }
  }
  const std::span<const Value> roles = doc::Items(filter, "roles");
  for (std::size_t i = 0; i < roles.size(); ++i) {
    const std::string_view role = roles[i].is_string() ? roles[i].as_string() : "";
    if (std::count(role.begin(), role.end(), ':') == 1) continue;
    const Place at = place.Child("roles").Item(i);
    errors.Invalid(at.said, role, "Role is expected to be in namespace:name format");
    errors.PlaceLast(at.path);
  }
}

bool HasWildcardLabel(const Value& selector) {
  const Value* labels = doc::Member(selector, "matchLabels");
  if (labels == nullptr || !labels->is_map()) return false;
  const auto entries = labels->as_map();
  return std::any_of(entries.begin(), entries.end(), [](const doc::MapEntry& entry) {
    return base::HasWildcard(entry.key.as_string()) ||
           (entry.value.is_string() && base::HasWildcard(entry.value.as_string()));
  });
}

void CheckResources(const Value& filter, const Place& place, const CheckedPolicy& policy,
                    FieldErrors& errors) {
  const Value* resources = doc::Member(filter, "resources");
  if (resources == nullptr) return;
  const Place inside = place.Unsaid("resources");
  if (!resources->StringAt("name").empty() && IsFilled(*resources, "names")) {
    errors.InvalidJson(place.said, ShowValue(*resources, ShownType::kResource),
                       "Both name and names can not be specified together");
    errors.PlaceLast(inside.Child("name").path);
  }
  const Value* selector = doc::Member(*resources, "selector");
  if (selector != nullptr && !HasWildcardLabel(*selector)) {
    const match::LabelSelector compiled = match::LabelSelector::Compile(*selector);
    const std::string problem =
        compiled.empty() ? "The requirements are not specified in selector" : compiled.error();
    if (!problem.empty()) {
      errors.InvalidJson(inside.Child("selector").said, ShowValue(*selector, ShownType::kSelector),
                         problem);
      errors.PlaceLast(inside.Child("selector").path);
    }
  }
  if (!policy.namespaced) return;
  if (IsFilled(*resources, "namespaces")) {
    errors.Forbidden(inside.Child("namespaces").said,
                     "Filtering namespaces not allowed in namespaced policies");
    errors.PlaceLast(inside.Child("namespaces").path);
  }
  const std::span<const Value> kinds = doc::Items(*resources, "kinds");
  for (std::size_t i = 0; i < kinds.size(); ++i) {
    if (!kinds[i].is_string()) continue;
    const std::string_view kind = kinds[i].as_string();
    if (policy.kinds.ScopeOf(kind) != KnownKinds::Scope::kCluster) continue;
    const Place at = inside.Child("kinds").Item(i);
    errors.Forbidden(at.said, "Cluster wide resource '" + std::string(kind) +
                                  "' not allowed in namespaced policy");
    errors.PlaceLast(at.path);
  }
}

// ---- a rule that matches nothing ----------------------------------------------------------------

std::span<const Value> ResourceItems(const Value& block, std::string_view name) {
  const Value* resources = doc::Member(block, "resources");
  return resources == nullptr ? std::span<const Value>() : doc::Items(*resources, name);
}

// Whether everything that `match` lists is excluded. What is not listed is everything.
bool CoversList(std::span<const Value> exclude, std::span<const Value> match) {
  if (exclude.empty()) return true;
  return !match.empty() && std::all_of(match.begin(), match.end(), [&](const Value& item) {
    return std::any_of(exclude.begin(), exclude.end(),
                       [&](const Value& other) { return doc::DataEqual(item, other); });
  });
}

bool CoversSelector(const Value* exclude, const Value* match) {
  if (exclude == nullptr || match == nullptr) return exclude == match;
  if (!CoversList(doc::Items(*exclude, "matchExpressions"),
                  doc::Items(*match, "matchExpressions"))) {
    return false;
  }
  const Value* excluded = doc::Member(*exclude, "matchLabels");
  if (excluded == nullptr || !excluded->is_map() || excluded->size() == 0) return true;
  const Value* matched = doc::Member(*match, "matchLabels");
  if (matched == nullptr || !matched->is_map() || matched->size() == 0) return false;
  const auto labels = matched->as_map();
  return std::all_of(labels.begin(), labels.end(), [&](const doc::MapEntry& label) {
    const Value* other = excluded->Find(label.key.as_string());
    return other != nullptr && doc::DataEqual(*other, label.value);
  });
}

// `match` and `exclude` in the old form, without `any` and `all`.
bool CoversFlat(const Value& exclude, const Value& match) {
  for (const char* name : {"roles", "clusterRoles", "subjects"}) {
    if (!CoversList(doc::Items(exclude, name), doc::Items(match, name))) return false;
  }
  const Value* excluded = doc::Member(exclude, "resources");
  const Value* matched = doc::Member(match, "resources");
  const Value& from = excluded == nullptr ? Value::EmptyMap() : *excluded;
  const Value& of = matched == nullptr ? Value::EmptyMap() : *matched;
  if (const std::string_view name = from.StringAt("name");
      !name.empty() && !base::WildcardMatch(name, of.StringAt("name"))) {
    return false;
  }
  // One name in common is a mistake already.
  const std::span<const Value> names = ResourceItems(exclude, "names");
  if (!names.empty()) {
    const std::span<const Value> own = ResourceItems(match, "names");
    return std::any_of(own.begin(), own.end(), [&](const Value& name) {
      return std::any_of(names.begin(), names.end(), [&](const Value& pattern) {
        return name.is_string() && pattern.is_string() &&
               base::WildcardMatch(pattern.as_string(), name.as_string());
      });
    });
  }
  if (!CoversList(doc::Items(from, "namespaces"), doc::Items(of, "namespaces")) ||
      !CoversList(doc::Items(from, "kinds"), doc::Items(of, "kinds")) ||
      !CoversSelector(doc::Member(from, "selector"), doc::Member(of, "selector")) ||
      !CoversSelector(doc::Member(from, "namespaceSelector"),
                      doc::Member(of, "namespaceSelector"))) {
    return false;
  }
  const Value* excluded_annotations = doc::Member(from, "annotations");
  const Value* annotations = doc::Member(of, "annotations");
  if (excluded_annotations == nullptr || annotations == nullptr) {
    return excluded_annotations == annotations;
  }
  return doc::DataEqual(*excluded_annotations, *annotations);
}

bool MatchesNothing(const Value& match, const Value& exclude) {
  if (IsFilled(match, "all") || IsFilled(exclude, "all")) return false;
  const std::span<const Value> matched = doc::Items(match, "any");
  const std::span<const Value> excluded = doc::Items(exclude, "any");
  if (!matched.empty() && !excluded.empty()) {
    return std::any_of(matched.begin(), matched.end(), [&](const Value& filter) {
      return std::any_of(excluded.begin(), excluded.end(),
                         [&](const Value& other) { return doc::DataEqual(filter, other); });
    });
  }
  // Go clients write `resources: {}` into every block.
  const auto is_set = [&](const doc::MapEntry& entry) {
    const std::string_view name = entry.key.as_string();
    return name == "resources" ? IsFilled(exclude, name) : !entry.value.is_null();
  };
  return std::ranges::any_of(exclude.as_map(), is_set) && CoversFlat(exclude, match);
}

// ---- bodies -------------------------------------------------------------------------------------

void CheckType(const model::Rule& decoded, const Place& place, FieldErrors& errors) {
  const Value& rule = decoded.written;
  const std::string name(decoded.name);
  const int bodies = decoded.bodies();
  if (bodies == 0) {
    errors.InvalidJson(place.said, ShowValue(rule, ShownType::kRule),
                       "No operation defined in the rule '" + name +
                           "'.(supported operations: mutate,validate,generate,verifyImages)");
  } else if (bodies != 1) {
    errors.InvalidJson(place.said, ShowValue(rule, ShownType::kRule),
                       "Multiple operations defined in the rule '" + name +
                           "', only one operation (mutate,validate,generate,verifyImages) is "
                           "allowed per rule");
  }
  if (IsSet(rule, "imageExtractors") && decoded.images.empty()) {
    errors.InvalidJson(place.Child("imageExtractors").said, ShowValue(rule, ShownType::kRule),
                       "Invalid rule spec for rule '" + name +
                           "', imageExtractors can only be defined for verifyImages rule");
  }
}

void CheckTargets(const model::Rule& rule, const Place& place, const CheckedPolicy& policy,
                  FieldErrors& errors) {
  if (!policy.namespaced) return;
  for (const model::Field& target : rule.targets) {
    const std::string_view ns = target.value.StringAt("namespace");
    if (ns.empty() || ns == policy.ns) continue;
    const Place at = place.Unsaid("mutate").Child(target.name()).Child("namespace");
    errors.Invalid(at.said, ns,
                   "This field can be ignored or should have value of the namespace where the "
                   "policy is being created");
    errors.PlaceLast(at.path);
  }
}

void CheckPodSecurity(const Value& standard, const Place& place, FieldErrors& errors) {
  const std::span<const Value> controls = doc::Items(standard, "exclude");
  for (std::size_t i = 0; i < controls.size(); ++i) {
    const Place at = place.Unsaid("validate").Child("podSecurity").Child("exclude").Item(i);
    CheckControl(controls[i], at, errors);
    const std::string_view name = controls[i].StringAt("controlName");
    if (standard.StringAt("level") != "baseline" ||
        !Holds({"Volume Types", "Privilege Escalation", "Running as Non-root",
                "Running as Non-root user"},
               name)) {
      continue;
    }
    errors.Invalid(at.Child("controlName").said, name,
                   "Invalid control name defined at the given level");
    errors.PlaceLast(at.Child("controlName").path);
  }
}

}  // namespace

Place Place::Child(std::string_view name) const {
  return {policy::Child(path, name), policy::Child(said, name)};
}

Place Place::Item(std::size_t index) const { return {Index(path, index), Index(said, index)}; }

Place Place::Unsaid(std::string_view name) const { return {policy::Child(path, name), said}; }

bool IsFilled(const Value& object, std::string_view name) {
  const Value* member = doc::Member(object, name);
  return member != nullptr && (!(member->is_list() || member->is_map()) || member->size() != 0);
}

KnownKinds::Scope KnownKinds::ScopeOf(std::string_view kind) const {
  if (kind.empty() || kind.find("{{") != std::string_view::npos) return Scope::kUnknown;
  const std::size_t slash = kind.rfind('/');
  const auto scope = [](const schema::Kind& found) {
    return found.namespaced ? Scope::kNamespaced : Scope::kCluster;
  };
  if (slash != std::string_view::npos) {
    const schema::Kind* found = types_.FindKind(kind.substr(0, slash), kind.substr(slash + 1));
    if (found != nullptr) return scope(*found);
  } else {
    for (const schema::Kind* found : types_.KindsNamed(kind)) {
      if (!found->plural.empty()) return scope(*found);
    }
  }
  return complete_ ? Scope::kNamespaced : Scope::kUnknown;
}

void ForbidUsers(const Value& block, const Place& place, FieldErrors& errors) {
  for (const char* form : {"any", "all"}) {
    const std::span<const Value> filters = doc::Items(block, form);
    for (std::size_t i = 0; i < filters.size(); ++i) {
      for (const char* name : {"roles", "clusterRoles", "subjects"}) {
        if (!IsFilled(filters[i], name)) continue;
        const Place at = place.Child(form).Item(i).Child(name);
        errors.Forbidden(at.said, "Usage of user info is forbidden");
        errors.PlaceLast(at.path);
      }
    }
  }
}

void CheckControl(const Value& control, const Place& place, FieldErrors& errors) {
  const std::string_view name = control.StringAt("controlName");
  const bool images = IsFilled(control, "images");
  std::string_view problem;
  if (!images && Holds({"Capabilities", "Privileged Containers", "Host Ports", "/proc Mount Type",
                        "Privilege Escalation"},
                       name)) {
    problem = "exclude.images must be specified for the container level control";
  }
  if (images &&
      Holds({"Host Namespaces", "HostPath Volumes", "Sysctls", "AppArmor", "Volume Types"}, name)) {
    problem = "exclude.images must not be specified for the pod level control";
  }
  if (!problem.empty()) {
    errors.Invalid(place.Child("controlName").said, name, problem);
    errors.PlaceLast(place.Child("controlName").path);
  }
  const bool field = !control.StringAt("restrictedField").empty();
  if (field == IsFilled(control, "values")) return;
  const Place at = place.Child(field ? "values" : "restrictedField");
  errors.Forbidden(at.said, field ? "values is required" : "restrictedField is required");
  errors.PlaceLast(field ? place.Child("restrictedField").path : place.Child("values").path);
}

void CheckBlock(const Value& block, const Place& place, const CheckedPolicy& policy,
                FieldErrors& errors) {
  if (IsFilled(block, "any") && IsFilled(block, "all")) {
    errors.InvalidJson(place.said, ShowValue(block, ShownType::kBlock),
                       "Can't specify any and all together");
    errors.PlaceLast(place.path);
  }
  for (const char* form : {"any", "all"}) {
    const std::span<const Value> filters = doc::Items(block, form);
    for (std::size_t i = 0; i < filters.size(); ++i) {
      const Place filter = place.Child(form).Item(i);
      // Kyverno calls all lists of users `any`.
      CheckUsers(filters[i], {filter.path, place.Child("any").Item(i).said}, errors);
      CheckResources(filters[i], filter, policy, errors);
    }
  }
  CheckUsers(block, place, errors);
  CheckResources(block, place, policy, errors);
}

void CheckStructure(const CheckedPolicy& policy, FieldErrors& errors) {
  if (const Value* metadata = doc::Member(policy.document, "metadata")) {
    CheckMetadata(*metadata, errors);
  }
  CheckSettings(policy, errors);
  const std::span<const Value> rules = doc::Items(policy.spec, "rules");
  for (std::size_t i = 0; i < rules.size(); ++i) {
    const std::string_view name = rules[i].StringAt("name");
    const auto same = [&](const Value& other) { return other.StringAt("name") == name; };
    if (std::none_of(rules.begin(), rules.begin() + static_cast<std::ptrdiff_t>(i), same)) continue;
    errors.InvalidJson(Index("spec.rules", i) + ".name", ShowValue(rules[i], ShownType::kRule),
                       "Duplicate rule name: '" + std::string(name) + "'");
  }
  for (std::size_t i = 0; i < rules.size(); ++i) {
    const Value& rule = rules[i];
    const model::Rule& decoded = policy.decoded.rules[i];
    const Place place = Place::At(Index("spec.rules", i));
    const Value* match = doc::Member(rule, "match");
    const Value* exclude = doc::Member(rule, "exclude");
    CheckType(decoded, place, errors);
    if (exclude != nullptr &&
        MatchesNothing(match == nullptr ? Value::EmptyMap() : *match, *exclude)) {
      errors.InvalidJson(place.said, ShowValue(rule, ShownType::kRule),
                         "Rule is matching an empty set");
      errors.PlaceLast(place.Child("exclude").path);
    }
    if (match != nullptr) CheckBlock(*match, place.Child("match"), policy, errors);
    if (exclude != nullptr) CheckBlock(*exclude, place.Child("exclude"), policy, errors);
    CheckTargets(decoded, place, policy, errors);
    CheckPodSecurity(decoded.validate.pod_security.value, place, errors);
    if (decoded.generate) CheckGenerated(decoded.generate, place.Child("generate"), policy, errors);
  }
  if (policy.namespaced && policy.decoded.settings.actions.overrides) {
    errors.Forbidden("spec.validationFailureActionOverrides",
                     "Use of validationFailureActionOverrides is supported only with "
                     "ClusterPolicy");
  }
}

}  // namespace portcullis::policy::kyverno::classic
