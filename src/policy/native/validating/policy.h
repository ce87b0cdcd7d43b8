#ifndef PORTCULLIS_POLICY_NATIVE_VALIDATING_POLICY_H_
#define PORTCULLIS_POLICY_NATIVE_VALIDATING_POLICY_H_

// ValidatingAdmissionPolicy and its binding: what a loaded one holds, how it is loaded, and the
// verdict of all policies of a set on a request (docs/spec/kubernetes-admission.md 2). Nothing
// changes once it is loaded, and threads share it.

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "doc/value.h"
#include "policy/common/context.h"
#include "policy/common/expression.h"
#include "policy/common/family.h"
#include "policy/native/common/core.h"
#include "policy/native/common/invocation.h"

namespace portcullis::policy::native {

enum class Action : std::uint8_t { kDeny, kWarn, kAudit };

struct Binding : BindingCore {
  std::vector<Action> actions;  // as listed
  std::string actions_text;     // "Audit,Warn"
};

struct Policy {
  PolicyCore core;
  std::vector<Validation> validations;
  std::vector<AuditAnnotation> audit_annotations;
  std::vector<const BindingCore*> bindings;  // each is a Binding; in name order
};

std::string_view ActionName(Action action);

class Set final : public FamilySet {
 public:
  // Takes policies in name order, with their bindings.
  Set(std::vector<std::unique_ptr<Policy>> policies, std::vector<std::unique_ptr<Binding>> bindings,
      base::ErrorList notes)
      : policies_(std::move(policies)), bindings_(std::move(bindings)), notes_(std::move(notes)) {}

  std::size_t size() const override { return policies_.size(); }
  const PolicyInfo& info(std::size_t policy) const override { return policies_[policy]->core.info; }
  IndexEntry index_entry(std::size_t policy) const override {
    return {policies_[policy]->core.constraints.rules,
            policies_[policy]->core.constraints.equivalent,
            {}};
  }
  std::span<const base::Error> notes() const override { return notes_; }
  bool takes_part(Phase phase) const override { return phase == Phase::kValidate; }
  void Evaluate(Phase phase, std::span<const std::uint32_t> candidates, RequestContext& context,
                Verdict& verdict) const override;

 private:
  std::vector<std::unique_ptr<Policy>> policies_;
  std::vector<std::unique_ptr<Binding>> bindings_;
  base::ErrorList notes_;
};

// Reads, validates and compiles a policy that was decoded (decode.h). Errors are in the order of
// the API server's.
void LoadPolicy(const doc::Value& object, Policy& policy, FieldErrors& errors);

// What one validation says of the object.
struct Decision {
  bool deny = false;
  bool error = false;  // the expression failed, and `deny` is what the failure policy makes of that
  std::string_view message;
  std::string_view reason;  // empty: Invalid
  // The member of the resource that decided, if whoever makes the request wants to know.
  std::string_view path = {};
  std::string_view value = {};
  std::string_view message_error = {};               // see ResultRow
  std::optional<std::string_view> coarse_path = {};  // see ResultRow
};

struct AnnotationResult {
  enum class Kind { kPublish, kOmit, kError };
  Kind kind = Kind::kOmit;
  const AuditAnnotation* annotation = nullptr;
  std::string_view text;  // the value, or the error
};

struct Evaluation {
  explicit Evaluation(base::Arena& arena)
      : decisions(base::ArenaAllocator<Decision>(arena)),
        annotations(base::ArenaAllocator<AnnotationResult>(arena)) {}

  bool skipped = false;                   // a match condition is false
  std::size_t condition = 0;              // which one
  base::ArenaVector<Decision> decisions;  // one for each validation
  bool whole = false;  // the evaluation ended early: decisions[0] stands for all of it
  base::ArenaVector<AnnotationResult> annotations;
};

// Evaluates a policy for one binding and one parameter object.
Evaluation Evaluate(const Policy& policy, const Invocation& invocation, const MatchedView& view,
                    RequestContext& context);

}  // namespace portcullis::policy::native

#endif  // PORTCULLIS_POLICY_NATIVE_VALIDATING_POLICY_H_
