#ifndef PORTCULLIS_PROJECT_RENDER_CHART_FEATURES_H_
#define PORTCULLIS_PROJECT_RENDER_CHART_FEATURES_H_

// What a chart and its subcharts depend on besides their values, as far as their text tells.
// Thread-safe.

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace portcullis::project {

struct ChartFeatures {
  bool has_remote_schema = false;          // Helm would download a part of a values schema
  bool tells_upgrades = false;             // from installations
  std::set<std::string> apis;              // outside Kubernetes, for which it asks `.Capabilities`
  std::set<std::string> builtin_versions;  // the same for those of Kubernetes: `policy/v1beta1`
};

// The literal arguments of `.APIVersions.Has`, as parts of `text` in their order.
std::vector<std::string_view> AskedApis(std::string_view text);

ChartFeatures FeaturesOf(const std::string& chart);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_RENDER_CHART_FEATURES_H_
