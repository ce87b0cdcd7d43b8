#include "project_history.h"

#include <array>
#include <cstddef>

#include "base/join.h"
#include "change_history.h"
#include "judge/rules.h"

namespace portcullis::simulation {
namespace {

constexpr std::array<std::string_view, 4> kProjectPolicies = {"storage", "service", "members",
                                                              "owner"};

// One object of a policy. Its name and its only value are in the classic language.
struct ProjectPart {
  std::string_view kind;
  std::string name;
  std::string_view value;

  std::string_view ApiVersion() const {
    return kind == "Database" ? "example.com/v1"
                              : (kind == "RoleBinding" ? "rbac.authorization.k8s.io/v1" : "v1");
  }
  // Returns the member that holds the value, unless the object is a RoleBinding.
  std::string_view Member() const {
    return kind == "Secret" ? "stringData" : (kind == "ConfigMap" ? "data" : "spec");
  }
  bool IsLoop() const { return name.find("{{element}}") != std::string::npos; }
};

std::vector<ProjectPart> PartsOfProjectPolicy(std::string_view policy, unsigned edits) {
  constexpr std::string_view kSize = "{{request.object.metadata.labels.size}}";
  const std::string project = "-{{request.object.metadata.name}}";
  const std::string version = "-" + std::to_string(edits) + project;
  if (policy == "storage")
    return {{"PersistentVolumeClaim", "files" + project, "slow"},
            {"Secret", "password" + project, "{{random('[a-z]{16}')}}"},
            {"Database", "cache-{{request.object.metadata.labels.group}}", "small"}};
  if (policy == "service")
    return {{"Database", "db" + version, kSize},
            {"ConfigMap", "config" + version, kSize},
            {"RoleBinding", "admin" + version, kSize}};
  if (policy == "members")
    return {{"RoleBinding", "member-{{element}}" + project, "{{element}}"},
            {"Database", "shard-{{element}}" + project, "small"}};
  return {{"RoleBinding", "owner" + project, "{{request.userInfo.username}}"}};
}

std::string CelOfProjectPart(const ProjectPart& part) {
  const std::string value = CelOfText(part.value);
  const std::string object =
      Fill("{'apiVersion': dyn('%1'), 'kind': dyn('%2'), 'metadata': dyn({'name': %3}), %4}",
           {part.ApiVersion(), part.kind, CelOfText(part.name),
            part.kind == "RoleBinding" ? Fill("'roleRef': dyn({'kind': 'Role', 'name': 'r'}), "
                                              "'subjects': dyn([{'kind': 'User', 'name': %1}])",
                                              {value})
                                       : Fill("'%1': dyn({'v': %2})", {part.Member(), value})});
  constexpr std::string_view kLoop =
      "string(resource.Get('v1', 'configmaps', 'store', 'team').data.members).split(',')"
      ".map(element, %1)";
  return Fill(R"x({"expression":"generator.Apply('store', %1)"})x",
              {Fill(part.IsLoop() ? kLoop : "[%1]", {object})});
}

// `settings` has members of `generate`, and `operations` is a member of the resource filter.
std::string RuleOfProjectPart(const ProjectPart& part, std::string_view settings,
                              std::string_view operations) {
  const std::string target =
      Fill(R"("apiVersion":"%1","kind":"%2","namespace":"store","name":"%3","data":{%4})",
           {part.ApiVersion(), part.kind, part.name,
            part.kind == "RoleBinding" ? BindingFor(part.value)
                                       : Fill(R"("%1":{"v":"%2"})", {part.Member(), part.value})});
  constexpr std::string_view kLoop =
      R"x("context":[{"name":"team","configMap":{"namespace":"store","name":"team"}}],
      "generate":{%1,"foreach":[{"list":"split(team.data.members, ',')",%2}]})x";
  return Fill(R"({"name":"%1","match":{"any":[{"resources":{"kinds":["Project"],
      "selector":{"matchLabels":{"plan":"yes"}}%2}}]},%3})",
              {part.name.substr(0, part.name.find('-')), operations,
               Fill(part.IsLoop() ? kLoop : R"("generate":{%1,%2})", {settings, target})});
}

}  // namespace

