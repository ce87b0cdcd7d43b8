#ifndef PORTCULLIS_WORLD_PLACES_H_
#define PORTCULLIS_WORLD_PLACES_H_

// Turns the names of inputs into paths that can be compared. A run may name one file `dev/web.yaml`
// and its neighbour `$PWD/prod/web.yaml`. No result may depend on that spelling, or on the
// names of the directories above the checkout. Thread-safe.

#include <cstddef>
#include <string>
#include <string_view>

namespace portcullis::world {

// Returns the absolute path of an input, without `.` and `..`. Links are not followed, because a
// linked file belongs to the directory that has the link.
std::string AbsoluteName(std::string_view name);

// Like AbsoluteName, but for rendered output it returns the source: a template, or a directory with
// a trailing slash.
std::string AbsoluteSource(std::string_view name);

// Returns the length of the deepest directory that contains both paths, with its trailing slash.
std::size_t SharedDirectoryLength(std::string_view a, std::string_view b);

// Returns the end of an absolute path, where directory names may show which environment a file
// belongs to. It omits the first `shared` characters, and the path of the repository in which the
// program runs.
std::string_view PartBelow(std::string_view path, std::size_t shared);

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_PLACES_H_
