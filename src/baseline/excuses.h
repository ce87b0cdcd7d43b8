#ifndef PORTCULLIS_BASELINE_EXCUSES_H_
#define PORTCULLIS_BASELINE_EXCUSES_H_

// Why a finding, an unchecked input or a warning does not count: its author excused it in the
// manifest, or the baseline accepts it. This is the one place where they are taken away, between
// the evaluation and everything that shows or counts them. It reads and writes the baseline, and
// tells the comparison what the run has covered.
//
//   Excuses excuses({.baseline = "baseline.yaml"}, problems);
//   excuses.Start(document, "Pod/default/web", "Pod/default/web");     // for each resource
//   std::string reason = excuses.ReasonFor({.policy = "tag", .path = "spec.hostPID"});
//   excuses.Finish(problems, notes);
//
// Resources come one after the other. One thread.

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "baseline/comparison.h"
#include "baseline/coverage.h"
#include "baseline/legacy/old_formats.h"
#include "baseline/secret_values.h"
#include "baseline/sources.h"
#include "input/document.h"
#include "project/findings/ignores.h"

namespace portcullis::baseline {

struct ExcuseOptions {
  std::string baseline;  // a file; empty: none
  // Write all that this run observes to that file. It is accepted from then on.
  bool update_baseline = false;
  bool dry_run = false;                     // only say what the update would write
  bool allow_ignores = false;               // comments and annotations in manifests
  bool lists = false;                       // name what is only counted otherwise
  bool is_cluster = false;                  // the resources come from a cluster
  std::vector<std::string> resources = {};  // or from these paths
  std::vector<std::string> inputs = {};     // all paths that the run reads, also those of policies
  Scope scope = {};
  // Whether the run would find an unchecked input of this class. That of a warning is empty.
  std::function<bool(std::string_view)> looks_for = [](std::string_view) { return true; };
};

// A violation in the current resource.
struct Finding {
  std::string_view policy;
  std::string_view rule = {};
  std::string_view path = {};  // with list indexes
  std::string digest = {};
  std::string value = {};
  bool is_detail = false;  // summaries do not count it; see project::Violation
  bool is_error = false;   // the rule could not be evaluated
  // Returns the digests that earlier Portcullis versions gave this finding (Observation).
  std::function<std::vector<std::string>()> former_digests = {};
};

class Excuses : private Coverage {
 public:
  // Reads the baseline.
  Excuses(ExcuseOptions options, input::Diagnostics& problems);
  Excuses(const Excuses&) = delete;
  Excuses& operator=(const Excuses&) = delete;

  // The same inputs may be judged several times, each time with another version of the policies and
  // with a new Excuses. Only the last then writes the baseline, with the problems of all, and tells
  // which entries and ignores none has needed. `earlier` is borrowed, and must be finished.
  void Follow(const Excuses& earlier);
  void ExpectLaterRun() { has_later_ = true; }

  // See OldFormats::relies_on_version_2. An update records only what any other run finds.
  bool relies_on_version_2() const {
    return !options_.update_baseline && old_->relies_on_version_2();
  }

  // The run adds its Secrets before the first resource.
  SecretValues& secrets() { return secrets_; }

  // A policy of this run: the baseline may hold findings of others.
  void Have(const std::string& policy);
  // Whether anything could suppress a finding of the current resource.
  bool is_active() const { return !options_.baseline.empty() || has_ignores(); }
  bool has_ignores() const { return !ignores_.empty(); }

  // The next resource as it is written, and how results name it. `stable_name` is the same without
  // the hash of a Kustomize generator.
  void Start(const input::Document& document, std::string name, std::string stable_name,
             project::Deployers deployers = {});

  // Whether findings of the policy on the current resource are to be passed to ReasonFor, and
  // whether to EarlierReasonFor. An update does both where it converts entries.
  bool UsesCurrentVersion(const std::string& policy) const;
  bool UsesEarlierVersion(const std::string& policy) const;
  // Whether the baseline has entries of version 1 or 2 for the policy on the current resource.
  bool HasEarlierEntries(const std::string& policy) const;

