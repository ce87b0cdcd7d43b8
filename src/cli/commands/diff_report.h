#ifndef PORTCULLIS_CLI_COMMANDS_DIFF_REPORT_H_
#define PORTCULLIS_CLI_COMMANDS_DIFF_REPORT_H_

// What `diff` found among manifests or in a cluster, as text and as data (docs/diff.md). Plain
// values; one thread.

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "doc/edit.h"
#include "input/secrets.h"
#include "project/findings/verdicts.h"
#include "report/output.h"
#include "search/decision.h"

namespace portcullis::cli {

// One object on one side.
struct PlacedDecision {
  search::Decision decision;
  base::SourceSpan place;  // of the strongest objection, or of the object
  // Set for the manifest of an admitted workload whose Pods would be rejected.
  std::optional<search::Decision> of_pods = {};
};

struct DecisionChange {
  std::string resource;
  std::string environment;  // its name in portcullis.yaml, or empty
  // A side is absent if only the other side has the manifest.
  std::optional<PlacedDecision> before;
  std::optional<PlacedDecision> after;

  // For a new or removed manifest, only objections and deletions count.
  std::vector<search::Change> changes() const;
  const base::SourceSpan& place() const;
};

// A workload whose next Pod the new policies would deny.
struct BlockedWorkload {
  std::string resource;
  search::Decision decision;
  std::string environment = {};  // its name in portcullis.yaml, or empty
};

struct DiffReport {
  std::size_t resources = 0;
  std::size_t rows = 0;  // results of policies, on both sides
  std::vector<DecisionChange> decisions;
  std::vector<DecisionChange> undecided;  // the same on both sides, but errors may hide a change
  std::vector<project::VerdictChange> verdicts;
  std::vector<BlockedWorkload> workloads;
  // The same among manifests. They are shown in the same way, but do not change the exit status.
  std::vector<BlockedWorkload> manifest_workloads;
  // The changed keys of portcullis.yaml whose effect is not compared.
  std::vector<std::string> uncompared_settings;
  // The inputs that have changed, and that at least one side could not check.
  std::vector<std::string> unchecked_inputs;
  // True if policies object to some manifest on both sides, with the same decision.
  bool has_lasting_violations = false;

  const std::vector<BlockedWorkload>& shown_workloads() const {
    return workloads.empty() ? manifest_workloads : workloads;
  }
};

// Masks the values of Secrets in all texts of a decision. Comparisons are not affected.
void MaskDecision(const input::SecretMask& secrets, search::Decision& decision);

// "now denied (was admitted)".
std::string ChangeHeadline(const search::Decision& before, const search::Decision& after,
                           const report::Style& style);
// The objections of a decision, one for each line.
std::string ObjectionLines(const search::Decision& decision);
// The effects that only one side has, as lines that start with `-` or `+`.
std::string EffectLines(const search::Decision& before, const search::Decision& after);
// Sets `changes`, `before` and `after`. The values borrow from the decisions.
void SetDecisionMembers(const std::vector<search::Change>& changes, const search::Decision* before,
                        const search::Decision* after, doc::MapBuilder& out, base::Arena& arena);

std::string DiffText(const DiffReport& diff, const report::Style& style, std::size_t width);
// The members of a portcullis/diff/v1 document. They borrow from `diff`.
doc::MapBuilder DiffDocument(const DiffReport& diff, base::Arena& arena);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_DIFF_REPORT_H_
