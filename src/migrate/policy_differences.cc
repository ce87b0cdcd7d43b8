// The part of differences.h that is about policies and exceptions.

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "autogen/generate.h"
#include "autogen/skips.h"
#include "base/text.h"
#include "controllers/native/translate.h"
#include "go/url.h"
#include "migrate/differences.h"
#include "migrate/mutation_order.h"
#include "migrate/policy_uses.h"

namespace portcullis::migrate {
namespace {

using background::PolicyEntry;

// A documented difference that shows in one member of a policy or exception.
struct MemberDifference {
  std::string_view kind;  // the end of its name; empty: any
  bool (*is_shown_by)(std::string_view key, const Value& value);
  std::string_view message;
};

bool TextHas(const Value& value, std::string_view part) {
  return value.is_string() && Contains(value.as_string(), part);
}

bool SelectsNamespacesByLabel(std::string_view key, const Value& value) {
  return key == "resources" && value.Find("namespaceSelector") != nullptr &&
         std::ranges::count(StringsAt(value, "kinds"), "Namespace") != 0;
}

// Whether a strategic merge patch has a map for which `test` holds, at any depth.
bool PatchHas(std::string_view key, const Value& patch, bool (*test)(const Value& map)) {
  bool is_found = false;
  if (key == "patchStrategicMerge")
    ForEachMember(patch, [&](std::string_view, const Value& one) {
      is_found = is_found || (one.is_map() && test(one));
    });
  return is_found;
}

bool HasKeyStartingWith(const Value& map, std::string_view start) {
  return map.is_map() && std::ranges::any_of(map.as_map(), [start](const doc::MapEntry& entry) {
           return entry.key.is_string() && entry.key.as_string().starts_with(start);
         });
}

bool HasSeveralAnchoredItems(const Value& map) {
  return std::ranges::any_of(map.as_map(), [](const doc::MapEntry& entry) {
    return entry.value.is_list() &&
           std::ranges::count_if(entry.value.as_list(), [](const Value& item) {
             return HasKeyStartingWith(item, "(");
           }) > 1;
  });
}

// An item such as {(name): "*", +(imagePullPolicy): Always}, which stands for many.
bool AddsToEachItem(const Value& item) {
  const std::string_view name = item.StringAt("(name)", item.StringAt("(image)"));
  bool adds = false;
  if (Contains(name, "*"))
    ForEachMember(
        item, [&](std::string_view key, const Value&) { adds = adds || key.starts_with("+("); });
  return adds;
}

// One below a conditional anchor, as in `<(emptyDir): {}`, is only tested.
bool WritesEmptyMap(const Value& patch) {
  if (patch.is_list()) return std::ranges::any_of(patch.as_list(), WritesEmptyMap);
  if (!patch.is_map()) return false;
  return patch.size() == 0 || std::ranges::any_of(patch.as_map(), [](const doc::MapEntry& entry) {
           const std::string_view key = entry.key.is_string() ? entry.key.as_string() : "";
           return !key.starts_with("(") && !key.starts_with("<(") && WritesEmptyMap(entry.value);
         });
}

bool HasAnchoredListWithoutMergeKey(const Value& map) {
  constexpr std::string_view kUnmerged[] = {
      "tolerations",      "envFrom",          "rules", "subjects", "tls", "paths",
      "matchExpressions", "nodeSelectorTerms"};
  return std::ranges::any_of(kUnmerged, [&](std::string_view list) {
    return std::ranges::any_of(doc::Items(map, list),
                               [](const Value& item) { return HasKeyStartingWith(item, "("); });
  });
}

bool HasAnchorOnMap(const Value& map) {
  return std::ranges::any_of(map.as_map(), [](const doc::MapEntry& entry) {
    return entry.key.is_string() && entry.key.as_string().starts_with("(") && entry.value.is_map();
  });
}

bool ComputesWithElementIndex(std::string_view key, const Value& value) {
  return (key == "key" && TextHas(value, "elementIndex")) || TextHas(value, "(elementIndex") ||
         TextHas(value, ", elementIndex");
}

bool NarrowsDeletingPolicy(std::string_view, const Value& spec) {
  return (!doc::Items(spec, "images").empty() || !doc::Items(spec, "allowedValues").empty()) &&
         std::ranges::any_of(doc::Items(spec, "policyRefs"), [](const Value& reference) {
           return reference.StringAt("kind").ends_with("DeletingPolicy");
         });
}

// As PolicyEntry::Describe names them.
std::vector<std::string> PoliciesOf(const Value& exception) {
  std::vector<std::string> out;
  const Value spec = MapAt(exception, "spec");
  for (const Value& one : doc::Items(spec, "policyRefs"))
    out.push_back(std::string(one.StringAt("kind")).append(" ").append(one.StringAt("name")));
  for (const Value& one : doc::Items(spec, "exceptions")) {
    const std::string name(one.StringAt("policyName"));
    out.push_back((Contains(name, "/") ? "Policy " : "ClusterPolicy ") + name);
  }
  return out;
}

constexpr MemberDifference kMemberDifferences[] = {
    {"",
     [](std::string_view key, const Value& value) { return PatchHas(key, value, HasAnchorOnMap); },
     "a conditional anchor on a map is now only tested; Kyverno writes it into the object"},
    {"", ComputesWithElementIndex,
     "elementIndex is now an ordinary number; in Kyverno it equals no literal, and functions "
     "reject it"},
    {"PolicyException", NarrowsDeletingPolicy,
     "its images and allowedValues no longer exempt the whole object from deletion. The policy "
     "must "
     "read them, or it stops with an error"},
    {"",
     [](std::string_view key, const Value& value) {
       return PatchHas(key, value, HasAnchoredListWithoutMergeKey);
     },
     "the items of a list without a merge key that no anchor selects are now kept; Kyverno drops "
     "them"},
    {"", [](std::string_view, const Value& value) { return TextHas(value, "semver_compare("); },
     "semver_compare is now an error for a version such as latest or 1.2; Kyverno takes it for "
     "0.0.0"},
    {"",
     [](std::string_view key, const Value& value) {
       return PatchHas(key, value, HasSeveralAnchoredItems);
     },
     "all anchored items of a list are now patched; Kyverno loses all but the last"},
    {"",
     [](std::string_view key, const Value& value) { return PatchHas(key, value, AddsToEachItem); },
     "+( ) in a list is now resolved for each item; Kyverno resolves it for the first and reuses "
     "that"},
    {"",
     [](std::string_view key, const Value& value) {
       return key == "patchStrategicMerge" && WritesEmptyMap(value);
     },
     "the empty maps of its patch, such as emptyDir: {}, are now kept; Kyverno drops them"},
    {"",
     [](std::string_view key, const Value& value) {
       return PatchHas(key, value, [](const Value& map) {
         return std::ranges::any_of(doc::Items(map, "initContainers"), [](const Value& item) {
           return HasKeyStartingWith(item, "(") || Contains(item.StringAt("name"), "element");
         });
       });
     },
     "patched init containers now keep their order; Kyverno moves them to the front"},
    {"PolicyException",
     [](std::string_view key, const Value& value) {
       return key == "expression" && TextHas(value, "object.spec") &&
              !TextHas(value, "object.kind") && !TextHas(value, "spec.template");
     },
     "for a Pod controller, object.spec now means its Pod template; in Kyverno it is the "
     "controller's"},
    {"", [](std::string_view, const Value& value) { return TextHas(value, "is_external_url("); },
     "is_external_url resolves no host names, so it fails for them"},
    {"",
     [](std::string_view key, const Value& value) {
       return key == "apiCall" && value.StringAt("method") == "POST" &&
              !value.StringAt("urlPath").empty() &&
              !Contains(value.StringAt("urlPath"), "accessreviews");
     },
     "it sends a POST to the API server, which fails unless it is an access review"},
    {"",
     [](std::string_view key, const Value& value) {
       return key == "expression" && TextHas(value, "resource.Post(") &&
              !TextHas(value, "accessreviews");
     },
     "it sends a POST to the API server, which fails unless it is an access review"},
    {"",
     [](std::string_view key, const Value& value) {
       return key == "kinds" && TextHas(value, "Pod/status");
     },
     "a rule for Pod/status no longer matches requests for ephemeral containers"},
    {"",
     [](std::string_view key, const Value& value) {
       return key.ends_with("ailureActionOverrides") && value.Find("namespaceSelector") != nullptr;
     },
     "an action override with a selector now always sees the labels of the Namespace, and its "
     "namespaces must match as well"},
    {"CleanupPolicy", SelectsNamespacesByLabel,
     "its namespaceSelector now tests a Namespace's own labels; in Kyverno it holds for all"},
    {"PolicyException", SelectsNamespacesByLabel,
     "its namespaceSelector now tests a Namespace's own labels; in Kyverno it holds for all"},
    {"PolicyException",
     [](std::string_view key, const Value& value) {
       return key == "resources" && !doc::Items(value, "operations").empty();
     },
     "it now exempts only its operations, which Kyverno ignores"},
};

bool MatchesResource(const PolicyEntry& policy, std::string_view plural) {
  return std::ranges::any_of(policy.resources, [plural](const match::Rule& rule) {
    return std::ranges::count(rule.resources, plural, &match::ResourcePattern::resource) != 0;
  });
}

bool IsMissedByKyverno(const autogen::Note& note) {
  return note.outcome == autogen::Note::Outcome::kMoved &&
         (Contains(note.before, "object.?spec") || Contains(note.before, "object['spec']") ||
          Contains(note.before, "object[\"spec\"]"));
}

std::string FirstErrorOf(const world::PolicySource& source) {
  if (source.report.errors.empty()) return "its kind or version is not supported";
  const base::Error& error = source.report.errors.front();
  return (error.path.empty() ? "" : error.path + ": ") +
         error.message.substr(0, error.message.find('\n'));
}

bool IsKyvernoDocument(const world::PolicySource& source) {
  return Contains(source.document.root.StringAt("apiVersion"), "kyverno.io/");
}

class PolicyChecker {
 public:
  PolicyChecker(const Survey& survey, Examples examples, Findings& findings)
      : survey_(survey), examples_(std::move(examples)), findings_(findings) {}

