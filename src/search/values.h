#ifndef PORTCULLIS_SEARCH_VALUES_H_
#define PORTCULLIS_SEARCH_VALUES_H_

// Chooses the values to try in a field: values at and around each constant of a policy, and small
// valid examples. Each result is either static or allocated in the given arena.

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

// If `constant` is a wildcard pattern, a range or a regular expression, returns strings that it
// stands for.
std::vector<std::string> InstancesOf(const std::string& constant, Random& random);

// Returns scalars to try in the field `name`. They have the schema's type, or that of the constants
// if `schema` is null.
std::vector<doc::Value> ValuesFor(const schema::Schema* schema, std::string_view name,
                                  const std::set<std::string>& constants, Random& random,
                                  base::Arena& arena);

// Adds upper-case and lower-case copies of some of the strings in `values`.
void AddOtherCases(std::vector<doc::Value>& values, base::Arena& arena);
// For each number among the constants, adds strings or maps of that size and of the sizes next to
// it.
void AddSizes(const schema::Schema* schema, const std::set<std::string>& constants,
              std::vector<doc::Value>& values, base::Arena& arena);

// Returns whether `value` contains a null at any depth, which a stored object never does.
bool HasNull(const doc::Value& value);

// Returns valid values of a built-in type, the simplest first. Returns none if setting the type's
// required fields is enough to make it valid.
std::span<const doc::Value> ExamplesOf(const schema::Schema& schema);
// Returns objects to start from that pass many common rules, such as the restricted Pod Security
// Standard. Single changes to a minimal object rarely get that far, and an object that both the old
// and new policies deny hides every other difference.
std::span<const doc::Value> StartsOf(const schema::Kind& kind);
// Returns the members of which a type needs one, such as the handlers of a probe. Returns null for
// a type without such a choice.
doc::Value ChoiceOf(const schema::Schema& schema);

// Returns a small value for the field `name`. `variant` chooses among the examples.
doc::Value Sample(const schema::Schema* schema, std::string_view name, base::Arena& arena,
                  std::size_t variant = 0, int depth = 0);

}  // namespace portcullis::search

#endif  // PORTCULLIS_SEARCH_VALUES_H_
