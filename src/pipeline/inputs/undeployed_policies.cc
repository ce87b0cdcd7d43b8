#include "pipeline/inputs/undeployed_policies.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "doc/accessors.h"
#include "doc/edit.h"
#include "json/json.h"
#include "model/policy.h"
#include "policy/common/kinds.h"

namespace portcullis::pipeline {
namespace {

bool IsValidatingRule(const doc::Value& rule) {
  const model::RuleType type = model::DecodeRule(rule).type;
  return type == model::RuleType::kValidate || type == model::RuleType::kVerifyImages;
}

// Returns true for a policy that can deny objects, and for the binding of such a native policy.
bool HasValidation(const input::Document& document) {
  if (document.role == input::DocumentRole::kNativeBinding)
    return document.kind == "ValidatingAdmissionPolicyBinding";
  const policy::PolicyKind* kind = policy::FindPolicyKind(document.kind);
  if (kind == nullptr || !kind->validates()) return false;
  return !kind->has_rules ||
         std::ranges::any_of(doc::Items(doc::MapAt(document.root, "spec"), "rules"),
                             IsValidatingRule);
}

// Switches off the rules of a classic policy that do not validate. They stay in their places, so
// that results point to the right lines of the other rules.
doc::Value WithOnlyValidatingRules(const doc::Value& policy, base::Arena& arena) {
  const doc::Value spec = doc::MapAt(policy, "spec");
  if (std::ranges::all_of(doc::Items(spec, "rules"), IsValidatingRule)) return policy;
  const doc::Value never =
      json::Parse(R"({"all": [{"key": "built", "operator": "Equals", "value": "not built"}]})",
                  arena)
          .value();
  doc::ListBuilder rules(doc::Value::List(doc::Items(spec, "rules")));
  for (doc::Value& rule : rules.items()) {
    if (rule.is_map() && !IsValidatingRule(rule))
      rule = doc::WithEntry(arena, rule, "preconditions", never);
  }
  return doc::WithEntry(arena, policy, "spec",
                        doc::WithEntry(arena, spec, "rules", rules.Build(arena)));
}

// Returns the kind and name of the native policy that a binding names. Both are empty for any other
// document.
std::pair<std::string_view, std::string_view> PolicyBoundBy(const input::Document& binding) {
  constexpr std::string_view kSuffix = "Binding";
  if (binding.role != input::DocumentRole::kNativeBinding) return {};
  return {binding.kind.substr(0, binding.kind.size() - kSuffix.size()),
          doc::MapAt(binding.root, "spec").StringAt("policyName")};
}

}  // namespace

bool UndeployedPolicies::Report(const input::Document& document) {
  if (!input::IsPolicyRole(document.role)) return false;
  const project::Kustomization* kustomization = reader_.KustomizationThatOmits(document.input);
  const input::Document* release =
      choice_ == nullptr ? nullptr : choice_->ReleaseThatOmits(document);
  if (kustomization == nullptr && release == nullptr) return false;
  documents_.push_back(document);
  const std::string title = release == nullptr ? "" : project::ReleaseTitle(*release);
  base::Error warning(base::ErrorCode::kNotFound,
                      std::string(document.kind) + " " + std::string(document.name()) +
                          " is not deployed: " +
                          (kustomization == nullptr ? title + " leaves out its file"
                                                    : "no build includes its file"),
                      "kind");
  warning.span = document.Locate({});
  warning.hint =
      std::string(HasValidation(document) ? "only its validations count in `apply`"
                                          : "it does not count") +
      (kustomization == nullptr ? "; deploy the file"
                                : "; list the file in " + project::ShownPath(kustomization->file)) +
      ", delete it, or name it among the inputs if it is meant to be there";
  sink_.Warning(warning);
  return true;
}

void UndeployedPolicies::KeepValidations(std::vector<input::Document>& documents,
                                         const std::set<std::string>& left_out) {
  std::set<std::pair<std::string_view, std::string_view>> unbound;
  const auto skip = [this](const input::Document& document) {
    reader_.found().record().Add(project::InputUse::kPolicies, document.input,
                                 project::InputState::kSkipped, "not deployed");
  };
  for (input::Document& document : std::exchange(documents, {})) {
    const bool is_for_others =
        input::IsPolicyRole(document.role) && choice_->IsOnlyForEnvironments(document);
    if (!is_for_others && !Report(document)) {
      documents.push_back(std::move(document));
    } else if (HasValidation(document) && !left_out.contains(std::string(document.input))) {
      document.root = WithOnlyValidatingRules(document.root, arena_);
      documents.push_back(std::move(document));
    } else {
      skip(document);
      unbound.insert(PolicyBoundBy(document));
    }
  }
  // A native policy without a binding is evaluated as if it had one. So a policy goes too if all
  // its bindings have gone.
  unbound.erase(std::pair<std::string_view, std::string_view>());
  for (const input::Document& document : documents) unbound.erase(PolicyBoundBy(document));
  std::erase_if(documents, [&](const input::Document& document) {
    if (!unbound.contains({document.kind, document.name()})) return false;
    skip(document);
    return true;
  });
}

}  // namespace portcullis::pipeline
