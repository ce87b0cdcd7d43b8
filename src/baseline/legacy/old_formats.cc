#include "baseline/legacy/old_formats.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "base/count_text.h"
#include "base/output_file.h"

namespace portcullis::baseline {
namespace {

// Returns the entries in formats 1 and 2: the policy findings if `findings` is true, and otherwise
// all other entries.
std::vector<Entry> EntriesBeforeVersion3(const File& file, bool findings) {
  std::vector<Entry> entries;
  std::ranges::copy_if(file.entries, std::back_inserter(entries), [findings](const Entry& entry) {
    return entry.version < 3 && (entry.id.section == Section::kFindings) == findings;
  });
  return entries;
}

// Returns a Comparison for the entries of one format version. It is also told where the other
// entries' objects are, because after a partial update, dev/ may have entries of one version and
// prod/ of another.
Comparison ComparisonOfVersion(std::int64_t version, const File& file, const Scope& scope,
                               Coverage& coverage) {
  std::vector<Entry> own;
  std::ranges::copy_if(file.entries, std::back_inserter(own),
                       [version](const Entry& entry) { return entry.version == version; });
  Comparison comparison(std::move(own), scope, coverage);
  for (const Entry& entry : file.entries) {
    if (entry.version != version && !entry.id.source.empty()) comparison.AddNamesake(entry);
  }
  return comparison;
}

}  // namespace

// Looks for the entries in old formats that accept one problem.
class OldFormats::Search {
 public:
  Search(OldFormats& formats, const Observation& observed, const OldIdentitiesAt& identities_at)
      : formats_(formats), observed_(observed), identities_at_(identities_at) {}

  // Uses up an old entry that accepts `id`, and returns its `reason`, or null. This serves as the
  // Comparison::Fallback.
  const std::string* Take(const Identity& id) {
    if (formats_.version_3_.Has(id)) return formats_.version_3_.Take(id, observed_);
    for (const project::Deployer& release : observed_.releases) {
      if (release.name != id.release || release.directory != id.release_path) continue;
      const std::string* reason = TakeInVersion3(release);
      if (reason == nullptr && !release.former_directory.empty())
        reason = TakeInVersion3({release.name, release.former_directory});
      if (reason != nullptr) return reason;
    }
    // An entry that names no release accepts the object in all of them.
    if (!without_release_) without_release_ = TakeWithoutRelease();
    return *without_release_;
  }

  bool HasChanged() {
    const auto has = [this](const Identity& id) { return formats_.version_3_.Has(id); };
    return std::ranges::none_of(Identities().version_3, has) &&
           (formats_.version_3_.HasChanged(observed_.id) ||
            formats_.version_2_.HasChanged(observed_.id));
  }

 private:
  const OldIdentities& Identities() {
    if (!identities_.version_3.empty()) return identities_;
    identities_.version_3 = {observed_.id};
    if (!observed_.former_field.empty())
      identities_.version_3.push_back(InFormerField(observed_.id, observed_));
    if (!identities_at_) return identities_;
    for (const Hiding hiding : {Hiding::kAll, Hiding::kValues, Hiding::kNothing}) {
      OldIdentities some = identities_at_(hiding);
      identities_.shares_entry = some.shares_entry;
      std::ranges::move(some.version_3, std::back_inserter(identities_.version_3));
      if (hiding == Hiding::kNothing) identities_.version_2 = std::move(some.version_2);
    }
    return identities_;
  }

  // Old baselines have one entry for a failed or incomplete build, however many releases share it.
  // The first of those releases uses that entry up, and its acceptance holds for the others.
  const std::string* TakeWithoutRelease() {
    static const std::string kNoReason;
    Identity input = Identities().version_3.back();
    input.digest.clear();
    if (Identities().shares_entry)
      return formats_.accepted_inputs_.contains(input) ? &kNoReason : nullptr;
    const std::string* reason = TakeInVersion3({});
    if (reason == nullptr) reason = TakeInVersion2();
    if (reason != nullptr && input.section == Section::kUnchecked)
      formats_.accepted_inputs_.insert(std::move(input));
    return reason;
  }

