#include "team_history.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>

namespace portcullis::simulation {
namespace {

// Names and weights, in the order of TeamAction.
constexpr std::array<std::pair<const char*, unsigned>,
                     static_cast<std::size_t>(TeamAction::kFault) + 1>
    kTeamActions = {{
        {"new-namespace", 6},
        {"delete-namespace", 2},
        {"new-app", 8},
        {"delete-app", 4},
        {"toggle-source", 4},
        {"toggle-access", 3},
        {"renew-quota", 2},
        {"refuse-creation", 6},
        {"refuse-deletion", 2},
        {"allow", 2},
        {"pause", 2},
        {"long-pause", 1},
        {"resume", 5},
        {"fault", 7},
    }};

constexpr int kTeamSources = 3;
constexpr std::string_view kTeamNamespaces = R"("kinds":["Namespace"],"names":["team-*"])";
constexpr std::string_view kTeamApps = R"("kinds":["Deployment"])";
constexpr std::string_view kFollows = R"("synchronize":true,"generateExisting":true,)";

// `match`, `generate` and `rule` are members of the resource filter, of `generate` and of the rule.
std::string TeamPolicy(std::string_view name, std::string_view match, std::string_view generate,
                       std::string_view rule = {}) {
  return Fill(R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy","metadata":{"name":"%1"},
      "spec":{"background":false,"rules":[{"name":"r","match":{"any":[{"resources":{%2}}]},%4
      "generate":{"namespace":"{{request.object.metadata.%5}}",%3}}]}})",
              {name, match, generate, rule, match.starts_with(kTeamApps) ? "namespace" : "name"});
}

std::string Makes(std::string_view kind, std::string_view name, std::string_view settings = {},
                  std::string_view value = "made") {
  return Fill(R"(%3"apiVersion":"v1","kind":"%1","name":"%2","data":{"%5":{"v":"%4"}})",
              {kind, name, settings, value, kind == "Secret" ? "stringData" : "data"});
}

}  // namespace

std::string TeamStep::Describe() const {
  if (action == TeamAction::kFault) return Step{.action = fault, .wait = wait}.Describe();
  const bool refuses =
      action == TeamAction::kRefuseCreation || action == TeamAction::kRefuseDeletion;
  return Fill("%1 team-%2 %3, then %4 ms",
              {kTeamActions[static_cast<std::size_t>(action)].first, std::to_string(team),
               refuses ? std::string(prefix) : std::to_string(number), std::to_string(wait)});
}

TeamHistory TeamHistory::Draw(std::uint64_t seed) {
  constexpr int kSteps = 30;
  constexpr std::array<std::uint64_t, 8> kWaits = {0, 10, 300, 1000, 1000, 2500, 6000, 12'000};
  constexpr std::array kPrefixes = {"creator", "author", "receipt", "share-0",
                                    "share-1", "access", "quota"};
  constexpr std::array kFaults = {Action::kCrash,       Action::kRestart, Action::kErrors,
                                  Action::kLostAnswers, Action::kLag,     Action::kHeal,
                                  Action::kHeal};
  Dice dice(~seed);
  const std::size_t actions = kTeamActions.size() - (dice.Chance(50) ? 1 : 0);
  std::vector<TeamAction> choices;
  for (std::size_t i = 0; i < actions; ++i)
    choices.insert(choices.end(), kTeamActions[i].second, static_cast<TeamAction>(i));
  // A refusal matters most if it is older than the objects.
  TeamHistory out{{{.action = TeamAction::kRefuseCreation,
                    .team = 1,
                    .prefix = kPrefixes[dice.Below(kPrefixes.size())]},
                   {.team = 0},
                   {.team = 1}}};
  for (int i = 0; i < kSteps; ++i) {
    out.steps.push_back({choices[dice.Below(choices.size())],
                         static_cast<int>(dice.Below(dice.Chance(50) ? 1 : kTeams)),
                         static_cast<int>(dice.Below(kTeamSources)),
                         kPrefixes[dice.Below(kPrefixes.size())],
                         kFaults[dice.Below(kFaults.size())], kWaits[dice.Below(kWaits.size())]});
  }
  return out;
}

TeamActor::TeamActor(Cluster& cluster) : cluster_(cluster) {
  const auto on = [](std::string_view match, std::string_view operation) {
    return Fill(R"(%1,"operations":["%2"])", {match, operation});
  };
  cluster.Create(R"({"kind":"Namespace","metadata":{"name":"vault"}})");
  for (int number = 0; number < kTeamSources; ++number) ToggleSource(number);
  cluster.Create(TeamPolicy("creator", on(kTeamNamespaces, "CREATE"),
                            Makes("ConfigMap", "creator-{{request.userInfo.username}}")));
  cluster.Create(TeamPolicy("author", on(kTeamApps, "CREATE"),
                            Makes("ConfigMap", "author-{{request.userInfo.username}}")));
  cluster.Create(TeamPolicy(
      "receipt", on(kTeamApps, "DELETE"),
      Makes("ConfigMap", "receipt-{{request.object.metadata.uid}}", {}, "{{settings.data.v}}"),
      R"("context":[{"name":"settings","configMap":
          {"name":"settings","namespace":"{{request.namespace}}"}}],)"));
  cluster.Create(
      TeamPolicy("share", kTeamNamespaces,
                 Fill(R"(%1"cloneList":{"namespace":"vault","kinds":["v1/Secret"]})", {kFollows})));
  cluster.Create(TeamPolicy("idle", Fill(R"(%1,"selector":{"matchLabels":{"a":"b"}})", {kTeamApps}),
                            Makes("ConfigMap", "idle", kFollows)));
  ToggleAccess();
  RenewQuota();
  cluster.Refuse([this](const match::AdmissionRequest& request) {
    return Refuses(request.operation, request.ns, request.name);
  });
}

