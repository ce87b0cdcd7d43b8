#ifndef PORTCULLIS_PROJECT_RENDER_DOWNLOADS_H_
#define PORTCULLIS_PROJECT_RENDER_DOWNLOADS_H_

// After Helm has failed to download something, finds out whether the failure is permanent (such as
// HTTP 404) or an outage. Users may record a permanent failure as accepted, but never an outage.
// Helm gives no status code, so these functions ask the same server again, without a login.
// Thread-safe.

#include <string>

#include "project/render/charts.h"

namespace portcullis::project {

// Returns true if the chart's repository answers that it needs a login, or has no such chart.
bool IsRefusedByRepository(const ChartReference& chart, bool plain_http);

// Returns true if the server delivers the URL or refuses it permanently. Returns false if the
// server is unreachable, busy or broken.
bool HasLastingAnswer(const std::string& url);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_RENDER_DOWNLOADS_H_
