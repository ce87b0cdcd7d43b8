#ifndef PORTCULLIS_BASELINE_NAMESAKES_H_
#define PORTCULLIS_BASELINE_NAMESAKES_H_

// Keeps a baseline (the committed file of accepted findings) from confusing namesakes. Namesakes
// are objects with the same kind, namespace and name, such as the Deployment `web` in dev/ and in
// prod/.
//
// Baseline entries follow an object that moves. If only the Deployment in dev/ has an entry and
// dev/ is deleted, it would seem to have moved to prod/. To prevent that, the baseline's section
// kNamesakes records that prod/ already had its own `web`.
//
// An object's place is its source file, together with the release (the Flux or Argo CD object) that
// deploys it, if any.

#include <set>
#include <string>
#include <vector>

#include "baseline/entry.h"

namespace portcullis::baseline {

// Returns an identity for the section kNamesakes, with only the object, source and release of `id`.
Identity NamesakeOf(const Identity& id);

// Returns true if `a` and `b` have the same source and release. An identity without a release
// matches any release.
bool HaveSamePlace(const Identity& a, const Identity& b);

// Rewrites the kNamesakes entries of one environment. It considers the places that are already
// recorded and those in `met`, where this run has seen objects. A place is recorded if its object
// has no accepted problem there, but has one in another place.
void UpdateNamesakes(std::vector<Entry>& entries, std::set<Identity> met,
                     const std::string& environment);

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_NAMESAKES_H_
