#ifndef PORTCULLIS_INPUT_DUPLICATE_KEYS_H_
#define PORTCULLIS_INPUT_DUPLICATE_KEYS_H_

// What becomes of a YAML document in which a key repeats. Pure functions.

#include <optional>
#include <string_view>

#include "yaml/yaml.h"

namespace portcullis::input {

// An object without a separator before it repeats every key of the one above: one mistake.
void ShortenRepeated(base::Error& error);

// The object as kubectl reads it, if `error` is only about repeated keys; `error` then says so.
// Nothing if that would lose a whole object.
std::optional<doc::Value> ObjectWithLastKeys(std::string_view text, base::Arena& arena,
                                             const yaml::ReadOptions& options, base::Error& error);

}  // namespace portcullis::input

#endif  // PORTCULLIS_INPUT_DUPLICATE_KEYS_H_
