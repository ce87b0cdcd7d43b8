#include "history.h"
#include "doc/accessors.h"

#include <algorithm>
#include <array>
#include <utility>

#include "background/cluster/objects.h"
#include "json/json.h"
#include "judge/rules.h"
#include "kube/reflector.h"

namespace portcullis::simulation {
namespace {

struct ActionInfo {
  const char* name;
  unsigned weight;
};
// In the order of Action.
constexpr std::array<ActionInfo, static_cast<std::size_t>(Action::kHeal) + 1> kActions = {{
    {"create", 10},
    {"delete", 4},
    {"update", 6},
    {"toggle-selection", 4},
    {"toggle-replicas", 3},
    {"scale", 5},
    {"annotate-status", 3},
    {"rejected-update", 2},
    {"rejected-delete", 1},
    {"dry-run", 1},
    {"edit", 6},
    {"remove-key", 5},
    {"annotate", 3},
    {"label", 2},
    {"delete-object", 4},
    {"replace", 4},
    {"release", 2},
    {"restore-copy", 1},
    {"rotate", 6},
    {"delete-source", 1},
    {"edit-policy", 3},
    {"rename-policy", 2},
    {"toggle-setting", 2},
    {"delete-policy", 1},
    {"create-job", 3},
    {"orphan-job", 2},
    {"delete-job", 1},
    {"delete-audit", 1},
    {"pause", 1},
    {"resume", 3},
    {"restore-namespace", 1},
    {"recreate-policy", 2},
    {"apply-own", 1},
    {"expire", 2},
    {"crash", 3},
    {"restart", 3},
    {"cut-off", 1},
    {"silence", 1},
    {"errors", 2},
    {"lost-answers", 2},
    {"lag", 3},
    {"expire-history", 1},
    {"heal", 4},
}};

constexpr std::string_view kName = "{{request.object.metadata.name}}";
constexpr std::string_view kSelected = R"(,"selector":{"matchLabels":{"selected":"yes"}})";

// `match` and `rule` are further members of the resource filter and of the rule.
std::string ClassicPolicy(std::string_view name, std::string_view match, std::string_view rule) {
  return Fill(R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy","metadata":{"name":"%1"},
      "spec":{"background":false,"rules":[{"name":"r",
      "match":{"any":[{"resources":{"kinds":["Deployment"],"namespaces":["shop"]%2}}]},%3}]}})",
              {name, match, rule});
}

// `more` has the further members of `generate`.
std::string Generates(std::string_view kind, std::string_view name, std::string_view more) {
  return Fill(R"("generate":{"apiVersion":"v1","kind":"%1","namespace":"shop","name":"%2",%3})",
              {kind, name, more});
}

std::string SynchronizedData(std::string_view rule, std::string_view data) {
  return Generates("ConfigMap", Fill("%1-%2", {rule, kName}),
                   Fill(R"("synchronize":true,"data":{"data":%1})", {data}));
}

// `excluded` is the name of a trigger.
std::string BudgetPolicy(std::string_view excluded) {
  return ClassicPolicy(
      "budget", "",
      Fill(R"("exclude":{"any":[{"resources":{"names":["%1"]}}]},
      "preconditions":{"all":[{"key":"{{request.object.spec.replicas}}",
      "operator":"GreaterThan","value":1}]},%2)",
           {excluded,
            Generates(
                "ConfigMap", Fill("budget-%1", {kName}),
                R"("synchronize":true,"generateExisting":true,"data":{"data":{"v":"budget"}})")}));
}

// `classic` is the equivalent ClusterPolicy.
std::string CelPolicy(std::string_view classic, std::string_view name, std::string_view condition,
                      std::string_view kind, std::string_view prefix, std::string_view content,
                      std::string_view metadata = {}) {
  return Fill(R"x({"apiVersion":"policies.kyverno.io/v1","kind":"GeneratingPolicy",
      "metadata":{"name":"%1","annotations":{%7}},"spec":{
      "evaluation":{"synchronize":{"enabled":true},"generateExisting":{"enabled":true}},
      "matchConstraints":{"resourceRules":[{"apiGroups":["apps"],"apiVersions":["v1"],
        "resources":["deployments"],"operations":["CREATE","UPDATE"]}]},
      "matchConditions":[{"name":"c","expression":"%2"}],
      "generate":[{"expression":"generator.Apply('shop', [{'apiVersion': dyn('v1'), )x"
              R"x('kind': dyn('%3'), 'metadata': dyn({'name': dyn('%4-' + object.metadata.name))x"
              R"x(%6}), %5}])"}]}})x",
              {name, condition, kind, prefix, content, metadata, ModelAnnotation(classic)});
}

