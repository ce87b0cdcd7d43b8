#ifndef PORTCULLIS_CONVERT_YAML_TEXT_H_
#define PORTCULLIS_CONVERT_YAML_TEXT_H_

// A policy as people write it: short lists on one line, and expressions without doubled quotes.

#include <string>

#include "doc/value.h"

namespace portcullis::convert {

// `document` is a map.
std::string PolicyYaml(const doc::Value& document);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_YAML_TEXT_H_
