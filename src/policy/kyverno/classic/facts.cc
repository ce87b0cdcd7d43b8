// Summarizes a kyverno.io policy for the background controllers: the types of its rules, which
// parts of a request they read, and when its generate and mutate-existing rules run. In the code, a
// "hole" is a `{{ }}` variable and a "query" is a JMESPath expression.

#include "policy/kyverno/classic/facts.h"

#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "doc/accessors.h"
#include "doc/edit.h"
#include "jmespath/jmespath.h"
#include "model/policy.h"
#include "pattern/anchor.h"
#include "policy/kyverno/classic/match.h"
#include "policy/kyverno/classic/policy_checks.h"
#include "policy/kyverno/classic/request_conditions.h"
#include "policy/kyverno/common/objects.h"
#include "variables/template.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;

// Says what a JMESPath expression is applied to: the rule's variables, or a value such as an API
// response.
enum class QueryRoot : std::uint8_t { kVariables, kValue };

Reads ReadsOfQuery(const jmespath::Expression& expression, QueryRoot root) {
  Reads out{.clock = expression.reads_clock(), .random = expression.is_random()};
  if (root == QueryRoot::kValue) return out;
  if (expression.reads_whole_root()) out |= Reads::WholeRequest();
  for (const jmespath::KeyPath& path : expression.root_paths()) out |= ReadsOf(path);
  return out;
}

// Parses a JMESPath expression that may contain `{{ }}` variables, by replacing each variable with
// a placeholder.
base::Result<jmespath::Expression> ParseAroundVariables(std::string_view text) {
  base::Arena arena;
  const auto compiled = variables::Template::Compile(Value::String(text), {}, arena);
  const auto parse_with = [&](std::string_view stand_in) {
    std::string filled(text);
    for (const variables::Hole& hole : compiled.holes()) {
      if (const std::size_t at = filled.find(hole.text); at != std::string::npos)
        filled.replace(at, hole.text.size(), stand_in);
    }
    return jmespath::Expression::Parse(filled);
  };
  auto parsed = parse_with(jmespath::kHole);
  if (parsed.ok()) return parsed;
  // Try again with a number as the placeholder, because the usual one is invalid inside a JSON
  // literal.
  if (auto in_literal = parse_with("0"); in_literal.ok()) return in_literal;
  return parsed;
}

// Returns what a JMESPath expression reads. The reads of any `{{ }}` variables in it are counted
// separately.
Reads ReadsOfQuery(std::string_view text, QueryRoot root) {
  if (const auto parsed = ParseAroundVariables(text); parsed.ok())
    return ReadsOfQuery(*parsed, root);
  base::Arena arena;
  const bool is_fixed =
      variables::Template::Compile(Value::String(text), {}, arena).holes().empty();
  return is_fixed || root == QueryRoot::kValue ? Reads() : Reads::WholeRequest();
}

std::string_view TextBetweenBraces(const variables::Hole& hole) {
  constexpr std::size_t kBraces = 2;
  return std::string_view(hole.text).substr(kBraces, hole.text.size() - 2 * kBraces);
}

Reads ReadsOfVariables(const Value& part) {
  base::Arena arena;
  const auto compiled = variables::Template::Compile(part, {}, arena);
  Reads out;
  for (const variables::Hole& hole : compiled.holes()) {
    if (hole.expression != nullptr) {
      out |= ReadsOfQuery(*hole.expression, QueryRoot::kVariables);
    } else if (hole.error.empty()) {
      out |= ReadsOfQuery(TextBetweenBraces(hole), QueryRoot::kVariables);
    }
  }
  return out;
}

// Returns what the `jmesPath` fields of the `context` entries in `holder` read. Those expressions
// are written without `{{ }}`.
Reads ReadsOfEntryQueries(const Value& holder) {
  Reads out;
  for (const Value& entry : doc::Items(holder, "context")) {
    for (const std::string_view source :
         {"variable", "apiCall", "globalReference", "imageRegistry"}) {
      const Value body = MapAt(entry, source);
      const bool has_value = source != "variable" || doc::Member(body, "value") != nullptr;
      if (const std::string_view query = body.StringAt("jmesPath"); !query.empty())
        out |= ReadsOfQuery(query, has_value ? QueryRoot::kValue : QueryRoot::kVariables);
    }
  }
  return out;
}

