#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_STORED_STATE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_STORED_STATE_H_

// Loads what a new leader needs from the journal (the Secrets in which the controllers store their
// state). It also warns when the journal cannot tell which triggers still need a rule, such as the
// Namespaces that were created while Portcullis was uninstalled.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "background/environment.h"
#include "background/triggers/model/checkpoint.h"

namespace portcullis::background {

inline constexpr const char* kCheckpointKey = "checkpoint";

struct StoredState {
  // Says which rules and which changes of triggers the earlier leaders have handled.
  Checkpoint checkpoint;
  // The JSON that the last leader has stored for `portcullis triggers list`, or empty.
  std::string backlog;
  // What synchronized rules remember about each trigger, as JSON by the key in the Secret.
  // GenerateRecords decodes it.
  std::map<std::string, std::string> origins;
};

// Reads the journal of the installation whose namespace and name are in `place`. Fails if the
// checkpoint is damaged. It blocks on the API server, so call it from a job.
base::Result<StoredState> ReadState(ClusterClient& client, const RuntimeOptions& place);

// Logs that `policies` will not run for triggers from before now. The message starts with `reason`.
void WarnOfUnknownTriggers(Environment& env, std::string_view reason,
                           const std::set<std::string>& policies);
// Warns that rules without `synchronize` miss their earlier triggers. The journal is new after a
// first installation, but also after uninstalling or `helm upgrade --force`.
void WarnOfNewJournal(Environment& env);

// Fills in the fields that a checkpoint lacks if it is new, or if Portcullis 0.2 or earlier wrote
// it last. It leaves any other checkpoint unchanged. `now` is the API server's time, in Unix
// seconds.
void NoteUpgrade(const PolicyView& view, std::int64_t now, Checkpoint& checkpoint);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_STORED_STATE_H_
