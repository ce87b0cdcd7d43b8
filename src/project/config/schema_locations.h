#ifndef PORTCULLIS_PROJECT_CONFIG_SCHEMA_LOCATIONS_H_
#define PORTCULLIS_PROJECT_CONFIG_SCHEMA_LOCATIONS_H_

// Works out where to find the JSON Schema of a custom resource, given a location that the user
// passed to `--schemas` (docs/reference/checking-files.md). A catalogue is a collection of schemas
// that is laid out as `GROUP/KIND_VERSION.json`. These functions read no files and download
// nothing.

#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"

namespace portcullis::project {

// Returns true for the short name of a well-known catalogue: `crds-catalog` or `flux-schema`.
bool IsCatalogName(std::string_view location);
// Returns the URL for a catalogue's short name. Any other location is returned unchanged.
std::string_view ResolveCatalogName(std::string_view location);
bool IsSchemaUrl(std::string_view location);

// Returns the files or URLs to try, in order. `location` is a catalogue's short name, a directory,
// a URL, or a template such as `schemas/{{.Group}}/{{.Kind}}.json`. The list is empty if no CRD
// could have this `api_version` and `kind`. An unknown template variable is an error.
base::Result<std::vector<std::string>> SchemaPlaces(std::string_view location,
                                                    std::string_view api_version,
                                                    std::string_view kind);

// Returns the base URL of the catalogue that a manifest names in its first
// `# yaml-language-server: $schema=URL` comment. Returns an empty string if `text` has no such
// comment, or if the URL does not end with the catalogue path for this `api_version` and `kind`.
std::string CatalogInComment(std::string_view text, std::string_view api_version,
                             std::string_view kind);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_CONFIG_SCHEMA_LOCATIONS_H_
