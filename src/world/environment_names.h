#ifndef PORTCULLIS_WORLD_ENVIRONMENT_NAMES_H_
#define PORTCULLIS_WORLD_ENVIRONMENT_NAMES_H_

// Recognizes the names of environments, such as `dev` and `prod`. The functions are pure.

#include <set>
#include <string_view>

namespace portcullis::world {

// Returns the usual name of the environment that the whole word names, such as `prod` for
// `production`. Returns an empty string for any other word.
std::string_view EnvironmentNamed(std::string_view word);

// Adds each environment that a whole step of the path names.
void AddEnvironmentsOfPath(std::string_view path, std::set<std::string_view>& environments);

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_ENVIRONMENT_NAMES_H_
