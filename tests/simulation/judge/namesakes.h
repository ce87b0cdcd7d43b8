#ifndef PORTCULLIS_TESTS_SIMULATION_JUDGE_NAMESAKES_H_
#define PORTCULLIS_TESTS_SIMULATION_JUDGE_NAMESAKES_H_

// What the contract's section "A new trigger with an old name" says. A trigger's *predecessors* are
// the earlier triggers of its name. All times are in milliseconds.

#include <cstdint>
#include <string>

#include "judge/timeline.h"

namespace portcullis::simulation {

// Returns whether the object is a predecessor's data or custom resource outside the trigger's own
// namespace.
bool IsOfPredecessor(const Timeline& past, const Value& object, const Value& trigger);
// Returns whether the trigger's Namespace is another one than that of its predecessor.
bool HasNewNamespace(const Timeline& past, const Value& predecessor, const Value& trigger);
// Returns whether the trigger is a Namespace whose deletion has begun by `time`, or was in one.
bool HasLostNamespace(const Timeline& past, const Value& trigger, std::uint64_t time);
// Returns whether the trigger takes over this object of a predecessor without a hand-over.
Certainty Inherits(const Timeline& past, const Value& object, const Value& trigger);

// `key` is as Write::Key.
bool IsOutsideHome(const Value& trigger, const std::string& key);
// Returns whether the trigger wants an object that it must not inherit, and so must not get the
// access at `key`.
bool IsBarred(const Timeline& past, const Value& trigger, const std::string& key,
              std::uint64_t time);
// Returns whether any object of a predecessor exists, even one that no rule wants.
bool HasPredecessorsObject(const Timeline& past, const Value& trigger, std::uint64_t time);

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_JUDGE_NAMESAKES_H_