std::string CelOfText(std::string_view text) {
  const std::size_t begin = text.find("{{");
  if (begin == std::string_view::npos) return Fill("'%1'", {text});
  const std::size_t end = text.find("}}");
  std::string_view variable = text.substr(begin + 2, end - begin - 2);
  if (variable.starts_with("request.object")) variable.remove_prefix(variable.find('.') + 1);
  return Fill("'%1' + %2 + %3", {text.substr(0, begin), variable, CelOfText(text.substr(end + 2))});
}

std::string ProjectStep::Describe() const {
  constexpr std::array kNames = {"toggle-project", "replace-project", "toggle-plan",
                                 "toggle-size",    "set-group",       "set-members",
                                 "delete-team",    "edit-policy",     "toggle-policy",
                                 "toggle-orphans", "stall-projects",  "stop-replicas"};
  if (action == ProjectAction::kFault) return Step{.action = fault, .wait = wait}.Describe();
  return Fill("%1 p-%2 %3 %4, then %5 ms",
              {kNames[static_cast<std::size_t>(action)], std::to_string(project), policy,
               std::to_string(choice), std::to_string(wait)});
}

ProjectHistory ProjectHistory::Draw(std::uint64_t seed) {
  using enum Action;
  constexpr int kSteps = 14;
  constexpr std::array<std::uint64_t, 7> kWaits = {0, 30, 1000, 4000, 4000, 15'000, 40'000};
  constexpr std::array kFaults = {kRestart, kCrash,  kErrors,        kLostAnswers, kLag,
                                  kSilence, kCutOff, kExpireHistory, kHeal,        kHeal};
  Dice dice(~seed);
  ProjectHistory out{dice.Chance(50), dice.Chance(50), dice.Chance(25)};
  const bool has_faults = dice.Chance(50);
  const ProjectAction end = has_faults ? ProjectAction::kFault : ProjectAction::kStallProjects;
  for (int i = 0; i < kSteps; ++i) {
    // The actions on Projects are the most frequent ones.
    const auto action = static_cast<ProjectAction>(
        dice.Below(static_cast<std::size_t>(dice.Chance(25) ? ProjectAction::kSetMembers : end)));
    out.steps.push_back({has_faults && dice.Chance(12) ? ProjectAction::kFault : action,
                         static_cast<int>(dice.Below(dice.Chance(50) ? 1 : 3)),
                         kProjectPolicies[dice.Below(kProjectPolicies.size())],
                         static_cast<unsigned>(dice.Below(4)), kFaults[dice.Below(kFaults.size())],
                         kWaits[dice.Below(kWaits.size())]});
  }
  return out;
}

void PrepareProjects(Cluster& cluster) {
  ApiServer& server = cluster.server();
  ServeBindingsAndClaims(server);
  for (const bool is_database : {false, true}) {
    const char* plural = is_database ? "databases" : "projects";
    server.AddResource({.group = "example.com",
                        .version = "v1",
                        .plural = plural,
                        .kind = is_database ? "Database" : "Project",
                        .namespaced = is_database});
    cluster.Create(Fill(
        R"({"kind":"CustomResourceDefinition","metadata":{"name":"%1.example.com"}})", {plural}));
  }
  cluster.Create(R"({"kind":"Namespace","metadata":{"name":"store"}})");
}

ProjectActor::ProjectActor(Cluster& cluster, const ProjectHistory& history)
    : cluster_(cluster), history_(history) {
  constexpr std::uint64_t kUntilSettled = 5000;
  PrepareProjects(cluster);
  for (const std::string_view policy : kProjectPolicies) cluster.Create(JsonOf(policy));
  Play({.action = ProjectAction::kSetMembers, .choice = 1, .wait = kUntilSettled});
  for (const int project : {0, 1}) Play({.project = project, .choice = 1});
}

