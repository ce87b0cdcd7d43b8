#ifndef PORTCULLIS_PATTERN_LABELS_H_
#define PORTCULLIS_PATTERN_LABELS_H_

// Finds the labels and annotations in a pattern. Only their keys may have wildcards, and only a
// string checks one. The functions are pure.

#include <cstdint>
#include <string_view>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::pattern {

// Says where a map stands in a pattern. kLabels is for annotations too.
enum class Place : std::uint8_t { kElsewhere, kMetadata, kLabels };

// Returns the place of the value of `key`, which has no anchor, in a map at `place`.
inline Place Below(Place place, std::string_view key) {
  if (key == "metadata") return Place::kMetadata;
  const bool labels = key == "labels" || key == "annotations";
  return place == Place::kMetadata && labels ? Place::kLabels : Place::kElsewhere;
}

// `filled` is the pattern `written` with its variables filled in. Returns it with a text wherever a
// variable has given a label or annotation another value, such as a number. Null becomes "".
doc::Value WithLabelsAsText(const doc::Value& written, const doc::Value& filled, base::Arena& arena,
                            Place place = Place::kElsewhere);

}  // namespace portcullis::pattern

#endif  // PORTCULLIS_PATTERN_LABELS_H_
