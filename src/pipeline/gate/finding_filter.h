#ifndef PORTCULLIS_PIPELINE_GATE_FINDING_FILTER_H_
#define PORTCULLIS_PIPELINE_GATE_FINDING_FILTER_H_

// Applies the baseline and inline ignores to the results of one resource, including the violations
// that a rule does not report because it stops at the first. It runs the experiments that find
// those violations; the library `baseline` decides about them. One thread.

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

#include "baseline/check_reads.h"
#include "baseline/excuses.h"
#include "pipeline/session/session.h"
#include "project/findings/violations.h"

namespace portcullis::pipeline {

// Which path of a policy::ResultRow a search for violations follows. Baseline entries always use
// the stable one. An inline ignore may stand at either.
enum class RowPath : std::uint8_t { kStable, kShown };

class FindingFilter {
 public:
  using Report = std::function<void(const policy::ResultRow&)>;

  FindingFilter(Session& session, baseline::Excuses& excuses, bool reports_all)
      : session_(session), excuses_(excuses), reports_all_(reports_all) {}

  // The next resource. Both are borrowed until ReportHidden has returned. Returns the result
  // without those findings about a workload's Pod or Job that only repeat a violation of its
  // template.
  const engine::ManifestResult& Start(const input::Document& document,
                                      const engine::ManifestResult& result, bool has_excuses);
  // Why the finding, one of that result's rows, does not count; empty if it does. `is_shown`: the
  // run reports the findings of its policy.
  std::string ReasonFor(const policy::ResultRow& row, bool is_shown);
  // After the rows: reports the first violation that each suppressed one was hiding, or with
  // `reports_all` every violation. Returns the number of further suppressed findings.
  std::size_t ReportHidden(const Report& report);

 private:
  // A row that the baseline's earlier versions or inline ignores decide about.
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
  // An ignored field at which a check stops, and the fields whose violations it may hide.
  struct Unverified {
    std::string ignored;
    std::vector<std::string> fields;
  };
  // What the inline ignores say about one failed check.
  struct Ignored {
    const std::string* reason =
        nullptr;  // null unless every violation that was found has an ignore
    std::vector<project::Obstacle> obstacles;
  };
  // What the baseline says about one failed check.
  struct Judgement {
    std::string reason;                     // why its row does not count; empty if it does
    std::vector<policy::ResultRow> others;  // its other violations that count
    std::size_t suppressed = 0;             // findings, as summaries count them
    std::vector<Unverified> unverified = {};
  };

  // The row of the same rule for another form of the object; null if there is none. Valid until
  // the next call.
  const policy::ResultRow* Reevaluate(const doc::Value& object, const policy::ResultRow& row,
                                      std::size_t first_validation);
  // Evaluates the check that gave `failed` on other forms of the object.
  project::ViolationSearch::Check CheckOf(const policy::ResultRow& failed, RowPath path);
  Ignored IgnoreForAll(const policy::ResultRow& failed, RowPath path);
  // Returns the obstacles that an ignore covers, if the check reads other fields that none covers.
  std::vector<Unverified> UnverifiedBehind(const policy::ResultRow& failed,
                                           std::span<const project::Obstacle> obstacles);
  void WarnOf(std::span<const Unverified> unverified, const policy::ResultRow& row);
  // For a finding without current baseline entries: the shown path, unless old entries or inline
  // ignores rely on the stable one.
  RowPath PathToSearch(const policy::ResultRow& failed);
  // The next failed validation of a policy that stops at the first; null if there is none.
  const policy::ResultRow* NextFailure(const policy::ResultRow& failed);
  // The row that reports the violation at `path`, which `object` has.
  policy::ResultRow RowFor(const policy::ResultRow& failed, const doc::Value& object,
                           const std::string& path);

  // These are in finding_filter_templates.cc, and compare a workload's Pod or Job with its
  // template.
  void DropRepeatedViolations();
  // The failures of the same rule for the workload, and for its Job if `failed` is about the Pod.
  std::vector<const policy::ResultRow*> TemplateFailuresOf(const policy::ResultRow& failed);
  // Returns the row of a violation that the template does not have, or nothing if there is none.
  std::optional<policy::ResultRow> BeyondTemplate(const policy::ResultRow& failed);
  // Whether the check reads the same in the Pod or Job as in another form of it.
  bool ReadsAlike(const policy::ResultRow& failed, const doc::Value& other);

  // These are in finding_filter_current.cc, and apply the entries of version 3 or later.
  std::string CurrentReasonFor(const policy::ResultRow& row, bool is_shown);
  using Normalize = std::function<doc::Value(const doc::Value&)>;
  using Describe =
      std::function<baseline::Finding(const doc::Value&, std::span<const doc::Value> lookups)>;
  // Asks the baseline about the finding that `describe` makes, and returns why it does not count.
  using Ask = std::function<std::string(const Describe& describe)>;
  // Prepares the arguments of `describe` once for all violations of a check: `object` after
  // `normalize`, and `lookups`. In both, it hides what may come from a Secret.
  Ask AskAbout(const doc::Value& object, const Normalize& normalize,
               std::span<const doc::Value> lookups);
  Judgement Judge(const policy::ResultRow& failed);
  Judgement JudgeAsWhole(const policy::ResultRow& failed, const baseline::CheckReads& reads,
                         std::span<const doc::Value> lookups, const Normalize& normalize);
  const KnownCheck& KnownCheckOf(const policy::ResultRow& failed);
  std::vector<doc::Value> LookupsOf(const policy::ResultRow& failed);
  // The resource, or a mutated form of it, as entries may record it.
  const doc::Value& Recordable();
  doc::Value Recordable(const doc::Value& object);

  std::size_t SearchHidden(const Searched& searched, Report report);
  // Version 1 baselines hold what this simpler search finds: the first failure of the rule after
  // each reported list item is removed. Returns whether it reported a finding that they lack.
  bool CheckVersion1(const policy::ResultRow& row, const Report& report);

  Session& session_;
  baseline::Excuses& excuses_;
  bool reports_all_;
  // The string is the path of the template if the check is about the Pod or Job of a workload.
  std::map<std::tuple<const policy::PolicyInfo*, baseline::Check, std::string>, KnownCheck> checks_;
  base::Arena checks_arena_;

  // Of the current resource.
  const input::Document* document_ = nullptr;
  const engine::ManifestResult* result_ = nullptr;
  std::span<const policy::ResultRow> all_rows_;  // with the repeated violations
  engine::ManifestResult without_repeats_;
  std::set<std::pair<std::string, std::string>> template_violations_;  // policy and path
  std::optional<doc::Value> recordable_;
  std::optional<bool> is_made_by_tool_;
  Ask ask_about_invalid_field_;
  std::vector<Searched> searched_;
  std::deque<policy::ResultRow> later_failures_;  // that NextFailure has returned
  std::vector<policy::ResultRow> hidden_;
  std::size_t suppressed_ = 0;
  base::Arena arena_;
  base::Arena scratch_;  // of one evaluation
};

// The row of a trial lives only until the next trial.
policy::ResultRow CopyOfRow(const policy::ResultRow& row, base::Arena& arena);
// The number of the failed validation, from 1; 0 if the rule has none.
std::size_t ValidationOf(const policy::ResultRow& row);
// Where an evaluation must begin to reach that validation; see engine::Options.
std::size_t FirstValidationFor(const policy::ResultRow& row);
project::CheckResult CheckResultOf(const policy::ResultRow* row, std::size_t validation,
                                   RowPath path);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_GATE_FINDING_FILTER_H_
