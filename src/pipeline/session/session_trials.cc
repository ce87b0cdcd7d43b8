// This part of Session runs trials: extra evaluations of altered objects, which baselines, `--fix`
// and unknown Flux variables need.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "pipeline/cluster/object_check.h"
#include "pipeline/session/session.h"
#include "policy/common/kinds.h"
#include "report/created_kind.h"
#include "report/findings.h"

namespace portcullis::pipeline {

Session::Trial Session::TrialOf(const policy::PolicyInfo& policy) {
  Trial trial;
  // Compare policies by name and not by address, because autogen rules have a PolicyInfo of their
  // own.
  trial.only = [this, &policy](const policy::PolicyInfo& other) {
    if (other.type == nullptr ||
        (other.name == policy.name && other.ns == policy.ns && other.type == policy.type))
      return true;
    if (other.type->verb != policy::Verb::kRules)
      return other.type->verb == policy::Verb::kMutate ||
             other.type->verb == policy::Verb::kVerifyImages;
    const auto [known, is_new] = has_mutations_.try_emplace(&other);
    if (is_new) known->second = TermsOf(other, {}).mutates();
    return known->second;
  };
  return trial;
}

Session::Trial Session::TrialOf(const policy::ResultRow& row) {
  Trial trial = TrialOf(*row.policy);
  trial.definitions = report::DefinitionsOf(row);
  trial.created_kind = report::CreatedKindOf(row);
  return trial;
}

engine::ManifestResult Session::Try(const input::Document& document, const Trial& trial,
                                    base::Arena& arena) {
  if (cluster_trials_ != nullptr) {
    engine::Options options;
    options.only = trial.only;
    options.first_validation = trial.first_validation;
    return cluster_trials_->Run(document.root, options).value_or(engine::ManifestResult());
  }
  // Each round advances the clock only a little, so that no exception expires and schedules are
  // unaffected.
  constexpr std::int64_t kRoundNanoseconds = 1'000'000'000;
  Outlook& outlook = inputs_.outlook();
  provider::Providers providers = outlook.From(document);
  outlook.Prefer(trial.definitions);
  outlook.UseRules(trial.environment_rules);
  const provider::FixedClock clock(providers.clock->NowNanoseconds() +
                                   (trial.round * kRoundNanoseconds));
  providers.clock = &clock;
  std::optional<world::SecretWatch> watch;
  if (trial.on_lookup) {
    if (providers.namespaces != nullptr)
      trial.on_lookup(providers.namespaces->Find(NamespaceOf(document)).object);
    providers = watch.emplace(providers, trial.on_lookup).providers();
  }
  engine::ManifestResult result;
  result.object = document.root;
  if (payload_form_) {
    engine::Options options;
    options.providers = &providers;
    options.rows = options.places = true;
    options.first_validation = trial.first_validation;
    result = engine::PayloadResult(
        engine::EvaluateDocument(*snapshot_, *payload_form_, document.root, options, arena));
  } else {
    engine::ManifestOptions options = OptionsFor(nullptr);
    options.providers = &providers;
    options.first_validation = trial.first_validation;
    options.only = trial.only;
    options.needs_only_answer = trial.needs_only_rows;
    options.lists_all_exceptions = false;
    if (!trial.default_namespace.empty()) options.facts.default_namespace = trial.default_namespace;
    if (!trial.for_output) options.spelled_fields = engine::ManifestOptions::Spelled::kNever;
    // These problems, like the lookup warnings below, are discarded because they are reported with
    // the resource itself.
    input::Diagnostics reported;
    result = Judge(current_->snapshot != nullptr ? *current_->snapshot : *snapshot_, document,
                   OldObject(current_->document, reported), options, arena)
                 .value_or(result);
    if (!trial.created_kind.empty())
      result.answer.rows = TryRollout(document, result.answer.object, trial, providers, arena);
  }
  outlook.TakeDoubts();
  return result;
}

const project::RuleTerms& Session::TermsOf(const policy::PolicyInfo& policy,
                                           std::string_view rule) {
  const std::pair key(&policy, std::string(rule));
  if (const auto known = terms_.find(key); known != terms_.end()) return known->second;
  const world::PolicySource* source = policies().Find(policy.span);
  return terms_
      .try_emplace(key, source == nullptr ? doc::Value::EmptyMap() : source->document.root, rule)
      .first->second;
}

input::Document Session::Unsubstituted(input::Document document) const {
  if (variables().scope != nullptr) document.root = current_->unsubstituted;
  return document;
}

}  // namespace portcullis::pipeline
