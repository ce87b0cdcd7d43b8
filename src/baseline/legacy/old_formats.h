#ifndef PORTCULLIS_BASELINE_LEGACY_OLD_FORMATS_H_
#define PORTCULLIS_BASELINE_LEGACY_OLD_FORMATS_H_

// Keeps old baselines working. A baseline is the committed file that lists accepted problems:
// findings, warnings and inputs that could not be checked. Entries in the file formats 1 to 3 stay
// valid until --update-baseline converts them, and are tried when no current entry matches.
//
// Users have committed the digests that this directory computes, so its algorithms must never
// change. Not thread-safe.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "baseline/comparison.h"
#include "baseline/file.h"
#include "baseline/input_identities.h"
#include "baseline/legacy/earlier_findings.h"
#include "baseline/secret_values.h"

namespace portcullis::baseline {

// The identities (lookup keys) under which older Portcullis versions may have stored one problem.
// Each format has several candidates, because its digests were computed in several ways.
struct OldIdentities {
  std::vector<Identity> version_3 = {};
  std::vector<Identity> version_2 = {};
  bool shares_entry = false;  // See project::OldRecord.
};
// Returns a problem's old identities for one level of Secret masking. Earlier Portcullis versions
// masked less before hashing, so each level is tried.
using OldIdentitiesAt = std::function<OldIdentities(Hiding)>;

OldIdentities OldIdentitiesOfUnchecked(project::UncheckedInput unchecked, const InputFiles& files);
OldIdentities OldIdentitiesOfError(const base::Error& error, const input::Document* object,
                                   const InputFiles& files);
OldIdentities OldIdentitiesOfWarning(const Identity& warning);

class OldFormats {
 public:
  // Copies the entries of `file` that have an old format. `coverage` must outlive this object.
  OldFormats(const File& file, const Scope& scope, Coverage& coverage);

  // Returns a Comparison for those entries of `file` that have the current format.
  static Comparison CurrentPartOf(const File& file, const Scope& scope, Coverage& coverage);

  // Looks a problem up in `current`, and then among the old entries. If `identities` holds no
  // function, only the problem's current identity is tried.
  Match Observe(Comparison& current, const Observation& observed,
                const OldIdentitiesAt& identities);

  // Returns true if the file has format 1 or 2, or has an unchecked input in one of those formats
  // that this run could update.
  bool relies_on_version_2() const { return relies_on_version_2_; }

  // Returns the entries for policy findings in formats 1 and 2. Observe does not use them; the
  // caller matches them against the results of project::ViolationSearch.
  EarlierFindings& searched_findings() { return findings_; }
  const EarlierFindings& searched_findings() const { return findings_; }

  // Returns true if an entry of format 3 has the finding's policy, object and source file.
  bool HasEntriesIn(const Identity& finding) const { return version_3_.HasEntriesIn(finding); }
  // Returns true if an entry of format 3 has the finding's policy and object, in any source file.
  bool HasEntriesAnywhere(const Identity& finding) const {
    return version_3_.HasEntriesAnywhere(finding);
  }
  // Returns the other sources for which entries of format 3 list the same problem.
  std::vector<std::string> OtherSources(const Identity& id) const {
    return version_3_.OtherSources(id);
  }
  // Returns how many problems an old entry accepted although their object has moved.
  std::size_t moved() const { return version_3_.moved() + findings_.leniency().moved; }
  // Returns the old entries whose problem the run looked for and no longer found.
  std::vector<Identity> Outdated() const;
  // Returns the old entries that an update must keep, because the run did not look for them.
  std::vector<Entry> Kept() const;

  // Adds notes that tell the user what the old entries may have hidden. `path` is the baseline
  // file.
  void AddNotes(const std::string& path, base::ErrorList& notes) const;

 private:
  class Search;

  EarlierFindings findings_;
  Comparison version_2_;  // holds the unchecked inputs and warnings of formats 1 and 2
  Comparison version_3_;
  bool has_entries_ = false;
  bool relies_on_version_2_;
  // True if an entry of format 3 accepted a problem whose current identity differs from the
  // entry's.
  bool has_loose_match_ = false;
  // The old identities, without digests, of the unchecked inputs that old entries have accepted.
  std::set<Identity> accepted_inputs_;
};

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_LEGACY_OLD_FORMATS_H_
