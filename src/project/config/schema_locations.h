#ifndef PORTCULLIS_PROJECT_CONFIG_SCHEMA_LOCATIONS_H_
#define PORTCULLIS_PROJECT_CONFIG_SCHEMA_LOCATIONS_H_

// Where `--schemas` looks for the JSON Schema of a kind (docs/schemas.md). Pure functions.

#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"

namespace portcullis::project {

bool IsCatalogName(std::string_view location);
// The URL of a catalogue with this name; any other location is returned as it is.
std::string_view ResolveCatalogName(std::string_view location);
bool IsSchemaUrl(std::string_view location);

// The files or URLs to try, in order. `location` is a catalogue's name, a directory, a URL, or a
// template of kubeconform or flux-schema. Empty if the names could not be those of a CRD.
base::Result<std::vector<std::string>> SchemaPlaces(std::string_view location,
                                                    std::string_view api_version,
                                                    std::string_view kind);

// Looks in a manifest's text for a `# yaml-language-server: $schema=URL` comment about its kind,
// and returns the base URL of that catalogue. Empty if there is no such comment, or if the URL does
// not have a catalogue's layout.
std::string CatalogInComment(std::string_view text, std::string_view api_version,
                             std::string_view kind);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_CONFIG_SCHEMA_LOCATIONS_H_
