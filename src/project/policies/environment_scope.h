#ifndef PORTCULLIS_PROJECT_POLICIES_ENVIRONMENT_SCOPE_H_
#define PORTCULLIS_PROJECT_POLICIES_ENVIRONMENT_SCOPE_H_

// Tells which policies and releases belong to which environment of portcullis.yaml
// (docs/configuration.md). Paths are absolute. Thread-safe.

#include <set>
#include <span>
#include <string>

#include "project/files/search.h"

namespace portcullis::project {

class EnvironmentScope {
 public:
  // `policies` are the run's paths of policies and exceptions.
  EnvironmentScope(std::span<const std::string> policies, const EnvironmentPaths& paths);

  bool has_other_policies() const { return !other_policies_.paths().empty(); }
  // Returns true if another environment names the file more closely than this run does.
  bool IsPolicyOfOthers(const std::string& file) const;

  // These tell whose own `resources` have one of the paths that define a release.
  bool IsOwnRelease(const std::set<std::string>& defining) const;
  bool IsReleaseOfOthers(const std::set<std::string>& defining) const;

 private:
  InputPaths policies_;
  InputPaths other_policies_;
  InputPaths own_resources_;
  InputPaths other_resources_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_POLICIES_ENVIRONMENT_SCOPE_H_
