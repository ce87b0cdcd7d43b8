#include "baseline/comparison.h"

#include <algorithm>
#include <tuple>

#include "baseline/namesakes.h"

namespace portcullis::baseline {
namespace {

Identity PlaceOf(Identity id) {
  id.digest.clear();
  id.value.clear();
  id.release.clear();
  id.release_path.clear();
  return id;
}

Identity WithoutSource(Identity id) {
  id.source.clear();
  id.release.clear();
  id.release_path.clear();
  return id;
}

Identity InRelease(Identity id, const project::Deployer& release) {
  id.release = release.name;
  id.release_path = release.directory;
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

bool Comparison::MayHaveMoved(const Identity& old, const Identity& id,
                              const Observation& observed) {
  if (old.source != id.source && !coverage_.IsGone(old)) return false;
  return old.release.empty() || id.release.empty() ||
         (old.release == id.release && old.release_path == id.release_path) ||
         observed.is_release_gone(old);
}

bool Comparison::MayBeNamesake(const Identity& entry, const Identity& id,
                               const Observation& observed) {
  if (id.object.empty()) return false;
  if (namesakes_.empty()) {
    for (const auto& known : current_)
      namesakes_[known.first.object].insert(NamesakeOf(known.first));
  }
  std::set<Identity> others = namesakes_.at(id.object);
  for (auto at = current_.lower_bound(WithoutSource(entry));
       at != current_.end() && DiffersOnlyInSource(at->first, entry); ++at)
    std::erase_if(others, [&at](const Identity& other) { return HaveSamePlace(other, at->first); });
  return std::ranges::any_of(others, [&](const Identity& other) {
    return HaveSamePlace(other, id) ||
           (MayHaveMoved(other, id, observed) && !IsLikelierOrigin(entry, other, id));
  });
}

Comparison::Allowance* Comparison::FindMoved(const Identity& id, const Observation& observed) {
  // A source with entries of its own for the object was recorded as it is. Nothing has moved there.
  const bool is_new_source =
      id.source != kStdinSource && id.source != kClusterSource && !HasEntriesIn(id);
  for (auto at = current_.lower_bound(WithoutSource(id));
       at != current_.end() && DiffersOnlyInSource(at->first, id); ++at) {
    const Identity& entry = at->first;
    // An object that no release is known to deploy may take the entry of any.
    const bool fits = entry.release.empty() == id.release.empty() || observed.releases.empty();
    if (!fits || at->second.used >= at->second.count ||
        (entry.source != id.source && !is_new_source) || !MayHaveMoved(entry, id, observed) ||
        MayBeNamesake(entry, id, observed))
      continue;
    if (entry.source != id.source || !id.release.empty()) ++moved_;
    return &at->second;
  }
  return nullptr;
}

Comparison::Allowance* Comparison::Unused(Allowances& allowances, const Identity& id) {
  const auto found = allowances.find(id);
  return found != allowances.end() && found->second.used < found->second.count ? &found->second
                                                                               : nullptr;
}

Comparison::Allowance* Comparison::FindOwnOrMoved(const Identity& id, const Observation& observed) {
  return current_.contains(id) ? Unused(current_, id) : FindMoved(id, observed);
}

Comparison::Allowance* Comparison::FindFormer(const Observation& observed,
                                              const project::Deployer& release) {
  for (const Identity& id : observed.former) {
    if (id == observed.id) continue;
    if (Allowance* entry = FindOwnOrMoved(InRelease(id, release), observed)) {
      ++accepted_as_former_;
      return entry;
    }
  }
  return nullptr;
}

Comparison::Allowance* Comparison::Find(const Observation& observed) {
  if (current_.contains(observed.id)) return Unused(current_, observed.id);
  if (Allowance* entry = FindFormer(observed, {})) return entry;
  for (const Identity& id : observed.earlier) {
    // What one command has converted, the looser entry of another must not accept again.
    if (converted_.contains(PlaceOf(observed.id))) break;
    if (earlier_.contains(id)) return Unused(earlier_, id);
  }
  return FindMoved(observed.id, observed);
}

bool Comparison::ObserveReleases(const Observation& observed) {
  std::size_t accepted = 0;
  for (const project::Deployer& release : observed.releases) {
    const Identity id = InRelease(observed.id, release);
    ++observed_[id].count;
    Allowance* entry = FindOwnOrMoved(id, observed);
    if (entry == nullptr) entry = FindFormer(observed, release);
    if (entry == nullptr && !release.former_directory.empty()) {
      const project::Deployer former{release.name, release.former_directory};
      entry = Unused(current_, InRelease(id, former));
      if (entry == nullptr) entry = FindFormer(observed, former);
    }
    if (entry == nullptr) continue;
    ++entry->used;
    ++accepted;
  }
  return accepted != 0 && accepted == observed.releases.size();
}

bool Comparison::HasInAnyRelease(const Identity& id) const {
  const auto first = current_.lower_bound(id);
  return first != current_.end() && DiffersOnlyInSource(first->first, id) &&
         first->first.source == id.source;
}

Match Comparison::Observe(const Observation& observed) {
  Allowance by_release;  // which ObserveReleases records
  Allowance& seen = observed.releases.empty() ? observed_[observed.id] : by_release;
  ++seen.count;
  if (ObserveReleases(observed)) return Match::kAccepted;
  if (Allowance* entry = Find(observed)) {
    if (!observed.releases.empty()) ++accepted_as_former_;
    ++entry->used;
    // People may have edited the reason.
    if (seen.reason.empty()) seen.reason = entry->reason.empty() ? observed.reason : entry->reason;
    return Match::kAccepted;
  }
  if (seen.reason.empty()) seen.reason = observed.reason;
  const bool is_changed = !HasInAnyRelease(observed.id) && !earlier_.contains(observed.id) &&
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
    if (at->first != id) sources.push_back(at->first.SourceText());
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
    if (entry.id.section != Section::kNamesakes && Applies(entry) &&
        AllowanceOf(entry).used < entry.count && IsReplaced(entry))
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
