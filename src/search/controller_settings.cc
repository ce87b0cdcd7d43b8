#include "search/controller_settings.h"

#include <set>
#include <string_view>

#include "doc/edit.h"
#include "json/json.h"
#include "model/policy.h"

namespace portcullis::search {
namespace {

// The values that the policies give a setting, apart from `false`.
std::multiset<std::string> SettingValues(std::span<const doc::Value> policies,
                                         std::string_view name) {
  std::multiset<std::string> out;
  const auto add = [&out](const doc::Value* value) {
    if (value != nullptr && (value->is_string() || (value->is_bool() && value->as_bool())))
      out.insert(json::ToString(*value));
  };
  for (const doc::Value& policy : policies) {
    const doc::Value* spec = doc::Member(policy, "spec");
    if (spec == nullptr) continue;
    add(doc::LookupKeys(*spec, {"evaluation", name, "enabled"}));
    if (spec->Find("rules") == nullptr) add(doc::Member(*spec, name));
    for (const model::Rule& rule : model::DecodePolicy(*spec).rules) {
      if (!rule.generate) continue;
      const doc::Value* own = doc::Member(rule.generate.value, name);
      add(own != nullptr ? own : doc::Member(*spec, name));
    }
  }
  return out;
}

}  // namespace

std::vector<std::string> ChangedControllerSettings(std::span<const doc::Value> before,
                                                   std::span<const doc::Value> after) {
  std::vector<std::string> out;
  for (const std::string_view name :
       {"synchronize", "generateExisting", "orphanDownstreamOnPolicyDelete", "schedule"}) {
    if (SettingValues(before, name) != SettingValues(after, name)) out.emplace_back(name);
  }
  return out;
}

}  // namespace portcullis::search
