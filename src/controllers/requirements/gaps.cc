// Finds the controllers, RBAC permissions and flags that a policy needs but this installation lacks
// ("gaps"), and suggests the Helm values that add them.

#include "controllers/requirements/gaps.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <utility>

#include "controllers/requirements/chart_grants.h"
#include "lookup/look_ups.h"
#include "net/destinations.h"
#include "signature/kms_address.h"

namespace portcullis::controllers {
namespace {

class GapFinder {
 public:
  GapFinder(const Installed& installed, std::string_view user,
            const std::function<bool(const PermissionReview&)>& is_denied)
      : installed_(installed), user_(user), is_denied_(is_denied) {}

  Gaps Run(PolicyRequirements needs) && {
    for (const std::string& name : needs.global_entries) {
      if (const auto more = installed_.needs_of_entry(name)) {
        needs.all.insert(needs.all.end(), more->all.begin(), more->all.end());
      } else {
        out_.problems.insert("the policy reads the GlobalContextEntry " + name +
                             ", which does not exist yet");
      }
    }
    for (const Requirement& one : needs.all) {
      if (one.type == Requirement::Type::kRule) {
        CheckRule(one);
      } else if (std::string problem = ProblemOf(one, needs.is_namespaced); !problem.empty()) {
        out_.problems.insert(std::move(problem));
        missing_.Add(one);
      }
    }
    base::Arena arena;
    std::map<std::string_view, doc::Value> by_risk;
    for (const ChartGrant& grant : missing_.All()) {
      doc::Value& values = by_risk[grant.requirement.risk];
      values = grant.AddTo(values, grant.ToValue(arena), arena).value_or(values);
    }
    for (const auto& [risk, values] : by_risk) {
      out_.remedies.push_back(risk.empty() ? "add this to the chart's values: " + FlowText(values)
                                           : "add this only if you accept its risk: " +
                                                 FlowText(values) + ". " + std::string(risk));
    }
    return std::move(out_);
  }

 private:
  std::vector<std::string_view> DeniedVerbs(const Permission& permission,
                                            std::string_view account) {
    constexpr std::size_t kMaxPermissions = 256;
    std::vector<std::string_view> out;
    if (++checked_ > kMaxPermissions) {
      out_.problems.insert("the policy names too many resources to check all permissions");
      return out;
    }
    const std::string& limit = installed_.cleanup_account;
    for (const std::string_view verb : permission.verbs) {
      if (is_denied_({permission, verb, account}) ||
          (!limit.empty() && CleanupAccountNeeds(permission, verb, installed_.kyverno_compat) &&
           is_denied_({permission, verb, limit})))
        out.push_back(verb);
    }
    return out;
  }

  void CheckRule(const Requirement& rule) {
    // The chart grants nothing to a disabled controller, so the API server cannot tell what that
    // controller would lack.
    if (!(installed_.enabled.*rule.controller->is_enabled)) {
      if (!IsMetByValues(rule, {})) missing_.Add(rule);
      return;
    }
    // A wildcard is never a problem, because a controller works on those of its resources for which
    // it has permissions.
    if (rule.has_wildcard()) return;
    const auto verbs = DeniedVerbs(rule.permission, installed_.controllers_account);
    if (verbs.empty()) return;
    missing_.Add(rule);
    std::string problem = MissingPermissionText(rule.permission, user_, verbs);
    if (!rule.permission.field.empty() && out_.refusal.empty()) {
      out_.problems.erase(problem);
      out_.refusal = std::move(problem);
    } else if (problem != out_.refusal) {
      out_.problems.insert(std::move(problem));
    }
  }

  bool MayReadSecret(const std::string& entry) {
    const std::size_t slash = entry.find('/');
    const std::string ns =
        slash == std::string::npos ? installed_.registry.secret_namespace : entry.substr(0, slash);
    return DeniedVerbs({{"", "v1", "secrets"}, {"get"}, ns, entry.substr(slash + 1)}, {}).empty();
  }

  // Returns a sentence that says what is missing, or an empty string if the requirement is met.
  std::string ProblemOf(const Requirement& one, bool is_namespaced) {
    const registry::Options& registry = installed_.registry;
    switch (one.type) {
      using enum Requirement::Type;
      case kController:
        if (installed_.enabled.*one.controller->is_enabled) break;
        return "the policy needs the " + std::string(one.controller->flag) +
               " controller, which is not enabled (--controllers)";
      case kLookUp:
        if (const std::string why = installed_.why_unreadable(one, is_namespaced); !why.empty())
          return "the policy cannot read " + one.entry.substr(0, one.entry.find('@')) + ": " + why;
        break;
      case kParameters:
        // A namespaced policy has a requirement kLookUp for its parameters.
        if (one.entry == "secrets" && !is_namespaced && !installed_.secret_parameters &&
            !installed_.why_unreadable(one, is_namespaced).empty())
          return std::string("the policy cannot read its parameters: ") +
                 lookup::kNoSecretParameters;
        if (DeniedVerbs(one.permission, {}).empty()) break;
        return "the policy cannot read its parameters: RBAC does not allow watching " + one.entry;
      case kTriggerRead:
        if (installed_.authenticates_reviews || one.has_wildcard() ||
            DeniedVerbs(one.permission, {}).empty())
          break;
        return "the webhook may not get " + one.entry +
               ", so it cannot check reviews of them, and any client that learns its key can pass "
               "for "
               "their requester";
      case kHost:
        if (MayAllowHost(registry.http_hosts, one.entry)) break;
        return "the policy cannot call " + one.entry + ": --allow-http does not allow it";
      case kTenantsHttp:
        if (registry.http_in_namespaced_policies) break;
        return "the policy cannot call services without --allow-http-in-namespaced-policies";
      case kRegistry:
        if (registry.enabled) break;
        return "the policy cannot read images without --registry";
      case kRegistrySecret:
        if (MayReadSecret(one.entry)) break;
        return "the policy cannot read the Secret " + one.entry + ": RBAC does not allow it";
      case kCloudProvider:
        if (std::ranges::count(registry.providers, one.entry) != 0) break;
        return "the chart's NetworkPolicy may block the policy's login with " + one.entry;
      case kKmsKey: {
        if (std::ranges::count(registry.kms_keys, one.entry) != 0) break;
        const std::string caution = signature::KmsHostCaution(one.entry);
        return "the policy cannot use " + one.entry + ": --allow-kms does not list it" +
               (caution.empty() ? "" : " (" + caution + ")");
      }
      // world::ExceptionSettings checks this, because it also knows about self-service exceptions.
      case kExceptionNamespace:
      case kRule:
        break;
    }
    return {};
  }

  const Installed& installed_;
  const std::string_view user_;
  const std::function<bool(const PermissionReview&)>& is_denied_;
  std::size_t checked_ = 0;
  ChartGrants missing_;
  Gaps out_;
};

}  // namespace

Gaps FindGaps(const PolicyRequirements& needs, const Installed& installed, std::string_view user,
              const std::function<bool(const PermissionReview&)>& is_denied) {
  return GapFinder(installed, user, is_denied).Run(needs);
}

bool MayAllowHost(const std::vector<std::string>& entries, const std::string& host) {
  const net::HostList allowed = net::HostList::Parse(entries).value_or({});
  const auto is_listed = [&](const std::string& scheme) {
    const auto endpoint = net::ParseEndpoint(scheme + host);
    return endpoint.ok() && allowed.HasName(*endpoint);
  };
  return allowed.has_networks() || is_listed("https://") || is_listed("http://");
}

}  // namespace portcullis::controllers
