#include "project/policies/environment_scope.h"

#include <algorithm>
#include <string_view>

namespace portcullis::project {
namespace {

bool HasAnyOf(const InputPaths& inputs, const std::set<std::string>& paths) {
  return std::ranges::any_of(paths, [&](const std::string& path) { return inputs.Contains(path); });
}

}  // namespace

EnvironmentScope::EnvironmentScope(std::span<const std::string> policies,
                                   const EnvironmentPaths& paths) {
  other_policies_.Add(paths.other_policies);
  if (has_other_policies()) policies_.Add(policies);
  own_resources_.Add(paths.own_resources);
  if (paths.is_chosen) other_resources_.Add(paths.other_resources);
}

bool EnvironmentScope::IsPolicyOfOthers(const std::string& file) const {
  for (std::string_view path = file; path.contains('/'); path = path.substr(0, path.rfind('/'))) {
    if (policies_.paths().contains(path)) return false;
    if (other_policies_.paths().contains(path)) return true;
  }
  return false;
}

bool EnvironmentScope::IsOwnRelease(const std::set<std::string>& defining) const {
  return HasAnyOf(own_resources_, defining);
}

bool EnvironmentScope::IsReleaseOfOthers(const std::set<std::string>& defining) const {
  return !IsOwnRelease(defining) && HasAnyOf(other_resources_, defining);
}

}  // namespace portcullis::project
