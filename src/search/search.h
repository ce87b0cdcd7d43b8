#ifndef PORTCULLIS_SEARCH_SEARCH_H_
#define PORTCULLIS_SEARCH_SEARCH_H_

// Looks for valid objects that two sets of policies treat differently (docs/diff.md).
//
//   const search::Result result = search::FindDifferences(before, after, {}, arena);
//
// It is seeded and bounded, so finding nothing proves nothing. One thread; several searches may
// share snapshots. A result points into `arena` and into both sides.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "engine/snapshot.h"
#include "search/conditions.h"
#include "search/decision.h"

namespace portcullis::search {

struct Side {
  const engine::Snapshot* snapshot = nullptr;
  std::vector<doc::Value> documents;  // the policies, bindings and exceptions of the snapshot
  std::function<bool(const policy::PolicyInfo&)> only;  // see engine::Options
};

struct Counterexample;

struct Options {
  std::uint64_t seed = 1;
  std::size_t max_objects = 3000;
  std::size_t max_counterexamples = 5;  // with 1, the search ends at the first
  std::vector<match::Operation> operations = {match::Operation::kCreate, match::Operation::kUpdate};
  std::vector<doc::Value> manifests;  // to try and to vary
  doc::Value user_info;               // null: an ordinary authenticated user
  // Differences that the caller knows of, and that are no counterexamples.
  std::function<bool(const Counterexample&)> is_expected;
};

struct Counterexample {
  match::Operation operation = match::Operation::kCreate;
  doc::Value object;
  doc::Value old_object;                // of an UPDATE
  doc::Value namespace_object;          // null unless policies look at it
  doc::Value user_info;                 // what differs from the usual requester; null: nothing
  std::span<const doc::Value> cluster;  // the other objects that policies find
  Decision before;
  Decision after;
};

struct Result {
  std::vector<Counterexample> counterexamples;  // changes of admission first
  std::size_t objects = 0;                      // valid ones that were evaluated
  std::size_t matched = 0;                      // those of them to which some policy applied
  bool has_unanswered_lookups = false;          // such as images, which the search cannot make up
  std::vector<Condition> one_sided[2];          // before, after
  std::vector<std::string> gaps;                // what was not searched, in sentences
};

Result FindDifferences(const Side& before, const Side& after, const Options& options,
                       base::Arena& arena);

}  // namespace portcullis::search

#endif  // PORTCULLIS_SEARCH_SEARCH_H_
