#ifndef PORTCULLIS_CLI_DIFF_DIFF_REPORT_H_
#define PORTCULLIS_CLI_DIFF_DIFF_REPORT_H_

// Holds the differences that `diff` found among manifests or in a cluster, and formats them as text
// or data (docs/diff.md). The types are plain values, for use by one thread.

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "background/triggers/model/deletion_table.h"
#include "base/arena.h"
#include "base/error.h"
#include "doc/edit.h"
#include "input/secrets.h"
#include "project/findings/verdicts.h"
#include "report/output.h"
#include "report/results.h"
#include "search/decision.h"

namespace portcullis::cli {

struct GeneratedObject {
  report::ResourceId id;
  std::string rule;  // a background::RuleId
  bool has_random_content = false;
};

// Holds what the generate rules of either the old or the new policies do for one trigger.
struct Generation {
  std::vector<GeneratedObject> objects;
  // The IDs of the rules that fail for the trigger, or that an exception exempts it from.
  std::vector<std::string> rules_in_doubt;
};

// Says what happens to a synchronized object that the new policies do not generate.
struct DeletionOfObject {
  std::string object;
  background::Deletion deletion;
};

// Holds the decision of either the old or the new policies about one object, with a source
// location.
struct PlacedDecision {
  search::Decision decision;
  // The location of the field with the most severe violation, or else of the object.
  base::SourceSpan place;
  // The decision about a workload's Pods. It is set only if the workload's manifest is admitted but
  // its Pods would be rejected.
  std::optional<search::Decision> of_pods = {};
  Generation generation = {};
};

struct DecisionChange {
  std::string resource;
  std::string environment;  // the environment in portcullis.yaml, or empty
  // `before` is unset for a new manifest, and `after` is unset for a removed one.
  std::optional<PlacedDecision> before;
  std::optional<PlacedDecision> after;
  std::vector<DeletionOfObject> unwanted = {};

  // Returns how the two decisions differ. For a new or removed manifest, it reports only violations
  // and deletions, not mutated or generated objects.
  std::vector<search::Change> changes() const;
  const base::SourceSpan& place() const;
};

// A workload whose next Pod the new policies would deny.
struct BlockedWorkload {
  std::string resource;
  search::Decision decision;
  std::string environment = {};  // the environment in portcullis.yaml, or empty
};

struct DiffReport {
  std::size_t resources = 0;
  std::size_t rows = 0;  // the number of policy results on both sides together
  std::vector<DecisionChange> decisions;
  // Objects that have the same decision on both sides, but where evaluation errors may hide a
  // change.
  std::vector<DecisionChange> undecided;
  std::vector<project::VerdictChange> verdicts;
  std::vector<BlockedWorkload> workloads;
  // Blocked workloads that were found among manifests instead of in a cluster. They are shown like
  // `workloads`, but do not change the exit status.
  std::vector<BlockedWorkload> manifest_workloads;
  // The changed keys of portcullis.yaml whose effect is not compared.
  std::vector<std::string> uncompared_settings;
  // The inputs that have changed, and that at least one side could not check.
  std::vector<std::string> unchecked_inputs;
  // True if some manifest violates a policy, and its decision is the same on the old and the new
  // side.
  bool has_lasting_violations = false;

  const std::vector<BlockedWorkload>& shown_workloads() const {
    return workloads.empty() ? manifest_workloads : workloads;
  }
};

// Masks the values of Secrets in all texts of a decision. Comparisons are not affected.
void MaskDecision(const input::SecretMask& secrets, search::Decision& decision);

// Returns a short description of the change, such as "now denied (was admitted)".
std::string ChangeHeadline(const search::Decision& before, const search::Decision& after,
                           const report::Style& style);
// Returns one line with the policy and message for each violation that determines the decision.
std::string ObjectionLines(const search::Decision& decision);
// Returns the effects (mutations, generated objects and deletions) that only one side has, as lines
// that start with `-` or `+`.
std::string EffectLines(const search::Decision& before, const search::Decision& after);
// Sets the keys `changes`, `before` and `after` in `out`. The values borrow from the decisions.
void SetDecisionMembers(const std::vector<search::Change>& changes, const search::Decision* before,
                        const search::Decision* after, doc::MapBuilder& out, base::Arena& arena);

std::string DiffText(const DiffReport& diff, const report::Style& style, std::size_t width);
// Returns the fields of a portcullis/diff/v1 document. They borrow from `diff`.
doc::MapBuilder DiffDocument(const DiffReport& diff, base::Arena& arena);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_DIFF_DIFF_REPORT_H_
