#include "operator_history.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <ranges>
#include <utility>

#include "change_history.h"
#include "json/json.h"
#include "judge/rules.h"
#include "project_history.h"

namespace portcullis::simulation {
namespace {

struct OperatorActionInfo {
  const char* name;
  unsigned weight;
};
// In the order of OperatorAction.
constexpr std::array<OperatorActionInfo, static_cast<std::size_t>(OperatorAction::kFault)>
    kOperatorActions = {{
        {"toggle-trigger", 4},
        {"replace", 6},
        {"replace-changed", 3},
        {"orphan", 3},
        {"toggle-finalizer", 2},
        {"toggle-plan", 2},
        {"toggle-premium", 1},
        {"resize", 3},
        {"set-members", 4},
        {"restore", 2},
        {"restore-over", 2},
        {"hand-over", 2},
        {"toggle-database-finalizer", 1},
        {"apply-manifest", 2},
        {"opt-out-and-apply", 2},
        {"apply-label", 2},
        {"toggle-exception", 3},
        {"toggle-mistake", 2},
        {"revert-mistake", 3},
    }};

// A replica learns of a pause, or generates a trigger's objects, within this many milliseconds.
constexpr std::uint64_t kUntilNoticed = 3000;
// A real Namespace takes seconds to go, so its successor has a later timestamp than all that was
// generated for it. The simulated one goes at once, so the history waits this long instead.
constexpr std::uint64_t kUntilNameIsFree = 1500;

}  // namespace

std::string OperatorStep::Home() const {
  return (TriggerKindOf(policy) == "Project" ? "p-" : "n-") + std::to_string(number);
}

std::string OperatorStep::TriggerKey() const {
  const std::string_view kind = TriggerKindOf(policy);
  if (kind == "Deployment") return Fill("deployments/%1/app", {Home()});
  return (kind == "Project" ? "projects//" : "namespaces//") + Home();
}

std::string OperatorStep::Describe() const {
  if (action == OperatorAction::kFault) return Step{.action = fault, .wait = wait}.Describe();
  return Fill("%1 %2 %3, choice %4, gap %5 ms, then %6 ms",
              {kOperatorActions[static_cast<std::size_t>(action)].name, policy, TriggerKey(),
               std::to_string(choice), std::to_string(gap), std::to_string(wait)});
}

OperatorHistory OperatorHistory::Draw(std::uint64_t seed) {
  using enum Action;
  constexpr int kSteps = 12;
  constexpr std::array<std::uint64_t, 6> kGaps = {0, 0, 300, 4000, 9000, 14'000};
  constexpr std::array<std::uint64_t, 6> kWaits = {0, 30, 1000, 4000, 4000, 15'000};
  constexpr std::array kFaults = {kRestart,     kRestart, kCrash,         kErrors, kCutOff,
                                  kLostAnswers, kLag,     kExpireHistory, kHeal,   kHeal};
  Dice dice(~seed);
  OperatorHistory out{
      .settings = {.slow_creations = SlowCreationsOf(seed), .slow_validation = dice.Chance(50)},
      .style = {dice.Chance(50), dice.Chance(40), dice.Chance(25), dice.Chance(50)},
      .reads_requester = dice.Chance(30),
      .marks_secrets = dice.Chance(40),
      .keeps_managed_fields = dice.Chance(60)};
  const bool has_faults = dice.Chance(40);
  std::vector<OperatorAction> choices;
  for (std::size_t i = 0; i < kOperatorActions.size(); ++i)
    choices.insert(choices.end(), kOperatorActions[i].weight, static_cast<OperatorAction>(i));
  const auto any_of = [&](const auto& items) { return items[dice.Below(items.size())]; };
  // Many steps concern one trigger, so that they meet each other.
  const std::string_view favourite = any_of(kOperatorPolicies);
  for (int i = 0; i < kSteps; ++i) {
    OperatorStep step{has_faults && dice.Chance(15) ? OperatorAction::kFault : any_of(choices),
                      dice.Chance(40) ? favourite : any_of(kOperatorPolicies),
                      dice.Chance(75) ? 0 : 1,
                      static_cast<unsigned>(dice.Below(12)),
                      has_faults ? any_of(kFaults) : kHeal,
                      any_of(kGaps),
                      any_of(kWaits)};
    if (step.action == OperatorAction::kSetMembers) step.policy = "members";
    if (step.action == OperatorAction::kOrphan) step.policy = "workload";
    if (step.action == OperatorAction::kTogglePremium) step.policy = "limits";
    out.steps.push_back(step);
  }
  return out;
}

std::string OperatorHistory::DescribeSetup() const {
  std::string out = style.is_cel ? "cel" : "classic";
  for (const auto& [name, is_on] : std::initializer_list<std::pair<const char*, bool>>{
           {"generateExisting", style.generates_existing},
           {"useServerSideApply", style.uses_server_side_apply},
           {"owned-claim", style.sets_owner},
           {"requester", reads_requester},
           {"mutate-existing", marks_secrets},
           {"restored-managed-fields", keeps_managed_fields},
           {"slow-validation", settings.slow_validation}}) {
    if (is_on) out += Fill(" %1", {name});
  }
  return out;
}

OperatorActor::OperatorActor(Cluster& cluster, const OperatorHistory& history)
    : cluster_(cluster), history_(history) {
  constexpr std::uint64_t kUntilLeading = 5000;
  PrepareProjects(cluster);
  ServeExceptions(cluster.server(), history.style.is_cel);
  // The API server takes a namespace for existing until it has been deleted.
  for (const std::string name : {"p-0", "p-1"}) {
    cluster.Create(Fill(R"({"kind":"Namespace","metadata":{"name":"%1"}})", {name}));
    Remove("namespaces//" + name);
  }
  cluster.Create(R"({"kind":"Secret","metadata":{"namespace":"store","name":"login"},
      "stringData":{"v":"shared"}})");
  for (const std::string_view policy : kOperatorPolicies)
    cluster.Create(OperatorPolicy(history.style, policy));
  for (const std::string_view policy : kRequesterPolicies) {
    if (history.reads_requester) cluster.Create(OperatorPolicy(history.style, policy));
  }
  if (history.marks_secrets) cluster.Create(MarkingPolicy());
  cluster.StartReplicas();
  cluster.RunFor(kUntilLeading);
  for (const std::string_view policy : {"space", "tenant", "workload"}) {
    for (const int number : {0, 1}) CreateTrigger({.policy = policy, .number = number});
  }
  cluster.RunFor(2 * kUntilNoticed);
}

std::vector<Value> OperatorActor::ObjectsOf(const Value& trigger) {
  std::vector<Value> out;
  for (const Value& object : std::views::values(cluster_.server().objects())) {
    if (!trigger.is_null() && TriggerUidOf(object) == UidOf(trigger)) out.push_back(object);
  }
  return out;
}

Value OperatorActor::Saved(const Value& object) {
  base::Arena& arena = cluster_.server().arena();
  Value out = doc::WithoutEntry(arena, object, "status");
  for (const char* field : {"uid", "resourceVersion", "creationTimestamp", "generation",
                            "deletionTimestamp", "finalizers", "ownerReferences"})
    out = background::WithMetadata(out, field, {}, arena);
  return out;
}

bool OperatorActor::Remove(const std::string& key, const std::string& options) {
  constexpr std::uint64_t kPoll = 100;
  if (!cluster_.Delete(key, options).ok()) return false;
  for (std::uint64_t waited = 0; waited < kUntilNoticed && !Find(key).is_null(); waited += kPoll)
    cluster_.RunFor(kPoll);
  return Find(key).is_null();
}

void OperatorActor::CreateTrigger(const OperatorStep& step) {
  const std::string_view kind = TriggerKindOf(step.policy);
  if (kind == "Namespace") cluster_.RunFor(kUntilNameIsFree);
  const std::string size = Next();
  const std::string_view spec = kind == "Project" ? R"(,"spec":{"members":"ann,bob"})"
                                : kind == "Deployment"
                                    ? R"(,"spec":{"template":{"metadata":{"labels":{"a":"b"}}}})"
                                    : "";
  cluster_.Create(
      Fill(R"({"kind":"%1","metadata":{%2,"labels":{"plan":"yes","size":"%3"}}%4})",
           {kind,
            Fill(kind == "Deployment" ? R"("namespace":"%1","name":"app")" : R"("name":"%1")",
                 {step.Home()}),
            size, spec}),
      "user-" + size);
}

void OperatorActor::ToggleLabel(const std::string& key, std::string_view label) {
  const bool has_it = LabelsOf(Find(key)).Find(label) != nullptr;
  cluster_.Patch(
      key, Fill(R"({"metadata":{"labels":{"%1":%2}}})", {label, has_it ? "null" : R"("yes")"}), {},
      "user-" + Next());
}

void OperatorActor::ToggleFinalizer(const std::string& key) {
  const Value object = Find(key);
  if (background::IsTerminating(object) && !HasFinalizers(object)) return;
  cluster_.Patch(key, Fill(R"({"metadata":{"finalizers":%1}})",
                           {HasFinalizers(object) ? "null" : R"(["example.com/cleanup"])"}));
}

void OperatorActor::RemoveFinalizers() {
  for (const auto& [key, object] : Objects(cluster_.server().objects())) {
    if (HasFinalizers(Find(key))) ToggleFinalizer(key);
  }
}

void OperatorActor::Replace(const OperatorStep& step) {
  using enum OperatorAction;
  base::Arena& arena = cluster_.server().arena();
  const std::string key = step.TriggerKey();
  Value manifest = Find(key);
  if (manifest.is_null()) return CreateTrigger(step);
  // The only annotation of a trigger is a Deployment's revision, which its manifest lacks.
  for (const char* field : {"managedFields", "annotations"})
    manifest = background::WithMetadata(Saved(manifest), field, {}, arena);
  if (step.action == kReplaceChanged) {
    const Value size = doc::MakeString(arena, Next());
    manifest = background::WithMetadata(
        manifest, "labels", doc::WithEntry(arena, LabelsOf(manifest), "size", size), arena);
  }
  const std::string app = Fill("deployments/%1/app", {step.Home()});
  const bool had_app = !Find(app).is_null();
  const bool is_gone =
      Remove(key, step.action == kOrphan ? R"({"propagationPolicy":"Orphan"})" : "");
  if (!is_gone || (step.action == kOrphan && step.choice % 3 == 0)) return;
  cluster_.RunFor(step.gap + (key.starts_with("namespaces/") ? kUntilNameIsFree : 0));
  cluster_.Create(json::ToString(manifest), "user-" + Next());
  if (had_app && key != app) CreateTrigger({.policy = "workload", .number = step.number});
}

void OperatorActor::Resize(const OperatorStep& step) {
  constexpr int kQuickPatches = 4;
  const auto labels = [&] { return Fill(R"("labels":{"size":"%1"})", {Next()}); };
  if (step.choice % 2 == 0) {
    cluster_.ServerSideApply(step.TriggerKey(), Fill(R"({"metadata":{%1}})", {labels()}), "flux");
    return;
  }
  // A rollout gives a Deployment its next revision.
  if (TriggerKindOf(step.policy) == "Deployment")
    cluster_.Patch(step.TriggerKey(),
                   Fill(R"({"spec":{"template":{"metadata":{%1}}}})", {labels()}));
  for (int i = 0; i < kQuickPatches; ++i)
    cluster_.Patch(step.TriggerKey(), Fill(R"({"metadata":{%1}})", {labels()}), {}, "user-0");
}

void OperatorActor::Restore(const OperatorStep& step) {
  // Within a minute of its last write, a restored object cannot be told from a slow admission.
  constexpr std::uint64_t kUntilRestored = 65'000;
  const Value trigger = Find(step.TriggerKey());
  std::vector<Value> backup = ObjectsOf(trigger);
  if (trigger.StringAt("kind") == "Namespace") {
    // One restore in three leaves out the Deployment, but not its objects.
    const Value app = Find(Fill("deployments/%1/app", {step.Home()}));
    backup.append_range(ObjectsOf(app));
    if (!app.is_null() && step.choice % 3 != 0) backup.insert(backup.begin(), app);
  }
  backup.insert(step.choice % 2 == 0 ? backup.begin() : backup.end(), trigger);
  std::ranges::stable_partition(
      backup, [](const Value& object) { return object.StringAt("kind") == "Namespace"; });
  if (!Remove(step.TriggerKey())) return;
  cluster_.RunFor(kUntilRestored);

  const bool pauses = step.action == OperatorAction::kRestore;
  if (pauses) {
    cluster_.Pause(true);
    cluster_.RunFor(kUntilNoticed);
  }
  for (const Value& object : backup) {
    Value saved = Saved(object);
    if (Find(KeyOfObject(saved)).is_null()) {
      cluster_.Restore(saved, history_.keeps_managed_fields, kBackupUser);
    } else if (!pauses) {
      // Velero does this with `--existing-resource-policy=update`.
      if (!history_.keeps_managed_fields)
        saved = background::WithMetadata(saved, "managedFields", {}, cluster_.server().arena());
      cluster_.Patch(KeyOfObject(saved), json::ToString(saved), {}, kBackupUser);
    }
    if (!pauses && PolicyOf(saved).empty()) cluster_.RunFor(step.gap);
  }
  if (pauses) cluster_.Pause(false);
}

void OperatorActor::HandOver(const Value& trigger) {
  for (const auto& [key, object] : Objects(cluster_.server().objects())) {
    const auto names = [&](std::string_view label, std::string_view value) {
      return LabelsOf(object).StringAt(Fill("generate.kyverno.io/trigger-%1", {label})) == value;
    };
    if (!trigger.is_null() && names("name", MetadataField(trigger, "name")) &&
        names("namespace", MetadataField(trigger, "namespace")) && !names("uid", UidOf(trigger)))
      cluster_.Patch(key,
                     Fill(R"({"metadata":{"labels":{"generate.kyverno.io/trigger-uid":"%1"}}})",
                          {UidOf(trigger)}));
  }
}

void OperatorActor::Apply(const OperatorStep& step) {
  using enum OperatorAction;
  std::vector<Value> objects = ObjectsOf(Find(step.TriggerKey()));
  std::erase_if(objects, [&](const Value& object) { return PolicyOf(object) != step.policy; });
  if (objects.empty()) return;
  const Value object = objects[step.choice / 3 % objects.size()];
  const std::string key = KeyOfObject(object);
  const std::string_view kind = object.StringAt("kind");
  // The value is valid base64, as a Secret needs.
  const std::string value = Fill("own%1", {std::to_string(10'000 + ++serial_)});
  const std::string content =
      kind == "RoleBinding" ? Fill(R"("subjects":[{"kind":"User","name":"%1"}])", {value})
      : kind == "Secret" || kind == "ConfigMap" ? Fill(R"("data":{"v":"%1"})", {value})
                                                : Fill(R"("spec":{"v":"%1"})", {value});
  if (step.action == kOptOutAndApply) {
    cluster_.Pause(true);
    cluster_.RunFor(kUntilNoticed);
    cluster_.Patch(step.TriggerKey(), R"({"metadata":{"labels":{"plan":null}}})");
  }
  // A Namespace has no content but its labels.
  if (step.action == kApplyLabel || kind == "Namespace" ||
      (step.action == kOptOutAndApply && step.choice % 3 == 0)) {
    cluster_.ServerSideApply(
        key, Fill(R"({"metadata":{"labels":{"%1backup":"%2"}}})", {kToolPrefix, value}), "tool");
  } else if (step.choice % 3 == 1) {
    cluster_.Patch(
        key, Fill(R"({"metadata":{"annotations":{"%1":"%2"}},%3})", {kLastApplied, value, content}),
        {}, kApplyingUser);
  } else {
    cluster_.ServerSideApply(key, Fill("{%1}", {content}), "kubectl");
  }
  if (step.action == kOptOutAndApply) cluster_.Pause(false);
}

void OperatorActor::SetMistake(std::string_view policy, Mistake mistake) {
  mistakes_[policy] = mistake;
  cluster_.Patch(
      Fill("%1policies//%2", {history_.style.IsCel(policy) ? "generating" : "cluster", policy}),
      OperatorPolicy(history_.style, policy, mistake));
}

void OperatorActor::PlayOnPolicy(const OperatorStep& step) {
  using enum OperatorAction;
  const Mistake mistake = step.choice % 2 == 0 ? Mistake::kInSelector : Mistake::kInMatchConditions;
  if (step.action == kToggleMistake)
    SetMistake(step.policy, mistakes_[step.policy] == Mistake::kNone ? mistake : Mistake::kNone);
  if (step.action == kRevertMistake) {
    SetMistake(step.policy, mistake);
    cluster_.RunFor(step.gap);
    PlayFault(cluster_, step.fault);
    cluster_.RunFor(step.gap);
    SetMistake(step.policy, Mistake::kNone);
  }
  // The API server serves only one kind of exception.
  if (step.action == kToggleException &&
      history_.style.IsCel(step.policy) == history_.style.is_cel &&
      !cluster_.Delete(Fill("policyexceptions/store/%1-%2", {step.policy, step.Home()})).ok())
    cluster_.Create(OperatorException(history_.style, step.policy, step.Home()));
}

void OperatorActor::Play(const OperatorStep& step) {
  using enum OperatorAction;
  constexpr std::array kMembers = {"null", R"("ann")", "null", R"("bob,cy")"};
  const OperatorAction action = step.action;
  const std::string key = step.TriggerKey();
  if (action == kToggleTrigger && !cluster_.Delete(key).ok()) CreateTrigger(step);
  if (action == kReplace || action == kReplaceChanged || action == kOrphan) Replace(step);
  // The simulated API server does not let a finalizer in its metadata delay a Namespace.
  if (action == kToggleFinalizer && !key.starts_with("namespaces/")) ToggleFinalizer(key);
  if (action == kTogglePlan) ToggleLabel(key, "plan");
  if (action == kTogglePremium) ToggleLabel(key, "premium");
  if (action == kResize) Resize(step);
  if (action == kSetMembers)
    cluster_.Patch(key, Fill(R"({"spec":{"members":%1}})", {kMembers[step.choice % 4]}));
  if (action == kRestore || action == kRestoreOver) Restore(step);
  if (action == kHandOver) HandOver(Find(key));
  if (action == kToggleDatabaseFinalizer)
    ToggleFinalizer(
        Fill("databases/store/%1-%2", {key.starts_with("proj") ? "db" : "app", step.Home()}));
  if (action >= kApplyManifest && action <= kApplyLabel) Apply(step);
  if (action >= kToggleException && action <= kRevertMistake) PlayOnPolicy(step);
  if (action == kFault) PlayFault(cluster_, step.fault);
  cluster_.RunFor(step.wait);
}

}  // namespace portcullis::simulation
