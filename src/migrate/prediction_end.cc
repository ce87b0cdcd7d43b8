#include "migrate/prediction_end.h"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "background/plan.h"
#include "background/triggers/journal/backlog.h"
#include "background/triggers/journal/stored_state.h"
#include "background/triggers/journal/sync_state_store.h"
#include "background/triggers/run/object_advice.h"

namespace portcullis::migrate {
namespace {

// Returns a rule's name as `scan --plan` prints it, such as "ClusterPolicy defaults, rule quota".
// `id` is a RuleId.
std::string RuleTitle(const std::string& id) {
  std::string rule;
  const std::string policy = background::PolicyKey::OfRule(id, &rule).Describe();
  return rule.empty() ? policy : policy + ", rule " + rule;
}

// Adds an effect for a held object: one whose update or deletion the controllers hold back until a
// user acts. It adds nothing if `subject` is already listed.
void AddHeld(const std::string& subject, const std::string& reason,
             const background::Remedy& remedy, std::vector<Effect>& out) {
  if (std::ranges::count(out, subject, &Effect::subject) != 0) return;
  std::string advice = "It stays held.";
  if (!remedy.keep_command.empty()) {
    advice += " To keep it as your own, run `" + remedy.keep_command +
              "`. To delete it, run: " + remedy.command;
  } else if (!remedy.command.empty()) {
    advice += " To end that, run: " + remedy.command;
  }
  out.push_back({"held", subject, reason, advice});
}

void AddBacklog(const background::Backlog& backlog, std::vector<Effect>& out) {
  using background::BacklogState;
  for (const background::Backlog::Item& item : backlog.items()) {
    const std::string subject = item.object + " (" + RuleTitle(item.rule) + ")";
    if (item.state == BacklogState::kHeld) AddHeld(subject, item.detail, item.remedy, out);
    if (item.state == BacklogState::kDeleting)
      out.push_back(
          {"held", subject, item.detail,
           "Its deletion will be held. To have it deleted, let its grace period end first."});
  }
  for (const BacklogState state : {BacklogState::kHeld, BacklogState::kDeleting}) {
    const auto index = static_cast<std::size_t>(state);
    if (backlog.totals()[index] <= background::Backlog::kMaxListed) continue;
    out.push_back({"unknown", std::to_string(backlog.totals()[index]) + " objects",
                   "they have the state " + std::string(background::kBacklogStates[index]) +
                       ", and not all of them may be listed here",
                   "Read the log of the controllers."});
  }
}

// Adds the writes that the controllers would make only after they have stopped predicting Kyverno.
// It plans twice, with and without the prediction.
base::Result<void> AddChanges(background::ClusterClient& client, background::PolicyView view,
                              const controllers::Selection& enabled,
                              const background::StoredState& stored, std::vector<Effect>& out) {
  // The cause and object of each change that is also made with the prediction.
  std::set<std::pair<std::string, std::string>> anyway;
  std::optional<base::Error> outage;
  background::PlanSink sink;
  sink.recall = [&](const background::Owner& owner, background::RuleTask& task) {
    for (const auto part :
         {background::JournalPart::kBehind, background::JournalPart::kProtectedObjects}) {
      if (const auto marks = stored.origins.find(JournalKeyOf(owner, part));
          marks != stored.origins.end())
        DecodeJournalPart(marks->second, part, task.state);
    }
    task.migration.holds_due_deletions = view.stops_predicting;
    task.applied = std::make_shared<std::set<std::string>>(task.state.marks.applied);
    task.migration.needs_comparison =
        task.migration.needs_comparison || task.state.marks.needs_comparison;
    if (stored.checkpoint.rules.contains(owner.rule))
      task.RecallTargets(stored.checkpoint.rules.at(owner.rule));
  };
  // The second plan reports the problems.
  sink.problem = [](const std::string&, const base::Error&) {};
  sink.change = [&](const std::string& cause, const background::Change& change) {
    anyway.emplace(cause, change.object.Key());
  };
  PlanChanges(client, view, enabled, sink);

  view.stops_predicting = true;
  sink.problem = [&](const std::string& cause, const base::Error& error) {
    if (background::IsTransient(error) || error.code == base::ErrorCode::kForbidden) outage = error;
    out.push_back({"unknown", cause, error.message,
                   "The rule fails, so its changes cannot be listed. Repair it first."});
  };
  sink.hold = [&](const std::string& cause, const background::Hold& hold) {
    AddHeld(hold.object.ref.Describe() + " (" + cause + ")", DetailOf(hold), RemedyFor(hold), out);
  };
  sink.change = [&](const std::string& cause, const background::Change& change) {
    constexpr std::string_view kVerbs[] = {"created", "updated", "deleted"};
    if (anyway.contains({cause, change.object.Key()})) return;
    out.push_back({"change", change.object.Describe() + " (" + cause + ")",
                   "it will be " + std::string(kVerbs[static_cast<std::size_t>(change.verb)]) +
                       (change.reason.empty() ? "" : ", because " + std::string(change.reason)),
                   "If it must stay as it is, save a copy and change its rule first. A rule with "
                   "synchronize deletes the objects that it no longer generates."});
  };
  PlanChanges(client, view, enabled, sink);
  if (outage) return *outage;
  return {};
}

void AddRuleEffects(const background::TriggerRule& rule, std::vector<Effect>& out) {
  const auto add = [&](const char* message, const char* advice) {
    out.push_back({"rule", RuleTitle(rule.id), message, advice});
  };
  if (!rule.generates) {
    if (rule.is_unlisted) {
      add("it will change its targets, which Kyverno never found because of an empty selector",
          "If you do not want that, delete the policy.");
    } else if (rule.on_existing && (rule.names_operations || !rule.runs_in_background)) {
      add("it will also change its targets when the policy is edited, and once an hour",
          "If only requests should run it, turn mutateExistingOnPolicyUpdate off.");
    }
    return;
  }
  if (!rule.synchronizes) {
    if (rule.is_cel() && !rule.is_volatile)
      add(rule.applies ? "it will no longer update existing objects when the policy is edited"
                       : "it will no longer update objects that exist already",
          "Usually nothing is needed. With synchronize they would follow the policy, but their "
          "edits would be undone, and they would be deleted with their trigger or the policy.");
    return;
  }
  if (rule.is_volatile) {
    add("an edit of one of its objects, or of the rule, will draw new random values or times",
        "To keep values that you set by hand, turn synchronize off.");
  } else if (rule.names_operations) {
    add("later edits of its objects will be undone", "To keep such edits, turn synchronize off.");
  }
  if (rule.clones_list && !rule.orphans)
    add("its clones will stay when you delete the rule", "Delete them yourself then.");
}

base::Result<background::StoredState> ReadJournalOf(background::ClusterClient& client,
                                                    const Portcullis& portcullis) {
  background::RuntimeOptions place;
  place.ns = portcullis.ns;
  place.name = "portcullis";
  return ReadState(client, place);
}

}  // namespace

base::Result<std::vector<Effect>> EffectsOfEndingPrediction(background::ClusterClient& client,
                                                            const Portcullis& portcullis,
                                                            background::PolicyView view) {
  PC_ASSIGN(
      controllers::Selection enabled,
      controllers::Selection::Parse(CommaItems(portcullis.webhook->program().Flag("controllers"))));
  enabled.cleanup = enabled.ttl = false;
  view.own_namespace = portcullis.ns;
  std::vector<Effect> out;
  PC_ASSIGN(const background::Backlog backlog,
            background::Backlog::Read(client, portcullis.ns, "portcullis"));
  AddBacklog(backlog, out);
  PC_ASSIGN(background::StoredState stored, ReadJournalOf(client, portcullis));
  NoteUpgrade(view, stored.checkpoint);
  PC_TRY(AddChanges(client, view, enabled, stored, out));
  for (const auto& [id, record] : stored.checkpoint.rules) {
    if (record.api_version.empty() && !record.is_removed)
      out.push_back({"unknown", RuleTitle(id),
                     "its policy is loaded from a file, which this command cannot read",
                     "Compare the rule with docs/holds.md."});
  }
  for (const background::TriggerRule& rule : view.catalog->rules()) {
    if (rule.IsEnabled(enabled)) AddRuleEffects(rule, out);
  }
  if (enabled.generate &&
      std::ranges::any_of(view.catalog->rules(), &background::TriggerRule::synchronizes))
    out.push_back(
        {"rule", "Every rule with synchronize",
         "it will delete what it no longer generates, also for a cause that Kyverno would have "
         "missed, such as a trigger that is scaled, or deleted during an outage",
         "If its objects must never be deleted, turn synchronize off."});
  return out;
}

base::Result<std::vector<std::string>> RulesThatStillHold(background::ClusterClient& client,
                                                          const Portcullis& portcullis) {
  PC_ASSIGN(const background::StoredState stored, ReadJournalOf(client, portcullis));
  std::vector<std::string> out;
  for (const auto& [id, record] : stored.checkpoint.rules) {
    if (record.was_predicted && !record.is_removed)
      out.push_back("the controllers hold deletions until they have checked all triggers of " +
                    RuleTitle(id));
  }
  return out;
}

}  // namespace portcullis::migrate
