#ifndef PORTCULLIS_SEARCH_TARGETS_H_
#define PORTCULLIS_SEARCH_TARGETS_H_

// Chooses the kinds of object to make up, from what the two sets of policies match. The function is
// pure.

#include <set>
#include <string>
#include <vector>

#include "search/reads.h"
#include "search/search.h"

namespace portcullis::search {

struct Targets {
  // Pod comes first. A kind that Portcullis does not know has no schema.
  std::vector<schema::Kind> kinds;
  // Sentences for the user that say what cannot be searched.
  std::set<std::string> gaps;
};

// Returns the kinds to search. If a rule matches all resources, `reads` shows which kinds its
// expressions test for.
Targets TargetsOf(const Side& before, const Side& after, const Read& reads, const Options& options,
                  base::Arena& arena);

}  // namespace portcullis::search

#endif  // PORTCULLIS_SEARCH_TARGETS_H_
