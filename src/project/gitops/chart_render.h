#ifndef PORTCULLIS_PROJECT_GITOPS_CHART_RENDER_H_
#define PORTCULLIS_PROJECT_GITOPS_CHART_RENDER_H_

// Renders the Helm chart of a Flux or Argo CD release, with its dependencies, values and
// post-renderers. The result covers both an installation and an upgrade. Thread-safe.

#include <string>

#include "base/error.h"
#include "project/gitops/releases.h"
#include "project/render/charts.h"
#include "project/render/render.h"

namespace portcullis::project {

// `shown` is the chart's name in results. The error is kRefused if Helm rejects the chart or its
// values. Set `may_lack_apis` if the cluster may serve APIs that `chart.options` does not list.
base::Result<Rendering> RenderPlannedChart(ReleasePlan::Chart chart, const std::string& shown,
                                           bool may_lack_apis, ChartStore& store);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_CHART_RENDER_H_
