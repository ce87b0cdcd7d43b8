#include <string>

#include "apiserver/defaulting/rules.h"
#include "apiserver/defaulting/steps.h"
#include "base/strings.h"

namespace portcullis::apiserver {

namespace {

constexpr LiteralRule kAdmissionLiterals[] = {
    {"admissionregistration.v1.ValidatingWebhook", "failurePolicy", "\"Fail\""},
    {"admissionregistration.v1.ValidatingWebhook", "matchPolicy", "\"Equivalent\""},
    {"admissionregistration.v1.ValidatingWebhook", "namespaceSelector", "{}"},
    {"admissionregistration.v1.ValidatingWebhook", "objectSelector", "{}"},
    {"admissionregistration.v1.ValidatingWebhook", "timeoutSeconds", "10"},
    {"admissionregistration.v1.MutatingWebhook", "failurePolicy", "\"Fail\""},
    {"admissionregistration.v1.MutatingWebhook", "matchPolicy", "\"Equivalent\""},
    {"admissionregistration.v1.MutatingWebhook", "namespaceSelector", "{}"},
    {"admissionregistration.v1.MutatingWebhook", "objectSelector", "{}"},
    {"admissionregistration.v1.MutatingWebhook", "timeoutSeconds", "10"},
    {"admissionregistration.v1.MutatingWebhook", "reinvocationPolicy", "\"Never\""},
    {"admissionregistration.v1.RuleWithOperations", "scope", "\"*\""},
    {"admissionregistration.v1.ServiceReference", "port", "443"},
    {"admissionregistration.v1.NamedRuleWithOperations", "scope", "\"*\""},
    {"admissionregistration.v1.MatchResources", "matchPolicy", "\"Equivalent\""},
    {"admissionregistration.v1.MatchResources", "namespaceSelector", "{}"},
    {"admissionregistration.v1.MatchResources", "objectSelector", "{}"},
    {"admissionregistration.v1.ValidatingAdmissionPolicySpec", "failurePolicy", "\"Fail\""},
    {"admissionregistration.v1.MutatingAdmissionPolicySpec", "failurePolicy", "\"Fail\""},
    {"admissionregistration.v1beta1.NamedRuleWithOperations", "scope", "\"*\""},
    {"admissionregistration.v1beta1.MatchResources", "matchPolicy", "\"Equivalent\""},
    {"admissionregistration.v1beta1.MatchResources", "namespaceSelector", "{}"},
    {"admissionregistration.v1beta1.MatchResources", "objectSelector", "{}"},
    {"admissionregistration.v1beta1.MutatingAdmissionPolicySpec", "failurePolicy", "\"Fail\""},
    {"admissionregistration.v1alpha1.NamedRuleWithOperations", "scope", "\"*\""},
    {"admissionregistration.v1alpha1.MatchResources", "matchPolicy", "\"Equivalent\""},
    {"admissionregistration.v1alpha1.MatchResources", "namespaceSelector", "{}"},
    {"admissionregistration.v1alpha1.MatchResources", "objectSelector", "{}"},
    {"admissionregistration.v1alpha1.MutatingAdmissionPolicySpec", "failurePolicy", "\"Fail\""},
    {"admissionregistration.v1alpha1.ParamRef", "parameterNotFoundAction", "\"Deny\""},
};

}  // namespace

RuleGroup AdmissionRules() { return {kAdmissionLiterals, {}}; }

namespace {

void DefaultNames(Fields& names) {
  const std::string_view kind = names.GetString("kind");
  if (kind.empty()) return;
  if (names.GetString("singular").empty()) {
    names.Set("singular", doc::MakeString(names.arena(), base::Lower(kind)));
  }
  if (names.GetString("listKind").empty()) {
    names.Set("listKind", doc::MakeString(names.arena(), std::string(kind) + "List"));
  }
}

void DefaultDefinitionSpec(Fields& spec) {
  spec.Edit("names", true, DefaultNames);
  spec.Edit("conversion", true,
            [](Fields& conversion) { conversion.DefaultString("strategy", "None"); });
}

constexpr LiteralRule kExtensionLiterals[] = {
    {"io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ServiceReference", "port", "443"},
    {"io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.ServiceReference", "port", "443"},
};

constexpr HookRule kExtensionHooks[] = {
    {"io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionSpec",
     DefaultDefinitionSpec},
    {"io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinition",
     SetStoredVersions},
};

}  // namespace

void SetStoredVersions(Fields& fields) {
  const doc::Value spec = fields.Get("spec");
  const doc::Value* versions = spec.Find("versions");
  if (versions == nullptr || !versions->is_list()) return;
  for (const doc::Value& version : versions->as_list()) {
    const doc::Value* storage = version.Find("storage");
    const doc::Value* name = version.Find("name");
    if (storage == nullptr || !storage->is_bool() || !storage->as_bool() || name == nullptr) {
      continue;
    }
    const doc::Value stored = doc::MakeList(fields.arena(), {name, 1});
    fields.Edit("status", true, [&](Fields& status) {
      const doc::Value old = status.Get("storedVersions");
      if (!old.is_list() || old.size() == 0) status.Set("storedVersions", stored);
    });
    return;
  }
}

RuleGroup ExtensionRules() { return {kExtensionLiterals, kExtensionHooks}; }

namespace {

// Every policy isolates ingress; one with egress rules isolates egress, too.
void DefaultPolicyTypes(Fields& fields) {
  if (fields.Has("policyTypes")) return;
  const doc::Value types[] = {doc::Value::String("Ingress"), doc::Value::String("Egress")};
  const std::size_t count = fields.Has("egress") ? 2 : 1;
  fields.Set("policyTypes", doc::MakeList(fields.arena(), {types, count}));
}

constexpr LiteralRule kNetworkingLiterals[] = {
    {"networking.v1.NetworkPolicyPort", "protocol", "\"TCP\""},
    {"networking.v1.IngressClassParametersReference", "scope", "\"Cluster\""},
    {"discovery.v1.EndpointPort", "name", "\"\""},
    {"discovery.v1.EndpointPort", "protocol", "\"TCP\""},
};

constexpr HookRule kNetworkingHooks[] = {
    {"networking.v1.NetworkPolicySpec", DefaultPolicyTypes},
};

}  // namespace

RuleGroup NetworkingRules() { return {kNetworkingLiterals, kNetworkingHooks}; }

}  // namespace portcullis::apiserver
