#include "server/permission_check.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <vector>

#include "controllers/permissions.h"
#include "doc/edit.h"

namespace portcullis::server {
namespace {

class PermissionChecker {
 public:
  PermissionChecker(const PermissionSettings& settings, lookup::Session& session,
                    std::set<std::string>& warnings)
      : settings_(settings), session_(session), warnings_(warnings) {}

  // The message for what is missing; empty if nothing is.
  std::string Check(const controllers::Permission& permission) {
    std::vector<std::string_view> missing;
    for (const std::string_view verb : permission.verbs) {
      if (IsDenied({permission, verb, settings_.tuning.controllers_account}) ||
          (permission.is_for_cleanup && IsDenied({permission, verb, CleanupAccount()})))
        missing.push_back(verb);
    }
    return missing.empty() ? std::string()
                           : controllers::MissingPermissionText(permission, Account(), missing);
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
    if (settings_.kyverno_compat &&
        Call("/api/v1/namespaces/kyverno/serviceaccounts/kyverno-cleanup-controller", {}).ok())
      return "system:serviceaccount:kyverno:kyverno-cleanup-controller";
    return settings_.tuning.controllers_account;
  }

  const PermissionSettings& settings_;
  lookup::Session& session_;
  std::set<std::string>& warnings_;
};

}  // namespace

void CheckPermissions(const doc::Value& policy, const PermissionSettings& settings,
                      const schema::TypeTable& types, lookup::Session& session,
                      const std::vector<std::string>& others, engine::Answer& answer) {
  auto needs = controllers::RequirementsOf(policy, settings.enabled, types);
  std::set<std::string> warnings(needs.warnings.begin(), needs.warnings.end());
  warnings.insert(others.begin(), others.end());
  if (constexpr std::size_t kMaxPermissions = 256; needs.permissions.size() > kMaxPermissions) {
    needs.permissions.resize(kMaxPermissions);
    warnings.insert("the policy names too many resources to check all permissions");
  }
  // A lane of their own keeps the reviews from delaying the lookups of admission requests.
  policy::PolicyInfo lane;
  lane.kind = "permissions";
  session.SetPolicy(&lane);
  PermissionChecker checker(settings, session, warnings);
  base::Arena& arena = session.arena();
  for (const controllers::Permission& permission : needs.permissions) {
    const std::string problem = checker.Check(permission);
    if (problem.empty()) continue;
    if (permission.field.empty() || !answer.allowed) {
      warnings.insert(problem);
      continue;
    }
    answer.allowed = false;
    answer.status.code = 400;
    answer.status.has_details = false;
    answer.status.message = arena.CopyString(problem);
  }
  session.SetPolicy(nullptr);
  policy::TextList all{base::ArenaAllocator<std::string_view>(arena)};
  all.assign(answer.warnings.begin(), answer.warnings.end());
  for (const std::string& warning : warnings) all.push_back(arena.CopyString(warning));
  answer.warnings = all;
}

}  // namespace portcullis::server
