#ifndef PORTCULLIS_CONTROLLERS_REQUIREMENTS_CHART_GRANTS_H_
#define PORTCULLIS_CONTROLLERS_REQUIREMENTS_CHART_GRANTS_H_

// Turns the requirements of policies into values of the Helm chart. The classes are not
// thread-safe.

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "controllers/requirements/requirements.h"
#include "doc/path.h"

namespace portcullis::controllers {

// One change of the chart's values: either a switch that is turned on, or a new entry of a list.
struct ChartGrant {
  // For an RBAC rule, the requirement has every verb that any of `policies` needs.
  Requirement requirement;
  std::set<std::string> policies;

  doc::Path Path() const;
  // Returns `true` for a switch, and otherwise the list entry.
  doc::Value ToValue(base::Arena& arena) const;
  bool is_switch() const {
    return requirement.type != Requirement::Type::kRule && requirement.entry.empty();
  }
  // Returns `values` with `value` set or appended at the path of this grant. Returns an error if
  // `values` has another type on that path.
  base::Result<doc::Value> AddTo(const doc::Value& values, const doc::Value& value,
                                 base::Arena& arena) const;
};

// Collects requirements, and merges those that lead to the same switch or list entry.
class ChartGrants {
 public:
  void Add(const Requirement& requirement, const std::string& policy = {});
  // Returns the grants in the order of Requirement::Type.
  std::vector<ChartGrant> All() const;

 private:
  using Key = std::tuple<Requirement::Type, std::string, std::string, std::string_view>;
  std::map<Key, ChartGrant> grants_;
};

// Returns whether one rule of a ClusterRole allows this verb of the permission.
bool RuleAllows(const doc::Value& rule, const Permission& permission, std::string_view verb);

// Returns whether the chart meets the requirement with these values. For an RBAC rule, it assumes
// that the rule's controller is enabled.
bool IsMetByValues(const Requirement& requirement, const doc::Value& values);

// Returns the value as YAML in flow style, on one line.
std::string FlowText(const doc::Value& value);

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REQUIREMENTS_CHART_GRANTS_H_
