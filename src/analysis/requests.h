#ifndef PORTCULLIS_ANALYSIS_REQUESTS_H_
#define PORTCULLIS_ANALYSIS_REQUESTS_H_

// Says for which admission requests a generate or mutate-existing rule runs, and whether it asks
// who has sent them. The functions are pure.

#include "analysis/analysis.h"

namespace portcullis::analysis {

// Returns whether the rule reads, matches or excludes the sender of a request, or reads another
// part of the request that is not stored with the object.
bool ReadsRequester(const Rule& rule);

// Returns whether an UPDATE of a trigger can start the rule.
bool RunsForUpdates(const Rule& rule);
// Returns whether any request other than a CREATE can start the rule.
bool RunsForMoreThanCreation(const Rule& rule);

}  // namespace portcullis::analysis

#endif  // PORTCULLIS_ANALYSIS_REQUESTS_H_
