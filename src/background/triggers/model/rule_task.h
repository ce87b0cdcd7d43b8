#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_RULE_TASK_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_RULE_TASK_H_

// The input (RuleTask) and result (RuleOutcome) of running one rule for one *trigger*, which is an
// object that the rule matches. A job gets and returns copies, so it shares only GenerateRecords
// with the event loop. docs/internals/controller-internals.md defines the other terms.

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "background/cluster/objects.h"
#include "background/reports/results.h"
#include "background/triggers/model/checkpoint.h"
#include "background/triggers/model/downstream.h"
#include "background/triggers/model/generate_records.h"

namespace portcullis::background {

// Why a rule runs for a trigger. The values are bits that can be combined, and the journal stores
// them. A synchronized rule uses them only to tell whether it creates missing objects.
enum Cause : unsigned {
  kCreated = 1,
  kUpdated = 2,
  // The rule runs because of generateExisting or mutateExistingOnPolicyUpdate.
  kExisting = 4,
  // Something that a synchronized rule reads or writes may have changed.
  kResync = 8,
  // The trigger was created or updated at some time since the rule exists.
  kOnceCreated = 64,
  kOnceUpdated = 128,
  // A watch shows that the trigger was deleted or changed, but the event does not count as a
  // request for this rule.
  kTriggerChanged = 256,
  // One of Kyverno's UpdateRequests asks for the run.
  kAskedByKyverno = 2048,
};

// The shell commands with which a user can settle an entry of `portcullis triggers list`. Each may
// be empty.
struct Remedy {
  std::string command = {};
  // If `command` deletes the object, this is the alternative that keeps it.
  std::string keep_command = {};

  // Returns the commands as indented lines for the terminal, with `keep_command` first.
  std::string Lines() const;
};

// An object that the controllers leave to the user, as `portcullis triggers list` shows it.
struct LeftObject {
  ObjectRef ref;
  // False if the object is only unclaimed.
  bool is_held = false;
  std::string detail;
  Remedy remedy = {};
};

// Why it is not known what a rule wants for a trigger. A doubt deletes nothing but access.
enum class Doubt : std::uint8_t {
  kNone,
  kFailure,
  // The rule's conditions read a field that the trigger lacks.
  kAbsentField,
  kUnknownRequest,
  // A PolicyException covers the trigger, or it is exempt from admission.
  kExempt,
};
inline bool IsFailure(Doubt doubt) {
  return doubt == Doubt::kFailure || doubt == Doubt::kAbsentField;
}

// Names an object that a rule has looked up. If the name is empty, the rule has listed a
// collection.
struct SourceRef : ObjectRef {
  // For a collection, the LabelSelector (as JSON) of the objects that matter to the rule. If it is
  // empty, all objects matter.
  std::string selector = {};
};

// An object that a synchronized rule wants for a trigger.
struct WantedObject {
  ObjectRef ref;
  // The next fields are set if the rule and trigger hold the object, or did until it was deleted.
  std::string uid = {};
  ObjectType type = ObjectType::kOther;
  bool is_access = false;
  // Hashes of what the rule wanted and of what was stored when the two last agreed, or 0.
  std::uint64_t wanted_hash = 0;
  std::uint64_t stored_hash = 0;
  // In a task, true if the watch still shows the object with `stored_hash`.
  bool is_intact = false;
};

// A target that a mutate-existing rule has dealt with.
struct Target {
  ObjectRef ref;
  std::string uid;
  // The creationTimestamp, in Unix seconds.
  std::int64_t created = 0;
};

struct RuleTask {
  const TriggerRule* rule = nullptr;
  unsigned causes = 0;
  // The recorded AdmissionRequest that triggers the rule now, as JSON, or empty.
  std::string request = {};
  // When the request or the mutate-existing work was queued, in Unix seconds.
  std::int64_t queued_at = 0;
  // True if a lasting error of this run would be followed by another quick attempt.
  bool has_quick_retry = false;

  // The next fields are for a synchronized rule.
  std::shared_ptr<GenerateRecords> records = {};
  // The result of the last run for this trigger.
  std::vector<WantedObject> known = {};
  // True if the trigger holds an object of the rule, or an earlier run has served it.
  bool is_served = false;
  // The holder of an object that this rule and trigger are asked to take over.
  std::optional<Owner> former = {};
  // False while the leader may not know all objects that earlier triggers have left.
  bool knows_possessions = true;
  // True if the policy may have changed unseen, so that the run reads it before it writes.
  bool checks_policy = false;

  // The next fields are for a mutate-existing rule.
  //
  // The UIDs of the targets that an earlier attempt has finished.
  std::set<std::string> mutated = {};
  // The same time as `queued_at`, but only for late work: it has failed, or has waited out a pause
  // or a change of leader. Otherwise 0.
  std::int64_t overdue_since = 0;
  // These two are those of the RuleRecord. They are set only once Kyverno is no longer predicted.
  std::set<std::string> held_targets = {};
  std::int64_t holds_targets_until = 0;

  bool Has(unsigned any_of) const { return (causes & any_of) != 0; }
  // Returns true if the run handles a creation, an update or a recorded request, as opposed to a
  // recheck.
  bool IsFresh() const { return Has(kCreated | kUpdated) || !request.empty(); }
};

// What a synchronized rule wants for a trigger, as far as the leader remembers it.
struct SyncResult {
  std::vector<WantedObject> objects = {};
  Doubt doubt = Doubt::kNone;
  // The namespace and name of the PolicyException behind kExempt, if there is one.
  std::string exception = {};
  // True if the doubt does not protect each object, so that a sweep must look at them.
  bool is_doubt_partial = false;
  bool is_served = false;
  bool has_lookups = false;
  // True if the result can change without an event, because of the clock or a lookup.
  bool needs_polling = false;
  // True if the trigger waits for objects that an earlier trigger of its name has left.
  bool awaits_predecessor = false;
  // If only the user can end that wait, this is the shell command that hands those objects over.
  std::string hand_over_command = {};
  std::vector<LeftObject> held = {};
};

struct RuleOutcome {
  std::optional<base::Error> error;
  // If this reason is set, the request is not tried again. It must be a string literal.
  std::string_view why_discarded;
  // True if the run has read the trigger, and it is gone.
  bool is_trigger_gone = false;
  bool matched = false;
  Subject trigger;
  std::vector<Finding> findings;
  std::vector<Subject> written;

  // The next fields are for a synchronized rule. `sync` is nullopt unless it was evaluated.
  std::optional<SyncResult> sync;
  // The objects whose change can change the result.
  std::vector<SourceRef> sources;
  // True if the run has stored a request in GenerateRecords.
  bool has_stored_request = false;
  // True if the run has left its writes to the next, which follows once that request is saved.
  bool awaits_journal = false;
  // True if the run has left something that another one must correct at once.
  bool runs_again = false;
  bool has_checked_policy = false;

  // The next fields are for a mutate-existing rule.
  std::vector<Target> targets;
  std::vector<std::pair<Target, LeftObject>> held_targets;
  // True if the run got as far as listing targets.
  bool has_listed = false;

  // Returns true if the run has met a transient error, so that it is repeated as it was.
  bool is_repeated() const { return error && IsTransient(*error); }
  // Only a transient error replaces an earlier one, because it is retried for longer.
  void NoteFailure(const base::Error& failure) {
    if (!error || IsTransient(failure)) error = failure;
  }
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_RULE_TASK_H_