std::string MirrorPolicy(Form form) {
  std::string classic = Fill(
      R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy","metadata":{"name":"mirror"},
      "spec":{"background":false,"rules":[{"name":"r","match":{"any":[{"resources":{%1}}]},
      "generate":{"apiVersion":"v1","kind":"ConfigMap","namespace":"vault","name":"data-web-0",
      "clone":{"namespace":"shop","name":"data-web-0"}}}]}})",
      {form == Form::kCel ? R"("kinds":["Job"])"
                          : R"("kinds":["Deployment"],"namespaces":["shop"],"names":["never"])"});
  if (form != Form::kCel) return classic;
  return Fill(R"x({"apiVersion":"policies.kyverno.io/v1","kind":"GeneratingPolicy",
      "metadata":{"name":"mirror","annotations":{%1}},"spec":{
      "matchConstraints":{"resourceRules":[{"apiGroups":["batch"],"apiVersions":["v1"],
        "resources":["jobs"],"operations":["CREATE"]}]},
      "variables":[{"name":"sources","expression":
        "dyn(resource.List('v1', 'configmaps', 'shop')).items.filter(o, o.metadata.name == 'data-web-0')"}],
      "generate":[{"expression":"generator.Apply('vault', variables.sources)"}]}})x",
              {ModelAnnotation(classic)});
}

std::string_view OperationsOf(Form form) {
  return form == Form::kOperations ? R"(,"operations":["CREATE","UPDATE"])" : "";
}

std::string PolicyKeyOf(Form form, const std::string& name) {
  return (form == Form::kCel ? "generatingpolicies//" : "clusterpolicies//") + name;
}

std::string Thing(std::string_view kind, std::string_view ns, std::string_view name,
                  std::string_view members) {
  return Fill(R"({"kind":"%1","metadata":{"namespace":"%2","name":"%3"},%4})",
              {kind, ns, name, members});
}

}  // namespace

void PlayFault(Cluster& cluster, Action action) {
  using enum Action;
  if (action == kCrash || action == kRestart) {
    cluster.Stop(cluster.leader(), /*is_graceful=*/action == kRestart);
    cluster.StartReplicas();
  }
  if (action == kCutOff) cluster.CutOff(cluster.leader());
  if (action == kSilence) cluster.SilenceIdleConnections();
  if (action == kErrors) cluster.Disturb({.errors = 20});
  if (action == kLostAnswers) cluster.Disturb({.lost_answers = 20, .lag = 100});
  if (action == kLag) cluster.Disturb({.lag = 2500});
  if (action == kExpireHistory) cluster.ExpireHistory();
  if (action == kHeal) cluster.Heal();
}

std::string TriggerKey(int trigger) { return "deployments/shop/web-" + std::to_string(trigger); }

std::string ObjectKey(std::string_view rule, int trigger) {
  if (rule == "shared") return "configmaps/shop/shared";
  return Fill("%1/shop/%2-web-%3",
              {rule == "password" || rule == "clone" ? "secrets" : "configmaps", rule,
               std::to_string(trigger)});
}

std::string Setup::Describe() const {
  constexpr std::array kForms = {"", "classic", "operations", "cel"};
  std::string out;
  for (const auto& [name, form] : {std::pair("data", data), std::pair("password", password),
                                   std::pair("clone", clone), std::pair("mirror", mirror)}) {
    if (form != Form::kAbsent)
      out += Fill(" %1=%2", {name, kForms[static_cast<std::size_t>(form)]});
  }
  for (const auto& [name, is_on] : std::initializer_list<std::pair<const char*, bool>>{
           {"budget", budget},
           {"owner", owner},
           {"shared", shared},
           {"once", once},
           {"tombstone", tombstone},
           {"restart", restart},
           {"tenant", tenant},
           {"audit", audit},
           {"copied-managed-fields", copies_managed_fields},
           {"slow-admission", settings.slow_creations != 0},
           {"slow-validation", settings.slow_validation},
           {"--kyverno-compat", settings.kyverno_compat},
           {"excluded-user", settings.excludes_user}}) {
    if (is_on) out += Fill(" %1", {name});
  }
  return out;
}

