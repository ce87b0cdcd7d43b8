#include "background/triggers/run/recorded_update.h"

#include <string_view>

#include "background/cluster/objects.h"
#include "engine/review.h"
#include "json/json.h"

namespace portcullis::background {
namespace {

// The result of one evaluation of a generate rule, with each object as "kind/namespace/name".
struct GeneratedNames {
  bool matches = false;
  bool has_failed = false;
  std::set<std::string> names;
};

std::string GeneratedName(std::string_view kind, std::string_view ns, std::string_view name) {
  return std::string(kind).append("/").append(ns).append("/").append(name);
}

base::Result<GeneratedNames> NamesGeneratedFor(Evaluator& evaluator, const TriggerRule& rule,
                                               const match::AdmissionRequest& request) {
  PC_ASSIGN(const engine::Answer answer, EvaluateGenerateRule(evaluator, rule, request));
  GeneratedNames out;
  for (const policy::ResultRow& row : answer.rows) {
    if (!rule.Owns(row.rule)) continue;
    out.matches = out.matches || row.outcome == policy::Outcome::kPass;
    out.has_failed =
        out.has_failed || row.ignored_error ||
        (row.outcome != policy::Outcome::kPass && row.outcome != policy::Outcome::kSkip);
  }
  for (const policy::ProducedObject& one : answer.produced) {
    if (rule.Owns(one.rule))
      out.names.insert(GeneratedName(one.object.StringAt("kind"),
                                     MetadataField(one.object, "namespace"),
                                     MetadataField(one.object, "name")));
  }
  return out;
}

}  // namespace

base::Result<engine::Answer> EvaluateGenerateRule(Evaluator& evaluator, const TriggerRule& rule,
                                                  const match::AdmissionRequest& request) {
  const policy::Reconciling reconciling{.rule = rule.name};
  engine::Options options;
  options.purpose = policy::Purpose::kBackground;
  options.reinvoke = false;
  options.reconciling = &reconciling;
  options.only = [&rule](const policy::PolicyInfo& info) { return &info == rule.policy->info; };
  return evaluator.Evaluate(request, options);
}

base::Result<RecordedUpdate> RecordedUpdate::Evaluate(ClusterClient& client, const PolicyView& view,
                                                      const TriggerRule& rule,
                                                      const std::string& request) {
  base::Arena arena;
  PC_ASSIGN(const doc::Value parsed, json::Parse(request, arena));
  PC_ASSIGN(match::AdmissionRequest update, engine::ReadRequest(parsed));
  // A separate evaluator is used, because these lookups must not count as sources of the rule.
  Evaluator evaluator(client, view, Evaluator::Use::kWrite);
  PC_ASSIGN(const GeneratedNames after, NamesGeneratedFor(evaluator, rule, update));
  RecordedUpdate out;
  out.matches = after.matches;
  out.replaced_version = CreationOf(update.old_object).version;
  if (!rule.deletes_on_record || after.has_failed) return out;
  update.object = update.old_object;
  PC_ASSIGN(const GeneratedNames before, NamesGeneratedFor(evaluator, rule, update));
  out.ends_match = before.matches && !after.matches;
  for (const std::string& name : before.names) {
    if (!after.names.contains(name)) out.dropped.insert(name);
  }
  return out;
}

bool RecordedUpdate::Drops(const ObjectRef& object) const {
  return ends_match ||
         dropped.contains(GeneratedName(object.resource->kind, object.ns, object.name));
}

}  // namespace portcullis::background
