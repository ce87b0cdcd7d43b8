// Applies the baseline (the file of accepted findings) and inline ignores, together called
// "excuses", to the policy results ("rows") of one resource. A rule stops at its first violation,
// so the rule is run again on altered copies to find violations that an accepted one hides.

#include "pipeline/gate/finding_filter.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "baseline/digests.h"
#include "model/field_names.h"
#include "pipeline/session/validation_results.h"
#include "policy/common/kinds.h"
#include "report/findings.h"
#include "report/output.h"
#include "report/validation_errors.h"
#include "world/object_checks.h"

namespace portcullis::pipeline {
namespace {

bool IsNativeRow(const policy::ResultRow& row) {
  return row.policy->type == nullptr || row.policy->type->family == policy::Family::kNative;
}

// Returns true if both rows come from the same check. A native policy has one row for each failed
// validation, while a Kyverno policy stops at the first failure.
bool IsSameCheck(const policy::ResultRow& a, const policy::ResultRow& b) {
  return a.policy == b.policy && a.binding == b.binding &&
         (!a.policy->type->has_rules || a.rule == b.rule) &&
         (!IsNativeRow(a) || ValidationOf(a) == ValidationOf(b));
}

std::string_view PathOfRow(const policy::ResultRow& row, RowPath path) {
  return path == RowPath::kStable ? row.stable_path() : row.path;
}

// Returns true if the violation is neither a guess about fields that the rule never reached, nor at
// or below one of `reported_paths`.
bool IsNewViolation(const project::Violation& violation,
                    const std::vector<std::string>& reported_paths) {
  return violation.digest.empty() &&
         std::ranges::none_of(reported_paths, [&](const std::string& path) {
           return path.empty() || violation.path == path ||
                  violation.path.starts_with(path + ".") || violation.path.starts_with(path + "[");
         });
}

}  // namespace

policy::ResultRow CopyOfRow(const policy::ResultRow& row, base::Arena& arena) {
  policy::ResultRow out = row;
  for (std::string_view* text :
       {&out.rule, &out.binding, &out.message, &out.action, &out.policy_path, &out.path, &out.value,
        &out.expression, &out.expected})
    *text = arena.CopyString(*text);
  if (row.coarse_path) out.coarse_path = arena.CopyString(*row.coarse_path);
  policy::TextPairs properties{base::ArenaAllocator<policy::TextPair>(arena)};
  for (const auto& [name, text] : row.properties)
    properties.emplace_back(arena.CopyString(name), arena.CopyString(text));
  out.properties = properties;
  out.exceptions = out.used_exceptions = {};
  out.withheld_exceptions = {};
  return out;
}

std::size_t ValidationOf(const policy::ResultRow& row) {
  const doc::Path path = doc::ParsePath(row.policy_path).value_or({});
  for (std::size_t i = path.size(); i-- > 1;) {
    if (path[i].is_index() &&
        (path[i - 1].key == model::field::kValidations || path[i - 1].key == "expressions"))
      return static_cast<std::size_t>(path[i].index) + 1;
  }
  return 0;
}

std::size_t FirstValidationFor(const policy::ResultRow& row) {
  return IsNativeRow(row) ? 0 : std::max<std::size_t>(ValidationOf(row), 1) - 1;
}

project::CheckResult CheckResultOf(const policy::ResultRow* row, std::size_t validation,
                                   RowPath path) {
  using State = project::CheckResult::State;
  if (row == nullptr || row->outcome == policy::Outcome::kSkip) return {State::kSkip, {}};
  if (row->outcome == policy::Outcome::kPass || ValidationOf(*row) > validation)
    return {State::kPass, {}};
  return {row->outcome == policy::Outcome::kError ? State::kError : State::kFail,
          std::string(PathOfRow(*row, path))};
}

const engine::ManifestResult& FindingFilter::Start(const input::Document& document,
                                                   const engine::ManifestResult& result,
                                                   bool has_excuses) {
  document_ = &document;
  result_ = &result;
  recordable_.reset();
  parts_.reset();
  ask_about_invalid_field_ = nullptr;
  is_made_by_tool_.reset();
  later_failures_.clear();
  arena_.Reset();
  DropRepeatedViolations();
  if (!has_excuses) return *result_;
  const input::Document written = session_.Unsubstituted(document);
  report::ResourceId id = session_.IdOf(written);
  std::string name = id.ToString();
  id.name.resize(session_.reader().WithoutHash(document, id.name).size());
  excuses_.Start(written, std::move(name), id.ToString(),
                 session_.reader().DeployersOf(document, session_.variables()));
  return *result_;
}

std::string FindingFilter::ReasonFor(const policy::ResultRow& row, bool is_shown) {
  if (!excuses_.is_active() && !reports_all_) return {};
  std::string reason;
  if (excuses_.UsesEarlierVersion(row.policy->name)) {
    const bool is_error = excuses_.is_active() && report::IsValidationFailure(row);
    const RowPath path = PathToSearch(row);
    reason = excuses_.EarlierReasonFor(
        {row.policy->name, row.rule, PathOfRow(row, path),
         is_error ? ValidationDigest(row, session_.Unsubstituted(*document_).root) : ""},
        is_error);
    // Schema validation reports all its errors, so no error can hide behind another.
    if (row.policy != &ValidationPolicy()) {
      searched_.push_back({&row, !reason.empty(),
                           is_shown && !excuses_.UsesCurrentVersion(row.policy->name), path});
    }
  }
  return excuses_.UsesCurrentVersion(row.policy->name) ? CurrentReasonFor(row, is_shown) : reason;
}

std::size_t FindingFilter::ReportHidden(const Report& report) {
  for (const policy::ResultRow& row : std::exchange(hidden_, {})) report(row);
  for (const Searched& one : searched_) {
    const bool counts = one.is_suppressed && one.is_shown;
    const std::size_t suppressed =
        SearchHidden(one, counts || (reports_all_ && one.is_shown) ? report : nullptr);
    if (counts) suppressed_ += suppressed;
  }
  for (const Searched& one : std::exchange(searched_, {})) {
    if (excuses_.TakeLostDigest({one.row->policy->name, one.row->rule}) && one.is_shown)
      report(*one.row);
  }
  return std::exchange(suppressed_, 0);
}

const policy::ResultRow* FindingFilter::Reevaluate(const doc::Value& object,
                                                   const policy::ResultRow& row,
                                                   std::size_t first_validation) {
  static const policy::ResultRow kPassed;
  scratch_.Reset();
  input::Document document = *document_;
  document.root = object;
  Session::Trial trial = session_.TrialOf(row);
  trial.first_validation = first_validation;
  trial.needs_only_rows = true;
  const policy::ResultRow* found = nullptr;
  const engine::ManifestResult result = session_.Try(document, trial, scratch_);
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

project::ViolationSearch::Check FindingFilter::CheckOf(const policy::ResultRow& failed,
                                                       RowPath path) {
  return [this, &failed, path, validation = ValidationOf(failed),
          first = FirstValidationFor(failed)](const doc::Value& object) {
    if (!parts_) parts_.emplace(document_->root);
    const apiserver::SharedParts::Use use(*parts_);
    // The engine expects objects that the API server can decode.
    if (!world::CheckChangedObject(object, session_.types()).refusal.empty())
      return project::CheckResult{project::CheckResult::State::kError, {}};
    return CheckResultOf(Reevaluate(object, failed, first), validation, path);
  };
}

FindingFilter::Ignored FindingFilter::IgnoreForAll(const policy::ResultRow& failed, RowPath path) {
  if (!excuses_.has_ignores()) return {};
  project::ViolationSearch search(document_->root, session_.TermsOf(*failed.policy, failed.rule),
                                  CheckOf(failed, path));
  const std::string* reason = nullptr;
  for (const project::Violation& violation :
       search.Run(CheckResultOf(&failed, ValidationOf(failed), path))) {
    reason = excuses_.IgnoreFor({failed.policy->name, failed.rule, violation.path});
    if (reason == nullptr) break;
  }
  return {reason, search.Obstacles()};
}

std::vector<FindingFilter::Unverified> FindingFilter::UnverifiedBehind(
    const policy::ResultRow& failed, std::span<const project::Obstacle> obstacles) {
  const auto is_ignored = [&](std::string_view path) {
    return excuses_.ignores().CoversUnverified(failed.policy->name, failed.rule, path);
  };
  std::vector<Unverified> out;
  for (const project::Obstacle& obstacle : obstacles) {
    if (!is_ignored(obstacle.path)) continue;
    const doc::Path stop = doc::ParsePath(obstacle.path).value_or({});
    std::vector<std::string> fields;
    for (const doc::Path& field : KnownCheckOf(failed).reads.object.FieldsBeside(
             document_->root, stop, obstacle.has_seen_other_items)) {
      if (std::string path = doc::RenderPath(field); !is_ignored(path))
        fields.push_back(std::move(path));
    }
    if (!fields.empty()) out.push_back({obstacle.path, std::move(fields)});
  }
  return out;
}

void FindingFilter::WarnOf(std::span<const Unverified> unverified, const policy::ResultRow& row) {
  for (const Unverified& one : unverified)
    excuses_.ignores().WarnOfUnverified(row.policy->name, one.ignored, one.fields);
}

RowPath FindingFilter::PathToSearch(const policy::ResultRow& failed) {
  const bool is_stable = !failed.coarse_path || excuses_.HasEarlierEntries(failed.policy->name) ||
                         IgnoreForAll(failed, RowPath::kStable).reason != nullptr;
  return is_stable ? RowPath::kStable : RowPath::kShown;
}

const policy::ResultRow* FindingFilter::NextFailure(const policy::ResultRow& failed) {
  const std::size_t validation = ValidationOf(failed);
  if (validation == 0 || IsNativeRow(failed)) return nullptr;
  const policy::ResultRow* next = Reevaluate(document_->root, failed, validation);
  return next != nullptr && report::IsFinding(next->outcome) && ValidationOf(*next) > validation
             ? &later_failures_.emplace_back(CopyOfRow(*next, arena_))
             : nullptr;
}

policy::ResultRow FindingFilter::RowFor(const policy::ResultRow& failed, const doc::Value& object,
                                        const std::string& path) {
  constexpr std::size_t kLongestValue = 100;
  const policy::ResultRow* again = Reevaluate(object, failed, FirstValidationFor(failed));
  policy::ResultRow row =
      again != nullptr && report::IsFinding(again->outcome) ? CopyOfRow(*again, arena_) : failed;
  if (row.path == path || row.stable_path() == path) return row;
  // `object` may lack earlier list items, so the row may name the right field but the wrong list
  // index.
  const std::string stable(row.stable_path());
  const bool is_same_item = row.path.starts_with(stable) &&
                            baseline::WithoutIndexes(stable) == baseline::WithoutIndexes(path);
  row.path = arena_.Join({path, is_same_item ? row.path.substr(stable.size()) : ""});
  row.coarse_path = arena_.CopyString(path);
  const doc::Value* value = doc::Lookup(document_->root, doc::ParsePath(row.path).value_or({}));
  row.value = value == nullptr || path.empty() ? ""
              : document_->kind == "Secret"
                  ? "***"
                  : arena_.CopyString(report::Shortened(report::JsonText(*value), kLongestValue));
  return row;
}

bool FindingFilter::CheckVersion1(const policy::ResultRow& row, const Report& report) {
  constexpr int kMaxItems = 100;
  const auto validation_of = [](const policy::ResultRow& one) {
    return IsNativeRow(one) ? 0 : ValidationOf(one);
  };
  Session::Trial trial = session_.TrialOf(row);
  trial.first_validation = FirstValidationFor(row);
  project::Remainder rest(document_->root);
  input::Document reduced = *document_;
  policy::ResultRow current = row;
  for (int i = 0; i <= kMaxItems; ++i) {
    const std::string path = rest.Original(current.stable_path());
    if (!excuses_.IsSuppressedInVersion1({row.policy->name, row.rule, path})) {
      const std::string shown = rest.Original(current.path);
      current.path = shown;
      current.coarse_path = path;
      report(current);
      return true;
    }
    if (!rest.Remove(current.stable_path())) break;
    reduced.root = rest.root();
    scratch_.Reset();
    const auto rows = session_.Try(reduced, trial, scratch_).answer.rows;
    const auto next = std::ranges::find_if(rows, [&](const policy::ResultRow& other) {
      return other.policy == row.policy && other.rule == row.rule &&
             report::IsFinding(other.outcome) && other.stable_path().contains('[') &&
             validation_of(other) == validation_of(row);
    });
    if (next == rows.end()) break;
    current = *next;
  }
  return false;
}

// Searches for the further violations behind one finding, and passes those that are not suppressed
// to `report`, if it is set. Without `reports_all_`, only the first is passed. Returns the number
// of suppressed findings.
std::size_t FindingFilter::SearchHidden(const Searched& searched, Report report) {
  const policy::ResultRow& row = *searched.row;
  const std::span<const policy::ResultRow> rows = result_->answer.rows;
  if (!excuses_.is_active() && (row.policy->type == nullptr || !row.policy->type->validates()))
    return 0;
  if (report && searched.is_suppressed && excuses_.UsesVersion1(row.policy->name) &&
      CheckVersion1(row, report))
    report = nullptr;
  // ReasonFor has handled the findings that have rows of their own.
  std::set<std::string_view> visible;
  for (const policy::ResultRow& other : rows) {
    if (!report::IsFinding(other.outcome) || !IsSameCheck(row, other)) continue;
    if (&other < &row) return 0;
    visible.insert(PathOfRow(other, searched.path));
  }
  const bool has_several = std::ranges::count_if(rows, [&](const policy::ResultRow& other) {
                             return other.policy == row.policy && other.rule == row.rule &&
                                    report::IsFinding(other.outcome);
                           }) > 1;
  std::size_t suppressed = 0;
  bool has_reported = false;
  for (const policy::ResultRow* failed = &row; failed != nullptr; failed = NextFailure(*failed)) {
    const RowPath path = failed == &row ? searched.path : PathToSearch(*failed);
    project::ViolationSearch search(document_->root, session_.TermsOf(*row.policy, row.rule),
                                    CheckOf(*failed, path));
    std::vector<std::string> reported_paths(visible.begin(), visible.end());
    for (const project::Violation& violation :
         search.Run(CheckResultOf(failed, ValidationOf(*failed), path))) {
      if (violation.digest.empty() && visible.contains(violation.path)) continue;
      // A version 1 baseline may lack this violation if the rule has several results, or if the
      // search passed from a failure to an error or back.
      const bool is_detail = violation.is_detail || has_several || failed->rule != row.rule;
      const std::string reason = excuses_.EarlierReasonFor({.policy = row.policy->name,
                                                            .rule = failed->rule,
                                                            .path = violation.path,
                                                            .digest = violation.digest,
                                                            .is_detail = is_detail});
      if (!reason.empty()) {
        suppressed += is_detail ? 0 : 1;
      } else if (report && (!reports_all_ || (searched.is_suppressed && !has_reported) ||
                            IsNewViolation(violation, reported_paths))) {
        report(RowFor(*failed, violation.object, violation.path));
        reported_paths.push_back(violation.path);
        has_reported = true;
        if (!reports_all_) report = nullptr;
      }
    }
    visible.clear();
    if (!excuses_.has_ignores()) continue;
    const std::vector<Unverified> unverified = UnverifiedBehind(*failed, search.Obstacles());
    if (searched.is_shown) WarnOf(unverified, row);
  }
  return suppressed;
}

}  // namespace portcullis::pipeline
