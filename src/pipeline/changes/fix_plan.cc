// Decides which mutations `apply --fix` writes back to a manifest. It applies the policies until
// the object stops changing, and leaves out those that are not idempotent. It refuses unsafe
// results, such as one that the API server would reject.

#include "pipeline/changes/fix_plan.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "analysis/effects.h"
#include "json/json.h"
#include "pipeline/changes/assumed_namespace.h"
#include "pipeline/changes/fix_images.h"
#include "pipeline/session/validation_results.h"
#include "policy/common/kinds.h"
#include "world/object_checks.h"

namespace portcullis::pipeline {
namespace {

using engine::ManifestResult;
using PolicyList = std::vector<const policy::PolicyInfo*>;

// Applies a chosen set of mutating policies to one object, once or until it stops changing.
class FixPlanner {
 public:
  // `default_namespace` overrides the namespace that is assumed for an object without one.
  FixPlanner(Session& session, const input::Document& document, base::Arena& arena,
             std::string_view default_namespace = {})
      : session_(session),
        document_(document),
        arena_(arena),
        default_namespace_(default_namespace) {}

  // Applies the policies in `listed` if `only_listed` is true, and all other policies otherwise.
  // Each round runs at a later simulated time, which exposes policies that write timestamps.
  ManifestResult Apply(const doc::Value& object, const PolicyList& listed, bool only_listed,
                       int round) {
    input::Document changed = document_;
    changed.root = object;
    Session::Trial trial;
    trial.only = [&](const policy::PolicyInfo& policy) {
      // Autogen rules have a PolicyInfo of their own, so addresses cannot be compared.
      return std::ranges::any_of(listed, [&](const policy::PolicyInfo* other) {
               return other->name == policy.name && other->ns == policy.ns &&
                      other->type == policy.type;
             }) == only_listed;
    };
    trial.round = round;
    trial.for_output = true;
    trial.default_namespace = default_namespace_;
    ManifestResult result = session_.Try(changed, trial, arena_);
    result.object = WithoutVerificationNotes(object, result.object, arena_);
    return result;
  }

  // Applies the policies until the object stops changing. One policy's change may trigger another
  // policy, so a few rounds are normal. Returns false if the object still changes after kMaxRounds.
  bool Settle(ManifestResult& result, const PolicyList& listed, bool only_listed) {
    constexpr int kMaxRounds = 5;
    const auto apply = [&](const doc::Value& object, int round) {
      const ManifestResult next = Apply(object, listed, only_listed, round);
      if (!doc::DataEqual(next.object, object)) result = next;
      return next.object;
    };
    return analysis::Settle(result.object, kMaxRounds, apply).is_at_rest;
  }

  // Returns the policies that keep changing the object even when applied alone. If there are none,
  // returns all policies that changed the object, because they do so in combination.
  PolicyList Repeating(const ManifestResult& unsettled) {
    PolicyList active;
    PolicyList alone;
    for (const policy::ResultRow& row : unsettled.answer.rows) {
      if (row.outcome != policy::Outcome::kPass || row.object.is_null() ||
          std::ranges::contains(active, row.policy))
        continue;
      active.push_back(row.policy);
      ManifestResult trial = unsettled;
      if (!Settle(trial, {row.policy}, true)) alone.push_back(row.policy);
    }
    return alone.empty() ? active : alone;
  }

