#include "world/environment_names.h"

#include <algorithm>
#include <utility>

namespace portcullis::world {
namespace {

// Pairs each name that people give to an environment with the usual name of that environment.
constexpr std::pair<std::string_view, std::string_view> kUsualNames[] = {
    {"dev", "dev"},         {"develop", "dev"},     {"development", "dev"}, {"test", "test"},
    {"testing", "test"},    {"qa", "qa"},           {"uat", "uat"},         {"int", "int"},
    {"integration", "int"}, {"stage", "staging"},   {"staging", "staging"}, {"stg", "staging"},
    {"preprod", "preprod"}, {"sandbox", "sandbox"}, {"prd", "prod"},        {"prod", "prod"},
    {"production", "prod"}, {"live", "prod"}};

}  // namespace

std::string_view EnvironmentNamed(std::string_view word) {
  for (const auto& [name, usual] : kUsualNames) {
    if (name == word) return usual;
  }
  return {};
}

void AddEnvironmentsOfPath(std::string_view path, std::set<std::string_view>& environments) {
  while (!path.empty()) {
    const std::string_view step = path.substr(0, path.find('/'));
    if (const std::string_view name = EnvironmentNamed(step); !name.empty())
      environments.insert(name);
    path.remove_prefix(std::min(step.size() + 1, path.size()));
  }
}

}  // namespace portcullis::world