  base::Result<void> Run() {
    for (auto& [policy, problem] : BrokenPolicies(survey_))
      findings_.Attention("policy-broken", policy,
                          "Portcullis cannot load it, which blocks the cut-over: " + problem);
    for (const world::PolicySource& source : survey_.builder->policies().all()) {
      if (!source.loaded && source.document.kind == "PolicyException")
        findings_.Attention("exception-broken", Describe(source.document.root),
                            "it is invalid, so it exempts nothing: " + FirstErrorOf(source));
      if (!source.loaded || !IsKyvernoDocument(source)) continue;
      if (source.document.kind == "PolicyException") CheckException(source.document.root);
      CheckMembers(source.document.root);
    }
    for (const PolicyEntry& policy : survey_.catalog().policies()) CheckPolicy(policy);
    for (const std::string& policy : survey_.catalog().Idle(survey_.controllers))
      findings_.Note("controller-off", policy,
                     "Kyverno does not run its controller, so Portcullis will not either");
    FindCompetingMutations(survey_, findings_);
    return CheckConfigMaps();
  }

 private:
  void Tell(const std::string& subject, std::string_view message) {
    const auto example = examples_.find(subject);
    findings_.Attention("difference", subject, std::string(message),
                        example == examples_.end() ? std::string() : example->second);
  }

