// Reports the bindings of native policies whose parameter is one of Kyverno's webhook
// configurations, because a migration deletes those. It implements a part of differences.h.

#include <algorithm>
#include <string>
#include <string_view>

#include "background/cluster/objects.h"
#include "migrate/differences.h"
#include "model/cel_spec.h"

namespace portcullis::migrate {
namespace {

// Returns the `paramKind` of the policy that the document binds, or an empty value if the document
// is no binding.
Value ParamKindOfBinding(const Value& binding, const Survey& survey) {
  const auto bound = std::ranges::find_if(survey.documents, [&](const Value& other) {
    return std::string(other.StringAt("kind")) + "Binding" == binding.StringAt("kind") &&
           NameOf(other) == MapAt(binding, "spec").StringAt("policyName");
  });
  return bound == survey.documents.end() ? Value::EmptyMap()
                                         : model::CelSpec::Of(*bound).param_kind();
}

}  // namespace

base::Result<void> FindWebhookParameters(const Survey& survey, Findings& findings) {
  for (const Value& binding : survey.documents) {
    const Value reference = model::CelSpec::Of(binding).param_ref();
    background::ObjectRef parameter{nullptr, {}, std::string(reference.StringAt("name"))};
    if (parameter.name.empty()) continue;
    const std::string_view kind = ParamKindOfBinding(binding, survey).StringAt("kind");
    if (kind != "ValidatingWebhookConfiguration" && kind != "MutatingWebhookConfiguration")
      continue;
    base::Arena arena;
    PC_ASSIGN(parameter.resource,
              survey.client.ResourceOf("admissionregistration.k8s.io/v1", kind));
    PC_ASSIGN(const Value configuration, survey.client.Get(parameter.Path(), arena));
    if (MapAt(configuration, {"metadata", "labels"}).Find(kKyvernoWebhookLabel) == nullptr)
      continue;
    const bool denies = reference.StringAt("parameterNotFoundAction") != "Allow";
    findings.Attention(
        "webhook-parameter", Describe(binding),
        "change or delete this binding before the cut-over, which deletes its parameter " +
            parameter.name + ". The policy would then " + (denies ? "fail for" : "skip") +
            " every request that it matches");
  }
  return {};
}

}  // namespace portcullis::migrate
