#ifndef PORTCULLIS_PROJECT_COVERAGE_CHART_VALUES_H_
#define PORTCULLIS_PROJECT_COVERAGE_CHART_VALUES_H_

// What of a chart a run has not seen, because it rendered the chart with only one set of values.

#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "input/files.h"

namespace portcullis::project {

// Rendered texts by the absolute path of their template, chart or kustomization.
using RenderedSources = std::map<std::string, std::string_view>;
RenderedSources SourcesAmong(std::span<const input::InputFile> files);

// The outermost keys of YAML files that hold no object, by absolute path.
using ValuesFiles = std::map<std::string, std::vector<std::string>>;
// Those among `files` that belong to no chart.
ValuesFiles LooseValuesFiles(std::span<const input::InputFile> files);

// The templates of `chart` and its subcharts that did not give all their objects.
std::vector<std::string> IdleTemplatesOf(const std::string& chart, const RenderedSources& rendered);

// The files that seem to hold values for `chart`, relative to it. They are looked for in the chart,
// beside it and in `loose`. `counts` is asked with the absolute path of each.
std::vector<std::string> ValuesFilesOf(const std::string& chart, ValuesFiles loose,
                                       const std::function<bool(const std::string&)>& counts);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_COVERAGE_CHART_VALUES_H_
