#include "policy/kyverno/classic/requester_rules.h"

#include <algorithm>

#include "doc/accessors.h"
#include "policy/kyverno/classic/condition_reading.h"
#include "policy/kyverno/classic/match.h"
#include "policy/kyverno/classic/request_conditions.h"
#include "policy/kyverno/classic/value_origins.h"

namespace portcullis::policy::kyverno::classic {
namespace {

Origin OriginOfConditions(const doc::Value& conditions, const ValueOrigins& origins) {
  Origin out;
  for (const doc::Value& condition : EachCondition(conditions)) {
    for (const std::string_view side : {"key", "value"})
      out |= origins.Of(doc::FieldAt(condition, side));
  }
  return out;
}

// Returns what the result of a check depends on.
Origin OriginOfCheck(const model::Check& check, const ValueOrigins& origins) {
  if (check.form == model::Check::Form::kDeny)
    return OriginOfConditions(doc::FieldAt(check.deny.value, "conditions"), origins);
  if (check.form != model::Check::Form::kLoops) return {.depends_on_content = true};
  Origin out;
  for (const model::Check& loop : check.loops) {
    const ValueOrigins inner = origins.InLoop(loop.value);
    out |= origins.OfList(loop.value);
    out |= OriginOfConditions(doc::FieldAt(loop.value, "preconditions"), inner);
    out |= OriginOfCheck(loop, inner);
  }
  return out;
}

}  // namespace

bool DeniesRequester(const model::Rule& rule, const Reads& of_policy) {
  if (of_policy.object || of_policy.old_object) return false;
  const Origin origin = OriginOfCheck(rule.validate, ValueOrigins().WithContext(rule.written));
  if (origin.depends_on_content) return false;
  bool depends_on_requester = origin.depends_on_requester || of_policy.requester;
  for (const std::string_view section : {"match", "exclude"}) {
    const Block block = Block::Compile(doc::MapAt(rule.written, section));
    for (const Filter& filter : block.filters()) {
      if (filter.has_selector || !filter.annotations.empty()) return false;
      depends_on_requester = depends_on_requester || filter.names_users();
    }
  }
  return depends_on_requester;
}

bool DeniesRequester(const model::Rule& rule, const doc::Value& spec) {
  FieldErrors ignored;
  return DeniesRequester(rule, RequestConditions::Compile(spec, ignored).reads());
}

bool IsUpkeep(const match::AdmissionRequest& request) {
  const std::string_view user = request.user_info.StringAt("username");
  return std::ranges::any_of(kComponentUserPrefixes,
                             [&](std::string_view prefix) { return user.starts_with(prefix); }) ||
         !doc::FieldAt(request.old_object, {"metadata", "deletionTimestamp"}).is_null();
}

}  // namespace portcullis::policy::kyverno::classic
