#include "cli/run/finding_filter.h"

#include <cstddef>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include <algorithm>
#include "policy/common/kinds.h"
#include "report/findings.h"
#include "report/output.h"
#include "world/object_checks.h"

namespace portcullis::cli {
namespace {

bool IsNativeRow(const policy::ResultRow& row) {
  return row.policy->type == nullptr || row.policy->type->family == policy::Family::kNative;
}

// The number of the failed validation, from 1; 0 if the rule has none.
std::size_t ValidationOf(const policy::ResultRow& row) {
  const doc::Path path = doc::ParsePath(row.policy_path).value_or({});
  for (std::size_t i = path.size(); i-- > 1;) {
    if (path[i].is_index() &&
        (path[i - 1].key == "validations" || path[i - 1].key == "expressions"))
      return static_cast<std::size_t>(path[i].index) + 1;
  }
  return 0;
}

// Native policies have one row for each failed validation, Kyverno's stop at the first.
bool IsSameCheck(const policy::ResultRow& a, const policy::ResultRow& b) {
  return a.policy == b.policy && a.binding == b.binding &&
         (!a.policy->type->has_rules || a.rule == b.rule) &&
         (!IsNativeRow(a) || ValidationOf(a) == ValidationOf(b));
}

project::CheckResult CheckResultOf(const policy::ResultRow* row, std::size_t validation) {
  using State = project::CheckResult::State;
  if (row == nullptr || row->outcome == policy::Outcome::kSkip) return {State::kSkip, {}};
  if (row->outcome == policy::Outcome::kPass || ValidationOf(*row) > validation)
    return {State::kPass, {}};
  return {row->outcome == policy::Outcome::kError ? State::kError : State::kFail,
          std::string(row->path)};
}

// Not a guess about fields that the rule never reached, nor a part of what was told already.
bool IsNewViolation(const project::Violation& violation, const std::vector<std::string>& told) {
  return violation.digest.empty() && std::ranges::none_of(told, [&](const std::string& path) {
           return path.empty() || violation.path == path ||
                  violation.path.starts_with(path + ".") || violation.path.starts_with(path + "[");
         });
}

}  // namespace

const policy::ResultRow* FindingFilter::Reevaluate(input::Document document,
                                                   const doc::Value& object,
                                                   const policy::ResultRow& row,
                                                   std::size_t first_validation) {
  static const policy::ResultRow kPassed;
  arena_.Reset();
  document.root = object;
  Session::Trial trial = session_.TrialOf(row);
  trial.first_validation = IsNativeRow(row) ? 0 : first_validation;
  const policy::ResultRow* found = nullptr;
  const engine::ManifestResult result = session_.Try(document, trial, arena_);
  for (const policy::ResultRow& other : result.answer.rows) {
    if (IsSameCheck(row, other)) {
      if (report::IsFinding(other.outcome)) return &other;
      found = &other;
    } else if (IsNativeRow(row) && other.policy == row.policy &&
               other.outcome != policy::Outcome::kSkip) {
      found = &kPassed;
    }
  }
  return found;
}

bool FindingFilter::CheckVersion1(const input::Document& document, const policy::ResultRow& row,
                                  const Report& report) {
  constexpr int kMaxItems = 100;
  const auto validation_of = [](const policy::ResultRow& one) {
    return IsNativeRow(one) ? 0 : ValidationOf(one);
  };
  Session::Trial trial = session_.TrialOf(row);
  trial.first_validation = std::max<std::size_t>(validation_of(row), 1) - 1;
  project::Remainder rest(document.root);
  input::Document reduced = document;
  policy::ResultRow current = row;
  for (int i = 0; i <= kMaxItems; ++i) {
    const std::string path = rest.Original(current.path);
    if (!excuses_.IsSuppressedInVersion1(row.policy->name, row.rule, path)) {
      current.path = path;
      report(current);
      return true;
    }
    if (!rest.Remove(current.path)) break;
    reduced.root = rest.root();
    arena_.Reset();
    const auto rows = session_.Try(reduced, trial, arena_).answer.rows;
    const auto next = std::ranges::find_if(rows, [&](const policy::ResultRow& other) {
      return other.policy == row.policy && other.rule == row.rule &&
             report::IsFinding(other.outcome) && other.path.find('[') != std::string_view::npos &&
             validation_of(other) == validation_of(row);
    });
    if (next == rows.end()) break;
    current = *next;
  }
  return false;
}

std::size_t FindingFilter::CheckHidden(const input::Document& document,
                                       const policy::ResultRow& row,
                                       std::span<const policy::ResultRow> rows, bool is_suppressed,
                                       Report report) {
  if (!excuses_.is_active() && !reports_all_) return 0;
  if (!excuses_.is_active() && (row.policy->type == nullptr || !row.policy->type->validates()))
    return 0;
  if (report && is_suppressed && excuses_.UsesVersion1(row.policy->name) &&
      CheckVersion1(document, row, report))
    report = nullptr;
  // The caller handles the findings that have rows of their own.
  std::set<std::string_view> visible;
  for (const policy::ResultRow& other : rows) {
    if (!report::IsFinding(other.outcome) || !IsSameCheck(row, other)) continue;
    if (&other < &row) return 0;
    visible.insert(other.path);
  }
  const bool has_several = std::ranges::count_if(rows, [&](const policy::ResultRow& other) {
                             return other.policy == row.policy && other.rule == row.rule &&
                                    report::IsFinding(other.outcome);
                           }) > 1;
  std::size_t suppressed = 0;
  bool has_reported = false;
  for (const policy::ResultRow* failed = &row; failed != nullptr;) {
    const std::size_t validation = ValidationOf(*failed);
    const std::string rule(failed->rule);
    const auto evaluate = [&](const doc::Value& object) {
      return Reevaluate(document, object, row, validation == 0 ? 0 : validation - 1);
    };
    project::ViolationSearch search(
        document.root, session_.TermsOf(*row.policy, row.rule),
        [&](const doc::Value&
                object) {  // The engine expects objects that the API server can decode.
          if (!world::CheckChangedObject(object, session_.types()).refusal.empty())
            return project::CheckResult{project::CheckResult::State::kError, {}};
          return CheckResultOf(evaluate(object), validation);
        });
    std::vector<std::string> told(visible.begin(), visible.end());  // paths
    for (const project::Violation& violation : search.Run(CheckResultOf(failed, validation))) {
      if (violation.digest.empty() && visible.contains(violation.path)) continue;
      // Version 1 baselines are incomplete for a rule with several results, and past a change
      // between failure and error.
      const bool is_detail = violation.is_detail || has_several || rule != row.rule;
      if (!excuses_.ReasonFor(row.policy->name, rule, violation.path, violation.digest, is_detail)
               .empty()) {
        suppressed += is_detail ? 0 : 1;
      } else if (report && (!reports_all_ || (is_suppressed && !has_reported) ||
                            IsNewViolation(violation, told))) {
        const policy::ResultRow* again = evaluate(violation.object);
        policy::ResultRow shown =
            again != nullptr && report::IsFinding(again->outcome) ? *again : row;
        if (shown.path != violation.path) {
          constexpr std::size_t kLongestValue = 100;
          const doc::Value* value =
              doc::Lookup(document.root, doc::ParsePath(violation.path).value_or({}));
          const bool is_secret = document.kind == "Secret";
          shown.path = violation.path;
          shown.value =
              value == nullptr || shown.path.empty() ? ""
              : is_secret
                  ? "***"
                  : arena_.CopyString(report::Shortened(report::JsonText(*value), kLongestValue));
        }
        report(shown);
        told.push_back(violation.path);
        has_reported = true;
        if (!reports_all_) report = nullptr;
      }
    }
    if (validation == 0 || IsNativeRow(row)) break;
    visible.clear();
    failed = Reevaluate(document, document.root, row, validation);
    if (failed != nullptr &&
        (!report::IsFinding(failed->outcome) || ValidationOf(*failed) <= validation))
      break;
  }
  return suppressed;
}

}  // namespace portcullis::cli
