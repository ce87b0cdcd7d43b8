#ifndef PORTCULLIS_PROJECT_COVERAGE_CHART_COVERAGE_H_
#define PORTCULLIS_PROJECT_COVERAGE_CHART_COVERAGE_H_

// Reports a Helm chart as unchecked if it can be installed in a way that the run has not rendered:
// with an unused file such as values-prod.yaml, or by a tool such as Helmfile (docs/repository.md).
// One thread.

#include "project/coverage/repairs.h"
#include "project/discovery/found_files.h"
#include "project/files/search.h"
#include "project/gitops/gitops_index.h"
#include "project/gitops/release_renderer.h"

namespace portcullis::project {

// Returns the value of each unindented `kind:` line of a Helm template, without rendering it. Skips
// templated lines, such as `kind: {{ .Values.kind }}`.
std::multiset<std::string_view> KindsInTemplate(std::string_view text);

// For each local chart in `output`, records in `found` the values files and tools that may
// configure it differently. Also tells `repairs`, because other values may fill in a field that is
// missing.
void RecordOtherValues(const ReleaseRenderer::Output& output, const InputPaths& resources,
                       GitOpsIndex& index, FoundFiles& found, Repairs& repairs);

// Records in `found` each file below `resources` that is not YAML and installs a remote chart, such
// as a shell script that runs `helm install`.
void RecordRemoteInstallers(const InputPaths& resources, SearchFilter& filter, FoundFiles& found);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_COVERAGE_CHART_COVERAGE_H_
