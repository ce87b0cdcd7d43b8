#ifndef PORTCULLIS_BACKGROUND_EVALUATOR_H_
#define PORTCULLIS_BACKGROUND_EVALUATOR_H_

// engine::Evaluate for stored objects, with lookups in the cluster. Blocks; one thread.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "background/catalog.h"
#include "background/cluster/cluster_client.h"
#include "background/memory_turn.h"
#include "engine/evaluate.h"
#include "input/secrets.h"
#include "lookup/cache.h"

#include "webhooks/request_filter.h"

namespace portcullis::background {

// The policies in force, and what they are evaluated with. Only `catalog` is required. Immutable
// once shared.
struct PolicyView {
  std::shared_ptr<const Catalog> catalog;
  std::shared_ptr<const lookup::Cache> cache = {};
  std::shared_ptr<const void> owner = {};  // of the borrowed fields
  const provider::KyvernoSettings* settings = &provider::kDefaultKyvernoSettings;
  const webhooks::RequestFilter* filter = nullptr;
  // What the webhooks do not see triggers nothing either.
  std::set<std::string> excluded_namespaces = {};
  webhooks::HookFilter selectors = {};
  // The types with the schema of a custom resource, for mutations.
  std::function<std::shared_ptr<const schema::TypeTable>(const match::GroupVersionResource&)>
      types_for = {};
  std::size_t memory = std::size_t{256} << 20;  // of one evaluation
  bool kyverno_compat = false;
  bool success_events = false;
  std::string success_actions = {};  // comma-separated; empty: all
  std::string own_namespace = {};    // of the server; it is among the excluded ones
  bool stops_predicting = false;     // --predict-kyverno=false
  // It is borrowed, and is set only in a job's own copy of the view.
  MemoryTurn* memory_turn = nullptr;
};
using ViewPtr = std::shared_ptr<const PolicyView>;

// The request that stands for a stored object. It borrows from both.
match::AdmissionRequest RequestFor(const ApiResource& resource, const doc::Value& object,
                                   match::Operation operation = match::Operation::kCreate);

// The policy as it is stored now; null if it is from a file. A transient error if that is not the
// version that is loaded.
base::Result<doc::Value> CurrentPolicy(ClusterClient& client, const PolicyEntry& policy,
                                       base::Arena& arena);

class Evaluator {
 public:
  enum class Use : std::uint8_t {
    kReport,  // lookups as in admission; a forbidden one is the policy's error
    kWrite,   // lookups are live and limited only by RBAC; if one fails, there is no result
  };

  // Both are borrowed. Evaluations share the responses to their lookups for a few seconds.
  Evaluator(ClusterClient& client, const PolicyView& view, Use use);

  // Waits for lookups. Sets the providers and limits of `options`; `only` is honoured. The answer
  // is valid until the next call.
  base::Result<engine::Answer> Evaluate(const match::AdmissionRequest& request,
                                        const engine::Options& options);
  // Whether resource filters or the webhooks' selectors exempt the object.
  base::Result<bool> IsExempt(const match::AdmissionRequest& request);

  const PolicyView& view() const { return view_; }
  // Knows the Secrets that the last evaluation saw.
  input::SecretMask& secrets() { return secrets_; }
  // The lookups so far.
  const lookup::Memo& memo() const { return memo_; }
  // The newest resourceVersion of a Namespace that a policy has read so far; 0: none.
  std::int64_t namespace_version() const { return namespace_version_; }
  // All later evaluations get the same responses to those lookups, and the same time.
  void PinLookups() { PinLookups(memo_); }
  // The same for the lookups of another evaluator. Call it before the first evaluation.
  void PinLookups(const lookup::Memo& memo) {
    pinned_ = memo;
    pinned_.counts.clear();
  }

 private:
  // Returns nullopt if the evaluation needs more memory than it gets without a MemoryTurn.
  base::Result<std::optional<engine::Answer>> Attempt(const match::AdmissionRequest& request,
                                                      engine::Options options);
  base::Result<void> CheckLookups(const lookup::Session& session) const;

  ClusterClient& client_;
  const PolicyView& view_;
  const Use use_;
  lookup::Cache cache_;
  lookup::Memo memo_;
  lookup::Memo pinned_;
  std::int64_t memo_since_ = 0;
  std::int64_t namespace_version_ = 0;
  base::Arena scratch_;
  input::SecretMask secrets_;
  std::shared_ptr<const schema::TypeTable> types_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_EVALUATOR_H_
