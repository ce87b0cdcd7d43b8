#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_CONDITIONS_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_CONDITIONS_H_

// Preconditions, deny conditions and the like (docs/spec/kyverno-classic.md 5,
// docs/spec/jmespath.md 10).
//
//   preconditions:
//     all:
//     - key: "{{ request.object.metadata.labels.team || '' }}"
//       operator: NotEquals
//       value: ""
//       message: the object has no team
//
// Compiled when their policy is loaded, never change and are shared by threads.

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "pattern/operators.h"
#include "policy/kyverno/classic/condition_reading.h"
#include "variables/template.h"

namespace portcullis::policy::kyverno::classic {

class ComparisonWatch;  // shown_checks.h

// Whether conditions hold. Texts live in the arena or in the policy.
struct ConditionsAnswer {
  bool holds = true;
  // What the user can change, if a strict reading has decided a condition (condition_reading.h).
  std::string_view advice;
  // The messages of the conditions that decided, joined with "; ".
  std::string_view message;
  // Why they cannot be evaluated: `failed to substitute variables in condition key: ...`.
  std::string_view error;
  // The condition that decided: "preconditions.any[0]". Empty when there is none.
  std::string_view decided;
  // Of that condition: both sides with their variables filled, and as they are written.
  doc::Value key, value;
  const variables::Template* written_key = nullptr;
  const variables::Template* written_value = nullptr;
  // The messages again, with variables that are not filled yet.
  std::span<const variables::Template* const> templates;
};

class Conditions {
 public:
  // None: they always hold.
  Conditions() = default;
  // `{any: [...], all: [...]}`, a list of conditions, or a list of such blocks. `path` is where
  // they stand, in the rule. `document` and `arena` must outlive the conditions.
  static Conditions Compile(const doc::Value& document, const std::string& path, base::Arena& arena,
                            const ConditionReader& reader = {});

  // Keys and values are filled from `scope` just before their condition is compared, so that what
  // is not asked for cannot fail. `watch`, if given, sees each comparison.
  ConditionsAnswer Evaluate(variables::Scope& scope, base::Arena& arena,
                            const ComparisonWatch* watch = nullptr) const;

 private:
  struct Condition {
    variables::Template key;
    variables::Template value;
    std::optional<pattern::Operator> comparison;
    ConditionReading reading;
    std::string operator_name;  // as written
    std::string_view message;
    variables::Template message_template;
    std::string path;
  };
  // Members that are written, even if empty: an empty `any` never holds.
  struct Block {
    std::optional<std::vector<Condition>> any;
    std::optional<std::vector<Condition>> all;
  };
  enum class Form : std::uint8_t { kBlock, kList, kBlocks };

  static std::vector<Condition> CompileList(std::span<const doc::Value> list,
                                            const std::string& path, base::Arena& arena,
                                            const ConditionReader& reader);
  static Block CompileBlock(const doc::Value& block, const std::string& path, base::Arena& arena,
                            const ConditionReader& reader);
  static bool EvaluateOne(const Condition& condition, variables::Scope& scope, base::Arena& arena,
                          const ComparisonWatch* watch, ConditionsAnswer& out);
  static ConditionsAnswer EvaluateBlock(const Block& block, variables::Scope& scope,
                                        base::Arena& arena, const ComparisonWatch* watch);

  Form form_ = Form::kBlock;
  std::vector<Block> blocks_;
};

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_CONDITIONS_H_
