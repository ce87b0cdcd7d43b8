#include "baseline/comparison.h"

#include <algorithm>
#include <tuple>

namespace portcullis::baseline {
namespace {

Identity PlaceOf(Identity id) {
  id.digest.clear();
  id.value.clear();
  return id;
}

Identity WithoutSource(Identity id) {
  id.source.clear();
  return id;
}

bool DiffersOnlyInSource(const Identity& a, const Identity& b) {
  const auto rest = [](const Identity& id) {
    return std::tie(id.section, id.check, id.part, id.object, id.field, id.digest, id.value);
  };
  return rest(a) == rest(b);
}

}  // namespace

Identity SubjectOf(const Identity& id) {
  return {.section = id.section, .check = id.check, .object = id.object, .source = id.source};
}

Comparison::Comparison(std::vector<Entry> accepted, Scope scope, Coverage& coverage)
    : accepted_(std::move(accepted)), scope_(std::move(scope)), coverage_(coverage) {
  for (const Entry& entry : accepted_) {
    if (!Applies(entry)) continue;
    // Two commands that recorded the same hole do not accept two of them.
    Allowance& allowance = (entry.version == kVersion ? current_ : earlier_)[entry.id];
    allowance.count = std::max(allowance.count, entry.count);
    allowance.reason = entry.reason;
    places_.insert(PlaceOf(entry.id));
    if (entry.version != kVersion) continue;
    subjects_.insert(SubjectOf(entry.id));
    if (!entry.scope.command.empty() && entry.scope.command == scope_.command)
      converted_.insert(PlaceOf(entry.id));
  }
}

bool Comparison::Applies(const Entry& entry) const {
  return entry.scope.environment.empty() || entry.scope.environment == scope_.environment;
}

const Comparison::Allowance& Comparison::AllowanceOf(const Entry& entry) const {
  return (entry.version == kVersion ? current_ : earlier_).at(entry.id);
}

Comparison::Allowance* Comparison::FindMoved(const Identity& id) {
  // A source with entries of its own for the object was recorded as it is. Nothing has moved there.
  if (id.source == kStdinSource || id.source == kClusterSource || HasEntriesIn(id)) return nullptr;
  for (auto at = current_.lower_bound(WithoutSource(id));
       at != current_.end() && DiffersOnlyInSource(at->first, id); ++at) {
    if (at->second.used >= at->second.count || !coverage_.IsGone(at->first)) continue;
    ++moved_;
    return &at->second;
  }
  return nullptr;
}

Comparison::Allowance* Comparison::Find(const Observation& observed) {
  const auto unused = [](Allowances& allowances, const Identity& id) -> Allowance* {
    const auto found = allowances.find(id);
    return found != allowances.end() && found->second.used < found->second.count ? &found->second
                                                                                 : nullptr;
  };
  if (current_.contains(observed.id)) return unused(current_, observed.id);
  for (const Identity& id : observed.earlier) {
    // What one command has converted, the looser entry of another must not accept again.
    if (converted_.contains(PlaceOf(observed.id))) break;
    if (earlier_.contains(id)) return unused(earlier_, id);
  }
  return FindMoved(observed.id);
}

Match Comparison::Observe(const Observation& observed) {
  Allowance& seen = observed_[observed.id];
  ++seen.count;
  if (Allowance* entry = Find(observed)) {
    ++entry->used;
    // People may have edited the reason.
    if (seen.reason.empty()) seen.reason = entry->reason.empty() ? observed.reason : entry->reason;
    return Match::kAccepted;
  }
  if (seen.reason.empty()) seen.reason = observed.reason;
  const bool is_changed = !current_.contains(observed.id) && !earlier_.contains(observed.id) &&
                          places_.contains(PlaceOf(observed.id));
  return is_changed ? Match::kChanged : Match::kNew;
}

bool Comparison::HasEntriesIn(const Identity& finding) const {
  return subjects_.contains(SubjectOf(finding));
}

bool Comparison::HasEntriesAnywhere(const Identity& finding) const {
  const Identity subject = WithoutSource(SubjectOf(finding));
  const auto first = subjects_.lower_bound(subject);
  return first != subjects_.end() && DiffersOnlyInSource(*first, subject);
}

std::vector<std::string> Comparison::OtherSources(const Identity& id) const {
  std::vector<std::string> sources;
  for (auto at = current_.lower_bound(WithoutSource(id));
       at != current_.end() && DiffersOnlyInSource(at->first, id); ++at) {
    if (at->first.source != id.source) sources.push_back(at->first.source);
  }
  return sources;
}

bool Comparison::IsReplaced(const Entry& entry) const {
  return Applies(entry) && (entry.scope.command.empty() || entry.scope.command == scope_.command) &&
         (AllowanceOf(entry).used != 0 || coverage_.Covers(entry.id));
}

std::vector<Identity> Comparison::Outdated() const {
  std::vector<Identity> outdated;
  for (const Entry& entry : accepted_) {
    if (Applies(entry) && AllowanceOf(entry).used < entry.count && IsReplaced(entry))
      outdated.push_back(entry.id);
  }
  return outdated;
}

std::vector<Entry> Comparison::Kept() const {
  std::vector<Entry> kept;
  for (const Entry& entry : accepted_) {
    if (!IsReplaced(entry)) kept.push_back(entry);
  }
  return kept;
}

std::vector<Entry> Comparison::Observed() const {
  std::vector<Entry> entries;
  for (const auto& [id, seen] : observed_) {
    Scope scope = scope_;
    if (id.section == Section::kFindings) scope.command.clear();
    entries.push_back({id, std::move(scope), seen.count, kVersion, seen.reason});
  }
  return entries;
}

}  // namespace portcullis::baseline
