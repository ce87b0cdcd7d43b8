#ifndef PORTCULLIS_BASELINE_LEGACY_EARLIER_FINDINGS_H_
#define PORTCULLIS_BASELINE_LEGACY_EARLIER_FINDINGS_H_

// Matches findings with the entries of versions 1 and 2, which keep their meaning until an update
// converts them. Version 1 lists the first violation of a rule in each list item. Version 2 lists
// what project::ViolationSearch finds; its older entries lack a value or a source, and then accept
// any. It reads no file. One thread.

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "baseline/coverage.h"
#include "baseline/entry.h"

namespace portcullis::baseline {

class EarlierFindings {
 public:
  // `coverage` is borrowed. Entries of other environments take no part, and stay in the file.
  EarlierFindings(std::vector<Entry> entries, const std::string& environment, Coverage& coverage);

  // Whether one more finding of this kind is an old one. The value of `finding` is its ValueDigest,
  // or empty. Version 1 entries of its rule tolerate a detail (violations.h).
  Match Covers(Identity finding, bool is_detail, bool may_lack_digest = false);
  // Whether version 1 entries decide about the policy, resource and source of `id`.
  bool HasVersion1(const Identity& id) const;
  // Like Covers, with a separate count for the findings as version 1 enumerates them.
  bool CoversInVersion1(const Identity& id);
  // Whether a digest that the rule had on the object has vanished, although the rule still fails at
  // or above its field. Version 2 has digests of fields that are present, so that is how the
  // removal of a required one shows. It answers once, after all findings of the object.
  bool TakeLostDigest(const Identity& finding);

  // Whether a finding of the policy on the object has an entry in any source.
  bool HasEntriesAnywhere(const Identity& finding) const;
  // The sources with an entry that would cover the finding if it were theirs.
  std::vector<std::string> OtherSources(const Identity& id) const;

  // How many findings were suppressed in each of the loose ways.
  struct Leniency {
    std::size_t accepted = 0;   // in any way
    std::size_t tolerated = 0;  // details, only because their entries are of version 1
    std::size_t without_value = 0;
    std::size_t without_source = 0;
    std::size_t without_digest = 0;
    std::size_t moved = 0;  // by an entry of a source that is gone
  };
  const Leniency& leniency() const { return leniency_; }

  // Old findings that are gone.
  std::vector<Identity> Outdated() const;
  // The entries that an update leaves in their version, because the run says nothing about them.
  std::vector<Entry> Kept() const;

 private:
  struct Count {
    std::int64_t known = 0;
    std::int64_t used = 0;     // findings of any source that were charged to the entry
    std::int64_t details = 0;  // of those used
    std::int64_t found_in_version1 = 0;
    bool has_value = false;
  };
  bool HasEntriesIn(const Identity& finding) const;
  // The entries that differ from `id` only in their source.
  std::vector<Identity> Alike(const Identity& id) const;
  bool AcceptsValue(const Identity& entry, const std::string& value) const;
  // The entry that a finding is charged to; `id` itself if there is none.
  Identity EntryFor(const Identity& id, const std::string& value) const;

  std::vector<Entry> entries_;
  std::string environment_;
  Coverage& coverage_;
  std::map<Identity, Count> counts_;                  // the keys have no value
  std::map<Identity, std::set<std::string>> values_;  // the keys have no list indexes either
  std::set<Identity> subjects_;                       // see SubjectOf
  std::set<Identity> coarse_;                         // policy and resource of version 1 entries
  // By policy, rule, resource and source: the entries that those findings were charged to, until
  // TakeLostDigest has asked. The list is empty if one of the findings was new.
  std::map<Identity, std::vector<Identity>> charged_;
  Leniency leniency_;
};

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_LEGACY_EARLIER_FINDINGS_H_
