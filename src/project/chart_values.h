#ifndef PORTCULLIS_PROJECT_CHART_VALUES_H_
#define PORTCULLIS_PROJECT_CHART_VALUES_H_

// What of a chart a run has not seen, because it rendered the chart with only one set of values.

#include <map>
#include <string>
#include <string_view>

namespace portcullis::project {

// Rendered texts by the absolute path of their template, chart or kustomization.
using RenderedSources = std::map<std::string, std::string_view>;

// A phrase about the templates of `chart` and its subcharts that did not give all their objects,
// and, with `names_values`, about its other values files. Empty if there are neither.
std::string UnusedPartsOf(const std::string& chart, const RenderedSources& rendered,
                          bool names_values);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_CHART_VALUES_H_
