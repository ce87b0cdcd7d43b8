#include "world/error_hints.h"

#include <algorithm>

#include "doc/accessors.h"
#include "guide/error_help.h"
#include "guide/variable_help.h"
#include "policy/common/family.h"

namespace portcullis::world {
namespace {

// Whether the policy declares a parameter, but was evaluated without one.
bool HasNullParams(const policy::ResultRow& row, const PolicySources& sources) {
  const PolicySource* policy = sources.FindPolicy(*row.policy);
  if (policy == nullptr || !doc::FieldAt(policy->document.root, {"spec", "paramKind"}).is_map())
    return false;
  return std::ranges::none_of(sources.all(), [&](const PolicySource& source) {
    const input::Document& binding = source.document;
    const doc::Value spec = doc::MapAt(binding.root, "spec");
    return binding.role == input::DocumentRole::kNativeBinding &&
           spec.StringAt("policyName") == row.policy->name &&
           (row.binding.empty() || binding.name() == row.binding) &&
           doc::FieldAt(spec, "paramRef").is_map();
  });
}

}  // namespace

std::string HintForError(const policy::ResultRow& row, const schema::Kind* kind,
                         const PolicySources& sources) {
  if (row.policy->type != nullptr && row.policy->type->has_rules) {
    if (std::string help = guide::HelpForAbsentKey(row.message, kind); !help.empty()) return help;
  }
  return guide::HelpForEvaluation(row.message, row.expression, row.path, row.value,
                                  HasNullParams(row, sources));
}

}  // namespace portcullis::world
