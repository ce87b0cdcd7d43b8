#include "differences/finder.h"

#include <algorithm>
#include <set>

#include "analysis/analysis.h"
#include "base/text.h"
#include "cel/check/environments.h"
#include "differences/facts.h"
#include "differences/mismatch_facts.h"
#include "differences/related_rules.h"
#include "doc/edit.h"
#include "doc/literals.h"
#include "json/json.h"

namespace portcullis::differences {
namespace {

using analysis::FieldOf;
using doc::Value;

base::Error RowError(const Row& row, std::string_view field, std::string message) {
  base::Error error(base::ErrorCode::kInvalid, std::move(message),
                    row.id + "." + std::string(field));
  error.span.file = row.file;
  return error;
}

// Appends to `out` the JSON pointer of each place at which `a` and `b` differ.
void AddChanges(const Value& a, const Value& b, const std::string& pointer,
                std::vector<std::string>& out) {
  if (a.is_map() && b.is_map()) {
    std::set<std::string_view> keys;
    for (const Value& side : {a, b}) {
      for (const doc::MapEntry& entry : side.as_map()) keys.insert(entry.key.as_string());
    }
    for (const std::string_view key : keys)
      AddChanges(FieldOf(a, key), FieldOf(b, key), pointer + "/" + doc::EscapePointerToken(key),
                 out);
  } else if (a.is_list() && b.is_list() && a.size() == b.size()) {
    for (std::size_t i = 0; i < a.size(); ++i)
      AddChanges(a.as_list()[i], b.as_list()[i], pointer + "/" + std::to_string(i), out);
  } else if (!doc::DataEqual(a, b)) {
    out.push_back(pointer);
  }
}

// Returns a text for comparing values regardless of the order of their keys and list items.
std::string Unordered(const Value& value) {
  std::vector<std::string> parts;
  if (value.is_list()) {
    for (const Value& item : value.as_list()) parts.push_back(Unordered(item));
  } else if (value.is_map()) {
    for (const auto& [key, member] : value.as_map())
      parts.push_back(json::ToString(key) + Unordered(member));
  } else {
    return json::ToString(value);
  }
  std::ranges::sort(parts);
  std::string out = "(";
  for (const std::string& part : parts) out.append(part).append(",");
  return out + ")";
}

// Returns the messages and warnings of Kyverno's response and of ours, one on each line.
std::string MessagesOfMismatch(const Value& mismatch) {
  std::string out;
  for (const std::string_view side : {"kyverno", "ours"}) {
    const Value answer = FieldOf(mismatch, side);
    out.append(answer.StringAt("message")).append("\n");
    for (const Value& warning : doc::Items(answer, "warnings")) {
      if (warning.is_string()) out.append(warning.as_string()).append("\n");
    }
  }
  return out;
}

// Returns true if `rule` may have caused the responses whose messages are in `said`. A validation
// must be named in them, unless a match condition has failed: that error from the API server names
// no policy.
bool MayBeAbout(std::string_view said, const Value& rule) {
  return rule.StringAt("type") != "validate" || said.contains(rule.StringAt("policy")) ||
         said.contains("resulted in error");
}

// The CEL variables for a row's `request` expression. `conditions` is computed only for the rows
// that read it.
class MismatchVariables final : public cel::MapActivation {
 public:
  MismatchVariables(const Value& rule, const Value& mismatch, base::Arena& arena)
      : rule_(rule), mismatch_(mismatch), arena_(arena) {}

  bool Resolve(std::string_view name, Value& out) override {
    if (name != "conditions") return MapActivation::Resolve(name, out);
    out = ConditionValues(rule_, mismatch_, arena_);
    return true;
  }

