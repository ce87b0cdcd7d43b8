// What Kyverno checks in `validate`, `mutate` and `generate` (errors E24 to E26, E41 to E47).

#include <algorithm>

#include "base/text.h"
#include "doc/value.h"
#include "model/field_names.h"
#include "policy/kyverno/classic/policy_checks.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;
using Scope = KnownKinds::Scope;

// ---- generate -----------------------------------------------------------------------------------

struct GeneratedTarget {
  std::string_view api_version, kind, name, ns;
  std::string Type() const { return std::string(api_version) + "/" + std::string(kind); }
};

void CheckCloneList(const Value& list, const Place& place, const CheckedPolicy& policy,
                    FieldErrors& errors) {
  const std::span<const Value> kinds = doc::Items(list, "kinds");
  if (kinds.empty()) return;
  const std::string_view ns = list.StringAt("namespace");
  const auto scope_of = [&](const Value& kind) {
    return kind.is_string() ? policy.kinds.ScopeOf(kind.as_string()) : Scope::kUnknown;
  };
  if (policy.namespaced) {
    for (const Value& kind : kinds) {
      if (scope_of(kind) == Scope::kCluster) {
        errors.Forbidden(place.said + ".kinds",
                         "the source in cloneList must be a namespaced resource: " +
                             std::string(kind.as_string()));
      }
      if (ns != policy.ns) {
        errors.Forbidden(place.said + ".namespace",
                         "a namespaced policy cannot clone resources from other namespace, "
                         "expected: " +
                             std::string(policy.ns) + ", received: " + std::string(ns));
      }
    }
  }
  const bool of_cluster = scope_of(kinds[0]) == Scope::kCluster;
  if (std::any_of(kinds.begin(), kinds.end(), [&](const Value& kind) {
        return (scope_of(kind) == Scope::kCluster) != of_cluster;
      })) {
    errors.Forbidden(place.said + ".kinds", "mixed scope of target resources is forbidden");
  }
  const bool is_known = scope_of(kinds[0]) != Scope::kUnknown;
  if (!of_cluster && is_known && ns.empty()) {
    errors.Forbidden(place.said + ".namespace",
                     "namespace is required for namespaced target resources");
  } else if (of_cluster && !policy.namespaced && !ns.empty()) {
    errors.Forbidden(place.said + ".namespace",
                     "namespace is forbidden for cluster-wide target resources");
  }
}

// Why a Policy cannot make this; empty: it can.
std::string OutsideOfPolicy(const Value& pattern, const GeneratedTarget& target,
                            const CheckedPolicy& policy) {
  const std::string expected = ", expected: " + std::string(policy.ns) + ", received: ";
  if (policy.kinds.ScopeOf(target.Type()) == Scope::kCluster) {
    return "the target must be a namespaced resource: " + target.Type();
  }
  if (target.ns != policy.ns) {
    return "a namespaced policy cannot generate resources in other namespaces" + expected +
           std::string(target.ns);
  }
  const Value* clone = doc::Member(pattern, "clone");
  if (clone != nullptr && !clone->StringAt("name").empty() &&
      clone->StringAt("namespace") != policy.ns) {
    return "a namespaced policy cannot clone resources from other namespaces" + expected +
           std::string(clone->StringAt("namespace"));
  }
  return {};
}

