// Reads from a cluster what `migrate plan` must know about Kyverno (the survey): its ConfigMap,
// service accounts, RBAC and exceptions. It also maps Kyverno's flags to the controllers and report
// settings of Portcullis.

#include "migrate/survey.h"

#include <algorithm>
#include <set>

#include "go/url.h"

namespace portcullis::migrate {
namespace {

// Returns the namespaces from which Portcullis should apply PolicyExceptions, given the flags of
// Kyverno's admission controller.
std::vector<std::string> ExceptionNamespacesOf(const Kyverno& kyverno,
                                               const std::vector<ExceptionPlace>& exceptions) {
  const Program admission = kyverno.ProgramOf(Component::kAdmission);
  if (!admission.Switch("enablePolicyException", false)) return {};
  if (std::string ns = admission.Flag("exceptionNamespace"); !ns.empty()) return {std::move(ns)};
  // Without the flag Kyverno applies CEL exceptions from everywhere, and classic ones from nowhere.
  // Its latest versions apply none. Only the image's tag tells the patch version, and dropping an
  // exception on a guess could let a DeletingPolicy delete what it protects.
  if (kyverno.HasExactVersion() && kyverno.ConfinesExceptions()) return {};
  std::set<std::string> used;
  for (const ExceptionPlace& exception : exceptions) {
    if (!exception.is_classic) used.insert(exception.ns);
  }
  return {used.begin(), used.end()};
}

// Returns the `choices` that the flag lists, or none if it lists all of them.
std::vector<std::string> ChosenBy(const Program& program, std::string_view flag,
                                  std::initializer_list<std::string_view> choices) {
  const std::vector<std::string> given = CommaItems(program.Flag(flag));
  std::vector<std::string> out;
  for (const std::string_view choice : choices) {
    if (std::ranges::count(given, choice) != 0) out.emplace_back(choice);
  }
  return out.size() == choices.size() ? std::vector<std::string>() : out;
}

}  // namespace

base::Result<void> Survey::Read() {
  const std::string ns = "/api/v1/namespaces/" + kyverno.ns;
  PC_ASSIGN(const Value system, client.Get("/api/v1/namespaces/kube-system", arena));
  cluster_id = MetadataField(system, "uid");
  PC_ASSIGN(config,
            client.Get(ns + "/configmaps/" + go::PathEscape(kyverno.ConfigMapName()), arena));
  for (const Component component : kComponents) {
    if (!kyverno.Uses(component)) continue;
    PC_ASSIGN(const Value account,
              client.Get(ns + "/serviceaccounts/" + kyverno[component]->account(), arena));
    if (!account.is_null()) accounts.push_back(account);
  }
  PC_TRY(grants.Read(client));
  // Refuse to plan once Kyverno's roles are deleted. A plan grants only what Kyverno may do, so a
  // new one would replace good values with empty ones.
  if (kyverno.admission().replicas() == 0 &&
      !grants.Allows(Component::kAdmission, {"watch", "", "namespaces"}))
    return base::Error(
        base::ErrorCode::kNotFound,
        "Kyverno is stopped and its roles are gone; run uninstall.sh of the earlier plan again");
  PC_TRY(ListAll(client, "kyverno.io", "globalcontextentries", {}, [&](const Value& entry) {
    context_entries.push_back(doc::DeepCopy(arena, entry));
  }));
  for (const std::string_view group : {"kyverno.io", "policies.kyverno.io"}) {
    PC_TRY(ListAll(client, group, "policyexceptions", {}, [&](const Value& exception) {
      exceptions.push_back({std::string(MetadataField(exception, "namespace")), Describe(exception),
                            group == "kyverno.io"});
    }));
  }

  const Program admission = kyverno.ProgramOf(Component::kAdmission);
  const Program reports = kyverno.ProgramOf(Component::kReports);
  exception_namespaces = ExceptionNamespacesOf(kyverno, exceptions);
  controllers.reports = kyverno.Uses(Component::kReports) && reports.Switch("policyReports", true);
  controllers.events = true;
  controllers.generate = controllers.mutate_existing = kyverno.Uses(Component::kBackground);
  controllers.cleanup = controllers.ttl = kyverno.Uses(Component::kCleanup);
  controllers.native_policies = admission.Switch("generateValidatingAdmissionPolicy", true,
                                                 "FLAG_GENERATE_VALIDATING_ADMISSION_POLICY") ||
                                admission.Switch("generateMutatingAdmissionPolicy", false,
                                                 "FLAG_GENERATE_MUTATING_ADMISSION_POLICY");
  tuning.open_reports = reports.Switch("openreportsEnabled", false);
  tuning.reports_native_mutations = reports.Switch("mutatingAdmissionPolicyReports", false);
  tuning.report_results =
      ChosenBy(reports, "allowedResults", {"pass", "fail", "error", "warn", "skip"});
  tuning.report_rule_types =
      ChosenBy(reports, "enableReporting",
               {"validate", "mutate", "mutateExisting", "generate", "imageVerify"});
  constexpr std::string_view kReasons[] = {"PolicyViolation", "PolicyApplied", "PolicyError",
                                           "PolicySkipped"};
  tuning.omitted_events = CommaItems(admission.Flag("omitEvents"));
  std::erase_if(tuning.omitted_events, [&](const std::string& reason) {
    return std::ranges::count(kReasons, reason) == 0;
  });
  return {};
}

void Survey::SetPolicies(world::Builder& built, const background::PolicyView& loaded) {
  builder = &built;
  view = &loaded;
  documents = context_entries;
  for (const world::PolicySource& source : built.policies().all())
    documents.push_back(source.document.root);
}

Value Survey::DocumentOf(const background::PolicyEntry& policy) const {
  const auto* source = builder->policies().Find(policy.info->span);
  PC_CHECK(source != nullptr);  // the catalog was made from these documents
  return source->document.root;
}

std::vector<controllers::Requirement> Survey::RequirementsOf(const Value& document) const {
  return controllers::RequirementsOf(document, *catalog().snapshot().types, controllers.reports)
      .all;
}

bool Survey::KyvernoAllowsTenantsHttp() const {
  return kyverno.ProgramOf(Component::kAdmission)
      .Switch("allowHTTPInNamespacedPolicies", false, "FLAG_ENABLE_HTTP_IN_NAMESPACED_POLICIES");
}

bool Survey::KyvernoAllowsCallsOf(const Value& policy) const {
  return !policy.StringAt("kind").starts_with("Namespaced") || KyvernoAllowsTenantsHttp();
}

bool Survey::OwnValuesList(std::string_view list, std::string_view item) const {
  return std::ranges::any_of(StringsAt(own_values, list), [item](const std::string& entry) {
    return entry.substr(0, entry.find('@')) == item;
  });
}

world::ExceptionSettings Survey::ChosenExceptionSettings() const {
  const bool is_replaced = FieldAt(own_values, "exceptionNamespaces").is_list();
  return world::ExceptionSettings::OfServer(
      is_replaced ? StringsAt(own_values, "exceptionNamespaces") : exception_namespaces,
      doc::BoolAt(own_values, "selfServiceExceptions"));
}

bool Survey::IsOpenShift() const {
  return client.resources()->Find("security.openshift.io", {}, "securitycontextconstraints") !=
         nullptr;
}

}  // namespace portcullis::migrate
