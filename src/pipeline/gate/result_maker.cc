#include "pipeline/gate/result_maker.h"

#include <span>

#include "doc/accessors.h"
#include "doc/path.h"
#include "guide/members.h"
#include "model/cel_spec.h"
#include "policy/common/kinds.h"
#include "policy/kyverno/common/report.h"
#include "world/hints/error_hints.h"

namespace portcullis::pipeline {

namespace {

std::string HelpForMember(const input::Document& document, std::string_view path,
                          const schema::TypeTable& types) {
  const schema::Kind* kind = types.FindKindOf(document.root);
  const auto steps = doc::ParsePath(path);
  if (kind == nullptr || !steps.ok()) return {};
  const std::string help = guide::HelpForPath(*kind, *steps);
  return help.empty() ? help : "error in the policy: " + help;
}

// Returns the CEL variables that the row's expression can read.
std::span<const doc::Value> VariablesOf(const policy::ResultRow& row,
                                        const world::PolicySources& policies) {
  const world::PolicySource* source =
      row.expression.empty() ? nullptr : policies.FindPolicy(*row.policy);
  if (source == nullptr) return {};
  // They stand beside the list of validations, in `spec` or in a classic rule's `validate.cel`.
  const doc::Path path = doc::ParsePath(row.policy_path).value_or({});
  const bool is_in_rule = path.size() >= 3 && path[1].key == "rules";
  const doc::Path holder =
      is_in_rule ? doc::Path{path[0], path[1], path[2], "validate", "cel"} : doc::Path{"spec"};
  return model::CelSpec(doc::ValueAt(source->document.root, holder)).variables();
}

}  // namespace

report::Result ResultMaker::Make(const input::Document& document, const policy::ResultRow& row,
                                 policy::Outcome outcome, world::PolicySources& policies,
                                 const schema::TypeTable& types, bool with_source,
                                 bool is_deletion) {
  report::Result out;
  static_cast<policy::ResultRow&>(out) = row;
  out.outcome = outcome;
  out.place = document.LocateField(row.path);
  out.policy_place = policies.Locate(*row.policy, row.policy_path);
  out.texts = TextsOf(*row.policy, policies);
  if (with_source) {
    out.source = input::LineOfMember(document, row.path);
    // What no object of the kind can have is no advice to its author.
    if (out.source.missing != 0) out.help = HelpForMember(document, row.path, types);
    if (out.help.empty() && outcome == policy::Outcome::kError) {
      out.help = world::HintForError(row, types.FindKindOf(document.root), policies);
    }
    // The message of an ImageValidatingPolicy does not say why its attestors refused an image.
    for (const auto& [name, text] : row.properties) {
      if (out.help.empty() && name == policy::kyverno::kVerificationErrors) out.help = text;
    }
    // An object fails a DeletingPolicy if it is kept, so a remedy would get it deleted.
    if (row.policy->type != nullptr && row.policy->type->verb == policy::Verb::kDelete) return out;
    // Those of the program itself say in their messages what to write.
    if (out.help.empty() && !row.policy->span.file.empty()) {
      out.help = remedies_.For(row, types.FindKindOf(document.root), out.source.missing, out.texts,
                               VariablesOf(row, policies), is_deletion);
    }
  }
  return out;
}

const report::PolicyTexts* ResultMaker::TextsOf(const policy::PolicyInfo& policy,
                                                world::PolicySources& policies) {
  const auto [at, is_new] = texts_.try_emplace(&policy);
  if (is_new) {
    const world::PolicySource* source = policies.Find(policy.span);
    const doc::Value* annotations =
        source == nullptr ? nullptr
                          : doc::LookupKeys(source->document.root, {"metadata", "annotations"});
    if (annotations != nullptr) {
      at->second.title = annotations->StringAt("policies.kyverno.io/title");
      at->second.description = annotations->StringAt("policies.kyverno.io/description");
    }
  }
  return &at->second;
}

}  // namespace portcullis::pipeline
