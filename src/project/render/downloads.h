#ifndef PORTCULLIS_PROJECT_RENDER_DOWNLOADS_H_
#define PORTCULLIS_PROJECT_RENDER_DOWNLOADS_H_

// After Helm has failed to download something, finds out whether the failure is permanent (such as
// HTTP 404) or an outage. Users may record a permanent failure as accepted, but never an outage.
// Helm gives no status code, so this function asks the same server again, without a login.
// Thread-safe.

#include "project/render/charts.h"

namespace portcullis::project {

// Returns true if the chart's repository answers that it needs a login, or has no such chart.
bool IsRefusedByRepository(const ChartReference& chart, bool plain_http);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_RENDER_DOWNLOADS_H_
