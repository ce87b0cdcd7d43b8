#ifndef PORTCULLIS_BASELINE_LEGACY_OLD_FORMATS_H_
#define PORTCULLIS_BASELINE_LEGACY_OLD_FORMATS_H_

// Matches the entries of baseline formats 1 to 3, which stay valid until --update-baseline converts
// them. They are consulted only if no entry of the current format matches. Nothing in this
// directory may change what it computes, because users have stored the results. One thread.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "baseline/comparison.h"
#include "baseline/file.h"
#include "baseline/input_identities.h"
#include "baseline/legacy/earlier_findings.h"
#include "baseline/secret_values.h"

namespace portcullis::baseline {

// The identities that an old entry may have for one finding, unchecked input or warning.
struct OldIdentities {
  std::vector<Identity> version_3 = {};  // whose releases computed digests in three ways
  std::vector<Identity> version_2 = {};
};
// Returns the old identities for one level of Secret masking. Earlier Portcullis versions masked
// less before hashing, so each level is tried.
using OldIdentitiesAt = std::function<OldIdentities(Hiding)>;

OldIdentities OldIdentitiesOfUnchecked(project::UncheckedInput unchecked, const InputFiles& files);
OldIdentities OldIdentitiesOfError(const base::Error& error, const input::Document* object,
                                   const InputFiles& files);
OldIdentities OldIdentitiesOfWarning(const Identity& warning);

class OldFormats {
 public:
  // Takes the old entries of `file`. `coverage` is borrowed.
  OldFormats(const File& file, const Scope& scope, Coverage& coverage);

  // Returns a Comparison for those entries of `file` that have the current format.
  static Comparison CurrentPartOf(const File& file, const Scope& scope, Coverage& coverage);

  // Matches the observation against `current`, and then against the old entries. `identities` may
  // be empty.
  Match Observe(Comparison& current, const Observation& observed,
                const OldIdentitiesAt& identities);

  // Whether the baseline lacks this input only because the Portcullis version that wrote it did not
  // notice such inputs. The input then gives a note, and does not fail the run.
  bool Tolerates(const project::UncheckedInput& unchecked);
  // Whether the run must skip the inputs that were not yet read when formats 1 and 2 were written.
  // It sets project::SearchOptions::reads_as_version_2.
  bool needs_earlier_reading() const { return oldest_version_ < 3; }

  // The finding entries of formats 1 and 2. They are matched separately, against the violations
  // that project::ViolationSearch finds.
  EarlierFindings& searched_findings() { return findings_; }
  const EarlierFindings& searched_findings() const { return findings_; }

  // Like the functions of these names in Comparison, for the entries of format 3.
  bool HasEntriesIn(const Identity& finding) const { return version_3_.HasEntriesIn(finding); }
  bool HasEntriesAnywhere(const Identity& finding) const {
    return version_3_.HasEntriesAnywhere(finding);
  }
  std::vector<std::string> OtherSources(const Identity& id) const {
    return version_3_.OtherSources(id);
  }
  // Like the functions of these names in Comparison, for all old entries.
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
