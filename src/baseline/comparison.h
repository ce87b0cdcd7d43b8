#ifndef PORTCULLIS_BASELINE_COMPARISON_H_
#define PORTCULLIS_BASELINE_COMPARISON_H_

// Matches the findings, unchecked inputs and warnings of a run (its observations) with the entries
// of a baseline. An entry accepts observations with exactly its identity, up to its count.
//
// If a Deployment moves from a.yaml to b.yaml, its entries still apply. For that, a.yaml must no
// longer define it, and b.yaml must not hold another Deployment of that name (namesakes.h).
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
  std::string file = {};  // see Entry

  // The releases that deploy this form of the object. Each of them needs an entry.
  std::span<const project::Deployer> releases = {};
  // Whether the entry's release no longer deploys the source. Another one may then take the entry.
  std::function<bool(const Identity&)> is_release_gone = {};
};

class Comparison {
 public:
  // Looks for an identity among other entries, such as those of an older format. Returns the reason
  // of the entry that accepts it, or null.
  using Fallback = std::function<const std::string*(const Identity&)>;

  // `coverage` is borrowed.
  Comparison(std::vector<Entry> accepted, Scope scope, Coverage& coverage);

  // Records that the entry's file or release has its own object of that name, so that no other
  // entry is moved there. Call it for entries that were not passed to the constructor.
  void AddNamesake(const Entry& entry);

  Match Observe(const Observation& observed, const Fallback& fallback = {});
  // Counts one use of the entry for `id`, or of the entry that its object had before it moved.
  // Returns the entry's reason, or null if there is no such entry.
  const std::string* Take(const Identity& id, const Observation& observed);

  bool Has(const Identity& id) const { return allowances_.contains(id); }
  // Whether there are entries for the same field or input, but only with another value or digest.
  bool HasChanged(const Identity& id) const;
  // Whether the command of this run has recorded the same input or warning, with any digest.
  bool IsRecordedByCommand(const Identity& id) const;
  // Whether the baseline has an entry for the finding's policy and object. HasEntriesIn looks only
  // at the finding's source, and HasEntriesAnywhere at all sources.
  bool HasEntriesIn(const Identity& finding) const;
  bool HasEntriesAnywhere(const Identity& finding) const;
  // The other sources in which the observation would be accepted.
  std::vector<std::string> OtherSources(const Identity& id) const;
  // How many observations were accepted by the entry of a source that is gone.
  std::size_t moved() const { return moved_; }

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

  bool Applies(const Entry& entry) const;
  bool IsReplaced(const Entry& entry) const;
  Allowance* FindMoved(const Identity& id, const Observation& observed);
  // Whether the object that was at the place of `old` may now be at that of `id`.
  bool MayHaveMoved(const Identity& old, const Identity& id, const Observation& observed);
  // Whether `id` may be about an object of the same name that had no entry like this one.
  bool MayBeNamesake(const Identity& entry, const Identity& id, const Observation& observed);
  // Records one identity of the observation, and returns whether it is accepted.
  bool Accept(const Identity& id, const Observation& observed, const Fallback& fallback);
  // Whether an entry has this identity, for any release.
  bool HasInAnyRelease(const Identity& id) const;

  std::vector<Entry> accepted_;
  Scope scope_;
  Coverage& coverage_;
  std::map<Identity, Allowance> allowances_;  // of the entries that apply in this environment
  std::set<Identity> subjects_;               // the check, object and source of each of those
  std::set<Identity> places_;                 // their identities without digest, value and release
  std::set<Identity> places_of_command_;      // the same for the entries that this command wrote
  // All known places of each object, by its name.
  std::map<std::string, std::set<Identity>> namesakes_;
  std::map<Identity, Entry> observed_;
  std::size_t moved_ = 0;
};

// Only the section, check, object and source of the identity.
Identity SubjectOf(const Identity& id);
Identity InRelease(Identity id, const project::Deployer& release);

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_COMPARISON_H_
