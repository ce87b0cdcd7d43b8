#include "webhooks/housekeeping.h"

#include <cstddef>
#include <map>
#include <utility>

#include "base/join.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "engine/review.h"
#include "policy/common/context.h"
#include "policy/common/field_errors.h"
#include "policy/native/common/invocation.h"
#include "policy/native/common/scope.h"
#include "provider/providers.h"
#include "webhooks/risks.h"
#include "yaml/yaml.h"

namespace portcullis::webhooks {
namespace {

using doc::Value;

bool IsNeverDenied(const HousekeepingEntry& entry) {
  return entry.effect == HousekeepingEffect::kNeverDenied;
}

// Returns a CEL expression that is true if the entry's rule matches the request, and the request
// has the fields that the entry's condition reads.
std::string SameTargetAs(const HousekeepingEntry& entry) {
  const match::AdmissionRequest& example = entry.example;
  std::vector<std::string> parts;
  if (!entry.is_for_any_resource) {
    parts.push_back("request.resource.group == '" + std::string(example.resource.group) +
                    "' && request.resource.resource == '" + std::string(example.resource.resource) +
                    "' && (has(request.subResource) ? request.subResource : '') == '" +
                    std::string(example.sub_resource) + "'");
  }
  if (!entry.is_for_any_operation) {
    parts.push_back("request.operation == '" +
                    std::string(match::OperationName(example.operation)) +
                    "' && oldObject != null && has(request.userInfo.username)");
  }
  return base::Join(parts, " && ");
}

// Returns a CEL expression that is true if an update changes nothing but `field`, which is `status`
// or a field of `metadata` or `spec`. It ignores `managedFields`, which the API server writes
// itself, and `resourceVersion`, which the API server checks after the mutations.
std::string ChangesOnly(std::string_view field) {
  const std::string name = "'" + std::string(field) + "'";
  return "[object, oldObject].all(o, o.all(p, p == " + name +
         " || object[?p] == oldObject[?p] || p in ['metadata', 'spec'] && o[p].all(k, k in [" +
         name + ", 'managedFields', 'resourceVersion'] || object[?p][?k] == oldObject[?p][?k])))";
}

HousekeepingEntry ReadEntry(const Value& written) {
  HousekeepingEntry entry;
  entry.sender = written.StringAt("sender");
  entry.change = written.StringAt("change");
  entry.blocked = written.StringAt("blocked");
  if (written.StringAt("effect") == "never-denied") entry.effect = HousekeepingEffect::kNeverDenied;
  entry.example = *engine::ReadRequest(doc::FieldAt(written, "example"));
  const match::AdmissionRequest& example = entry.example;
  entry.rule = {{std::string(example.resource.group)},
                {std::string(example.resource.version)},
                {{std::string(example.resource.resource), std::string(example.sub_resource)}},
                {},
                match::BitOf(example.operation),
                example.ns.empty() ? match::Scope::kCluster : match::Scope::kNamespaced};
  entry.condition = written.StringAt("condition");
  if (const std::string_view field = written.StringAt("changes"); !field.empty())
    entry.condition += " && " + ChangesOnly(field);
  entry.is_for_any_operation = doc::BoolAt(written, "anyOperation");
  if (entry.is_for_any_operation) {
    using enum match::Operation;
    entry.rule.operations = static_cast<std::uint8_t>(
        match::BitOf(kCreate) | match::BitOf(kUpdate) | match::BitOf(kDelete));
  }
  entry.is_for_any_resource = doc::BoolAt(written, "anyResource");
  if (entry.is_for_any_resource)
    entry.rule = {{"*"}, {"*"}, {{"*", "*"}}, {}, entry.rule.operations, match::Scope::kAny};
  return entry;
}

struct ParsedHousekeeping {
  ParsedHousekeeping() {
    const Value written = *yaml::Parse(HousekeepingYaml(), arena);
    for (const Value& entry : written.as_list()) entries.push_back(ReadEntry(entry));
  }

