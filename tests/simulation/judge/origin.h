#ifndef PORTCULLIS_TESTS_SIMULATION_JUDGE_ORIGIN_H_
#define PORTCULLIS_TESTS_SIMULATION_JUDGE_ORIGIN_H_

// Says what users and their tools have done to one version of a labelled object: whether it comes
// from a backup, and whether it has a manifest. The answers come from the log of writes, and not
// from managedFields.

#include "judge/timeline.h"

namespace portcullis::simulation {

// Returns the write that has given the object the trigger that its labels name.
const Write& LabellingOf(const Timeline& past, const Value& object);
// Returns that write if it has restored the object, and otherwise null. A restore is a user's write
// that names a trigger which no longer exists. It may create the object or overwrite it.
const Write* RestoreOf(const Timeline& past, const Value& object);

struct AppliedManifest {
  // Whether the object is one "over which you have applied a manifest".
  Certainty stands = Certainty::kNo;
  const Write* write = nullptr;  // the last apply, if there is one
};
AppliedManifest ManifestOf(const Timeline& past, const Value& object);

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_JUDGE_ORIGIN_H_
