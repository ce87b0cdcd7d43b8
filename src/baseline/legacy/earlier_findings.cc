#include "baseline/legacy/earlier_findings.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "base/strings.h"
#include "baseline/comparison.h"
#include "baseline/digests.h"
#include "project/findings/violations.h"

namespace portcullis::baseline {
namespace {

Identity PolicyAndResource(const Identity& id) { return {.check = id.check, .object = id.object}; }

Identity RuleOnResource(const Identity& id) {
  return {.check = id.check, .part = id.part, .object = id.object, .source = id.source};
}

Identity WithSource(Identity id, std::string source) {
  id.source = std::move(source);
  return id;
}

Identity WithoutValue(Identity id) {
  id.value.clear();
  return id;
}

// List items without a name may change places.
Identity InAnyItem(Identity id) {
  id.field = WithoutIndexes(std::move(id.field));
  return id;
}

}  // namespace

EarlierFindings::EarlierFindings(std::vector<Entry> entries, const std::string& environment,
                                 Coverage& coverage)
    : entries_(std::move(entries)), environment_(environment), coverage_(coverage) {
  for (const Entry& entry : entries_) {
    if (!entry.scope.environment.empty() && entry.scope.environment != environment) continue;
    const Identity id = WithoutValue(entry.id);
    subjects_.insert(SubjectOf(id));
    if (entry.version < 2) coarse_.insert(PolicyAndResource(id));
    Count& count = counts_[id];
    count.known += entry.count;
    for (const std::string_view value : base::SplitNonEmpty(entry.id.value, ' ')) {
      count.has_value = true;
      values_[InAnyItem(id)].emplace(value);
    }
  }
}

bool EarlierFindings::HasEntriesIn(const Identity& finding) const {
  return subjects_.contains(SubjectOf(finding));
}

bool EarlierFindings::HasEntriesAnywhere(const Identity& finding) const {
  const auto first = subjects_.lower_bound(PolicyAndResource(finding));
  return first != subjects_.end() && first->check == finding.check &&
         first->object == finding.object;
}

bool EarlierFindings::HasVersion1(const Identity& id) const {
  return coarse_.contains(PolicyAndResource(id)) && !HasEntriesIn(id);
}

std::vector<Identity> EarlierFindings::Alike(const Identity& id) const {
  const Identity first = WithSource(WithoutValue(id), {});
  std::vector<Identity> out;
  for (auto at = counts_.lower_bound(first);
       at != counts_.end() && WithSource(at->first, {}) == first; ++at) {
    if (at->second.known != 0) out.push_back(at->first);
  }
  return out;
}

std::vector<std::string> EarlierFindings::OtherSources(const Identity& id) const {
  std::vector<std::string> out;
  for (const Identity& entry : Alike(id)) {
    if (!entry.source.empty() && entry.source != id.source) out.push_back(entry.source);
  }
  return out;
}

bool EarlierFindings::AcceptsValue(const Identity& entry, const std::string& value) const {
  return value.empty() || !counts_.at(entry).has_value ||
         values_.at(InAnyItem(entry)).contains(value);
}

Identity EarlierFindings::EntryFor(const Identity& id, const std::string& value) const {
  if (HasVersion1(id)) return WithSource(id, {});
  if (const Count& own = counts_.at(id); own.used < own.known) return id;
  // A source with entries of its own was recorded as it is, and was not moved there.
  if (HasEntriesIn(id)) return id;
  const bool is_file = id.source != kStdinSource && id.source != kClusterSource;
  Identity best = id;
  for (const Identity& entry : Alike(id)) {
    const Count& count = counts_.at(entry);
    if (count.used >= count.known) continue;
    if (!entry.source.empty() && !(is_file && coverage_.IsGone(entry))) continue;
    if (AcceptsValue(entry, value)) return entry;
    best = entry;
  }
  return best;
}

Match EarlierFindings::Covers(Identity id, bool is_detail, bool may_lack_digest) {
  const std::string value = std::exchange(id.value, {});
  if (!HasEntriesAnywhere(id)) return Match::kNew;
  counts_.try_emplace(id);
  Identity entry = EntryFor(id, value);
  const auto is_used_up = [this](const Identity& one) {
    return counts_[one].used >= counts_[one].known;
  };
  if (may_lack_digest && is_used_up(entry)) {
    Identity coarse = id;
    coarse.digest.clear();
    counts_.try_emplace(coarse);
    coarse = EntryFor(coarse, value);
    if (!is_used_up(coarse)) {
      entry = coarse;
      ++leniency_.without_digest;
    }
  }
  Count& count = counts_[entry];
  ++count.used;
  const bool is_tolerated = is_detail && HasVersion1(id);
  if (is_tolerated) {
    ++count.details;
    ++leniency_.tolerated;
  }
  const Match match = !is_tolerated && count.used - count.details > count.known ? Match::kNew
                      : AcceptsValue(entry, value)                              ? Match::kAccepted
                                                                                : Match::kChanged;
  // The digest of a validation error names the error, and no field.
  if (!may_lack_digest) {
    const auto [charged, is_first] = charged_.try_emplace(RuleOnResource(id));
    if (match != Match::kAccepted) {
      charged->second.clear();
    } else if (is_first || !charged->second.empty()) {
      charged->second.push_back(entry);
    }
  }
  if (match != Match::kAccepted) return match;
  ++leniency_.accepted;
  if (!value.empty() && count.known != 0 && !count.has_value) ++leniency_.without_value;
  if (entry.source != id.source)
    ++(entry.source.empty() ? leniency_.without_source : leniency_.moved);
  return match;
}

bool EarlierFindings::CoversInVersion1(const Identity& id) {
  Count& count = counts_[WithSource(id, {})];
  return ++count.found_in_version1 <= count.known;
}

bool EarlierFindings::TakeLostDigest(const Identity& finding) {
  auto charged = charged_.extract(RuleOnResource(finding));
  if (charged.empty()) return false;
  for (const Identity& failing : charged.mapped()) {
    // Another form of the object, with the same name and source, may still come and have it.
    const Count& own = counts_.at(failing);
    if (!failing.digest.empty() || own.known == 0 || own.used < own.known) continue;
    for (auto at = counts_.upper_bound(failing); at != counts_.end(); ++at) {
      const auto& [entry, count] = *at;
      if (entry.check != failing.check || entry.part != failing.part ||
          entry.object != failing.object)
        break;
      if (entry.source == failing.source && !entry.digest.empty() && count.used < count.known &&
          project::IsFieldAtOrBelow(entry.field, failing.field))
        return true;
    }
  }
  return false;
}

std::vector<Identity> EarlierFindings::Outdated() const {
  std::vector<Identity> out;
  for (const auto& [id, count] : counts_) {
    if (count.used < count.known && coverage_.Covers(id)) out.push_back(id);
  }
  return out;
}

std::vector<Entry> EarlierFindings::Kept() const {
  std::vector<Entry> kept;
  for (Entry entry : entries_) {
    const std::string& environment = entry.scope.environment;
    if ((environment.empty() || environment == environment_) && coverage_.Covers(entry.id)) {
      // What is left of an entry without a source may belong to a file that took no part.
      entry.count -= counts_.at(WithoutValue(entry.id)).used;
      if (!entry.id.source.empty() || entry.count <= 0 ||
          !coverage_.IsDefinedOutsideInputs(entry.id))
        continue;
    }
    kept.push_back(std::move(entry));
  }
  return kept;
}

}  // namespace portcullis::baseline
