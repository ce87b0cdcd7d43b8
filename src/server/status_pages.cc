#include "server/status_pages.h"
#include "background/runtime.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "registry/service.h"

namespace portcullis::server {
namespace {

// Returns the reason for each policy that has the condition Reachable=False.
std::vector<std::string_view> UnreachablePolicies(const Generation& generation) {
  std::vector<std::string_view> out;
  if (generation.for_controllers == nullptr) return out;
  for (const auto& [path, policy] : generation.for_controllers->policies) {
    if (!policy.unreachable.empty()) out.emplace_back(policy.unreachable);
  }
  return out;
}

void AppendPolicies(const Generation& generation, std::string& out) {
  out += "generation " + std::to_string(generation.number) + "\n";
  out += "policies " + std::to_string(generation.counters.size()) + "\n";
  for (const BrokenPolicy& broken : generation.broken) {
    out.append(broken.kind).append(" ").append(broken.name).append(" cannot be used: ");
    out.append(broken.error.span.ToString()).append(": ").append(broken.error.message);
    out.append("; ").append(InsteadText(broken)).append("\n");
  }
  for (const lookup::Unreadable& item : generation.unreadable) {
    out.append(item.what).append(" cannot be read for ").append(item.reader.ToString());
    out.append(": ").append(item.why).append("\n");
  }
  for (const std::string& name : generation.idle) {
    out.append(name).append(" needs a background controller: it has no effect\n");
  }
  for (const std::string_view why : UnreachablePolicies(generation)) out.append(why).append("\n");
}

// Returns the number of resources that cannot be read. A resource counts once, even if several
// policies need it.
std::size_t UnreadableResources(const ServerState& state, const Generation& generation) {
  std::set<std::string_view> names;
  for (const lookup::Unreadable& item : generation.unreadable) names.insert(item.what);
  return names.size() + (state.background == nullptr ? 0 : state.background->unreadable_triggers());
}

// Returns the reason why the server is not ready, or null if it is ready.
const char* WhyNotReady(const ServerState& state, const Generation* generation) {
  if (generation == nullptr) return "no policies are loaded yet\n";
  if (state.draining.load(std::memory_order_relaxed)) return "stopping\n";
  if (state.registration.wanted && !state.registration.done)
    return "the webhooks are not registered yet\n";
  return nullptr;
}

std::vector<registry::KmsKeys::Health> KmsHealth(const ServerState& state) {
  const auto& access = state.cluster ? state.cluster : state.standalone;
  if (!access || access->remote == nullptr) return {};
  return access->remote->kms().HealthOfAll();
}

// Appends the problems of KMS keys. The scripts of `migrate plan` stop at a line that starts with
// "the KMS key", so that prefix must not change.
void AppendKmsKeys(const ServerState& state, std::string& out) {
  for (const registry::KmsKeys::Health& key : KmsHealth(state)) {
    if (key.is_pending) out += "the KMS key " + key.address + " is still being fetched\n";
    if (!key.problem.empty())
      out += "the KMS key " + key.address + " cannot be fetched: " + key.problem + "\n";
    if (!key.advice.empty()) out += key.advice + "\n";
  }
}

void AddKyvernoMetrics(const ServerState& state, telemetry::MetricsText& out) {
  out.Single("portcullis_kyverno_config_missing", "gauge", "1 if Kyverno's ConfigMap is missing.",
             state.lacks_kyverno_config ? 1 : 0);
  out.Single("portcullis_kyverno_running", "gauge", "1 if Kyverno runs while Portcullis enforces.",
             state.is_kyverno_running ? 1 : 0);
  if (state.kyverno_metrics) state.kyverno_metrics->AddTo(out);
}

}  // namespace

Readiness ReadinessOf(const ServerState& state, const Generation* generation, bool verbose) {
  const controllers::RegistrationStatus& registration = state.registration;
  const char* why_not = WhyNotReady(state, generation);
  const bool is_ready = why_not == nullptr;
  std::string out = is_ready ? "ok\n" : why_not;
  if (!verbose) return {is_ready, std::move(out)};
  if (state.observation) out += "observing only: no request is denied or changed\n";
  if (registration.is_off) out += "the webhooks are switched off: the emergency stop is on\n";
  if (state.lacks_kyverno_config) out += "the ConfigMap of --kyverno-config is missing\n";
  if (state.is_kyverno_running) out += "Kyverno is running too\n";
  if (state.waits_for_kyverno.load().value_or(false))
    out += "the controllers are paused until those of Kyverno have stopped\n";
  if (generation != nullptr) AppendPolicies(*generation, out);
  if (state.background != nullptr) out += state.background->Problems();
  AppendKmsKeys(state, out);
  out += state.sources.Text() + registration.troubles.Text() + registration.weakened.Text() +
         registration.not_called.Text();
  return {is_ready, std::move(out)};
}

std::string MetricsPage(const ServerState& state, const Generation* generation) {
  telemetry::MetricsText out;
  out.Begin("portcullis_build_info", "gauge", "Always 1, with the label version.");
  out.Sample({{"version", PORTCULLIS_VERSION}}, 1);
  if (state.is_webhook) {
    out.Single(
        "portcullis_webhook_ready", "gauge",
        "1 if this replica is ready for requests. Pods that run only the controllers lack it.",
        WhyNotReady(state, generation) == nullptr ? 1 : 0);
  }
  out.AddLoops(state.loops);
  out.Single("portcullis_exempt_requests_total", "counter",
             "Requests that a filter or an excluded user has exempted from all policies.",
             static_cast<double>(state.exempt_requests.load()));
  if (state.observation) state.observation->AddMetrics(out);
  out.Single("portcullis_mutated_replicasets_total", "counter",
             "New, owned ReplicaSets in which a policy has changed the Pod template. Their "
             "Deployment does not recognise them, and creates more.",
             static_cast<double>(state.mutated_replica_sets.load()));
  out.Single("portcullis_turned_away_connections_total", "counter",
             "Connections that were closed because there were too many.",
             static_cast<double>(state.turned_away.load(std::memory_order_relaxed)));
  if (state.cluster) {
    out.Begin("portcullis_access_reviews_total", "counter",
              "SubjectAccessReviews sent for policies, by answer: decided, forbidden or failed.");
    for (const auto& [answer, label] :
         {std::pair{lookup::AccessAnswer::State::kDecided, "decided"},
          std::pair{lookup::AccessAnswer::State::kForbidden, "forbidden"},
          std::pair{lookup::AccessAnswer::State::kFailed, "failed"}}) {
      out.Sample({{"answer", label}}, static_cast<double>(state.cluster->reviews.count(answer)));
    }
  }
  if (generation != nullptr) {
    out.AddPolicies(generation->counters);
    generation->exception_uses.AddMetrics(out);
    out.Single("portcullis_policy_generation", "gauge",
               "Generation number of the loaded policy set.",
               static_cast<double>(generation->number));
    out.Single("portcullis_policies", "gauge", "Policies in force.",
               static_cast<double>(generation->counters.size()));
    out.Begin(
        "portcullis_broken_policies", "gauge",
        "Invalid policies, by what applies instead: the last valid version (old_version), denial "
        "of matching requests (refusal), another policy of that name (namesake), or nothing.");
    for (const auto& [instead, label] :
         {std::pair{BrokenPolicy::Instead::kOldVersion, "old_version"},
          std::pair{BrokenPolicy::Instead::kRefusal, "refusal"},
          std::pair{BrokenPolicy::Instead::kNamesake, "namesake"},
          std::pair{BrokenPolicy::Instead::kNothing, "nothing"}}) {
      double count = 0;
      for (const BrokenPolicy& broken : generation->broken) count += broken.instead == instead;
      out.Sample({{"instead", label}}, count);
    }
    out.Single("portcullis_idle_policies", "gauge",
               "Generate, mutate-existing and cleanup policies whose controller is off.",
               static_cast<double>(generation->idle.size()));
    out.Single("portcullis_unreachable_policies", "gauge",
               "Policies that no admission request can reach, or that name only removed API "
               "versions of a resource.",
               static_cast<double>(UnreachablePolicies(*generation).size()));
    out.Single("portcullis_unreadable_resources", "gauge",
               "Resources that policies need but the server cannot read.",
               static_cast<double>(UnreadableResources(state, *generation)));
    constexpr double kNano = 1e-9;
    out.Single("portcullis_policy_load_seconds", "gauge", "Duration of the last policy load.",
               kNano * static_cast<double>(state.load_nanoseconds.load()));
  }
  out.Single("portcullis_source_problems", "gauge",
             "Errors reading policy sources; the loaded policies stay in force.",
             static_cast<double>(state.sources.count()));
  out.Single("portcullis_kms_key_problems", "gauge",
             "Signature keys that Portcullis cannot fetch from a KMS, as when the KMS denies "
             "access or is down.",
             static_cast<double>(std::ranges::count_if(
                 KmsHealth(state), [](const auto& key) { return !key.problem.empty(); })));
  if (state.background != nullptr) state.background->AddMetrics(out);
  if (const controllers::RegistrationStatus& registration = state.registration;
      registration.wanted) {
    out.Single("portcullis_registration_leader", "gauge",
               "1 if this replica writes the webhook configurations.", registration.leads ? 1 : 0);
    out.Single("portcullis_registration_problems", "gauge",
               "Errors reconciling the webhooks or certificate; see the log.",
               static_cast<double>(registration.troubles.count()));
    out.Single("portcullis_weakened_webhooks", "gauge",
               "Webhooks that the API server dropped or weakened when Portcullis registered them, "
               "for example by narrowing a selector.",
               static_cast<double>(registration.weakened.count()));
    out.Single("portcullis_webhook_unreachable", "gauge",
               "1 on the leader while its probe shows that the API server reaches no replica.",
               static_cast<double>(registration.not_called.count()));
    out.Begin("portcullis_contested_objects", "gauge",
              "Objects whose updates another client keeps undoing, by type: status, report, "
              "generated or webhooks.");
    for (std::size_t i = 0; i < controllers::kWriteTypeNames.size(); ++i) {
      out.Sample({{"type", controllers::kWriteTypeNames[i]}},
                 static_cast<double>(
                     state.other_writers.Contested(static_cast<controllers::WriteType>(i))));
    }
    out.Single("portcullis_webhooks_off", "gauge", "1 if the emergency stop is on.",
               registration.is_off ? 1 : 0);
  }
  out.Single("portcullis_certificate_expiration_timestamp_seconds", "gauge",
             "Certificate expiry time.", static_cast<double>(state.identity.Get()->expires()));
  out.Single("portcullis_log_lines_dropped_total", "counter",
             "Log lines dropped because the reader was too slow.",
             static_cast<double>(state.log.dropped()));
  out.Single("portcullis_memory_limit_bytes", "gauge",
             "The memory that the server plans to stay within.",
             static_cast<double>(state.budgets.limit));
  out.AddProcess();
  if (state.kyverno_compat) AddKyvernoMetrics(state, out);
  return std::move(out.text());
}

}  // namespace portcullis::server
