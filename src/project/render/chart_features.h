#ifndef PORTCULLIS_PROJECT_RENDER_CHART_FEATURES_H_
#define PORTCULLIS_PROJECT_RENDER_CHART_FEATURES_H_

// FeaturesOf searches a Helm chart and its subcharts for what affects rendering besides the values,
// such as `.Capabilities`. EditChart changes a copy of the chart, for settings that `helm template`
// has no flag for. Thread-safe.

#include <set>
#include <string>
#include "base/error.h"
#include "project/system/temporary_directory.h"

namespace portcullis::project {

struct ChartFeatures {
  std::set<std::string> remote_schemas;  // the URLs that a values schema refers to
  // A template reads `.Release.IsUpgrade` or `.Release.IsInstall`.
  bool tells_upgrades = false;
  // The custom APIs that templates look for in `.Capabilities`, such as `monitoring.coreos.com/v1`.
  std::set<std::string> apis;
  // The built-in API versions that they look for, such as `policy/v1beta1`.
  std::set<std::string> builtin_versions;
};

ChartFeatures FeaturesOf(const std::string& chart);

struct ChartEdits {
  // `.Capabilities.APIVersions.Has` must return false for these, although Helm has them compiled
  // in.
  std::set<std::string> unserved_apis;
  std::string build_metadata;  // for the chart's version: 1.0.0+METADATA
};

// The directory to render: `chart` itself if there are no edits, or else a copy in `scratch`.
base::Result<std::string> EditChart(const std::string& chart, const ChartEdits& edits,
                                    TemporaryDirectory& scratch);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_RENDER_CHART_FEATURES_H_
