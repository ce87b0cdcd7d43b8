// This part of Session reports unresolved Flux variables (docs/gitops.md). An object with such a
// variable is always recorded as unchecked, unless no check can read the object.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>

#include "base/join.h"
#include "baseline/check_reads.h"
#include "baseline/digests.h"
#include "baseline/violation_list.h"
#include "pipeline/cluster/workloads.h"
#include "pipeline/session/session.h"
#include "pipeline/session/unknown_values.h"
#include "project/gitops/releases.h"

namespace portcullis::pipeline {
namespace {

// Returns true if a selector, the authorizer, a binding or a policy's lookup may read objects of
// the document's kind.
bool IsAskedFor(const input::Document& document, const world::PolicyReads& reads,
                const schema::TypeTable& types) {
  const std::string_view name = document.kind;
  const schema::Kind* kind = types.FindKind(document.api_version, name);
  if (name == "Namespace" || name == "CustomResourceDefinition") return true;
  if (document.api_version.starts_with("rbac.authorization.k8s.io/")) return true;
  if (reads.IsParam(document.api_version, name)) return true;
  return std::ranges::any_of(reads.resources(), [kind](const auto& item) {
    const world::ResourceRead& read = item.first;
    return read.resource.empty() ||
           (kind != nullptr && read.group == kind->group && read.resource == kind->plural);
  });
}

}  // namespace

void Session::ReportVariables(Visit& visit) {
  for (const base::Error& refusal : visit.flux_refusals) sink_.Warning(refusal);
  for (const project::UnknownField& field : visit.variables.unknown) {
    std::erase_if(visit.server_warnings, [&](const apiserver::Warning& warning) {
      return warning.text.starts_with(doc::RenderPath(field.path) + ": ");
    });
  }
  const project::VariableScope* scope = visit.variables.scope;
  if (scope == nullptr || scope->mode != project::VariableScope::Mode::kTypedFields) return;
  if (!scope->files.empty()) return;  // only some of its releases lack postBuild
  base::Error warning(
      base::ErrorCode::kNotFound,
      "the object uses ${...}, but no Flux Kustomization with postBuild includes it");
  warning.hint = "it only deploys after substitution; pass the values with --flux-var NAME=VALUE";
  warning.span = visit.document.Locate({});
  sink_.Notice(warning);
  AddGap(visit, {project::Gap::kVariable, "no-post-build", warning.message});
}

bool Session::MayBeRead(Visit& visit) {
  const input::Document& document = visit.document;
  const auto may_change_kind = [](const project::UnresolvedVariable& variable) {
    return variable.path.size() == 1;
  };
  if (validate_mode() >= ValidateMode::kStrict ||
      IsAskedFor(document, inputs_.builder().reads(), types()) ||
      (options_.check_pods &&
       (IsWorkload(document.root) || document.kind == "Pod" || document.kind == "LimitRange")) ||
      project::IsRelease(document.api_version, document.kind) ||
      std::ranges::any_of(visit.variables.unresolved, may_change_kind))
    return true;
  auto request = engine::BuildRequest(document.root, {}, {}, types(), visit.arena);
  if (!request.ok()) return true;
  base::ArenaVector<std::uint32_t> candidates{base::ArenaAllocator<std::uint32_t>(visit.arena)};
  // Try every operation, because a Values file can choose any of them.
  for (std::size_t operation = 0; operation < match::kOperationCount; ++operation) {
    request->operation = static_cast<match::Operation>(operation);
    for (const engine::PolicySet::Member& family : set().families())
      family.index.Find(*request, candidates);
  }
  return !candidates.empty() || !visit.result->answer.rows.empty();
}

std::string Session::ReadBySkippedRules(Visit& visit) {
  // The text is needed only for a digest. Baselines use the digest, and so does `diff` with
  // `strict` or `failOn`.
  if (options_.apply.baseline.empty() && !options_.strict && options_.apply.fail_on.empty())
    return {};
  const project::VariableScope* scope = visit.variables.scope;
  const doc::Value object = baseline::WithoutSecretValues(
      scope == nullptr || scope->secrets.empty()
          ? visit.document.root
          : project::WithoutSecretVariables(visit.unsubstituted, *scope, visit.arena),
      visit.arena);
  std::set<std::string> texts;
  for (const policy::ResultRow& row : visit.result->answer.rows) {
    if (!row.is_withdrawn) continue;
    const world::PolicySource* source = policies().Find(row.policy->span);
    const baseline::Check check{.rule = std::string(row.rule),
                                .kind = std::string(visit.document.kind),
                                .with_conditions = true};
    const baseline::ReadFields reads =
        baseline::ReadsOf(source == nullptr ? doc::Value::EmptyMap() : source->document.root, check)
            .object;
    texts.insert(reads.Text(baseline::WithoutImageVersions(object, reads, visit.arena)));
  }
  return base::Join(texts, "\n");
}

void Session::AccountForVariables(Visit& visit) {
  visit.is_unchecked = MayBeRead(visit);
  if (!visit.is_unchecked) return;
  const project::Substituted& variables = visit.variables;
  const bool has_skips =
      !variables.unknown.empty() && WithdrawUnknownResults(*this, visit.document, variables.unknown,
                                                           *visit.result, visit.arena, sink_);
  const std::string unread = ReadBySkippedRules(visit);
  for (const project::UnresolvedVariable& variable : variables.unresolved) {
    const std::string field =
        baseline::StablePath(visit.document.root, doc::RenderPath(variable.path));
    const auto unknown =
        std::ranges::find(variables.unknown, variable.path, &project::UnknownField::path);
    const std::string code =
        unknown == variables.unknown.end() ? "uncertain" : "unknown:" + unknown->variable;
    AddGap(visit, {.gap = project::Gap::kVariable,
                   .code = code + " at " + field,
                   .text = field + ": " + variable.reason,
                   .verbatim = {unread}});
  }
  if (has_skips) return;
  for (const project::UnresolvedVariable& variable : variables.unresolved) {
    base::Error warning(base::ErrorCode::kNotFound, "not fully checked: " + variable.reason);
    warning.span = visit.document.Locate(variable.path);
    warning.hint = "define variables in postBuild, or pass --flux-var NAME=VALUE";
    sink_.Notice(warning);
  }
}

}  // namespace portcullis::pipeline
