#include "controllers/registration/rejected_conditions.h"

#include <cstddef>
#include <set>
#include <string_view>

#include "base/arena.h"
#include "base/join.h"
#include "doc/path.h"
#include "json/json.h"
#include "webhooks/generate.h"

namespace portcullis::controllers {
namespace {

// Calls `visit` with the field path, the webhook and the condition, for the conditions of policies.
template <typename Visit>
void ForEachPolicyCondition(const doc::Value& configuration, const Visit& visit) {
  const auto hooks = doc::Items(configuration, "webhooks");
  for (std::size_t i = 0; i < hooks.size(); ++i) {
    const auto conditions = doc::Items(hooks[i], "matchConditions");
    for (std::size_t j = 0; j < conditions.size(); ++j) {
      if (webhooks::IsOurCondition(conditions[j])) continue;
      visit("webhooks[" + std::to_string(i) + "].matchConditions[" + std::to_string(j) + "]",
            hooks[i], conditions[j]);
    }
  }
}

}  // namespace

bool RejectedConditions::Learn(const std::string& sent, const doc::Value& status) {
  base::Arena arena;
  const base::Result<doc::Value> configuration = json::Parse(sent, arena);
  const doc::Value* details = doc::Member(status, "details");
  if (!configuration.ok() || details == nullptr) return false;
  const std::size_t known = reasons_.size();
  ForEachPolicyCondition(*configuration, [&](const std::string& path, const doc::Value& hook,
                                             const doc::Value& condition) {
    for (const doc::Value& cause : doc::Items(*details, "causes")) {
      const std::string_view field = cause.StringAt("field");
      const bool blames_the_list = field.ends_with("matchConditions") && path.starts_with(field);
      if (!field.starts_with(path) && !blames_the_list) continue;
      const doc::Value* service = doc::LookupKeys(hook, {"clientConfig", "service"});
      const std::string_view message = cause.StringAt("message");
      reasons_.try_emplace(
          std::string(condition.StringAt("expression")),
          arena.Join({"condition ", condition.StringAt("name"), " of ",
                      service == nullptr ? hook.StringAt("name") : service->StringAt("path"), ": ",
                      message.substr(0, message.find('\n'))}));
    }
  });
  return reasons_.size() > known;
}

std::string RejectedConditions::Without(const std::string& configuration) {
  if (configuration.empty()) reasons_.clear();
  if (reasons_.empty()) return configuration;
  base::Arena arena;
  const doc::Value parsed = *json::Parse(configuration, arena);
  std::set<std::string> present;
  ForEachPolicyCondition(parsed,
                         [&](const std::string&, const doc::Value&, const doc::Value& condition) {
                           const std::string expression(condition.StringAt("expression"));
                           if (reasons_.contains(expression)) present.insert(expression);
                         });
  std::erase_if(reasons_, [&](const auto& entry) { return !present.contains(entry.first); });
  return json::ToString(webhooks::WithoutPolicyConditions(parsed, arena, &present));
}

std::string RejectedConditions::Describe() const {
  if (reasons_.empty()) return {};
  return "the API server rejects these, so it also calls the webhook for requests that they "
         "exempt: " +
         base::Join(reasons_, "; ", [](const auto& entry) { return entry.second; });
}

}  // namespace portcullis::controllers
