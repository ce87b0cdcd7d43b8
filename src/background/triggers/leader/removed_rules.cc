// Cleans up after a generate rule is removed, as when its ClusterPolicy is deleted. Its objects
// (*remnants*) stay for a grace period, in which another rule (a *successor*) can take them over.
// Each remaining one then meets its *fate*: it is deleted, or kept for the user.

#include "background/triggers/leader/removed_rules.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "background/name_patterns.h"
#include "background/triggers/leader/grace_periods.h"
#include "background/triggers/model/inherited_request.h"
#include "background/triggers/model/irreplaceable.h"
#include "background/triggers/run/object_advice.h"

namespace portcullis::background {
namespace {

constexpr std::uint64_t kSlowRemovalRetryMilliseconds = 60'000;

// Adds a removed rule's object to `portcullis triggers list`, with the reason why it stays.
void ListLeftover(const std::string& id, const RuleRecord& record, const Remnant& object,
                  Backlog& out) {
  std::string detail = DetailOfLeftover(object.facts.is_copy);
  if (record.is_recorded)
    detail += "; it was made for a request, so if you delete it, it does not come back";
  ListUnclaimed(id, object, object.MayBePassword(record), std::move(detail), out);
}

}  // namespace

RemovedRules::RemovedRules(Environment& env, std::map<std::string, RuleRecord>& records,
                           const GeneratedObjects& generated, const HeldObjects& held,
                           TriggerStates& states, Callbacks callbacks)
    : env_(env),
      records_(records),
      generated_(generated),
      held_(held),
      states_(states),
      callbacks_(std::move(callbacks)),
      confirmed_(std::make_shared<RemovedRuleSet>()),
      jobs_(env),
      queue_(env.loop(), 4, [] { return true; }, std::bind_front(&RemovedRules::Reconcile, this)) {}

void RemovedRules::OnUnloaded(const std::string& id) {
  if (records_.at(id).has_ended) return;
  if (!removals_.try_emplace(id, std::make_shared<Removal>()).second) return;
  if (PolicyKey::OfRule(id).ns.empty() && env_.grace() != 0) reserved_[id] = nullptr;
  queue_.Hurry(id);
}

void RemovedRules::OnLoaded(const std::string& id) {
  if (records_.contains(id) && records_.at(id).has_ended) {
    // Keep `paired`, because it has hashes of which fields the objects had. A new leader needs them
    // to find the manifests that users applied while the rule was gone.
    RuleRecord fresh;
    fresh.paired = std::move(records_.at(id).paired);
    // The objects must stay listed if the rule goes again before it has got its new record.
    fresh.lists_objects = true;
    fresh.content_digest = records_.at(id).content_digest;
    records_.at(id) = std::move(fresh);
  }
  End(id, /*is_gone=*/false);
}

void RemovedRules::MarkApplied(SyncStateStore& store) const {
  for (const auto& item : records_) {
    const RuleRecord& record = item.second;
    if (!record.lists_objects && !(record.deletes && IsUnderWay(item.first))) continue;
    generated_.ForEach(item.first, [&](const Owner& owner, const Downstream& one) {
      const TriggerState& state = states_.Of(owner);
      if (!generated_.HasNewManifest(one)) return;
      RuleRecord deleting = record;
      deleting.deletes = true;
      const Remnant remnant = Remnant::Of(one, generated_.FactsOf(owner, one), state, record);
      const Action fate = FateOfRemnant(owner.rule, deleting, remnant, *env_.view).action;
      // Marking the object as applied would end the hold that leaves its deletion to the user.
      // Without a grace period, only that hold saves the object, so it is then not marked.
      const bool needs_hold = fate == Action::kHoldDeletion && record.deletes && env_.grace() == 0;
      if (fate != Action::kLeave && !needs_hold) store.MarkApplied(owner, one.uid);
    });
  }
}

void RemovedRules::End(const std::string& id, bool is_gone) {
  removals_.erase(id);
  reserved_.erase(id);
  const auto record = records_.find(id);
  if (record != records_.end() && is_gone && record->second.lists_objects) {
    record->second.has_ended = true;
    // Earlier releases ignore `has_ended`, and would delete the objects.
    record->second.deletes = false;
  } else if (record != records_.end() && is_gone) {
    records_.erase(record);
  } else if (record != records_.end() && std::exchange(record->second.is_removed, false)) {
    record->second.digest = record->second.match_digest = 0;  // the rule is back, and counts as new
    record->second.lists_objects = false;
  }
  if (!confirmed_->contains(id)) return;
  auto others = std::make_shared<RemovedRuleSet>(*confirmed_);
  others->erase(id);
  confirmed_ = std::move(others);
}

void RemovedRules::Restart() {
  for (const auto& [id, removal] : removals_) {
    if (removal->since) RestartPeriod(id, *removal);
  }
}

void RemovedRules::OnSuccessorGone(const std::string& gone) {
  for (const auto& [id, removal] : removals_) {
    if (removal->awaits_successor && HasScopeOf(gone, id)) RestartPeriod(id, *removal);
  }
}

void RemovedRules::RestartPeriod(const std::string& id, Removal& removal) {
  removal.since = uv_now(env_.loop());
  removal.end = EndOfGracePeriod(env_);
  if (std::exchange(removal.awaits_successor, false)) removal.problem.clear();
  if (reserved_.contains(id)) reserved_[id] = nullptr;
  queue_.Hurry(id);
}

RemovedRules::Waits RemovedRules::AwaitingOtherRules(const std::string& id) const {
  Waits out;
  if (confirmed_->size() == removals_.size()) return out;
  for (const auto& [uid, one] : RemnantsOf(id)) {
    if (one.is_left_for_successor)
      out[uid] = "it waits until the removal of another rule is confirmed";
  }
  return out;
}

void RemovedRules::RetryFailed() {
  for (const auto& [id, removal] : removals_) queue_.Hurry(id);
}

void RemovedRules::Reconcile(const std::string& id, const Done& done) {
  const auto found = removals_.find(id);
  if (found == removals_.end()) return done({});
  Removal& removal = *found->second;
  const auto known = records_.find(id);
  const bool leaves_nothing = known != records_.end() && !known->second.deletes &&
                              !known->second.has_deleted && !known->second.is_removed &&
                              generated_.TriggersOf(id).empty();
  // Wait until the generated objects are listed. The rule may have some after all, if `synchronize`
  // was turned on after the record was stored.
  if (leaves_nothing && generated_.is_listing()) return done({true});
  if (known == records_.end() || !env_.enabled.generate || leaves_nothing) {
    End(id, /*is_gone=*/true);
    return done({});
  }
  RuleRecord& record = known->second;
  if (record.api_version.empty()) {  // nothing can confirm that a file was removed on purpose
    record.is_removed = true;
    record.deletes = false;
  }
  // Confirm the removal before the grace period, because that needs the policy's watch history,
  // which the API server soon discards.
  if (!record.is_removed) return Confirm(id, record, done);
  if (record.deletes && !generated_.is_synced()) return done({true});
  if (!removal.since) BeginGracePeriod(id, record, removal);
  const std::uint64_t now = uv_now(env_.loop());
  const std::uint64_t left = GraceLeft(*removal.since, env_.grace(), now);
  removal.is_busy = left == 0 && !env_.paused && removal.attempts < Failures::kQuickAttempts;
  if (env_.paused) return done({});  // Restart queues the rule again when the pause ends
  const std::uint64_t last_tenth = env_.grace() / 10;
  const bool is_overdue = IsOverdue(*removal.since, env_.grace(), now);
  if (left <= last_tenth && reserved_.contains(id)) NarrowReservation(id, is_overdue);
  if (left != 0) {
    done({});
    return queue_.Add(id, left > last_tenth ? left - last_tenth : left);
  }
  Obstacles obstacles = callbacks_.obstacles(id, is_overdue);
  Waits& waits = obstacles.by_object;
  removal.awaits_successor = !obstacles.awaiting_successor.empty();
  if (!is_overdue) waits.merge(AwaitingOtherRules(id));
  if (record.deletes) waits.merge(generated_.ProblemsOf(record));
  const TriggerRule* twin = env_.grace() == 0 ? nullptr : TwinOf(*env_.view->catalog, id, record);
  const bool has_more_to_delete = record.deletes && twin == nullptr && waits != removal.left_out;
  if (!obstacles.for_all.empty() || (!waits.empty() && !has_more_to_delete)) {
    removal.problem = obstacles.for_all.empty() ? waits.begin()->second : obstacles.for_all;
    removal.is_busy = !is_overdue;
    return done({true});
  }
  // Even if the policy was only renamed, a RoleBinding whose trigger was deleted in the meantime
  // must still be deleted.
  const auto is_rbac = [](const auto& item) { return IsRbac(*item.second.ref.resource); };
  const bool may_revoke = twin != nullptr && twin->synchronizes && !twin->MatchesEvents() &&
                          twin->with_trigger == Deletes::kAlways &&
                          std::ranges::any_of(RemnantsOf(id), is_rbac);
  // A twin is a loaded rule with the same content. The objects are kept, because the twin could not
  // take over those that it cannot evaluate again, such as objects generated for DELETE requests.
  if (twin != nullptr && record.deletes && !may_revoke) {
    record.deletes = false;
    // Objects generated for a DELETE or a subresource are meant to outlive their triggers, so they
    // are not listed.
    record.lists_objects = !twin->MatchesEvents();
  }
  if (record.deletes) return Delete(id, record, waits, done);
  End(id, /*is_gone=*/true);
  callbacks_.changed();
  done({});
}

void RemovedRules::NarrowReservation(const std::string& id, bool is_overdue) {
  const auto now = std::make_shared<const std::set<std::string>>(
      callbacks_.obstacles(id, is_overdue).awaiting_successor);
  const auto before = std::exchange(reserved_.at(id), now);
  if (before == nullptr || !std::ranges::includes(*now, *before)) callbacks_.unreserved();
}

void RemovedRules::Confirm(const std::string& id, const RuleRecord& record, const Done& done) {
  jobs_.Run(
      [id, record, recent = policy_versions_[PolicyKey::OfRule(id).kind][0]](Environment& env) {
        return LastSettings(env.client, id, record, recent);
      },
      [this, id, done, weak = std::weak_ptr(removals_.at(id))](
          const base::Result<std::optional<RuleRecord>>& last) {
        if (weak.expired() || !records_.contains(id)) return done({});
        RuleRecord& removed = records_.at(id);
        if (!last.ok()) {
          const bool is_lasting = NoteFailure(id, last.error());
          if (!is_lasting || last.error().code == base::ErrorCode::kForbidden)
            return done({true, is_lasting ? kSlowRemovalRetryMilliseconds : 0});
          // The rule's last version is unknown, so its objects are kept. They are listed for the
          // user if the rule has ever synchronized, because its last version may have done so too.
          removed.lists_objects = std::exchange(removed.deletes, false) || removed.has_deleted ||
                                  !removed.paired.empty();
          if (removed.lists_objects)
            env_.Fail(Controller::kGenerate,
                      "the downstreams of the removed rule " + id + " are kept", last.error());
        } else if (!*last) {
          End(id, /*is_gone=*/false);
          return done({});
        } else {
          removed.deletes = (*last)->deletes;
          removed.clones_list = (*last)->clones_list;
          removed.lists_objects = (*last)->lists_objects;
          removed.content_digest = (*last)->content_digest;
          removed.is_recorded = (*last)->is_recorded;
        }
        removed.is_removed = true;
        *removals_.at(id) = Removal();
        callbacks_.changed();
        done({});
        queue_.Add(id);
      });
}

void RemovedRules::BeginGracePeriod(const std::string& id, const RuleRecord& record,
                                    Removal& removal) {
  removal.since = uv_now(env_.loop());
  removal.end = EndOfGracePeriod(env_);
  auto all = std::make_shared<RemovedRuleSet>(*confirmed_);
  all->insert_or_assign(id, record);
  confirmed_ = std::move(all);
  callbacks_.changed();
  std::size_t count = 0;
  for (const auto& [uid, one] : RemnantsOf(id))
    count += !one.is_left_for_successor && !one.facts.is_copy &&
                     !IsIrreplaceable(one, one.MayBePassword(record)) &&
                     FateOfRemnant(id, record, one, *env_.view).action == Action::kDelete
                 ? 1
                 : 0;
  if (count == 0 || env_.grace() == 0) return;
  env_.log.Write(telemetry::Level::kWarning,
                 "the downstreams of a removed rule will be deleted unless a rule takes them over",
                 {{"rule", id}, {"objects", count}, {"after", removal.end}});
}

bool RemovedRules::IsNewer(const TriggerRule& rule, const std::string& id) const {
  const auto record = records_.find(rule.id);
  return record == records_.end() || record->second.since > records_.at(id).since;
}

std::vector<std::pair<const TriggerRule*, ResourcePtr>> RemovedRules::SuccessorsOf(
    const std::string& id) const {
  std::vector<std::pair<const TriggerRule*, ResourcePtr>> out;
  for (const TriggerRule& rule : env_.view->catalog->rules()) {
    if (!rule.generates || !HasScopeOf(rule, id)) continue;
    const bool is_later =
        IsNewer(rule, id) || (MayHaveGainedObjects(rule) &&
                              records_.at(rule.id).version > records_.at(id).since.version);
    if (!is_later) continue;
    for (const ResourcePtr& resource : env_.client.resources()->Matching(rule.resources))
      out.emplace_back(&rule, resource);
  }
  return out;
}

bool RemovedRules::CannotTell(const TriggerRule& successor, const Owner& owner,
                              const Downstream& object) const {
  const TriggerState& state = states_.Of(owner);
  if (state.excepted_successors.contains(successor.id))
    return MatchName(successor.name_patterns, object.ref.name) != NameMatch::kNo;
  // Without the stored request, no rule can be evaluated for the object, and none could generate it
  // again.
  if (state.request.empty() && records_.at(owner.rule).is_recorded &&
      IsNewer(successor, owner.rule))
    return true;
  return LacksRequestFor(successor, states_, owner, object);
}

bool RemovedRules::WasOnlyKept(const TriggerRule& successor, const Owner& owner,
                               const Downstream& object) const {
  const std::vector<Downstream>& taken = states_.Of({successor.id, owner.trigger_uid}).objects;
  if (taken.empty() || !records_.contains(successor.id)) return false;
  if (object.left_because && states_.Of(owner).successor == successor.id) return true;
  // `left_because` and `successor` are lost when the leader changes, so the answer must be
  // inferred. If both rules generate one object per trigger under the same name template, a trigger
  // has only one current object. If the successor owns an object that is no newer than the
  // successor itself, it has taken that current object over. So `object` is a leftover that the
  // removed rule had stopped generating.
  return successor.has_one_target &&
         successor.target_digest == records_.at(owner.rule).target_digest &&
         std::ranges::any_of(taken, [&](const Downstream& one) {
           return one.created <= records_.at(successor.id).since.seconds;
         });
}

std::map<std::string, Remnant> RemovedRules::RemnantsOf(const std::string& id) const {
  std::map<std::string, Remnant> out;
  const RuleRecord& record = records_.at(id);
  std::vector<std::pair<const TriggerRule*, ResourcePtr>> successors;
  if (record.deletes) successors = SuccessorsOf(id);
  generated_.ForEach(id, [&](const Owner& owner, const Downstream& one) {
    const auto may_want_it = [&](const auto& successor) {
      const TriggerRule& rule = *successor.first;
      return CanGenerateKindOf(rule, one) &&
             generated_.MayHaveTriggerOf(one.ref, *successor.second) &&
             (CannotTell(rule, owner, one) || WasOnlyKept(rule, owner, one));
    };
    Remnant& remnant = out[one.uid] =
        Remnant::Of(one, generated_.FactsOf(owner, one), states_.Of(owner), record);
    remnant.is_left_for_successor = std::ranges::any_of(successors, may_want_it);
  });
  return out;
}

std::vector<std::pair<Remnant, Decision>> RemovedRules::LeftoversOf(const std::string& id,
                                                                    RuleRecord record) const {
  record.deletes = true;
  std::vector<std::pair<Remnant, Decision>> out;
  for (const auto& [uid, one] : RemnantsOf(id)) {
    const Decision fate = FateOfRemnant(id, record, one, *env_.view);
    if (fate.action != Action::kLeave) out.emplace_back(one, fate);
  }
  return out;
}

void RemovedRules::ForgetEnded() {
  if (env_.enabled.generate && !generated_.is_complete()) return;
  std::set<std::pair<Moment, std::string>> unused;
  for (const auto& [id, record] : records_) {
    if (record.has_ended && LeftoversOf(id, record).empty()) unused.emplace(record.since, id);
  }
  // Some ended rules without objects are remembered, because a backup may bring their objects back.
  constexpr std::size_t kMaxUnused = 100;
  for (; unused.size() > kMaxUnused; unused.erase(unused.begin()))
    records_.erase(unused.begin()->second);
}

void RemovedRules::Delete(const std::string& id, const RuleRecord& record, const Waits& waits,
                          const Done& done) {
  const std::weak_ptr weak = removals_.at(id);
  Writer writer = jobs_.LeaderWriter(Controller::kGenerate);
  writer.own = &env_.own_writes;
  // The rule may come back while its downstreams are being deleted.
  writer.may_write = [leads = writer.may_write, weak] { return leads() && !weak.expired(); };
  std::map<std::string, Remnant> known = RemnantsOf(id);
  for (auto& [uid, one] : known) one.is_left_for_successor |= waits.contains(uid);
  std::vector<ResourcePtr> resources = generated_.resources();
  std::erase_if(resources, [&](const ResourcePtr& one) { return waits.contains(one->name()); });
  jobs_.Run(
      [id, record, writer, known, resources, view = env_.view](Environment& env) {
        return DeleteWithRule(writer, *view, id, record, resources, known, env.grace() != 0);
      },
      [this, id, done, weak, waits](const base::Result<bool>& deleted) {
        if (weak.expired()) return done({});
        if (deleted.value_or(false) && !waits.empty()) {
          Removal& removal = *removals_.at(id);
          removal.left_out = waits;
          removal.errors = removal.attempts = 0;
          return done({true});
        }
        if (!deleted.ok()) {
          const bool is_lasting = NoteFailure(id, deleted.error());
          if (!is_lasting || deleted.error().code != base::ErrorCode::kNotFound)
            return done({true, is_lasting ? kSlowRemovalRetryMilliseconds : 0});
          env_.Fail(Controller::kGenerate,
                    "the downstreams of the removed rule " + id + " are kept", deleted.error());
        }
        if (records_.contains(id)) records_.at(id).lists_objects = deleted.ok();
        End(id, /*is_gone=*/deleted.value_or(true));
        callbacks_.changed();
        done({});
      });
}

bool RemovedRules::NoteFailure(const std::string& id, const base::Error& error) {
  Removal& removal = *removals_.at(id);
  if (std::exchange(removal.problem, error.message) != error.message)
    env_.Fail(Controller::kGenerate, "the removed rule " + id, error);
  removal.left_out.clear();
  ++removal.errors;
  if (IsTransient(error)) return false;
  removal.is_busy = ++removal.attempts < Failures::kQuickAttempts;
  return !removal.is_busy;
}

void RemovedRules::NoteVersions() {
  std::set<std::string> kinds;
  for (const auto& item : records_) {
    const std::string kind = PolicyKey::OfRule(item.first).kind;
    if (!item.second.deletes || item.second.api_version.empty() || !kinds.insert(kind).second)
      continue;
    jobs_.Run(
        [item](Environment& env) {
          return CurrentVersion(env.client, item.first, item.second).value_or(0);
        },
        [this, kind](std::int64_t version) {
          auto& versions = policy_versions_[kind];
          if (version != 0) versions = {versions[1] != 0 ? versions[1] : version, version};
        });
  }
}

std::size_t RemovedRules::busy() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(removals_, [](const auto& item) { return item.second->is_busy; }));
}