  // Its example is an object that one of its policies applies to.
  void CheckException(const Value& exception) {
    const std::vector<std::string> named = PoliciesOf(exception);
    for (const std::string& policy : named) {
      if (const auto example = examples_.find(policy); example != examples_.end())
        examples_.try_emplace(Describe(exception), example->second);
    }
    const Value spec = MapAt(exception, "spec");
    if (doc::Items(spec, "podSecurity").empty()) return;
    for (const PolicyEntry& policy : survey_.catalog().policies()) {
      const auto at =
          static_cast<std::size_t>(std::ranges::find(named, policy.Describe()) - named.begin());
      const auto entries = doc::Items(spec, "exceptions");
      if (at >= entries.size()) continue;
      for (const Value& rule : RulesOf(survey_.DocumentOf(policy))) {
        const bool is_named =
            std::ranges::any_of(StringsAt(entries[at], "ruleNames"), [&](const std::string& name) {
              return base::WildcardMatch(name, rule.StringAt("name"));
            });
        if (is_named && !FieldAt(rule, {"validate", "podSecurity"}).is_map())
          Tell(Describe(exception),
               "it has podSecurity, so it no longer exempts from rules of another kind; Kyverno "
               "exempts from those wholly");
      }
    }
  }

  void CheckMembers(const Value& document) {
    const std::string_view kind = document.StringAt("kind");
    ForEachMember(MapAt(document, "spec"), [&](std::string_view key, const Value& value) {
      for (const MemberDifference& one : kMemberDifferences) {
        if (kind.ends_with(one.kind) && one.is_shown_by(key, value))
          Tell(Describe(document), one.message);
      }
    });
  }

