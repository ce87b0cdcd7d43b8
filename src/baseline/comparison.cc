#include "baseline/comparison.h"

#include <algorithm>
#include <ranges>
#include <tuple>

#include "baseline/namesakes.h"

namespace portcullis::baseline {
namespace {

// Returns `id` without its digests and release, so that it still matches after a value has changed.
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

bool DiffersOnlyInSource(const Identity& a, const Identity& b) {
  const auto rest = [](const Identity& id) {
    return std::tie(id.section, id.check, id.part, id.object, id.field, id.digest, id.value);
  };
  return rest(a) == rest(b);
}

}  // namespace

Identity InRelease(Identity id, const project::Deployer& release) {
  id.release = release.name;
  id.release_path = release.directory;
  return id;
}

Identity SubjectOf(const Identity& id) {
  return {.section = id.section, .check = id.check, .object = id.object, .source = id.source};
}

Comparison::Comparison(std::vector<Entry> accepted, Scope scope, Coverage& coverage)
    : accepted_(std::move(accepted)), scope_(std::move(scope)), coverage_(coverage) {
  for (const Entry& entry : accepted_) {
    if (!Applies(entry)) continue;
    // Two commands that recorded the same unchecked input do not accept two of them.
    Allowance& allowance = allowances_[entry.id];
    allowance.count = std::max(allowance.count, entry.count);
    allowance.reason = entry.reason;
    places_.insert(PlaceOf(entry.id));
    AddNamesake(entry);
    subjects_.insert(SubjectOf(entry.id));
    if (!entry.scope.command.empty() && entry.scope.command == scope_.command)
      places_of_command_.insert(PlaceOf(entry.id));
  }
}

bool Comparison::Applies(const Entry& entry) const {
  return entry.scope.environment.empty() || entry.scope.environment == scope_.environment;
}

void Comparison::AddNamesake(const Entry& entry) {
  if (Applies(entry)) namesakes_[entry.id.object].insert(NamesakeOf(entry.id));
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
  std::set<Identity> others = namesakes_.at(id.object);
  for (auto at = allowances_.lower_bound(WithoutSource(entry));
       at != allowances_.end() && DiffersOnlyInSource(at->first, entry); ++at)
    std::erase_if(others, [&at](const Identity& other) { return HaveSamePlace(other, at->first); });
  return std::ranges::any_of(others, [&](const Identity& other) {
    return HaveSamePlace(other, id) || MayHaveMoved(other, id, observed);
  });
}

Comparison::Allowance* Comparison::FindMoved(const Identity& id, const Observation& observed) {
  // If the source already has entries for this object, the object was there when the baseline was
  // written. So it cannot have moved there.
  const bool is_new_source =
      id.source != kStdinSource && id.source != kClusterSource && !HasEntriesIn(id);
  for (auto at = allowances_.lower_bound(WithoutSource(id));
       at != allowances_.end() && DiffersOnlyInSource(at->first, id); ++at) {
    const Identity& entry = at->first;
    // If no release (a Flux or Argo CD object) is known to deploy the object, it may use the entry
    // of any release.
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

const std::string* Comparison::Take(const Identity& id, const Observation& observed) {
  const auto own = allowances_.find(id);
  Allowance* entry = own != allowances_.end() ? &own->second : FindMoved(id, observed);
  // Releases up to 0.9 recorded most warnings about policy files as coming from stdin.
  if (entry == nullptr && id.section == Section::kWarnings) {
    Identity former = id;
    former.source = kStdinSource;
    if (const auto found = allowances_.find(former); found != allowances_.end())
      entry = &found->second;
  }
  if (entry == nullptr || entry->used >= entry->count) return nullptr;
  ++entry->used;
  return &entry->reason;
}

Identity InFormerField(Identity id, const Observation& observed) {
  id.field = observed.former_field;
  id.value.clear();
  return id;
}

bool Comparison::Accept(const Identity& id, const Observation& observed, const Fallback& fallback) {
  const std::string* reason = Take(id, observed);
  if (reason == nullptr && observed.former_digests) {
    Identity former = id;
    for (std::string& digest : observed.former_digests()) {
      former.digest = std::move(digest);
      if (reason == nullptr) reason = Take(former, observed);
    }
    if (reason != nullptr && observed.on_former_digest) observed.on_former_digest();
  }
  if (reason == nullptr && !observed.former_field.empty())
    reason = Take(InFormerField(id, observed), observed);
  for (const Identity& former : observed.former_ids) {
    if (reason != nullptr) break;
    reason = Take(former, observed);
    if (reason != nullptr) own_reasons_.emplace(id, observed.reason);
  }
  if (reason == nullptr && fallback && !Has(id) && !IsRecordedByCommand(id)) reason = fallback(id);
  Entry& seen =
      observed_.try_emplace(id, Entry{.id = id, .scope = scope_, .count = 0}).first->second;
  ++seen.count;
  seen.file = observed.file;
  // Prefer the reason of the existing entry, because users may have edited it.
  if (seen.reason.empty())
    seen.reason = reason == nullptr || reason->empty() ? observed.reason : *reason;
  return reason != nullptr;
}

bool Comparison::HasInAnyRelease(const Identity& id) const {
  const auto first = allowances_.lower_bound(id);
  return first != allowances_.end() && DiffersOnlyInSource(first->first, id) &&
         first->first.source == id.source;
}

Match Comparison::Observe(const Observation& observed, const Fallback& fallback) {
  bool is_accepted = !observed.releases.empty() || Accept(observed.id, observed, fallback);
  for (const project::Deployer& release : observed.releases) {
    if (!Accept(InRelease(observed.id, release), observed, fallback)) is_accepted = false;
  }
  if (is_accepted) return Match::kAccepted;
  return HasChanged(observed.id) ? Match::kChanged : Match::kNew;
}

bool Comparison::HasChanged(const Identity& id) const {
  return !HasInAnyRelease(id) && places_.contains(PlaceOf(id));
}

bool Comparison::IsRecordedByCommand(const Identity& id) const {
  return places_of_command_.contains(PlaceOf(id));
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
  for (auto at = allowances_.lower_bound(WithoutSource(id));
       at != allowances_.end() && DiffersOnlyInSource(at->first, id); ++at) {
    if (at->first != id) sources.push_back(at->first.SourceText());
  }
  return sources;
}

// Returns true if --update-baseline replaces or drops the entry, because this run has looked for
// its problem.
bool Comparison::IsReplaced(const Entry& entry) const {
  return Applies(entry) && (entry.scope.command.empty() || entry.scope.command == scope_.command) &&
         (allowances_.at(entry.id).used != 0 || coverage_.Covers(entry.id));
}

std::vector<Identity> Comparison::Outdated() const {
  std::vector<Identity> outdated;
  for (const Entry& entry : accepted_) {
    if (entry.id.section != Section::kNamesakes && Applies(entry) &&
        allowances_.at(entry.id).used < entry.count && IsReplaced(entry))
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
    entries.push_back(seen);
    // An entry for several problems had the text of one of them, unless a user has edited it.
    if (own_reasons_.contains(id) &&
        std::ranges::contains(own_reasons_ | std::views::values, seen.reason))
      entries.back().reason = own_reasons_.at(id);
    if (id.section == Section::kFindings) entries.back().scope.command.clear();
  }
  return entries;
}

}  // namespace portcullis::baseline
