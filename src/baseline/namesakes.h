#ifndef PORTCULLIS_BASELINE_NAMESAKES_H_
#define PORTCULLIS_BASELINE_NAMESAKES_H_

// Objects of one name often exist in several places, such as dev and prod. A place is a source and
// a release. An entry follows its object when that moves, but must not pass to another object of
// that name, so a baseline also lists the places where the name has no entry. Pure functions.

#include <set>
#include <string>
#include <vector>

#include "baseline/entry.h"

namespace portcullis::baseline {

// Only the object, source and release of the identity, in the section kNamesakes.
Identity NamesakeOf(const Identity& id);

// An identity without a release stands for all releases of its source.
bool HaveSamePlace(const Identity& a, const Identity& b);

// Replaces the namesakes of the environment with those that its entries need, out of the listed
// ones and `met`.
void UpdateNamesakes(std::vector<Entry>& entries, std::set<Identity> met,
                     const std::string& environment);

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_NAMESAKES_H_
