#include "baseline/excuses.h"

#include <algorithm>
#include <iterator>
#include <ranges>
#include <tuple>
#include <utility>

#include "autogen/controllers.h"
#include "base/count_text.h"
#include "base/join.h"
#include "base/output_file.h"
#include "baseline/digests.h"
#include "baseline/file.h"
#include "baseline/namesakes.h"
#include "project/system/paths.h"
#include "report/findings.h"

namespace portcullis::baseline {
namespace {

using base::OutputError;

std::size_t CountIn(const std::vector<Entry>& entries, Section section) {
  std::size_t count = 0;
  for (const Entry& entry : entries)
    count += entry.id.section == section ? static_cast<std::size_t>(entry.count) : 0;
  return count;
}

// A classic rule for Pods reports a workload's own namespace, but stored baselines and inline
// ignores may name the namespace of its Pod template. Returns that path, or "" for other findings.
std::string TemplateNamespaceFor(const Finding& finding, std::string_view kind) {
  if (finding.path != "metadata.namespace" || !finding.rule.starts_with("autogen-")) return {};
  const auto group = kind == "CronJob" ? autogen::Group::kCronJobs : autogen::Group::kDefaults;
  return autogen::JoinSteps(group, ".") + "metadata.namespace";
}

// Removes the items for which `others` has none with the same key.
template <class Item, class KeyOf>
void KeepCommon(std::vector<Item>& items, const std::vector<Item>& others, const KeyOf& key_of) {
  const auto keys = others | std::views::transform(key_of) | std::ranges::to<std::set>();
  std::erase_if(items, [&](const Item& item) { return !keys.contains(key_of(item)); });
}

}  // namespace

Excuses::Excuses(ExcuseOptions options, input::Diagnostics& problems)
    : options_(std::move(options)) {
  Load(problems);
}

void Excuses::Load(input::Diagnostics& problems) {
  File file;
  if (project::Exists(options_.baseline)) {
    const std::size_t before = problems.size();
    file = Read({.path = options_.baseline}, problems);
    is_readable_ = problems.size() == before;
  } else if (!options_.baseline.empty() && !options_.update_baseline) {
    base::Error missing = OutputError(options_.baseline, "baseline file not found");
    missing.hint = "create it with --update-baseline";
    problems.push_back({input::Severity::kError, std::move(missing)});
  }
  Coverage& coverage = *this;
  comparison_.emplace(OldFormats::CurrentPartOf(file, options_.scope, coverage));
  old_.emplace(file, options_.scope, coverage);
}

bool Excuses::IsGone(const Identity& entry) {
  return resources_.IsGone(entry.source, entry.object);
}

bool Excuses::IsDefinedOutsideInputs(const Identity& entry) {
  return resources_.IsDefinedOutsideInputs(entry.object);
}

bool Excuses::IsReleaseGone(const Identity& entry) const {
  const auto is_same = [&entry](const project::Deployer& release) {
    return release.name == entry.release && (release.directory == entry.release_path ||
                                             release.former_directory == entry.release_path);
  };
  return std::ranges::none_of(deployers_.of_source, is_same) &&
         (deployers_.are_all || resources_.IsCovered(entry.release_path));
}

bool Excuses::Covers(const Identity& entry) {
  if (entry.section == Section::kUnchecked || entry.section == Section::kWarnings)
    return is_whole_ && options_.looks_for(entry.check) && inputs_.IsCovered(entry.source);
  if (!entry.release.empty() && !met_releases_.contains({entry.release, entry.release_path}) &&
      !resources_.IsCovered(entry.release_path))
    return false;
  if (entry.section == Section::kNamesakes) return is_whole_ && resources_.IsCovered(entry.source);
  return met_resources_.contains(entry.object) && policies_.contains(entry.check) &&
         (entry.source.empty() || met_sources_.contains(entry.source) || IsGone(entry));
}

void Excuses::Have(const std::string& policy) {
  policies_.insert(policy);
  ignores_.Have(policy);
}

void Excuses::Start(const input::Document& document, std::string name, std::string stable_name,
                    project::Deployers deployers) {
  if (options_.allow_ignores) ignores_.Start(document);
  if (options_.baseline.empty()) return;
  document_ = document;
  name_ = std::move(name);
  stable_name_ = std::move(stable_name);
  source_ = options_.is_cluster ? kClusterSource : resources_.Of(document);
  has_unnamed_source_ = has_unnamed_source_ || source_ == kStdinSource || options_.is_cluster;
  met_resources_.insert({name_, stable_name_});
  met_sources_.insert(source_);
  deployers_ = std::move(deployers);
  for (std::vector<project::Deployer>* releases : {&deployers_.of_form, &deployers_.of_source}) {
    for (project::Deployer& release : *releases) {
      for (std::string* directory : {&release.directory, &release.former_directory}) {
        if (directory->empty()) continue;
        const auto [known, is_new] = directories_.try_emplace(*directory);
        if (is_new) known->second = resources_.Of(*directory);
        *directory = known->second;
      }
      met_releases_.insert({release.name, release.directory});
    }
  }
  if (options_.update_baseline && source_ != kStdinSource && !options_.is_cluster) MeetPlaces();
}

// Unchecked inputs and warnings name the object as it is written, without a default namespace.
void Excuses::MeetPlaces() {
  for (const std::string& name : {stable_name_, report::IdOf(document_.root).ToString()}) {
    Identity place{.section = Section::kNamesakes, .object = name, .source = source_};
    if (deployers_.of_form.empty()) met_places_.insert(place);
    for (const project::Deployer& release : deployers_.of_form) {
      place.release = release.name;
      place.release_path = release.directory;
      met_places_.insert(place);
    }
  }
}

// Entries for this very source decide. Otherwise the object may have moved here, or be new.
bool Excuses::UsesCurrentVersion(const std::string& policy) const {
  if (options_.baseline.empty()) return false;
  const Identity id{.check = policy, .object = stable_name_, .source = source_};
  return options_.update_baseline || comparison_->HasEntriesIn(id) || old_->HasEntriesIn(id) ||
         ((comparison_->HasEntriesAnywhere(id) || old_->HasEntriesAnywhere(id)) &&
          !HasEarlierEntries(policy));
}

bool Excuses::UsesEarlierVersion(const std::string& policy) const {
  return !UsesCurrentVersion(policy) || (options_.update_baseline && HasEarlierEntries(policy));
}

bool Excuses::HasEarlierEntries(const std::string& policy) const {
  return !options_.baseline.empty() &&
         old_->searched_findings().HasEntriesAnywhere({.check = policy, .object = name_});
}

const std::string* Excuses::IgnoreFor(const Finding& finding) {
  if (!options_.allow_ignores) return nullptr;
  const std::string* reason = ignores_.ReasonFor(finding.policy, finding.rule, finding.path);
  if (reason != nullptr) return reason;
  const std::string in_template = TemplateNamespaceFor(finding, document_.kind);
  return in_template.empty() ? nullptr
                             : ignores_.ReasonFor(finding.policy, finding.rule, in_template);
}

std::string Excuses::Conclude(Match match, const Identity& id,
                              std::vector<std::string> other_sources) {
  std::ranges::move(other_sources, std::inserter(other_sources_, other_sources_.end()));
  if (match == Match::kChanged && id.field.empty()) {
    changed_values_.push_back(OutputError(
        options_.baseline, "a field that the rule reads has changed for " + id.ToString()));
    changed_values_.back().hint = "fix the object, or accept it as it is with --update-baseline";
  } else if (match == Match::kChanged) {
    changed_values_.push_back(OutputError(
        options_.baseline, "the baseline records a different value for " + id.ToString()));
    changed_values_.back().hint = "fix the field, or accept its new value with --update-baseline";
  }
  return match == Match::kAccepted || options_.update_baseline ? "in " + options_.baseline
                                                               : std::string();
}

Identity Excuses::IdentityOf(const Finding& finding, const doc::Value& object) const {
  Identity id{.check = std::string(finding.policy),
              .part = std::string(finding.rule),
              .object = stable_name_,
              .field = StablePath(object, finding.path),
              .digest = finding.digest,
              .value = finding.value,
              .source = source_};
  // Items without a name may change places. Their value tells them apart.
  if (!id.value.empty()) id.field = WithoutIndexes(std::move(id.field));
  return id;
}

std::string Excuses::ReasonFor(const Finding& finding, const doc::Value& object,
                               const OldIdentitiesAt& old) {
  if (const std::string* reason = IgnoreFor(finding)) return *reason;
  const Identity id = IdentityOf(finding, object);
  if (!finding.is_detail) ++findings_;
  if (!finding.is_detail && finding.is_error) ++errors_;
  const std::string in_template = TemplateNamespaceFor(finding, document_.kind);
  const Observation observed{
      .id = id,
      .releases = deployers_.of_form,
      .is_release_gone = [this](const Identity& entry) { return IsReleaseGone(entry); },
      .former_digests = finding.former_digests,
      .former_field = in_template};
  const Match match = old_->Observe(*comparison_, observed, old);
  if (match != Match::kNew) return Conclude(match, id, {});
  std::vector<std::string> others = comparison_->OtherSources(id);
  std::ranges::move(old_->OtherSources(id), std::back_inserter(others));
  if (!observed.releases.empty() && comparison_->Has(id))
    others.push_back(id.source + " while no release deploys it");
  return Conclude(match, id, std::move(others));
}

Identity Excuses::EarlierIdentityOf(const Finding& finding) const {
  const std::string in_template = TemplateNamespaceFor(finding, document_.kind);
  return {.check = std::string(finding.policy),
          .part = std::string(finding.rule),
          .object = name_,
          .field = in_template.empty() ? StablePath(document_.root, finding.path) : in_template,
          .digest = finding.digest,
          .source = source_};
}

std::string Excuses::EarlierReasonFor(const Finding& finding, bool is_error) {
  if (const std::string* reason = IgnoreFor(finding)) return *reason;
  if (options_.baseline.empty()) return {};
  Identity id = EarlierIdentityOf(finding);
  const bool has_value = TemplateNamespaceFor(finding, document_.kind).empty();
  if (has_value && (id.digest.empty() || is_error))
    id.value = ValueDigest(document_.root, finding.path);
  const Match match = old_->searched_findings().Covers(id, finding.is_detail, is_error);
  return Conclude(match, id,
                  match == Match::kNew ? old_->searched_findings().OtherSources(id)
                                       : std::vector<std::string>());
}

bool Excuses::UsesVersion1(const std::string& policy) const {
  return !options_.update_baseline && old_->searched_findings().HasVersion1(
                                          {.check = policy, .object = name_, .source = source_});
}

bool Excuses::IsSuppressedInVersion1(const Finding& finding) {
  return IgnoreFor(finding) != nullptr ||
         old_->searched_findings().CoversInVersion1(EarlierIdentityOf(finding));
}

// What an inline ignore suppresses is charged to no entry, and would look lost.
bool Excuses::TakeLostDigest(const Finding& finding) {
  const Identity id = EarlierIdentityOf(finding);
  if (!old_->searched_findings().TakeLostDigest(id) || has_ignores() || options_.update_baseline)
    return false;
  Conclude(Match::kChanged, {.check = id.check, .part = id.part, .object = id.object}, {});
  return true;
}

Match Excuses::Observe(Observation observed, const OldIdentitiesAt& old) {
  if (options_.baseline.empty() || observed.id.source.empty()) return Match::kNew;
  observed.id.source = inputs_.Of(observed.id.source);
  for (Identity& former : observed.former_ids) former.source = inputs_.Of(former.source);
  if (!observed.file.empty()) observed.file = inputs_.Of(observed.file);
  const Match match = old_->Observe(*comparison_, observed, [&](Hiding hiding) {
    OldIdentities identities = old(hiding);
    for (Identity& id : identities.version_2) id.source = inputs_.Of(id.source);
    for (Identity& id : identities.version_3) {
      id.source = inputs_.Of(id.source);
      // The observation has the name without a generator's hash.
      if (!id.object.empty() && observed.former_ids.empty()) id.object = observed.id.object;
    }
    return identities;
  });
  return options_.update_baseline ? Match::kAccepted : match;
}

void Excuses::FinishIgnores(input::Diagnostics& problems) {
  if (!std::exchange(options_.allow_ignores, false)) return;
  ignores_.Finish();
  ignore_problems_ = ignores_.problems();
  if (earlier_ != nullptr) {
    KeepCommon(ignore_problems_, earlier_->ignore_problems_, [](const input::Diagnostic& problem) {
      return problem.error.span.ToString() + problem.error.message;
    });
  }
  if (!has_later_) problems.append_range(ignore_problems_);
}

void Excuses::Follow(const Excuses& earlier) {
  earlier_ = &earlier;
  has_outage_ = earlier.has_outage_;
}

std::vector<Entry> Excuses::Observed() const {
  std::map<Identity, Entry> most;
  for (const Excuses* run = this; run != nullptr; run = run->earlier_) {
    for (const Entry& entry : run->comparison_->Observed()) {
      Entry& known = most.try_emplace(entry.id, entry).first->second;
      known.count = std::max(known.count, entry.count);
    }
  }
  return most | std::views::values | std::ranges::to<std::vector>();
}

std::vector<Entry> Excuses::Kept() const {
  std::vector<Entry> kept = old_->Kept();
  kept.append_range(comparison_->Kept());
  if (earlier_ == nullptr) return kept;
  KeepCommon(kept, earlier_->Kept(), [](const Entry& entry) {
    return std::tuple(entry.id, entry.scope.environment, entry.scope.command, entry.version);
  });
  return kept;
}

std::vector<Identity> Excuses::Outdated() const {
  std::vector<Identity> outdated = old_->Outdated();
  outdated.append_range(comparison_->Outdated());
  if (earlier_ != nullptr) KeepCommon(outdated, earlier_->Outdated(), std::identity());
  return outdated;
}

void Excuses::Finish(bool is_whole, input::Diagnostics& problems, base::ErrorList& notes) {
  FinishIgnores(problems);
  is_whole_ = is_whole;
  if (options_.baseline.empty()) return;
  if (options_.update_baseline) {
    if (!has_later_) WriteBaseline(problems);
    return;
  }
  old_->AddNotes(options_.baseline, notes);
  NoteSources(notes);
  notes.insert(notes.end(), changed_values_.begin(), changed_values_.end());
  if (!has_later_) NoteOutdated(notes);
}

void Excuses::NoteSources(base::ErrorList& notes) const {
  constexpr std::size_t kMostSources = 3;
  if (old_->moved() + comparison_->moved() != 0) {
    notes.push_back(OutputError(options_.baseline,
                                "some baseline entries suppress a finding in another file, because "
                                "their source no longer defines the resource"));
    notes.back().hint = "record the move with --update-baseline";
  }
  if (other_sources_.empty()) return;
  const std::vector<std::string> sources(other_sources_.begin(), other_sources_.end());
  notes.push_back(
      OutputError(options_.baseline, "the baseline lists some of these findings only for " +
                                         base::JoinSome(sources, kMostSources)));
  if (!has_unnamed_source_) {
    notes.back().hint =
        "to accept them in their new place, such as after a move, run --update-baseline";
    return;
  }
  notes.back().hint =
      options_.is_cluster
          ? "entries for files do not apply to a cluster; give each cluster its own baseline"
          : "the source of standard input is unknown; pass the directory with -r and --render, or "
            "give each stream its own baseline";
}

void Excuses::NoteOutdated(base::ErrorList& notes) const {
  std::vector<Identity> findings = Outdated();
  const std::size_t holes =
      std::erase_if(findings, [](const Identity& id) { return id.section != Section::kFindings; });
  if (!findings.empty()) {
    const std::string gone = base::CountText(
        findings.size(), "baseline finding no longer occurs: --update-baseline removes it",
        "baseline findings no longer occur: --update-baseline removes them");
    notes.push_back(
        OutputError(options_.baseline, gone + (options_.lists ? "" : " (-v lists them)")));
    if (options_.lists) notes.back().hint = base::Join(findings, "\n    ", &Identity::ToString);
  }
  if (holes == 0) return;
  notes.push_back(OutputError(
      options_.baseline,
      base::CountText(
          holes, "unchecked input or warning no longer occurs: --update-baseline removes it",
          "unchecked inputs or warnings no longer occur: --update-baseline removes them")));
}

void Excuses::WriteBaseline(input::Diagnostics& problems) {
  if (!is_readable_) {
    base::Error kept =
        OutputError(options_.baseline, "the file is not a valid baseline and was not overwritten");
    kept.hint = "fix the baseline file, or pass another with --baseline";
    problems.push_back({input::Severity::kError, std::move(kept)});
    return;
  }
  if (has_outage_) {
    base::Error kept = OutputError(
        options_.baseline,
        "the baseline was not updated, because something could not be read or downloaded");
    kept.hint = "try again, or leave that input out with --exclude";
    problems.push_back({input::Severity::kError, std::move(kept)});
    return;
  }
  for (const Excuses* run = earlier_; run != nullptr; run = run->earlier_)
    findings_ = std::max(findings_, run->findings_);
  std::vector<Entry> entries = Observed();
  std::vector<std::string> holes;
  if (const std::size_t count = CountIn(entries, Section::kUnchecked); count != 0)
    holes.push_back(
        base::CountText(count, "entry for an unchecked input", "entries for unchecked inputs"));
  if (const std::size_t count = CountIn(entries, Section::kWarnings); count != 0)
    holes.push_back(base::CountText(count, "warning", "warnings"));
  std::string also = holes.empty() ? "" : "; also " + base::Join(holes, " and ");
  if (errors_ != 0) {
    also += "; for " + base::CountText(errors_, "finding", "findings") +
            ", the rule could not be evaluated: run without the baseline to see why";
  }
  const std::string findings = base::CountText(findings_, "finding", "findings");
  if (options_.dry_run) {
    confirmation_ =
        options_.baseline + ": baseline not written (dry run); this run has " + findings + also;
    return;
  }
  std::vector<Entry> kept = Kept();
  entries.insert(entries.end(), kept.begin(), kept.end());
  UpdateNamesakes(entries, std::move(met_places_), options_.scope.environment);
  for (Entry& entry : entries) entry.reason = secrets_.Hide(entry.reason, Hiding::kValues);
  if (auto written = base::WriteWhole(options_.baseline, Write(std::move(entries)));
      !written.ok()) {
    problems.push_back({input::Severity::kError, written.TakeError()});
    return;
  }
  confirmation_ = options_.baseline + ": baseline written, with " + findings;
  std::erase_if(kept, [this](const Entry& entry) {
    return !entry.scope.environment.empty() &&
           entry.scope.environment != options_.scope.environment;
  });
  if (const std::size_t others = CountIn(kept, Section::kFindings); others != 0) {
    confirmation_ += " from this run, and " + std::to_string(others) + " kept for resources or " +
                     "policies outside it; remove the file first to start over";
  }
  if (has_unnamed_source_) {
    confirmation_ += options_.is_cluster ? "; give each cluster its own baseline"
                                         : "; give each stream its own baseline";
  }
  confirmation_ += also;
}

}  // namespace portcullis::baseline
