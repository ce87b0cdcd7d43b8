#ifndef PORTCULLIS_PROJECT_RENDER_CHART_FEATURES_H_
#define PORTCULLIS_PROJECT_RENDER_CHART_FEATURES_H_

// What a chart and its subcharts depend on besides their values, as far as their text tells, and
// the changes to a copy of the chart for which `helm template` has no flag. Thread-safe.

#include <set>
#include <string>
#include "base/error.h"
#include "project/system/temporary_directory.h"

namespace portcullis::project {

struct ChartFeatures {
  std::set<std::string> remote_schemas;    // the URLs that a values schema refers to
  bool tells_upgrades = false;             // from installations
  std::set<std::string> apis;              // outside Kubernetes, for which it asks `.Capabilities`
  std::set<std::string> builtin_versions;  // the same for those of Kubernetes: `policy/v1beta1`
};

ChartFeatures FeaturesOf(const std::string& chart);

struct ChartEdits {
  // `.Capabilities.APIVersions.Has` is to deny these, although Helm has them compiled in.
  std::set<std::string> unserved_apis;
  std::string build_metadata;  // for the chart's version: 1.0.0+METADATA
};

// The directory to render: `chart` itself if there are no edits, or else a copy in `scratch`.
base::Result<std::string> EditChart(const std::string& chart, const ChartEdits& edits,
                                    TemporaryDirectory& scratch);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_RENDER_CHART_FEATURES_H_
