#ifndef PORTCULLIS_TESTS_SIMULATION_RARE_OUTCOMES_H_
#define PORTCULLIS_TESTS_SIMULATION_RARE_OUTCOMES_H_

// Recognises the known outcomes of a History in the cluster at rest. README.md describes each one.

#include <algorithm>
#include <cstdint>

#include "background/policy_key.h"
#include "excuses.h"
#include "model.h"

namespace portcullis::simulation {

// `deleted` is when the trigger in the object's labels was deleted, or 0.
inline bool IsBriefTakeover(const Life& life, std::uint64_t deleted, const Excuses& excuses) {
  constexpr std::uint64_t kBrief = 2000;
  return life.is_taken_over && deleted + kBrief >= life.claimed &&
         deleted <= life.claimed + kBrief && excuses.HasFailedCallNear(life.claimed);
}

// The ConfigMap is listed as `deleting`. Returns whether a GeneratingPolicy, which may generate any
// name, keeps failing for its trigger.
inline bool AwaitsFailingPolicy(const Model& model, const Value& object, const Listing& listing) {
  const Value trigger = model.TriggerWithUid(TriggerUidOf(object));
  return object.StringAt("kind") == "ConfigMap" &&
         std::ranges::any_of(listing, [&](const background::Backlog::Item& item) {
           const background::PolicyKey key = background::PolicyKey::OfRule(item.rule);
           const Value policy = model.Find("generatingpolicies//" + key.name);
           return item.state == BacklogState::kFailed && item.object == Described(trigger) &&
                  key.name != PolicyOf(object) &&
                  doc::IntegerAt(policy, {"metadata", "generation"}) > 1;
         });
}

// Returns whether the password has kept an edited annotation since a crash, as another one has.
inline bool HasLookalikeAnnotation(const Model& model, int number, const Life& life,
                                   const Excuses& excuses) {
  const auto is_annotated = [&model](int trigger) {
    const Value password = model.Find(ObjectKey("password", trigger));
    return !FieldAt(password, {"metadata", "annotations"}).is_null();
  };
  bool has_lookalike = false;
  for (int other = 0; other < kTriggers; ++other)
    has_lookalike |= other != number && is_annotated(other);
  return is_annotated(number) && has_lookalike && life.is_edited &&
         excuses.HasCrashSince(life.began) && excuses.MayMiss(life.edited, life.edited);
}

// `rotated` is when the clone's source was last written. Returns whether the leader has created the
// clone from the source's previous version, in a slow admission, and has then lost its term.
inline bool IsSlowCloneOfOldSource(const Value& clone, const Life& life, std::uint64_t rotated,
                                   const Excuses& excuses) {
  return MayPassForCopy(clone) && rotated <= life.began &&
         excuses.MayCreateOnOldState(rotated, life.began) &&
         excuses.MayBeUnrecorded(life.began, UINT64_MAX);
}

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_RARE_OUTCOMES_H_
