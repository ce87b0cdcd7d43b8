#ifndef PORTCULLIS_CONTROLLERS_PERMISSIONS_H_
#define PORTCULLIS_CONTROLLERS_PERMISSIONS_H_

// An RBAC permission that a policy needs, and how to ask about it. Pure functions.

#include <string>
#include <string_view>
#include <vector>

#include "controllers/classic_kinds.h"

namespace portcullis::controllers {

struct Permission {
  KindResource resource;
  std::vector<std::string_view> verbs;
  std::string ns = {};    // empty: all
  std::string name = {};  // empty: all
  std::string kind = {};  // as the policy names the resource
  // The field that needs it. If set, a policy is denied without it; otherwise it gets a warning.
  std::string field = {};
  bool is_for_cleanup = false;
};

// What a cleanup policy needs to delete objects in a namespace, or in all if `ns` is empty.
Permission CleanupPermission(const KindResource& resource, const std::string& ns = {});
// What it takes for TTL labels to work on a resource. The verb `watch` tells it from a permission
// that was meant for a cleanup policy.
Permission TtlPermission(const KindResource& resource);

// Whether the cleanup account needs this verb of the permission too, besides the controllers' own
// account. The controllers and the checks of policies and labels all decide by this.
bool CleanupAccountNeeds(const Permission& permission, std::string_view verb, bool kyverno_compat);

// With --kyverno-compat, this is the cleanup account while it exists, unless a flag names another.
inline constexpr const char* kKyvernoCleanupAccount =
    "system:serviceaccount:kyverno:kyverno-cleanup-controller";
inline constexpr const char* kKyvernoCleanupAccountPath =
    "/api/v1/namespaces/kyverno/serviceaccounts/kyverno-cleanup-controller";

// Kyverno's message for the `verbs` of `permission` that `account` lacks.
std::string MissingPermissionText(const Permission& permission, std::string_view account,
                                  const std::vector<std::string_view>& verbs);

// The POST that asks the API server about one verb.
struct PermissionReview {
  // `account` is a user name; empty: the caller.
  PermissionReview(const Permission& permission, std::string_view verb, std::string_view account);

  std::string target;
  std::string body;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_PERMISSIONS_H_
