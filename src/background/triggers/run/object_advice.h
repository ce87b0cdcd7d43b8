#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_OBJECT_ADVICE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_OBJECT_ADVICE_H_

// Builds the messages about objects that the controllers leave alone, and the kubectl commands that
// they suggest to the user. Both appear in the log and in the Backlog, which is what `portcullis
// triggers list` shows. A Hold is an update or deletion that waits for the user, because Kyverno
// might not have made it.

#include <string>

#include "background/triggers/journal/backlog.h"
#include "background/triggers/model/trigger_state.h"

namespace portcullis::background {

// Returns the reason for a hold, such as "its source is missing; Kyverno would not delete it".
std::string DetailOf(const Hold& hold);
// Returns the commands that end a hold, by approving the update or by keeping or deleting the
// object.
Remedy RemedyFor(const Hold& hold);
// Returns a command that deletes a generated object, and one that detaches it from its policy.
Remedy KeepOrDelete(const ObjectRef& object);
// Returns the command that relabels `object` so that it belongs to this rule and trigger.
std::string HandOverCommand(const ObjectRef& object, const TriggerRule& rule,
                            const std::string& trigger_uid);
// Returns the error for a rule that finds somebody else's object under the name that it generates.
base::Error NameIsTaken(const ObjectRef& object, const TriggerRule& rule,
                        const std::string& trigger_uid);
// Adds an entry to `out` for an object that stays although no rule generates it. If the object is
// irreplaceable, the entry also says what follows from keeping it. `has_passwords` is as for
// IsIrreplaceable.
void ListUnclaimed(const std::string& rule, const Downstream& object, bool has_passwords,
                   std::string detail, Backlog& out);
// Returns why an object stays that its rule would delete if the object did not look like a copy.
std::string DetailOfCopy();
// Returns why an object stays although its rule was removed.
std::string DetailOfLeftover(bool is_copy);
// Adds an entry to `out` for a generated object that is kept because a user has edited it or
// applied a manifest over it. `rule` is the ID of the object's rule.
void ListApplied(const std::string& rule, const ObjectRef& object, Backlog& out);
// Adds an entry to `out` for a failure that concerns no single trigger. The entry names the policy.
void ListFailureOfRule(const std::string& rule, const std::string& problem, Backlog& out);
// Logs a warning that the object is held, with the reason and the commands that end the hold.
void Announce(telemetry::Log& log, const std::string& policy, const Hold& hold);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_OBJECT_ADVICE_H_
