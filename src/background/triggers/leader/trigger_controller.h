#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_CONTROLLER_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_CONTROLLER_H_

// Decides which generate and mutate-existing rule must look at which trigger, on the leader
// (docs/controller-internals.md). Thread of the loop only.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "background/triggers/leader/backlog_publisher.h"
#include "background/triggers/leader/paused_pairing.h"
#include "background/triggers/leader/removed_rules.h"
#include "background/triggers/leader/request_inbox.h"
#include "background/triggers/leader/trigger_queue.h"
#include "background/triggers/leader/unattended_objects.h"
#include "background/triggers/leader/update_requests.h"
#include "background/triggers/model/checkpoint.h"
#include "background/triggers/model/kyverno_prediction.h"

namespace portcullis::background {

class TriggerController {
 public:
  // Both are borrowed.
  TriggerController(Environment& env, ReportQueue& reports);
  ~TriggerController() { env_.journal_usage = 0; }
  TriggerController(const TriggerController&) = delete;
  TriggerController& operator=(const TriggerController&) = delete;

  // Must be called whenever the catalog of the environment's view has changed.
  void Update();
  void Resync();
  // Environment::paused has changed.
  void OnPauseToggled();
  void RetryFailed();
  // Starts no more work. True once the checkpoint says what has been done.
  bool Drain();
  // Whether the leader has just started, and does not watch all triggers yet. While Kyverno is
  // predicted, deleting a trigger now would leave its objects held. It ends within half a minute.
  bool WouldMissDeletions() const;
  std::size_t queued() const;

 private:
  // How far a rule has come with an object that another rule has given up.
  enum class OfferStage : std::uint8_t {
    kOffered,    // it runs for the trigger that the object's labels name
    kSearching,  // it runs for its other triggers
    kDeclined,
  };
  // By the RuleId of their rule, the objects that it has given up, each with its trigger's UID.
  using GivenUp = std::map<std::string, std::vector<std::pair<std::string, const Downstream*>>>;

  struct RuleState : ActiveRule {
    std::int64_t digest = 0;  // of the version that `written` belongs to; 0: not known yet
    // The TriggerRule::content_digest of that version.
    std::int64_t content_digest = 0;
    std::uint64_t exceptions_digest = 0;
    bool is_new = false;  // existing triggers have not seen this version
    // The triggers have seen an earlier version, so this one is an edit.
    bool is_redefined = false;
    Cause cause_of_edit = kRuleChanged;        // with which the triggers that have seen another run
    bool has_queued_lost_triggers = false;     // FindLostTriggers has queued its work
    std::set<std::string> swept;               // paths whose existing objects this version has seen
    std::set<std::string> followed;            // paths whose changes reach the rule
    std::map<std::string, OfferStage> offers;  // by the UID of the object

    // Whether the loaded version of the rule has been queued for all its triggers.
    bool IsSwept() const { return digest == rule->digest && swept.size() == resources.size(); }
  };

  static bool IsInScope(const TriggerRule& rule, const ObjectRef& object) {
    return rule.policy->info->ns.empty() || rule.policy->info->ns == object.ns;
  }

  KyvernoPrediction prediction() const { return KyvernoPrediction(*env_.view); }

