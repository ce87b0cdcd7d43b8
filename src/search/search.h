#ifndef PORTCULLIS_SEARCH_SEARCH_H_
#define PORTCULLIS_SEARCH_SEARCH_H_

// Looks for valid objects that two sets of policies treat differently (docs/diff.md).
//
//   const search::Result result = search::FindDifferences(before, after, {}, arena);
//
// The old and the new policies are the two *sides*. A *case* is one made-up request, with its
// object, Namespace and requester, and the objects that policies can look up. A case for which the
// sides reach different decisions is a *counterexample*.
//
// The search tries a limited number of cases from a seed, so it can miss a difference. It runs on
// one thread, and several searches may share snapshots. `arena` and both sides must outlive the
// result.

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
  // The policies, bindings and exceptions from which the snapshot was built.
  std::vector<doc::Value> documents;
  // If this is set, only the policies for which it returns true are evaluated.
  std::function<bool(const policy::PolicyInfo&)> only;
};

struct Counterexample;

struct Options {
  std::uint64_t seed = 1;
  std::size_t max_objects = 3000;
  // If this is 1, the search ends at the first counterexample.
  std::size_t max_counterexamples = 5;
  std::vector<match::Operation> operations = {match::Operation::kCreate, match::Operation::kUpdate};
  // The user's own objects, which the search tries and varies too.
  std::vector<doc::Value> manifests;
  // The requester. If it is null, requests come from an ordinary authenticated user.
  doc::Value user_info;
  // Returns true for a difference that the caller already knows of. The search then ignores it.
  std::function<bool(const Counterexample&)> is_expected;
  // If this is set, it is called after each attempt to find a counterexample.
  std::function<void()> on_attempt;
};

struct Counterexample {
  match::Operation operation = match::Operation::kCreate;
  doc::Value object;
  // The stored object, which is set only for an UPDATE.
  doc::Value old_object;
  // The object's Namespace. It is null unless the policies read the Namespace.
  doc::Value namespace_object;
  // The fields in which the requester differs from Options::user_info, or null if there are none.
  doc::Value user_info;
  // The made-up objects that the policies' lookups find.
  std::span<const doc::Value> cluster;
  Decision before;
  Decision after;
};

struct Result {
  // The counterexamples that change the admission outcome come first.
  std::vector<Counterexample> counterexamples;
  // The number of valid objects that were evaluated.
  std::size_t objects = 0;
  // The number of evaluated objects to which at least one policy applied.
  std::size_t matched = 0;
  // True if a policy needed data that the search cannot make up, such as an image's metadata.
  bool has_unanswered_lookups = false;
  // The conditions that were not both true and false, for the old policies and then for the new.
  std::vector<Condition> one_sided[2];
  // Sentences for the user that say what was not searched.
  std::vector<std::string> gaps;
};

Result FindDifferences(const Side& before, const Side& after, const Options& options,
                       base::Arena& arena);

}  // namespace portcullis::search

#endif  // PORTCULLIS_SEARCH_SEARCH_H_
