#include "cli/commands/check_writes.h"

#include <algorithm>
#include <string>
#include <utility>

#include "doc/accessors.h"
#include "migrate/policy_findings.h"
#include "model/policy.h"
#include "webhooks/write_checks.h"

namespace portcullis::cli {
namespace {

// Returns true if the error is in a `generate` rule for a kind whose CRD is missing. The webhook's
// code then assumes that the kind is namespaced, so the error may not occur in a cluster that has
// the CRD.
bool DependsOnMissingCrd(const base::Error& error, const doc::Value& document,
                         const schema::TypeTable& types) {
  const auto is_unknown = [&](const model::Generation& part) {
    return types.FindKind(part.value.StringAt("apiVersion"), part.value.StringAt("kind")) ==
           nullptr;
  };
  const model::Policy decoded = model::DecodePolicy(doc::MapAt(document, "spec"));
  for (std::size_t i = 0; i < decoded.rules.size(); ++i) {
    if (error.path.starts_with("spec.rules[" + std::to_string(i) + "].generate"))
      return std::ranges::any_of(decoded.rules[i].generate.parts(), is_unknown);
  }
  return false;
}

}  // namespace

void CheckWrite(const world::PolicySource& source, const schema::TypeTable& types,
                CheckReport& report) {
  if (!migrate::IsKyvernoDocument(source)) return;
  const doc::Value& document = source.document.root;
  base::ErrorList errors = webhooks::WriteErrors(types, document, /*replaced=*/{});
  const bool may_stay = !errors.empty() && webhooks::WriteErrors(types, document, document).empty();
  for (base::Error& error : errors) {
    const auto has_said_it = [&](const policy::LoadReport::Note& note) {
      return note.is_sure && note.error.path == error.path;
    };
    if (std::ranges::any_of(source.report.notes, has_said_it)) continue;
    error.span = {};
    error.span = world::LocateError(source.document, error);
    if (DependsOnMissingCrd(error, document, types)) {
      error.hint = "if the kind is cluster-scoped, pass its CustomResourceDefinition with --crd";
      report.Note(std::move(error));
    } else if (may_stay) {
      error.message += "; the webhook refuses this policy unless it is already stored";
      report.sink().Warning(error);
    } else {
      report.sink().Error(error);
    }
  }
}

}  // namespace portcullis::cli
