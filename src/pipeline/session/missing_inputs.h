#ifndef PORTCULLIS_PIPELINE_SESSION_MISSING_INPUTS_H_
#define PORTCULLIS_PIPELINE_SESSION_MISSING_INPUTS_H_

// Records which policies ask for something that a run on files lacks: a Namespace, a parameter,
// another object, or a registry's answer. A cluster may have these, so the results of such policies
// may differ there. Each instance watches one evaluation on one thread.

#include <algorithm>
#include <set>
#include <span>
#include <string_view>

#include "doc/accessors.h"
#include "engine/evaluate.h"
#include "policy/common/family.h"
#include "world/secret_watch.h"

namespace portcullis::pipeline {

class MissingInputs final : private policy::PolicyTimer,
                            private provider::Namespaces,
                            private provider::ImageVerifier {
 public:
  // Changes `options` so that this object watches the evaluation. It must outlive their use.
  explicit MissingInputs(engine::Options& options)
      : namespaces_(*options.providers->namespaces),
        lookups_(*options.providers, [this](const doc::Value& answer) { NoteAnswer(answer); }),
        providers_(lookups_.providers()) {
    providers_.namespaces = this;
    providers_.images = this;
    options.providers = &providers_;
    options.limits.timer = this;
  }

  // Returns true if the result may be different in a cluster.
  bool Affects(const policy::ResultRow& row) const {
    return without_registry_.contains(row.policy->name) || LacksObject(row);
  }
  // Returns true if any policy lacked an object, even a policy that has no result in `rows`.
  bool AnyLacksObject(std::span<const policy::ResultRow> rows) const {
    return !without_objects_.empty() ||
           std::ranges::any_of(rows, [this](const auto& row) { return LacksObject(row); });
  }

 private:
  using Lookup = provider::Lookup;
  using Value = doc::Value;

  bool LacksObject(const policy::ResultRow& row) const {
    if (without_objects_.contains(row.policy->name)) return true;
    if (row.outcome != policy::Outcome::kError && !row.ignored_error) return false;
    // The engine looks up the Namespace once for all policies, so a missing Namespace may explain
    // any error. An error of a binding that no expression caused is about the binding's parameters.
    return lacks_namespace_ || (!row.binding.empty() && row.policy_path.empty());
  }

  void NoteAnswer(const Value& answer) {
    if (policy_.empty()) return;  // the lookup came from an admission plugin
    const Value items = doc::FieldAt(answer, "items");
    if (answer.is_null() || (items.is_list() && items.size() == 0))
      without_objects_.insert(policy_);
  }
  Lookup NoRegistry() const {
    without_registry_.insert(policy_);
    return Lookup::Failed("registries are not contacted");
  }

  void Start(const policy::PolicyInfo& policy) override { policy_ = policy.name; }
  void Stop() override { policy_ = {}; }

  Lookup Find(std::string_view name) const override {
    Lookup answer = namespaces_.Find(name);
    lacks_namespace_ = lacks_namespace_ || !answer.found();
    return answer;
  }

  provider::ImageCheck VerifySignature(std::string_view, const Value&,
                                       const Value&) const override {
    return {.text = NoRegistry().error};
  }
  provider::ImageCheck VerifyAttestation(std::string_view, const Value&, const Value&,
                                         const Value&) const override {
    return {.text = NoRegistry().error};
  }
  Lookup Payload(std::string_view, const Value&, base::Arena&) const override {
    return NoRegistry();
  }
  Lookup Digest(std::string_view, const Value&, base::Arena&) const override {
    return NoRegistry();
  }

  const provider::Namespaces& namespaces_;
  world::SecretWatch lookups_;
  provider::Providers providers_;
  std::string_view policy_;  // the name of the policy being evaluated
  std::set<std::string_view> without_objects_;
  mutable std::set<std::string_view> without_registry_;
  mutable bool lacks_namespace_ = false;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_MISSING_INPUTS_H_
