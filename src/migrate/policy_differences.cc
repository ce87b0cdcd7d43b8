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
#include "migrate/object_checks.h"
#include "migrate/policy_uses.h"
#include "migrate/text_differences.h"

namespace portcullis::migrate {
namespace {

using background::PolicyEntry;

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

// Whether a rule that generates or has targets names the resource there.
bool WritesResource(const Value& spec, const background::ApiResource& resource) {
  bool is_named = false;
  const auto look = [&](std::string_view, const Value& value) {
    const std::string text = "'" + std::string(value.is_string() ? value.as_string() : "") + "'";
    for (const std::string& name : {resource.kind, resource.plural}) {
      for (std::size_t at = text.find(name); at != text.npos; at = text.find(name, at + 1))
        is_named = is_named || (Contains("'\"/ ", text.substr(at - 1, 1)) &&
                                Contains("'\"\n", text.substr(at + name.size(), 1)));
    }
  };
  ForEachMember(spec, [&](std::string_view key, const Value& value) {
    if (key == "generate" || key == "targets" || key == "targetMatchConstraints" ||
        key == "variables")
      ForEachMember(value, look);
  });
  return is_named;
}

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
      for (const std::string_view message : DifferencesInText(source.document.root))
        Tell(Describe(source.document.root), message);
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
    if (ObjectChecks::Needs(policy)) CheckControllerWrites(policy, MapAt(document, "spec"));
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

  void CheckControllerWrites(const PolicyEntry& policy, const Value& spec) {
    if (const Value skips = FieldAt(spec, {"evaluation", "skipBackgroundRequests"});
        skips.is_bool() && !skips.as_bool())
      return;
    const std::vector<background::ResourcePtr> matched =
        survey_.client.resources()->Matching(policy.resources);
    for (const background::TriggerRule& rule : survey_.catalog().rules()) {
      if (rule.policy == &policy) continue;
      const Value other = MapAt(survey_.DocumentOf(*rule.policy), "spec");
      if (std::ranges::any_of(matched,
                              [&](const auto& one) { return WritesResource(other, *one); }))
        findings_.Attention("difference", policy.Describe(),
                            "it now also mutates what these policies write, which Kyverno skips "
                            "(skipBackgroundRequests). To keep that, add a match condition that "
                            "leaves out the user system:serviceaccount:" +
                                survey_.found.portcullis.ns + ":portcullis-controllers",
                            rule.policy->Describe());
    }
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
    const bool exists = std::ranges::any_of(survey_.documents, [&](const Value& document) {
      const std::string name = NameOf(document);  // such as vpol-NAME
      return document.StringAt("kind").ends_with("AdmissionPolicy") &&
             name.substr(name.find('-') + 1) == policy.info->name;
    });
    if (is_generated && !exists)
      Tell(policy.Describe(),
           "it asks for a native policy that Kyverno has not generated, and Portcullis may. "
           "Filters and excluded users do not apply to that, also after a rollback");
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
