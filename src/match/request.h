#ifndef PORTCULLIS_MATCH_REQUEST_H_
#define PORTCULLIS_MATCH_REQUEST_H_

// An admission request as the policies of every family see it
// (docs/spec/kubernetes-admission.md 1.2). Strings and values are borrowed: from the review's
// document or from static text.
//
// RuleWithOperations and NamedRuleWithOperations: which requests a rule names
// (docs/spec/kubernetes-admission.md 1.4). Immutable after construction.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"
#include "schema/schema.h"

namespace portcullis::match {

struct GroupVersionKind {
  std::string_view group;
  std::string_view version;
  std::string_view kind;
  friend bool operator==(const GroupVersionKind&, const GroupVersionKind&) = default;
};

struct GroupVersionResource {
  std::string_view group;
  std::string_view version;
  std::string_view resource;
  friend bool operator==(const GroupVersionResource&, const GroupVersionResource&) = default;
};

// "apps/v1, Kind=Deployment", as Go prints it; "/v1, Kind=Pod" in the core group.
std::string ToString(const GroupVersionKind& kind);
// "apps/v1, Resource=deployments".
std::string ToString(const GroupVersionResource& resource);
// "deployments.apps"; "pods" in the core group.
std::string GroupResourceString(std::string_view group, std::string_view resource);
// "apps/v1"; "v1" in the core group.
std::string ApiVersionString(std::string_view group, std::string_view version);

enum class Operation : std::uint8_t { kCreate, kUpdate, kDelete, kConnect };
inline constexpr std::size_t kOperationCount = 4;
// For sets of operations.
constexpr std::uint8_t BitOf(Operation operation) {
  return static_cast<std::uint8_t>(1U << static_cast<unsigned>(operation));
}
std::string_view OperationName(Operation operation);
std::optional<Operation> ParseOperation(std::string_view name);

struct AdmissionRequest {
  std::string_view uid;
  GroupVersionKind kind;  // of `object`
  GroupVersionResource resource;
  std::string_view sub_resource;
  GroupVersionKind request_kind;  // of the original request, before any conversion
  GroupVersionResource request_resource;
  std::string_view request_sub_resource;
  std::string_view name;
  std::string_view ns;
  Operation operation = Operation::kCreate;
  doc::Value user_info;  // the review's userInfo, an object
  // Lists of roles of the user ("namespace:name") and of cluster roles, where someone says them;
  // null: bindings do.
  doc::Value roles;
  doc::Value cluster_roles;
  doc::Value object;      // null: absent
  doc::Value old_object;  // null: absent
  bool dry_run = false;
  doc::Value options;  // null for CONNECT
  // Nothing is known of the kind, and the object names no namespace: `ns` is a guess.
  bool scope_is_guess = false;
};

enum class Scope : std::uint8_t { kAny, kNamespaced, kCluster, kNever };

struct ResourcePattern {
  std::string resource;     // "*": any
  std::string subresource;  // "*": any, also none
};

// What a request does not have that a rule asks for. The later one stands here, the closer the
// request came.
enum class RuleMember : std::uint8_t {
  kResources,
  kGroups,
  kVersions,
  kOperations,
  kScope,
  kNames,
  kNone,  // it has everything
};

struct Rule {
  std::vector<std::string> groups;
  std::vector<std::string> versions;
  std::vector<ResourcePattern> resources;
  std::vector<std::string> resource_names;  // empty: any
  std::uint8_t operations = 0;              // bit per Operation
  Scope scope = Scope::kAny;

  // From the API object (apiGroups, apiVersions, operations, resources, scope, resourceNames).
  static Rule FromValue(const doc::Value& rule);

  // The first member that the request does not meet, with its resource replaced by `resource`.
  // Names are not asked for.
  RuleMember FirstMismatch(const AdmissionRequest& request,
                           const GroupVersionResource& resource) const;
  // Everything but the names, with the request's resource replaced by `resource`.
  bool MatchesResource(const AdmissionRequest& request,
                       const GroupVersionResource& resource) const {
    return FirstMismatch(request, resource) == RuleMember::kNone;
  }
  bool MatchesName(std::string_view name) const;
};

}  // namespace portcullis::match

#endif  // PORTCULLIS_MATCH_REQUEST_H_
