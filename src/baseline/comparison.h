#ifndef PORTCULLIS_BASELINE_COMPARISON_H_
#define PORTCULLIS_BASELINE_COMPARISON_H_

// Decides which problems of a run are new, and which are already listed in the baseline, the
// committed file of accepted problems. A baseline entry accepts problems that have exactly its
// Identity (policy, object, field, source file and so on), up to the entry's count.
//
// Entries follow an object that moves. If a Deployment moves from a.yaml to b.yaml, its entries
// still apply, provided that a.yaml no longer defines it and that b.yaml did not already have a
// Deployment of that name.
//
// A release is a Flux or Argo CD object that deploys other objects, such as a HelmRelease or an
// Application. The comparison itself reads no files. Not thread-safe.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "baseline/coverage.h"
#include "baseline/entry.h"
#include "project/gitops/substitution.h"

namespace portcullis::baseline {

// One problem that the run has found: a policy finding, a warning, or an input that could not be
// checked.
struct Observation {
  Identity id;
  // The explanation that a new entry would give to human readers.
  std::string reason = {};
  // The file that defines the object, if `id.source` is a rendered directory. It is not compared.
  std::string file = {};

  // The releases that deploy the object with this content. Each release needs its own entry.
  std::span<const project::Deployer> releases = {};
  // Returns true if the release named in the given entry no longer deploys the object's source.
  // Another release may then use that entry.
  std::function<bool(const Identity&)> is_release_gone = {};
  // Returns the digests that earlier Portcullis versions stored in this format. An entry with one
  // of them accepts the problem too, and an update replaces it.
  std::function<std::vector<std::string>()> former_digests = {};
  // Called if an entry with one of the `former_digests` accepts the problem.
  std::function<void()> on_former_digest = {};
  // Another field under which a stored entry may list this problem, without a value. Such an entry
  // accepts the problem too, and an update replaces it.
  std::string_view former_field = {};
  // Other identities under which a stored entry may list this problem, with the same effect.
  std::vector<Identity> former_ids = {};
};

// Returns `id` as an entry has it that lists the problem under `observed.former_field`.
Identity InFormerField(Identity id, const Observation& observed);

class Comparison {
 public:
  // Looks for an identity among other entries, such as those of an older baseline format. Returns
  // the `reason` text of the entry that accepts the identity, or null.
  using Fallback = std::function<const std::string*(const Identity&)>;

  // `accepted` holds the baseline's entries, and `scope` names the environment and command of this
  // run. `coverage` must outlive the comparison.
  Comparison(std::vector<Entry> accepted, Scope scope, Coverage& coverage);

  // Records where the entry's object is defined, so that it is not mistaken for another object of
  // the same name that has moved there. Call it for entries that were not passed to the
  // constructor.
  void AddNamesake(const Entry& entry);

  // Records a problem, and returns whether the baseline accepts it. `fallback` may accept an
  // identity that has no entry here.
  Match Observe(const Observation& observed, const Fallback& fallback = {});
  // Counts one use of the entry for `id`, or of the entry that the object had before it moved.
  // Returns the entry's `reason` text, or null if there is no such entry or its count is used up.
  const std::string* Take(const Identity& id, const Observation& observed);

  bool Has(const Identity& id) const { return allowances_.contains(id); }
  // Returns true if the same field or input has entries, but only with another value or digest.
  bool HasChanged(const Identity& id) const;
  // Returns true if this run's command, such as `apply`, has written an entry for the same
  // unchecked input or warning, with any digest.
  bool IsRecordedByCommand(const Identity& id) const;
  // Returns true if the baseline has an entry for the finding's policy, object and source.
  bool HasEntriesIn(const Identity& finding) const;
  // Returns true if the baseline has an entry for the finding's policy and object, in any source.
  bool HasEntriesAnywhere(const Identity& finding) const;
  // Returns the other files and releases for which the baseline lists the same problem.
  std::vector<std::string> OtherSources(const Identity& id) const;
  // Returns how many problems were accepted by an entry for the object's former file or release.
  std::size_t moved() const { return moved_; }

  // Returns the entries that accept more problems than the run has found. Entries that the run did
  // not look for are left out. Call it after the last Observe.
  std::vector<Identity> Outdated() const;
  // Returns the entries that --update-baseline must keep, because the run did not look for them.
  std::vector<Entry> Kept() const;
  // Returns the entries that would accept every problem passed to Observe.
  std::vector<Entry> Observed() const;

 private:
  // Tracks how many problems an entry may accept, and how many it has accepted so far.
  struct Allowance {
    std::int64_t count = 0;
    std::int64_t used = 0;
    std::string reason;
  };

  bool Applies(const Entry& entry) const;
  bool IsReplaced(const Entry& entry) const;
  Allowance* FindMoved(const Identity& id, const Observation& observed);
  // Returns true if the object may have moved from the source and release in `old` to those in
  // `id`.
  bool MayHaveMoved(const Identity& old, const Identity& id, const Observation& observed);
  // Returns true if `id` may be about a different object of the same name, for which the problem in
  // `entry` was never accepted.
  bool MayBeNamesake(const Identity& entry, const Identity& id, const Observation& observed);
  // Records one identity of the observation, and returns whether it is accepted.
  bool Accept(const Identity& id, const Observation& observed, const Fallback& fallback);
  // Returns true if an entry equals `id` apart from its release.
  bool HasInAnyRelease(const Identity& id) const;

  std::vector<Entry> accepted_;
  Scope scope_;
  Coverage& coverage_;
  // Holds the entries that apply in this run's environment.
  std::map<Identity, Allowance> allowances_;
  // Holds SubjectOf(id) for each key of `allowances_`.
  std::set<Identity> subjects_;
  // Holds the keys of `allowances_` without their digest, value and release.
  std::set<Identity> places_;
  // Holds the members of `places_` whose entries were written by this run's command.
  std::set<Identity> places_of_command_;
  // Maps Kind/namespace/name to all sources and releases that are known to have such an object.
  std::map<std::string, std::set<Identity>> namesakes_;
  std::map<Identity, Entry> observed_;
  // The default reason of each problem that was accepted under one of its `former_ids`.
  std::map<Identity, std::string> own_reasons_;
  std::size_t moved_ = 0;
};

// Returns a copy of `id` that has only its section, check, object and source.
Identity SubjectOf(const Identity& id);
// Returns `id` with the name and directory of `release` filled in.
Identity InRelease(Identity id, const project::Deployer& release);

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_COMPARISON_H_
