#include "migrate/status.h"

#include <algorithm>
#include <set>
#include <utility>

#include "background/cluster/objects.h"
#include "controllers/kyverno_watch.h"
#include "doc/accessors.h"
#include "kube/lease.h"
#include "migrate/protection.h"
#include "migrate/stages.h"

namespace portcullis::migrate {
namespace {

using Reasons = std::vector<std::string>;

constexpr std::string_view kAdmissionGroup = "admissionregistration.k8s.io";

// Returns whether an UpdateRequest deletes the objects of a removed rule. Such a request already
// lists the generated objects before it has run.
bool DeletesWithRule(const Value& request) {
  return !doc::Items(MapAt(request, "status"), "generatedResources").empty() &&
         std::ranges::any_of(
             doc::Items(MapAt(request, "spec"), "ruleContext"),
             [](const Value& entry) { return doc::BoolAt(entry, {"deleteDownstream"}); });
}

// Returns whether the configuration has a webhook that serves policies. Kyverno registers the
// webhook that protects its labels even before it has loaded a policy.
bool HasWebhookForPolicies(const Value& configuration) {
  return std::ranges::any_of(doc::Items(configuration, "webhooks"), [](const Value& webhook) {
    return webhook.StringAt("name") != "protect-generation-labels.kyverno.svc";
  });
}

// Returns whether this server only records work, and leaves running it to the controllers' own
// Deployment.
bool DelegatesControllers(const Program& program) {
  return program.Flag("controllers-role") == "webhook";
}

class StatusReader {
 public:
  StatusReader(background::ClusterClient& client, const Installation& found)
      : client_(client), kyverno_(found.kyverno), portcullis_(found.portcullis) {}

  base::Result<Status> Read(const std::string& kyverno_namespace) {
    PC_TRY(ReadPortcullis());
    PC_TRY(ReadWebhooks("validating"));
    PC_TRY(ReadWebhooks("mutating"));
    PC_TRY(ReadKyverno(kyverno_.ns.empty() ? kyverno_namespace : kyverno_.ns));
    PC_TRY(ReadKyvernoLeases());
    PC_TRY(ReadPolicyGuard());
    if (out_.Phase() == "done") {
      PC_ASSIGN(out_.prunable, PrunableDefinitions(client_));
    }
    return std::move(out_);
  }

 private:
  base::Result<void> ForEachLivePod(const std::string& ns, std::string_view selector,
                                    const std::function<void(const Value&)>& visit) {
    return ListAll(client_, "", "pods", {.ns = ns, .label_selector = selector},
                   [&](const Value& pod) {
                     const std::string_view phase = MapAt(pod, "status").StringAt("phase");
                     if (phase != "Succeeded" && phase != "Failed") visit(pod);
                   });
  }

  base::Result<Value> GetLease(const std::string& ns, std::string_view name) {
    return client_.Get(
        "/apis/coordination.k8s.io/v1/namespaces/" + ns + "/leases/" + std::string(name), arena_);
  }

  void NoteControllers(const Program& program) {
    if (program.Flag("controllers").empty()) return;
    out_.has_controllers = true;
    if (!program.Switch("pause-controllers", false)) lacks_pause_flag_ = true;
  }

  void CheckRollout(const Deployment& deployment) {
    NoteControllers(deployment.program());
    if (deployment.IsRolledOut()) return;
    std::string reason = Describe(deployment.object) + " is not rolled out";
    for (const Value& condition : doc::Items(MapAt(deployment.object, "status"), "conditions")) {
      if (condition.StringAt("type") == "ReplicaFailure")
        reason.append(": ").append(condition.StringAt("message"));
    }
    out_.portcullis_is_ready.push_back(std::move(reason));
  }

