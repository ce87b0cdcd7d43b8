#ifndef PORTCULLIS_POLICY_KYVERNO_CEL_GENERATING_H_
#define PORTCULLIS_POLICY_KYVERNO_CEL_GENERATING_H_

// GeneratingPolicy and NamespacedGeneratingPolicy (docs/spec/kyverno-cel-policies.md 5): they make
// other objects when a request creates or changes the object that they are about, such as a
// NetworkPolicy for every new Namespace. They never refuse a request: what they make is made once
// it was admitted.

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"
#include "policy/common/context.h"
#include "policy/kyverno/cel/evaluate.h"
#include "policy/kyverno/cel/generating_template.h"
#include "policy/kyverno/cel/policy.h"

namespace portcullis::policy::kyverno {

// One entry of `generate`: an expression that calls the generator, or a template.
struct Generation {
  Expression expression;
  std::shared_ptr<const Template> documents;  // null: `expression`
  std::string path;
};

struct GeneratingPolicy final : PolicyCommon {
  std::vector<Generation> generations;
  bool skip_background_requests = true;
};

std::unique_ptr<KindLoader> NewGeneratingLoader();

// Templates may hold expressions between double parentheses (docs/spec/kyverno-cel-policies.md
// 5.3): `(( object.metadata.name ))-quota` is the expression `object.metadata.name`, then the text
// `-quota`.
struct Segment {
  bool is_expression = false;
  std::string text;
};

// Splits a text at its placeholders. `\((` stands for `((` itself. On failure false, and `error`
// says what is wrong at which offset.
bool SplitPlaceholders(std::string_view text, std::vector<Segment>& segments, std::string& error);

// Whether it is worth calling SplitPlaceholders().
inline bool MayHavePlaceholders(std::string_view text) {
  return text.find("((") != std::string_view::npos;
}

// Appends to `objects` what the policy makes; nothing when it ends in an error.
Evaluation EvaluateGenerating(const GeneratingPolicy& policy, RequestContext& context,
                              std::vector<doc::Value>& objects);

class GeneratingSet final : public KindSet {
 public:
  // Takes GeneratingPolicy objects in evaluation order, with their exceptions.
  explicit GeneratingSet(PolicyList policies) : KindSet(std::move(policies), Phase::kFollowUp) {}

  void Evaluate(Phase phase, std::span<const std::uint32_t> candidates, RequestContext& context,
                Verdict& verdict) const override;
};

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_CEL_GENERATING_H_
