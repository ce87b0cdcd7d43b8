#ifndef PORTCULLIS_YAML_REPEATED_KEYS_H_
#define PORTCULLIS_YAML_REPEATED_KEYS_H_

// Reads a document whose keys repeat, as kubectl and Helm do. Thread-safe.

#include <string_view>

#include "yaml/yaml.h"

namespace portcullis::yaml {

// Works like Parse, but the last value of a repeated key wins, even with `options.strict`. `text`
// must be UTF-8.
base::Result<doc::Value> ParseKeepingLastKeys(std::string_view text, base::Arena& arena,
                                              const ReadOptions& options);

}  // namespace portcullis::yaml

#endif  // PORTCULLIS_YAML_REPEATED_KEYS_H_
