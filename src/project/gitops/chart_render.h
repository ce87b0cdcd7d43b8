#ifndef PORTCULLIS_PROJECT_GITOPS_CHART_RENDER_H_
#define PORTCULLIS_PROJECT_GITOPS_CHART_RENDER_H_

// Renders a Helm chart as a Flux HelmRelease or an Argo CD Application would, with its
// dependencies, values and post-renderers. If the templates distinguish an upgrade from an
// installation, both are rendered, except for Argo CD, which never runs a Helm upgrade.
// Thread-safe.

#include <string>

#include "base/error.h"
#include "project/gitops/releases.h"
#include "project/render/build_cache.h"
#include "project/render/charts.h"
#include "project/render/render.h"

namespace portcullis::project {

// Returns the rendered manifests, or the error kRefused if Helm rejects the chart or its values.
// `shown` is the name that messages use for the chart. `store` downloads remote charts, and
// `builds` runs Helm.
//
// Set `may_lack_apis` if the cluster may serve APIs that `chart.options` does not list. The result
// then reports whether the chart would render more objects with those APIs.
base::Result<Rendering> RenderPlannedChart(ReleasePlan::Chart chart, const std::string& shown,
                                           InputUse use, bool may_lack_apis, ChartStore& store,
                                           BuildCache& builds);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_CHART_RENDER_H_
