// Translates the `pattern`, `anyPattern`, `deny` or `foreach` of a `validate` rule into CEL that is
// true when the rule fails. `Cases` (cases.h) lists what a value can be, such as null, each with a
// CEL condition. The results must agree with src/policy/kyverno/classic/validate.cc.

#include "convert/rules/checks.h"

#include <algorithm>

#include "convert/language/conditions.h"
#include "convert/language/patterns.h"
#include "convert/rules/documents.h"
#include "convert/rules/loops.h"
#include "convert/tree/simplify.h"
#include "doc/accessors.h"
#include "variables/scan.h"

namespace portcullis::convert {
namespace {

using doc::Value;

// Translates a message into CEL that joins its text with the value of each `{{ }}`, printed as a
// string by Spliced(). Returns null if that is not possible. The policy is still converted then,
// because a message never affects the result.
Expr MessageOf(std::string_view text, const Scope& scope) {
  std::optional<base::Error>& refusal = scope.job().refusal();
  if (refusal) return nullptr;
  Expr out = Text("");
  for (const variables::Piece& piece : variables::ScanText(OneLine(text)).pieces) {
    out = Plus(out,
               piece.hole.empty()
                   ? Text(piece.text)
                   : ValueOf(Spliced(scope.Fill(Value::String(piece.hole[0].source))), Text("")));
  }
  const bool is_usable = !refusal && FindPlaceholder(out) == nullptr;
  refusal.reset();
  const auto is_template = [](const Expr& e) { return Is(e, Op::kVariable, "pod"); };
  const auto reads_name = [&](const Expr& e) {
    return e->op == Op::kSelect && Is(e->args[1], Op::kString, "name") && Contains(e, is_template);
  };
  if (!is_usable || Contains(out, reads_name)) scope.job().Differs(difference::kMessages);
  return is_usable ? out : nullptr;
}

// Returns the rule's message, followed by the messages of the `deny` conditions that are true.
Expr DenialMessage(const Value& deny, std::string_view text, const Scope& scope) {
  Expr out = MessageOf(text, scope);
  const Value conditions = doc::FieldAt(deny, "conditions");
  for (const Value& list :
       {conditions, doc::FieldAt(conditions, "any"), doc::FieldAt(conditions, "all")}) {
    for (std::size_t i = 0; list.is_list() && i < list.size() && out != nullptr; ++i) {
      const Value& condition = list.as_list()[i];
      const Expr own = MessageOf(condition.StringAt("message"), scope);
      if (own == nullptr || Is(own, Op::kString, "")) continue;
      const Expr holds = list.size() == 1 ? Bool(true) : TranslateCondition(condition, scope).holds;
      out = Plus(out,
                 If(holds, text.empty() ? Plus(own, Text(" ")) : Plus(Text("; "), own), Text("")));
    }
  }
  return out;
}

// Translates a `pattern` or `anyPattern`. `subject` is the object or list element that it checks.
Check PatternCheck(const model::Check& owner, const Cases& subject, const Scope& scope) {
  const bool is_any = owner.form == model::Check::Form::kAnyPattern;
  const model::Field& field = is_any ? owner.any_pattern : owner.pattern;
  const Job::Place place(scope.job(), field.name());
  const Value written = WithoutReferences(field.value, scope.job());
  if (is_any ? !written.is_list() : written.is_string())
    scope.job().Decline("the pattern is computed");
  if (scope.job().refusal()) return {};
  Check out;
  out.may_fail_as_error = !is_any && MayFailAsError(written, subject, scope);
  out.error = And(When(subject, State::kValue), WhenUnfilled(written, scope));
  out.fails = Where(subject, [&](const Case& one) {
    if (one.state != State::kValue) return Bool(false);
    // The check fails if no alternative passes and at least one is not skipped.
    Exprs unmet;
    Exprs failed;
    for (const Value& pattern : is_any ? written.as_list() : std::span(&written, 1)) {
      const PatternOutcome outcome = TranslatePattern(pattern, Always(one.value, one.shape), scope);
      unmet.push_back(is_any ? Not(outcome.Passes()) : Bool(true));
      failed.push_back(outcome.fails);
    }
    return And({Not(out.error), And(unmet), Or(failed)});
  });
  return out;
}

std::vector<Check> ChecksOn(const model::Check& owner, const Cases& subject, std::string_view text,
                            const Scope& scope);

// Returns CEL that is true if a loop meets a failing element before one with an error. Returns null
// if no element can have an error.
Expr EndsAtFailure(const Case& list, const Case& item, const Expr& applies,
                   const std::vector<Check>& checks) {
  Expr fails = Bool(false);
  Expr error = Bool(false);
  for (const Check& check : checks) {
    fails = Or(fails, check.fails);
    error = Or(error, check.error);
  }
  if (IsFalse(Simplify(And(applies, error)))) return nullptr;
  const Expr ends = Loop("filter", list.value, item.value, And(applies, Or(error, fails)));
  return And({list.when, Loop("exists", list.value, item.value, And(applies, fails)),
              Index(Loop("map", ends, item.value, FailsFirst(checks)), Int(0), Type::kBool)});
}

// Translates one entry of `foreach`. `text` is the rule's message.
std::vector<Check> LoopChecks(const model::Check& owner, const Cases& subject,
                              std::string_view text, const Scope& outer) {
  const Value& loop = owner.value;
  const Cases value = outer.Query(loop.StringAt("list"));
  if (HasVariables(doc::FieldAt(loop, "list")))
    outer.job().Decline("the list has a variable in braces", "write `list` without {{ }}");
  std::vector<Check> out;
  for (const Case& list : ListOf(value)) {
    if (Same(list.value, List({}))) continue;
    const Case item = ItemOf(list);
    const Scope scope =
        outer.WithElement(item, nullptr).WithContext(loop).WithReader(outer.reader().InLoop(loop));
    const Expr applies = TranslateConditions(loop, "preconditions", scope).holds;
    const bool is_scoped = BoolAt(loop, "elementScope", item.is(Type::kMap) || item.is(Type::kAny));
    if (is_scoped && !item.is(Type::kMap) && !item.is(Type::kAny))
      outer.job().Decline("elementScope is set for elements that are not maps",
                          "remove elementScope");
    std::vector<Check> checks = ChecksOn(owner, is_scoped ? Cases{item} : subject, text, scope);
    const Expr fails_first = EndsAtFailure(list, item, applies, checks);
    for (Check& check : checks) {
      check.fails_first = fails_first;
      const auto for_some = [&](const Expr& test) {
        return And(list.when, Loop("exists", list.value, item.value, And(applies, test)));
      };
      if (check.message != nullptr && Count(check.message, item.value) != 0) {
        const Expr failing = Loop("filter", list.value, item.value, And(applies, check.fails));
        const Expr first =
            Index(Loop("map", failing, item.value, check.message), Int(0), Type::kString);
        check.message = IsFalse(Simplify(And(applies, check.error)))
                            ? first
                            : If(for_some(check.fails), first, Text(check.text));
      }
      check.error = Simplify(for_some(check.error));
      check.fails = Simplify(for_some(check.fails));
      out.push_back(std::move(check));
    }
  }
  if (out.empty()) out.push_back({.message = nullptr, .text = OneLine(text)});
  out[0].error = Or(When(value, State::kError), out[0].error);
  return out;
}

std::vector<Check> ChecksOn(const model::Check& owner, const Cases& subject, std::string_view text,
                            const Scope& scope) {
  Check check;
  if (owner.deny) {
    const Job::Place place(scope.job(), "deny");
    const Verdict verdict = TranslateConditions(owner.deny.value, "conditions", scope);
    check = {verdict.holds, verdict.error, DenialMessage(owner.deny.value, text, scope), {}};
  } else if (owner.is_pattern()) {
    check = PatternCheck(owner, subject, scope);
    check.message = MessageOf(text, scope);
  } else {
    if (owner.loops.empty())
      scope.job().Decline("this kind of validation has no equivalent in CEL");
    std::vector<Check> out;
    for (const model::Check& loop : owner.loops) {
      const Job::Place place(scope.job(), loop.name());
      for (Check& one : LoopChecks(loop, subject, text, scope)) out.push_back(std::move(one));
    }
    return out;
  }
  check.text = OneLine(text);
  if (check.message != nullptr && check.message->op == Op::kString) {
    check.text = OneLine(check.message->text);
    check.message = nullptr;
  }
  return {check};
}

}  // namespace

Expr FailsFirst(const std::vector<Check>& checks) {
  Expr out = Bool(false);
  Expr has_error = Bool(false);
  for (const Check& check : checks) {
    out = Or(out, And(Not(has_error), check.fails_first ? check.fails_first : check.fails));
    has_error = Or(has_error, check.error);
  }
  return out;
}

std::vector<Check> ChecksOf(const model::Rule& rule, const Scope& scope) {
  const model::Check& validate = rule.validate;
  const Job::Place place(scope.job(), "validate");
  std::vector<Check> out;
  // Consecutive checks with the same message are merged into one validation.
  for (Check& check :
       ChecksOn(validate, scope.request().object, validate.value.StringAt("message"), scope)) {
    Check* last = out.empty() ? nullptr : &out.back();
    if (last != nullptr && last->text == check.text &&
        (last->message == nullptr
             ? check.message == nullptr
             : check.message != nullptr && Same(last->message, check.message))) {
      if (last->fails_first != nullptr || check.fails_first != nullptr || !IsFalse(last->error))
        last->fails_first = FailsFirst({*last, check});
      last->fails = Or(last->fails, check.fails);
      last->error = Or(last->error, check.error);
      last->may_fail_as_error = last->may_fail_as_error || check.may_fail_as_error;
    } else {
      out.push_back(std::move(check));
    }
  }
  return out;
}

std::string OneLine(std::string_view message) {
  std::string out;
  for (const char c : message) {
    const bool is_blank = c == ' ' || c == '\n' || c == '\r' || c == '\t';
    if (!is_blank || (!out.empty() && out.back() != ' ')) out += is_blank ? ' ' : c;
  }
  if (out.ends_with(' ')) out.pop_back();
  return out;
}

}  // namespace portcullis::convert