std::string Step::Describe() const {
  std::string out = kActions[static_cast<std::size_t>(action)].name;
  if (action >= Action::kEdit && action <= Action::kRestoreCopy) {
    out += " " + ObjectKey(rule, trigger);
  } else if (action < Action::kEdit ||
             (action >= Action::kCreateJob && action <= Action::kDeleteJob) ||
             (action >= Action::kRestoreNamespace && action <= Action::kExpire)) {
    out += " web-" + std::to_string(trigger);
  }
  return out + ", then " + std::to_string(wait) + " ms";
}

History History::Draw(std::uint64_t seed) {
  Dice dice(~seed);
  History out;
  Setup& setup = out.setup;
  setup.settings = {.kyverno_compat = dice.Chance(55), .excludes_user = dice.Chance(20)};
  setup.data = static_cast<Form>(dice.Below(4));
  setup.password = static_cast<Form>(dice.Below(4));
  setup.clone = static_cast<Form>(dice.Below(3));
  if (dice.Chance(30)) setup.mirror = dice.Chance(30) ? Form::kClassic : Form::kCel;
  for (bool* rule : {&setup.budget, &setup.owner, &setup.shared, &setup.once, &setup.tombstone,
                     &setup.restart, &setup.tenant, &setup.audit})
    *rule = dice.Chance(35);
  setup.settings.cleans_up = setup.tombstone;
  setup.settings.slow_creations = SlowCreationsOf(seed);
  setup.copies_managed_fields = dice.Chance(50);
  // A calm cluster must be quicker, so the runs without faults are judged most strictly.
  const auto actions = dice.Chance(40) ? static_cast<std::size_t>(Action::kCrash) : kActions.size();
  std::vector<Action> choices;
  for (std::size_t i = 0; i < actions; ++i)
    choices.insert(choices.end(), kActions[i].weight, static_cast<Action>(i));
  constexpr std::array<std::uint64_t, 8> kWaits = {0, 0, 10, 50, 300, 1000, 2500, 6000};
  constexpr std::array kRules = {"data",  "data",  "password", "password",
                                 "clone", "clone", "budget",   "owner"};
  constexpr int kSteps = 40;
  const int later_steps = setup.settings.kyverno_compat && dice.Chance(30) ? 15 : 0;
  setup.settings.slow_validation = seed % 5 < 2;
  for (int i = 0; i < kSteps + later_steps; ++i) {
    const bool is_opening = i < 2;
    (i < kSteps ? out.steps : out.later_steps)
        .push_back({is_opening ? Action::kCreate : choices[dice.Below(choices.size())],
                    is_opening ? i : static_cast<int>(dice.Below(dice.Chance(60) ? 2 : kTriggers)),
                    kRules[dice.Below(kRules.size())], kWaits[dice.Below(kWaits.size())]});
  }
  return out;
}

History History::WithoutRaces() const {
  using enum Action;
  History out = *this;
  out.setup.settings.excludes_user = out.setup.tenant = out.setup.audit = false;
  out.setup.mirror = Form::kAbsent;
  out.setup.settings.slow_creations = 0;
  out.setup.settings.slow_validation = out.setup.copies_managed_fields = false;
  std::erase_if(out.steps, [](const Step& step) {
    return step.action >= kCreateJob || step.action == kReplace || step.action == kRenamePolicy ||
           step.action == kToggleSetting;
  });
  for (Step& step : out.steps) step.wait = 2 * kGracePeriod;
  return out;
}

std::string Actor::DataPolicy() {
  const std::string version = Next();
  std::string classic = ClassicPolicy(
      "data", Fill("%1%2", {kSelected, OperationsOf(setup_.data)}),
      SynchronizedData(
          "data",
          Fill(R"({"policy":"p%1","v":"{{request.object.metadata.labels.v}}"})", {version})));
  if (setup_.data != Form::kCel) return classic;
  return CelPolicy(
      classic, "data", "object.metadata.labels.selected == 'yes'", "ConfigMap", "data",
      Fill("'data': dyn({'policy': dyn('p%1'), 'v': dyn(object.metadata.labels.v)})", {version}));
}

