// Chooses the Helm values that give Portcullis the settings of an existing Kyverno installation,
// and checks that an installed Portcullis has the values that the policies need.

#include "migrate/values.h"

#include <algorithm>
#include <charconv>
#include <set>

#include "analysis/analysis.h"
#include "base/join.h"
#include "controllers/requirements/gaps.h"
#include "doc/accessors.h"
#include "doc/literals.h"
#include "go/encoding.h"
#include "go/text.h"
#include "go/time.h"
#include "migrate/differences.h"
#include "migrate/keys.h"
#include "migrate/permissions.h"
#include "migrate/policy_findings.h"
#include "migrate/policy_requirements.h"
#include "migrate/prediction_end.h"
#include "migrate/sizing.h"

namespace portcullis::migrate {
namespace {

Value TrueOrNull(bool is_true) { return is_true ? Value::Bool(true) : Value(); }
Value UnlessEmpty(const Value& value) {
  return (value.is_map() || value.is_list()) && value.size() != 0 ? value : Value();
}

bool IsDuration(std::string_view text) {
  std::int64_t nanoseconds = 0;
  return go::ParseGoDuration(text, nanoseconds) && nanoseconds > 0;
}

class ValueChooser {
 public:
  ValueChooser(const Survey& survey, base::Arena& arena, Findings& findings)
      : survey_(survey),
        kyverno_(survey.kyverno),
        admission_(kyverno_.ProgramOf(Component::kAdmission)),
        arena_(arena),
        findings_(findings),
        grants_(ChooseGrants(survey, findings)) {
    for (const Value& document : survey.documents) AddUses(document);
  }

  Value Values(std::string image) {
    if (const auto& installed = survey_.found.portcullis.webhook; installed && image.empty())
      image = installed->program().container().StringAt("image");
    if (image.empty())
      findings_.Note("image", "Portcullis",
                     "no image is given, and only a released chart has its own; pass --image, or "
                     "set image in my-values.yaml");
    const LookUps look_ups = ChooseLookUps(survey_, findings_);
    const std::string config = kyverno_.ns + "/" + kyverno_.ConfigMapName();
    const Value pod = kyverno_.admission().pod();
    const bool host_network = doc::BoolAt(pod, {"hostNetwork"});
    // With hostNetwork, both engines may run on one node, so Portcullis needs another port than
    // Kyverno.
    constexpr std::int64_t kOtherPort = 9445;
    const Value affinity = UnlessEmpty(MapAt(MapAt(pod, "affinity"), "nodeAffinity"));
    const Value settings = MapWithoutUnset(
        arena_, {{"image", image},
                 {"kyvernoCompat", Value::Bool(true)},
                 {"predictKyverno", Value::Bool(true)},
                 {"kyvernoConfig", config == "kyverno/kyverno" ? std::string() : config},
                 {"protectGenerationLabels",
                  kyverno_.HasLabelProtectionOff() ? Value::Bool(false) : Value()},
                 {"lookUp", doc::MakeStringList(arena_, look_ups.granted)},
                 {"parameters", TextListOrNull(arena_, look_ups.parameters)},
                 {"exceptionNamespaces", doc::MakeStringList(arena_, survey_.exception_namespaces)},
                 {"userRoles", TrueOrNull(survey_.grants.HasUserRoles())},
                 {"registry", Registry()},
                 {"allowHTTPInNamespacedPolicies", TrueOrNull(survey_.KyvernoAllowsTenantsHttp())},
                 {"extraArgs", TextListOrNull(arena_, Arguments(look_ups))},
                 {"extraEnv", CarriedVariables()},
                 {"serviceAccount",
                  UnlessEmpty(MapWithoutUnset(arena_, {{"annotations", CloudIdentity()}}))},
                 {"podLabels", UnlessEmpty(MapWithoutUnset(arena_, {{kAzureLabel, AzureLabel()}}))},
                 {"resources", ChooseResources(survey_, arena_, findings_)},
                 {"nodeSelector", UnlessEmpty(MapAt(pod, "nodeSelector"))},
                 {"tolerations", UnlessEmpty(FieldAt(pod, {"tolerations"}))},
                 {"affinity", UnlessEmpty(MapWithoutUnset(arena_, {{"nodeAffinity", affinity}}))},
                 {"podSecurityContext", survey_.IsOpenShift() ? AssignedUser() : Value()},
                 {"networkPolicy", NetworkPolicy()},
                 {"hostNetwork", TrueOrNull(host_network)},
                 {"containerPort", host_network ? Value::Int(kOtherPort) : WebhookPort()}});
    return WithGrants(settings);
  }