  void Load();
  void ReconcileRule(const std::string& id, const controllers::WorkQueue::Done& done);
  // Decides whether a new version of a rule replaces its random values. `loaded` is the
  // TriggerRule::content_digest of the version that this leader had before.
  void NoteEditOfValues(RuleState& state, std::int64_t loaded, RuleRecord& record) const;
  void OnKeptLoaded(const std::vector<KeptTrigger>& all);
  // Lets the rule look at the triggers that have downstreams of removed rules.
  void OfferInheritance(const std::shared_ptr<RuleState>& state);
  void OfferTrigger(const std::shared_ptr<RuleState>& state, const std::string& uid);
  // Call it when `state` turns out to replace the rule `id`. It then runs for each trigger for
  // which that rule has stored a request, and so finds those that share an object.
  void OfferRequests(const std::shared_ptr<RuleState>& state, const std::string& id);
  void OfferToTenants();
  // Lets each synchronized rule find out whether it wants the objects that others have given up.
  void OfferObjects();
  // Returns whether the rule has declined them all.
  bool AdvanceOffers(const std::shared_ptr<RuleState>& state, const GivenUp& given_up);
  // Why an object that its loaded rule no longer generates cannot be deleted yet, or empty.
  std::string ObstacleToDeletion(const Owner& owner, const Downstream& object,
                                 bool is_overdue) const;
  // Whether `state` may still take over an object that the rule `id` has given up.
  static bool IsUndecided(const RuleState& state, const std::string& id, const Downstream& object,
                          bool is_overdue);
  RemovedRules::Obstacles ObstaclesToDeletion(const std::string& id, bool is_overdue) const;
  // The UIDs of the triggers for which rules that have ended have left clones of its kinds.
  std::set<std::string> TriggersWithOldClones(const TriggerRule& rule);
  void SweepNew();
  void SweepAfterExceptions();
  void NoteRecording(RuleState& state);
  void ReplaceLostMarks(RuleState& state);
  void MarkAppliedInAbsence(const std::string& id);
  void NoteTarget(const TriggerRule& rule);
  void WarnOfUndoneEdits(const RuleState& state);
  void Sweep(const std::shared_ptr<RuleState>& state, const std::string& path, bool is_resync);
  void FindLostTriggers(const std::shared_ptr<RuleState>& state);
  void OnTrigger(const TriggerWatches::Change& change);
  void OnGenerated(const Owner& owner, Cause cause, const Downstream* former);
  void OnMoved(const Owner& from, const Owner& to, const std::string& uid);
  void OnRequest(const AcceptedRequest& request, std::function<void()> done);
  void OnRequestedWork(const RequestedWork& work, std::function<void()> done);
  void NoteProgress();
  // Lets a rule delete again once the journal holds each deletion that was due at the switch.
  void NoteEndOfPrediction();
  // `paths` are those whose mark in the checkpoint has just been set.
  void NoteRecentTriggers(const std::set<std::string>& paths);
  Checkpoint StorableCheckpoint() const;
  void Save();
  void Publish();
  void Tidy();

  Environment& env_;
  ReportQueue& reports_;
  JournalWriter journal_;
  JournalGuard guard_{env_};
  Checkpoint checkpoint_;
  Checkpoint saved_;
  bool is_saving_ = false;
  bool has_searched_ = false;
  // Update has run, so a rule that disappears from now on was removed under this leader.
  bool has_had_rules_ = false;
  unsigned last_incarnation_ = 0;                            // the last ActiveRule::incarnation
  std::map<std::string, std::shared_ptr<RuleState>> rules_;  // by RuleId
  // The KeptTrigger::Key of each request that the last leader has left as unfinished work. The
  // inbox may have them too, and they must not run twice.
  std::set<std::string> inherited_requests_;
  const std::uint64_t began_;
  const std::int64_t began_seconds_ = NowSeconds();
  TriggerStates states_;
  TriggerWatches triggers_;
  GeneratedObjects generated_;
  PausedPairing pairing_{env_, triggers_, generated_};
  HeldObjects held_{env_, states_, checkpoint_.rules};
  RemovedRules removed_;
  GracePeriods grace_periods_;
  std::shared_ptr<const OfferedObjects> offered_ = std::make_shared<OfferedObjects>();
  // These exist once the journal is loaded.
  std::optional<SyncStateStore> store_;
  std::optional<KeptTriggers> kept_;
  std::optional<BacklogPublisher> publisher_;
  std::optional<TriggerQueue> queue_;
  std::optional<UnattendedObjects> unattended_;
  std::optional<RequestInbox> inbox_;  // after `kept_`, which has the older requests
  std::optional<UpdateRequests> update_requests_;
  net::Timer load_, save_, publish_, tidy_;
  net::Timer offer_{env_.loop(), [this] { OfferObjects(); }};
  Jobs jobs_;
  controllers::WorkQueue lifecycle_;  // rules that have come or changed
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_CONTROLLER_H_