std::string Actor::PasswordPolicy() const {
  const std::string name = "password-" + std::to_string(renamings_);
  std::string classic =
      ClassicPolicy(name, setup_.password == Form::kOperations ? R"(,"operations":["CREATE"])" : "",
                    Generates("Secret", Fill("password-%1", {kName}),
                              R"x("synchronize":true,"generateExisting":true,
                    "data":{"metadata":{"labels":{"tier":"gold"}},
                    "stringData":{"v":"{{random('[a-z]{16}')}}"}})x"));
  if (setup_.password != Form::kCel) return classic;
  return CelPolicy(classic, name, "true", "Secret", "password",
                   "'stringData': dyn({'v': random('[a-z]{16}')})",
                   ", 'labels': dyn({'tier': 'gold'})");
}

Actor::Actor(Cluster& cluster, const Setup& setup) : cluster_(cluster), setup_(setup) {
  const auto create_if = [&](bool is_wanted, const std::string& json) {
    if (is_wanted && !cluster.Create(json).ok()) Abort("cannot create " + json);
  };
  for (const char* ns : {"shop", "vault"})
    create_if(true, Fill(R"({"kind":"Namespace","metadata":{"name":"%1"}})", {ns}));
  create_if(true, Thing("Secret", "vault", "source", R"("stringData":{"v":"first"})"));
  create_if(true, Thing("ConfigMap", "shop", "data-web-3", R"("data":{"v":"foreign"})"));
  create_if(setup.data != Form::kAbsent, DataPolicy());
  create_if(setup.password != Form::kAbsent, PasswordPolicy());
  create_if(setup.clone != Form::kAbsent,
            ClassicPolicy(
                "clone", OperationsOf(setup.clone),
                Generates("Secret", Fill("clone-%1", {kName}),
                          R"("synchronize":true,"clone":{"namespace":"vault","name":"source"})")));
  create_if(setup.mirror != Form::kAbsent, MirrorPolicy(setup.mirror));
  create_if(setup.budget, BudgetPolicy("none"));
  create_if(setup.owner,
            ClassicPolicy("owner", R"(,"operations":["CREATE"])",
                          SynchronizedData("owner", R"({"v":"{{request.userInfo.username}}"})")));
  create_if(setup.shared,
            ClassicPolicy("shared", kSelected,
                          Generates("ConfigMap", "shared",
                                    R"("synchronize":true,"data":{"data":{"v":"shared"}})")));
  const std::string_view content = R"("data":{"data":{"v":"made"}})";
  create_if(setup.once,
            ClassicPolicy("once", "", Generates("ConfigMap", Fill("once-%1", {kName}), content)));
  create_if(
      setup.tombstone,
      ClassicPolicy("tombstone", R"(,"operations":["DELETE"])",
                    Generates("ConfigMap", "tombstone-{{request.object.metadata.uid}}", content)));
  create_if(setup.restart,
            ClassicPolicy("restart", "",
                          Fill(R"x("mutate":{"targets":[{"apiVersion":"apps/v1","kind":"Deployment",
                              "namespace":"shop","name":"%1"}],"patchStrategicMerge":{"spec":{"template":
                              {"metadata":{"annotations":{"restart":"{{random('[a-z]{12}')}}"}}}}}})x",
                               {kName})));
  create_if(
      setup.tenant,
      R"({"apiVersion":"kyverno.io/v1","kind":"Policy","metadata":{"name":"tenant","namespace":"shop"},
                "spec":{"rules":[{"name":"r","match":{"any":[{"resources":{"kinds":["Job"]}}]},
                "mutate":{"targets":[{"apiVersion":"v1","kind":"Secret","name":"source"}],
                "patchStrategicMerge":{"metadata":{"labels":{"tenant":"was-here"}}}}}]}})");
  create_if(setup.audit,
            R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy","metadata":{"name":"audit"},
                "spec":{"rules":[{"name":"r","match":{"any":[{"resources":{"kinds":["Job"]}}]},
                "validate":{"failureAction":"Audit","message":"name a team",
                "pattern":{"metadata":{"labels":{"team":"?*"}}}}}]}})");
}

void Actor::ToggleSetting(const std::string& name) {
  constexpr std::uint64_t kWhileOff = 500;
  const std::string key = PolicyKeyOf(setup_.password, "password-" + std::to_string(renamings_));
  std::string off = PasswordPolicy();
  const std::string_view on = "true";
  off.replace(off.find(on, off.find(name)), on.size(), "false");
  cluster_.Patch(key, off);
  cluster_.RunFor(kWhileOff);
  cluster_.Patch(key, PasswordPolicy());
}

void Actor::Rotate() {
  const std::string data = Fill(R"("stringData":{"v":"login-%1"})", {Next()});
  if (!cluster_.Patch(kSourceKey, "{" + data + "}").ok())
    cluster_.Create(Thing("Secret", "vault", "source", data));
}

