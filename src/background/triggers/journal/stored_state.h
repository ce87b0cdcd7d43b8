#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_STORED_STATE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_STORED_STATE_H_

// What a new leader finds in the journal, and the warnings about what the journal cannot tell it.

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "background/environment.h"
#include "background/triggers/model/checkpoint.h"

namespace portcullis::background {

inline constexpr const char* kCheckpointKey = "checkpoint";

struct StoredState {
  Checkpoint checkpoint;
  std::string backlog;
  // The stored requests and marks of synchronized rules, by their journal key.
  std::map<std::string, std::string> origins;
};

// Blocks.
base::Result<StoredState> ReadState(ClusterClient& client, const RuntimeOptions& place);

// Says that earlier triggers of these policies do not run, for this reason.
void WarnOfUnknownTriggers(Environment& env, std::string_view reason,
                           const std::set<std::string>& policies);
// Warns that rules without `synchronize` miss their earlier triggers. The journal is new after a
// first installation, but also after uninstalling or `helm upgrade --force`.
void WarnOfNewJournal(Environment& env);

// Completes a checkpoint that is new, or that version 0.2 or earlier has written last.
void NoteUpgrade(const PolicyView& view, Checkpoint& checkpoint);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_STORED_STATE_H_