 private:
  Session& session_;
  const input::Document& document_;
  base::Arena& arena_;
  std::string_view default_namespace_;
};

// Returns true if the manifest names no namespace, and the fixed object would be different in a
// namespace other than the assumed one.
bool DependsOnAssumedNamespace(Session& session, const input::Document& document,
                               const PolicyList& excluded, const doc::Value& fixed,
                               base::Arena& arena) {
  if (!session.AssumesNamespace(document)) return false;
  const auto fixed_in = [&](std::string_view ns) {
    FixPlanner planner(session, document, arena, ns);
    ManifestResult result = planner.Apply(document.root, excluded, false, 0);
    planner.Settle(result, excluded, false);
    return result.object;
  };
  return DiffersByNamespace(fixed, fixed_in(kOtherNamespace), [&] { return fixed_in({}); });
}

std::size_t Occurrences(std::string_view text, std::string_view part) {
  std::size_t count = 0;
  for (std::size_t at = text.find(part); at != std::string_view::npos; at = text.find(part, at + 1))
    ++count;
  return count;
}

// Returns true if the change overwrites a Flux variable (`${VAR}`), or copies one cluster's value
// of the variable into the file.
bool HardcodesVariable(const input::Document& document, const doc::Value& object,
                       const project::Substituted& variables, base::Arena& arena) {
  constexpr std::size_t kDistinctive = 3;  // shorter values appear by coincidence
  const std::string before = json::ToString(document.written);
  const std::string after =
      json::ToString(engine::RelativeToWritten(document.written, document.root, object, arena));
  return Occurrences(after, "${") < Occurrences(before, "${") ||
         std::ranges::any_of(
             variables.inserted,
             [&](const std::string& value) {
               return value.size() >= kDistinctive && value != "true" && value != "false" &&
                      Occurrences(after, value) > Occurrences(before, value);
             });
}

}  // namespace

std::optional<ManifestResult> PlanFix(Session& session, const input::Document& document,
                                      const ManifestResult& first, base::Arena& arena,
                                      DiagnosticSink& sink) {
  const auto report = [&](input::Severity severity, const std::string& message, const char* hint) {
    base::Error error(base::ErrorCode::kInvalid, "not fixed: " + message);
    error.span = document.Locate({});
    error.hint = hint;
    sink.Add(error, severity);
    return std::nullopt;
  };
  if (document.is_in_encrypted_text) {
    return report(input::Severity::kWarning,
                  "the file is encrypted with SOPS, and any edit would break its MAC",
                  "make the change with `sops edit`");
  }
  if (session.reader().found().HasActions(document.input))
    return report(input::Severity::kWarning, "the file is a template", "edit it manually");
  FixPlanner planner(session, document, arena);
  PolicyList excluded = PoliciesThatMustNotPin(first.answer.rows, session.policies());
  ManifestResult result = first;
  result.object = WithoutVerificationNotes(document.root, first.object, arena);
  if (!excluded.empty()) {
    const doc::Value pinned = result.object;
    result = planner.Apply(document.root, excluded, false, 0);
    if (!doc::DataEqual(pinned, result.object)) {
      report(input::Severity::kWarning,
             "an image failed verification, so the policies that verify images were left out",
             "digests are written once all images of the object verify");
    }
  }
  while (!planner.Settle(result, excluded, false)) {
    const PolicyList repeating = planner.Repeating(result);
    if (repeating.empty())
      return report(input::Severity::kError, "the mutations are not idempotent", "");
    for (const policy::PolicyInfo* policy : repeating) {
      report(input::Severity::kError,
             policy->kind + " " + policy->name +
                 " is not idempotent: it changes the object on every run",
             "add a precondition that skips objects that already have the change");
      excluded.push_back(policy);
    }
    result = planner.Apply(document.root, excluded, false, 0);
  }
  if (doc::DataEqual(result.object, document.root)) return std::nullopt;
  if (DependsOnAssumedNamespace(session, document, excluded, result.object, arena)) {
    return report(input::Severity::kError,
                  "the change depends on the namespace, and the manifest has none",
                  "set metadata.namespace, or pass --default-namespace NAME");
  }
  if (const auto check = world::CheckChangedObject(result.object, session.types());
      !check.refusal.empty()) {
    return report(input::Severity::kError,
                  "the API server would reject the result: " + check.refusal, "");
  }
  const project::Substituted& variables = session.variables();
  const bool is_withdrawn = std::ranges::any_of(
      first.answer.rows,
      [](const policy::ResultRow& row) { return !row.object.is_null() && row.is_withdrawn; });
  if (variables.scope != nullptr &&
      (is_withdrawn || HardcodesVariable(document, result.object, variables, arena))) {
    return report(input::Severity::kError, "the change depends on the value of a Flux variable",
                  "edit the manifest or the variable manually");
  }
  if (session.validate_mode() == ValidateMode::kOff) return result;
  if (const std::string error =
          NewValidationError(document.root, result.object, session.types(), arena);
      !error.empty()) {
    // With --validate=strict the invalid object is a failed result, which sets the exit status.
    const bool has_failed =
        session.validate_mode() == ValidateMode::kStrict &&
        std::ranges::any_of(first.answer.rows, [](const policy::ResultRow& row) {
          return row.policy == &ValidationPolicy() && row.outcome == policy::Outcome::kFail;
        });
    return report(has_failed ? input::Severity::kWarning : input::Severity::kError,
                  "the API server would reject the result: " + error,
                  "correct the policy, or pass --validate=off to write the result anyway");
  }
  return result;
}

}  // namespace portcullis::pipeline
