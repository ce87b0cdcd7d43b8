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
#include "background/triggers/run/other_wanters.h"

namespace portcullis::migrate {
namespace {

using background::DescribeRule;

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
    const std::string subject = item.object + " (" + DescribeRule(item.rule) + ")";
    if (item.state == BacklogState::kHeld) AddHeld(subject, item.detail, item.remedy, out);
  }
  const std::size_t held = backlog.totals()[static_cast<std::size_t>(BacklogState::kHeld)];
  if (held > background::Backlog::kMaxListed)
    out.push_back({"unknown", std::to_string(held) + " objects",
                   "they have the state held, and not all of them may be listed here",
                   "Read the log of the controllers."});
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
  // The second plan reports the problems.
  sink.problem = [](const std::string&, const base::Error&) {};
  sink.change = [&](const std::string& cause, const background::Change& change) {
    anyway.emplace(cause, change.object.Key());
  };
  PlanChanges(client, view, enabled, stored, sink);

  view.stops_predicting = true;
  sink.problem = [&](const std::string& cause, const base::Error& error) {
    if (background::IsTransient(error) || error.code == base::ErrorCode::kForbidden) outage = error;
    out.push_back({"unknown", cause, error.message,
                   "The rule fails, so its changes cannot be listed. Repair it first."});
  };
  sink.left = [&](const std::string& cause, const background::LeftObject& left) {
    if (left.is_held)
      AddHeld(left.ref.Describe() + " (" + cause + ")", left.detail, left.remedy, out);
  };
  sink.change = [&](const std::string& cause, const background::Change& change) {
    constexpr std::string_view kVerbs[] = {"created", "updated", "deleted"};
    if (anyway.contains({cause, change.object.Key()})) return;
    out.push_back({"change", change.object.Describe() + " (" + cause + ")",
                   "it will be " + std::string(kVerbs[static_cast<std::size_t>(change.verb)]) +
                       (change.reason.empty() ? "" : ", because " + std::string(change.reason)),
                   "If it must stay as it is, save a copy and change its rule first."});
  };
  PlanChanges(client, view, enabled, stored, sink);
  if (outage) return *outage;
  return {};
}

void AddRuleEffects(const background::TriggerRule& rule, std::vector<Effect>& out) {
  const auto add = [&](const char* message, const char* advice) {
    out.push_back({"rule", DescribeRule(rule.id), message, advice});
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

base::Result<controllers::Selection> ControllersOf(const Portcullis& portcullis) {
  return controllers::Selection::Parse(
      CommaItems(portcullis.webhook->program().Flag("controllers")));
}

}  // namespace

bool AnyRuleNeedsPrediction(const background::Catalog& catalog,
                            const controllers::Selection& enabled) {
  return std::ranges::any_of(catalog.rules(), [&](const background::TriggerRule& rule) {
    if (!rule.IsEnabled(enabled)) return false;
    std::vector<Effect> effects;
    AddRuleEffects(rule, effects);
    // The prediction can hold the targets of any mutate-existing rule.
    return !rule.generates || !effects.empty();
  });
}

base::Result<bool> InstallationNeedsPrediction(background::ClusterClient& client,
                                               const Portcullis& portcullis,
                                               const background::PolicyView& view) {
  PC_ASSIGN(const controllers::Selection enabled, ControllersOf(portcullis));
  if (AnyRuleNeedsPrediction(*view.catalog, enabled)) return true;
  PC_ASSIGN(const background::StoredState stored, ReadJournalOf(client, portcullis));
  // The clones of a removed rule may still wait for their deletion. A rule without an API version
  // comes from a file, which cannot be read here.
  return std::ranges::any_of(stored.checkpoint.rules, [](const auto& one) {
    return one.second.is_removed ? one.second.clones_list : one.second.api_version.empty();
  });
}

base::Result<std::vector<Effect>> EffectsOfEndingPrediction(background::ClusterClient& client,
                                                            const Portcullis& portcullis,
                                                            background::PolicyView view) {
  PC_ASSIGN(controllers::Selection enabled, ControllersOf(portcullis));
  enabled.cleanup = enabled.ttl = false;
  view.own_namespace = portcullis.ns;
  std::vector<Effect> out;
  PC_ASSIGN(const background::Backlog backlog,
            background::Backlog::Read(client, portcullis.ns, "portcullis"));
  AddBacklog(backlog, out);
  PC_ASSIGN(background::StoredState stored, ReadJournalOf(client, portcullis));
  NoteUpgrade(view, client.NowSeconds(), stored.checkpoint);
  PC_TRY(AddChanges(client, view, enabled, stored, out));
  for (const auto& [id, record] : stored.checkpoint.rules) {
    if (record.api_version.empty() && !record.is_removed)
      out.push_back({"unknown", DescribeRule(id),
                     "its policy is loaded from a file, which this command cannot read",
                     "Compare the rule with docs/holds.md."});
  }
  for (const background::TriggerRule& rule : view.catalog->rules()) {
    if (rule.IsEnabled(enabled)) AddRuleEffects(rule, out);
  }
  return out;
}

}  // namespace portcullis::migrate
