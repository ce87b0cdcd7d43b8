#ifndef PORTCULLIS_BASELINE_LEGACY_OLD_FORMATS_H_
#define PORTCULLIS_BASELINE_LEGACY_OLD_FORMATS_H_

// The interface to the entries of versions 1 to 3, which keep their meaning until an update
// converts them. A run asks it only about what no current entry accepts. Nothing in this directory
// may change what it computes, because users have stored the results. One thread.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "baseline/comparison.h"
#include "baseline/file.h"
#include "baseline/holes.h"
#include "baseline/legacy/earlier_findings.h"
#include "baseline/secret_values.h"

namespace portcullis::baseline {

// The identities that an old entry may have for one finding, unchecked input or warning.
struct OldIdentities {
  std::vector<Identity> version_3 = {};  // whose releases computed digests in three ways
  std::vector<Identity> version_2 = {};
};
// Old releases also hid less of what may come from a Secret, so this is called with each Hiding.
using OldIdentitiesAt = std::function<OldIdentities(Hiding)>;

OldIdentities OldIdentitiesOfHole(project::Hole hole, const InputFiles& files);
OldIdentities OldIdentitiesOfError(const base::Error& error, const input::Document* object,
                                   const InputFiles& files);
OldIdentities OldIdentitiesOfWarning(const Identity& warning);

class OldFormats {
 public:
  // Takes the old entries of `file`. `coverage` is borrowed.
  OldFormats(const File& file, const Scope& scope, Coverage& coverage);

  // The comparison for the other entries of the same file.
  static Comparison CurrentPartOf(const File& file, const Scope& scope, Coverage& coverage);

  // Has `current` observe it, with the old entries as a fallback. `identities` may be empty.
  Match Observe(Comparison& current, const Observation& observed,
                const OldIdentitiesAt& identities);

  // Whether the baseline lacks the hole only because its release did not notice such inputs. The
  // hole then gives a note, and does not fail the run.
  bool Tolerates(const project::Hole& hole);
  // See project::SearchOptions::reads_as_version_2.
  bool needs_earlier_reading() const { return oldest_version_ < 3; }

  // Versions 1 and 2 list other violations than later ones, so their findings take another route.
  EarlierFindings& searched_findings() { return findings_; }
  const EarlierFindings& searched_findings() const { return findings_; }

  // These do for the entries of version 3 what they do in a Comparison.
  bool HasEntriesIn(const Identity& finding) const { return version_3_.HasEntriesIn(finding); }
  bool HasEntriesAnywhere(const Identity& finding) const {
    return version_3_.HasEntriesAnywhere(finding);
  }
  std::vector<std::string> OtherSources(const Identity& id) const {
    return version_3_.OtherSources(id);
  }
  // These do so for all old entries.
  std::size_t moved() const { return version_3_.moved() + findings_.leniency().moved; }
  std::vector<Identity> Outdated() const;
  std::vector<Entry> Kept() const;

  // Says what the old entries of the baseline at `path` may have hidden in this run.
  void AddNotes(const std::string& path, base::ErrorList& notes) const;

 private:
  class Search;

  EarlierFindings findings_;
  Comparison version_2_;  // its unchecked inputs and warnings
  Comparison version_3_;
  bool has_entries_ = false;
  std::int64_t oldest_version_;   // of the file, and of what an update by this run would convert
  bool has_loose_match_ = false;  // an entry of version 3 accepted another identity than its own
  std::vector<std::string> tolerated_;
};

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_LEGACY_OLD_FORMATS_H_