  base::Result<void> ReadPortcullis() {
    Reasons& enforces = out_.portcullis_enforces;
    PC_TRY(ForEachLivePod(portcullis_.ns,
                          "app.kubernetes.io/name in (portcullis,portcullis-controllers)",
                          [&](const Value& pod) {
                            const Program program(MapAt(pod, "spec"));
                            NoteControllers(program);
                            if (program.Switch("observe", false))
                              enforces.assign({Describe(pod) + " only observes"});
                          }));
    if (portcullis_.worker) CheckRollout(*portcullis_.worker);
    out_.has_portcullis = portcullis_.webhook.has_value();
    if (!portcullis_.webhook) {
      enforces = out_.portcullis_is_ready = {"Portcullis is not installed in the namespace " +
                                             portcullis_.ns + "; run observe.sh"};
      return {};
    }
    CheckRollout(*portcullis_.webhook);
    out_.lacks_worker = !portcullis_.worker && DelegatesControllers(portcullis_.webhook->program());
    out_.observes = portcullis_.webhook->program().Switch("observe", false);
    out_.plans_to_stop_predicting = portcullis_.webhook->program().Switch("predict-kyverno", false);
    if (out_.observes) enforces = {"Portcullis only observes"};
    if (!portcullis_.webhook->IsAvailable())
      enforces.emplace_back("Portcullis has no available Pod");
    PC_ASSIGN(const Value lease, GetLease(portcullis_.ns, "portcullis"));
    out_.is_paused = (!lease.is_null() && kube::PausesControllers(lease)) ||
                     (out_.has_controllers && !lacks_pause_flag_);
    out_.has_emergency_stop = AnnotationOf(lease, kube::kSwitch) == "off";
    if (out_.has_emergency_stop) {
      enforces.emplace_back("the emergency stop of Portcullis is on");
      out_.portcullis_is_ready.push_back(enforces.back());
    }
    PC_ASSIGN(const Value leader, GetLease(portcullis_.ns, "portcullis-controllers"));
    constexpr std::int64_t kLongestSilenceSeconds = 60;
    const Value spec = MapAt(leader, "spec");
    // A leader that is deleted together with its permissions cannot release its Lease.
    out_.has_leader = !out_.lacks_worker && !spec.StringAt("holderIdentity").empty() &&
                      client_.NowSeconds() - background::SecondsOf(spec.StringAt("renewTime")) <=
                          kLongestSilenceSeconds;
    return {};
  }

  // `type` is "validating" or "mutating".
  base::Result<void> ReadWebhooks(const std::string& type) {
    const std::string plural = type + "webhookconfigurations";
    PC_ASSIGN(
        const Value own,
        client_.Get("/apis/admissionregistration.k8s.io/v1/" + plural + "/portcullis", arena_));
    if (out_.has_portcullis && own.is_null() && type == "validating") {
      out_.portcullis_enforces.emplace_back("Portcullis has not registered its webhooks");
      out_.portcullis_is_ready.push_back(out_.portcullis_enforces.back());
    }
    if (!out_.observes && AnnotationOf(own, "portcullis/mode") == "observe")
      out_.portcullis_enforces.push_back("the " + type + " webhooks of Portcullis still fail open");

    // Kyverno may register empty configurations while it starts. If one stays empty for this many
    // seconds, Kyverno has no policies for it.
    constexpr std::int64_t kStartupSeconds = 30;
    const std::string name = "kyverno-resource-" + type + "-webhook-cfg";
    bool is_registered = false;
    PC_TRY(ListAll(client_, kAdmissionGroup, plural, {.label_selector = kKyvernoWebhookLabel},
                   [&](const Value& configuration) {
                     has_kyverno_webhooks_ = true;
                     if (NameOf(configuration) != name) return;
                     const std::int64_t created = background::CreationOf(configuration).seconds;
                     is_registered = HasWebhookForPolicies(configuration) || own.is_null() ||
                                     client_.NowSeconds() - created > kStartupSeconds;
                   }));
    if (!is_registered) out_.kyverno_enforces.push_back("Kyverno has not registered " + name);
    return {};
  }

