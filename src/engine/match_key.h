#ifndef PORTCULLIS_ENGINE_MATCH_KEY_H_
#define PORTCULLIS_ENGINE_MATCH_KEY_H_

// Serializes a policy's match rules into a map key, so that policies that match the same requests
// can share a computed result. Thousands of tenants' policies usually match in only a few ways.
// Different arguments always have different keys. The functions are pure.

#include <span>
#include <string>

#include "match/request.h"
#include "policy/common/index_entry.h"

namespace portcullis::engine {

std::string MatchKey(std::span<const match::Rule> rules);
std::string MatchKey(const policy::IndexEntry& entry);

}  // namespace portcullis::engine

#endif  // PORTCULLIS_ENGINE_MATCH_KEY_H_