bool TeamActor::Refuses(match::Operation operation, std::string_view ns,
                        std::string_view name) const {
  return std::ranges::any_of(refusals_, [&](const auto& one) {
    return std::get<0>(one) == operation && std::get<1>(one) == ns &&
           name.starts_with(std::get<2>(one));
  });
}

void TeamActor::ToggleSource(int number) {
  const std::string name = "share-" + std::to_string(number);
  if (cluster_.Delete("secrets/vault/" + name).ok()) return;
  cluster_.Create(
      Fill(R"({"kind":"Secret","metadata":{"namespace":"vault","name":"%1"}})", {name}));
}

void TeamActor::ToggleAccess() {
  if (cluster_.Delete("clusterpolicies//access-" + std::to_string(access_policies_)).ok()) return;
  const std::string name = "access-" + std::to_string(++access_policies_);
  cluster_.Create(TeamPolicy(name, kTeamNamespaces, Makes("Secret", name, kFollows)));
}

void TeamActor::RenewQuota() {
  cluster_.Delete("clusterpolicies//quota");
  cluster_.Create(TeamPolicy("quota", kTeamNamespaces, Makes("ConfigMap", "quota", kFollows)));
}

void TeamActor::Play(const TeamStep& step) {
  using enum TeamAction;
  constexpr std::uint64_t kUntilEmptied = 1000;
  constexpr std::uint64_t kPauseLength = 130'000;  // the leader tidies up twice in that time
  const TeamAction action = step.action;
  const std::string ns = "team-" + std::to_string(step.team);
  const std::string app = "app-" + std::to_string(step.number % 2);
  if ((action == kNewNamespace || action == kDeleteNamespace) &&
      cluster_.Delete("namespaces//" + ns).ok())
    cluster_.RunFor(kUntilEmptied);
  if (action == kNewNamespace &&
      cluster_.Create(Fill(R"({"kind":"Namespace","metadata":{"name":"%1"}})", {ns}), NextUser())
          .ok())
    cluster_.Create(Fill(R"({"kind":"ConfigMap","metadata":{"namespace":"%1","name":"settings"},
        "data":{"v":"set"}})",
                         {ns}));
  if (action == kNewApp || action == kDeleteApp)
    cluster_.Delete(Fill("deployments/%1/%2", {ns, app}));
  if (action == kNewApp && !cluster_.server().Find("namespaces//" + ns).is_null())
    cluster_.Create(
        Fill(R"({"kind":"Deployment","metadata":{"namespace":"%1","name":"%2"}})", {ns, app}),
        NextUser());
  if (action == kToggleSource) ToggleSource(step.number);
  if (action == kToggleAccess) ToggleAccess();
  if (action == kRenewQuota) RenewQuota();
  if (action == kRefuseCreation) refusals_.emplace(match::Operation::kCreate, ns, step.prefix);
  if (action == kRefuseDeletion) refusals_.emplace(match::Operation::kDelete, ns, step.prefix);
  if (action == kAllow)
    std::erase_if(refusals_, [&](const auto& one) { return std::get<1>(one) == ns; });
  if (action >= kBeginPause && action <= kEndPause) cluster_.Pause(action != kEndPause);
  if (action == kLongPause) cluster_.Heal();
  if (action == kFault) PlayFault(cluster_, step.fault);
  cluster_.RunFor(action == kLongPause ? kPauseLength : step.wait);
}

}  // namespace portcullis::simulation