 private:
  Value rule_;
  Value mismatch_;
  base::Arena& arena_;
};

Value EvaluateRow(const cel::Program& program, cel::MapActivation& variables, base::Arena& arena) {
  return cel::Evaluate(program, variables, arena, {.track_cost = false}).value;
}

std::string WhyUnusable(const Value& result) {
  return result.is_error() ? std::string(cel::ErrorMessage(result)) : "its result has another type";
}

}  // namespace

base::Result<Finder> Finder::Compile(const Table& table) {
  const std::shared_ptr<const cel::Env> standard = cel::EnvironmentByName("cel");
  const auto environment = [&](std::initializer_list<std::string_view> variables) {
    auto out = std::make_shared<cel::Env>(standard);
    out->options = standard->options;
    for (const std::string_view name : variables) out->AddVariable(name, &cel::types::kDyn);
    return out;
  };
  const auto of_policies = environment({"rule", "rules", "related"});
  const auto of_requests = environment({"rule", "rules", "found", "m", "matched", "changed",
                                        "reordered", "said", "blamed", "written", "conditions"});
  Finder out;
  for (const Row& row : table.rows()) {
    if (row.policy.empty() && row.request.empty()) continue;
    cel::CompileFailure failure;
    Compiled& compiled = out.rows_.emplace_back();
    compiled.row = &row;
    compiled.policy = cel::Compile(of_policies, row.policy.empty() ? "false" : row.policy, failure);
    if (compiled.policy == nullptr) return RowError(row, "policy", failure.message);
    if (row.request.empty()) continue;
    compiled.request = cel::Compile(of_requests, row.request, failure);
    if (compiled.request == nullptr) return RowError(row, "request", failure.message);
  }
  return out;
}

base::Result<std::vector<Match>> Finder::Find(std::span<const Value> documents, base::Arena& arena,
                                              const SingleVersionKinds& single) const {
  return FindIn(FactsOf(documents, arena, single));
}

base::Result<std::vector<Match>> Finder::FindIn(const Value& rules) const {
  std::vector<Match> out;
  base::Arena scratch;
  std::vector<Value> documents;
  for (const Value& rule : rules.as_list()) documents.push_back(FieldOf(rule, "document"));
  const RelatedRules related_rules(std::move(documents));
  for (std::size_t number = 0; number < rules.size(); ++number) {
    const Value& rule = rules.as_list()[number];
    std::vector<Value> related;
    for (const std::size_t other : related_rules.Of(number))
      related.push_back(rules.as_list()[other]);
    cel::MapActivation variables;
    variables.Bind("rule", rule);
    variables.Bind("related", Value::List(related));
    variables.Bind("rules", rules);
    for (const Compiled& compiled : rows_) {
      scratch.Reset();
      const Value result = EvaluateRow(*compiled.policy, variables, scratch);
      const bool has_details =
          result.is_list() && std::ranges::all_of(result.as_list(), &Value::is_string);
      if (!has_details && !result.is_bool())
        return RowError(
            *compiled.row, "policy",
            "for " + std::string(rule.StringAt("subject")) + ": " + WhyUnusable(result));
      if (has_details ? result.size() == 0 : !result.as_bool()) continue;
      Match& match = out.emplace_back(Match{compiled.row, rule, {}});
      if (!has_details) continue;
      for (const Value& detail : result.as_list()) match.details.emplace_back(detail.as_string());
    }
  }
  return out;
}

base::Result<Judgement> Finder::Judge(const Value& mismatch, base::Arena& arena) const {
  const std::string_view direction = mismatch.StringAt("direction");
  if (std::ranges::count(kDirections, direction) == 0)
    return base::Error(base::ErrorCode::kInvalid, "unknown direction", "direction");
  const Value rules = FactsOf(doc::Items(mismatch, "documents"), arena);
  Judgement out;
  PC_ASSIGN(out.announced, FindIn(rules));
  const Value theirs = FieldOf(FieldOf(mismatch, "kyverno"), "object");
  const Value ours = FieldOf(FieldOf(mismatch, "ours"), "object");
  std::vector<std::string> changes;
  AddChanges(theirs, ours, "", changes);
  const Value changed = doc::MakeStringList(arena, changes);
  const bool is_reordered = !changes.empty() && Unordered(theirs) == Unordered(ours);
  const bool is_written = AreWrittenBy(changes, rules);
  const Value said = doc::MakeString(arena, MessagesOfMismatch(mismatch));
  const Value request = FieldOf(mismatch, "request");
  const std::string resource = ResourceOfKind(FieldOf(request, "object").StringAt("kind"));
  const std::string part = resource + "/" + std::string(request.StringAt("subresource"));
  const auto names_resource = [&](const Value& one) {
    return base::WildcardMatch(one.as_string(), resource) ||
           base::WildcardMatch(one.as_string(), part);
  };
  // A row without a `policy` expression cannot be detected from policy files. The manual announces
  // it to all users, so it is a candidate for every rule.
  std::vector<Match> candidates = out.announced;
  for (const Compiled& compiled : rows_) {
    if (!compiled.row->policy.empty()) continue;
    for (const Value& rule : rules.as_list()) candidates.push_back({compiled.row, rule, {}});
  }
  for (const Match& match : candidates) {
    const Compiled& compiled = *std::ranges::find(rows_, match.row, &Compiled::row);
    if (compiled.request == nullptr || !match.row->Has(direction)) continue;
    MismatchVariables variables(match.rule, mismatch, arena);
    variables.Bind("rule", match.rule);
    variables.Bind("rules", rules);
    variables.Bind("found", doc::MakeStringList(arena, match.details));
    variables.Bind("m", mismatch);
    const bool matched = std::ranges::any_of(doc::Items(match.rule, "resources"), names_resource);
    variables.Bind("matched", Value::Bool(matched));
    variables.Bind("blamed", Value::Bool(matched && MayBeAbout(said.as_string(), match.rule)));
    variables.Bind("changed", changed);
    variables.Bind("written", Value::Bool(is_written));
    variables.Bind("said", said);
    variables.Bind("reordered", Value::Bool(is_reordered));
    const Value result = EvaluateRow(*compiled.request, variables, arena);
    if (!result.is_bool()) {
      out.errors.push_back(match.row->id + ": " + WhyUnusable(result));
    } else if (result.as_bool()) {
      out.covering.push_back(match);
    }
  }
  return out;
}

}  // namespace portcullis::differences
