#ifndef PORTCULLIS_PROJECT_COVERAGE_CHART_COVERAGE_H_
#define PORTCULLIS_PROJECT_COVERAGE_CHART_COVERAGE_H_

// Records the ways to install a chart that a run has not rendered: with values files that it did
// not use, and by other tools (docs/repository.md). One thread.

#include "project/discovery/found_files.h"
#include "project/files/repository_files.h"
#include "project/gitops/gitops_index.h"
#include "project/gitops/release_renderer.h"

namespace portcullis::project {

void RecordOtherValues(const ReleaseRenderer::Output& output, const InputPaths& resources,
                       GitOpsIndex& index, FoundFiles& found);

// The files of other tools among the resources that install a remote chart.
void RecordRemoteInstallers(const InputPaths& resources, GitOpsIndex& index, FoundFiles& found);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_COVERAGE_CHART_COVERAGE_H_
