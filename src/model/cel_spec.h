#ifndef PORTCULLIS_MODEL_CEL_SPEC_H_
#define PORTCULLIS_MODEL_CEL_SPEC_H_

// Decodes the `spec` of a policy that is written in CEL: a native policy, or one of
// policies.kyverno.io. Only this decoder knows the names and the defaults of these fields, which
// tools/check_field_names enforces.
//
//   const auto spec = model::CelSpec::Of(document);
//   if (spec.on_admission() && spec.actions().deny) Use(spec.constraints().rules());
//
// A binding, a CEL exception and a classic rule's `validate.cel` have some of the same fields, so
// CelSpec decodes them too.
//
// Decoding never fails, because the loaders report what is wrong. A switch, text or list of the
// wrong type counts as unset. A doc::Value is returned as written, and is null if it is unset. Each
// function reads its field when it is called, so a CelSpec costs nothing to make. Results borrow
// from the document. All functions are pure.

#include <cstdint>
#include <span>
#include <string_view>

#include "doc/value.h"

namespace portcullis::model {

// What a policy evaluates.
enum class Mode : std::uint8_t {
  kKubernetes,
  kJson,   // any document, without a request
  kHttp,   // HTTP requests that a proxy sends for authorization
  kEnvoy,  // Envoy's authorization requests
};

// A policy's `matchConstraints` or `targetMatchConstraints`, or a binding's `matchResources`.
class Constraints {
 public:
  explicit Constraints(const doc::Value& written) : written_(written) {}

  explicit operator bool() const { return !written_.is_null(); }
  const doc::Value& written() const { return written_; }

  std::span<const doc::Value> rules() const;
  std::span<const doc::Value> excluded_rules() const;
  doc::Value namespace_selector() const;
  doc::Value object_selector() const;
  // Returns true if a rule does not match other versions of its resource.
  bool is_exact() const;
  // Returns the CEL that computes a MutatingPolicy's targets, or "" if there is none.
  std::string_view expression() const;

 private:
  doc::Value written_;
};

// What a failed validation leads to. A policy without `validationActions` denies.
struct ValidationActions {
  bool deny = false;
  bool warn = false;
  bool audit = false;
};

// An item of `mutations`.
struct Mutation {
  std::string_view patch_type;  // as written
  bool is_json_patch = false;
  std::string_view body_name;  // "jsonPatch" or "applyConfiguration", as `patch_type` demands
  bool has_body = false;
  std::string_view expression;

  static Mutation Of(const doc::Value& item);
};

class CelSpec {
 public:
  explicit CelSpec(const doc::Value& spec) : spec_(spec) {}
  static CelSpec Of(const doc::Value& document);

  // ---- What the policy matches ----

  Constraints constraints() const;
  Constraints binding_resources() const;
  Constraints targets() const;
  // Returns true if `targets` has rules or an expression. Without either, a MutatingPolicy changes
  // the object that it matches.
  bool names_targets() const;

  // ---- When the policy runs ----

  // Returns `evaluation.mode` as written, and the mode that it names. Every unknown name means
  // Kubernetes. Some kinds ignore the field, so ask ModeOf() what a policy evaluates.
  std::string_view mode_name() const;
  Mode declared_mode() const;
  bool on_admission() const;
  bool in_background() const;
  bool skips_background_requests() const;

  // ---- What follows from its result ----

  std::string_view failure_policy() const;
  bool ignores_errors() const { return failure_policy() == "Ignore"; }
  std::span<const doc::Value> written_actions() const;
  ValidationActions actions() const;

  // ---- Mutating policies ----

  bool reinvokes() const;
  bool mutates_existing() const;
  // Returns true if an apply configuration may replace atomic lists and maps.
  bool replaces_atomics() const;

  // ---- GeneratingPolicy ----

  bool generates_existing() const;
  bool synchronizes() const;
  // Returns true if generated objects stay when the policy is deleted.
  bool orphans() const;
  bool uses_server_side_apply() const;

  // ---- ImageValidatingPolicy ----

  bool mutates_digest() const;
  bool verifies_digest() const;
  bool requires_verification() const;

  // ---- What autogen derives from the policy ----

  bool configures_pod_controllers() const;
  bool covers_pod_controllers() const;
  // Returns the list of the Pod controllers to cover. It is unset if the default kinds apply.
  doc::Value pod_controllers() const;
  bool wants_native_validation() const;
  bool wants_native_mutation() const;

  // ---- Parameters ----

  doc::Value param_kind() const;
  doc::Value param_ref() const;

  // ---- The lists whose items hold expressions; model/expressions.h lists the expressions ----

  std::span<const doc::Value> match_conditions() const;
  std::span<const doc::Value> variables() const;
  std::span<const doc::Value> validations() const;
  std::span<const doc::Value> audit_annotations() const;
  std::span<const doc::Value> mutations() const;

 private:
  doc::Value spec_;
};

// Returns the mode in which the loader of the policy's kind evaluates it.
Mode ModeOf(const doc::Value& document);

}  // namespace portcullis::model

#endif  // PORTCULLIS_MODEL_CEL_SPEC_H_
