#include "search/controller_settings.h"

#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "base/join.h"

namespace portcullis::search {
namespace {

// Maps each generate, mutate-existing or cleanup rule to the settings that it turns on, with their
// values.
using SettingsByRule = std::map<std::string, std::map<std::string_view, std::string>>;

SettingsByRule LaterSettingsOf(const world::PolicySources& policies) {
  SettingsByRule out;
  for (const world::PolicySource& source : policies.all()) {
    if (!source.loaded) continue;
    const input::Document& document = source.document;
    const std::string name = base::Join(
        std::vector<std::string_view>{document.kind, document.namespace_name(), document.name()},
        "/");
    const policy::PolicyFacts& facts = source.report.facts;
    auto& of_policy = out[name + "/"];
    if (!facts.schedule.empty()) of_policy["schedule"] = facts.schedule;
    if (!facts.propagation.empty()) of_policy["deletionPropagationPolicy"] = facts.propagation;
    for (const policy::FollowUp& follow_up : facts.follow_ups) {
      const policy::FollowUpRule& rule = follow_up.rule;
      auto& of_rule = out[name + "/" + rule.name];
      for (const auto& [setting, is_on] :
           {std::pair{"synchronize", rule.synchronizes},
            std::pair{"orphanDownstreamOnPolicyDelete", rule.orphans},
            std::pair{"useServerSideApply", rule.generates && rule.applies},
            std::pair{rule.generates ? "generateExisting" : "mutateExisting", rule.on_existing}}) {
        if (is_on) of_rule[setting] = "true";
      }
    }
  }
  return out;
}

// Maps each setting to its pairs of rule name and value. The name is empty if the other version of
// the policies lacks the rule.
using SettingValues =
    std::map<std::string_view, std::multiset<std::pair<std::string, std::string>>>;

// Returns the settings of `own`, in a form that can be compared with those of `other`.
SettingValues ValuesBeside(const SettingsByRule& own, const SettingsByRule& other) {
  SettingValues out;
  for (const auto& [rule, settings] : own) {
    for (const auto& [setting, value] : settings)
      out[setting].emplace(other.contains(rule) ? rule : "", value);
  }
  return out;
}

}  // namespace

std::vector<std::string> ChangedControllerSettings(const world::PolicySources& before,
                                                   const world::PolicySources& after) {
  const SettingsByRule old_rules = LaterSettingsOf(before);
  const SettingsByRule new_rules = LaterSettingsOf(after);
  SettingValues old_values = ValuesBeside(old_rules, new_rules);
  SettingValues new_values = ValuesBeside(new_rules, old_rules);
  for (const auto& [setting, values] : old_values) new_values.try_emplace(setting);
  std::vector<std::string> out;
  for (const auto& [setting, values] : new_values) {
    if (values != old_values[setting]) out.emplace_back(setting);
  }
  return out;
}

}  // namespace portcullis::search
