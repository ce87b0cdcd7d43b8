#ifndef PORTCULLIS_CONTROLLERS_PERMISSIONS_H_
#define PORTCULLIS_CONTROLLERS_PERMISSIONS_H_

// Describes the RBAC permissions that policies need, and builds the access reviews that check them.
// The functions have no side effects.

#include <string>
#include <string_view>
#include <vector>

#include "controllers/classic_kinds.h"

namespace portcullis::controllers {

struct Permission {
  KindResource resource;
  std::vector<std::string_view> verbs;
  std::string ns = {};    // empty for all namespaces
  std::string name = {};  // empty for all objects
  std::string kind = {};  // the kind, as the policy spells it
  // The policy field that needs the permission. If the permission is missing, the policy is denied
  // when this is set, and only gets a warning when it is empty.
  std::string field = {};
  bool is_for_cleanup = false;
};

// Returns the permission that a cleanup policy needs to delete objects in the namespace `ns`, or in
// all namespaces if `ns` is empty.
Permission CleanupPermission(const KindResource& resource, const std::string& ns = {});
// Returns the permission that TTL labels need to work on a resource. It includes the verb `watch`,
// which distinguishes it from a permission that was granted for a cleanup policy.
Permission TtlPermission(const KindResource& resource);

// Returns true if the cleanup account (the user whose rights limit what cleanup may delete) needs
// this verb, in addition to the controllers' own account. The controllers and the admission checks
// of policies and TTL labels all use this function.
bool CleanupAccountNeeds(const Permission& permission, std::string_view verb, bool kyverno_compat);

// Kyverno's cleanup ServiceAccount. With --kyverno-compat, its rights limit what cleanup may
// delete, as long as it exists and no flag names another account.
inline constexpr const char* kKyvernoCleanupAccount =
    "system:serviceaccount:kyverno:kyverno-cleanup-controller";
inline constexpr const char* kKyvernoCleanupAccountPath =
    "/api/v1/namespaces/kyverno/serviceaccounts/kyverno-cleanup-controller";

// Returns Kyverno's error message for an `account` that lacks these `verbs` of `permission`.
std::string MissingPermissionText(const Permission& permission, std::string_view account,
                                  const std::vector<std::string_view>& verbs);

// The POST request of an access review, which asks the API server whether one verb is allowed.
struct PermissionReview {
  // `account` is the name of the user to check. If it is empty, the review checks the caller.
  PermissionReview(const Permission& permission, std::string_view verb, std::string_view account);

  std::string target;
  std::string body;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_PERMISSIONS_H_