  base::Result<void> ReadKyverno(const std::string& ns) {
    Reasons& stopped = out_.kyverno_is_stopped;
    out_.has_kyverno = !kyverno_.ns.empty();
    for (const Component component : kComponents) {
      const std::optional<Deployment>& deployment = kyverno_[component];
      if (!deployment) continue;
      const bool runs = deployment->replicas() != 0;
      if (runs) stopped.push_back(Describe(deployment->object) + " is not scaled to 0");
      if (component == Component::kAdmission) continue;
      out_.kyverno_runs_controllers = out_.kyverno_runs_controllers || runs;
      out_.kyverno_lacks_controllers =
          out_.kyverno_lacks_controllers || (deployment->is_used && !runs);
    }
    const bool is_scaled_down = stopped.empty();
    if (!ns.empty()) {
      PC_TRY(ForEachLivePod(ns, kKyvernoPods, [&](const Value& pod) {
        if (!Program(MapAt(pod, "spec")).is_kyverno()) return;
        if (is_scaled_down) stopped.push_back(Describe(pod) + " has not stopped");
        if (LabelsOf(pod).StringAt("app.kubernetes.io/component") !=
            ComponentName(Component::kAdmission))
          out_.kyverno_runs_controllers = true;
      }));
    }
    if (has_kyverno_webhooks_) stopped.emplace_back("Kyverno has webhook configurations");
    if (!kyverno_[Component::kAdmission] || !kyverno_.admission().IsAvailable()) {
      out_.kyverno_enforces = {"Kyverno's admission controller has no available Pod"};
      out_.kyverno_has_dead_webhooks = has_kyverno_webhooks_;
    }
    if (!kyverno_.Uses(Component::kBackground)) return {};
    out_.kyverno_protects_labels =
        kyverno_[Component::kAdmission] && kyverno_.ProtectsGenerationLabels();
    out_.kyverno_trusts_portcullis =
        kyverno_.ProgramOf(Component::kAdmission)
            .Flag("backgroundServiceAccountName")
            .starts_with("system:serviceaccount:" + portcullis_.ns + ":portcullis");
    return CountPendingRequests();
  }

  // Works out from Kyverno's Leases whether the controllers of Portcullis wait for Kyverno, in the
  // same way as `serve` does.
  base::Result<void> ReadKyvernoLeases() {
    if (!portcullis_.webhook || !out_.kyverno_runs_controllers) return {};
    const Program own = portcullis_.webhook->program();
    const std::string config = own.Flag("kyverno-config", "kyverno/kyverno");
    const std::string ns = own.Flag("kyverno-namespace", config.substr(0, config.find('/')));
    const auto enabled = controllers::Selection::Parse(CommaItems(own.Flag("controllers")));
    if (!enabled.ok() || !own.Switch("kyverno-compat", false)) return {};
    for (const std::string_view name : controllers::KyvernoLeasesFor(*enabled)) {
      PC_ASSIGN(const Value lease, GetLease(ns, name));
      out_.waits_for_kyverno =
          out_.waits_for_kyverno || controllers::SecondsHeld(lease, client_.NowSeconds()) > 0;
    }
    return {};
  }

  // Finds out whether keep-policies.yaml, a ValidatingAdmissionPolicy and its binding, is applied.
  base::Result<void> ReadPolicyGuard() {
    out_.keeps_policies = true;
    for (const std::string plural :
         {"validatingadmissionpolicies", "validatingadmissionpolicybindings"}) {
      PC_ASSIGN(const Value part, client_.Get("/apis/admissionregistration.k8s.io/v1/" + plural +
                                                  "/portcullis-keep-policies",
                                              arena_));
      out_.keeps_policies = out_.keeps_policies && !part.is_null();
    }
    return {};
  }

