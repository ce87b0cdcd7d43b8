#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_OBJECT_ADVICE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_OBJECT_ADVICE_H_

// What `portcullis triggers list` and the log say about a generated object that the controllers
// leave alone, and the commands with which its user can decide.

#include <string>

#include "background/triggers/journal/backlog.h"
#include "background/triggers/model/trigger_state.h"

namespace portcullis::background {

// "its source is missing; Kyverno would not delete it".
std::string DetailOf(const Hold& hold);
// How to keep or delete the object, or to let the controllers update it.
Remedy RemedyFor(const Hold& hold);
Remedy KeepOrDelete(const ObjectRef& object);
// The command that makes an object of another rule one of this rule and trigger.
std::string HandOverCommand(const ObjectRef& object, const TriggerRule& rule,
                            const std::string& trigger_uid);
// Lists an object that its user has applied, with the command that keeps it.
void ListApplied(const std::string& rule, const ObjectRef& object, Backlog& out);
// Lists the policy itself, for a failure that belongs to no trigger.
void ListFailureOfRule(const std::string& rule, const std::string& problem, Backlog& out);
void Announce(telemetry::Log& log, const std::string& policy, const Hold& hold);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_OBJECT_ADVICE_H_
