#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RENDERING_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RENDERING_H_

// Evaluates a generate rule for one admission request. The result, a *rendering*, has the objects
// in the form in which they would be written. Nothing is written. Calls block on the API server, so
// make them from a job.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "background/evaluator.h"
#include "background/triggers/run/observed_lookups.h"
#include "functions/random_text.h"

namespace portcullis::background {

// Evaluates only this rule. The answer is valid until the next use of `evaluator`.
base::Result<engine::Answer> EvaluateRule(Evaluator& evaluator, const TriggerRule& rule,
                                          const match::AdmissionRequest& request,
                                          policy::Reconciling reconciling = {},
                                          Evaluator::Interceptor* interceptor = nullptr);

struct RenderedObject {
  ObjectRef ref;
  doc::Value content;
  // For a clone, the tracking annotation of Argo CD that `content` lacks and its source has.
  doc::Value tracking = {};
  // The fields of `content` that have random values. RandomValues sets them.
  std::vector<doc::Path> drawn = {};
};

struct Rendering {
  enum class Result : std::uint8_t {
    // The rule does not match the request.
    kNone,
    // The rule's conditions do not hold.
    kSkipped,
    // The rule's conditions cannot be evaluated.
    kConditionsFailed,
    kExcepted,
    // The rule applies, but `objects` may be incomplete.
    kFailed,
    kPassed,
  };

  Result result = Result::kNone;
  std::vector<RenderedObject> objects = {};
  // It is set for the two failures, and if `unwritable_kinds` has an entry.
  std::optional<base::Error> error = {};
  // The kinds of the objects that were left out because their name is invalid or their API is not
  // served.
  std::vector<std::string> unwritable_kinds = {};
  Lookups lookups = {};
  std::vector<Finding> findings = {};

  // Returns the namespace and name of a PolicyException that covers the trigger, or "".
  std::string exception() const {
    return findings.empty() || findings.front().exceptions.empty()
               ? ""
               : findings.front().exceptions.front();
  }
  // Returns true unless the rule is known not to apply.
  bool may_apply() const { return result > Result::kSkipped; }
};

struct RenderOptions {
  // Lookups do not see the objects of these holders.
  std::vector<Owner> hidden = {};
  // It is borrowed. If it is null, `random` draws new values.
  functions::RandomTexts* texts = nullptr;
  // The time that the rule sees, in Unix seconds, or 0 for the real one.
  std::int64_t time = 0;
  // The rule passes if it matches, and generates nothing. No lookup is made.
  bool only_matches = false;
};

// Fails only with a transient error. The objects live in `arena`.
base::Result<Rendering> Render(ClusterClient& client, Evaluator& evaluator, const TriggerRule& rule,
                               const match::AdmissionRequest& request, const RenderOptions& options,
                               base::Arena& arena);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RENDERING_H_
