#ifndef PORTCULLIS_BASELINE_COMPARISON_H_
#define PORTCULLIS_BASELINE_COMPARISON_H_

// Compares what a baseline accepts with what a run observes. An observation is accepted if an entry
// has exactly its identity and has not been used up. An entry also follows its object to another
// file or release, but only if its own is gone, only once, and never to a namesake (namesakes.h).
//
// It reads no file, and the same calls give the same answers. Observations come one at a time,
// because a run is a stream. One thread.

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

struct Observation {
  Identity id;
  std::string reason = {};
  // The identities under which version 2 recorded this unchecked input or warning.
  std::vector<Identity> earlier = {};
  // The identities under which earlier releases of version 3 recorded it. Such an entry still
  // accepts it, and an update replaces the entry.
  std::vector<Identity> former = {};

  // The releases that deploy this form of the object. It is accepted if each of them has an entry,
  // or else by one entry that names no release.
  std::span<const project::Deployer> releases = {};
  // Whether the entry's release no longer deploys the source. Another one may then take the entry.
  std::function<bool(const Identity&)> is_release_gone = {};
};

class Comparison {
 public:
  // `accepted` has no findings of versions 1 and 2: see EarlierFindings. `coverage` is borrowed.
  Comparison(std::vector<Entry> accepted, Scope scope, Coverage& coverage);

  Match Observe(const Observation& observed);

  // Whether a finding of the policy on the object is accepted: in that source, or in any.
  bool HasEntriesIn(const Identity& finding) const;
  bool HasEntriesAnywhere(const Identity& finding) const;
  // The other sources in which the observation would be accepted.
  std::vector<std::string> OtherSources(const Identity& id) const;
  // How many observations were accepted by the entry of a source that is gone.
  std::size_t moved() const { return moved_; }
  // How many were accepted under their former identity, or without their release.
  std::size_t accepted_as_former() const { return accepted_as_former_; }

  // After the last observation: the entries that the run covered and did not use up.
  std::vector<Identity> Outdated() const;
  // The entries that an update leaves as they are, because the run says nothing about them.
  std::vector<Entry> Kept() const;
  // The entries that would accept all observations.
  std::vector<Entry> Observed() const;

 private:
  struct Allowance {
    std::int64_t count = 0;
    std::int64_t used = 0;
    std::string reason;
  };
  using Allowances = std::map<Identity, Allowance>;

  bool Applies(const Entry& entry) const;
  bool IsReplaced(const Entry& entry) const;
  const Allowance& AllowanceOf(const Entry& entry) const;
  static Allowance* Unused(Allowances& allowances, const Identity& id);
  // The entry that accepts the observation; null if there is none.
  Allowance* Find(const Observation& observed);
  // For `release`, or with an empty one among the entries that name none.
  Allowance* FindFormer(const Observation& observed, const project::Deployer& release);
  Allowance* FindOwnOrMoved(const Identity& id, const Observation& observed);
  Allowance* FindMoved(const Identity& id, const Observation& observed);
  // Whether the object that was at the place of `old` may now be at that of `id`.
  bool MayHaveMoved(const Identity& old, const Identity& id, const Observation& observed);
  // Whether `id` may be about an object of the same name that had no entry like this one.
  bool MayBeNamesake(const Identity& entry, const Identity& id, const Observation& observed);
  // Charges an entry for each release, and returns whether all have one.
  bool ObserveReleases(const Observation& observed);
  // Whether an entry has this identity, for any release.
  bool HasInAnyRelease(const Identity& id) const;

  std::vector<Entry> accepted_;
  Scope scope_;
  Coverage& coverage_;
  Allowances current_;            // of the entries that apply in this environment
  Allowances earlier_;            // the same for version 2
  std::set<Identity> subjects_;   // the check, object and source of each of `current_`
  std::set<Identity> places_;     // the identities of both, without digest and value
  std::set<Identity> converted_;  // those places for which this command has written version 3
  // All places of each object that has entries, by its name. The first move fills it.
  std::map<std::string, std::set<Identity>> namesakes_;
  Allowances observed_;
  std::size_t moved_ = 0;
  std::size_t accepted_as_former_ = 0;
};

// Only the section, check, object and source of the identity.
Identity SubjectOf(const Identity& id);

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_COMPARISON_H_
