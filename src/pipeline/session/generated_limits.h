#ifndef PORTCULLIS_PIPELINE_SESSION_GENERATED_LIMITS_H_
#define PORTCULLIS_PIPELINE_SESSION_GENERATED_LIMITS_H_

// With --check-pods, the LimitRanges and ResourceQuotas that policies generate for a Namespace
// among the manifests count like written ones (docs/workloads.md). "Limit" stands for both kinds.

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "input/document.h"
#include "policy/common/verdict.h"
#include "provider/providers.h"

namespace portcullis::pipeline {

struct GeneratedLimit {
  // The LimitRange or ResourceQuota, as a cluster stores it.
  doc::Value object;
  // The name of the policy that generates it.
  std::string policy;
  // The Namespace that triggers the policy, as lookups find it, and the file that defines it.
  doc::Value trigger;
  std::string file;
};

// Returns why the API server's validation would reject the object, if it is a generated limit.
// Otherwise it returns an empty string.
std::string RefusalOfGeneratedLimit(const policy::ProducedObject& produced);

// Returns the valid limits among the objects that the policies have produced for one request.
std::vector<policy::ProducedObject> LimitsAmong(std::span<const policy::ProducedObject> produced);

// Holds the generated limits of all Namespaces. Fill it on one thread, and then share it as const.
class GeneratedLimits {
 public:
  // Copies a Namespace and its limits. Call it also for a Namespace that has none.
  void Add(const input::Document& trigger, std::span<const policy::ProducedObject> limits);

  // Returns the limits in a namespace, from all environments. An empty name means all namespaces.
  std::vector<const GeneratedLimit*> In(std::string_view ns) const;
  // Returns true if `found`, a Namespace from a lookup, was passed to Add.
  bool IsAmongManifests(const doc::Value& found) const;
  bool HasKind(std::string_view kind) const;
  bool empty() const { return limits_.empty(); }

 private:
  base::Arena arena_;
  // `limits_` is keyed by the limit's namespace, and `triggers_` by the Namespace's name.
  std::multimap<std::string, GeneratedLimit, std::less<>> limits_;
  std::multimap<std::string, doc::Value, std::less<>> triggers_;
};

// Identifies the manifest for which limits are looked up. Both members are borrowed.
struct LimitViewer {
  std::string_view file;
  // These limits are left out, to find out whether they cause a finding.
  std::span<const GeneratedLimit* const> hidden = {};
};

// Answers lookups like `given.params`, and adds the generated limits that apply to one manifest. It
// borrows all its arguments, and is not thread-safe.
class LimitOverlay final : public provider::Params {
 public:
  LimitOverlay(const GeneratedLimits& limits, const provider::Providers& given, LimitViewer viewer)
      : limits_(limits), given_(given), viewer_(viewer) {}

  // Returns the generated objects of a kind that apply in namespace `ns`, or in all namespaces if
  // `ns` is empty. A manifest of the same name replaces a generated object.
  std::vector<doc::Value> Generated(std::string_view kind, std::string_view ns) const;
  // Returns the generated object with this name, or a null value.
  doc::Value Generated(std::string_view kind, std::string_view ns, std::string_view name) const;
  // Returns how many answers so far had a generated object.
  std::size_t uses() const { return uses_; }

  provider::Lookup Find(std::string_view api_version, std::string_view kind, std::string_view ns,
                        std::string_view name) const override;
  std::vector<doc::Value> List(std::string_view api_version, std::string_view kind,
                               std::string_view ns) const override;
  std::optional<bool> Namespaced(std::string_view api_version,
                                 std::string_view kind) const override {
    return given_.params->Namespaced(api_version, kind);
  }
  bool ShowsLists() const override { return given_.params->ShowsLists(); }

 private:
  bool Counts(const GeneratedLimit& limit) const;

  const GeneratedLimits& limits_;
  const provider::Providers& given_;
  LimitViewer viewer_;
  mutable std::size_t uses_ = 0;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_GENERATED_LIMITS_H_
