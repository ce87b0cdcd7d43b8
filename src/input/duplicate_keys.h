#ifndef PORTCULLIS_INPUT_DUPLICATE_KEYS_H_
#define PORTCULLIS_INPUT_DUPLICATE_KEYS_H_

// Handles documents in which a key is repeated. The functions are pure.

#include <optional>
#include <string_view>

#include "input/files.h"
#include "yaml/yaml.h"

namespace portcullis::input {

// Replaces the list of repeated keys in `error` with a single hint, if `apiVersion` and `kind` both
// repeat. The one real mistake is then a missing `---` between two objects.
void ShortenRepeated(base::Error& error);

// If `error` is about repeated keys, returns the object as kubectl reads it, with the last value of
// each key, and adds a hint to `error`. Returns nullopt for other errors, or if a whole object
// would be lost.
std::optional<doc::Value> ObjectWithLastKeys(std::string_view text, base::Arena& arena,
                                             const yaml::ReadOptions& options, base::Error& error);

// Returns true if a repeated key in `object`, which comes from `file`, is only a warning.
bool MayRepeatKeys(const InputFile& file, const doc::Value& object);

}  // namespace portcullis::input

#endif  // PORTCULLIS_INPUT_DUPLICATE_KEYS_H_
