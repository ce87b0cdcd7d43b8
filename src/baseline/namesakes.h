#ifndef PORTCULLIS_BASELINE_NAMESAKES_H_
#define PORTCULLIS_BASELINE_NAMESAKES_H_

// Namesakes are objects of the same kind, namespace and name, such as the Deployment `web` in dev/
// and in prod/. If only dev's has a baseline entry and dev/ is deleted, it could look as if the
// object had moved to prod/. To prevent that, the baseline also records where the namesakes without
// an entry are. A place is a source file and, optionally, the release that deploys it. Pure
// functions.

#include <set>
#include <string>
#include <vector>

#include "baseline/entry.h"

namespace portcullis::baseline {

// Returns an identity for the section kNamesakes, with only the object, source and release of `id`.
Identity NamesakeOf(const Identity& id);

// Whether both have the same source and release. An identity without a release matches any release.
bool HaveSamePlace(const Identity& a, const Identity& b);

// Rewrites the kNamesakes entries of one environment. The candidates are the existing ones and
// `met`, the places that this run has seen. One is kept if its object has entries only in other
// places.
void UpdateNamesakes(std::vector<Entry>& entries, std::set<Identity> met,
                     const std::string& environment);

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_NAMESAKES_H_
