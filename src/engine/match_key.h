#ifndef PORTCULLIS_ENGINE_MATCH_KEY_H_
#define PORTCULLIS_ENGINE_MATCH_KEY_H_

// Keys for maps from what a policy matches to something that follows from it. Thousands of tenants'
// policies usually match in only a few ways. Only equal arguments have equal keys. Pure functions.

#include <span>
#include <string>

#include "match/request.h"
#include "policy/common/index_entry.h"

namespace portcullis::engine {

std::string MatchKey(std::span<const match::Rule> rules);
std::string MatchKey(const policy::IndexEntry& entry);

}  // namespace portcullis::engine

#endif  // PORTCULLIS_ENGINE_MATCH_KEY_H_