  // Uses up a matching entry of format 3. An entry for the object's current source is preferred to
  // one for a source that the object has moved from.
  const std::string* TakeInVersion3(const project::Deployer& release) {
    for (const bool is_own : {true, false}) {
      for (const Identity& old : Identities().version_3) {
        const Identity id = InRelease(old, release);
        if (formats_.version_3_.Has(id) != is_own) continue;
        const std::string* reason = formats_.version_3_.Take(id, observed_);
        if (reason == nullptr) continue;
        if (old != observed_.id || (release.name.empty() && !observed_.releases.empty()))
          formats_.has_loose_match_ = true;
        return reason;
      }
    }
    return nullptr;
  }

  const std::string* TakeInVersion2() {
    // If this command has already converted its entry to format 3, another command's looser entry
    // of format 2 must not accept the problem.
    const auto is_converted = [this](const Identity& id) {
      return formats_.version_3_.IsRecordedByCommand(id);
    };
    if (std::ranges::any_of(Identities().version_3, is_converted)) return nullptr;
    for (const Identity& id : Identities().version_2) {
      if (formats_.version_2_.Has(id)) return formats_.version_2_.Take(id, observed_);
    }
    return nullptr;
  }

  OldFormats& formats_;
  const Observation& observed_;
  const OldIdentitiesAt& identities_at_;
  OldIdentities identities_;  // computed on first use
  std::optional<const std::string*> without_release_;
};

OldFormats::OldFormats(const File& file, const Scope& scope, Coverage& coverage)
    : findings_(EntriesBeforeVersion3(file, /*findings=*/true), scope.environment, coverage),
      version_2_(EntriesBeforeVersion3(file, /*findings=*/false), scope, coverage),
      version_3_(ComparisonOfVersion(3, file, scope, coverage)),
      relies_on_version_2_(file.version < 3 && !file.entries.empty()) {
  for (const Entry& entry : file.entries) {
    has_entries_ = has_entries_ || entry.version < kVersion;
    if (entry.version < 3 && entry.id.section == Section::kUnchecked &&
        (entry.scope.environment.empty() || entry.scope.environment == scope.environment) &&
        (entry.scope.command.empty() || entry.scope.command == scope.command) &&
        coverage.Covers(entry.id))
      relies_on_version_2_ = true;
  }
}

Comparison OldFormats::CurrentPartOf(const File& file, const Scope& scope, Coverage& coverage) {
  return ComparisonOfVersion(kVersion, file, scope, coverage);
}

Match OldFormats::Observe(Comparison& current, const Observation& observed,
                          const OldIdentitiesAt& identities) {
  if (!has_entries_) return current.Observe(observed);
  Search search(*this, observed, identities);
  const Match match =
      current.Observe(observed, [&search](const Identity& id) { return search.Take(id); });
  return match == Match::kNew && search.HasChanged() ? Match::kChanged : match;
}

std::vector<Identity> OldFormats::Outdated() const {
  std::vector<Identity> outdated = findings_.Outdated();
  for (const Comparison* part : {&version_2_, &version_3_})
    std::ranges::move(part->Outdated(), std::back_inserter(outdated));
  return outdated;
}

std::vector<Entry> OldFormats::Kept() const {
  std::vector<Entry> kept = findings_.Kept();
  for (const Comparison* part : {&version_2_, &version_3_})
    std::ranges::move(part->Kept(), std::back_inserter(kept));
  return kept;
}

void OldFormats::AddNotes(const std::string& path, base::ErrorList& notes) const {
  const EarlierFindings::Leniency& leniency = findings_.leniency();
  const std::size_t before = notes.size();
  const auto loose = [&](const std::string& what, const std::string& how = "") {
    notes.push_back(base::OutputError(path, what));
    notes.back().hint = "rewrite the file with --update-baseline " + how + "to make it stricter";
  };
  const std::string some = "some baseline entries suppress ";
  if (leniency.tolerated != 0) {
    loose("this version 1 baseline hides " +
          base::CountText(leniency.tolerated, "violation", "violations") +
          " that it does not list");
  } else if (leniency.without_value != 0) {
    loose(some + "any value of their field");
  } else if (leniency.without_source != 0) {
    loose(some + "their finding in any file", "on all inputs ");
  }
  if (leniency.without_digest != 0) loose(some + "any validation error of their field");
  if (notes.size() == before && (relies_on_version_2_ || leniency.accepted != 0))
    loose("an earlier release wrote entries of this baseline, and they can hide new violations");
  if (has_loose_match_)
    loose("some baseline entries accept more than an updated entry would, or depend on a Secret");
}

}  // namespace portcullis::baseline