  Value Controllers() {
    const controllers::Selection& enabled = survey_.controllers;
    const auto one = [this](bool is_enabled, std::optional<Component> source = {}) {
      const std::vector<Value> rules = is_enabled && source
                                           ? ChooseRules(survey_, *source, arena_, findings_)
                                           : std::vector<Value>();
      return MapWithoutUnset(arena_, {{"enabled", Value::Bool(is_enabled)},
                                      {"rules", UnlessEmpty(doc::MakeList(arena_, rules))}});
    };
    const bool cleans = enabled.cleanup && !kyverno_.ProtectsManagedResources(Component::kCleanup);
    if (cleans != enabled.cleanup)
      findings_.Attention(
          "setting", "--protectManagedResources",
          "Kyverno's cleanup spares objects with the label app.kubernetes.io/managed-by=kyverno, "
          "and that of Portcullis would not, so it stays off. "
          "Exclude that label in your cleanup and deleting policies, and set "
          "controllers.cleanup.enabled in controllers.yaml");
    // Controllers that share a service account share their rules, so only the first of them lists
    // the rules.
    const Value all = MapWithoutUnset(
        arena_, {{"reports", one(enabled.reports, Component::kReports)},
                 {"events", one(enabled.events)},
                 {"generate", one(enabled.generate, Component::kBackground)},
                 {"mutateExisting", one(enabled.mutate_existing)},
                 {"cleanup", one(cleans, Component::kCleanup)},
                 {"ttl", cleans ? one(enabled.ttl) : one(enabled.ttl, Component::kCleanup)},
                 {"nativePolicies", one(enabled.native_policies)},
                 {"deployment", one(true)},
                 {"updateRequestsFrom", enabled.generate ? kyverno_.ns : std::string()}});
    return MapWithoutUnset(arena_, {{"controllers", all}});
  }

 private:
  static constexpr std::string_view kAzureLabel = "azure.workload.identity/use";

  Value WithGrants(Value values) {
    for (const controllers::ChartGrant& grant : grants_) {
      const base::Result<Value> added = grant.AddTo(values, grant.ToValue(arena_), arena_);
      PC_CHECK(added.ok());  // The plan gives each of its values the type that the chart expects.
      values = *added;
    }
    return values;
  }

  // Returns Kyverno's port if it is not the default, because a firewall may let the API server
  // reach only that port.
  Value WebhookPort() const {
    const std::string text = admission_.Flag("webhookServerPort");
    constexpr std::int64_t kUsual = 9443;
    std::int64_t port = kUsual;
    std::from_chars(text.data(), text.data() + text.size(), port);
    return port == kUsual ? Value() : Value::Int(port);
  }

  // Returns a Pod security context without a user ID, because OpenShift assigns one.
  Value AssignedUser() {
    return MapWithoutUnset(
        arena_, {{"runAsNonRoot", Value::Bool(true)},
                 {"seccompProfile", MapWithoutUnset(arena_, {{"type", "RuntimeDefault"}})}});
  }

  // Allows all outgoing connections if policies use the network. A policy does not show the ports
  // of all registries, or of the Pods behind a Service. A blocked port would be an outage, in which
  // failurePolicy: Ignore admits requests.
  Value NetworkPolicy() {
    if (!uses_.images && !uses_.http) return {};
    findings_.Note("egress", "NetworkPolicy",
                   "policies contact registries or services, so values.yaml allows all outgoing "
                   "connections; narrow networkPolicy.extraEgress if you know their ports");
    return MapWithoutUnset(
        arena_, {{"extraEgress", doc::MakeList(arena_, std::vector{Value::EmptyMap()})}});
  }

  void CheckCloudRegistries(const Value& document) {
    for (const std::string_view host : {"amazonaws.com", "gcr.io", "pkg.dev", "azurecr."}) {
      if (analysis::HasConstantWith(document, host))
        findings_.Attention(
            "cloud-identity", "Cloud registries",
            "Portcullis does not log in as the node. If these policies read private images without "
            "pull secrets, give its accounts a workload identity",
            Describe(document));
    }
  }

