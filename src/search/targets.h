#ifndef PORTCULLIS_SEARCH_TARGETS_H_
#define PORTCULLIS_SEARCH_TARGETS_H_

// The kinds that two sets of policies are about. Pure.

#include <set>
#include <string>
#include <vector>

#include "search/reads.h"
#include "search/search.h"

namespace portcullis::search {

struct Targets {
  std::vector<schema::Kind> kinds;  // Pod first. Unknown kinds have no schema
  std::set<std::string> gaps;       // see Result
};

// `reads` tells which kinds a rule about all resources tests for.
Targets TargetsOf(const Side& before, const Side& after, const Read& reads, const Options& options,
                  base::Arena& arena);

}  // namespace portcullis::search

#endif  // PORTCULLIS_SEARCH_TARGETS_H_
