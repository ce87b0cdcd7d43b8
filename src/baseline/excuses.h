#ifndef PORTCULLIS_PROJECT_FINDINGS_EXCUSES_H_
#define PORTCULLIS_PROJECT_FINDINGS_EXCUSES_H_

// Why a finding of `apply` does not count: its author excused it in the manifest, or it stands in
// the baseline. This is the one place where findings are taken away, between the evaluation and
// everything that shows or counts them.
//
//   Excuses excuses({.baseline = "baseline.yaml", .allow_ignores = true});
//   excuses.Load(problems);
//   excuses.Start(document, "Pod/default/web");     // for each resource
//   std::string reason = excuses.ReasonFor("tag", "", "spec.containers[0].image");
//   excuses.Finish(problems);
//
// Resources come one after the other. One thread.

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "input/document.h"
#include "project/findings/baseline.h"
#include "project/findings/ignores.h"

namespace portcullis::project {

struct ExcuseOptions {
  std::string baseline;  // a file; empty: none
  // Write all findings of this run to that file. They are old ones from then on.
  bool update_baseline = false;
  bool dry_run = false;                  // only say what the update would write
  bool allow_ignores = false;            // comments and annotations in manifests
  bool lists = false;                    // name what is only counted otherwise
  bool is_cluster = false;               // the resources come from a cluster
  std::vector<std::string> inputs = {};  // or from these paths
  std::string environment = {};
};

class Excuses {
 public:
  explicit Excuses(ExcuseOptions options) : options_(std::move(options)) {}

  // Reads the baseline.
  void Load(input::Diagnostics& problems);
  // A policy of this run: the baseline may hold findings of others.
  void Have(const std::string& policy) {
    baseline_.Have(policy);
    ignores_.Have(policy);
  }
  // The caller also asks about the violations behind each finding (violations.h).
  void RecordDetails() { baseline_.RecordDetails(); }
  // Whether anything could suppress a finding of the current resource.
  bool is_active() const { return !options_.baseline.empty() || !ignores_.empty(); }

  // The next resource, and how results name it.
  void Start(const input::Document& document, std::string resource);

  // Why the finding does not count; empty if it does. Each finding is asked about once.
  // `is_error`: the digest names a validation error, which older entries do not record.
  std::string ReasonFor(std::string_view policy, std::string_view rule, std::string_view path,
                        std::string_view digest = {}, bool is_detail = false,
                        bool is_error = false);

  // Whether version 1 entries decide about this policy on the current resource.
  bool UsesVersion1(const std::string& policy) const {
    return !options_.update_baseline &&
           baseline_.HasVersion1({policy, {}, resource_, {}, {}, source_});
  }
  // Whether they, or an inline ignore, suppress one more such finding.
  bool IsSuppressedInVersion1(const std::string& policy, std::string_view rule,
                              std::string_view path);

  const std::vector<doc::Value>& holes() const { return baseline_.holes(); }
  // Tells which inline ignores were of no use, once.
  void FinishIgnores(input::Diagnostics& problems);
  // The same for all excuses. Writes the baseline when asked to, with `holes` at its end. What is
  // no problem, but worth knowing, goes to `notes`.
  void Finish(input::Diagnostics& problems, base::ErrorList& notes, const std::string& holes = {});

  // After Finish: a line about the update of the baseline; empty if there was none.
  const std::string& confirmation() const { return confirmation_; }

 private:
  void NoteSources(base::ErrorList& notes) const;
  void WriteBaseline(input::Diagnostics& problems, const std::string& holes);

  ExcuseOptions options_;
  BaselineSources sources_{options_.baseline, options_.inputs};
  Baseline baseline_{sources_, options_.environment};
  bool has_unnamed_source_ = false;  // a resource came from a stream or a cluster
  bool is_readable_ = true;          // nobody's policies are replaced by a baseline
  Ignores ignores_;
  input::Document document_;
  std::string resource_;
  std::string source_;
  std::set<std::string> other_sources_;  // whose entries did not cover a finding alike
  std::string confirmation_;
  base::ErrorList changed_values_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_FINDINGS_EXCUSES_H_
