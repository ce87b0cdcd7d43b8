#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RULE_RUN_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RULE_RUN_H_

// Runs one generate or mutate-existing rule for one trigger. Blocks. Decide (object_decision.h)
// says what happens to each object that exists, which is read just before.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "background/cluster/objects.h"
#include "background/reports/results.h"
#include "background/triggers/checkpoint.h"
#include "background/triggers/downstream.h"
#include "background/triggers/object_decision.h"

namespace portcullis::background {

// Why a rule looks at a trigger; a set of bits. The journal stores them.
enum Cause : unsigned {
  kCreated = 1,
  kUpdated = 2,
  kExisting = 4,  // generateExisting, mutateExistingOnPolicyUpdate
  // The rest are for synchronized rules.
  kResync = 8,      // nothing is known to have changed
  kDrifted = 16,    // a source or a downstream has changed
  kRedefined = 32,  // the rule or the trigger has changed
  // The trigger was created or updated at some time since the rule exists.
  kOnceCreated = 64,
  kOnceUpdated = 128,
  kTriggerChanged = 256,  // with kRedefined
  // For any generate rule: a removed rule has downstreams of this trigger.
  kInherits = 512,
  kIntroduced = 1024,           // a synchronized rule sees the trigger for the first time
  kDeletedUnderKyverno = 2048,  // an UpdateRequest says so
};

// The rules that are in their grace period, by RuleId.
using RemovedRuleSet = std::map<std::string, RuleRecord>;

struct RuleTask {
  const TriggerRule* rule = nullptr;
  unsigned causes = 0;
  std::vector<Downstream> downstreams = {};  // of this rule and trigger
  std::vector<Downstream> mutated = {};      // targets that an earlier attempt has finished
  std::string request = {};  // a recorded AdmissionRequest that triggers the rule now, as JSON
  std::string origin = {};   // the one that triggered it last
  // UIDs of triggers that seem to be gone. Others may take their downstreams over.
  std::shared_ptr<const std::set<std::string>> lost_triggers = {};
  // Others may take their downstreams over.
  std::shared_ptr<const RemovedRuleSet> removed_rules = {};
  bool has_grace_period = false;
  // By UID, the downstreams that are in their grace period: whether it is over.
  std::map<std::string, bool> obsolete = {};
  bool is_origin_inherited = false;  // from a removed rule
  // By ObjectRef::Key: the UID of another trigger that generates the same downstream.
  std::map<std::string, std::string> heirs = {};
  // The next five matter only with --kyverno-compat.
  std::set<std::string> detached = {};      // see Origins
  std::map<std::string, Reason> held = {};  // by UID, the downstreams whose deletion is held
  bool is_behind = false;                   // see Origins
  std::int64_t since = 0;                   // seconds; both the rule and the journal existed then
  std::string last_state = {};              // of a deleted trigger, as JSON; may be empty
  bool has_failed = false;                  // see Failures
  bool knows_heirs = true;                  // false: other triggers have not been evaluated yet
  // The resourceVersion in which the watch shows the trigger, if it does.
  std::optional<std::int64_t> watched_version = {};
  // When work that has failed or was kept should have run, in seconds. Otherwise 0.
  std::int64_t overdue_since = 0;
  bool is_owed = false;  // see Origins
  // Whether the journal has `is_owed`, `is_behind` and `detached`. Nullopt: nothing stores them.
  std::optional<bool> are_marks_stored = {};
};

// A deletion or update that --kyverno-compat has prevented.
struct Hold {
  Downstream object;
  Decision decision;
  bool is_watched = true;  // an edit of the object runs the rule again
};

struct RuleOutcome {
  std::optional<base::Error> error;
  bool matched = false;
  bool has_written = false;
  bool has_listed = false;   // it got as far as listing targets
  bool has_trigger = false;  // it was read, and exists
  bool has_taken_over = false;
  bool unpairs = false;        // the downstreams must outlive the trigger
  bool is_pointless = false;   // a failed request is about an object that is gone
  bool owes_clones = false;    // a clone goes, or will go, with its source
  bool is_cut_short = false;   // `obsolete` may be incomplete
  bool is_conclusive = false;  // `held` is complete
  bool falls_behind = false;   // the downstreams stay, but were not brought up to date
  std::vector<Hold> held;
  std::map<std::string, bool> detached;  // by UID, the objects that now are, or no longer are
  // Downstreams whose deletion must wait, each with a literal that says why it is due.
  std::vector<std::pair<Downstream, std::string_view>> obsolete;
  Subject trigger;
  std::vector<Finding> findings;
  std::vector<Downstream> objects;   // that it generates or mutates
  std::vector<ObjectRef> contested;  // that it would generate, but another trigger or rule has
  std::vector<Subject> written;
  std::vector<ObjectRef> sources;  // without a name: a whole collection
};

// `object` is the trigger as it is stored now; null if the API server says that `uid` is gone.
RuleOutcome RunRule(Writer writer, const PolicyView& view, const RuleTask& task,
                    const ObjectRef& trigger, const std::string& uid, const doc::Value& object);

// Finds the trigger that the labels of a downstream name. Its name is empty if it is gone. Nullopt:
// the labels prove nothing.
base::Result<std::optional<ObjectRef>> LocateTrigger(ClusterClient& client,
                                                     const Downstream& downstream,
                                                     const std::string& uid);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RULE_RUN_H_