  // Counts Kyverno's pending UpdateRequests. A request whose policy is gone can never run, so it is
  // left out.
  base::Result<void> CountPendingRequests() {
    std::multiset<std::string> policies;  // as NAME or NAMESPACE/NAME
    const Deployment& background = *kyverno_[Component::kBackground];
    const bool is_working = background.replicas() != 0 && background.IsAvailable();
    PC_TRY(ListAll(
        client_, "kyverno.io", "updaterequests", {.ns = kyverno_.ns}, [&](const Value& request) {
          const std::string_view state = MapAt(request, "status").StringAt("state");
          if (state == "Completed" || state == "Skip") return;
          policies.emplace(MapAt(request, "spec").StringAt("policy"));
          if (is_working && DeletesWithRule(request))
            out_.kyverno_may_stop.push_back(
                "Kyverno is still deleting the objects of a removed rule: " + Describe(request));
        }));
    if (policies.empty()) return {};
    const auto count = [&](const Value& policy) {
      const std::string ns(MetadataField(policy, "namespace"));
      out_.pending_requests += policies.erase((ns.empty() ? "" : ns + "/") + NameOf(policy));
    };
    for (const std::string_view plural : {"clusterpolicies", "policies"})
      PC_TRY(ListAll(client_, "kyverno.io", plural, {.metadata_only = true}, count));
    for (const std::string_view plural : {"generatingpolicies", "namespacedgeneratingpolicies",
                                          "mutatingpolicies", "namespacedmutatingpolicies"})
      PC_TRY(ListAll(client_, "policies.kyverno.io", plural, {.metadata_only = true}, count));
    return {};
  }

