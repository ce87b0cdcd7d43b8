#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_EXCEPTION_SCOPE_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_EXCEPTION_SCOPE_H_

// What limits a PolicyException of either API group beyond its spec: the containers that it names,
// and the terms of self-service (docs/exceptions.md). Loaded values never change, and are shared by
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
  std::string name;        // empty: any
  std::string repository;  // with its registry
  std::string tag;         // with wildcards; empty: any
  std::string digest;      // empty: any

  bool Matches(const doc::Value& container) const;
};

// "docker.io/library/nginx:1.27" for "nginx:1.27". Empty if the image is malformed.
std::string FullImageOf(std::string_view image);

struct ExceptionScope {
  std::string key;                            // "namespace/name"
  std::vector<ContainerSelector> containers;  // none: the whole object
  std::vector<std::string> namespaces;        // of the containers
  std::string tenant;                         // of a self-service exception: its namespace
  bool is_weighed = false;                    // see ExceptionUse

  // In seconds since 1970. An exception that is not stored is created now.
  std::optional<std::int64_t> created;
  std::optional<std::int64_t> expiry;
  bool expiry_counts_from_now = false;

  // Such an exception concerns validation alone, so it never stops a policy that writes.
  bool only_validates() const { return !containers.empty() || !tenant.empty(); }
  // Whether the request is for an object in its namespaces.
  bool Covers(const match::AdmissionRequest& request) const;
};

// Reads the metadata of an exception.
ExceptionScope LoadScope(const doc::Value& exception, ExceptionUse use, FieldErrors& errors);

// The name of the policy to which the exception refers at `path`. It is an error if
// model::kContainersPrefix is missing or does not belong there.
std::string ReferredName(const model::PolicyReference& reference, std::string path,
                         FieldErrors& errors);

// What a policy allows the exceptions of tenants.
struct SelfService {
  bool is_allowed = false;
  std::optional<std::int64_t> longest;  // in seconds; with it an exception must expire

  // A value that means nothing allows nothing, and adds a note.
  static SelfService Load(const doc::Value& policy, std::vector<LoadReport::Note>& notes);

  // Why an exception does not hold now: it has expired, or is a tenant's and breaks the terms.
  std::string_view WhyNot(const ExceptionScope& scope, std::int64_t now_ns,
                          base::Arena& arena) const;
};

// Why an exception has no effect on a policy at all; empty if it may have one.
std::string_view WhyNotAttached(const ExceptionScope& scope, bool validates,
                                const SelfService& terms);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_EXCEPTION_SCOPE_H_
