#ifndef PORTCULLIS_TESTS_SIMULATION_JUDGE_SORTS_H_
#define PORTCULLIS_TESTS_SIMULATION_JUDGE_SORTS_H_

// Says which column of the contract's table a generated object belongs to. The answers come from
// what the rules have wanted, so a missing mark of the controllers does not change them.

#include <cstdint>
#include <set>
#include <string>

#include "judge/timeline.h"

namespace portcullis::simulation {

// Access belongs to the last column, with some exceptions.
enum class Sort : std::uint8_t { kData, kCustomResource, kAccess, kOther };

Sort SortOf(const Timeline& past, const Value& object);
// Returns true for data and custom resources.
inline bool IsPrecious(const Timeline& past, const Value& object) {
  return SortOf(past, object) <= Sort::kCustomResource;
}
bool IsClone(const Timeline& past, const Value& object);
// Returns the paths of a Secret's data for which a rule has ever drawn a random value.
std::set<std::string> PasswordsOf(const Timeline& past, const Value& object);

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_JUDGE_SORTS_H_
