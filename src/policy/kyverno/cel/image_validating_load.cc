// Decodes, checks and compiles an ImageValidatingPolicy.

#include "doc/accessors.h"
#include "policy/kyverno/cel/image_validating.h"

#include <array>
#include <string>
#include <vector>

#include "model/cel_spec.h"
#include "policy/common/expression.h"
#include "policy/common/field_errors.h"
#include "policy/kyverno/cel/evaluate.h"
#include "policy/kyverno/cel/load.h"
#include "policy/kyverno/common/image_access.h"
#include "policy/kyverno/common/images.h"

namespace portcullis::policy::kyverno {
namespace {

void LoadReferences(const doc::Value& spec, ImageValidatingPolicy& policy, FieldErrors& errors) {
  const auto items = doc::Items(spec, "matchImageReferences");
  for (std::size_t i = 0; i < items.size() && !errors.enough(); ++i) {
    const std::string path = Index("spec.matchImageReferences", i);
    const std::string_view glob = items[i].StringAt("glob");
    const std::string_view expression = items[i].StringAt("expression");
    ImageReferenceMatch match;
    if (!glob.empty()) {
      auto compiled = CompileImageGlob(glob);
      if (!compiled.ok()) {
        errors.Invalid(Child(path, "glob"), glob, compiled.error().message);
        continue;
      }
      match.glob = std::move(compiled).value();
    } else if (!expression.empty()) {
      match.expression =
          Compile(cel::KyvernoMatchImageEnvironment(), expression, ResultType::kBool);
      if (!match.expression) AddProblem(match.expression, Child(path, "expression"), errors);
    } else {
      errors.Invalid(path, "", "either glob or expression must be set");
      continue;
    }
    policy.images.references.push_back(std::move(match));
  }
}

void LoadExtractors(const doc::Value& spec, const Scope& scope, ImageValidatingPolicy& policy,
                    FieldErrors& errors) {
  const auto items = doc::Items(spec, "images");
  for (std::size_t i = 0; i < items.size() && !errors.enough(); ++i) {
    policy.extractors.push_back(
        {std::string(items[i].StringAt("name")),
         scope.Compile(items[i].StringAt("expression"), ResultType::kStringList,
                       Child(Index("spec.images", i), "expression"), errors)});
  }
}

// Describes a field of an attestor whose value may come from an expression. `what` is its name in
// Kyverno's error messages.
struct Place {
  std::string_view kind;
  std::array<std::string_view, 2> member;
  std::string_view what;
};
constexpr Place kPlaces[] = {
    {"cosign", {"key", ""}, "key"},
    {"cosign", {"certificate", "cert"}, "cert"},
    {"cosign", {"certificate", "certChain"}, "cert chain"},
    {"cosign", {"trustedRoot", ""}, "trustedRoot"},
    {"notary", {"certs", ""}, "notary cert"},
    {"notary", {"tsaCerts", ""}, "notary tsa cert"},
};

// Compiles an expression that must give a string. The type is checked only at evaluation time,
// because a value that is looked up has the type `dyn`.
Expression CompileAttestorText(std::string_view source, const Scope& scope, const std::string& path,
                               FieldErrors& errors) {
  Expression out = scope.Compile(source, ResultType::kAny, path, errors);
  out.wanted = ResultType::kString;
  return out;
}

void LoadAttestorExpressions(const doc::Value& item, const std::string& path, const Scope& scope,
                             Attestor& attestor, FieldErrors& errors) {
  for (const Place& place : kPlaces) {
    doc::Value at = doc::MapAt(item, place.kind);
    std::string where = Child(path, place.kind);
    std::vector<std::string> member = {std::string(place.kind)};
    for (const std::string_view step : place.member) {
      if (step.empty()) continue;
      at = doc::MapAt(at, step);
      where = Child(where, step);
      member.emplace_back(step);
    }
    const std::string_view source = at.StringAt("expression");
    if (source.empty()) continue;
    attestor.expressions.push_back(
        {std::string(place.what), std::move(member),
         CompileAttestorText(source, scope, Child(where, "expression"), errors)});
  }
  const auto identities =
      doc::Items(doc::MapAt(doc::MapAt(item, "cosign"), "keyless"), "identities");
  for (std::size_t i = 0; i < identities.size(); ++i) {
    const std::string_view source = identities[i].StringAt("subjectExpression");
    if (source.empty()) continue;
    const std::string where = Index(path + ".cosign.keyless.identities", i) + ".subjectExpression";
    if (!identities[i].StringAt("subjectRegExp").empty())
      errors.Forbidden(where, "may not be set together with subjectRegExp");
    attestor.expressions.push_back({"subject",
                                    {"cosign", "keyless", "identities"},
                                    CompileAttestorText(source, scope, where, errors),
                                    i});
  }
}

void LoadAttestors(const doc::Value& spec, const Scope& scope, ImageValidatingPolicy& policy,
                   FieldErrors& errors) {
  const auto items = doc::Items(spec, "attestors");
  for (std::size_t i = 0; i < items.size() && !errors.enough(); ++i) {
    const std::string path = Index("spec.attestors", i);
    Attestor attestor{std::string(items[i].StringAt("name")), items[i], {}};
    if (attestor.name.empty()) errors.Required(Child(path, "name"), "");
    const bool cosign = doc::Member(items[i], "cosign") != nullptr;
    const bool notary = doc::Member(items[i], "notary") != nullptr;
    if (cosign == notary) {
      errors.Invalid(path, attestor.name, "exactly one of cosign and notary must be set");
    }
    const doc::Value key = doc::MapAt(doc::MapAt(items[i], "cosign"), "key");
    for (const char* field : {"kms", "data"})
      CheckKeyReference(key.StringAt(field), path + ".cosign.key." + field, errors);
    LoadAttestorExpressions(items[i], path, scope, attestor, errors);
    policy.attestors.push_back(std::move(attestor));
  }
}

void LoadAttestations(const doc::Value& spec, ImageValidatingPolicy& policy, FieldErrors& errors) {
  const auto items = doc::Items(spec, "attestations");
  for (std::size_t i = 0; i < items.size(); ++i) {
    const std::string path = Index("spec.attestations", i);
    const std::string_view name = items[i].StringAt("name");
    if (name.empty()) errors.Required(Child(path, "name"), "");
    const bool intoto = doc::Member(items[i], "intoto") != nullptr;
    const bool referrer = doc::Member(items[i], "referrer") != nullptr;
    if (intoto == referrer) {
      errors.Invalid(path, name, "exactly one of intoto and referrer must be set");
    } else if (doc::MapAt(items[i], intoto ? "intoto" : "referrer").StringAt("type").empty()) {
      errors.Required(Child(Child(path, intoto ? "intoto" : "referrer"), "type"), "");
    }
    policy.images.attestations.push_back({std::string(name), items[i]});
  }
}

// Reads `validationConfigurations` and the registry credentials.
void LoadSwitches(const doc::Value& spec, ImageValidatingPolicy& policy) {
  const model::CelSpec decoded(spec);
  policy.mutate_digest = decoded.mutates_digest();
  policy.verify_digest = decoded.verifies_digest();
  policy.required = decoded.requires_verification();
  policy.images.credentials = doc::MapAt(spec, "credentials");
}

// Compiles the sections of the spec in order, and skips the rest once enough errors have been
// collected.
void CompileSections(const doc::Value& spec, ImageValidatingPolicy& policy, FieldErrors& errors) {
  Scope scope(cel::KyvernoPolicyKind::kImageValidating, policy);
  policy.match_conditions = CompileConditions(spec, "matchConditions", scope, errors);
  if (!errors.enough()) LoadReferences(spec, policy, errors);
  if (!errors.enough()) LoadExtractors(spec, scope, policy, errors);
  if (!errors.enough()) CompileVariables(spec, scope, policy, errors);
  if (!errors.enough()) LoadAttestors(spec, scope, policy, errors);
  if (!errors.enough()) LoadAttestations(spec, policy, errors);
  if (!errors.enough() && model::CelSpec(spec).validations().empty()) {
    errors.Required("spec.validations", "");
  }
  if (!errors.enough()) policy.validations = CompileValidations(spec, scope, errors);
  if (!errors.enough()) CompileAuditAnnotations(spec, scope, policy, errors);
}

class ImageValidatingLoader final : public KindLoader {
 public:
  Verb verb() const override { return Verb::kVerifyImages; }
  std::span<const Field> fields() const override { return kImageValidatingPolicyFields; }

  std::unique_ptr<PolicyCommon> Copy(const PolicyCommon& policy) const override {
    return std::make_unique<ImageValidatingPolicy>(
        static_cast<const ImageValidatingPolicy&>(policy));
  }
  std::unique_ptr<PolicyCommon> Load(const doc::Value& object, base::Arena& /*arena*/,
                                     FieldErrors& errors) const override {
    auto policy = std::make_unique<ImageValidatingPolicy>();
    LoadCommon(object, *policy, errors);
    if (errors.enough()) return policy;
    const doc::Value spec = SpecOf(object);
    LoadSwitches(spec, *policy);
    CompileSections(spec, *policy, errors);
    if (!errors.enough() && policy->mode == Mode::kKubernetes) RequireRules(*policy, errors);
    return policy;
  }

  Status Refusal(const FieldErrors& errors, base::Arena& arena) const override {
    return RefusalOf(errors, {}, arena);
  }

  std::unique_ptr<KindSet> Build(PolicyList policies) const override {
    return std::make_unique<ImageValidatingSet>(std::move(policies));
  }
};

}  // namespace

std::unique_ptr<KindLoader> NewImageValidatingLoader() {
  return std::make_unique<ImageValidatingLoader>();
}

}  // namespace portcullis::policy::kyverno
