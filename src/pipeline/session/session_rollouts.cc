// When a Session follows a workload to its Pod, and what it does with the results
// (docs/workloads.md).

#include <algorithm>
#include <vector>

#include "engine/validate_object.h"
#include "pipeline/cluster/workloads.h"
#include "pipeline/session/rollout.h"
#include "pipeline/session/session.h"
#include "report/created_kind.h"
#include "report/findings.h"
#include "report/validation_errors.h"

namespace portcullis::pipeline {
namespace {

using policy::ResultRow;

// A result among those of the workload, which must say that it is not about the workload itself.
ResultRow AsResultOfWorkload(const ResultRow& row, const Creation& creation,
                             const input::Document& workload, base::Arena& arena) {
  ResultRow out = AsRowOfWorkload(row, creation.object, workload.root, arena);
  if (report::IsFinding(out.outcome)) {
    const char* verb = out.outcome == policy::Outcome::kError ? "s cannot be evaluated: "
                                                              : "s would be rejected: ";
    out.message = arena.Join({"its ", report::CreatedKindOf(out), verb, out.message});
  }
  return out;
}

}  // namespace

bool Session::StartsRollout(const Visit& visit, const engine::Answer& answer) const {
  // With --check-pods, each result that depends on an unknown variable is withdrawn later.
  const bool is_wanted =
      options_.check_pods || (!rollout_policies_.empty() && visit.variables.unknown.empty());
  return is_wanted && visit.snapshot != nullptr && IsWorkload(answer.object) && answer.allowed &&
         options_.operation != "CONNECT" && answer.validation.errors.empty() &&
         std::ranges::none_of(answer.rows, [](const ResultRow& row) {
           return report::IsValidationFailure(row) && report::CreatedKindOf(row).empty();
         });
}

void Session::AddRollout(Visit& visit, Worker& worker) const {
  visit.rollout_rows.clear();
  if (!options_.evaluation.warns_of_pods || !visit.result) return;
  engine::Answer& answer = visit.result->answer;
  if (!StartsRollout(visit, answer)) return;
  RolloutOptions options;
  options.is_advice = !options_.check_pods;
  options.validates = validate_mode() != ValidateMode::kOff;
  // With --validate strict, the template has got a warning about Pod Security already.
  options.checks_pod_security =
      options.is_advice ? validate_mode() == ValidateMode::kWarn : options.validates;
  if (options.is_advice) {
    options.engine.providers = &worker.offline.From(visit.document);
    options.engine.only = [this](const auto& policy) {
      return rollout_policies_.contains(&policy);
    };
    FollowRollout(*visit.snapshot, answer.object, options, visit.arena, [&](const Creation& made) {
      for (const ResultRow& row : made.rejections)
        visit.rollout_rows.push_back(
            AsRowOfWorkload(row, made.object, visit.document.root, visit.arena));
    });
    worker.offline.TakeDoubts();  // they would fail --strict
    worker.offline.TakeRivals();
    return;
  }
  options.engine.providers = &worker.outlook.providers();
  options.engine.silences = visit.silences.is_started() ? &visit.silences : nullptr;
  options.runner = worker.outlook.runner();
  base::ArenaVector<ResultRow> rows(answer.rows.begin(), answer.rows.end(),
                                    base::ArenaAllocator<ResultRow>(visit.arena));
  FollowRollout(*visit.snapshot, answer.object, options, visit.arena, [&](const Creation& made) {
    visit.has_outage = visit.has_outage || made.has_outage;
    for (const ResultRow& row : made.rejections)
      rows.push_back(AsResultOfWorkload(row, made, visit.document, visit.arena));
    // A policy that has checked the template does not pass a second time.
    for (const ResultRow& row : made.approvals) {
      if (std::ranges::count(answer.rows, row.policy, &ResultRow::policy) == 0)
        rows.push_back(AsResultOfWorkload(row, made, visit.document, visit.arena));
    }
    for (const ResultRow& row : made.rows)
      visit.rollout_rows.push_back(
          AsRowOfWorkload(row, made.object, visit.document.root, visit.arena));
  });
  answer.rows = {rows.data(), rows.size()};
}

void Session::FollowWorkload(const engine::ManifestResult& result, engine::Options chosen,
                             const TakeCreation& take) {
  if (!StartsRollout(*current_, result.answer)) return;
  base::Arena arena;
  // The commands that come here have not validated the workload.
  const auto request = engine::BuildRequest(result.answer.object, {}, {}, types(), arena);
  if (!request.ok() || !engine::ValidateObject(*request, false, types(), arena).errors.empty())
    return;
  Outlook outlook = options_.check_pods ? inputs_.NewOutlook(sink_.secrets())
                                        : inputs_.NewOfflineOutlook(sink_.secrets());
  chosen.providers = &outlook.From(current_->document);
  const RolloutOptions options{.engine = std::move(chosen),
                               .is_advice = !options_.check_pods,
                               .validates = true,
                               .checks_pod_security = true,
                               .runner = outlook.runner()};
  FollowRollout(*current_->snapshot, result.answer.object, options, arena,
                [&](const Creation& made) {
                  input::Document document = current_->document;
                  document.root = made.object;
                  document.api_version = made.object.StringAt("apiVersion");
                  document.kind = made.object.StringAt("kind");
                  engine::ManifestResult created;
                  created.object = created.answer.object = made.object;
                  created.answer.rows = made.rows;
                  take(document, created, made.rejections);
                });
}

std::span<const ResultRow> Session::TryRollout(const input::Document& document,
                                               const doc::Value& mutated, const Trial& trial,
                                               const provider::Providers& providers,
                                               base::Arena& arena) const {
  RolloutOptions options;
  options.engine.providers = &providers;
  options.engine.only = trial.only;
  options.engine.first_validation = trial.first_validation;
  base::ArenaVector<ResultRow> rows{base::ArenaAllocator<ResultRow>(arena)};
  FollowRollout(*current_->snapshot, mutated, options, arena, [&](const Creation& made) {
    if (made.object.StringAt("kind") != trial.created_kind) return;
    for (const auto* part : {&made.rejections, &made.approvals}) {
      for (const ResultRow& row : *part)
        rows.push_back(AsResultOfWorkload(row, made, document, arena));
    }
  });
  const std::span<const ResultRow> in_arena = rows;  // outlives the vector
  return in_arena;
}

}  // namespace portcullis::pipeline
