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
