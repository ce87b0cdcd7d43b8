#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_CONTROLLER_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_CONTROLLER_H_

// Decides when each generate or mutate-existing rule must run for which *trigger*, which is an
// object that the rule matches. For example, when the watch shows a new Namespace, this class adds
// work for it to TriggerQueue. It also queues *sweeps*, which are passes over all triggers of a
// rule, and offers the objects that one rule no longer generates to other rules.
//
// It saves its progress for the next leader in the *checkpoint*, an entry of the *journal* (the
// Secrets in which the controllers store their state). The *prediction* is the part of
// --kyverno-compat that *holds*, or leaves to the user, each update or deletion that Kyverno would
// not make. See docs/internals/controller-internals.md.
//
// Only the leader has an instance. Use it only on the thread of the event loop.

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
  // `env` and `reports` must outlive this object.
  TriggerController(Environment& env, ReportQueue& reports);
  ~TriggerController() { env_.journal_usage = 0; }
  TriggerController(const TriggerController&) = delete;
  TriggerController& operator=(const TriggerController&) = delete;

  // Starts and stops following rules. Call it whenever the loaded policies have changed.
  void Update();
  void Resync();
  // Call it when Environment::paused has changed.
  void OnPauseToggled();
  void RetryFailed();
  // Stops starting work, for a shutdown. Call it repeatedly until it returns true, which means that
  // the running jobs and the writes to the journal have ended.
  bool Drain();
  // Returns true if this leader could miss a trigger's deletion, because its watches are still
  // starting. The prediction of Kyverno (docs/holds.md) would then leave the trigger's objects to
  // the user. Returns false without the prediction, and after the leader's first 30 seconds.
  bool WouldMissDeletions() const;
  std::size_t queued() const;

 private:
  // How far a rule is in deciding whether to take over an object. Another rule has *given up* that
  // object, which means that it was removed or no longer generates the object. Asking a rule
  // whether it wants such an object is called an *offer*.
  enum class OfferStage : std::uint8_t {
    // The rule runs for the trigger that the object's labels name.
    kOffered,
    // The rule runs for its other triggers.
    kSearching,
    kDeclined,
  };
  // Maps a rule's ID to the objects that the rule has given up, each with its trigger's UID.
  using GivenUp = std::map<std::string, std::vector<std::pair<std::string, const Downstream*>>>;

  using RuleChange = Situation::RuleChange;

  struct RuleState : ActiveRule {
    // The TriggerRule::content_digest of the last version that ReconcileRule has handled.
    std::int64_t content_digest = 0;
    std::uint64_t exceptions_digest = 0;
    // Whether this version was new or an edit when it was loaded. It is kNone if an earlier leader
    // has done its first sweep.
    RuleChange change = RuleChange::kNone;
    // The cause with which the sweep after an edit queues the triggers.
    Cause cause_of_edit = kRuleChanged;
    // True once FindLostTriggers has queued the triggers that have objects but seem to be gone.
    bool has_queued_lost_triggers = false;
    // The API paths of the trigger resources whose watch events are passed to the rule.
    std::set<std::string> followed;
    // The key is the ID of the offering rule and the UID of the object. A rule that takes an object
    // over can give it up again at once, and that is a new offer.
    std::map<std::pair<std::string, std::string>, OfferStage> offers;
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
  // Queues the rule for each trigger that has objects of a removed rule, so it can take them over.
  void OfferInheritance(const std::shared_ptr<RuleState>& state);
  void OfferTrigger(const std::shared_ptr<RuleState>& state, const std::string& uid);
  // Call it when the rule `state` turns out to replace the rule `id`. It queues `state` for every
  // trigger whose admission request `id` has stored. Labels alone would miss some of them, because
  // an object that several triggers share names only one.
  void OfferRequests(const std::shared_ptr<RuleState>& state, const std::string& id);
  // Does that queueing, for the kinds of trigger that `state` has swept. Each later sweep repeats
  // it.
  void OfferTriggersWithRequests(const std::shared_ptr<RuleState>& state, const std::string& id);
  // When a policy is split in two, the new one takes objects over from the edited one, and
  // OfferRequests must follow. The last leader may have stopped between those steps. This makes up
  // for the call, if both policies were written shortly before this leader began.
  void ResumeSplit(const std::shared_ptr<RuleState>& state);
  // Lets the generate rules of namespaced policies try again to take objects over, once those are
  // no longer reserved for cluster-wide rules.
  void OfferToTenants();
  // Lets each synchronized rule find out whether it wants the objects that others have given up.
  void OfferObjects();
  // Brings ActiveRule::offered_keys up to date.
  static void NoteOfferedKeys(RuleState& state, const GivenUp& given_up);
  // Returns the ObjectRef::Key of each object that the rule's unfinished work has failed to take
  // over.
  std::set<std::string> FailedTakeoversOf(const RuleState& state) const;
  // Updates the rule's OfferStage for each object. Returns whether the rule has declined them all.
  bool AdvanceOffers(const std::shared_ptr<RuleState>& state, const GivenUp& given_up);
  // Returns why the deletion of `object` must wait, or "" if it need not. The object's rule is
  // still loaded but no longer generates it.
  std::string ObstacleToDeletion(const Owner& owner, const Downstream& object,
                                 bool is_overdue) const;
  // Returns true if the rule `state` may still take over an object that the rule `id` no longer
  // generates.
  static bool IsUndecided(const RuleState& state, const std::string& id, const Downstream& object,
                          bool is_overdue);
  // Returns the rules that could take the object over from the rule `id`.
  std::vector<const ActiveRule*> SuccessorsOf(const std::string& id,
                                              const Downstream& object) const;
  // The trigger of `object` is gone. Names a rule that has yet to decide whether it takes the
  // object over from the rule `id`, or returns "" if there is none.
  std::string UndecidedSuccessor(const std::string& id, const Downstream& object);
  RemovedRules::Obstacles ObstaclesToDeletion(const std::string& id, bool is_overdue) const;
  // Returns the UIDs of the triggers for which removed rules have left clones behind, of a kind
  // that `rule` can generate.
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
  // Setting --predict-kyverno=false must not itself delete objects. So each rule first goes through
  // a phase in which it holds back the deletions that were already due. This function ends the
  // phase for each rule that has processed its triggers and saved all its holds in the journal.
  void NoteEndOfPrediction();
  // Lists recently handled triggers in the checkpoint, so that the next leader does not repeat
  // them. `paths` are the watched resources for which the checkpoint has a position.
  void NoteRecentTriggers(std::set<std::string> paths);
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
  // True once Update has run. A rule that disappears after that was removed under this leader.
  bool has_had_rules_ = false;
  // The last number that was assigned to an ActiveRule::incarnation.
  unsigned last_incarnation_ = 0;
  // The key is the rule's ID.
  std::map<std::string, std::shared_ptr<RuleState>> rules_;
  // The rule ID and the `uid` of each request that the last leader has left as unfinished work.
  // The webhook's record of such a request may still be in the journal, and must not run too.
  std::set<std::pair<std::string, std::string>> inherited_requests_;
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
  // The inbox is created only after `kept_` has loaded its requests, because those are older.
  std::optional<RequestInbox> inbox_;
  std::optional<UpdateRequests> update_requests_;
  net::Timer load_, save_, publish_, tidy_;
  net::Timer offer_{env_.loop(), [this] { OfferObjects(); }};
  net::Timer sweep_{env_.loop(), [this] { SweepNew(); }};
  Jobs jobs_;
  // Queues the IDs of new and edited rules for ReconcileRule.
  controllers::WorkQueue lifecycle_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_CONTROLLER_H_
