// Separate parts of a repository may define the same Namespace, parameter or CRD differently. If
// several such definitions ("rivals") are equally near to an object, the object is checked with
// each of them (docs/configuration.md).

#include <algorithm>
#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "pipeline/session/session.h"
#include "report/findings.h"

namespace portcullis::pipeline {
namespace {

using policy::ResultRow;

bool IsSameRule(const ResultRow& a, const ResultRow& b) {
  return std::tie(a.policy, a.rule, a.binding) == std::tie(b.policy, b.rule, b.binding);
}

bool IsSameRow(const ResultRow& a, const ResultRow& b) {
  return IsSameRule(a, b) && std::tie(a.outcome, a.message, a.path, a.policy_path) ==
                                 std::tie(b.outcome, b.message, b.path, b.policy_path);
}

bool HasRow(std::span<const ResultRow> rows, const ResultRow& row) {
  return std::ranges::any_of(rows,
                             [&row](const ResultRow& other) { return IsSameRow(row, other); });
}

// Returns `row` with a property that names `file`, whose definitions gave this result.
ResultRow WithDefinitions(ResultRow row, std::string_view file, base::Arena& arena) {
  policy::TextPairs properties(row.properties.begin(), row.properties.end(),
                               base::ArenaAllocator<policy::TextPair>(arena));
  properties.push_back({report::kDefinitionsProperty, file});
  row.properties = properties;
  return row;
}

}  // namespace

// Evaluates the object of `visit` again into `other`, using the definitions in the file
// `definitions`.
void Session::EvaluateAgain(const Visit& visit, std::string_view definitions, Visit& other,
                            Worker& worker, const Work& work) const {
  other.document = visit.document;
  other.variables = visit.variables;
  other.is_server_side = visit.is_server_side;
  other.definitions = definitions;
  if (Check(other, worker)) work(other, worker);
  AddValidation(other, worker);
  if (options_.check_pods) AddRollout(other, worker);
}

void Session::CheckWithRivals(Visit& visit, Worker& worker, const Work& work) const {
  const auto add_rivals = [&](std::vector<std::string_view> files) {
    for (const std::string_view file : worker.outlook.TakeRivals()) files.push_back(file);
    for (const std::string_view file : files) {
      if (!std::ranges::contains(visit.rivals, file)) visit.rivals.push_back(file);
    }
  };
  add_rivals({});
  // The original evaluation used the first definition. The other definitions may lead to further
  // lookups, so the list can grow during the loop.
  for (std::size_t i = 1; i < visit.rivals.size() && visit.result; ++i) {
    Visit& other = *visit.others.emplace_back(std::make_unique<Visit>());
    EvaluateAgain(visit, visit.rivals[i], other, worker, work);
    NameGeneratingPolicies(other, worker, work);
    add_rivals(other.rivals);
  }
  if (!visit.others.empty()) MergeOthers(visit);
}

// Merges the results for the other definitions into `visit`. A finding that only some definitions
// give is marked with their file.
void Session::MergeOthers(Visit& visit) {
  engine::Answer& answer = visit.result->answer;
  std::vector<std::pair<std::string_view, std::span<const ResultRow>>> views = {
      {visit.rivals.front(), answer.rows}};
  base::ArenaVector<validation::FieldError> errors(
      answer.validation.errors.begin(), answer.validation.errors.end(),
      base::ArenaAllocator<validation::FieldError>(visit.arena));
  for (const std::unique_ptr<Visit>& other : visit.others) {
    // Duplicates do no harm, because the sink reports each problem only once.
    visit.problems.insert(visit.problems.end(), other->problems.begin(), other->problems.end());
    for (const apiserver::Warning& warning : other->server_warnings) {
      if (std::ranges::count(visit.server_warnings, warning) == 0)
        visit.server_warnings.push_back(warning);
    }
    if (!other->result) continue;
    const engine::Answer& found = other->result->answer;
    views.emplace_back(other->definitions, found.rows);
    visit.is_privileged = visit.is_privileged || other->is_privileged;
    for (const validation::FieldError& error : found.validation.errors) {
      const auto is_same = [&error](const validation::FieldError& known) {
        return known.source == error.source && known.message == error.message;
      };
      if (std::ranges::none_of(errors, is_same)) errors.push_back(error);
    }
    answer.validation.coverage = std::min(answer.validation.coverage, found.validation.coverage);
    if (answer.allowed && !found.allowed) {
      answer.allowed = false;
      answer.status = found.status;
    }
    if ((visit.result->changed || other->result->changed) &&
        !doc::DataEqual(visit.result->object, other->result->object)) {
      base::Error& doubt =
          visit.doubts.emplace_back(base::ErrorCode::kDuplicate,
                                    "the object is mutated differently with the definitions of " +
                                        std::string(other->definitions) + "; those of " +
                                        std::string(views[0].first) + " are used");
      doubt.span = visit.document.Locate({});
      doubt.hint = "define `environments` in portcullis.yaml, or check one at a time";
    }
  }
  answer.validation.errors = {errors.data(), errors.size()};
  base::ArenaVector<ResultRow> rows{base::ArenaAllocator<ResultRow>(visit.arena)};
  for (const auto& [file, own] : views) {
    const std::size_t earlier = rows.size();
    for (const ResultRow& row : own) {
      if (HasRow(std::span(rows).first(earlier), row)) continue;
      const auto has_it = [&row](const auto& view) { return HasRow(view.second, row); };
      const bool is_special = report::IsFinding(row.outcome) && !std::ranges::all_of(views, has_it);
      rows.push_back(is_special ? WithDefinitions(row, file, visit.arena) : row);
    }
  }
  // If a rule fails with one definition, drop its passes and skips with the other definitions.
  const std::vector<ResultRow> all(rows.begin(), rows.end());
  std::erase_if(rows, [&all](const ResultRow& row) {
    return !report::IsFinding(row.outcome) &&
           std::ranges::any_of(all, [&row](const ResultRow& other) {
             return !report::DefinitionsOf(other).empty() && IsSameRule(row, other);
           });
  });
  answer.rows = {rows.data(), rows.size()};
}

base::SourceSpan Session::PlaceOfCrd(const ResultRow& row) const {
  return inputs_.PlaceOfCrd(current_->document, report::DefinitionsOf(row));
}

}  // namespace portcullis::pipeline
