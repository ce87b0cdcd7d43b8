#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_OBJECT_ADVICE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_OBJECT_ADVICE_H_

// Builds the messages about objects that the controllers leave alone, and the kubectl commands that
// they suggest to the user. Both appear in the log and in `portcullis triggers list`.

#include <span>
#include <string>
#include <string_view>

#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

// An object whose update waits until the user annotates it.
LeftObject HeldUpdate(const ObjectRef& object, std::string_view why);
// An object that no rule wants. The user can delete it, or detach it from its policy.
LeftObject LeftUnwanted(const ObjectRef& object, std::string_view why, bool is_held);
// An object that stays as it is because a user has applied a manifest over it.
LeftObject LeftApplied(const ObjectRef& object);
// An object that some rule or trigger may want.
LeftObject LeftForKeeper(const ObjectRef& object, std::string_view why);
// An object that its rule may want, but for which the rule cannot be evaluated.
LeftObject LeftInDoubt(const ObjectRef& object, Doubt doubt, const std::string& exception = {});

// Returns the error for a rule that finds somebody else's object under the name that it generates.
base::Error NameIsTaken(const ObjectRef& object, const TriggerRule& rule,
                        const std::string& trigger_uid);
// Returns the error for a trigger that waits for objects of an earlier trigger of its name.
// `objects` may have duplicates, here and in the next function.
base::Error PredecessorHasLeft(std::span<const ObjectRef> objects);
// Returns one shell command that hands all these objects over to the trigger with this UID.
std::string HandOverCommand(std::span<const ObjectRef> objects, const std::string& trigger_uid);

// Logs that the object is held or kept, with the reason and the commands that settle it.
void Announce(telemetry::Log& log, const std::string& rule, const LeftObject& held);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_OBJECT_ADVICE_H_
