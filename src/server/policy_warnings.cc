#include "server/policy_warnings.h"

#include <algorithm>
#include <cstddef>

#include "webhooks/reach.h"
#include "world/policy_notes.h"

namespace portcullis::server {
namespace {

// --look-up does not apply to the controllers.
bool OnlyControllersRun(std::string_view kind_name, const policy::PolicyFacts& facts) {
  const policy::PolicyKind* kind = policy::FindPolicyKind(kind_name);
  return (kind != nullptr && kind->verb == policy::Verb::kDelete) ||
         facts.follow_ups.size() == std::max<std::size_t>(facts.rules.size(), 1);
}

std::vector<std::string> ExceptionWarnings(const input::Document& exception,
                                           const world::ExceptionSettings& settings) {
  if (settings.Trusts(exception.namespace_name())) return {};
  if (!settings.self_service) {
    return {
        "this PolicyException is ignored: its namespace is not in --exception-namespace (chart "
        "value exceptionNamespaces)"};
  }
  engine::PolicySetBuilder builder;
  const policy::LoadReport report =
      builder.Add({.value = exception.root, .span = {}, .exception_use = settings.UseOf(exception)},
                  policy::LoadMode::kWebhook);
  if (report.errors.empty()) {
    return {
        "this is a self-service exception: it applies only in its own namespace, and only to "
        "validating policies that allow it"};
  }
  const base::Error& error = report.errors.front();
  return {"this self-service exception is ignored: " + error.path + ": " +
          error.message.substr(0, error.message.find('\n'))};
}

}  // namespace

std::vector<std::string> PolicyWarnings(const doc::Value& policy, const Generation& generation,
                                        const std::vector<lookup::AllowedLookUp>& allowed,
                                        const world::ExceptionSettings& exceptions) {
  input::Document document;
  document.root = policy;
  document.api_version = policy.StringAt("apiVersion");
  document.kind = policy.StringAt("kind");
  if (document.kind == "PolicyException") return ExceptionWarnings(document, exceptions);
  const schema::TypeTable& types = *generation.snapshot->types;
  engine::PolicySetBuilder builder;
  const policy::LoadReport report = builder.Add(
      {.value = policy, .span = {}, .types = &types, .replaced = {}}, policy::LoadMode::kWebhook);
  const auto set = builder.Build(/*unbound_deny=*/false);
  std::vector<std::string> out;
  world::RuleChecker checker(types);
  for (const engine::PolicySet::Member& member : set->families()) {
    for (std::size_t i = 0; i < member.set->size(); ++i) {
      for (const world::RuleChecker::Finding& finding : checker.Check(member.set->index_entry(i)))
        out.push_back("spec.matchConstraints.resourceRules: " + finding.text +
                      (finding.hint.empty() ? "" : " (" + finding.hint + ")"));
    }
  }
  if (const webhooks::WebhookTarget* target = generation.routing->target()) {
    const webhooks::Installation installation{types, *target, generation.settings->filter(), true};
    for (const base::Error& one : webhooks::ReachOf(policy, installation).unreachable)
      out.push_back(one.message);
  }
  if (OnlyControllersRun(document.kind, report.facts)) return out;
  world::PolicyReads reads;
  reads.AddPolicy(document, report);
  const lookup::WantedObjects wanted =
      lookup::ChooseObjects(reads, *generation.snapshot, *generation.files, allowed, false);
  for (const lookup::Unreadable& item : wanted.refused)
    out.push_back("the policy cannot read " + item.what + ": " + item.why);
  return out;
}

}  // namespace portcullis::server