// As "Restoring a backup" in docs/controllers.md says.
void Actor::RestoreNamespace(const Step& step) {
  constexpr std::uint64_t kUntilPaused = 3000;
  const auto saved = cluster_.server().objects();
  std::vector<doc::Value> backup;
  std::vector<std::string> generated;
  for (int number = 0; number < kTriggers; ++number) {
    if (!cluster_.Delete(TriggerKey(number)).ok()) continue;
    const doc::Value trigger = saved.at(TriggerKey(number));
    backup.push_back(trigger);
    for (const std::string_view rule : kSynchronizedRules) {
      const auto object = saved.find(ObjectKey(rule, number));
      if (object == saved.end() ||
          kube::LabelsOf(object->second).StringAt("generate.kyverno.io/trigger-uid") !=
              kube::MetadataField(trigger, "uid"))
        continue;
      backup.push_back(object->second);
      generated.push_back(object->first);
    }
  }
  for (const std::string& key : generated) cluster_.Delete(key);
  if (step.rule == "clone") Rotate();  // so that the backup is out of date
  cluster_.Pause(true);
  cluster_.RunFor(kUntilPaused);
  if (step.trigger % 2 != 0) std::ranges::reverse(backup);
  for (const doc::Value& object : backup)
    cluster_.Restore(object, setup_.copies_managed_fields, kBackupUser);
  cluster_.Pause(false);
}

void Actor::RecreatePolicy(const Step& step) {
  cluster_.Delete(kBudgetKey);
  cluster_.RunFor(step.wait);
  cluster_.Create(BudgetPolicy("web-" + std::to_string(step.trigger)));
}

// If the manifest has the same content, kubectl adds only its annotation.
void Actor::ApplyOwn(const Step& step) {
  const bool is_clone = step.rule == "clone";
  cluster_.Delete(is_clone ? kSourceKey : kBudgetKey);
  cluster_.RunFor(kGracePeriod / 4);
  cluster_.Patch(ObjectKey(is_clone ? "clone" : "budget", step.trigger),
                 Fill(R"({"metadata":{"annotations":
          {"kubectl.kubernetes.io/last-applied-configuration":"%1"}}%2})",
                      {Next(), step.rule == "data" ? R"(,"data":{"v":"own"})" : ""}),
                 {}, kApplyingUser);
}

void Actor::PlayOnTrigger(const Step& step) {
  using enum Action;
  const std::string key = TriggerKey(step.trigger);
  const doc::Value now = cluster_.server().Find(key);
  const std::string label = Fill(R"({"metadata":{"labels":{"v":"v%1"}}})", {Next()});
  const std::string replicas = Fill(R"({"spec":{"replicas":%1}})",
                                    {doc::IntegerAt(now, {"spec", "replicas"}) > 1 ? "1" : "3"});
  const bool is_selected = kube::LabelsOf(now).StringAt("selected") == "yes";
  if (step.action == kCreate)
    cluster_.Create(Fill(R"({"kind":"Deployment","metadata":{"namespace":"shop","name":"web-%1",
        "labels":{"selected":"yes","v":"v%2"}},"spec":{"replicas":3,"selector":{"matchLabels":{"a":"b"}},
        "template":{"metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"app"}]}}}})",
                         {std::to_string(step.trigger), Next()}),
                    "user-" + std::to_string(serial_));
  if (step.action == kDelete) cluster_.Delete(key);
  if (step.action == kUpdate) cluster_.Patch(key, label);
  if (step.action == kToggleSelection)
    cluster_.Patch(
        key, Fill(R"({"metadata":{"labels":{"selected":"%1"}}})", {is_selected ? "no" : "yes"}));
  if (step.action == kToggleReplicas) cluster_.Patch(key, replicas);
  if (step.action == kScale) cluster_.Patch(key, replicas, "/scale", "autoscaler");
  if (step.action == kAnnotateStatus)
    cluster_.Patch(key, Fill(R"({"metadata":{"annotations":{"seen":"%1"}}})", {Next()}), "/status");
  if (step.action == kRejectedUpdate) cluster_.Patch(key, label, {}, kRejectedUser);
  if (step.action == kRejectedDelete) cluster_.Delete(key, {}, kRejectedUser);
  if (step.action == kDryRun) cluster_.Patch(key, label, "?dryRun=All");
}

void Actor::PlayOnObject(const Step& step) {
  using enum Action;
  const std::string key = ObjectKey(step.rule, step.trigger);
  const doc::Value now = cluster_.server().Find(key);
  if (now.is_null() || key == kForeignKey) return;
  const std::string_view kind = now.StringAt("kind");
  const std::string edit =
      Fill(R"("%1":{"v":"edited-%2"})", {kind == "Secret" ? "stringData" : "data", Next()});
  if (step.action == kEdit) cluster_.Patch(key, "{" + edit + "}");
  if (step.action == kRemoveKey) cluster_.Patch(key, R"({"data":{"v":null}})");
  if (step.action == kAnnotate)
    cluster_.Patch(key, Fill(R"({"metadata":{"annotations":{"backup":"%1"}}})", {Next()}));
  if (step.action == kLabel)
    cluster_.Patch(key, Fill(R"({"metadata":{"labels":{"tier":"t%1"}}})", {Next()}));
  if (step.action == kDeleteObject || step.action == kReplace) cluster_.Delete(key);
  if (step.action == kReplace)
    cluster_.Create(Thing(kind, "shop", kube::MetadataField(now, "name"), edit));
  if (step.action == kRelease)
    cluster_.Patch(key, R"({"metadata":{"annotations":{"portcullis/overwrite":"true"}}})");
  const doc::Value labels = kube::LabelsOf(now);
  if (step.action == kRestoreCopy && labels.size() != 0) {
    const doc::Value copied =
        doc::WithEntry(cluster_.server().arena(), labels, "generate.kyverno.io/trigger-uid",
                       doc::Value::String("lost"));
    const doc::Value copy = cluster_.server().Parse(
        Fill(R"({"kind":"%1","metadata":{"namespace":"shop","name":"copy-%2","labels":%3,
                "managedFields":%5},%4})",
             {kind, Next(), json::ToString(copied), edit,
              json::ToString(doc::FieldAt(now, {"metadata", "managedFields"}))}));
    cluster_.Restore(copy, setup_.copies_managed_fields, "ann");
  }
}

