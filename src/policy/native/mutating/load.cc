#include <utility>

#include "go/text.h"
#include "model/cel_spec.h"
#include "policy/native/common/loader.h"
#include "policy/native/mutating/family.h"
#include "policy/native/mutating/policy.h"

namespace portcullis::policy::native {
namespace {

// One of `spec.mutations[i].applyConfiguration` and `.jsonPatch`.
struct PatchMember {
  std::string_view type;
  std::string_view field;
};
constexpr PatchMember kApply{"ApplyConfiguration", "applyConfiguration"};
constexpr PatchMember kJson{"JSONPatch", "jsonPatch"};

void LoadMutation(const doc::Value& value, std::string_view path, PolicyScope& scope,
                  Mutation& mutation, FieldErrors& errors) {
  const std::string_view type = value.StringAt("patchType");
  if (type.empty()) {
    errors.Required(Child(path, "patchType"));
    return;
  }
  if (type != kApply.type && type != kJson.type) {
    errors.Unsupported(Child(path, "patchType"), type, {kApply.type, kJson.type});
    return;
  }
  mutation.json_patch = type == kJson.type;
  const PatchMember& wanted = mutation.json_patch ? kJson : kApply;
  const PatchMember& other = mutation.json_patch ? kApply : kJson;
  const doc::Value* member = doc::Member(value, wanted.field);
  if (member == nullptr) {
    errors.Required(Child(path, wanted.field),
                    "must be specified when patchType is " + std::string(wanted.type));
  } else {
    mutation.path = Child(Child(path, wanted.field), "expression");
    const std::string_view source = member->StringAt("expression");
    if (go::IsBlank(source)) {
      errors.Required(mutation.path);
    } else {
      mutation.expression = scope.CompileTrimmed(
          Place::kMutation, source,
          mutation.json_patch ? ResultType::kJsonPatchList : ResultType::kObject);
      ReportExpression(mutation.expression, mutation.path, errors);
    }
  }
  if (doc::Member(value, other.field) != nullptr) {
    errors.Invalid(Child(path, other.field), "{" + std::string(other.field) + "}",
                   "must not be specified when patchType is " + std::string(wanted.type));
  }
}

void LoadMutations(const doc::Value& spec, PolicyScope& scope, MutatingPolicy& policy,
                   FieldErrors& errors) {
  const auto items = model::CelSpec(spec).mutations();
  if (items.empty()) {
    errors.Required("spec.mutations", "mutations must contain at least one item");
  }
  for (std::size_t i = 0; i < items.size(); ++i) {
    LoadMutation(items[i], Index("spec.mutations", i), scope, policy.mutations.emplace_back(),
                 errors);
  }
}

void LoadReinvocationPolicy(const doc::Value& spec, MutatingPolicy& policy, FieldErrors& errors) {
  const std::string_view value = spec.StringAt("reinvocationPolicy");
  if (value.empty()) {
    errors.Required("spec.reinvocationPolicy");
  } else if (value != "Never" && value != "IfNeeded") {
    errors.Unsupported("spec.reinvocationPolicy", value, {"IfNeeded", "Never"});
  }
  policy.reinvoke_if_needed = model::CelSpec(spec).reinvokes();
}

class MutatingLoader final : public NativeLoader<MutatingPolicy, BindingCore> {
 public:
  MutatingLoader() : NativeLoader("MutatingAdmissionPolicy") {}
  std::string_view name() const override { return "native-mutating"; }

 private:
  void Read(const doc::Value& object, MutatingPolicy& policy, FieldErrors& errors) const override {
    const doc::Value* spec_member = doc::Member(object, "spec");
    const doc::Value spec = spec_member != nullptr ? *spec_member : doc::Value::EmptyMap();
    LoadPolicyCore(object, {.rules_required = true, .delete_allowed = false}, policy.core, errors);
    PolicyScope scope(static_cast<bool>(policy.core.param_kind));
    LoadPolicyExpressions(object, scope, policy.core, errors);
    if (policy.core.variables.empty() && model::CelSpec(spec).variables().empty()) {
      scope.DeclareNoVariables();
    }
    LoadMutations(spec, scope, policy, errors);
    LoadReinvocationPolicy(spec, policy, errors);
  }
  void Read(const doc::Value& object, BindingCore& binding, FieldErrors& errors) const override {
    LoadBindingCore(object, {.rules_required = false, .delete_allowed = false}, binding, errors);
  }
  std::unique_ptr<FamilySet> MakeSet(std::vector<std::unique_ptr<MutatingPolicy>> policies,
                                     std::vector<std::unique_ptr<BindingCore>> bindings,
                                     base::ErrorList notes) const override {
    return std::make_unique<MutatingSet>(std::move(policies), std::move(bindings),
                                         std::move(notes));
  }
};

}  // namespace

std::unique_ptr<FamilyLoader> NewMutatingAdmissionLoader() {
  return std::make_unique<MutatingLoader>();
}

}  // namespace portcullis::policy::native
