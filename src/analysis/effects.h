#ifndef PORTCULLIS_ANALYSIS_EFFECTS_H_
#define PORTCULLIS_ANALYSIS_EFFECTS_H_

// Answers two questions from the analysis of mutations: whether a second run changes the object
// again, and whether the order of two mutations matters. The functions are pure.

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "analysis/analysis.h"

namespace portcullis::analysis {

// Says whether a mutation changes an object again when it runs on its own result.
enum class Repetition : std::uint8_t {
  // The mutation only merges, and either reads no field that it writes, or writes only constants.
  kNever,
  // The answer depends on the object, so try the mutation with Settle().
  kUnknown,
  // The mutation inserts or removes a list item by position, without reading that list first.
  kAlways,
};
Repetition RepetitionOf(const Rule& rule);

struct Settled {
  // The object after the last run.
  doc::Value object;
  // The object before its last change, or null if no run has changed it.
  doc::Value before = {};
  // True if the last run changed nothing.
  bool is_at_rest = false;
};
// Applies `mutate` to its own result until a run changes nothing, at most `runs` times. With two
// runs, `is_at_rest` says whether the mutation is idempotent on this object.
Settled Settle(const doc::Value& object, int runs,
               const std::function<doc::Value(const doc::Value& object, int run)>& mutate);

// Returns the paths that the mutations of the rules set or remove.
std::vector<std::string> WrittenPaths(const std::vector<Rule>& rules);

// Returns the paths that the two rules may set to different values. If `rule` is for Pods and
// `other` for their controller, `frame` is the path of the Pod template, such as "spec/template".
// Otherwise it is empty.
std::vector<std::string> ContestedPaths(const Rule& rule, const Rule& other,
                                        std::string_view frame = {});
// Returns the paths that `writer` sets and that affect what `reader` does. If one rule is for Pods
// and the other for their controller, the Pod rule's frame is the path of the Pod template, such as
// "spec/template". Otherwise a frame is empty.
std::vector<std::string> DependentPaths(const Rule& reader, std::string_view reader_frame,
                                        const Rule& writer, std::string_view writer_frame);

}  // namespace portcullis::analysis

#endif  // PORTCULLIS_ANALYSIS_EFFECTS_H_