  void AddUses(const Value& document) {
    const analysis::Outside uses = analysis::OutsideOf(document);
    if (uses.images) CheckCloudRegistries(document);
    uses_.images = uses_.images || uses.images;
    FindInKeys(document, findings_);
    if (!uses.http || !survey_.KyvernoAllowsCallsOf(document)) return;
    uses_.http = true;
    FindServiceCalls(document, findings_);
  }

  Value Registry() {
    const std::vector<std::string> pull_secrets = CommaItems(admission_.Flag("imagePullSecrets"));
    const bool has_secrets = std::ranges::any_of(grants_, [](const controllers::ChartGrant& one) {
      return one.requirement.type == controllers::Requirement::Type::kRegistrySecret;
    });
    if (!uses_.images && !has_secrets && pull_secrets.empty()) return {};
    std::vector<std::string> providers = CommaItems(admission_.Flag("registryCredentialHelpers"));
    std::erase_if(providers, [](const std::string& name) {
      return name != "amazon" && name != "azure" && name != "github" && name != "google";
    });
    const bool has_tuf = admission_.Switch("enableTuf", false);
    const std::string root =
        has_tuf ? go::Base64Decode(admission_.Flag("tufRootRaw")).value_or("") : "";
    if (has_tuf && !admission_.Flag("tufRoot").empty())
      findings_.Attention("setting", "--tufRoot", "put that file into the value registry.tufRoot");
    std::string ttl = admission_.Flag("imageVerifyCacheTTLDuration");
    if (!IsDuration(ttl)) ttl.clear();
    if (!admission_.Switch("imageVerifyCacheEnabled", true)) ttl = "0s";
    return MapWithoutUnset(
        arena_, {{"secretNamespace", kyverno_.ns},
                 {"pullSecrets", TextListOrNull(arena_, pull_secrets)},
                 {"providers", TextListOrNull(arena_, providers)},
                 {"allowInsecure", TrueOrNull(admission_.Switch("allowInsecureRegistry", false))},
                 {"cacheTTL", ttl},
                 {"tufMirror", has_tuf ? admission_.Flag("tufMirror") : std::string()},
                 {"tufRoot", root}});
  }

  std::vector<std::string> Arguments(const LookUps& look_ups) const {
    std::vector<std::string> out;
    const auto add_list = [&out](const std::string& flag, const auto& items) {
      if (!items.empty()) out.push_back(flag + "=" + base::Join(items, ","));
    };
    const controllers::Tuning& tuning = survey_.tuning;
    add_list("--look-up", look_ups.allowed);
    add_list("--report-results", tuning.report_results);
    add_list("--report-rule-types", tuning.report_rule_types);
    add_list("--omit-events", tuning.omitted_events);
    if (tuning.open_reports) out.emplace_back("--open-reports");
    if (tuning.reports_native_mutations) out.emplace_back("--report-native-mutations");
    if (kyverno_.IgnoresFailures()) out.emplace_back("--ignore-failures");
    const std::string interval =
        kyverno_.ProgramOf(Component::kReports).Flag("backgroundScanInterval");
    if (IsDuration(interval) && interval != "1h") out.push_back("--resync-interval=" + interval);
    return out;
  }

  // Returns Kyverno's environment variables for proxies and key management services, for extraEnv.
  Value CarriedVariables() {
    doc::ListBuilder out;
    for (const Value& variable : doc::Items(admission_.container(), "env")) {
      const std::string name(variable.StringAt("name"));
      if (!go::ToLower(name).ends_with("_proxy") && !IsKmsSetting(name)) continue;
      // A password must not get into a file that is likely to be committed.
      if (variable.Find("value") != nullptr && !variable.StringAt("value").contains("@")) {
        out.Add(variable);
      } else {
        findings_.Attention("setting", name, "set this variable of Kyverno in extraEnv");
      }
    }
    return UnlessEmpty(out.Build(arena_));
  }

