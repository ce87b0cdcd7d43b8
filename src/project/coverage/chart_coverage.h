#ifndef PORTCULLIS_PROJECT_COVERAGE_CHART_COVERAGE_H_
#define PORTCULLIS_PROJECT_COVERAGE_CHART_COVERAGE_H_

// Records the ways to install a chart that a run has not rendered: with values files that it did
// not use, and by other tools (docs/repository.md). One thread.

#include "project/coverage/repairs.h"
#include "project/discovery/found_files.h"
#include "project/files/search.h"
#include "project/gitops/gitops_index.h"
#include "project/gitops/release_renderer.h"

namespace portcullis::project {

// The kinds that stand at the margin of a text that need not parse, unless an action gives them.
std::multiset<std::string_view> KindsInTemplate(std::string_view text);

void RecordOtherValues(const ReleaseRenderer::Output& output, const InputPaths& resources,
                       GitOpsIndex& index, FoundFiles& found, Repairs& repairs);

// The files of other tools among the resources, other than YAML, that install a remote chart.
void RecordRemoteInstallers(const InputPaths& resources, SearchFilter& filter, FoundFiles& found);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_COVERAGE_CHART_COVERAGE_H_
