#ifndef PORTCULLIS_PROJECT_CHART_VALUES_H_
#define PORTCULLIS_PROJECT_CHART_VALUES_H_

// What of a chart a run has not seen, because it rendered the chart with only one set of values.

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "input/files.h"

namespace portcullis::project {

// Rendered texts by the absolute path of their template, chart or kustomization.
using RenderedSources = std::map<std::string, std::string_view>;

// The outermost keys of YAML files that hold no object, by absolute path.
using ValuesFiles = std::map<std::string, std::vector<std::string>>;
// Those among `files` that belong to no chart.
ValuesFiles LooseValuesFiles(std::span<const input::InputFile> files);

// A phrase about the templates of `chart` and its subcharts that did not give all their objects,
// and about files that seem to hold values for it and are not among `used`. Those are looked for in
// the chart, beside it and in `loose`. Empty if there are neither.
std::string UnusedPartsOf(const std::string& chart, const RenderedSources& rendered,
                          const ValuesFiles& loose, std::span<const std::string> used);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_CHART_VALUES_H_
