#ifndef PORTCULLIS_ANALYSIS_EFFECTS_H_
#define PORTCULLIS_ANALYSIS_EFFECTS_H_

// What follows from the accounts of mutations: whether a second run changes the object again, and
// whether the order of two runs matters. Pure functions.

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "analysis/analysis.h"

namespace portcullis::analysis {

enum class Repetition : std::uint8_t {
  kNever,    // it only merges, and reads nothing that it writes
  kUnknown,  // only an object can tell (Settle)
  kAlways,   // it inserts into a list or removes by position, and never reads that list
};
Repetition RepetitionOf(const Rule& rule);

struct Settled {
  doc::Value object;        // after the last run
  doc::Value before = {};   // the last change, or null if there was none
  bool is_at_rest = false;  // the last run changed nothing
};
// Tries a mutation on an object: applies it to its own result until a run changes nothing, at most
// `runs` times. With two runs, the mutation is idempotent on this object if it comes to rest.
Settled Settle(const doc::Value& object, int runs,
               const std::function<doc::Value(const doc::Value& object, int run)>& mutate);

// The paths that both may set, to different values. `frame` is where the Pod that `rule` is about
// stands in the object of `other`, such as "spec/template", or empty.
std::vector<std::string> ContestedPaths(const Rule& rule, const Rule& other,
                                        std::string_view frame = {});
// The paths that decide what `reader` does, and that `writer` sets. Each has its own frame.
std::vector<std::string> DependentPaths(const Rule& reader, std::string_view reader_frame,
                                        const Rule& writer, std::string_view writer_frame);

}  // namespace portcullis::analysis

#endif  // PORTCULLIS_ANALYSIS_EFFECTS_H_