// Returns what the `jmesPath` fields and `foreach` lists read in a rule, including its loops and
// targets.
Reads ReadsOfQueries(const model::Rule& rule) {
  Reads out;
  for (const Value& part : rule.Scopes()) {
    out |= ReadsOfEntryQueries(part);
    if (const std::string_view list = part.StringAt("list"); !list.empty())
      out |= ReadsOfQuery(list, QueryRoot::kVariables);
  }
  return out;
}

// Returns true if a pattern has the key `ownerReferences` at any depth, with or without an anchor.
bool NamesOwners(const Value& part) {
  if (part.is_list()) return std::ranges::any_of(part.as_list(), NamesOwners);
  if (!part.is_map()) return false;
  return std::ranges::any_of(part.as_map(), [](const doc::MapEntry& entry) {
    return pattern::ReadAnchor(entry.key.as_string()).key == "ownerReferences" ||
           NamesOwners(entry.value);
  });
}

bool HasPatternForOwners(const model::Check& check) {
  return NamesOwners(check.pattern.value) || NamesOwners(check.any_pattern.value) ||
         std::ranges::any_of(check.loops, HasPatternForOwners);
}

RuleType TypeOfRule(const model::Rule& rule) {
  switch (rule.type) {
    case model::RuleType::kVerifyImages:
      return RuleType::kVerifyImages;
    case model::RuleType::kMutate:
      return RuleType::kMutate;
    case model::RuleType::kMutateExisting:
      return RuleType::kMutateExisting;
    case model::RuleType::kGenerate:
      return RuleType::kGenerate;
    case model::RuleType::kValidate:
      break;
  }
  return RuleType::kValidate;
}

// Records how a `generate` block produces its objects: whether it clones them, keeps them
// synchronized, and leaves them behind when the policy is deleted.
void ReadDownstreams(const model::Generation& generate, FollowUpRule& out) {
  out.synchronizes = generate.synchronizes;
  out.orphans = generate.orphans;
  for (const model::Generation& part : generate.parts()) {
    out.clones_list = out.clones_list || part.clone_list;
    out.has_sources = out.has_sources || out.clones_list || part.clone;
  }
}

// Returns true for a generate or mutate-existing rule.
bool HasFollowUp(const model::Rule& rule) { return rule.generate || !rule.targets.empty(); }

// Returns what a rule reads, including the policy's matchConditions, which hold for all its rules.
Reads ReadsOfFollowUp(const Value& spec, const Value& rule) {
  FieldErrors ignored;
  Reads reads = ReadsOfRule(rule);
  reads |= RequestConditions::Compile(spec, ignored).reads();
  return reads;
}