// One object, or the copies of a list.
void CheckPattern(const model::Generation& part, const Place& place, const CheckedPolicy& policy,
                  FieldErrors& errors) {
  const Value& pattern = part.value;
  const GeneratedTarget target{pattern.StringAt("apiVersion"), pattern.StringAt("kind"),
                               pattern.StringAt("name"), pattern.StringAt("namespace")};
  const std::string ns = place.said + ".namespace";
  if (policy.namespaced) {
    const std::string problem = OutsideOfPolicy(pattern, target, policy);
    if (!problem.empty()) {
      errors.Forbidden(ns, "target resource scope mismatched: " + problem + " ");
    }
  }
  if (!target.kind.empty()) {
    const Scope scope = policy.kinds.ScopeOf(target.Type());
    if (scope == Scope::kNamespaced && target.ns.empty()) {
      errors.Forbidden(ns, "target namespace must be set for a namespaced resource");
    } else if (scope == Scope::kCluster && !target.ns.empty()) {
      errors.Forbidden(ns, "target namespace must not be set for a cluster-wide resource");
    }
  }
  if (IsFilled(part.clone_list.value, "kinds")) {
    CheckCloneList(part.clone_list.value, place.Child(part.clone_list.name()), policy, errors);
    return;
  }
  if (target.kind.empty()) errors.Forbidden(place.said + ".kind", "kind can not be empty");
  if (target.name.empty()) errors.Forbidden(place.said + ".name", "name can not be empty");
  if (target.api_version.empty()) {
    errors.Forbidden(place.said + ".apiVersion", "apiVersion can not be empty");
  }
}

// ---- patterns -----------------------------------------------------------------------------------

// `(name)`, `=(name)` and the like.
bool HasAnchor(std::string_view key) {
  constexpr std::string_view kModifiers = "+<=X^";
  if (!key.empty() && kModifiers.find(key[0]) != std::string_view::npos) key.remove_prefix(1);
  return key.size() > 2 && key.front() == '(' && key.back() == ')';
}

struct PatternProblem {
  std::string path;  // Kyverno's, with slashes
  std::string text;
};

// `allowed`: a pattern of `validate`, which may have all anchors but one. Data has none. Documents
// are of bounded depth (docs/spec/formats.md 1).
bool CheckAnchors(const Value& pattern, const std::string& path, bool allowed,
                  PatternProblem& out) {
  if (pattern.is_list()) {
    for (std::size_t i = 0; i < pattern.size(); ++i) {
      const std::string at = path + std::to_string(i) + "/";
      if (!CheckAnchors(pattern.as_list()[i], at, allowed, out)) return false;
    }
    return true;
  }
  if (!pattern.is_map()) return true;
  for (const doc::MapEntry& entry : pattern.as_map()) {
    const std::string key(entry.key.as_string());
    const std::string at = path + "/" + key;
    if (HasAnchor(key)) {
      if (!allowed || key[0] == '+') {
        out = {at, "unsupported anchor " + key};
        return false;
      }
      if (key[0] == '^' && !entry.value.is_list()) {
        out = {at, "existence anchor should have value of type list"};
        return false;
      }
      if (key[0] == '^' && entry.value.size() == 0) {
        out = {at, "existence anchor: should have at least one value"};
        return false;
      }
    }
    if (!CheckAnchors(entry.value, at, allowed, out)) return false;
  }
  return true;
}

// ---- one rule -----------------------------------------------------------------------------------

// The checks of the bodies of one rule. Each returns true when it found something.
class BodyChecker {
 public:
  BodyChecker(const CheckedRule& rule, FieldErrors& errors) : rule_(rule), errors_(errors) {}

  bool Mutate(const model::Change& mutate) {
    constexpr std::string_view kOneOfTwo =
        "only one of `patchStrategicMerge` or `patchesJson6902` is allowed";
    if (!mutate.loops.empty()) {
      if (mutate.merge || mutate.json_patch) {
        return Say("mutate", model::field::kForeach,
                   "only one of `foreach`, `patchStrategicMerge`, or `patchesJson6902` is allowed");
      }
      return MutateLoops(mutate.loops, "");
    }
    if (mutate.merge && mutate.json_patch)
      return Say("mutate", model::field::kForeach, kOneOfTwo, mutate.json_patch.path);
    return CelConditions("mutate", true);
  }

  bool Validate(const model::Check& validate) {
    constexpr std::string_view kForms = "pattern, anyPattern, deny, foreach, cel";
    const int forms = validate.forms;
    if (forms != 1) {
      std::string text = forms == 0 ? "one of " : "only one of ";
      text += kForms;
      text += forms == 0 ? " must be specified" : " can be specified";
      return Say("validate", "", text, "validate", HintOf(validate.value, forms));
    }
    if (validate.pattern &&
        Anchors(validate.pattern.value, "validate", "pattern", validate.pattern.path, ""))
      return true;
    const std::span<const Value> patterns = validate.any_pattern.items();
    for (std::size_t i = 0; i < patterns.size(); ++i) {
      const std::string name = Index(validate.any_pattern.name(), i);
      if (Anchors(patterns[i], "validate", name, "validate." + name, "")) return true;
    }
    for (const model::Check& loop : validate.loops) {
      if (ValidateLoop(loop)) return true;
    }
    if (CelConditions("validate", !validate.cel)) return true;
    return validate.cel && Cel(validate.cel.value);
  }

