#include "migrate/controller_changes.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "background/plan.h"
#include "background/reports/results.h"
#include "background/triggers/downstream.h"
#include "json/json.h"
#include "migrate/policy_uses.h"
#include "schema/quantity.h"

namespace portcullis::migrate {
namespace {

using background::GenerateLabel;
using background::TriggerRule;

// Why the object would no longer follow its rule; empty if it would.
std::string_view WhyUnsynchronized(const TriggerRule& rule, const Value& object) {
  if (rule.MatchesEvents()) return {};  // no stored object stands for its trigger in either engine
  if (rule.reads_requester || rule.reads_old_object)
    return "it reads the requester or the old object, which Portcullis does not know for what "
           "Kyverno generated. These objects are not restored or updated until their trigger is";
  const std::string_view ns = GenerateLabel(object, "trigger-kind") == "Namespace"
                                  ? MetadataField(object, "namespace")
                                  : GenerateLabel(object, "trigger-namespace");
  if (ns == "kube-system" || ns == "kube-node-lease")
    return "the triggers of these objects are in a namespace that Portcullis excludes, so they are "
           "no longer synchronized";
  return {};
}

constexpr std::string_view kNowDeleted =
    "Portcullis deletes its objects at once when their trigger is deleted. Kyverno can keep them, "
    "because the rule does not match DELETE. If they must stay, turn synchronize off";

// Whether Kyverno may overlook the deletion of a trigger of this synchronized rule.
bool KyvernoOverlooksDeletion(const Survey& survey, const TriggerRule& rule) {
  if (rule.MatchesEvents()) return false;  // neither engine deletes then
  const Value spec = MapAt(survey.DocumentOf(*rule.policy), "spec");
  if (rule.name.empty())
    return !rule.policy->info->ns.empty() || !Mentions(MapAt(spec, "matchConstraints"), "UPDATE");
  bool overlooks = false;
  for (const Value& written : doc::Items(spec, "rules")) {
    if (written.StringAt("name") != rule.name) continue;
    const std::string_view target = MapAt(written, "generate").StringAt("namespace");
    const bool is_in_trigger = std::ranges::any_of(
        std::array{"{{request.object.metadata.name}}", "{{ request.object.metadata.name }}"},
        [target](std::string_view text) { return target == text; });
    ForEachMember(MapAt(written, "match"), [&](std::string_view key, const Value& filter) {
      // What is in a Namespace goes with it anyway.
      overlooks =
          overlooks ||
          (key == "resources" && !doc::Items(filter, "operations").empty() &&
           !(is_in_trigger && StringsAt(filter, "kinds") == std::vector<std::string>{"Namespace"}));
    });
  }
  return overlooks;
}

// Whether only the API server's spelling of quantities differs, as between 4000m and 4.
bool IsSameAsStored(const Value& a, const Value& b, bool is_quantity = false) {
  if (a.is_map() && b.is_map())
    return a.size() == b.size() && std::ranges::all_of(a.as_map(), [&](const doc::MapEntry& entry) {
             const std::string_view key = entry.key.is_string() ? entry.key.as_string() : "";
             const Value* other = b.Find(key);
             return other != nullptr && IsSameAsStored(entry.value, *other,
                                                       is_quantity || key == "hard" ||
                                                           key == "limits" || key == "requests");
           });
  if (a.is_list() && b.is_list())
    return std::ranges::equal(a.as_list(), b.as_list(), [&](const Value& x, const Value& y) {
      return IsSameAsStored(x, y, is_quantity);
    });
  const auto read = [](const Value& value, schema::Quantity& out) {
    return schema::Quantity::Parse(
        value.is_string() ? std::string(value.as_string()) : json::ToString(value), out);
  };
  schema::Quantity first;
  schema::Quantity second;
  return doc::DataEqual(a, b) ||
         (is_quantity && read(a, first) && read(b, second) && first == second);
}

base::Result<void> FindUnsynchronized(const Survey& survey, const background::ApiResource& resource,
                                      const std::set<std::string>& overlooking,
                                      Findings& findings) {
  const std::vector<TriggerRule>& rules = survey.catalog().rules();
  return survey.client.List(
      resource, {.label_selector = background::kPolicyNameLabel, .metadata_only = true},
      [&](const Value& object) {
        const auto rule = std::ranges::find(
            rules, background::Owner::Of(object, survey.catalog()).rule, &TriggerRule::id);
        if (rule == rules.end() || !rule->synchronizes) return true;
        const background::Subject subject{
            {}, resource.kind, std::string(MetadataField(object, "namespace")), NameOf(object), {}};
        if (const std::string_view why = WhyUnsynchronized(*rule, object); !why.empty())
          findings.Attention("not-synchronized", rule->policy->Describe(), std::string(why),
                             subject.Describe());
        if (overlooking.contains(rule->id))
          findings.Attention("difference", rule->policy->Describe(), std::string(kNowDeleted),
                             subject.Describe());
        return true;
      });
}

}  // namespace

void FindControllerChanges(const Survey& survey, Findings& findings,
                           const std::function<void(const Value&)>& progress,
                           const std::function<void(const base::Error&)>& unreadable) {
  background::PlanSink sink;
  sink.includes = [&](const Value& object) {
    progress(object);
    return true;
  };
  sink.problem = [&](const std::string& cause, const base::Error& error) {
    if (background::IsTransient(error) || error.code == base::ErrorCode::kForbidden)
      return unreadable({error.code, cause + ": " + error.message});
    const std::size_t at = cause.find(", for ");
    findings.Attention(
        "rule-fails", cause.substr(0, at), "it would fail; scan --plan shows each error",
        (at == std::string::npos ? "" : cause.substr(at + 6) + ": ") + error.message);
  };

  controllers::Selection writers = survey.controllers;
  writers.cleanup = writers.ttl = false;
  sink.change = [&](const std::string& cause, const background::Change& change) {
    base::Arena arena;
    if (change.verb == background::Change::Verb::kUpdate &&
        IsSameAsStored(background::ContentOf(change.before, arena),
                       background::ContentOf(change.after, arena)) &&
        !doc::DataEqual(MapAt(change.before, "spec"), MapAt(change.after, "spec")))
      return;
    constexpr std::string_view kVerbs[] = {"create", "update", "delete"};
    findings.Attention("controller-change", cause,
                       "the controllers would " +
                           std::string(kVerbs[static_cast<std::size_t>(change.verb)]) +
                           " these objects; scan --plan shows the changes",
                       change.object.Describe());
  };
  PlanChanges(survey.client, *survey.view, writers, sink);

  // Kyverno would delete the same at its next run.
  controllers::Selection deleters = survey.controllers;
  deleters.generate = deleters.mutate_existing = false;
  sink.change = [&](const std::string& cause, const background::Change& change) {
    const background::ApiResource& resource = *change.object.resource;
    if (survey.grants.Allows(Component::kCleanup, {"delete", resource.group, resource.plural,
                                                   change.object.ns, change.object.name}))
      findings.Note("deletion-due", cause, "these objects will be deleted when that is due",
                    change.object.Describe());
  };
  PlanChanges(survey.client, *survey.view, deleters, sink);

  const std::vector<TriggerRule>& rules = survey.catalog().rules();
  if (!writers.generate || std::ranges::none_of(rules, &TriggerRule::synchronizes)) return;
  std::set<std::string> overlooking;  // rules
  for (const TriggerRule& rule : rules) {
    if (rule.synchronizes && KyvernoOverlooksDeletion(survey, rule)) {
      overlooking.insert(rule.id);
      findings.Attention("difference", rule.policy->Describe(), std::string(kNowDeleted));
    }
    if (rule.synchronizes && rule.is_volatile)
      findings.Note(
          "rollback-regenerates", rule.policy->Describe(),
          "it uses random values or the time. Whenever Kyverno starts, also in a rollback, "
          "it can give the generated objects new values");
  }
  for (const background::ResourcePtr& resource : survey.client.resources()->all()) {
    if (!background::IsSearchedForLabels(*resource)) continue;
    if (const auto found = FindUnsynchronized(survey, *resource, overlooking, findings);
        !found.ok())
      unreadable(found.error());
  }
}

}  // namespace portcullis::migrate
