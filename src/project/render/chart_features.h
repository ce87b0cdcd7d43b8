#ifndef PORTCULLIS_PROJECT_RENDER_CHART_FEATURES_H_
#define PORTCULLIS_PROJECT_RENDER_CHART_FEATURES_H_

// Helps `helm template` produce what a real installation would. FeaturesOf finds what a chart
// depends on besides its values, such as `.Capabilities`. EditChart changes a copy of the chart,
// for settings that `helm template` has no flag for. Thread-safe.

#include <map>
#include <set>
#include <string>
#include "base/error.h"
#include "project/system/temporary_directory.h"

namespace portcullis::project {

using ChartFiles = std::map<std::string, std::string>;  // texts, by their path in the chart

// Returns the files that Helm renders or checks values with, and all files of the subcharts. A
// packaged subchart appears as the directory NAME.tgz.d.
ChartFiles ReadChartFiles(const std::string& chart);

struct ChartFeatures {
  // True if a values.schema.json refers to a URL, which Helm would download or refuse.
  bool has_remote_schema = false;
  // True if a values.schema.json may refer to any other document, on a server or on this machine.
  bool has_external_schema = false;
  // True if the values.yaml of the chart or of a subchart NeedsFinalNewline (render.h).
  bool needs_final_newlines = false;
  // True if a template reads `.Release.IsUpgrade` or `.Release.IsInstall`.
  bool checks_install_or_upgrade = false;
  // The custom APIs that templates look for in `.Capabilities`, such as `monitoring.coreos.com/v1`.
  std::set<std::string> apis;
  // The built-in API versions that templates look for, such as `policy/v1beta1`.
  std::set<std::string> builtin_versions;
};

// Searches the chart in the directory `chart`, and its subcharts, without rendering them.
ChartFeatures FeaturesOf(const std::string& chart);

struct ChartEdits {
  // The API versions that the cluster does not serve. `.Capabilities.APIVersions.Has` is made to
  // return false for them, even if Helm's built-in list has them.
  std::set<std::string> unserved_apis;
  // The suffix to give the chart's version, as in `1.0.0+SUFFIX`.
  std::string build_metadata;
  // If true, each values.yaml that needs a final newline gets one.
  bool adds_final_newlines = false;
};

// Returns the directory to render: `chart` if `edits` is empty, or else an edited copy in
// `scratch`.
base::Result<std::string> EditChart(const std::string& chart, const ChartEdits& edits,
                                    TemporaryDirectory& scratch);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_RENDER_CHART_FEATURES_H_
