#include "background/triggers/leader/outcome_reports.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "background/reports/events.h"

namespace portcullis::background {

void ReportOutcome(EventRecorder& events, ReportQueue& reports, const ReportedRun& run) {
  const TriggerRule& rule = *run.task.rule;
  const RuleOutcome& outcome = run.outcome;
  const std::string_view component = rule.generates ? "kyverno-generate" : "kyverno-mutate";
  const Subject policy = Subject::Of(*rule.policy);
  const std::string name = "policy " + rule.policy->Name() + (rule.is_cel() ? "" : "/" + rule.name);
  if (outcome.error && !IsTransient(*outcome.error))
    events.Record({component, "PolicyError", "None", policy, outcome.trigger,
                   name + " error: " + outcome.error->message});
  // Whoever has created the trigger again looks at its Events, and not at those of the policy.
  if (outcome.sync && !outcome.sync->hand_over_command.empty())
    events.Record(
        {component,
         "PolicyError",
         "None",
         outcome.trigger,
         {},
         "An earlier object of this name has left data or custom resources, so this one "
         "waits for a hand-over, and gets no access outside its namespace. Those objects "
         "must go only to the same owner. `portcullis triggers list` prints the command."});
  for (const Subject& object : outcome.written) {
    events.Record({component, "PolicyApplied",
                   rule.generates ? "Resource Generated" : "Resource Mutated", policy, object,
                   rule.generates ? "resource generated" : "resource mutated"});
    events.Record({component,
                   "PolicyApplied",
                   "None",
                   object,
                   {},
                   (rule.generates ? "Created " : "Mutated ") + object.kind + " " + object.name +
                       " as a result of applying " + name});
  }
  if (run.uid.empty()) return;
  // A MutatingPolicy's results go into the reports of the objects that it mutates. The trigger's
  // report is updated too only if an earlier attempt has failed.
  if (!rule.generates && rule.is_cel() && !outcome.error) {
    std::vector<Finding> findings = outcome.findings;
    for (Finding& finding : findings) finding.properties.erase("patched-target");
    for (const Target& target : outcome.targets)
      reports.Observe(target.ref, {run.catalog, findings, target.uid});
    if (!run.has_failed_before) return;
  }
  const auto is_plain_skip = [](const Finding& finding) {
    return finding.outcome == policy::Outcome::kSkip && finding.exceptions.empty();
  };
  // A mutation that is skipped because its change is already there must not replace its earlier
  // result.
  const bool is_news = run.task.IsFresh() &&
                       (rule.generates || !std::ranges::all_of(outcome.findings, is_plain_skip));
  // A success that has neither a new request nor a write behind it only replaces an error in the
  // report, which an earlier leader may have put there.
  reports.Observe(run.trigger,
                  {.catalog = run.catalog,
                   .findings = outcome.findings,
                   .uid = run.uid,
                   .only_corrects = !is_news && !outcome.error && outcome.written.empty() &&
                                    !run.has_failed_before});
}

}  // namespace portcullis::background
