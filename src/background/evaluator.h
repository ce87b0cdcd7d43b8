#ifndef PORTCULLIS_BACKGROUND_EVALUATOR_H_
#define PORTCULLIS_BACKGROUND_EVALUATOR_H_

// Runs engine::Evaluate on stored objects, with lookups in the cluster. Calls block, and only one
// thread may use an Evaluator.

#include <chrono>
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

// The policies in force, and the settings for evaluating them. Only `catalog` is required. A view
// is immutable once it is shared.
struct PolicyView {
  std::shared_ptr<const Catalog> catalog;
  std::shared_ptr<const lookup::Cache> cache = {};
  std::shared_ptr<const void> owner = {};  // keeps the borrowed fields alive
  const provider::KyvernoSettings* settings = &provider::kDefaultKyvernoSettings;
  const webhooks::RequestFilter* filter = nullptr;
  // An object that these two fields hide from the webhooks triggers no rule either.
  std::set<std::string> excluded_namespaces = {};
  webhooks::HookFilter selectors = {};
  // Returns the type table that includes a custom resource's schema. Mutations need it.
  std::function<std::shared_ptr<const schema::TypeTable>(const match::GroupVersionResource&)>
      types_for = {};
  std::size_t memory = std::size_t{256} << 20;  // The memory limit of one evaluation, in bytes.
  bool kyverno_compat = false;
  bool success_events = false;
  std::string success_actions = {};  // comma-separated; empty: all
  // The server's own namespace, which is among `excluded_namespaces`.
  std::string own_namespace = {};
  bool stops_predicting = false;  // --predict-kyverno=false
  // It is borrowed, and is set only in a job's own copy of the view.
  MemoryTurn* memory_turn = nullptr;

  // Returns true if the controllers still do as Kyverno would where the two differ.
  bool predicts_kyverno() const { return kyverno_compat && !stops_predicting; }
};
using ViewPtr = std::shared_ptr<const PolicyView>;

// Returns the admission request that stands for a stored object. The request borrows from
// `resource` and `object`.
match::AdmissionRequest RequestFor(const ApiResource& resource, const doc::Value& object,
                                   match::Operation operation = match::Operation::kCreate);

// Reads the policy from the API server. Returns null for a policy from a file, and a transient
// error if the stored version is not the loaded one.
base::Result<doc::Value> CurrentPolicy(ClusterClient& client, const PolicyEntry& policy,
                                       base::Arena& arena);

class Evaluator {
 public:
  enum class Use : std::uint8_t {
    kReport,  // lookups as in admission; a forbidden one is the policy's error
    kWrite,   // lookups are live and limited only by RBAC; if one fails, there is no result
  };

  // Stands between the policy and the cluster during each attempt at an evaluation.
  class Interceptor {
   public:
    virtual ~Interceptor() = default;
    // May replace providers. Those that it is given are valid until End.
    virtual void Begin(provider::Providers& providers) = 0;
    virtual void End() = 0;
  };

  // `client` and `view` are borrowed. Evaluations share the responses to their lookups for a few
  // seconds.
  Evaluator(ClusterClient& client, const PolicyView& view, Use use);

  // Waits for lookups. Sets the providers and limits of `options`; `only` is honoured. The answer
  // is valid until the next call.
  base::Result<engine::Answer> Evaluate(const match::AdmissionRequest& request,
                                        const engine::Options& options,
                                        Interceptor* interceptor = nullptr);
  // Returns true if resource filters or the webhooks' selectors exempt the object.
  base::Result<bool> IsExempt(const match::AdmissionRequest& request);

  const PolicyView& view() const { return view_; }
  // Returns a mask for the values of the Secrets that the last evaluation saw.
  input::SecretMask& secrets() { return secrets_; }
  // Returns the lookups made so far, with their responses.
  const lookup::Memo& memo() const { return memo_; }
  // Makes all later evaluations reuse the current time and the responses to the lookups made so
  // far.
  void PinLookups() { PinLookups(memo_); }
  // Makes all evaluations reuse the time and the lookup responses of another evaluator. Call it
  // before the first evaluation.
  void PinLookups(const lookup::Memo& memo) {
    pinned_ = memo;
    pinned_.counts.clear();
  }

 private:
  // Returns nullopt if the evaluation needs more memory than it gets without a MemoryTurn.
  base::Result<std::optional<engine::Answer>> Attempt(const match::AdmissionRequest& request,
                                                      engine::Options options,
                                                      Interceptor* interceptor);
  base::Result<void> CheckLookups(const lookup::Session& session) const;

  ClusterClient& client_;
  const PolicyView& view_;
  const Use use_;
  lookup::Cache cache_;
  lookup::Memo memo_;
  lookup::Memo pinned_;
  // Evaluations share `memo_` until this time.
  std::chrono::steady_clock::time_point memo_expiry_;
  base::Arena scratch_;
  input::SecretMask secrets_;
  std::shared_ptr<const schema::TypeTable> types_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_EVALUATOR_H_