// Lists the failure for the rule as a whole, because without a permission its objects may not be
// known.
void RemovedRules::ListFailure(const std::string& id, const Removal& removal, Backlog& out) const {
  const RuleRecord& record = records_.at(id);
  const Waits unlisted = removal.since && record.deletes ? generated_.ProblemsOf(record) : Waits();
  if (unlisted.empty() && removal.errors < Failures::kQuickAttempts) return;
  ListFailureOfRule(id,
                    "the rule was removed, and its objects remain: " +
                        (unlisted.empty() ? removal.problem : unlisted.begin()->second),
                    out);
}

void RemovedRules::List(Backlog& out) const {
  for (const auto& [id, record] : records_) {
    if (!record.lists_objects) continue;
    for (const auto& [remnant, fate] : LeftoversOf(id, record)) {
      const Hold kept{remnant, fate};
      if (held_.Has(id, kept.object.ref)) continue;
      if (kept.decision.action == Action::kHoldDeletion) {
        out.Add(BacklogState::kHeld, id, kept.object.ref, DetailOf(kept), RemedyFor(kept));
      } else if (kept.object.is_applied) {
        ListApplied(id, kept.object.ref, out);
      } else {
        ListLeftover(id, record, remnant, out);
      }
    }
  }
  for (const auto& item : removals_) {
    const Removal& removal = *item.second;
    const auto record = records_.find(item.first);
    if (record != records_.end()) ListFailure(item.first, removal, out);
    if (!removal.since || record == records_.end()) continue;
    const std::string detail =
        std::string(Explain(Reason::kRuleRemoved)) + "; " +
        (removal.problem.empty() ? "it is deleted after " + removal.end : removal.problem);
    for (const auto& [uid, one] : RemnantsOf(item.first)) {
      const Hold fate{one, FateOfRemnant(item.first, record->second, one, *env_.view)};
      const bool is_due = fate.decision.action == Action::kDelete;
      if (is_due && one.is_applied) {
        ListApplied(item.first, one.ref, out);
      } else if (is_due && one.is_left_for_successor) {
        // A takeover may still be under way, so this entry offers no command to delete it.
        out.Add(BacklogState::kUnclaimed, item.first, one.ref,
                "its rule was removed; it stays, because a newer rule may generate it");
      } else if (is_due &&
                 (one.facts.is_copy || IsIrreplaceable(one, one.MayBePassword(record->second)))) {
        ListLeftover(item.first, record->second, one, out);
      } else if (is_due) {
        out.Add(BacklogState::kDeleting, item.first, one.ref, detail);
      }
      if (fate.decision.action == Action::kHoldDeletion && !held_.Has(item.first, one.ref))
        out.Add(BacklogState::kHeld, item.first, one.ref, DetailOf(fate), RemedyFor(fate));
    }
  }
}

}  // namespace portcullis::background