// Describes a generate or mutate-existing rule, which runs in the background after a request.
// `earlier` describes those that come before it in the policy.
FollowUp FollowUpOf(const Value& spec, const model::Rule& decoded,
                    std::span<const FollowUp> earlier, base::Arena& arena) {
  using match::Operation;
  const Value& rule = decoded.written;
  FollowUp follow_up{
      .rule = {}, .definition = {}, .match = MapAt(rule, "match"), .written = rule, .index = {}};
  FollowUpRule& out = follow_up.rule;
  out.name = decoded.name;
  out.generates = decoded.type == model::RuleType::kGenerate;
  ReadDownstreams(decoded.generate, out);
  const model::Settings settings = model::DecodeSettings(spec);
  out.applies = settings.uses_server_side_apply;
  out.on_existing = settings.RunsOnExisting(decoded);
  out.on_requests = settings.on_admission;
  out.skips_own_requests = decoded.skips_background_requests;

  const Block block = Block::Compile(follow_up.match);
  AddToIndex(block, follow_up.index.emplace());
  out.on_create = false;
  for (const Filter& filter : block.filters()) {
    out.on_create = out.on_create || filter.operations.empty() ||
                    std::ranges::count(filter.operations, Operation::kCreate) != 0;
    out.on_delete = out.on_delete || std::ranges::count(filter.operations, Operation::kDelete) != 0;
  }

  const Reads reads = ReadsOfFollowUp(spec, rule);
  out.SetReads(reads);
  // Reading the resourceVersion counts as reading the old object. An UPDATE request has the version
  // that it replaces, whereas a watch event shows the new one.
  out.reads_old_object = out.reads_old_object || (!out.generates && reads.resource_version);
  const Value* context = doc::Member(rule, "context");
  out.has_random_context =
      context != nullptr && (ReadsOfVariables(*context).random || ReadsOfEntryQueries(rule).random);

  std::vector definition{rule, settings.webhook, Value::Bool(out.on_existing)};
  // An earlier rule can take a trigger from this one, which then stops wanting its objects.
  if (out.synchronizes && spec.StringAt("applyRules") == "One") {
    for (const FollowUp& other : earlier) {
      if (other.rule.generates) definition.push_back(other.written);
    }
  }
  follow_up.definition = doc::MakeList(arena, definition);
  return follow_up;
}

}  // namespace

Reads ReadsOfRule(const Value& rule) {
  const model::Rule decoded = model::DecodeRule(rule);
  Reads out = ReadsOfVariables(rule);
  out |= ReadsOfQueries(decoded);
  for (const std::string_view section : {"match", "exclude"}) {
    const Block block = Block::Compile(MapAt(rule, section));
    for (const Filter& filter : block.filters()) {
      out |= Reads{.request = filter.names_users(),
                   .requester = filter.names_users(),
                   .roles = !filter.roles.empty() || !filter.cluster_roles.empty()};
    }
  }
  out.kind = out.kind || HasPatternForOwners(decoded.validate);
  // An assertion tree has its expressions in its keys, and can reach the whole request.
  if (decoded.validate.assertion) out.requester = out.old_object = true;
  return out;
}

bool FollowUpReadsRequester(const Value& document, const Value& rule) {
  return HasFollowUp(model::DecodeRule(rule)) &&
         ReadsOfFollowUp(MapAt(document, "spec"), rule).requester;
}

std::string SyntaxErrorIn(const Value& part) {
  base::Arena arena;
  const auto compiled = variables::Template::Compile(part, {}, arena);
  std::vector<std::string_view> queries;
  for (const variables::Hole& hole : compiled.holes()) {
    if (hole.expression == nullptr) queries.push_back(TextBetweenBraces(hole));
  }
  if (const std::string_view query = MapAt(part, "variable").StringAt("jmesPath"); !query.empty())
    queries.push_back(query);
  for (const std::string_view query : queries) {
    if (const auto parsed = ParseAroundVariables(query); !parsed.ok())
      return "cannot parse \"" + std::string(query) + "\": " + parsed.error().message;
  }
  return {};
}

PolicyFacts FactsOf(const Value& document, base::Arena& arena) {
  const Value spec = MapAt(document, "spec");
  PolicyFacts out;
  out.allows_scans = model::DecodeSettings(spec).in_background;
  out.schedule = spec.StringAt("schedule");
  out.propagation = spec.StringAt("deletionPropagationPolicy");
  if (const Value* selection = doc::Member(spec, "match")) {
    out.matchers.push_back(spec);
    AddToIndex(Block::Compile(*selection), out.index.emplace());
  }
  for (const model::Rule& rule : model::DecodePolicy(spec).rules) {
    out.rules.emplace(rule.name, TypeOfRule(rule));
    out.matchers.push_back(rule.written);
    if (HasFollowUp(rule)) out.follow_ups.push_back(FollowUpOf(spec, rule, out.follow_ups, arena));
  }
  return out;
}

}  // namespace portcullis::policy::kyverno::classic