std::string ProjectActor::JsonOf(std::string_view policy) {
  const std::vector<ProjectPart> parts = PartsOfProjectPolicy(policy, edits_[policy]);
  const bool is_for_creation = history_.is_for_creation && policy == "storage";
  const std::string_view existing =
      history_.generates_existing && policy != "owner" ? "true" : "false";
  const std::string_view orphans = orphaning_policies_.contains(policy) ? "true" : "false";
  const std::string settings =
      Fill(R"("synchronize":true,"generateExisting":%1,"orphanDownstreamOnPolicyDelete":%2)",
           {existing, orphans});
  std::string classic =
      Fill(R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy","metadata":{"name":"%1"},
      "spec":{"background":false,"rules":[%2]}})",
           {policy, base::Join(parts, ",", [&](const ProjectPart& part) {
              return RuleOfProjectPart(part, settings,
                                       is_for_creation ? R"(,"operations":["CREATE"])" : "");
            })});
  if (!history_.is_cel) return classic;
  return Fill(R"({"apiVersion":"policies.kyverno.io/v1","kind":"GeneratingPolicy",
      "metadata":{"name":"%1","annotations":{%2}},"spec":{"evaluation":{
        "synchronize":{"enabled":true},"generateExisting":{"enabled":%3},
        "orphanDownstreamOnPolicyDelete":{"enabled":%4}},
      "matchConstraints":{"objectSelector":{"matchLabels":{"plan":"yes"}},"resourceRules":[
        {"apiGroups":["example.com"],"apiVersions":["v1"],"resources":["projects"],
         "operations":["CREATE"%5]}]},"generate":[%6]}})",
              {policy, ModelAnnotation(classic), existing, orphans,
               is_for_creation ? "" : R"(,"UPDATE")", base::Join(parts, ",", CelOfProjectPart)});
}

void ProjectActor::PlayOnProject(const ProjectStep& step) {
  using enum ProjectAction;
  const std::string name = "p-" + std::to_string(step.project);
  const std::string key = "projects//" + name;
  const std::string user = "user-" + std::to_string(++users_);
  const std::string_view group = step.choice % 2 == 0 ? "red" : "blue";
  const auto label = [&](std::string_view label_name, std::string_view value) {
    const bool has_it = !LabelsOf(cluster_.server().Find(key)).StringAt(label_name).empty();
    cluster_.Patch(
        key,
        Fill(R"({"metadata":{"labels":{"%1":%2}}})",
             {label_name, has_it && step.action != kSetGroup ? "null" : Fill(R"("%1")", {value})}),
        {}, user);
  };
  if (step.action == kTogglePlan) return label("plan", "yes");
  if (step.action == kToggleSize) return label("size", user);
  if (step.action == kSetGroup) return label("group", group);
  if (cluster_.Delete(key).ok() && step.action == kToggleProject) return;
  // One new Project in four has no plan yet.
  cluster_.Create(Fill(R"({"kind":"Project","metadata":{"name":"%1",
      "labels":{"size":"%2","group":"%3"%4}}})",
                       {name, user, group, step.choice == 0 ? "" : R"(,"plan":"yes")"}),
                  user);
}

void ProjectActor::Play(const ProjectStep& step) {
  using enum ProjectAction;
  constexpr std::uint64_t kStallMilliseconds = 45'000;
  constexpr std::array kMembers = {"ann", "ann,bob", "bob,cy", "cy"};
  const std::string team = "configmaps/store/team";
  const std::string policy =
      Fill("%1policies//%2", {history_.is_cel ? "generating" : "cluster", step.policy});
  if (step.action <= kSetGroup) PlayOnProject(step);
  if (step.action == kSetMembers) {
    const std::string json = Fill(R"({"kind":"ConfigMap","metadata":{"namespace":"store",
        "name":"team"},"data":{"members":"%1"}})",
                                  {kMembers[step.choice]});
    if (!cluster_.Patch(team, json).ok()) cluster_.Create(json);
  }
  if (step.action == kDeleteTeam) cluster_.Delete(team);
  if (step.action == kEditPolicy) ++edits_[step.policy];
  if (step.action == kToggleOrphans && orphaning_policies_.erase(step.policy) == 0)
    orphaning_policies_.insert(step.policy);
  if (step.action == kEditPolicy || step.action == kToggleOrphans)
    cluster_.Patch(policy, JsonOf(step.policy));
  if (step.action == kTogglePolicy && !cluster_.Delete(policy).ok())
    cluster_.Create(JsonOf(step.policy));
  if (step.action == kStallProjects) cluster_.StallWatches("projects", kStallMilliseconds);
  if (step.action == kFault) PlayFault(cluster_, step.fault);
  step.action == kStopReplicas ? cluster_.StopReplicas() : cluster_.StartReplicas();
  cluster_.RunFor(step.wait);
}

}  // namespace portcullis::simulation
