#ifndef PORTCULLIS_CONTROLLERS_REQUIREMENTS_CHART_GRANTS_H_
#define PORTCULLIS_CONTROLLERS_REQUIREMENTS_CHART_GRANTS_H_

// Turns requirements into values of the Helm chart. One thread.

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

// A switch that is turned on, or an entry of a list.
struct ChartGrant {
  Requirement requirement;  // of a rule, with the verbs of all its policies
  std::set<std::string> policies;

  doc::Path Path() const;
  // `true`, or the entry.
  doc::Value ToValue(base::Arena& arena) const;
  bool is_switch() const {
    return requirement.type != Requirement::Type::kRule && requirement.entry.empty();
  }
  // `values` with `value` in the place of this grant. Error: they have another type there.
  base::Result<doc::Value> AddTo(const doc::Value& values, const doc::Value& value,
                                 base::Arena& arena) const;
};

// Merges the requirements that lead to the same entry.
class ChartGrants {
 public:
  void Add(const Requirement& requirement, const std::string& policy = {});
  // In the order of Requirement::Type.
  std::vector<ChartGrant> All() const;

 private:
  using Key = std::tuple<Requirement::Type, std::string, std::string, std::string_view>;
  std::map<Key, ChartGrant> grants_;
};

// Returns whether one rule of a ClusterRole allows this verb of the permission.
bool RuleAllows(const doc::Value& rule, const Permission& permission, std::string_view verb);

// Whether the chart meets the requirement with these values, once its controller is enabled.
bool IsMetByValues(const Requirement& requirement, const doc::Value& values);

// YAML on one line.
std::string FlowText(const doc::Value& value);

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REQUIREMENTS_CHART_GRANTS_H_
