#include "server/permission_check.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "base/join.h"
#include "controllers/native/translate.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "json/json.h"
#include "lookup/look_up_access.h"
#include "policy/kyverno/common/ttl.h"
#include "webhooks/post.h"

namespace portcullis::server {
namespace {

using controllers::Requirement;

class PermissionChecker {
 public:
  PermissionChecker(const PermissionSettings& settings, lookup::Session& session)
      : settings_(settings), session_(session) {}

  controllers::Gaps Check(const controllers::PolicyRequirements& needs,
                          const Generation& generation) {
    // The access reviews get their own queue (lane), so that they do not delay the lookups of
    // admission requests.
    policy::PolicyInfo lane;
    lane.kind = "permissions";
    session_.SetPolicy(&lane);
    controllers::Installed installed = InstalledOf(settings_, generation);
    std::string_view user;
    for (const Requirement& one : needs.all) {
      if (one.type != Requirement::Type::kRule || !(settings_.enabled.*one.controller->is_enabled))
        continue;
      if (user.empty()) user = Account();
      if (one.permission.is_for_cleanup) installed.cleanup_account = CleanupAccount();
    }
    controllers::Gaps gaps =
        FindGaps(needs, installed, user, std::bind_front(&PermissionChecker::IsDenied, this));
    session_.SetPolicy(nullptr);
    gaps.problems.merge(warnings_);
    return gaps;
  }

 private:
  kube::ApiAnswer Call(const std::string& target, const std::string& body) {
    const net::HttpResponse* response = session_.Call(target, body);
    return response == nullptr ? kube::ApiAnswer() : kube::ReadAnswer(*response, session_.arena());
  }

  bool IsDenied(const controllers::PermissionReview& review) {
    const kube::ApiAnswer answer = Call(review.target, review.body);
    const doc::Value* allowed = doc::LookupKeys(answer.object, {"status", "allowed"});
    if (allowed != nullptr && allowed->is_bool()) return !allowed->as_bool();
    warnings_.insert("cannot check the permissions of the controllers: " + answer.problem);
    return false;
  }

  std::string_view Account() {
    if (!settings_.tuning.controllers_account.empty()) return settings_.tuning.controllers_account;
    const kube::ApiAnswer self = Call("/apis/authentication.k8s.io/v1/selfsubjectreviews", "{}");
    const doc::Value* user = doc::LookupKeys(self.object, {"status", "userInfo"});
    return user == nullptr ? "the service account" : user->StringAt("username");
  }

  std::string_view CleanupAccount() {
    if (!settings_.tuning.cleanup_account.empty()) return settings_.tuning.cleanup_account;
    if (settings_.kyverno_compat && Call(controllers::kKyvernoCleanupAccountPath, {}).ok())
      return controllers::kKyvernoCleanupAccount;
    return settings_.tuning.controllers_account;
  }

  const PermissionSettings& settings_;
  lookup::Session& session_;
  std::set<std::string> warnings_;
};

// Returns why the policy's lookup would fail, or "" if no problem is known.
std::string WhyUnreadable(const Generation& generation, const Requirement& look_up,
                          bool is_namespaced) {
  const controllers::KindResource& read = look_up.permission.resource;
  std::optional<std::string_view> ns;
  if (!look_up.computes_namespace) ns = look_up.permission.ns;
  const lookup::LookUpAccess access =
      lookup::AccessTo({read.group, read.version, read.resource, {}}, ns, is_namespaced,
                       *generation.cache->allowed, *generation.files);
  if (access.is_refused) return lookup::kNotAllowed;
  for (const auto& kind : generation.cache->look_ups) {
    if (kind->group == read.group && kind->resource == read.resource && !kind->problem.empty() &&
        std::ranges::count(access.namespaces, kind->ns) != 0)
      return kind->problem;
  }
  return {};
}

// Returns what the GlobalContextEntry of this name requires, or nullopt if there is no such entry.
std::optional<controllers::PolicyRequirements> NeedsOfEntry(const Generation& generation,
                                                            const std::string& name) {
  base::Arena arena;
  const std::string place = "GlobalContextEntry " + name;
  for (const auto& [path, stored] : generation.for_controllers->policies) {
    if (stored.object->place != place) continue;
    return controllers::RequirementsOf(*json::Parse(stored.object->text, arena),
                                       *generation.snapshot->types, /*with_reports=*/false);
  }
  if (generation.files->GlobalReference(name, {}, arena).state ==
      provider::Lookup::State::kNotFound)
    return std::nullopt;
  return controllers::PolicyRequirements();
}

}  // namespace

controllers::Installed InstalledOf(const PermissionSettings& settings,
                                   const Generation& generation) {
  return {settings.enabled,
          settings.registry,
          &*generation.snapshot->types,
          std::bind_front(WhyUnreadable, std::cref(generation)),
          std::bind_front(NeedsOfEntry, std::cref(generation)),
          settings.tuning.controllers_account,
          settings.tuning.cleanup_account,
          settings.kyverno_compat,
          settings.tuning.authenticates_reviews,
          settings.secret_parameters};
}

void CheckPermissions(const doc::Value& policy, const PermissionSettings& settings,
                      const Generation& generation, lookup::Session& session,
                      const std::vector<std::string>& others, engine::Answer& answer) {
  auto needs =
      controllers::RequirementsOf(policy, *generation.snapshot->types, settings.enabled.reports);
  if (policy.StringAt("kind") == "PolicyException" &&
      !settings.exceptions.Trusts(doc::MapAt(policy, "metadata").StringAt("namespace")))
    MarkAsUntrustedException(needs);
  controllers::Gaps gaps = PermissionChecker(settings, session).Check(needs, generation);
  std::set<std::string>& warnings = gaps.problems;
  warnings.merge(needs.warnings);
  warnings.insert(others.begin(), others.end());
  if (!settings.enabled.native_policies && controllers::AsksForNativePolicy(policy))
    warnings.insert(controllers::StaleNativePolicyWarning(policy));
  base::Arena& arena = session.arena();
  webhooks::AddWarnings({warnings.begin(), warnings.end()}, answer, arena);
  if (gaps.refusal.empty()) return webhooks::AddWarnings(gaps.remedies, answer, arena);
  answer.allowed = false;
  answer.status.code = 400;
  answer.status.has_details = false;
  answer.status.message = arena.Join({gaps.refusal, "; ", base::Join(gaps.remedies, "; ")});
}

std::string TtlWarning(const controllers::KindResource& resource,
                       const PermissionSettings& settings, const Generation& generation,
                       lookup::Session& session) {
  const controllers::Gaps gaps = PermissionChecker(settings, session)
                                     .Check(controllers::RequirementsOfTtl(resource), generation);
  const std::string label = "the label " + std::string(policy::kyverno::kTtlLabel);
  if (!gaps.remedies.empty())
    return label + " has no effect, because the ttl controller " +
           (settings.enabled.ttl ? "lacks permissions" : "is not enabled") + "; to delete all " +
           resource.resource + " whose label has run out, " + gaps.remedies.front();
  if (CleanupAccountNeeds(controllers::TtlPermission(resource), "watch", settings.kyverno_compat))
    return {};
  return label +
         " will delete this Namespace and everything in it: as in Kyverno, a permission to clean "
         "up Namespaces also holds for the label";
}

}  // namespace portcullis::server
