#ifndef PORTCULLIS_PROJECT_COVERAGE_CHART_INSTALLERS_H_
#define PORTCULLIS_PROJECT_COVERAGE_CHART_INSTALLERS_H_

// Files of other tools that install Helm charts: Skaffold, Tilt, Terraform, scripts, pipelines. No
// format is parsed; they are told by the directories that they name and by their words for charts
// and values (docs/repository.md). One thread.

#include <set>
#include <string>
#include <vector>

#include "project/files/search.h"

namespace portcullis::project {

struct ChartInstaller {
  std::string file;                  // absolute
  std::set<std::string> configured;  // the absolute directories of charts that it may give values
  bool has_remote_chart = false;
};

// `path` is an absolute file, or a directory to search. With `hidden`, names that begin with a dot
// are searched too, as pipelines have them.
std::vector<ChartInstaller> ChartInstallersIn(const std::string& path, bool hidden,
                                              SearchFilter& filter);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_COVERAGE_CHART_INSTALLERS_H_
