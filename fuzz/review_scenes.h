#ifndef PORTCULLIS_FUZZ_REVIEW_SCENES_H_
#define PORTCULLIS_FUZZ_REVIEW_SCENES_H_

// Loads review_scenes.yaml, and posts reviews to its policies. One thread.

#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "engine/policy_set.h"

namespace portcullis::fuzz {

struct ReviewScene {
  std::string name;
  std::vector<doc::Value> documents = {};  // a policy, and what belongs to it
  std::vector<doc::Value> objects = {};
  doc::Value answers = {};  // to look-ups, by what they ask for
  bool is_wide = false;     // it also matches subresources
  std::shared_ptr<const engine::PolicySet> policies = {};

  // Sets `policies`. Returns the first error, or nothing.
  std::string Compile();
};

// The values live in `arena`. Aborts if a policy is invalid.
std::vector<ReviewScene> LoadReviewScenes(base::Arena& arena);

struct ReviewOutcome {
  std::string body;
  bool has_results = false;                 // a policy matched
  std::set<std::string_view> answers_read;  // members of `answers`
};

// Aborts if the response is no AdmissionReview, or if a value was read as the wrong type. For the
// path /admit, it also evaluates the request as a report and the controllers would.
ReviewOutcome PostReview(const ReviewScene& scene, std::string_view path, std::string_view body,
                         const doc::Value& answers);

}  // namespace portcullis::fuzz

#endif  // PORTCULLIS_FUZZ_REVIEW_SCENES_H_
