#ifndef PORTCULLIS_SCHEMA_KUBERNETES_VERSION_H_
#define PORTCULLIS_SCHEMA_KUBERNETES_VERSION_H_

// The Kubernetes versions that Portcullis knows, and the one that this process targets
// (docs/reference/checking-files.md). A version is its minor number: 34 is 1.34.
//
// A process has one target cluster. The target is set before policies are loaded, and any thread
// may read it.

#include <atomic>
#include <charconv>
#include <optional>
#include <string>
#include <string_view>

namespace portcullis::schema {

inline constexpr int kOldestKubernetes = 30;
// The version of the built-in schemas, and the default target.
inline constexpr int kNewestKubernetes = 38;

namespace internal {
inline std::atomic<int> target_kubernetes = kNewestKubernetes;
inline std::atomic<int> policy_kubernetes = kNewestKubernetes;
}  // namespace internal

inline int TargetKubernetes() {
  return internal::target_kubernetes.load(std::memory_order_relaxed);
}

// Returns the Kubernetes version whose rules a native policy must satisfy in order to load.
inline int PolicyKubernetes() {
  return internal::policy_kubernetes.load(std::memory_order_relaxed);
}

// Sets the target version. `minor` must be between kOldestKubernetes and kNewestKubernetes. The
// webhook passes false for `limits_policies`: it evaluates policies itself, so its cluster's
// version does not limit which policies load.
inline void SetTargetKubernetes(int minor, bool limits_policies = true) {
  if (limits_policies) internal::policy_kubernetes.store(minor, std::memory_order_relaxed);
  internal::target_kubernetes.store(minor, std::memory_order_relaxed);
}

// Returns the Kubernetes version whose CEL libraries a new expression may use. It is one less than
// PolicyKubernetes(), so that the cluster can be rolled back.
inline int NewExpressionsVersion() { return PolicyKubernetes() - 1; }

// Formats a minor version, for example 34 as "1.34".
inline std::string KubernetesName(int minor = TargetKubernetes()) {
  return "1." + std::to_string(minor);
}

// Returns the minor number of a version such as "1.34", "v1.34.2" or "v1.34.2-eks-1a2b", whether or
// not Portcullis knows that version.
inline std::optional<int> ParseKubernetesVersion(std::string_view text) {
  if (text.starts_with('v')) text.remove_prefix(1);
  if (!text.starts_with("1.")) return std::nullopt;
  const char* const end = text.data() + text.size();
  int minor = 0;
  const auto [rest, error] = std::from_chars(text.data() + 2, end, minor);
  if (error != std::errc() || minor < 0 || (rest != end && *rest != '.')) return std::nullopt;
  return minor;
}

}  // namespace portcullis::schema

#endif  // PORTCULLIS_SCHEMA_KUBERNETES_VERSION_H_
