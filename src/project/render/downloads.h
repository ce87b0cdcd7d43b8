#ifndef PORTCULLIS_PROJECT_RENDER_DOWNLOADS_H_
#define PORTCULLIS_PROJECT_RENDER_DOWNLOADS_H_

// After Helm has failed to download something, finds out whether the server refused or was down. A
// baseline may accept a refusal, but never an outage. Helm gives no status code, so these functions
// ask the same server again, without a login. Thread-safe.

#include <string>

#include "project/render/charts.h"

namespace portcullis::project {

// Whether the chart's repository answers that it needs a login, or that it has no such chart.
bool IsRefusedByRepository(const ChartReference& chart, bool plain_http);

// Whether the server delivers the URL or refuses it, and is neither unreachable, busy nor broken.
bool HasLastingAnswer(const std::string& url);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_RENDER_DOWNLOADS_H_