  background::ClusterClient& client_;
  const Kyverno& kyverno_;
  const Portcullis& portcullis_;
  base::Arena arena_;
  bool has_kyverno_webhooks_ = false;
  // True if some Pod or Deployment has controllers, but no --pause-controllers.
  bool lacks_pause_flag_ = false;
  Status out_;
};

// Returns whether the controllers of Portcullis run as soon as they have a leader.
bool MayRunControllers(const Status& status) {
  return status.has_controllers && !status.is_paused && !status.waits_for_kyverno;
}

Reasons Engines(bool kyverno, bool portcullis) {
  Reasons out;
  if (kyverno) out.emplace_back("kyverno");
  if (portcullis) out.emplace_back("portcullis");
  return out;
}

}  // namespace

std::string_view ScriptOf(Step step) {
  constexpr std::string_view kScripts[] = {"observe.sh",        "cut-over.sh",
                                           "cut-over.sh",       "cut-over.sh",
                                           "uninstall.sh",      "rollback.sh",
                                           "rollback.sh",       "",
                                           "finish.sh",         "",
                                           "stop-predicting.sh"};
  return kScripts[static_cast<std::size_t>(step)];
}

std::string CommitOf(Step step) {
  const auto commit = [](Stage stage) { return std::string("commit ").append(FileOf(stage)); };
  switch (step) {
    case Step::kObserve:
      return commit(Stage::kObserve);
    case Step::kEnforce:
      return commit(Stage::kEnforce);
    case Step::kStopKyverno:
      return "stop-kyverno.sh";
    case Step::kStartControllers:
      return commit(Stage::kControllers);
    case Step::kUninstall:
      return commit(Stage::kWithoutKyverno) + ", then uninstall.sh";
    case Step::kFinish:
      return "remove Kyverno from Git, then finish.sh";
    case Step::kStopPredicting:
      return "stop-predicting.sh, then " + commit(Stage::kWithoutPrediction);
    default:
      return std::string(ScriptOf(step));
  }
}

Reasons Status::Enforcing() const {
  return Engines(kyverno_enforces.empty(), portcullis_enforces.empty());
}

Reasons Status::RunningControllers() const {
  return Engines(kyverno_runs_controllers, has_leader && MayRunControllers(*this));
}

Step Status::Next() const {
  if (!has_kyverno && keeps_policies) return Step::kFinish;
  if (!has_kyverno) return plans_to_stop_predicting ? Step::kStopPredicting : Step::kNone;
  if (!has_portcullis) return Step::kObserve;
  if (observes) return kyverno_lacks_controllers ? Step::kStartKyvernoControllers : Step::kEnforce;
  // A rollback has stopped after it handed admission back, and before it started the controllers.
  if (has_emergency_stop && kyverno_enforces.empty() && kyverno_lacks_controllers)
    return Step::kRollBack;
  if (!kyverno_is_stopped.empty()) return Step::kStopKyverno;
  return is_paused || !has_controllers ? Step::kStartControllers : Step::kUninstall;
}

std::string_view Status::Phase() const {
  switch (Next()) {
    case Step::kNone:
    case Step::kFinish:
    case Step::kStopPredicting:
      return has_portcullis ? "done" : "none";
    case Step::kObserve:
      return "kyverno";
    case Step::kEnforce:
      return "observing";
    case Step::kUninstall:
      return "portcullis";
    default:
      return "handing-over";
  }
}

Reasons Status::Obstacles(Step step) const {
  Reasons out;
  const auto add = [&out](const Reasons& reasons) {
    for (const std::string& reason : reasons) {
      if (std::ranges::count(out, reason) == 0) out.push_back(reason);
    }
  };
  if (has_portcullis && !has_kyverno && (step == Step::kEnforce || step == Step::kStopKyverno)) {
    return {
        "Kyverno is no longer installed, so there is nothing to take over. Change the release of "
        "Portcullis with helm upgrade or a commit instead"};
  }
  switch (step) {
    case Step::kNone:
    case Step::kRollBack:
      return {};
    case Step::kObserve:
      return kyverno_enforces;
    case Step::kEnforce:
      // A cut-over that has begun can always be run again, also to repair its rollout.
      return observes || !has_portcullis ? portcullis_is_ready : Reasons();
    case Step::kStartKyvernoControllers:
      if (has_controllers) add({"Portcullis still has controllers"});
      return out;
    case Step::kRemoveFromGit:
    case Step::kFinish:
    case Step::kStopPredicting:
      if (has_kyverno) add({"Kyverno is still installed; run uninstall.sh"});
      add(portcullis_enforces);
      return out;
    case Step::kUninstall:
      if (is_paused) add({"the controllers of Portcullis are paused"});
      if (pending_requests != 0)
        add({"UpdateRequests of Kyverno are pending: " + std::to_string(pending_requests)});
      [[fallthrough]];
    case Step::kStartControllers:
      add(kyverno_is_stopped);
      [[fallthrough]];
    case Step::kStopKyverno:
      add(kyverno_may_stop);
      add(portcullis_enforces);
      add(portcullis_is_ready);
      if (has_portcullis && !observes && (!has_controllers || !has_leader))
        add({"no Pod of Portcullis is ready to run the controllers"});
  }
  return out;
}

Reasons Status::Problems() const {
  Reasons out = prunable;
  if (Enforcing().empty())
    out.emplace_back(has_kyverno || has_portcullis ? "no engine enforces"
                                                   : "neither Kyverno nor Portcullis is installed");
  if (kyverno_runs_controllers && MayRunControllers(*this))
    out.emplace_back("both engines run controllers; run cut-over.sh or rollback.sh");
  if (kyverno_runs_controllers && kyverno_trusts_portcullis)
    out.emplace_back(
        "an unfinished rollback keeps Kyverno from generating objects; run rollback.sh");
  if (is_paused && Phase() == "done")
    out.emplace_back("no engine runs controllers, because those of Portcullis are paused");
  if (lacks_worker)
    out.emplace_back(
        "the Deployment portcullis-controllers is missing; deploy the values that enable the "
        "controllers again");
  if (kyverno_has_dead_webhooks)
    out.emplace_back("no Pod answers Kyverno's webhooks, so requests may be rejected");
  return out;
}

base::Result<Status> ReadStatus(background::ClusterClient& client, const Installation& found,
                                const std::string& kyverno_namespace) {
  return StatusReader(client, found).Read(kyverno_namespace);
}

}  // namespace portcullis::migrate
