#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_EXCEPTION_SCOPE_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_EXCEPTION_SCOPE_H_

// Describes the limits of a PolicyException beyond its spec: the containers that it names, and the
// terms for self-service exceptions, which tenants write in their own namespaces
// (docs/exceptions.md). It covers both API groups. Loaded values never change, and are shared by
// threads.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "match/request.h"
#include "model/exception.h"
#include "policy/common/family.h"
#include "policy/common/field_errors.h"

namespace portcullis::policy::kyverno {

struct ContainerSelector {
  std::string name;        // if empty, any container name matches
  std::string repository;  // includes the registry
  std::string tag;         // a wildcard pattern; if empty, any tag matches
  std::string digest;      // if empty, any digest matches

  bool Matches(const doc::Value& container) const;
};

// Returns the image's full name, such as "docker.io/library/nginx:1.27" for "nginx:1.27". Returns
// an empty string if the image is malformed.
std::string FullImageOf(std::string_view image);

struct ExceptionScope {
  std::string key;                            // "namespace/name"
  std::vector<ContainerSelector> containers;  // if empty, the whole object is exempt
  std::vector<std::string> namespaces;        // the namespaces in which `containers` are exempt
  std::string tenant;                         // the namespace of a self-service exception, or empty
  // True if the exception counts as used only where the object would fail without it. See
  // ExceptionUse.
  bool is_weighed = false;

  // These times are in seconds since 1970. `created` is unset for an exception that is not stored
  // yet, which counts as created now.
  std::optional<std::int64_t> created;
  std::optional<std::int64_t> expiry;
  bool expiry_counts_from_now = false;
  // True if `expiry` lies in the past because the TTL label cannot be read.
  bool has_unreadable_ttl = false;

  // Returns true for a container or self-service exception. These affect only validation, so they
  // never stop a policy that writes objects.
  bool only_validates() const { return !containers.empty() || !tenant.empty(); }
  // Returns true if the request's object is in a namespace that the exception covers.
  bool Covers(const match::AdmissionRequest& request) const;
};

// Reads the metadata of an exception.
ExceptionScope LoadScope(const doc::Value& exception, ExceptionUse use, FieldErrors& errors);

// Returns the name of the policy that an exception refers to. It adds an error at `path` if
// model::kContainersPrefix is missing or does not belong there.
std::string ReferredName(const model::PolicyReference& reference, std::string path,
                         FieldErrors& errors);

// The terms on which a policy allows self-service exceptions, which tenants write in their own
// namespaces.
struct SelfService {
  bool is_allowed = false;
  // The longest allowed lifetime in seconds. If it is set, a self-service exception must have an
  // expiry.
  std::optional<std::int64_t> longest;

  // Reads the policy's self-service annotation. An invalid value allows no exceptions, and adds a
  // note.
  static SelfService Load(const doc::Value& policy, std::vector<LoadReport::Note>& notes);

  // Returns why the exception does not apply at `now_ns`: it has expired, or it is a self-service
  // exception that lasts too long. Returns an empty string if it applies.
  std::string_view WhyNot(const ExceptionScope& scope, std::int64_t now_ns,
                          base::Arena& arena) const;
};

// Returns why the exception can never affect a policy, or an empty string if it may. `validates`
// says whether the policy validates.
std::string_view WhyNotAttached(const ExceptionScope& scope, bool validates,
                                const SelfService& terms);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_EXCEPTION_SCOPE_H_
