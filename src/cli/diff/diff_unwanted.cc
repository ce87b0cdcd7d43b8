#include "cli/diff/diff_unwanted.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "analysis/analysis.h"
#include "background/catalog.h"
#include "background/triggers/model/downstream.h"
#include "base/text.h"
#include "engine/manifest.h"
#include "pipeline/cluster/live_cluster.h"

namespace portcullis::cli {
namespace {

using background::RuleChange;

std::string GenerateRuleId(const policy::PolicyInfo& info, std::string_view rule) {
  const bool is_classic = background::RuleKindOf(info.kind) == background::RuleKind::kClassic;
  return background::RuleId(info.kind, info.ns, info.name, is_classic ? rule : "");
}

// A generate rule of the old or the new policies.
struct ComparedRule {
  background::TriggerRule rule;
  analysis::Rule text;

  bool HasLookups() const {
    return !rule.source_patterns.empty() || text.reads.contains("lookup") || rule.reads_roles ||
           rule.reads_exceptions;
  }

  bool CouldName(const report::ResourceId& object) const {
    return std::ranges::any_of(rule.addresses, [&](const analysis::Address& one) {
      return base::WildcardMatch(one.kind, object.kind) &&
             base::WildcardMatch(one.name.For({}), object.name);
    });
  }

  // Tells from the rule's text whether the object is a clone. In a cluster, its labels tell.
  bool Clones(const report::ResourceId& object) const {
    if (!rule.is_cel())
      return std::ranges::any_of(rule.source_patterns, [&](const background::SourcePattern& one) {
        return base::WildcardMatch(one.kind, object.kind);
      });
    return std::ranges::any_of(text.looked_up, [&](const analysis::Objects& one) {
      return one.resource == engine::GuessPlural(object.kind) &&
             (one.name.empty() || !analysis::IsKnown(one.name) || one.name == object.name);
    });
  }
};

// Returns the side's generate rules by their IDs.
std::map<std::string, ComparedRule> GenerateRulesOf(DiffSide& side) {
  std::map<std::string, ComparedRule> out;
  for (const doc::Value& document : side.Documents()) {
    if (policy::FindPolicyKind(document.StringAt("kind")) == nullptr) continue;
    for (const background::TriggerRule& rule : background::ReadTriggerRules(document)) {
      if (!rule.generates) continue;
      for (analysis::Rule& text : analysis::RulesOf(document)) {
        if (text.name == rule.name) out.emplace(rule.id, ComparedRule{rule, std::move(text)});
      }
    }
  }
  return out;
}

class DeletionPreview {
 public:
  DeletionPreview(DiffSide& before, DiffSide& after)
      : before_(before),
        after_(after),
        old_rules_(GenerateRulesOf(before)),
        new_rules_(GenerateRulesOf(after)) {}

  void AddTo(DecisionChange& change) {
    std::vector<std::pair<const GeneratedObject*, background::UnwantedObject>> found;
    for (const GeneratedObject& object : change.before->generation.objects) {
      if (IsWanted(object, change)) continue;
      if (const auto facts = FactsOf(object)) found.emplace_back(&object, *facts);
    }
    for (auto& [object, facts] : found) {
      // A Namespace is data, so it stays while its trigger exists.
      facts.is_in_kept_namespace =
          std::ranges::any_of(found, [ns = object->id.ns](const auto& one) {
            return one.first->id.kind == "Namespace" && one.first->id.name == ns;
          });
      const background::Deletion deletion = background::DecideDeletion(facts);
      // The sides do not record the answers to their lookups, so those must make no difference.
      const auto now = new_rules_.find(object->rule);
      facts.has_lookup_changed = now != new_rules_.end() && now->second.HasLookups();
      if (background::DecideDeletion(facts).when == deletion.when)
        change.unwanted.push_back({object->id.ToString(), deletion});
    }
  }

 private:
  // Returns true if a new rule wants the object for any trigger, or is in doubt about this trigger.
  bool IsWanted(const GeneratedObject& object, const DecisionChange& change) const {
    const auto may_keep = [&](const std::string& id) {
      const auto found = new_rules_.find(id);
      return found != new_rules_.end() && found->second.rule.synchronizes &&
             background::HasScopeOf(id, object.rule) && found->second.CouldName(object.id);
    };
    const auto& wanters = after_.results().generating_rules;
    const auto found = wanters.find({change.environment, object.id.ToString()});
    return (found != wanters.end() && std::ranges::any_of(found->second, may_keep)) ||
           std::ranges::any_of(change.after->generation.rules_in_doubt, may_keep);
  }

