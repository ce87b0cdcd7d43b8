#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_VALIDATE_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_VALIDATE_H_

// `validate` rules (docs/spec/kyverno-classic.md 6, 7): patterns, deny conditions, loops over a
// list, Pod Security and CEL.
//
// A Check says whether one thing is as it should be: the object of the request, or an element of a
// loop. Checks are compiled when their policy is loaded, never change and are shared by threads.

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "base/arena.h"
#include "doc/value.h"
#include "pattern/shared_patterns.h"
#include "policy/common/field_errors.h"
#include "policy/kyverno/classic/condition_reading.h"
#include "policy/kyverno/classic/policy.h"

namespace portcullis::policy::kyverno::classic {

class Check {
 public:
  virtual ~Check() = default;
  // Nothing: the check has nothing to say about `subject`.
  virtual std::optional<RuleResult> Evaluate(RuleRun& run, const doc::Value& subject) const = 0;
  // Whether it is a `pattern` or an `anyPattern`.
  virtual bool is_pattern() const { return false; }
};

// What checks are compiled with.
struct CompileContext {
  base::Arena& arena;                 // lives as long as the policy
  pattern::SharedPatterns& patterns;  // of all rules of the policy
  FieldErrors& errors;
  std::string rule_path;          // in the policy: "spec.rules[0]"
  bool looks_up_objects = false;  // some entry so far
  Reads cel_reads = {};           // of the CEL expressions so far
  // What does not compile but is no reason to refuse the policy, because Kyverno stores it.
  base::ErrorList problems = {};
  std::span<const std::string_view> template_names = {};  // lives as long as the policy
  ConditionReader reader = {};  // for the conditions of the rule or loop that is being compiled
  Reads policy_reads = {};      // of the policy's matchConditions

  // The `context` of the rule, of a loop or of a target, which stands at `path`.
  ContextEntries Entries(const doc::Value& holder, const std::string& path) {
    ContextEntries out = ContextEntries::Compile(doc::Items(holder, "context"),
                                                 Child(path, "context"), arena, errors);
    out.set_template_names(template_names);
    looks_up_objects = looks_up_objects || out.looks_up_objects();
    return out;
  }
};

// The check of `validate`, or of a loop inside of it. `message` is that of the rule.
std::unique_ptr<const Check> CompileCheck(const model::Check& check,
                                          const variables::Template& message,
                                          CompileContext& compile);

std::unique_ptr<const Check> CompilePodSecurity(const doc::Value& pod_security);
std::unique_ptr<const Check> CompileCel(const doc::Value& cel, const doc::Value& message,
                                        const doc::Value& cel_preconditions,
                                        CompileContext& compile);

// `manifests`: the object is what somebody signed.
std::unique_ptr<const Check> CompileManifests(const doc::Value& manifests, CompileContext& compile);

// `validation rule 'r' passed.`
RuleResult Passed(const RuleRun& run);

// Tells the user what to change, in parentheses after the message of a failure. It does nothing if
// `advice` is empty, or the result is no failure.
void AddAdvice(std::string_view advice, const RuleRun& run, RuleResult& out);

// A value as people see it beside a failure: shortened JSON, in the arena.
std::string_view Shown(const doc::Value& value, base::Arena& arena);

// A number as text, in the arena.
std::string_view Number(std::size_t number, base::Arena& arena);

// Evaluates something as if the object of an update were created as it was before. False if the
// rule is not about that object.
bool OnOldObject(RuleRun& run, absl::FunctionRef<bool(RuleRun& before)> evaluate);

// The body of a rule with `validate`.
std::unique_ptr<const RuleBody> CompileValidate(const model::Rule& rule, CompileContext& compile);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_VALIDATE_H_