  bool Generate(const model::Generation& generate) {
    const Value* selector = doc::Member(generate.clone_list.value, "selector");
    if (selector != nullptr && HasWildcards(*selector)) {
      return Say("generate", "selector", "wildcard characters `*/?` not supported",
                 "generate.cloneList.selector");
    }
    if (CelConditions("generate", true)) return true;
    if (generate.data && Anchors(generate.data.value, "generate", "data", "generate.data",
                                 "anchors not supported on generate resources: ")) {
      return true;
    }
    const Value* match = doc::Member(rule_.rule(), "match");
    const Value* resources = match == nullptr ? nullptr : doc::Member(*match, "resources");
    if (resources == nullptr) return false;
    const std::span<const Value> kinds = doc::Items(*resources, "kinds");
    const std::string_view kind = generate.value.StringAt("kind");
    if (std::none_of(kinds.begin(), kinds.end(), [&](const Value& item) {
          return item.is_string() && item.as_string() == kind;
        })) {
      return false;
    }
    errors_.Refused(rule_.PathOf("generate.kind"),
                    "generation kind and match resource kind should not be the same");
    return true;
  }

 private:
  // `path: spec.rules[0].validate.PART.: TEXT`.
  bool Say(std::string_view body, std::string_view part, std::string_view text,
           std::string_view place = {}, std::string hint = {}) {
    std::string said = "path: " + rule_.said() + ".";
    said.append(body).append(".").append(part).append(".: ").append(text);
    errors_.Refused(rule_.PathOf(place.empty() ? body : place), std::move(said), std::move(hint));
    return true;
  }

  bool Anchors(const Value& pattern, std::string_view body, std::string_view part,
               const std::string& place, std::string_view before) {
    PatternProblem problem;
    if (CheckAnchors(pattern, "/", before.empty(), problem)) return false;
    return Say(body, std::string(part) + "." + problem.path, std::string(before) + problem.text,
               place);
  }

  // Only rules with CEL expressions have conditions in CEL.
  bool CelConditions(std::string_view body, bool forbidden) {
    return forbidden && doc::Member(rule_.rule(), "celPreconditions") != nullptr &&
           Say(body, "", "celPrecondition can only be used with validate.cel", "celPreconditions");
  }

  static std::string HintOf(const Value& validate, int forms) {
    if (forms != 0 || doc::Member(validate, "message") == nullptr) return {};
    return "the rule has a message but no check";
  }

  bool MutateLoops(std::span<const model::Change> loops, std::string said) {
    for (const model::Change& loop : loops) {
      said += loop.name();
      if (!loop.loops.empty()) {
        if (loop.merge || loop.json_patch || doc::Member(loop.value, "context") != nullptr ||
            doc::Member(loop.value, "preconditions") != nullptr) {
          return Say("mutate", said, "a nested foreach cannot contain other declarations",
                     loop.path);
        }
        // Kyverno looks at no loop behind one that holds loops.
        return MutateLoops(loop.loops, said);
      }
      if (!loop.merge == !loop.json_patch) {
        return Say("mutate", said,
                   "only one of `patchStrategicMerge` or `patchesJson6902` is allowed", loop.path);
      }
    }
    return false;
  }

  bool ValidateLoop(const model::Check& loop) {
    const std::string& place = loop.path;
    if (loop.value.StringAt("list").empty())
      return Say("validate", "", "foreach.list is required", place);
    const int forms = loop.forms;
    if (forms == 1) return false;
    constexpr std::string_view kForms = "pattern, anyPattern, deny, or a nested foreach";
    std::string text = forms == 0 ? "one of " : "only one of ";
    text += kForms;
    text += forms == 0 ? " must be specified" : " can be specified";
    return Say("validate", "", text, place);
  }

