// Summarizes a CEL policy (policies.kyverno.io) for the background controllers: whether it is
// scanned, its schedule, and when it generates objects or mutates existing ones. A "trigger" is a
// matched object that makes the policy run.

#include "policy/kyverno/cel/facts.h"

#include "doc/accessors.h"
#include "model/cel_spec.h"
#include "policy/common/kinds.h"
#include "policy/kyverno/cel/load.h"

namespace portcullis::policy::kyverno {
namespace {

// Records whether the policy's `matchConstraints` match CREATE and DELETE requests.
void ReadTriggerOperations(const model::Constraints& constraints, FollowUpRule& out) {
  unsigned operations = 0;
  for (const doc::Value& rule : constraints.rules())
    operations |= match::Rule::FromValue(rule).operations;
  const auto has = [operations](match::Operation operation) {
    return (operations & BitOf(operation)) != 0;
  };
  out.on_create = has(match::Operation::kCreate);
  out.on_delete = has(match::Operation::kDelete);
}

}  // namespace

PolicyFacts FactsOf(const doc::Value& document, const Reads& reads) {
  const doc::Value spec = SpecOf(document);
  const model::CelSpec decoded(spec);
  const bool computes_targets = !decoded.targets().expression().empty();
  PolicyFacts out;
  out.has_targets = decoded.names_targets();
  out.allows_scans = decoded.in_background();
  out.schedule = spec.StringAt("schedule");
  out.propagation = spec.StringAt("deletionPropagationPolicy");

  const PolicyKind* kind = FindPolicyKind(document.StringAt("kind"));
  const bool generates = kind != nullptr && kind->verb == Verb::kGenerate;
  if (!generates && !decoded.mutates_existing()) return out;
  FollowUp& follow_up = out.follow_ups.emplace_back();
  follow_up.definition = spec;
  follow_up.match =
      decoded.constraints() ? decoded.constraints().written() : doc::Value::EmptyMap();
  FollowUpRule& rule = follow_up.rule;
  rule.generates = rule.has_sources = generates;
  rule.synchronizes = decoded.synchronizes();
  rule.orphans = decoded.orphans();
  rule.applies = decoded.uses_server_side_apply();
  rule.on_existing = !generates || decoded.generates_existing();
  rule.mutates_trigger = !generates && !out.has_targets;
  // A policy that mutates its own trigger does not run after requests, because the webhook has
  // already mutated the object.
  rule.on_requests = !rule.mutates_trigger && decoded.on_admission();
  rule.skips_own_requests = decoded.skips_background_requests();
  ReadTriggerOperations(decoded.constraints(), rule);
  rule.SetReads(reads);
  // If the policy lists its targets, `object` is the target and not the trigger in every expression
  // that decides what is written.
  const bool object_is_trigger = computes_targets || !out.has_targets;
  rule.reads_trigger = rule.reads_trigger || (reads.object && object_is_trigger);
  return out;
}

}  // namespace portcullis::policy::kyverno
