#ifndef PORTCULLIS_PIPELINE_GATE_FINDING_FILTER_H_
#define PORTCULLIS_PIPELINE_GATE_FINDING_FILTER_H_

// Applies the baseline (the file of accepted findings) and inline ignores to the results of one
// resource. A rule stops at its first violation, so this class evaluates altered copies of the
// resource to find further ones. The library `baseline` decides which are accepted. It is not
// thread-safe.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "apiserver/shared_parts.h"
#include "baseline/check_reads.h"
#include "baseline/excuses.h"
#include "pipeline/session/session.h"
#include "project/findings/violations.h"

namespace portcullis::pipeline {

// Selects which field path of a policy::ResultRow a search for violations follows: stable_path(),
// or the path shown to the user. Baseline entries always use the stable path. An inline ignore may
// be at either path.
enum class RowPath : std::uint8_t { kStable, kShown };

class FindingFilter {
 public:
  using Report = std::function<void(const policy::ResultRow&)>;

  FindingFilter(Session& session, baseline::Excuses& excuses, bool reports_all)
      : session_(session), excuses_(excuses), reports_all_(reports_all) {}

  // Begins the next resource. `document` and `result` must stay valid until ReportHidden has
  // returned. Returns `result` without the findings about a workload's Pod or Job that only repeat
  // a violation of its template.
  const engine::ManifestResult& Start(const input::Document& document,
                                      const engine::ManifestResult& result, bool has_excuses);
  // Returns why the finding is suppressed, or an empty string if it counts. `row` must be from the
  // result that Start returned. `is_shown` is true if the run reports the findings of the row's
  // policy.
  std::string ReasonFor(const policy::ResultRow& row, bool is_shown);
  // Reports the first violation that each suppressed finding was hiding, or with `reports_all`
  // every violation. Call it after ReasonFor has seen all rows. Returns the number of further
  // suppressed findings.
  std::size_t ReportHidden(const Report& report);

 private:
  // A finding that ReportHidden searches for further violations, to compare them with inline
  // ignores or with baseline entries older than version 3.
  struct Searched {
    const policy::ResultRow* row;
    bool is_suppressed;
    bool is_shown;
    RowPath path;
  };
  struct KnownCheck {
    baseline::CheckReads reads;
    std::vector<doc::Value> candidates;
  };
  // An ignored field at which a check stops, and the other fields whose violations may therefore go
  // unnoticed.
  struct Unverified {
    std::string ignored;
    std::vector<std::string> fields;
  };
  // The result of applying inline ignores to one failed check.
  struct Ignored {
    const std::string* reason =
        nullptr;  // null unless every violation that was found has an ignore
    std::vector<project::Obstacle> obstacles;
  };
  // The result of applying the baseline to one failed check.
  struct Judgement {
    std::string reason;                     // why the row is suppressed; empty if it counts
    std::vector<policy::ResultRow> others;  // further violations that are not suppressed
    std::size_t suppressed = 0;             // suppressed findings, as the summary counts them
    std::vector<Unverified> unverified = {};
  };

  // Evaluates the rule of `row` on `object`, an altered copy of the resource. Returns the rule's
  // new row, or null if there is none. The row is valid until the next call.
  const policy::ResultRow* Reevaluate(const doc::Value& object, const policy::ResultRow& row,
                                      std::size_t first_validation);
  // Returns a function that repeats the check that gave `failed` on an altered copy of the
  // resource.
  project::ViolationSearch::Check CheckOf(const policy::ResultRow& failed, RowPath path);
  Ignored IgnoreForAll(const policy::ResultRow& failed, RowPath path);
  // An obstacle is a violating field that the search could not repair, so the rule stops there.
  // Returns the obstacles that an inline ignore covers, if the check also reads fields that no
  // ignore covers.
  std::vector<Unverified> UnverifiedBehind(const policy::ResultRow& failed,
                                           std::span<const project::Obstacle> obstacles);
  void WarnOf(std::span<const Unverified> unverified, const policy::ResultRow& row);
  // Chooses the path to search for a finding without current baseline entries. It prefers the shown
  // path, unless old baseline entries or inline ignores rely on the stable path.
  RowPath PathToSearch(const policy::ResultRow& failed);
  // For a policy that stops at its first failed validation, returns the next validation that fails
  // after `failed`. Returns null if there is none.
  const policy::ResultRow* NextFailure(const policy::ResultRow& failed);
  // Returns a row that reports the violation that `object` has at `path`.
  policy::ResultRow RowFor(const policy::ResultRow& failed, const doc::Value& object,
                           const std::string& path);

