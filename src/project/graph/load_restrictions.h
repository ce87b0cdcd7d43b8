#ifndef PORTCULLIS_PROJECT_GRAPH_LOAD_RESTRICTIONS_H_
#define PORTCULLIS_PROJECT_GRAPH_LOAD_RESTRICTIONS_H_

// Kustomize reads only files in or below the directory of a kustomization. Flux lifts that limit
// to the whole repository, and many Flux repositories rely on it. Thread-safe.

#include <string>
#include <string_view>

namespace portcullis::project {

inline constexpr std::string_view kNoLoadRestrictions = "--load-restrictor=LoadRestrictionsNone";

// Whether the build of `directory`, with `edits` (overlay.h) unless they are empty, needs that
// flag, lies in a git repository that has a Flux Kustomization, and certainly reads no file outside
// it.
bool NeedsFluxLoadRules(const std::string& directory, const std::string& edits);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GRAPH_LOAD_RESTRICTIONS_H_
