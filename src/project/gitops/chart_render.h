#ifndef PORTCULLIS_PROJECT_GITOPS_CHART_RENDER_H_
#define PORTCULLIS_PROJECT_GITOPS_CHART_RENDER_H_

// All that one planned chart deploys: with its dependencies, values and post-renderers, when it is
// installed and when it is upgraded. Thread-safe.

#include <string>

#include "base/error.h"
#include "project/gitops/releases.h"
#include "project/render/charts.h"
#include "project/render/render.h"

namespace portcullis::project {

// The texts are named after `shown`. The error is kRefused if Helm rejects the chart or its values.
// With `may_lack_apis`, the cluster may serve more than the chart's options list.
base::Result<Rendering> RenderPlannedChart(ReleasePlan::Chart chart, const std::string& shown,
                                           bool may_lack_apis, ChartStore& store);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_CHART_RENDER_H_
