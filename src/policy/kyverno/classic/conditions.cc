#include "policy/kyverno/classic/conditions.h"

#include <algorithm>

#include "doc/expansion.h"
#include "policy/common/field_errors.h"
#include "policy/kyverno/classic/shown_checks.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;
using variables::Rendered;
using variables::Template;

Template TemplateOf(const Value& condition, std::string_view name, base::Arena& arena) {
  const Value* member = condition.Find(name);
  return member == nullptr ? Template() : Template::Compile(*member, {}, arena);
}

bool IsBlock(const Value& value) {
  return value.is_map() && (value.Find("any") != nullptr || value.Find("all") != nullptr);
}

// Messages of conditions, joined without the empty ones.
class Messages {
 public:
  explicit Messages(base::Arena& arena)
      : arena_(arena),
        texts_(base::ArenaAllocator<std::string_view>(arena)),
        templates_(base::ArenaAllocator<const Template*>(arena)) {}

  void Add(const ConditionsAnswer& answer) {
    if (!answer.message.empty()) texts_.push_back(answer.message);
    templates_.insert(templates_.end(), answer.templates.begin(), answer.templates.end());
  }
  std::string_view Join(std::string_view separator) { return arena_.JoinAll(texts_, separator); }
  std::span<const Template* const> templates() const { return templates_; }

 private:
  base::Arena& arena_;
  base::ArenaVector<std::string_view> texts_;
  base::ArenaVector<const Template*> templates_;
};

ConditionsAnswer Failed(std::string_view error) {
  ConditionsAnswer out;
  out.holds = false;
  out.error = error;
  return out;
}

}  // namespace

std::vector<Conditions::Condition> Conditions::CompileList(std::span<const Value> list,
                                                           const std::string& path,
                                                           base::Arena& arena,
                                                           const ConditionReader& reader) {
  std::vector<Condition> out;
  out.reserve(list.size());
  for (const Value& item : list) {
    const std::string place = Index(path, out.size());
    Condition& condition = out.emplace_back();
    condition.path = place;
    condition.key = TemplateOf(item, "key", arena);
    condition.value = TemplateOf(item, "value", arena);
    condition.operator_name = item.StringAt("operator");
    condition.comparison = pattern::ParseOperator(condition.operator_name);
    condition.reading = reader.Read(item);
    condition.message = item.StringAt("message");
    if (!condition.message.empty()) condition.message_template = TemplateOf(item, "message", arena);
  }
  return out;
}

Conditions::Block Conditions::CompileBlock(const Value& block, const std::string& path,
                                           base::Arena& arena, const ConditionReader& reader) {
  Block out;
  const auto compile = [&](std::string_view name) -> std::optional<std::vector<Condition>> {
    if (doc::Member(block, name) == nullptr) return std::nullopt;
    return CompileList(doc::Items(block, name), Child(path, name), arena, reader);
  };
  out.any = compile("any");
  out.all = compile("all");
  return out;
}

Conditions Conditions::Compile(const Value& document, const std::string& path, base::Arena& arena,
                               const ConditionReader& reader) {
  Conditions out;
  if (document.is_map()) {
    out.blocks_.push_back(CompileBlock(document, path, arena, reader));
    return out;
  }
  if (!document.is_list() || document.size() == 0) return out;
  if (std::ranges::any_of(document.as_list(), IsBlock)) {
    out.form_ = Form::kBlocks;
    for (const Value& block : document.as_list()) {
      const std::string place = Index(path, out.blocks_.size());
      out.blocks_.push_back(CompileBlock(block, place, arena, reader));
    }
  } else {
    out.form_ = Form::kList;
    out.blocks_.emplace_back().all = CompileList(document.as_list(), path, arena, reader);
  }
  return out;
}

