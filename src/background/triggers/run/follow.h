#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_FOLLOW_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_FOLLOW_H_

// Makes one existing object follow its synchronized rule: it updates the object, or *holds* it if
// it has differed since Portcullis took over. The caller has found that the rule and trigger hold
// the object, or may take it over. Calls block on the API server.

#include <vector>

#include "background/triggers/run/evaluation.h"
#include "background/triggers/run/rule_run.h"

namespace portcullis::background {

// Returns `object` with the annotation that lists its random keys, and the label that names its
// trigger, as far as it needs them. `live` is null for a new object.
doc::Value WithMarks(const RuleRun& run, const RenderedObject& object, doc::Value content,
                     const doc::Value& live, base::Arena& arena);
// Describes in `out`, and in the records, an object that the rule wants and has just read or
// written.
void NoteStoredObject(const RuleRun& run, const doc::Value& stored, WantedObject& out);
// Returns a hash of what the rule wants, which does not depend on who holds the object.
std::uint64_t HashOfWanted(const doc::Value& content);
// Reads the policy again if the task asks for that. `synchronize` may just have been turned off,
// and the watch of policies may lag.
base::Result<void> CheckPolicy(const RuleRun& run);

struct FollowedObject {
  const RenderedObject& object;
  const doc::Value& live;
  // What the last run has found, or null.
  const WantedObject* known = nullptr;
  // The fields that get new random values.
  std::vector<doc::Path> redrawn = {};
};

// Fills in `out`, also after a failure.
base::Result<void> Follow(const RuleRun& run, Evaluation& evaluation,
                          const FollowedObject& followed, WantedObject& out);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_FOLLOW_H_
