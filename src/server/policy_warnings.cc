#include "server/policy_warnings.h"

#include <algorithm>
#include <cstddef>
#include <set>

#include "background/catalog.h"
#include "doc/accessors.h"
#include "mistakes/background_rules.h"
#include "model/exception.h"
#include "server/wrong_kinds.h"
#include "webhooks/write_checks.h"
#include "world/untrusted_exceptions.h"

namespace portcullis::server {
namespace {

// Adds warnings about rules that rely on the requesting user, which a forged AdmissionReview could
// fake.
void AddRequesterRisks(const doc::Value& policy, const schema::TypeTable& types,
                       mistakes::FailureFlags flags, std::vector<std::string>& out) {
  std::set<std::string, std::less<>> granting;
  for (background::TriggerRule& rule : background::ReadTriggerRules(policy)) {
    rule.generated_kinds = background::ResolveGeneratedKinds(rule.generated_kinds, types);
    if (rule.CanGenerateRbac()) granting.insert(rule.name);
  }
  for (const analysis::Rule& rule : analysis::RulesOf(policy)) {
    for (const base::Error& one :
         mistakes::FindRequesterRisks(rule, granting.contains(rule.name), flags))
      out.push_back(webhooks::DiagnosticLine(one));
  }
}

// Returns a warning for each policy to which a tenant's exception does not apply, because it breaks
// the policy's terms for self-service.
std::vector<std::string> BrokenTerms(const doc::Value& exception, policy::ExceptionUse use,
                                     const Generation& generation) {
  policy::FieldErrors already_reported;
  const model::Exception decoded = model::DecodeException(exception);
  const auto scope = policy::kyverno::LoadScope(exception, use, already_reported);
  const std::int64_t now = generation.snapshot->providers.clock->NowNanoseconds();
  base::Arena arena;
  std::vector<std::string> out;
  for (const engine::PolicySet::Member& member : generation.snapshot->policies->families()) {
    for (std::size_t i = 0; i < member.set->size(); ++i) {
      const policy::PolicyInfo& policy = member.set->info(i);
      const PolicyTraits* traits = generation.routing->Find(policy);
      if (traits == nullptr || (!policy.ns.empty() && policy.ns != scope.tenant) ||
          !decoded.Names({policy.kind, policy.ns, policy.name}))
        continue;
      std::string_view why = WhyNotAttached(scope, /*validates=*/true, traits->self_service);
      if (why.empty()) why = traits->self_service.WhyNot(scope, now, arena);
      if (!why.empty())
        out.push_back("this exception does not apply to " + policy.name + ": " + std::string(why));
    }
  }
  return out;
}

// Returns the warnings about a self-service exception. `stops_deletions` is true if it has an
// effect even if it is invalid.
std::vector<std::string> SelfServiceWarnings(const doc::Value& exception, policy::ExceptionUse use,
                                             bool stops_deletions, const Generation& generation) {
  engine::PolicySetBuilder builder;
  const policy::LoadReport report = builder.Add(
      {.value = exception, .span = {}, .exception_use = use}, policy::LoadMode::kWebhook);
  if (!report.errors.empty()) {
    const base::Error& error = report.errors.front();
    return {std::string("this self-service exception ") +
            (stops_deletions ? "exempts from no validation: " : "is ignored: ") + error.path +
            ": " + error.message.substr(0, error.message.find('\n'))};
  }
  std::vector<std::string> out = WrongKindsInException(exception, use, generation);
  out.emplace_back(
      "this is a self-service exception: it applies only in its own namespace, and only to "
      "validating policies that allow it");
  out.append_range(BrokenTerms(exception, use, generation));
  return out;
}

std::vector<std::string> ExceptionWarnings(const input::Document& exception,
                                           const world::ExceptionSettings& settings,
                                           const Generation& generation) {
  const policy::ExceptionUse use = settings.UseOf(exception);
  if (!settings.Distrusts(exception)) return WrongKindsInException(exception.root, use, generation);
  const std::string_view effect = world::EffectOfUntrusted(
      exception.root, LoadedNames(exception.namespace_name(), generation), settings);
  std::vector<std::string> out;
  if (use.is_tenants) out = SelfServiceWarnings(exception.root, use, !effect.empty(), generation);
  if (!effect.empty() || !use.is_tenants)
    out.push_back("this PolicyException " + std::string(effect.empty() ? "is ignored" : effect) +
                  ": its namespace is not in --exception-namespace (chart value "
                  "exceptionNamespaces)");
  return out;
}

}  // namespace

std::vector<std::string> PolicyWarnings(const match::AdmissionRequest& request,
                                        const Generation& generation,
                                        const PermissionSettings& settings) {
  const doc::Value& policy = request.object;
  input::Document document;
  document.root = policy;
  document.api_version = policy.StringAt("apiVersion");
  document.kind = policy.StringAt("kind");
  if (document.kind == "PolicyException")
    return ExceptionWarnings(document, settings.exceptions, generation);
  std::vector<std::string> out = ExceptionsWithWrongKind(policy, settings.exceptions, generation);
  if (!settings.tuning.authenticates_reviews)
    AddRequesterRisks(
        policy, *generation.snapshot->types,
        {.ignores_failures = settings.ignores_failures, .kyverno_compat = settings.kyverno_compat},
        out);
  for (const base::Error& one : mistakes::FindValuesKeptByEdit(request.old_object, policy))
    out.push_back(webhooks::DiagnosticLine(one));
  return out;
}

}  // namespace portcullis::server
