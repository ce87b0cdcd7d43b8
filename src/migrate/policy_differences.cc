// Finds the policies and exceptions of a cluster that would not load, or would behave differently,
// under Portcullis. It implements a part of differences.h.

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "background/cluster/objects.h"
#include "controllers/native/translate.h"
#include "go/url.h"
#include "migrate/differences.h"
#include "migrate/template_readers.h"
#include "policy/kyverno/common/ttl.h"

namespace portcullis::migrate {
namespace {

// Reports a policy for which only one engine would generate a native admission policy. Kyverno has
// a flag for each of the two native kinds, while one controller of Portcullis generates both.
void CheckNative(const Survey& survey, const background::PolicyEntry& policy,
                 const Examples& examples, Findings& findings) {
  const Program admission = survey.kyverno.admission().program();
  const bool is_generated = policy.type == policy::RuleType::kMutate
                                ? admission.Switch("generateMutatingAdmissionPolicy", false,
                                                   "FLAG_GENERATE_MUTATING_ADMISSION_POLICY")
                                : admission.Switch("generateValidatingAdmissionPolicy", true,
                                                   "FLAG_GENERATE_VALIDATING_ADMISSION_POLICY");
  const bool exists = std::ranges::any_of(survey.documents, [&](const Value& document) {
    const std::string name = NameOf(document);  // such as vpol-NAME
    return document.StringAt("kind").ends_with("AdmissionPolicy") &&
           name.substr(name.find('-') + 1) == policy.info->name;
  });
  const auto example = examples.find(policy.Describe());
  if (is_generated ? !exists : survey.controllers.native_policies)
    AddDifference(is_generated ? "native-not-generated" : "native-not-in-kyverno",
                  policy.Describe(), example == examples.end() ? "" : example->second, findings);
}

base::Result<void> CheckConfigMaps(const Survey& survey, Findings& findings) {
  for (const auto& [place, readers] : survey.builder->reads().config_maps()) {
    const std::string ns = place.first.empty() ? "default" : place.first;
    base::Arena arena;
    PC_ASSIGN(const Value config_map,
              survey.client.Get("/api/v1/namespaces/" + go::PathEscape(ns) + "/configmaps/" +
                                    go::PathEscape(place.second),
                                arena));
    FindTemplates(config_map, WithoutTemplateUsers(readers, config_map, survey.builder->policies()),
                  findings);
  }
  return {};
}

void CheckExpiredExceptions(const Survey& survey, Findings& findings) {
  for (const world::PolicySource& source : survey.builder->policies().all()) {
    if (source.document.kind != "PolicyException") continue;
    const auto end = policy::kyverno::KnownEndOfLife(source.document.root);
    if (end && *end <= survey.client.NowSeconds())
      findings.Attention(
          "exception-expired", Describe(source.document.root),
          "its TTL label has run out. Kyverno still applies it, but in Portcullis it "
          "exempts nothing from validation or image verification; extend the label, "
          "or delete the exception");
  }
}

differences::SingleVersionKinds KindsWithOneVersion(const background::ApiResources& served) {
  std::map<std::string, int> versions;
  for (const background::ResourcePtr& one : served.all()) ++versions[one->group + "/" + one->kind];
  differences::SingleVersionKinds out;
  for (const auto& [kind, count] : versions) {
    if (count == 1) out.insert(kind);
  }
  return out;
}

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
  PC_ASSIGN(const differences::Finder finder,
            differences::Finder::Compile(differences::Table::BuiltIn()));
  PC_TRY(FindInPolicies(finder, survey.builder->policies().all(), examples, findings,
                        /*is_verbose=*/false, KindsWithOneVersion(*survey.client.resources())));
  for (const background::PolicyEntry& policy : survey.catalog().policies()) {
    if (policy.info->type->family != policy::Family::kNative &&
        controllers::AsksForNativePolicy(survey.DocumentOf(policy)))
      CheckNative(survey, policy, examples, findings);
  }
  for (const std::string& policy : survey.catalog().Idle(survey.controllers))
    findings.Note("controller-off", policy,
                  "Kyverno does not run its controller, so Portcullis will not either");
  CheckExpiredExceptions(survey, findings);
  return CheckConfigMaps(survey, findings);
}

}  // namespace portcullis::migrate
