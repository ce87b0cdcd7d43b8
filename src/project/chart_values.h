#ifndef PORTCULLIS_PROJECT_CHART_VALUES_H_
#define PORTCULLIS_PROJECT_CHART_VALUES_H_

// What of a chart a run has not seen, because it rendered the chart with only one set of values.

#include <set>
#include <string>

namespace portcullis::project {

// A phrase about the templates of `chart` and its subcharts that are not among the absolute paths
// in `rendered`, and, with `names_values`, about its other values files. Empty if there are
// neither.
std::string UnusedPartsOf(const std::string& chart, const std::set<std::string>& rendered,
                          bool names_values);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_CHART_VALUES_H_
