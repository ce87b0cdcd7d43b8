#include "policy/kyverno/classic/loop.h"

#include <optional>
#include <span>
#include <utility>

#include "patch/merge_parts.h"
#include "policy/kyverno/classic/validate.h"

namespace portcullis::policy::kyverno::classic {

using doc::Value;

// What an element takes from the budget of the request beside its expressions: loops in loops end
// after some million elements, which is seconds.
constexpr std::uint32_t kElementSteps = 50;

std::string_view GoTypeOf(const Value& value) {
  switch (value.tag()) {
    case doc::Tag::kMap:
      return "map[string]interface {}";
    case doc::Tag::kList:
      return "[]interface {}";
    case doc::Tag::kString:
      return "string";
    case doc::Tag::kBool:
      return "bool";
    case doc::Tag::kInt:
      return "int64";
    case doc::Tag::kDouble:
      return "float64";
    default:
      return "<nil>";
  }
}

Loop Loop::Compile(const Value& loop, const std::string& path, CompileContext& compile) {
  Loop out;
  const Value* list = doc::Member(loop, "list");
  out.list_text_ = list != nullptr && list->is_string() ? std::string(list->as_string()) : "";
  if (list != nullptr) {
    out.list_template_ = variables::Template::Compile(*list, {.path = {}}, compile.arena);
  }
  auto parsed = jmespath::Expression::Parse(out.list_text_);
  if (parsed.ok()) {
    out.list_ = std::move(parsed).value();
  } else {
    out.list_error_ = "incorrect query " + out.list_text_ + ": " + parsed.error().message;
  }
  out.entries_ = compile.Entries(loop, path);
  if (const Value* conditions = doc::Member(loop, "preconditions")) {
    out.has_preconditions_ = true;
    out.preconditions_ = Conditions::Compile(*conditions, Child(path, "preconditions"),
                                             compile.arena, compile.reader);
  }
  return out;
}

LoopEnd Loop::Run(RuleRun& run, LoopResult* result,
                  absl::FunctionRef<bool(const Element&)> visit) const {
  if (!list_error_.empty()) return {list_error_, false, false};
  const std::size_t failed_before_list = run.context.failed_reads();
  const jmespath::Answer answer = list_.Evaluate(run.context, run.context.host(), run.arena());
  const auto explain = [&](std::string_view what, std::string_view detail) {
    SilenceObserver* silences = run.request.silences;
    if (silences == nullptr || !silences->IsWanted(run.policy.info)) return;
    silences->Note(run.policy.info, Silence::kNoWork,
                   run.Join({"rule ", run.rule.name, ": the list ", list_text_, what, detail}));
  };
  if (answer.state == jmespath::Answer::State::kNotFound) {
    explain(" does not exist: ", answer.error);
  }
  if (answer.ok() && answer.value.is_list() && answer.value.size() == 0) explain(" is empty", {});
  if (!answer.ok()) {
    return {.error = run.Join({"JMESPath query failed: ", answer.error}),
            .missing = answer.state == jmespath::Answer::State::kNotFound,
            .has_failed_lookup = run.context.failed_reads() != failed_before_list};
  }
  // What is no list is one element.
  const std::span<const Value> elements =
      answer.value.is_list() ? answer.value.as_list() : std::span(&answer.value, 1);
  LoopMemory memory(run);
  LoopResult nothing;
  bool was_visited = false;
  for (std::size_t step = 0; step < elements.size(); ++step) {
    if (std::exchange(was_visited, false) && result == nullptr) memory.Keep();
    memory.FreeAllBut(result != nullptr ? *result : nothing);
    if (const std::string_view stop = run.request.Spend(kElementSteps); !stop.empty()) {
      return {stop, false, true};
    }
    const std::size_t index = descending_ ? elements.size() - 1 - step : step;
    if (elements[index].is_null()) continue;
    const Context::Level level(run.context);
    run.context.SetElement(elements[index], index);
    run.context.Register(entries_);
    // Preconditions may look for an exempt container, which only the whole object has.
    std::optional<Context::Level> whole_level;
    if (run.whole != nullptr) {
      whole_level.emplace(run.whole->context);
      run.whole->context.SetElement(elements[index], index);
      run.whole->context.Register(entries_);
    }
    const auto holds_for_whole = [&] {
      if (run.whole == nullptr) return false;
      const ConditionsAnswer holds = preconditions_.Evaluate(run.whole->context, run.arena());
      return holds.error.empty() && holds.holds;
    };
    Element element{elements[index], index, {}};
    if (has_preconditions_ && !holds_for_whole()) {
      const std::size_t failed_before = run.context.failed_reads();
      const ConditionsAnswer holds = preconditions_.Evaluate(run.context, run.arena());
      if (holds.error.empty() && !holds.holds) continue;
      element.error = holds.error;
      element.advice = holds.advice;
      element.has_failed_lookup =
          !holds.error.empty() && run.context.failed_reads() != failed_before;
    }
    if (!visit(element)) break;
    was_visited = true;
  }
  return {};
}

}  // namespace portcullis::policy::kyverno::classic