  bool Cel(const Value& cel) {
    const auto say = [&](std::string_view text, std::string_view place) {
      return Say("validate", "", text, std::string("validate.cel.").append(place));
    };
    const std::span<const Value> expressions = doc::Items(cel, "expressions");
    for (std::size_t i = 0; i < expressions.size(); ++i) {
      if (expressions[i].StringAt("expression").empty()) {
        return say("cel.expressions.expression is required", Index("expressions", i));
      }
    }
    const Value* kind = doc::Member(cel, "paramKind");
    const Value* ref = doc::Member(cel, "paramRef");
    if (kind != nullptr) {
      if (kind->StringAt("apiVersion").empty()) {
        return say("cel.paramKind.apiVersion is required", "paramKind");
      }
      if (kind->StringAt("kind").empty()) return say("cel.paramKind.kind is required", "paramKind");
      if (ref == nullptr) return say("cel.paramRef is required", "paramKind");
    }
    if (ref != nullptr) {
      if (ref->StringAt("name").empty() == (doc::Member(*ref, "selector") == nullptr)) {
        return say("one of cel.paramRef.name or cel.paramRef.selector must be set", "paramRef");
      }
      if (doc::Member(*ref, "parameterNotFoundAction") == nullptr) {
        return say("cel.paramRef.parameterNotFoundAction is required", "paramRef");
      }
      if (kind == nullptr) return say("cel.paramKind is required", "paramRef");
    }
    const std::span<const Value> annotations = doc::Items(cel, "auditAnnotations");
    for (std::size_t i = 0; i < annotations.size(); ++i) {
      for (const char* name : {"key", "valueExpression"}) {
        if (!annotations[i].StringAt(name).empty()) continue;
        return say("cel.auditAnnotation." + std::string(name) + " is required",
                   Index("auditAnnotations", i));
      }
    }
    return false;
  }

  static bool HasWildcards(const Value& selector) {
    const auto is_wild = [](const Value& value) {
      return value.is_string() && base::HasWildcard(value.as_string());
    };
    const Value* labels = doc::Member(selector, "matchLabels");
    if (labels != nullptr && labels->is_map()) {
      for (const doc::MapEntry& label : labels->as_map()) {
        if (is_wild(label.key) || is_wild(label.value)) return true;
      }
    }
    for (const Value& requirement : doc::Items(selector, "matchExpressions")) {
      const std::span<const Value> values = doc::Items(requirement, "values");
      if (base::HasWildcard(requirement.StringAt("key")) ||
          std::any_of(values.begin(), values.end(), is_wild)) {
        return true;
      }
    }
    return false;
  }

  const CheckedRule& rule_;
  FieldErrors& errors_;
};

}  // namespace

void CheckGenerated(const model::Generation& generate, const Place& place,
                    const CheckedPolicy& policy, FieldErrors& errors) {
  const int sources = (doc::Member(generate.clone_list.value, "kinds") != nullptr ? 1 : 0) +
                      (generate.clone ? 1 : 0) + (generate.data ? 1 : 0) +
                      (generate.has_loops ? 1 : 0);
  if (sources > 1) {
    errors.Forbidden(place.said,
                     "only one of generate patterns(data, clone, cloneList and foreach) can be "
                     "specified");
    return;
  }
  if (!generate.has_loops) CheckPattern(generate, place, policy, errors);
  for (const model::Generation& loop : generate.loops)
    CheckPattern(loop, place.Child(loop.name()), policy, errors);
}

void CheckBodies(const CheckedRule& rule, FieldErrors& errors) {
  BodyChecker checker(rule, errors);
  const model::Rule& decoded = rule.decoded();
  if (decoded.mutate && checker.Mutate(decoded.mutate)) return;
  if (decoded.validate && checker.Validate(decoded.validate)) return;
  if (decoded.generate) checker.Generate(decoded.generate);
}

}  // namespace portcullis::policy::kyverno::classic