void Actor::Play(const Step& step) {
  using enum Action;
  const std::string job = "jobs/shop/job-" + std::to_string(step.trigger);
  if (step.action < kEdit) {
    PlayOnTrigger(step);
  } else if (step.action < kRotate) {
    PlayOnObject(step);
  } else if (step.action >= kCrash) {
    PlayFault(cluster_, step.action);
  } else if (step.action == kRotate) {
    Rotate();
  } else if (step.action == kEditPolicy) {
    cluster_.Patch(PolicyKeyOf(setup_.data, "data"), DataPolicy());
  } else if (step.action == kRenamePolicy && setup_.password != Form::kAbsent) {
    const std::string old =
        PolicyKeyOf(setup_.password, "password-" + std::to_string(renamings_++));
    const bool creates_first = step.trigger % 2 == 0;
    if (creates_first) cluster_.Create(PasswordPolicy());
    cluster_.Delete(old);
    if (!creates_first) cluster_.Create(PasswordPolicy());
  } else if (step.action == kToggleSetting && setup_.password != Form::kAbsent) {
    ToggleSetting(step.trigger % 2 == 0 ? "synchronize" : "generateExisting");
  } else if (step.action == kCreateJob) {
    cluster_.Create(Fill(R"({"kind":"Job","metadata":{"namespace":"shop","name":"job-%1"}})",
                         {std::to_string(step.trigger)}));
  }
  if (step.action == kDeleteSource) cluster_.Delete(kSourceKey);
  if (step.action == kDeletePolicy) cluster_.Delete(kBudgetKey);
  if (step.action == kRestoreNamespace) RestoreNamespace(step);
  if (step.action == kRecreatePolicy && setup_.budget) RecreatePolicy(step);
  if (step.action == kApplyOwn) ApplyOwn(step);
  if (step.action == kExpire && setup_.settings.cleans_up)
    cluster_.Patch(TriggerKey(step.trigger),
                   R"({"metadata":{"labels":{"cleanup.kyverno.io/ttl":"2020-01-01"}}})");
  if (step.action == kDeleteAudit) cluster_.Delete("clusterpolicies//audit");
  if (step.action == kOrphanJob) cluster_.Delete(job);
  if (step.action == kDeleteJob) cluster_.Delete(job, R"({"propagationPolicy":"Background"})");
  if (step.action == kPause || step.action == kResume) cluster_.Pause(step.action == kPause);
  cluster_.RunFor(step.wait);
}

}  // namespace portcullis::simulation