  // Why the finding does not count; empty if it does. Each finding is asked about once. `object` is
  // the resource as entries may record it.
  std::string ReasonFor(const Finding& finding, const doc::Value& object,
                        const OldIdentitiesAt& old = {});
  Identity IdentityOf(const Finding& finding, const doc::Value& object) const;
  // The same for a finding as version 2 lists them, whose value is not needed. `is_error`: the
  // digest names a validation error, which older entries do not record.
  std::string EarlierReasonFor(const Finding& finding, bool is_error = false);
  // The reason of an inline ignore alone; null if there is none.
  const std::string* IgnoreFor(const Finding& finding);
  project::Ignores& ignores() { return ignores_; }

  // Whether version 1 entries decide about this policy on the current resource.
  bool UsesVersion1(const std::string& policy) const;
  // Whether they, or an inline ignore, suppress one more such finding.
  bool IsSuppressedInVersion1(const Finding& finding);
  // See EarlierFindings::TakeLostDigest.
  bool TakeLostDigest(const Finding& finding);

  // Whether the baseline accepts one more such unchecked input or warning, or is about to.
  Match Observe(Observation observed, const OldIdentitiesAt& old);

  // The run could not read or download something, so its other results may be wrong too. An update
  // then leaves the baseline as it is.
  void NoteOutage() { has_outage_ = true; }

  // Tells which inline ignores were of no use, once.
  void FinishIgnores(input::Diagnostics& problems);
  // The same for all excuses. Writes the baseline when asked to. `is_whole`: the run saw all of its
  // inputs, without an error. What is no problem, but worth knowing, goes to `notes`.
  void Finish(bool is_whole, input::Diagnostics& problems, base::ErrorList& notes);

  // After Finish: a line about the update of the baseline; empty if there was none.
  const std::string& confirmation() const { return confirmation_; }

 private:
  bool IsGone(const Identity& entry) override;
  bool Covers(const Identity& entry) override;
  bool IsDefinedOutsideInputs(const Identity& entry) override;

  bool IsReleaseGone(const Identity& entry) const;
  void Load(input::Diagnostics& problems);
  void MeetPlaces();
  Identity EarlierIdentityOf(const Finding& finding) const;
  std::string Conclude(Match match, const Identity& id, std::vector<std::string> other_sources);
  // These three work like those of Comparison, for all formats and for the earlier runs too.
  std::vector<Entry> Observed() const;
  std::vector<Entry> Kept() const;
  std::vector<Identity> Outdated() const;
  void NoteSources(base::ErrorList& notes) const;
  void NoteOutdated(base::ErrorList& notes) const;
  void WriteBaseline(input::Diagnostics& problems);

  ExcuseOptions options_;
  Sources resources_{options_.baseline, options_.resources};
  Sources inputs_{options_.baseline, options_.inputs};
  std::optional<Comparison> comparison_;
  std::optional<OldFormats> old_;
  bool is_readable_ = true;  // nobody's policies are replaced by a baseline
  bool has_outage_ = false;
  const Excuses* earlier_ = nullptr;
  bool has_later_ = false;
  project::Ignores ignores_;
  input::Diagnostics ignore_problems_;  // those that the earlier runs had too
  SecretValues secrets_;

  input::Document document_;  // the current resource
  std::string name_;
  std::string stable_name_;
  std::string source_;
  project::Deployers deployers_;                    // with directories as entries name them
  std::map<std::string, std::string> directories_;  // those names, by absolute path

  std::set<std::string> policies_;  // that took part, as did the next two
  std::set<std::string> met_resources_;
  std::set<std::string> met_sources_;
  std::set<project::Deployer> met_releases_;
  std::set<Identity> met_places_;  // of all objects, for an update; see NamesakeOf
  bool is_whole_ = true;
  bool has_unnamed_source_ = false;  // a resource came from a stream or a cluster

  std::size_t findings_ = 0;             // of this run, old and new
  std::size_t errors_ = 0;               // among them
  std::set<std::string> other_sources_;  // whose entries did not cover a finding alike
  base::ErrorList changed_values_;
  std::string confirmation_;
};

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_EXCUSES_H_