// False, with the error in `out`, when nothing can be said.
bool Conditions::EvaluateOne(const Condition& condition, variables::Scope& scope,
                             base::Arena& arena, const ComparisonWatch* watch,
                             ConditionsAnswer& out) {
  const Rendered key = condition.key.Render(scope, arena);
  if (!key.ok()) {
    out.error = arena.Join({"failed to substitute variables in condition key: ", key.error});
    return false;
  }
  const Rendered value = condition.value.Render(scope, arena);
  if (!value.ok()) {
    out.error = arena.Join({"failed to substitute variables in condition value: ", value.error});
    return false;
  }
  if (!condition.comparison) {
    out.error = arena.Join(
        {"failed to create handler for condition operator: \"", condition.operator_name, "\""});
    return false;
  }
  const ConditionReading& reading = condition.reading;
  out.holds = reading.Holds(*condition.comparison, key.value, value.value, arena);
  if (out.advice.empty())
    out.advice = reading.Advice(out.holds, *condition.comparison, key.value, value.value, arena);
  if (arena.has_refused()) {
    out.error = doc::kTooLargeToExpand;
    return false;
  }
  out.message = condition.message;
  out.decided = condition.path;
  out.key = key.value;
  out.value = value.value;
  out.written_key = &condition.key;
  out.written_value = &condition.value;
  if (watch != nullptr) watch->Condition(out, condition.operator_name);
  out.templates = {};
  if (!condition.message.empty()) {
    out.templates = {arena.New<const Template*>(&condition.message_template), 1};
  }
  return true;
}

ConditionsAnswer Conditions::EvaluateBlock(const Block& block, variables::Scope& scope,
                                           base::Arena& arena, const ComparisonWatch* watch) {
  Messages of_true(arena);
  Messages of_false(arena);
  ConditionsAnswer last_true;
  ConditionsAnswer last_false;
  bool any = !block.any;
  bool all = true;
  ConditionsAnswer one;
  const auto note = [&] {
    (one.holds ? of_true : of_false).Add(one);
    (one.holds ? last_true : last_false) = one;
    return one.holds;
  };
  if (block.any) {
    for (const Condition& condition : *block.any) {
      if (!EvaluateOne(condition, scope, arena, watch, one)) return Failed(one.error);
      any = note();
      if (any) break;
    }
  }
  if (block.all) {
    for (const Condition& condition : *block.all) {
      if (!EvaluateOne(condition, scope, arena, watch, one)) return Failed(one.error);
      all = note();
      if (!all) break;
    }
  }
  const bool holds = any && all;
  ConditionsAnswer out = holds ? last_true : last_false;
  Messages& messages = holds ? of_true : of_false;
  out.holds = holds;
  out.advice = one.advice;
  out.message = messages.Join("; ");
  out.templates = messages.templates();
  return out;
}

ConditionsAnswer Conditions::Evaluate(variables::Scope& scope, base::Arena& arena,
                                      const ComparisonWatch* watch) const {
  if (form_ == Form::kBlock) {
    return blocks_.empty() ? ConditionsAnswer()
                           : EvaluateBlock(blocks_.front(), scope, arena, watch);
  }
  // A list of conditions, or of blocks: the first that is false decides.
  Messages messages(arena);
  ConditionsAnswer last;
  if (form_ == Form::kList) {
    for (const Condition& condition : *blocks_.front().all) {
      ConditionsAnswer one;
      if (!EvaluateOne(condition, scope, arena, watch, one)) return Failed(one.error);
      if (!one.holds) return one;
      messages.Add(one);
      if (one.advice.empty()) one.advice = last.advice;
      last = one;
    }
  } else {
    for (const Block& block : blocks_) {
      ConditionsAnswer one = EvaluateBlock(block, scope, arena, watch);
      if (!one.holds) return one;
      messages.Add(one);
      if (one.advice.empty()) one.advice = last.advice;
      last = one;
    }
  }
  last.holds = true;
  last.message = messages.Join(";");
  last.templates = messages.templates();
  return last;
}

}  // namespace portcullis::policy::kyverno::classic