  // Returns the annotations that give Kyverno's service accounts an AWS, Google or Azure identity.
  Value CloudIdentity() {
    doc::MapBuilder out;
    for (const Value& account : survey_.accounts) {
      for (const auto& [key, value] : MapAt(MapAt(account, "metadata"), "annotations").as_map()) {
        const std::string_view name = key.as_string();
        if (!name.starts_with("eks.amazonaws.com/") && !name.starts_with("iam.gke.io/") &&
            !name.starts_with("azure.workload.identity/"))
          continue;
        if (out.Find(name) == nullptr) out.Set(key, value);
        findings_.Attention(
            "cloud-identity", "Registry logins",
            "values.yaml has the cloud identity of these accounts. Let it trust the "
            "accounts portcullis and portcullis-controllers in the namespace " +
                survey_.found.portcullis.ns,
            "ServiceAccount " + kyverno_.ns + "/" + NameOf(account));
      }
    }
    return UnlessEmpty(out.Build(arena_));
  }

  std::string_view AzureLabel() const {
    return LabelsOf(MapAt(MapAt(kyverno_.admission().object, "spec"), "template"))
        .StringAt(kAzureLabel);
  }

  const Survey& survey_;
  const Kyverno& kyverno_;
  const Program admission_;
  base::Arena& arena_;
  Findings& findings_;
  const std::vector<controllers::ChartGrant> grants_;
  analysis::Outside uses_;  // Says whether any policy reads images or calls a service.
};

}  // namespace

ChartValues ChooseValues(const Survey& survey, const std::string& image, base::Arena& arena,
                         Findings& findings) {
  ValueChooser chooser(survey, arena, findings);
  return {chooser.Values(image), chooser.Controllers(), survey.grants.CopyBindings(arena, findings),
          SettingsOf(survey.config, arena),
          AnyRuleNeedsPrediction(survey.catalog(), survey.controllers)};
}

Value SettingsOf(const Value& config, base::Arena& arena) {
  // The result is never an empty map, because the chart would then go on using Kyverno's ConfigMap.
  const Value data = MapAt(config, "data");
  return data.size() != 0 ? data : MapWithoutUnset(arena, {{"resourceFilters", Value::String("")}});
}

base::Result<std::vector<std::string>> PolicyObstacles(const Survey& survey,
                                                       const Program& installed) {
  std::vector<std::string> out;
  for (const auto& [policy, problem] : BrokenPolicies(survey))
    out.push_back(std::string(policy).append(" does not load: ").append(problem));
  const auto flag = [&installed](std::string_view name) {
    return CommaItems(base::Join(installed.FlagValues(name), ","));
  };
  const auto lacks = [&out](const std::string& what) {
    out.push_back("the installed values lack " + what + "; run migrate plan and observe.sh again");
  };
  Findings ignored;
  std::set<std::string> missing = ChooseLookUps(survey, ignored).named;
  for (const std::string& entry : flag("look-up")) missing.erase(entry.substr(0, entry.find('@')));
  if (!missing.empty()) lacks("the lookUp of " + base::Join(missing));
  for (const controllers::ChartGrant& grant : ChooseGrants(survey, ignored)) {
    const controllers::Requirement& needed = grant.requirement;
    if (needed.type == controllers::Requirement::Type::kHost &&
        !controllers::MayAllowHost(flag("allow-http"), needed.entry))
      lacks("the allowHTTP of " + needed.entry);
  }
  PC_ASSIGN(const std::vector<std::string> unread, MissingTriggerReads(survey, installed));
  if (!unread.empty()) lacks("the triggerReads of " + base::Join(unread));
  for (const Value& document : survey.documents) {
    for (std::string& obstacle : KmsObstacles(document, installed)) {
      if (std::ranges::count(out, obstacle) == 0) out.push_back(std::move(obstacle));
    }
  }
  std::set<std::string> missing_places;
  const world::ExceptionSettings chosen = survey.ChosenExceptionSettings();
  const auto granted = world::ExceptionSettings::OfServer(flag("exception-namespace"), false);
  for (const ExceptionPlace& exception : survey.exceptions) {
    if (chosen.Trusts(exception.ns) && !granted.Trusts(exception.ns))
      missing_places.insert(exception.ns);
  }
  if (!missing_places.empty()) lacks("the exceptionNamespaces " + base::Join(missing_places));
  return out;
}

}  // namespace portcullis::migrate
