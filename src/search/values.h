#ifndef PORTCULLIS_SEARCH_VALUES_H_
#define PORTCULLIS_SEARCH_VALUES_H_

// Values to try in a field: on both sides of each constant of a policy, and small valid examples.
// Results live in the arena or for ever.

#include <random>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "schema/schema.h"

namespace portcullis::search {

using Random = std::mt19937_64;
inline std::size_t Below(Random& random, std::size_t count) { return random() % count; }

// The texts that a constant stands for, if it is a pattern, a range or a regular expression.
std::vector<std::string> InstancesOf(const std::string& constant, Random& random);

// Scalars of the schema's type. Without a schema, the constants decide the type.
std::vector<doc::Value> ValuesFor(const schema::Schema* schema, std::string_view name,
                                  const std::set<std::string>& constants, Random& random,
                                  base::Arena& arena);

// Adds some of the strings in upper and in lower case.
void AddOtherCases(std::vector<doc::Value>& values, base::Arena& arena);
// Adds strings or maps whose sizes are at and beside each number among the constants.
void AddSizes(const schema::Schema* schema, const std::set<std::string>& constants,
              std::vector<doc::Value>& values, base::Arena& arena);

// At any depth. A stored object has none.
bool HasNull(const doc::Value& value);

// Valid values of a built-in type, the plainest first; empty if the required fields are enough.
std::span<const doc::Value> ExamplesOf(const schema::Schema& schema);
// Objects that meet many common rules at once, such as the restricted Pod Security Standard. Single
// changes to the smallest object rarely get there, and one violation hides all others.
std::span<const doc::Value> StartsOf(const schema::Kind& kind);
// Members of which the type needs one, such as a probe's handler; null if there are none.
doc::Value ChoiceOf(const schema::Schema& schema);

// A small value for the field `name`. `variant` chooses among the examples.
doc::Value Sample(const schema::Schema* schema, std::string_view name, base::Arena& arena,
                  std::size_t variant = 0, int depth = 0);

}  // namespace portcullis::search

#endif  // PORTCULLIS_SEARCH_VALUES_H_
