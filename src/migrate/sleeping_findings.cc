#include "migrate/sleeping_findings.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "base/join.h"
#include "model/exception.h"

namespace portcullis::migrate {
namespace {

Level LevelOfSleeping(const SleepingPolicies::Entry& entry) {
  return entry.is_accepted ? Level::kNote : Level::kAttention;
}

// Returns the words that complete the sentence "Under Portcullis it would ...".
std::string WorkOfPolicy(const background::PolicyEntry& policy,
                         const background::Catalog& catalog) {
  using policy::RuleType;
  std::set<std::string> names;
  for (const match::Rule& rule : policy.resources) {
    for (const match::ResourcePattern& pattern : rule.resources)
      names.insert(pattern.resource == "*" ? "objects of any kind" : pattern.resource);
  }
  const std::string resources = names.empty() ? "objects" : base::Join(names);
  if (policy.type == RuleType::kDelete)
    return "delete the " + resources + " that it matches, on the schedule " + policy.schedule;
  std::vector<std::string_view> work;
  if (policy.Has(RuleType::kValidate) || policy.Has(RuleType::kVerifyImages))
    work.emplace_back(policy.denies ? "deny violations" : "report violations");
  if (policy.Has(RuleType::kMutate)) work.emplace_back("mutate requests");
  if (policy.Has(RuleType::kMutateExisting)) work.emplace_back("change existing objects");
  if (policy.Has(RuleType::kGenerate)) work.emplace_back("generate objects");
  if (std::ranges::any_of(catalog.rules(), [&](const background::TriggerRule& rule) {
        return rule.policy == &policy && rule.synchronizes;
      }))
    work.emplace_back("overwrite or delete the generated objects to keep them synchronized");
  return "match " + resources + ", and " + base::Join(work, ", and ");
}

std::string WorkOfException(const Value& exception) {
  return "exempt the objects that it matches from " +
         base::Join(model::DecodeException(exception).references, ", ",
                    [](const model::PolicyReference& reference) { return reference.written; });
}

// Returns the words for the result in "it would ... these objects", or an empty string if the
// result has no effect.
std::string_view VerbOfResult(const background::PolicyEntry& policy, const policy::ResultRow& row) {
  switch (row.outcome) {
    case policy::Outcome::kPass:
      return policy.TypeOf(row.rule) == policy::RuleType::kMutate ? "mutate new copies of" : "";
    case policy::Outcome::kFail:
    case policy::Outcome::kWarn:
      return policy::Refuses(row.action) ? "deny new copies of" : "report";
    case policy::Outcome::kError:
      return "have an unknown effect, because the plan could not evaluate it, on";
    case policy::Outcome::kSkip:
      break;
  }
  return {};
}

}  // namespace

void DescribeSleepingPolicies(const Survey& survey, Findings& findings) {
  std::map<std::string, std::string> work;
  for (const background::PolicyEntry& policy : survey.catalog().policies()) {
    if (survey.sleeping.Has(policy.Describe()))
      work[policy.Describe()] = WorkOfPolicy(policy, survey.catalog());
  }
  for (const auto& [description, entry] : survey.sleeping.all()) {
    if (entry.document.StringAt("kind") == "PolicyException")
      work[description] = WorkOfException(entry.document);
    work.try_emplace(description, "not load");
    findings.Add({LevelOfSleeping(entry), "policy-asleep", description,
                  std::string(entry.who) + " do not run it. Under Portcullis it would " +
                      work[description]});
  }
  if (survey.sleeping.all().empty()) return;
  findings.Note("policy-asleep", "Sleeping policies",
                "Kyverno refuses edits of them. If another finding asks for one, save and delete "
                "the policy now, and apply the corrected one after the cut-over");
  if (!survey.sleeping.Unaccepted().empty())
    findings.Attention("policy-asleep", "The cut-over",
                       "it waits until each of these policies and exceptions is deleted or "
                       "accepted, and the files of stages 2 to 5 are not written until then. To "
                       "accept one, copy its line from " +
                           std::string(kSleepingFile) + " to " + std::string(kAcceptedFile) +
                           " in the plan's directory, and plan again");
}

base::Result<void> TrySleepingPolicies(const Survey& survey, background::Evaluator& evaluator,
                                       const match::AdmissionRequest& request, Findings& findings) {
  const std::string object = Describe(request.object);
  for (const engine::Part part : {engine::Part::kMutation, engine::Part::kValidation}) {
    engine::Options options;
    options.purpose = policy::Purpose::kReport;
    options.part = part;
    options.reinvoke = false;
    options.only = [](const policy::PolicyInfo& info) {
      return info.type->has_rules || !info.ns.empty();
    };
    PC_ASSIGN(const engine::Answer answer, evaluator.Evaluate(request, options));
    // This is a set, so that an object counts once however many rules match it.
    std::set<std::pair<std::string, std::string_view>> effects;
    for (const policy::ResultRow& row : answer.rows) {
      const background::PolicyEntry* policy = survey.catalog().Find(*row.policy);
      if (policy == nullptr) continue;
      if (const std::string_view verb = VerbOfResult(*policy, row); !verb.empty())
        effects.emplace(policy->Describe(), verb);
      for (const std::string_view key : row.used_exceptions)
        effects.emplace("PolicyException " + std::string(key), "exempt");
    }
    for (const auto& [subject, verb] : effects)
      AddSleepingEffect(survey, subject, verb, object, findings);
  }
  return {};
}

bool AddSleepingEffect(const Survey& survey, const std::string& policy, std::string_view verb,
                       const std::string& object, Findings& findings) {
  const auto found = survey.sleeping.all().find(policy);
  if (found == survey.sleeping.all().end()) return false;
  findings.Add({LevelOfSleeping(found->second), "policy-asleep", policy,
                "it would " + std::string(verb) + " these objects"},
               object);
  return true;
}

}  // namespace portcullis::migrate
