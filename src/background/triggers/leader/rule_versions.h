#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_RULE_VERSIONS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_RULE_VERSIONS_H_

// Decides what the leader and its checkpoint keep of a rule's past when another version of that
// rule is loaded. The functions call no API.

#include <map>
#include <string>

#include "background/triggers/leader/active_rule.h"
#include "background/triggers/model/checkpoint.h"

namespace portcullis::background {

// Returns the value for RuleRecord::is_recorded: true if the rule depends on admission requests
// that the webhook records, because a watch does not show enough.
bool IsRecorded(const TriggerRule& rule);
// Returns the record that the rule would have if nothing were known of its past.
RuleRecord NewRecordOf(const TriggerRule& rule);
// Returns false if `record` is empty, or belongs to an earlier policy of the same name.
bool IsOfSamePolicy(const RuleRecord& record, const RuleRecord& fresh);

// Call it as soon as `state.rule` is set, because jobs may run that version before BeginVersion.
// `records` is Checkpoint::rules.
void NoteLoadedVersion(ActiveRule& state, std::map<std::string, RuleRecord>& records);
// Starts following the loaded version, which the user has written at `written`. `record` is the
// checkpoint's, and `fresh` comes from NewRecordOf. Returns true if the rule needs a new pass.
bool BeginVersion(ActiveRule& state, RuleRecord& record, RuleRecord fresh, const Moment& written);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_RULE_VERSIONS_H_
