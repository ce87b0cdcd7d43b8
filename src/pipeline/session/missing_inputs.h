#ifndef PORTCULLIS_PIPELINE_SESSION_MISSING_INPUTS_H_
#define PORTCULLIS_PIPELINE_SESSION_MISSING_INPUTS_H_

// Notices which policies ask for something that a run on files does not have: a Namespace, a
// parameter, another object, or the answer of a registry. A cluster may have it, so their results
// say nothing about the cluster. One object watches one evaluation, in one thread.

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
  // Changes `options` so that an evaluation with them is watched. They then borrow from this.
  explicit MissingInputs(engine::Options& options)
      : namespaces_(*options.providers->namespaces),
        lookups_(*options.providers, [this](const doc::Value& answer) { NoteAnswer(answer); }),
        providers_(lookups_.providers()) {
    providers_.namespaces = this;
    providers_.images = this;
    options.providers = &providers_;
    options.limits.timer = this;
  }

  // Whether the result may be different in a cluster.
  bool Affects(const policy::ResultRow& row) const {
    return without_registry_.contains(row.policy->name) || LacksObject(row);
  }
  // Whether some policy has lacked an object, even one that has none of these `rows` as a result.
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
    // The engine looks the Namespace up once for all policies. And an error of a binding that no
    // expression has caused is about its parameters.
    return lacks_namespace_ || (!row.binding.empty() && row.policy_path.empty());
  }

  void NoteAnswer(const Value& answer) {
    if (policy_.empty()) return;  // one of the API server's own plugins asks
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
  std::string_view policy_;  // the name of the one that is being evaluated
  std::set<std::string_view> without_objects_;
  mutable std::set<std::string_view> without_registry_;
  mutable bool lacks_namespace_ = false;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_MISSING_INPUTS_H_
