#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_LOOP_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_LOOP_H_

// `foreach` of validate, mutate and generate rules (docs/spec/kyverno-classic.md 6.8, 8.4, 9;
// docs/spec/variable-substitution.md 8.4): the elements of a list, each with its variables, context
// entries and preconditions.
//
//   loop.Run(run, [&](const Element& element) { return Change(element.value); });
//
// Compiled when its policy is loaded, never changes, shared by threads.

#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "doc/value.h"
#include "policy/kyverno/classic/loop_memory.h"
#include "policy/kyverno/classic/policy.h"

namespace portcullis::policy::kyverno::classic {

struct CompileContext;

struct Element {
  doc::Value value;
  std::size_t index = 0;  // in the list as it is written
  // Why its preconditions cannot be evaluated: "failed to evaluate preconditions: ...". Then
  // nothing is known of whether the loop is about it.
  std::string_view error;
  bool has_failed_lookup = false;  // That is the cause of `error`.
  std::string_view advice = {};    // ConditionsAnswer::advice of its preconditions
};

// How a loop ended.
struct LoopEnd {
  std::string_view error;  // the list cannot be evaluated
  // The error is that a member of the list's path does not exist.
  bool missing = false;
  // The request ran out of what it may take: nothing that was found so far counts.
  bool exhausted = false;
  bool has_failed_lookup = false;  // That is the cause of `error`.
};

class Loop {
 public:
  static Loop Compile(const doc::Value& loop, const std::string& path, CompileContext& compile);

  // Calls `visit` for each element whose preconditions hold, until it returns false. Variables of
  // the element are there while it runs. If it returns true, `result` must hold all that is still
  // needed of what it has allocated. Without a `result`, all of that stays.
  LoopEnd Run(RuleRun& run, LoopResult* result,
              absl::FunctionRef<bool(const Element&)> visit) const;

  std::string_view list() const { return list_text_; }
  // From the last element to the first.
  void set_descending(bool descending) { descending_ = descending; }

 private:
  std::string list_text_;
  variables::Template list_template_;  // when the expression has holes of its own
  jmespath::Expression list_;
  std::string list_error_;  // the expression does not compile
  ContextEntries entries_;
  Conditions preconditions_;
  bool has_preconditions_ = false;
  bool descending_ = false;
};

// "map[string]interface {}", "string", "float64": how Kyverno's texts name the type of a value.
std::string_view GoTypeOf(const doc::Value& value);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_LOOP_H_
