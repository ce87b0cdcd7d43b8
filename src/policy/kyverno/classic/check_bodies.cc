// What Kyverno checks in `validate`, `mutate` and `generate` (errors E24 to E26, E41 to E47).

#include <algorithm>

#include "autogen/rule_body.h"
#include "base/text.h"
#include "doc/value.h"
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
void CheckPattern(const Value& pattern, const Place& place, const CheckedPolicy& policy,
                  FieldErrors& errors) {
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
  const Value* list = doc::Member(pattern, "cloneList");
  if (list != nullptr && IsFilled(*list, "kinds")) {
    CheckCloneList(*list, place.Child("cloneList"), policy, errors);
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

  bool Mutate(const Value& mutate) {
    constexpr std::string_view kOneOfTwo =
        "only one of `patchStrategicMerge` or `patchesJson6902` is allowed";
    if (CelConditions("mutate", true)) return true;
    const bool merges = doc::Member(mutate, "patchStrategicMerge") != nullptr;
    const bool patches = !mutate.StringAt("patchesJson6902").empty();
    if (const std::span<const Value> loops = doc::Items(mutate, "foreach"); !loops.empty()) {
      if (merges || patches) {
        return Say("mutate", "foreach",
                   "only one of `foreach`, `patchStrategicMerge`, or `patchesJson6902` is allowed");
      }
      return MutateLoops(loops, "mutate", "");
    }
    if (merges && patches) return Say("mutate", "foreach", kOneOfTwo, "mutate.patchesJson6902");
    return false;
  }

  bool Validate(const Value& validate) {
    constexpr std::string_view kForms = "pattern, anyPattern, deny, foreach, cel";
    const int forms = CountForms(validate);
    if (forms != 1) {
      std::string text = forms == 0 ? "one of " : "only one of ";
      text += kForms;
      text += forms == 0 ? " must be specified" : " can be specified";
      return Say("validate", "", text, "validate", HintOf(validate, forms));
    }
    if (const Value* pattern = doc::Member(validate, "pattern")) {
      if (Anchors(*pattern, "validate", "pattern", "validate.pattern", "")) return true;
    }
    const std::span<const Value> patterns = doc::Items(validate, "anyPattern");
    for (std::size_t i = 0; i < patterns.size(); ++i) {
      const std::string name = Index("anyPattern", i);
      if (Anchors(patterns[i], "validate", name, "validate." + name, "")) return true;
    }
    const std::span<const Value> loops = doc::Items(validate, "foreach");
    for (std::size_t i = 0; i < loops.size(); ++i) {
      if (ValidateLoop(loops[i], Index("validate.foreach", i))) return true;
    }
    if (CelConditions("validate", doc::Member(validate, "cel") == nullptr)) return true;
    const Value* cel = doc::Member(validate, "cel");
    return cel != nullptr && Cel(*cel);
  }

  bool Generate(const Value& generate) {
    const Value* list = doc::Member(generate, "cloneList");
    const Value* selector = list == nullptr ? nullptr : doc::Member(*list, "selector");
    if (selector != nullptr && HasWildcards(*selector)) {
      return Say("generate", "selector", "wildcard characters `*/?` not supported",
                 "generate.cloneList.selector");
    }
    if (CelConditions("generate", true)) return true;
    const Value* data = doc::Member(generate, "data");
    if (data != nullptr && Anchors(*data, "generate", "data", "generate.data",
                                   "anchors not supported on generate resources: ")) {
      return true;
    }
    const Value* match = doc::Member(rule_.rule(), "match");
    const Value* resources = match == nullptr ? nullptr : doc::Member(*match, "resources");
    if (resources == nullptr) return false;
    const std::span<const Value> kinds = doc::Items(*resources, "kinds");
    const std::string_view kind = generate.StringAt("kind");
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

  static int CountForms(const Value& validate) {
    int out = 0;
    for (const char* name :
         {"pattern", "anyPattern", "deny", "foreach", "podSecurity", "cel", "assert"}) {
      if (doc::Member(validate, name) != nullptr) ++out;
    }
    const Value* manifests = doc::Member(validate, "manifests");
    return out + (manifests != nullptr && IsFilled(*manifests, "attestors") ? 1 : 0);
  }

  static std::string HintOf(const Value& validate, int forms) {
    if (forms != 0 || doc::Member(validate, "message") == nullptr) return {};
    return "the rule has a message but no check";
  }

  bool MutateLoops(std::span<const Value> loops, const std::string& path, std::string said) {
    for (std::size_t i = 0; i < loops.size(); ++i) {
      const Value& loop = loops[i];
      const std::string place = Index(path + ".foreach", i);
      said += Index("foreach", i);
      const bool merges = doc::Member(loop, "patchStrategicMerge") != nullptr;
      const bool patches = !loop.StringAt("patchesJson6902").empty();
      if (const std::span<const Value> inner = doc::Items(loop, "foreach"); !inner.empty()) {
        if (merges || patches || doc::Member(loop, "context") != nullptr ||
            doc::Member(loop, "preconditions") != nullptr) {
          return Say("mutate", said, "a nested foreach cannot contain other declarations", place);
        }
        // Kyverno looks at no loop behind one that holds loops.
        return MutateLoops(inner, place, said);
      }
      if (merges == patches) {
        return Say("mutate", said,
                   "only one of `patchStrategicMerge` or `patchesJson6902` is allowed", place);
      }
    }
    return false;
  }

  bool ValidateLoop(const Value& loop, const std::string& place) {
    if (loop.StringAt("list").empty())
      return Say("validate", "", "foreach.list is required", place);
    int forms = IsFilled(loop, "foreach") ? 1 : 0;
    for (const char* name : {"pattern", "anyPattern", "deny"}) {
      if (doc::Member(loop, name) != nullptr) ++forms;
    }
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

void CheckGenerated(const Value& generate, const Place& place, const CheckedPolicy& policy,
                    FieldErrors& errors) {
  const Value* list = doc::Member(generate, "cloneList");
  int sources = list != nullptr && doc::Member(*list, "kinds") != nullptr ? 1 : 0;
  if (IsFilled(generate, "clone")) ++sources;
  for (const char* name : {"data", "foreach"}) {
    if (doc::Member(generate, name) != nullptr) ++sources;
  }
  if (sources > 1) {
    errors.Forbidden(place.said,
                     "only one of generate patterns(data, clone, cloneList and foreach) can be "
                     "specified");
    return;
  }
  if (doc::Member(generate, "foreach") == nullptr) {
    CheckPattern(generate, place, policy, errors);
    return;
  }
  const std::span<const Value> loops = doc::Items(generate, "foreach");
  for (std::size_t i = 0; i < loops.size(); ++i) {
    CheckPattern(loops[i], place.Child("foreach").Item(i), policy, errors);
  }
}

void CheckBodies(const CheckedRule& rule, FieldErrors& errors) {
  BodyChecker checker(rule, errors);
  const Value* mutate = autogen::BodyOf(rule.rule(), "mutate");
  if (mutate != nullptr && checker.Mutate(*mutate)) return;
  const Value* validate = autogen::BodyOf(rule.rule(), "validate");
  if (validate != nullptr && checker.Validate(*validate)) return;
  const Value* generate = autogen::BodyOf(rule.rule(), "generate");
  if (generate != nullptr) checker.Generate(*generate);
}

}  // namespace portcullis::policy::kyverno::classic
