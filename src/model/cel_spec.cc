// Holds the names and the defaults of the fields of native and CEL policies.

#include "model/cel_spec.h"

#include "doc/accessors.h"

namespace portcullis::model {

using doc::BoolAt;
using doc::FieldAt;
using doc::Items;
using doc::Value;

std::span<const Value> Constraints::rules() const { return Items(written_, "resourceRules"); }
std::span<const Value> Constraints::excluded_rules() const {
  return Items(written_, "excludeResourceRules");
}
Value Constraints::namespace_selector() const { return FieldAt(written_, "namespaceSelector"); }
Value Constraints::object_selector() const { return FieldAt(written_, "objectSelector"); }
bool Constraints::is_exact() const { return written_.StringAt("matchPolicy") == "Exact"; }
std::string_view Constraints::expression() const { return written_.StringAt("expression"); }

Mutation Mutation::Of(const Value& item) {
  Mutation out;
  out.patch_type = item.StringAt("patchType");
  out.is_json_patch = out.patch_type == "JSONPatch";
  out.body_name = out.is_json_patch ? "jsonPatch" : "applyConfiguration";
  const Value body = FieldAt(item, out.body_name);
  out.has_body = !body.is_null();
  out.expression = body.StringAt("expression");
  return out;
}

CelSpec CelSpec::Of(const Value& document) { return CelSpec(FieldAt(document, "spec")); }

Constraints CelSpec::constraints() const { return Constraints(FieldAt(spec_, "matchConstraints")); }
Constraints CelSpec::binding_resources() const {
  return Constraints(FieldAt(spec_, "matchResources"));
}
Constraints CelSpec::targets() const {
  return Constraints(FieldAt(spec_, "targetMatchConstraints"));
}
bool CelSpec::names_targets() const {
  const Constraints named = targets();
  return !named.expression().empty() || !named.rules().empty();
}

std::string_view CelSpec::mode_name() const {
  return FieldAt(spec_, "evaluation").StringAt("mode");
}
Mode CelSpec::declared_mode() const {
  const std::string_view name = mode_name();
  if (name == "JSON") return Mode::kJson;
  if (name == "HTTP") return Mode::kHttp;
  return name == "Envoy" ? Mode::kEnvoy : Mode::kKubernetes;
}
bool CelSpec::on_admission() const {
  return BoolAt(spec_, {"evaluation", "admission", "enabled"}, true);
}
bool CelSpec::in_background() const {
  return BoolAt(spec_, {"evaluation", "background", "enabled"}, true);
}
bool CelSpec::skips_background_requests() const {
  return BoolAt(spec_, {"evaluation", "skipBackgroundRequests"}, true);
}

std::string_view CelSpec::failure_policy() const { return spec_.StringAt("failurePolicy", "Fail"); }
std::span<const Value> CelSpec::written_actions() const {
  return Items(spec_, "validationActions");
}
ValidationActions CelSpec::actions() const {
  const std::span<const Value> written = written_actions();
  ValidationActions out{.deny = written.empty()};
  for (const Value& action : written) {
    const std::string_view name = action.is_string() ? action.as_string() : "";
    out.deny = out.deny || name == "Deny";
    out.warn = out.warn || name == "Warn";
    out.audit = out.audit || name == "Audit";
  }
  return out;
}

bool CelSpec::reinvokes() const { return spec_.StringAt("reinvocationPolicy") == "IfNeeded"; }
bool CelSpec::mutates_existing() const {
  return BoolAt(spec_, {"evaluation", "mutateExisting", "enabled"});
}
bool CelSpec::replaces_atomics() const {
  return BoolAt(spec_, {"evaluation", "useServerSideApply"});
}

bool CelSpec::generates_existing() const {
  return BoolAt(spec_, {"evaluation", "generateExisting", "enabled"});
}
bool CelSpec::synchronizes() const {
  return BoolAt(spec_, {"evaluation", "synchronize", "enabled"});
}
bool CelSpec::orphans() const {
  return BoolAt(spec_, {"evaluation", "orphanDownstreamOnPolicyDelete", "enabled"});
}
bool CelSpec::uses_server_side_apply() const { return BoolAt(spec_, "useServerSideApply"); }

bool CelSpec::mutates_digest() const {
  return BoolAt(spec_, {"validationConfigurations", "mutateDigest"}, true);
}
bool CelSpec::verifies_digest() const {
  return BoolAt(spec_, {"validationConfigurations", "verifyDigest"}, true);
}
bool CelSpec::requires_verification() const {
  return BoolAt(spec_, {"validationConfigurations", "required"}, true);
}

bool CelSpec::configures_pod_controllers() const {
  return doc::LookupKeys(spec_, {"autogen", "podControllers"}) != nullptr;
}
bool CelSpec::covers_pod_controllers() const {
  return BoolAt(spec_, {"autogen", "podControllers", "enabled"}, true);
}
Value CelSpec::pod_controllers() const {
  const Value names = FieldAt(spec_, {"autogen", "podControllers", "controllers"});
  return names.is_list() ? names : Value();
}
bool CelSpec::wants_native_validation() const {
  return BoolAt(spec_, {"autogen", "validatingAdmissionPolicy", "enabled"});
}
bool CelSpec::wants_native_mutation() const {
  return BoolAt(spec_, {"autogen", "mutatingAdmissionPolicy", "enabled"});
}

Value CelSpec::param_kind() const { return FieldAt(spec_, "paramKind"); }
Value CelSpec::param_ref() const { return FieldAt(spec_, "paramRef"); }

std::span<const Value> CelSpec::match_conditions() const { return Items(spec_, "matchConditions"); }
std::span<const Value> CelSpec::variables() const { return Items(spec_, "variables"); }
std::span<const Value> CelSpec::validations() const { return Items(spec_, "validations"); }
std::span<const Value> CelSpec::audit_annotations() const {
  return Items(spec_, "auditAnnotations");
}
std::span<const Value> CelSpec::mutations() const { return Items(spec_, "mutations"); }

Mode ModeOf(const Value& document) {
  const CelSpec spec = CelSpec::Of(document);
  std::string_view kind = document.StringAt("kind");
  if (constexpr std::string_view kPrefix = "Namespaced"; kind.starts_with(kPrefix))
    kind.remove_prefix(kPrefix.size());
  if (kind == "ValidatingPolicy" || kind == "ImageValidatingPolicy") return spec.declared_mode();
  // With resource rules, a MutatingPolicy in JSON mode also mutates the objects that they match.
  if (kind == "MutatingPolicy" && spec.declared_mode() == Mode::kJson &&
      spec.constraints().rules().empty())
    return Mode::kJson;
  // A DeletingPolicy without constraints can match no object of a cluster, only plain documents.
  return kind == "DeletingPolicy" && !spec.constraints() ? Mode::kJson : Mode::kKubernetes;
}

}  // namespace portcullis::model
