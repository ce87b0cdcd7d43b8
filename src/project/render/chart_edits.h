#ifndef PORTCULLIS_PROJECT_RENDER_CHART_EDITS_H_
#define PORTCULLIS_PROJECT_RENDER_CHART_EDITS_H_

// What `helm template` has no flag for, done to a copy of the chart. Thread-safe.

#include <set>
#include <string>

#include "base/error.h"
#include "project/system/temporary_directory.h"

namespace portcullis::project {

struct ChartEdits {
  // `.Capabilities.APIVersions.Has` is to deny these, although Helm has them compiled in.
  std::set<std::string> unserved_apis;
  std::string build_metadata;  // for the chart's version: 1.0.0+METADATA
};

// The directory to render: `chart` itself if there are no edits, or else a copy in `scratch`.
base::Result<std::string> EditChart(const std::string& chart, const ChartEdits& edits,
                                    TemporaryDirectory& scratch);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_RENDER_CHART_EDITS_H_
