#ifndef PORTCULLIS_CONVERT_YAML_TEXT_H_
#define PORTCULLIS_CONVERT_YAML_TEXT_H_

// Formats a policy as people write YAML: lists of strings on one line, and expressions without
// doubled quotes.

#include <string>

#include "doc/value.h"

namespace portcullis::convert {

// Returns the YAML text of `document`, which must be a map.
std::string PolicyYaml(const doc::Value& document);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_YAML_TEXT_H_
