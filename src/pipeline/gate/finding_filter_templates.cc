// This part of FindingFilter keeps --check-pods from reporting a violation for both a template and
// its Pod. A rule reports only its first violation, so a Pod with the same result as its template
// may still have a further violation. The code therefore repairs the template's violations, and
// evaluates the Pod again.

#include <algorithm>
#include <string_view>

#include "baseline/violation_list.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "pipeline/cluster/workloads.h"
#include "pipeline/gate/finding_filter.h"
#include "pipeline/session/validation_results.h"
#include "policy/common/kinds.h"
#include "report/created_kind.h"
#include "report/findings.h"

namespace portcullis::pipeline {
namespace {

using policy::ResultRow;

bool IsPolicyFinding(const ResultRow& row) {
  return report::IsFinding(row.outcome) && row.policy->type != nullptr;
}

// Returns true for a policy's finding about the Pod or Job that a workload would create.
bool IsFindingOfCreated(const ResultRow& row) {
  return IsPolicyFinding(row) && !report::CreatedKindOf(row).empty();
}

// Returns the rule's name without its autogen prefix.
std::string_view RuleForPods(std::string_view rule) {
  for (const std::string_view prefix : {"autogen-cronjob-", "autogen-"}) {
    if (rule.starts_with(prefix)) return rule.substr(prefix.size());
  }
  return rule;
}

// Returns true if both rows come from one rule or from its autogen variants. It compares names and
// not addresses, because autogen rules have a PolicyInfo of their own.
bool AreFormsOfOneRule(const ResultRow& a, const ResultRow& b) {
  return a.policy->type == b.policy->type && a.policy->name == b.policy->name &&
         a.policy->ns == b.policy->ns && a.binding == b.binding &&
         (!a.policy->type->has_rules || RuleForPods(a.rule) == RuleForPods(b.rule));
}

bool FailAtOneValidation(const ResultRow& a, const ResultRow& b) {
  return ValidationOf(a) == ValidationOf(b) &&
         (a.outcome == policy::Outcome::kError) == (b.outcome == policy::Outcome::kError);
}

// Returns true if the policy's check for templates is derived from its check for Pods. The author
// of a native policy writes both checks, so they may differ. The built-in policies of --pss, which
// have no file, check both alike.
bool ChecksTemplatesAlike(const policy::PolicyInfo& policy) {
  return policy.type->family != policy::Family::kNative || policy.span.file.empty();
}

// Returns the Pod or Job as it would be if nothing were added to the template in `owner`.
doc::Value AsInTemplate(doc::Value created, const doc::Value& owner, base::Arena& arena) {
  const doc::Value written = doc::ValueAt(owner, TemplatePathOf(owner, created.StringAt("kind")));
  doc::Value metadata = doc::MapAt(created, "metadata");
  for (const std::string_view key : {"labels", "annotations"}) {
    const doc::Value own = doc::FieldAt(written, {"metadata", key});
    metadata = own.is_null() ? doc::WithoutEntry(arena, metadata, key)
                             : doc::WithEntry(arena, metadata, key, own);
  }
  created = doc::WithEntry(arena, created, "metadata", metadata);
  return doc::WithEntry(arena, created, "spec", doc::MapAt(written, "spec"));
}

// Returns the simulated Pod or Job that the row is about, or null if the row is about the manifest
// itself.
const doc::Value* CreatedOf(const Session& session, const ResultRow& row) {
  for (const doc::Value& created : session.creations()) {
    if (created.StringAt("kind") == report::CreatedKindOf(row)) return &created;
  }
  return nullptr;
}

}  // namespace

void FindingFilter::DropRepeatedViolations() {
  all_rows_ = result_->answer.rows;
  template_violations_.clear();
  if (session_.creations().empty() || std::ranges::none_of(all_rows_, IsFindingOfCreated)) return;
  base::ArenaVector<ResultRow> rows{base::ArenaAllocator<ResultRow>(arena_)};
  for (const ResultRow& row : all_rows_) {
    if (!IsFindingOfCreated(row)) {
      rows.push_back(row);
      continue;
    }
    for (const ResultRow* failed = &row; failed != nullptr; failed = NextFailure(*failed)) {
      const std::optional<ResultRow> beyond = BeyondTemplate(*failed);
      if (!beyond) continue;
      rows.push_back(*beyond);
      break;
    }
  }
  without_repeats_ = *result_;
  without_repeats_.answer.rows = {rows.data(), rows.size()};
  result_ = &without_repeats_;
}

std::vector<const ResultRow*> FindingFilter::TemplateFailuresOf(const ResultRow& failed) {
  std::vector<const ResultRow*> failures;
  for (const ResultRow& row : all_rows_) {
    const std::string_view kind = report::CreatedKindOf(row);
    const bool is_earlier =
        kind.empty() || (kind == "Job" && report::CreatedKindOf(failed) == "Pod");
    if (!is_earlier || !IsPolicyFinding(row) || !AreFormsOfOneRule(row, failed)) continue;
    for (const ResultRow* next = &row; next != nullptr; next = NextFailure(*next)) {
      // A native policy may have one validation for each kind.
      if (FailAtOneValidation(*next, failed) || !ChecksTemplatesAlike(*row.policy))
        failures.push_back(next);
    }
  }
  return failures;
}

bool FindingFilter::ReadsAlike(const ResultRow& failed, const doc::Value& other) {
  const baseline::ReadFields* reads = &KnownCheckOf(failed).reads.object;
  for (const doc::PathStep& step : TemplatePathOf(document_->root, report::CreatedKindOf(failed)))
    reads = &reads->members.at(step.key);
  return reads->Text(*CreatedOf(session_, failed)) == reads->Text(other);
}

std::optional<ResultRow> FindingFilter::BeyondTemplate(const ResultRow& failed) {
  using State = project::CheckResult::State;
  const doc::Value* created = CreatedOf(session_, failed);
  ResultRow shown = failed;
  if (created == nullptr) return shown;
  // An exception may have taken some of the violations out of the template's result.
  const bool has_exception = std::ranges::any_of(all_rows_, [&failed](const ResultRow& row) {
    return IsPolicyFinding(row) && AreFormsOfOneRule(row, failed) && !row.used_exceptions.empty() &&
           report::CreatedKindOf(row).empty();
  });
  const bool is_excepted_alike = !has_exception || !failed.used_exceptions.empty();
  for (const ResultRow* known : TemplateFailuresOf(failed)) {
    const bool is_same_validation = FailAtOneValidation(*known, failed);
    const bool is_same_check =
        is_same_validation && is_excepted_alike &&
        (ChecksTemplatesAlike(*failed.policy) || failed.message.ends_with(known->message));
    const doc::Value* job = CreatedOf(session_, *known);
    const doc::Value& owner = job != nullptr ? *job : result_->answer.object;
    const bool reads_only_template =
        is_same_check && ReadsAlike(failed, AsInTemplate(*created, owner, arena_));
    if (reads_only_template && ChecksTemplatesAlike(*failed.policy)) return std::nullopt;
    const KnownCheck& check = KnownCheckOf(*known);
    std::vector<baseline::Violation> violations;
    if (!check.reads.calls_outside) {
      violations = baseline::ListViolations(
          {document_->root, CheckResultOf(known, ValidationOf(*known), RowPath::kStable),
           check.reads.object, check.candidates, CheckOf(*known, RowPath::kStable)},
          arena_);
    }
    // If the violations cannot be listed, the template's finding covers the Pod or Job only if the
    // check reads nothing beyond the template.
    if (violations.empty() && reads_only_template) return std::nullopt;
    if (violations.empty()) continue;
    const doc::Value repaired = baseline::WithOnly({}, violations, document_->root, arena_);
    const ResultRow* again = Reevaluate(repaired, failed, FirstValidationFor(failed));
    const State state = CheckResultOf(again, ValidationOf(failed), RowPath::kStable).state;
    if (state == State::kPass || (state == State::kSkip && is_same_validation)) return std::nullopt;
    if (!is_same_validation) continue;
    if (FailAtOneValidation(*again, failed)) shown = CopyOfRow(*again, arena_);
    for (const baseline::Violation& violation : violations)
      template_violations_.emplace(failed.policy->name, doc::RenderPath(violation.path));
  }
  return shown;
}

}  // namespace portcullis::pipeline
