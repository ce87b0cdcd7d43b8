// Reports the flags and environment variables of Kyverno that a migration to Portcullis does not
// carry over, or does not know. It implements a part of inventory.h.

#include <algorithm>
#include <string>
#include <string_view>

#include "migrate/inventory.h"

namespace portcullis::migrate {
namespace {

// The flags and variables that values.cc or survey.cc reads. Those files report what they cannot
// carry over.
constexpr std::string_view kCarriedFlags =
    "allowHTTPInNamespacedPolicies, allowInsecureRegistry, allowedResults, backgroundScanInterval,"
    "enableNamespacedPolicies, FLAG_ENABLE_NAMESPACED_POLICIES,"
    "enablePolicyException, enableReporting, enableTuf, exceptionNamespace,"
    "forceFailurePolicyIgnore, generateMutatingAdmissionPolicy, generateValidatingAdmissionPolicy,"
    "imagePullSecrets, imageVerifyCacheEnabled, imageVerifyCacheTTLDuration,"
    "mutatingAdmissionPolicyReports, omitEvents, openreportsEnabled, policyReports,"
    "protectManagedResources, registryCredentialHelpers, tufMirror, tufRoot, tufRootRaw,"
    "protectGenerationLabels, webhookServerPort,"
    "FLAG_ENABLE_HTTP_IN_NAMESPACED_POLICIES, FLAG_FORCE_FAILURE_POLICY_IGNORE,"
    "FLAG_GENERATE_MUTATING_ADMISSION_POLICY, FLAG_GENERATE_VALIDATING_ADMISSION_POLICY,"
    "FLAG_PROTECT_GENERATION_LABELS, FLAG_PROTECT_MANAGED_RESOURCES";

constexpr std::string_view kIrrelevantFlags =
    // These flags tune Kyverno's workers, queues, caches, rates and timeouts.
    "aggregationWorkers, autoMemLimitEnabled, autoMemLimitRatio, backgroundScanWorkers,"
    "clientRateLimitBurst, clientRateLimitQPS, crdWatcher, enableConfigMapCaching,"
    "eventsRateLimitBurst, eventsRateLimitQPS, genWorkers, imageVerifyCacheMaxSize,"
    "imageDataCacheEnabled, imageDataCacheMaxSize, imageDataCacheTTLDuration,"
    "imageDataCacheTagTTLDuration, imageVerifyNegativeCacheTTL, registryResponseHeaderTimeout,"
    "leaderElectionRetryPeriod, maxAdmissionReports, maxAuditCapacity, maxAuditWorkers,"
    "maxBackgroundReports, maxQueuedEvents, resyncPeriod, ttlReconciliationInterval,"
    // These flags are about Kyverno's own accounts, ports, certificates and startup.
    "autoDeleteWebhooks, backgroundServiceAccountName, caSecretName, cleanupServerHost,"
    "cleanupServerPort, controllerRuntimeMetricsAddress, disableCertManagerController,"
    "disableMetrics, kubeconfig, metricsCASecretName, metricsHost, metricsKeyAlgorithm,"
    "metricsPort, metricsRenewBefore, metricsServerIP, metricsTLSSecretName, renewBefore,"
    "reportsCRDsSanityChecks, reportsServiceAccountName, servicePort, tlsKeyAlgorithm,"
    "tlsSecretName, webhookRegistrationTimeout, webhookServerHost,"
    // These flags configure Kyverno's log and Go's profiler.
    "alsologtostderr, disableLogColor, enableCosignLogging, loggingFormat, loggingtsFormat,"
    "logtostderr, profile, profileAddress, profilePort, stderrthreshold, v, vmodule,"
    // These flags have an effect only together with enableTracing or otelConfig.
    "exemplarFilter, otelCollector, tracingAddress, tracingCreds, tracingPort, transportCreds";

// A flag of Kyverno that has no counterpart. Portcullis always behaves as Kyverno does with one of
// the comma-separated `usual` values.
struct FixedFlag {
  std::string_view flag;
  std::string_view variable;
  std::string_view usual;
  std::string_view message;
};
constexpr std::string_view kHostsInstead =
    "allowHTTP alone decides which hosts policies may call; remove the others from values.yaml";
constexpr std::string_view kNoDumps = "Portcullis does not log the content of requests or patches";
constexpr FixedFlag kFixedFlags[] = {
    {"admissionReports", "", "true", "Portcullis also reports the results of admission"},
    {"aggregateReports", "", "true",
     "Portcullis writes policy reports, unless you turn controllers.reports off"},
    {"apiCallTimeout", "", "30s", "a call of a policy may take as long as its request has left"},
    {"autoUpdateWebhooks", "", "true",
     "Portcullis derives its webhooks from the policies, so your changes of Kyverno's webhook "
     "configurations are not carried over, and a rollback does not restore them"},
    {"backgroundScan", "", "true",
     "the reports controller of Portcullis always scans existing objects"},
    {"dumpPatches", "FLAG_DUMP_PATCHES", "false", kNoDumps},
    {"dumpPayload", "", "false", kNoDumps},
    {"enableDecisionTraces", "", "false",
     "Portcullis does not trace its decisions; portcullis explain shows how a policy judges an "
     "object"},
    {"enableDeferredLoading", "FLAG_ENABLE_DEFERRED_LOADING", "true",
     "Portcullis loads a context entry only when a rule reads it, so an unused one cannot fail"},
    {"enableMultiArchImageVerification", "FLAG_ENABLE_MULTI_ARCH_IMAGE_VERIFICATION", "false",
     "Portcullis denies an image index whose platforms are signed but that is not signed itself; "
     "sign the index"},
    {"enableTracing", "", "false", "Portcullis sends no traces"},
    {"excludeBootstrapResources", "", "false",
     "policies for Nodes and CertificateSigningRequests will be enforced, unless the ConfigMap "
     "filters those kinds"},
    {"httpAllowlist", "FLAG_HTTP_ALLOWLIST", "", kHostsInstead},
    {"httpBlocklist", "FLAG_HTTP_BLOCKLIST", "", kHostsInstead},
    {"imageVerifyPayloadLimit", "", "0,10000000",
     "Portcullis has a fixed limit for the size of an attestation; try your largest one with "
     "portcullis apply --registry"},
    {"maxAPICallResponseLength", "", "2000000,10000000",
     "the memory limit of Portcullis bounds the responses to lookups; see resources.limits.memory"},
    {"maxGlobalContextEntries", "", "0", "Portcullis does not limit their number"},
    {"otelConfig", "", "prometheus",
     "Portcullis does not push metrics over OTLP; let your collector scrape it"},
    {"serverIP", "", "", "Portcullis registers its webhooks for its Service"},
    {"skipResourceFilters", "", "true",
     "the background scans of Portcullis also report on objects that resourceFilters exempts"},
    {"validatingAdmissionPolicyReports", "", "true",
     "Portcullis also reports the results of ValidatingAdmissionPolicies"},
    {"webhookTimeout", "", "10",
     "the webhooks of Portcullis wait 10 seconds; set timeoutSeconds in the policies that need "
     "more"},
};

// Returns true if Kyverno runs with a value of this flag that matches how Portcullis behaves.
bool IsUsual(const FixedFlag& fixed, const Program& program) {
  if (fixed.usual == "true" || fixed.usual == "false") {
    const bool usual = fixed.usual == "true";
    return program.Switch(fixed.flag, usual, fixed.variable) == usual;
  }
  const std::string given = program.Flag(fixed.flag, program.Variable(fixed.variable));
  return given.empty() || IsAmong(fixed.usual, given);
}

bool IsKnownFlag(std::string_view name) {
  return IsAmong(kCarriedFlags, name) || IsAmong(kIrrelevantFlags, name) ||
         std::ranges::any_of(kFixedFlags, [name](const FixedFlag& fixed) {
           return fixed.flag == name || fixed.variable == name;
         });
}

}  // namespace

void AccountForFlags(const Kyverno& kyverno, Findings& findings) {
  const auto report_unknown = [&findings](std::string subject) {
    findings.Attention(
        "setting", std::move(subject),
        "the plan does not know this setting of Kyverno, and does not carry it over");
  };
  for (const Component component : kComponents) {
    const Program program = kyverno.ProgramOf(component);
    for (const FixedFlag& fixed : kFixedFlags) {
      if (!IsUsual(fixed, program))
        findings.Attention("setting", "--" + std::string(fixed.flag), std::string(fixed.message));
    }
    for (const auto& [name, value] : program.Flags()) {
      if (!IsKnownFlag(name)) report_unknown("--" + name);
    }
    for (const Value& variable : doc::Items(program.container(), "env")) {
      const std::string_view name = variable.StringAt("name");
      if (name.starts_with("FLAG_") && !IsKnownFlag(name)) report_unknown(std::string(name));
    }
    if (!doc::Items(program.container(), "envFrom").empty()) report_unknown("envFrom");
  }
}

}  // namespace portcullis::migrate
