// This part of Session decides when to simulate the Pod of a workload, and adds the results to
// those of the workload (docs/workloads.md).

#include <algorithm>
#include <vector>

#include "engine/validate_object.h"
#include "pipeline/cluster/workloads.h"
#include "pipeline/session/rollout.h"
#include "pipeline/session/session.h"
#include "pipeline/session/validation_results.h"
#include "policy/common/kinds.h"
#include "report/created_kind.h"
#include "report/findings.h"
#include "report/validation_errors.h"
#include "world/object_checks.h"

namespace portcullis::pipeline {
namespace {

using policy::ResultRow;

// Turns a result of the Pod or Job into a result of its workload. A finding's message then says
// that it is about the Pod or Job.
ResultRow AsResultOfWorkload(const ResultRow& row, const Creation& creation,
                             const input::Document& workload, base::Arena& arena) {
  ResultRow out = AsRowOfWorkload(row, creation.object, workload.root, arena);
  if (report::IsFinding(out.outcome)) {
    const char* verb = out.outcome == policy::Outcome::kError ? "s cannot be evaluated: "
                       : policy::Refuses(out.action)
                           ? "s would be rejected: "
                           : "s would be rejected once this is enforced: ";
    out.message = arena.Join({"its ", report::CreatedKindOf(out), verb, out.message});
  }
  return out;
}

bool IsPod(const input::Document& document) {
  return document.kind == "Pod" && document.api_version == "v1";
}

}  // namespace

bool Session::MayMutate(const policy::PolicyInfo& policy) {
  return policy.type == nullptr || policy.type->verb != policy::Verb::kValidate;
}

// Evaluates one manifest. With --check-pods, policies see the mutated Namespaces and the
// LimitRanges and ResourceQuotas generated for them.
base::Result<engine::ManifestResult> Session::Judge(
    const engine::Snapshot& snapshot, const input::Document& document, const doc::Value& old_object,
    const engine::ManifestOptions& options, base::Arena& arena,
    std::span<const GeneratedLimit* const> hidden_limits) const {
  if (!options_.check_pods) return values_.Evaluate(snapshot, document, old_object, arena, options);
  const NamespaceOverlay overlay(namespaces_, *options.providers, document, hidden_limits);
  engine::ManifestOptions in_cluster = options;
  in_cluster.providers = &overlay.providers();
  in_cluster.reinvokes_for_plugins = IsPod(document);
  PC_ASSIGN(engine::ManifestResult result,
            values_.Evaluate(snapshot, document, old_object, arena, in_cluster));
  if (options.needs_only_answer ||
      (!overlay.was_used() && !(IsPod(document) && result.answer.mutated)))
    return result;
  // The objects that a run prints or saves must not depend on --check-pods, so mutate the object
  // again without that flag's effects.
  engine::ManifestOptions plain = options;
  plain.only = [&options](const policy::PolicyInfo& policy) {
    return MayMutate(policy) && (!options.only || options.only(policy));
  };
  plain.warnings = nullptr;
  plain.observer = nullptr;
  plain.silences = nullptr;
  plain.validate = false;
  PC_ASSIGN(const engine::ManifestResult printed,
            values_.Evaluate(snapshot, document, old_object, arena, plain));
  result.object = printed.object;
  result.changed = printed.changed;
  result.answer.mutated = printed.answer.mutated;
  result.answer.produced = printed.answer.produced;
  return result;
}

// Returns the path at which the manifest describes the Pod or Job that --check-pods checks, or
// nullopt if it checks none.
std::optional<doc::Path> Session::CheckedPodPath(Visit& visit) const {
  const doc::Value& object = visit.result->answer.object;
  if (!options_.check_pods || !options_.evaluation.warns_of_pods || !object.is_map() ||
      options_.operation == "CONNECT")
    return std::nullopt;
  if (IsPod(visit.document)) return doc::Path();
  if (!FirstObjectOf(object, visit.arena)) return std::nullopt;
  return TemplatePathOf(object, "Job");
}

void Session::AddRefusalsOfPod(Visit& visit, const provider::Providers& providers) const {
  engine::Answer& answer = visit.result->answer;
  engine::ManifestOptions options = OptionsFor(nullptr);
  options.providers = &providers;
  options.defaulting = true;
  input::Diagnostics reported_earlier;
  const doc::Value old_object = OldObject(visit.document, reported_earlier);
  const auto request_of = [&](const doc::Value& pod) {
    return engine::RequestOf(*visit.snapshot, pod, old_object, visit.arena, options);
  };
  const auto request = request_of(visit.document.root);
  const auto defaulted = request_of(answer.object);
  if (!request.ok() || !defaulted.ok()) return;
  const doc::Value& mutated = options_.defaulting ? answer.object : defaulted->object;
  base::ArenaVector<ResultRow> rows(answer.rows.begin(), answer.rows.end(),
                                    base::ArenaAllocator<ResultRow>(visit.arena));
  for (const validation::FieldError& error :
       PluginRefusals(*visit.snapshot, *request, mutated, providers.params, visit.arena)) {
    if (!IsUncertain(error, visit.document, visit.variables.unknown))
      rows.push_back(ValidationFailure(error, visit.document.root, visit.arena));
  }
  answer.rows = {rows.data(), rows.size()};
}

bool Session::StartsRollout(const Visit& visit, const engine::Answer& answer) const {
  if (visit.snapshot == nullptr || (!options_.check_pods && rollout_policies_.empty()) ||
      !IsWorkload(answer.object) || options_.operation == "CONNECT")
    return false;
  // With --check-pods, check the Pod even if the workload fails, because a baseline or an ignore
  // may accept that failure. Results that depend on an unknown variable are withdrawn later.
  if (options_.check_pods) return true;
  return visit.variables.unknown.empty() && answer.allowed && answer.validation.errors.empty() &&
         std::ranges::none_of(answer.rows, report::IsValidationFailure);
}

void Session::AddRollout(Visit& visit, Worker& worker) const {
  visit.rollout_rows.clear();
  visit.creations.clear();
  if (!options_.evaluation.warns_of_pods || !visit.result) return;
  engine::Answer& answer = visit.result->answer;
  if (options_.check_pods && IsPod(visit.document) && CheckedPodPath(visit)) {
    const NamespaceOverlay overlay(namespaces_, worker.outlook.providers(), visit.document,
                                   visit.hidden_limits);
    return AddRefusalsOfPod(visit, overlay.providers());
  }
  if (!StartsRollout(visit, answer)) return;
  RolloutOptions options;
  options.is_advice = !options_.check_pods;
  options.validates = validate_mode() != ValidateMode::kOff;
  // With --validate strict, the template already gets a Pod Security warning, so do not repeat it
  // for the Pod.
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
    worker.offline.TakeDoubts();  // discard these warnings, which would fail --strict
    worker.offline.TakeRivals();
    return;
  }
  const NamespaceOverlay overlay(namespaces_, worker.outlook.providers(), visit.document,
                                 visit.hidden_limits);
  options.engine.providers = &overlay.providers();
  options.engine.lists_all_exceptions = options_.lists_all_exceptions;
  options.engine.silences = visit.silences.is_started() ? &visit.silences : nullptr;
  options.runner = worker.outlook.runner();
  base::ArenaVector<ResultRow> rows(answer.rows.begin(), answer.rows.end(),
                                    base::ArenaAllocator<ResultRow>(visit.arena));
  FollowRollout(*visit.snapshot, answer.object, options, visit.arena, [&](const Creation& made) {
    visit.has_outage = visit.has_outage || made.has_outage;
    visit.creations.push_back(made.object);
    for (const ResultRow& row : made.rejections) {
      const ResultRow result = AsResultOfWorkload(row, made, visit.document, visit.arena);
      const validation::FieldError error{
          .field = {}, .message = row.message, .source = result.stable_path()};
      if (row.policy != &ValidationPolicy() ||
          !IsUncertain(error, visit.document, visit.variables.unknown))
        rows.push_back(result);
    }
    // If a policy already has a result for the workload, do not count another pass for its Pod or
    // Job.
    for (const ResultRow& row : made.others) {
      if (report::IsFinding(row.outcome) ||
          std::ranges::count(answer.rows, row.policy, &ResultRow::policy) == 0)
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
  // The commands that call this function have not validated the workload, so validate it here.
  const auto request = engine::BuildRequest(result.answer.object, {}, {}, types(), arena);
  if (!request.ok() || (!options_.check_pods &&
                        !engine::ValidateObject(*request, false, types(), arena).errors.empty()))
    return;
  Outlook outlook = options_.check_pods ? inputs_.NewOutlook(sink_.secrets())
                                        : inputs_.NewOfflineOutlook(sink_.secrets());
  const NamespaceOverlay overlay(namespaces_, outlook.From(current_->document), current_->document);
  chosen.providers = &overlay.providers();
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
  const NamespaceOverlay overlay(namespaces_, providers, document);
  options.engine.providers = &overlay.providers();
  options.engine.only = trial.only;
  options.engine.first_validation = trial.first_validation;
  base::ArenaVector<ResultRow> rows{base::ArenaAllocator<ResultRow>(arena)};
  FollowRollout(*current_->snapshot, mutated, options, arena, [&](const Creation& made) {
    if (made.object.StringAt("kind") != trial.created_kind) return;
    for (const auto* part : {&made.rejections, &made.others}) {
      for (const ResultRow& row : *part)
        rows.push_back(AsResultOfWorkload(row, made, document, arena));
    }
  });
  const std::span<const ResultRow> in_arena = rows;  // outlives the vector
  return in_arena;
}

}  // namespace portcullis::pipeline
