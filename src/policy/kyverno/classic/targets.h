#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_TARGETS_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_TARGETS_H_

// `mutate.targets`: the existing objects that a rule changes when its trigger is written
// (docs/spec/kyverno-classic.md 8.5). Compiled when its policy is loaded, never changes.

#include <span>
#include <vector>

#include "absl/functional/function_ref.h"
#include "doc/value.h"
#include "policy/kyverno/classic/policy.h"
#include "policy/kyverno/classic/validate.h"

namespace portcullis::policy::kyverno::classic {

class Targets {
 public:
  static Targets Compile(std::span<const model::Field> targets, CompileContext& compile);

  // Finds the objects and adds what `change` says of each to `out`: the variable `target` is the
  // object meanwhile. What cannot be found is an error of its own.
  void Visit(RuleRun& run, RuleResults& out,
             absl::FunctionRef<RuleResult(const doc::Value& target)> change) const;

 private:
  struct Target {
    variables::Template where;  // apiVersion, kind, namespace, name, uid, selector
    ContextEntries entries;
    Conditions preconditions;
    bool has_preconditions = false;
    bool has_name = false;
    bool has_namespace = false;
  };

  std::vector<Target> targets_;
};

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_TARGETS_H_