  void CheckPolicy(const PolicyEntry& policy) {
    if (policy.info->type->family == policy::Family::kNative) return;
    const Value document = survey_.DocumentOf(policy);
    if (policy.Has(policy::RuleType::kVerifyImages))
      findings_.Note("images", "Image policies",
                     "Portcullis also verifies image volumes, and unchanged images on most updates",
                     policy.Describe());
    if (MatchesResource(policy, "pods") && MatchesResource(policy, "replicasets"))
      findings_.Note("workloads", "Policies for Pods",
                     "their rules for Pod controllers now skip owned ReplicaSets, and updates that "
                     "only scale down, suspend or release a workload. Pods are still checked",
                     policy.Describe());
    if (controllers::AsksForNativePolicy(document)) CheckNative(policy);
    if (policy.info->type->family != policy::Family::kKyvernoCel) {
      if (policy.Has(policy::RuleType::kMutateExisting) && MatchesResource(policy, "pods") &&
          MatchesResource(policy, "replicasets"))
        Tell(policy.Describe(),
             "its rules for Pod controllers now keep mutate.targets; Kyverno loses them, and "
             "patches the controller itself");
      return;
    }
    base::Arena arena;
    const autogen::Generated generated = autogen::Generate(document, arena);
    if (!generated.refusals.empty())
      Tell(policy.Describe(),
           "an expression cannot be rewritten for Pod controllers, so only their Pods are checked");
    if (policy.type != policy::RuleType::kMutate && !generated.variants.empty() &&
        std::ranges::any_of(generated.variants.front().notes, IsMissedByKyverno))
      Tell(policy.Describe(),
           "for Pod controllers, object.?spec and object['spec'] now read the Pod template, so "
           "controllers get the verdict of their Pods. Kyverno reads the controller's own spec");
    const auto is_new = [](const autogen::Variant& variant) {
      return variant.group != autogen::Group::kExtract &&
             autogen::MutationEffectOf(variant) == autogen::GeneratedRule::Effect::kMutatesChanges;
    };
    if (policy.type == policy::RuleType::kMutate && std::ranges::any_of(generated.variants, is_new))
      Tell(policy.Describe(),
           "it may also mutate the Pod templates of controllers when they are created or changed. "
           "Kyverno leaves controllers unchanged, or denies them with an error; set "
           "spec.autogen.podControllers.controllers to [] to mutate only Pods");
  }

  // One controller of Portcullis generates both kinds.
  void CheckNative(const PolicyEntry& policy) {
    const Program admission = survey_.kyverno.admission().program();
    const bool is_generated = policy.type == policy::RuleType::kMutate
                                  ? admission.Switch("generateMutatingAdmissionPolicy", false,
                                                     "FLAG_GENERATE_MUTATING_ADMISSION_POLICY")
                                  : admission.Switch("generateValidatingAdmissionPolicy", true,
                                                     "FLAG_GENERATE_VALIDATING_ADMISSION_POLICY");
    if (!is_generated && survey_.controllers.native_policies)
      Tell(policy.Describe(),
           "it asks for a native policy, which Kyverno does not generate and Portcullis will. "
           "Filters and excluded namespaces do not apply to native policies");
    if (is_generated && policy.info->fails_open && policy.type != policy::RuleType::kMutate)
      Tell(policy.Describe(),
           "its native policy now has failurePolicy: Ignore too, so an error admits the request. "
           "Kyverno generates it with Fail");
  }

  base::Result<void> CheckConfigMaps() {
    for (const auto& [place, readers] : survey_.builder->reads().config_maps()) {
      const std::string ns = place.first.empty() ? "default" : place.first;
      base::Arena arena;
      PC_ASSIGN(const Value config_map,
                survey_.client.Get("/api/v1/namespaces/" + go::PathEscape(ns) + "/configmaps/" +
                                       go::PathEscape(place.second),
                                   arena));
      if (!Mentions(MapAt(config_map, "data"), "{{")) continue;
      for (const std::string& reader : readers)
        findings_.Attention("difference", reader,
                            "it reads a ConfigMap that has {{ }}, which Kyverno evaluates and "
                            "Portcullis keeps as text; move the template into the policy",
                            Describe(config_map));
    }
    return {};
  }

  const Survey& survey_;
  Examples examples_;
  Findings& findings_;
};

}  // namespace

std::vector<std::pair<std::string, std::string>> BrokenPolicies(const Survey& survey) {
  std::vector<std::pair<std::string, std::string>> out;
  for (const world::PolicySource& source : survey.builder->policies().all()) {
    if (!source.loaded && IsKyvernoDocument(source) && source.document.kind != "PolicyException")
      out.emplace_back(Describe(source.document.root), FirstErrorOf(source));
  }
  return out;
}

base::Result<void> FindPolicyDifferences(const Survey& survey, const Examples& examples,
                                         Findings& findings) {
  return PolicyChecker(survey, examples, findings).Run();
}

}  // namespace portcullis::migrate