  // The next four functions compare a workload's Pod or Job with its template. They are defined in
  // finding_filter_templates.cc.
  void DropRepeatedViolations();
  // Returns the failures of the same rule for the workload, and also for its Job if `failed` is
  // about the Pod.
  std::vector<const policy::ResultRow*> TemplateFailuresOf(const policy::ResultRow& failed);
  // Returns the row of a violation that the Pod or Job has but its template does not, or nullopt if
  // there is none.
  std::optional<policy::ResultRow> BeyondTemplate(const policy::ResultRow& failed);
  // Returns true if the fields that the check reads are equal in the Pod or Job and in `other`.
  bool ReadsAlike(const policy::ResultRow& failed, const doc::Value& other);

  // The following functions apply baseline entries of version 3 or later. They are defined in
  // finding_filter_current.cc.
  std::string CurrentReasonFor(const policy::ResultRow& row, bool is_shown);
  using Normalize = std::function<doc::Value(const doc::Value&)>;
  using Describe =
      std::function<baseline::Finding(const doc::Value&, std::span<const doc::Value> lookups)>;
  // An Ask is a function that looks up, in the baseline, the finding that `describe` builds. It
  // returns why the finding is suppressed, or an empty string.
  using Ask = std::function<std::string(const Describe& describe)>;
  // Returns an Ask for all violations of one check. The Ask passes the normalized `object` and
  // `lookups` to `describe`. They are prepared only once, and values that may come from a Secret
  // are hidden in both.
  Ask AskAbout(const doc::Value& object, const Normalize& normalize,
               std::span<const doc::Value> lookups);
  Judgement Judge(const policy::ResultRow& failed);
  Judgement JudgeAsWhole(const policy::ResultRow& failed, const baseline::CheckReads& reads,
                         std::span<const doc::Value> lookups, const Normalize& normalize);
  const KnownCheck& KnownCheckOf(const policy::ResultRow& failed);
  std::vector<doc::Value> LookupsOf(const policy::ResultRow& failed,
                                    const baseline::CheckReads& reads,
                                    world::EnvironmentRules rules);
  // These return the resource, or a mutated copy of it, in the form that baseline entries may
  // record: without Secret values and generated name hashes.
  const doc::Value& Recordable();
  doc::Value Recordable(const doc::Value& object);

  std::size_t SearchHidden(const Searched& searched, Report report);
  // Repeats the simpler search that version 1 baselines were written with: it removes each reported
  // list item, and takes the rule's next failure. Returns true if it reported a finding that the
  // baseline lacks.
  bool CheckVersion1(const policy::ResultRow& row, const Report& report);

  Session& session_;
  baseline::Excuses& excuses_;
  bool reports_all_;
  // Caches what each check reads. The string in the key is the path of the template if the check is
  // about the Pod or Job of a workload.
  std::map<std::tuple<const policy::PolicyInfo*, baseline::Check, std::string>, KnownCheck> checks_;
  base::Arena checks_arena_;

  // The following members describe the current resource.
  const input::Document* document_ = nullptr;
  const engine::ManifestResult* result_ = nullptr;
  std::span<const policy::ResultRow> all_rows_;  // includes the repeated violations
  engine::ManifestResult without_repeats_;
  std::set<std::pair<std::string, std::string>> template_violations_;  // policy and path
  std::optional<doc::Value> recordable_;
  std::optional<bool> is_made_by_tool_;
  Ask ask_about_invalid_field_;
  std::vector<Searched> searched_;
  std::deque<policy::ResultRow> later_failures_;  // owns the rows that NextFailure returns
  std::vector<policy::ResultRow> hidden_;
  std::size_t suppressed_ = 0;
  std::optional<apiserver::SharedParts> parts_;  // of the document, once a search needs them
  base::Arena arena_;
  base::Arena scratch_;  // reset for each evaluation
};

// Copies the row into `arena`, because a row from a repeated evaluation is valid only until the
// next evaluation.
policy::ResultRow CopyOfRow(const policy::ResultRow& row, base::Arena& arena);
// Returns the position of the failed validation, counted from 1, or 0 if the rule has no list of
// validations.
std::size_t ValidationOf(const policy::ResultRow& row);
// Returns the `first_validation` (see engine::Options) with which an evaluation reaches the row's
// failed validation.
std::size_t FirstValidationFor(const policy::ResultRow& row);
project::CheckResult CheckResultOf(const policy::ResultRow* row, std::size_t validation,
                                   RowPath path);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_GATE_FINDING_FILTER_H_