  // Returns nullopt if the controllers do not manage the object.
  std::optional<background::UnwantedObject> FactsOf(const GeneratedObject& object) {
    const auto old_rule = old_rules_.find(object.rule);
    if (old_rule == old_rules_.end() || !old_rule->second.rule.DeletesObjects()) return {};
    const background::TriggerRule& rule = old_rule->second.rule;
    background::UnwantedObject out;
    if (const auto now = new_rules_.find(object.rule); now == new_rules_.end()) {
      out.rule = rule.orphans ? RuleChange::kOrphaned : RuleChange::kDeleted;
    } else if (!now->second.rule.DeletesObjects()) {
      return {};
    } else if (!now->second.rule.WorksAs(rule.digest)) {
      out.rule = RuleChange::kEdited;
    }
    out.is_of_create_rule = rule.is_for_create_alone;
    if (before_.args().scan.enabled) return WithStoredFacts(object, out);
    out.is_clone = old_rule->second.Clones(object.id);
    out.type = background::TypeOfObject(schema::ParseApiVersion(object.id.api_version).group,
                                        object.id.kind, object.has_random_content && !out.is_clone);
    return out;
  }

  // Adds what the object in the cluster shows. Returns nullopt if the rule has not generated it.
  std::optional<background::UnwantedObject> WithStoredFacts(const GeneratedObject& object,
                                                            background::UnwantedObject out) {
    pipeline::LiveCluster& cluster = *before_.session().cluster();
    const background::ResourcePtr resource =
        cluster.client().resources()->FindKind(object.id.api_version, object.id.kind);
    if (resource == nullptr) return {};
    const background::ObjectRef ref{resource, resource->namespaced ? object.id.ns : "",
                                    object.id.name};
    if (!ref.is_valid()) return {};
    base::Arena arena;
    const base::Result<doc::Value> live = cluster.client().Get(ref.Path(), arena);
    if (!live.ok()) {
      after_.sink().Advice({live.error().code, "cannot tell whether " + ref.Describe() +
                                                   " would be deleted: " + live.error().message});
      return {};
    }
    if (background::Owner::Of(*live, *cluster.view().catalog).rule != object.rule) return {};
    out.is_clone = background::IsClone(*live);
    out.type = background::TypeOf(*resource, *live);
    out.is_copy = !background::CountsAsOriginal(*resource, *live);
    out.has_manifest = background::HasManifestOfOthers(*live);
    return out;
  }

  DiffSide& before_;
  DiffSide& after_;
  const std::map<std::string, ComparedRule> old_rules_;
  const std::map<std::string, ComparedRule> new_rules_;
};

}  // namespace

Generation GenerationOf(const engine::Answer& answer, const search::Decision& decision) {
  Generation out;
  for (const policy::ProducedObject& produced : answer.produced) {
    if (produced.kind != policy::ProducedObject::Kind::kGenerated) continue;
    GeneratedObject object{report::IdOf(produced.object),
                           GenerateRuleId(*produced.policy, produced.rule)};
    object.has_random_content =
        std::ranges::any_of(decision.effects, [&](const search::Effect& effect) {
          return effect.has_random_content && effect.object == object.id.ToString();
        });
    out.objects.push_back(std::move(object));
  }
  for (const policy::ResultRow& row : answer.rows) {
    if (row.outcome == policy::Outcome::kError || row.ignored_error || !row.exceptions.empty())
      out.rules_in_doubt.push_back(GenerateRuleId(*row.policy, row.rule));
  }
  return out;
}

void PreviewDeletions(DiffSide& before, DiffSide& after, DiffReport& diff) {
  std::optional<DeletionPreview> preview;
  for (DecisionChange& change : diff.decisions) {
    if (std::ranges::count(change.changes(), search::Change::kGeneration) == 0) continue;
    if (!preview) preview.emplace(before, after);
    preview->AddTo(change);
  }
}

}  // namespace portcullis::cli
