#ifndef PORTCULLIS_MODEL_EXCEPTION_H_
#define PORTCULLIS_MODEL_EXCEPTION_H_

// Decodes a PolicyException of either API group into a plain struct: which policies it names, when
// it expires and which containers it is for (docs/exceptions.md). Its conditions are not decoded.
//
// Decoding never fails, because the loaders report what is wrong. The result borrows from the
// document. All functions are pure.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"
#include "go/time.h"

namespace portcullis::model {

// The values of these two annotations are lists, in the forms "[NAME=]IMAGE, ..." and "NAMESPACE,
// ..." respectively.
inline constexpr std::string_view kContainersAnnotation = "portcullis/containers";
inline constexpr std::string_view kNamespacesAnnotation = "portcullis/namespaces";
// An exception for individual containers puts this prefix before the names of its policies. No
// policy can have such a name, so an engine that does not support these exceptions applies them to
// nothing.
inline constexpr std::string_view kContainersPrefix = "containers:";
// This label gives an object of any kind a time to live.
inline constexpr std::string_view kTtlLabel = "cleanup.kyverno.io/ttl";

struct PolicyId {
  std::string_view kind;
  std::string_view ns;  // compared only for the namespaced kinds
  std::string_view name;

  static PolicyId Of(const doc::Value& policy);
};

struct PolicyReference {
  doc::Value item;           // an item of `spec.exceptions` or `spec.policyRefs`
  bool is_classic = false;   // true for an item of `spec.exceptions`
  std::string_view written;  // the policy's name as written, with any prefix
  // True if an exception for containers lacks kContainersPrefix, or if any other exception has it.
  bool has_wrong_prefix = false;
  // The policy's name without the prefix. It is empty if `has_wrong_prefix` is true.
  std::string_view name;
  std::string_view kind;           // the policy's kind; empty if `is_classic`
  std::vector<std::string> rules;  // rule name patterns; set only if `is_classic`

  bool Names(const PolicyId& policy) const;
};

struct Exception {
  std::vector<PolicyReference> references;  // `spec.exceptions`, then `spec.policyRefs`

  std::string_view expires_at;        // `spec.expiresAt` as written
  std::optional<go::Instant> expiry;  // the parsed `expires_at`, if it is a valid time
  bool has_time_to_live = false;

  // The values of the annotations `portcullis/containers` and `portcullis/namespaces`.
  std::optional<std::string_view> containers;
  std::optional<std::string_view> namespaces;

  // `spec.namespaces`. If it is set, a namespaced CEL policy must be in one of these namespaces.
  std::optional<std::vector<std::string>> policy_namespaces;

  bool Names(const PolicyId& policy) const;
  bool ends() const { return !expires_at.empty() || has_time_to_live; }
};

// Returns true if an exception's `spec.namespaces` allows it to apply to the policy. That is always
// so if the field is unset, or if the policy is cluster-wide.
bool IsAmong(const PolicyId& policy,
             const std::optional<std::vector<std::string>>& policy_namespaces);

// Returns a policy's name, or a reference to it, without a namespace or kContainersPrefix. A
// reference can name a policy only if this is equal for both, so it serves as the key of an index.
std::string_view BareName(std::string_view name);

Exception DecodeException(const doc::Value& exception);

}  // namespace portcullis::model

#endif  // PORTCULLIS_MODEL_EXCEPTION_H_
