#ifndef PORTCULLIS_PROJECT_COVERAGE_CHART_COVERAGE_H_
#define PORTCULLIS_PROJECT_COVERAGE_CHART_COVERAGE_H_

// Reports Helm charts that may be installed with other values than the run has rendered them with.
// For example, a chart has an unused values-prod.yaml, or a Helmfile passes values to it. The
// policies have not seen the resulting objects, so the chart is reported as unchecked
// (docs/repository.md).
//
// `resources` are the paths that the user asked to check, and `found` collects the reports.
// Not thread-safe.

#include "project/coverage/repairs.h"
#include "project/discovery/found_files.h"
#include "project/files/search.h"
#include "project/gitops/gitops_index.h"
#include "project/gitops/release_renderer.h"

namespace portcullis::project {

// For each local chart in `output`, reports unused values files and other tools that may pass
// values. If no Flux or Argo CD object installs the chart, templates that its values disable are
// reported too. `repairs` learns of the other values, because they may fill in a required field
// that the defaults leave empty.
void RecordOtherValues(const ReleaseRenderer::Output& output, const InputPaths& resources,
                       GitOpsIndex& index, FoundFiles& found, Repairs& repairs);

// Reports each file below `resources` that is not YAML and installs a remote chart, such as a
// Terraform file with a `helm_release`.
void RecordRemoteInstallers(const InputPaths& resources, SearchFilter& filter, FoundFiles& found);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_COVERAGE_CHART_COVERAGE_H_
