#include "validation/custom/cel_rules.h"

#include <algorithm>
#include <cmath>

#include "absl/container/flat_hash_map.h"
#include "cel/check/environments.h"
#include "cel/check/schema_types.h"
#include "cel/eval/value_ops.h"
#include "doc/edit.h"
#include "go/encoding.h"
#include "go/text.h"
#include "go/time.h"
#include "validation/custom/formats.h"
#include "validation/custom/keywords.h"

namespace portcullis::validation {
namespace {

constexpr std::string_view kNoFurtherRules = "no further validation rules will be run";

std::span<const doc::Value> RulesOf(const schema::Schema& schema) {
  return schema.constraints == nullptr
             ? std::span<const doc::Value>()
             : doc::Items(*schema.constraints, "x-kubernetes-validations");
}

// Returns the CEL environment for rules. The API server type-checks rules when the CRD is created.
// Here `self` has the type `dyn`, so that one compiled program serves every schema node with the
// same rule.
std::shared_ptr<const cel::Env> RuleEnvironment(bool optional_old) {
  auto env = std::make_shared<cel::Env>(cel::KubernetesBase());
  env->options.homogeneous_aggregates = false;
  env->AddVariable("self", &cel::types::kDyn);
  env->AddVariable("oldSelf", optional_old ? &cel::types::kOptional : &cel::types::kDyn);
  return env;
}

struct CompiledRule {
  std::shared_ptr<const cel::Program> program;
  std::string error;
};

CompiledRule CompileRule(const Node& rule, std::string_view field) {
  constexpr std::size_t kMaxCached = 4096;
  static const std::shared_ptr<const cel::Env> environments[] = {RuleEnvironment(false),
                                                                 RuleEnvironment(true)};
  thread_local absl::flat_hash_map<std::pair<std::string, bool>, CompiledRule> cache;
  if (cache.size() >= kMaxCached) cache.clear();
  const bool optional_old = rule["optionalOldSelf"].IsTrue();
  const auto [entry, added] = cache.try_emplace({std::string(rule[field].Text()), optional_old});
  if (added) {
    cel::CompileFailure failure;
    entry->second.program =
        cel::Compile(environments[optional_old ? 1 : 0], rule[field].Text(), failure);
    entry->second.error = failure.message;
  }
  return entry->second;
}

// Converts a string with the format duration, date, date-time or byte to the matching CEL type.
doc::Value TypedString(const doc::Value& value, std::string_view format, base::Arena& arena) {
  const std::string_view text = value.as_string();
  if (format == "duration") {
    if (const auto nanoseconds = ParseSchemaDuration(text))
      return doc::Value::Duration(*nanoseconds);
  } else if (format == "date" || format == "date-time") {
    const auto time =
        go::ParseRfc3339(Cat(text, format == "date" ? "T00:00:00Z" : ""), go::TimeRules::kLenient);
    if (time) return doc::Value::Timestamp(time->seconds, time->nanos, time->offset_minutes);
    // The schema's format check accepts a few spellings that CEL cannot parse, such as a lowercase
    // "t". Those become CEL errors.
    if (const auto local = go::ParseTime("2006-01-02T15:04:05", text); !local.ok()) {
      return doc::Value::Error(arena.New<doc::ErrorRep>(arena.Join(
          {"Invalid ", format, " formatted string ", text, ": ", local.error().message})));
    }
  } else if (format == "byte") {
    if (const auto bytes = go::Base64Decode(text); bytes.ok())
      return doc::Value::Bytes(arena.CopyString(*bytes));
  }
  return value;
}

// Converts a value into the form that CEL rules see. Strings with a format become CEL types,
// property names are escaped, and null properties are removed. Lists of type set or map are marked
// to compare without regard to order.
doc::Value ToCelRuleValue(const doc::Value& value, const schema::Schema* schema,
                          base::Arena& arena) {
  using schema::NodeKind;
  if (schema == nullptr) return value;
  if (value.is_string()) return TypedString(value, schema->format, arena);
  if (value.is_int() && schema->kind == NodeKind::kNumber)
    return doc::Value::Double(static_cast<double>(value.as_int()));
  if (value.tag() == doc::Tag::kDouble && schema->kind == NodeKind::kInteger &&
      std::abs(value.as_double()) < 0x1p53)
    return doc::Value::Int(static_cast<std::int64_t>(value.as_double()));
  // The schema check accepts a list in place of a string that has a format, but CEL does not.
  if (value.is_list() && DeclaredType(*schema) == "string") {
    return doc::Value::Error(
        arena.New<doc::ErrorRep>("invalid data, expected string, got []interface {}"));
  }
  if (value.is_list()) {
    doc::ListBuilder items;
    for (const doc::Value& item : value.as_list())
      items.Add(ToCelRuleValue(item, schema->element, arena));
    return items.Build(arena).WithFlags(
        schema->atomic() || schema->kind != NodeKind::kList ? 0 : cel::kUnorderedList);
  }
  if (!value.is_map()) return value;
  doc::MapBuilder fields;
  for (const doc::MapEntry& entry : value.as_map()) {
    const std::string_view name = entry.key.as_string();
    const bool property = schema->kind != NodeKind::kMap;
    if (property && entry.value.is_null()) continue;
    const doc::Value typed = ToCelRuleValue(entry.value, schema->Child(name), arena);
    fields.Set(name, typed);
    if (const std::string escaped = property ? cel::EscapeProperty(name) : "";
        !escaped.empty() && escaped != name)
      fields.Set(arena.CopyString(escaped), typed);
  }
  return fields.Build(arena);
}

// Returns the node at which a failed rule is reported, by following the rule's fieldPath, such as
// `.spec.labels['a.b']`.
Node NodeAtFieldPath(Node node, const schema::Schema* schema, std::string_view field_path) {
  const auto path = doc::ParsePath(field_path.substr(field_path.starts_with('.') ? 1 : 0));
  if (!path.ok()) return node;
  for (const doc::PathStep& step : *path) {
    if (schema == nullptr) break;
    const std::string_view name = node.context().arena.CopyString(step.key);
    node = schema->kind == schema::NodeKind::kMap ? node.Key(name) : node[name];
    schema = schema->Child(name);
  }
  return node;
}

// Returns the text that names a rule in errors: its `message`, or else its expression.
std::string_view RuleTitle(const Node& rule) {
  return go::TrimSpace(rule[rule["message"].IsEmpty() ? "rule" : "message"].Text());
}

void ReportRule(const Node& node, const schema::Schema& schema, const Node& rule,
                const std::string& message) {
  const Node blamed = NodeAtFieldPath(node, &schema, rule["fieldPath"].Text());
  const std::string shown = node.value().is_map() || node.value().is_list() ? "" : node.Shown();
  if (rule["reason"] == "FieldValueForbidden") return blamed.Forbidden(message);
  if (rule["reason"] == "FieldValueRequired") return blamed.Required(message);
  if (rule["reason"] == "FieldValueDuplicate") return blamed.Report(Reason::kDuplicate, shown, {});
  blamed.Report(Reason::kInvalid, shown, message);
}

}  // namespace

bool CelRules::Spend(std::uint64_t cost) {
  stopped_ = cost > budget_;
  if (!stopped_) budget_ -= cost;
  return !stopped_;
}

bool CelRules::Fails(const cel::Program& program, cel::Activation& variables, const Node& rule,
                     const Node& typed) {
  const cel::EvalResult result = cel::Evaluate(program, variables, typed.context().arena);
  if (!Spend(result.cost)) {
    typed.Invalid(Cat("validation failed due to running out of cost budget, ", kNoFurtherRules));
    return false;
  }
  if (!result.value.is_error()) return !typed.With(result.value).IsTrue();
  const std::string_view error = cel::ErrorMessage(result.value);
  stopped_ = result.value.error()->kind == cel::kErrorCostLimit;
  if (stopped_) {
    typed.Invalid(Cat("'", error, "': ", kNoFurtherRules,
                      " due to call cost exceeds limit for rule: ", RuleTitle(rule)));
  } else if (error.starts_with("no such overload")) {
    typed.Invalid(Cat("'", error,
                      "': call arguments did not match a supported operator, function or macro "
                      "signature for rule: ",
                      RuleTitle(rule)));
  } else {
    typed.Invalid(Cat(error, " evaluating rule: ", RuleTitle(rule)));
  }
  return false;
}

std::optional<std::string> CelRules::Message(cel::Activation& variables, const Node& rule,
                                             const Node& typed) {
  constexpr std::size_t kMaxMessage = 5120;
  std::string fallback = Cat(rule["message"].IsEmpty() ? "failed rule: " : "", RuleTitle(rule));
  const auto program =
      rule["messageExpression"] ? CompileRule(rule, "messageExpression").program : nullptr;
  if (program == nullptr) return fallback;
  const cel::EvalResult result = cel::Evaluate(*program, variables, typed.context().arena);
  if (!Spend(result.cost)) {
    typed.Invalid(Cat("messageExpression evaluation failed due to running out of cost budget, ",
                      kNoFurtherRules));
  } else if (result.value.is_error() && result.value.error()->kind == cel::kErrorCostLimit) {
    typed.Invalid(Cat(kNoFurtherRules, " due to call cost exceeds limit for messageExpression: ",
                      rule["messageExpression"].Shown()));
    stopped_ = true;
  }
  if (stopped_) return std::nullopt;
  const std::string_view text = go::TrimSpace(typed.With(result.value).Text());
  if (text.empty() || text.size() > kMaxMessage || text.contains('\n')) return fallback;
  return std::string(text);
}

void CelRules::Check(const Node& node, const schema::Schema& schema, const doc::Value& old,
                     bool unchanged) {
  if (!node || stopped_ || RulesOf(schema).empty()) return;
  base::Arena& arena = node.context().arena;
  const doc::Value self = ToCelRuleValue(node.value(), &schema, arena);
  const doc::Value old_self = ToCelRuleValue(old, &schema, arena);
  const doc::Value maybe_old =
      old.is_null() ? doc::Value::OptionalNone() : doc::Value::OptionalOf(&old_self);
  const Node typed = node.With(DeclaredType(schema));
  for (const doc::Value& definition : RulesOf(schema)) {
    if (stopped_) return;
    const Node rule = node.With(definition);
    const CompiledRule compiled = CompileRule(rule, "rule");
    if (compiled.program == nullptr) {
      typed.Invalid("rule compile error: compilation failed: " + compiled.error);
      continue;
    }
    const bool transition = std::ranges::count(compiled.program->variables(), "oldSelf") != 0;
    const bool optional_old = rule["optionalOldSelf"].IsTrue();
    if (transition && old.is_null() && !optional_old) continue;
    cel::MapActivation variables;
    variables.Bind("self", self);
    variables.Bind("oldSelf", optional_old ? maybe_old : old_self);
    if (!Fails(*compiled.program, variables, rule, typed) || (unchanged && !transition)) continue;
    if (const auto message = Message(variables, rule, typed))
      ReportRule(node, schema, rule, *message);
  }
}

}  // namespace portcullis::validation