  base::Arena arena;
  std::vector<HousekeepingEntry> entries;
};

// Holds the compiled match condition of each never-denied entry, at the entry's index in the table.
struct CompiledHousekeeping {
  CompiledHousekeeping() {
    for (const HousekeepingEntry& entry : HousekeepingTable()) {
      std::vector<Value> written;
      if (IsNeverDenied(entry)) {
        const doc::MapEntry members[] = {
            {Value::String("name"), Value::String("housekeeping")},
            {Value::String("expression"), Value::String(entry.condition)}};
        written.push_back(doc::MakeMap(arena, members));
      }
      policy::native::PolicyScope scope(false);
      policy::FieldErrors errors;
      conditions.emplace_back().match_conditions =
          policy::native::LoadMatchConditions(scope, doc::MakeList(arena, written), {}, errors);
    }
  }

  base::Arena arena;
  std::vector<policy::native::PolicyCore> conditions;
};

// Returns true if the request meets the condition of the never-denied entry at this index of the
// table.
bool FitsEntry(std::size_t number, match::AdmissionRequest request, base::Arena& arena) {
  static const CompiledHousekeeping& compiled = *new CompiledHousekeeping;
  const provider::Providers none;
  policy::RequestContext context(request, none, &schema::TypeTable::Builtin(), arena);
  policy::native::MatchedView view;
  view.kind = request.kind;
  view.resource = request.resource;
  view.object = request.object;
  view.old_object = request.old_object;
  view.request = context.RequestValue(view.kind, view.resource);
  return policy::native::EvaluateMatchConditions(compiled.conditions[number], {}, view, context)
             .state == policy::ConditionsResult::State::kTrue;
}

// Returns rules for those of the entry's requests that `rules` match. They name no resource that
// `rules` lack.
std::vector<match::Rule> RulesFor(const HousekeepingEntry& entry,
                                  std::span<const match::Rule> rules) {
  std::vector<match::Rule> out;
  for (match::Rule rule : rules) {
    if (!Overlap(rule, entry.rule)) continue;
    if (!entry.is_for_any_resource) return {entry.rule};
    rule.operations = entry.rule.operations;
    out.push_back(std::move(rule));
  }
  return out;
}

// Returns the rules and match condition for the entries that `is_wanted` accepts and that `rules`
// match.
template <typename Predicate>
HousekeepingMatch EntriesAmong(std::span<const match::Rule> rules, const Predicate& is_wanted) {
  HousekeepingMatch out;
  // Groups the entries' conditions by their test of the resource and operation.
  std::map<std::string, std::vector<std::string_view>> conditions;
  for (const HousekeepingEntry& entry : HousekeepingTable()) {
    if (entry.condition.empty() || !is_wanted(entry)) continue;
    const std::vector<match::Rule> own = RulesFor(entry, rules);
    if (own.empty()) continue;
    std::vector<std::string_view>& same_target = conditions[SameTargetAs(entry)];
    if (same_target.empty()) out.rules.insert(out.rules.end(), own.begin(), own.end());
    same_target.push_back(entry.condition);
  }
  out.condition = base::Join(conditions, " || ", [](const auto& item) {
    return item.first + " && (" + base::Join(item.second, " || ") + ")";
  });
  return out;
}

}  // namespace

std::span<const HousekeepingEntry> HousekeepingTable() {
  static const ParsedHousekeeping& parsed = *new ParsedHousekeeping;
  return parsed.entries;
}

const HousekeepingEntry* FindNeverDenied(const match::AdmissionRequest& request,
                                         base::Arena& arena) {
  const std::span<const HousekeepingEntry> table = HousekeepingTable();
  for (std::size_t i = 0; i < table.size(); ++i) {
    if (IsNeverDenied(table[i]) && table[i].rule.MatchesResource(request, request.resource) &&
        FitsEntry(i, request, arena))
      return &table[i];
  }
  return nullptr;
}

HousekeepingMatch HousekeepingAmong(std::span<const match::Rule> rules, bool for_any_resource) {
  return EntriesAmong(rules, [&](const HousekeepingEntry& entry) {
    return for_any_resource || !entry.is_for_any_resource;
  });
}

HousekeepingMatch NeverDeniedAmong(std::span<const match::Rule> rules) {
  return EntriesAmong(rules, IsNeverDenied);
}

}  // namespace portcullis::webhooks
