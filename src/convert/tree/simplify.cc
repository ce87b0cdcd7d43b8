// Shortens the CEL that `convert` writes without changing its value, mainly by removing tests that
// the surrounding conditions already decide. A guard is a test such as `has(a.b)` that keeps
// another operand from failing.

#include "convert/tree/simplify.h"

#include <algorithm>

namespace portcullis::convert {
namespace {

// Returns true if `e` is an `&&` or an `||`.
bool IsJunction(const Expr& e) { return e->op == Op::kAnd || e->op == Op::kOr; }
Exprs OperandsOf(const Expr& e, Op op) { return e->op == op ? e->args : Exprs{e}; }
Expr Joined(Op op, const Exprs& operands) { return op == Op::kAnd ? And(operands) : Or(operands); }
Op Dual(Op op) { return op == Op::kAnd ? Op::kOr : Op::kAnd; }
bool IsAmong(const Exprs& list, const Expr& e) {
  return std::ranges::any_of(list, [&](const Expr& other) { return Same(e, other); });
}

// Returns true if `path` is `prefix` or a field below it.
bool LiesBelow(const Expr& path, const Expr& prefix) {
  return Same(path, prefix) || (path->op == Op::kSelect && LiesBelow(path->args[0], prefix));
}

bool IsAbsence(const Expr& e) { return e->op == Op::kNot && e->args[0]->op == Op::kHas; }

bool SaysTheSame(const Expr& a, const Expr& b) {
  return Same(a, b) || (a->op == Op::kBinary && Is(b, Op::kBinary, a->text) &&
                        (a->text == "==" || a->text == "!=") && Same(a->args[0], b->args[1]) &&
                        Same(a->args[1], b->args[0]));
}

// Returns true if `fact` is `type(x) == T`, and `e` compares x with null, or `type(x)` with a
// different type.
bool IsOfOtherType(const Expr& fact, const Expr& e) {
  if (!Is(fact, Op::kBinary, "==") || !Is(fact->args[0], Op::kCall, "type") ||
      (!Is(e, Op::kBinary, "==") && !Is(e, Op::kBinary, "!=")))
    return false;
  if (e->args[1]->op == Op::kNull) return Same(e->args[0], fact->args[0]->args[0]);
  return Same(e->args[0], fact->args[0]) && !Same(e->args[1], fact->args[1]);
}

// The conditions that are known to be true at some place in an expression.
class Facts {
 public:
  Facts With(const Expr& fact) const {
    Facts out = *this;
    for (const Expr& part : OperandsOf(fact, Op::kAnd)) {
      if (part->op != Op::kBool) out.facts_.push_back({part, Not(part)});
    }
    return out;
  }

  // Returns the facts inside the body of `loop`. For example, what holds for every item of the list
  // also holds for the loop variable.
  Facts Inside(const Expr& loop) const {
    Facts out = *this;
    for (Expr range = loop->args[0];; range = range->args[0]) {
      // Inside the loop, the list is known to exist and to have an item.
      if (range->loops == 0) out = out.With(Binary("!=", Size(range), Int(0)));
      if (range->op == Op::kOrValue && Same(range->args[1], List({})))
        out = out.With(Has(range->args[0]));
      for (const auto& [fact, opposite] : facts_) {
        if (Is(fact, Op::kLoop, "all") && Same(fact->args[0], range))
          out = out.With(Replace(fact->args[2], fact->args[1], loop->args[1]));
      }
      if (!Is(range, Op::kLoop, "filter")) return out;
      out = out.With(Replace(range->args[2], range->args[1], loop->args[1]));
    }
  }

  // Returns the constant true or false if the facts decide `e`, and otherwise null.
  Expr Decide(const Expr& e) const {
    WorkLimit::Spend(1 + (facts_.size() / 8));
    for (const auto& [fact, opposite] : facts_) {
      if (SaysTheSame(fact, e)) return Bool(true);
      if (SaysTheSame(opposite, e)) return Bool(false);
      if (IsOfOtherType(fact, e)) return Bool(e->text == "!=");
      if (Is(fact, Op::kLoop, "exists") && e->op == Op::kBinary &&
          (e->text == "==" || e->text == "!=") && Same(e->args[1], Int(0)) &&
          Same(e->args[0], Size(fact->args[0])))
        return Bool(e->text == "!=");
      if (e->op == Op::kHas) {
        if (fact->op == Op::kHas && LiesBelow(fact->args[0], e->args[0])) return Bool(true);
        if (IsAbsence(fact) && LiesBelow(e->args[0], opposite->args[0])) return Bool(false);
      } else if (IsJunction(e)) {
        const Expr& known = e->op == Op::kOr ? fact : opposite;
        if (known->op == e->op &&
            std::ranges::all_of(known->args, [&](const Expr& x) { return IsAmong(e->args, x); }))
          return Bool(e->op == Op::kOr);
      } else if (e->op != Op::kNot && e->loops == 0 && Is(fact, Op::kBinary, "==") &&
                 IsConstant(fact->args[1]) && fact->args[1]->op != Op::kNull) {
        Expr value = Replace(e, fact->args[0], fact->args[1]);
        if (value->op == Op::kBool) return value;
      }
    }
    return nullptr;
  }

 private:
  std::vector<std::pair<Expr, Expr>> facts_;
};

// Factors out common operands: `(a && b) || (a && c)` becomes `a && (b || c)`.
Expr Factored(const Expr& e) {
  if (!IsJunction(e)) return e;
  const Op inner = Dual(e->op);
  Exprs common = OperandsOf(e->args[0], inner);
  for (const Expr& arg : e->args)
    std::erase_if(common, [&](const Expr& x) { return !IsAmong(OperandsOf(arg, inner), x); });
  if (common.empty()) return e;
  Exprs rests;
  for (const Expr& arg : e->args) {
    Exprs rest = OperandsOf(arg, inner);
    std::erase_if(rest, [&](const Expr& x) { return IsAmong(common, x); });
    rests.push_back(Joined(inner, rest));
  }
  common.push_back(Joined(e->op, rests));
  return Joined(inner, common);
}

// Removes the tests in `e` that `facts` decide. With `drops_guards`, it also drops needless guards.
Expr Reduce(const Expr& e, const Facts& facts, bool drops_guards);

// Simplifies each operand of `&&` or `||` on the assumption that the other operands do not decide
// the result.
Expr ReduceJunction(const Expr& e, const Facts& facts, bool drops_guards) {
  const bool is_and = e->op == Op::kAnd;
  Exprs args = e->args;
  const auto others = [&](std::size_t skipped) {
    // The work is quadratic, because Joined() compares every pair of operands.
    WorkLimit::Spend(args.size() * args.size() / 64);
    Exprs rest = args;
    rest[skipped] = Bool(is_and);
    return Joined(e->op, rest);
  };
  // Go backwards, so that of two equivalent operands the first one stays.
  for (std::size_t i = args.size(); i-- > 0 && !WorkLimit::IsReached();) {
    const Expr rest = others(i);
    args[i] = Reduce(args[i], facts.With(is_and ? rest : Not(rest)), drops_guards);
  }
  // Drop a guard such as `has(a.b)` if the other operands give the same result without it.
  for (std::size_t i = 0; i < args.size() && drops_guards && !WorkLimit::IsReached(); ++i) {
    const bool excludes_constant =
        Is(args[i], Op::kBinary, is_and ? "!=" : "==") && args[i]->args[1]->op == Op::kString;
    if (args[i]->op != Op::kHas && !IsAbsence(args[i]) && !excludes_constant) continue;
    const Expr rest = Reduce(others(i), facts.With(is_and ? Not(args[i]) : args[i]), false);
    if (is_and ? IsFalse(rest) : IsTrue(rest)) args[i] = Bool(is_and);
  }
  return Factored(Joined(e->op, args));
}

Expr Reduce(const Expr& e, const Facts& facts, bool drops_guards) {
  if (e->op <= Op::kString || WorkLimit::IsReached()) return e;
  if (e->type == Type::kBool) {
    if (Expr known = facts.Decide(e)) return known;
  }
  if (IsJunction(e)) return ReduceJunction(e, facts, drops_guards);
  if (e->op == Op::kIf) {
    const Expr condition = Reduce(e->args[0], facts, drops_guards);
    return If(condition, Reduce(e->args[1], facts.With(condition), drops_guards),
              Reduce(e->args[2], facts.With(Not(condition)), drops_guards));
  }
  if (e->op == Op::kHas) return e;
  if (e->op == Op::kLoop) {
    Exprs args = e->args;
    args[0] = Reduce(args[0], facts, drops_guards);
    args[2] = Reduce(args[2], facts.Inside(e), drops_guards);
    return args == e->args ? e : WithArgs(e, std::move(args));
  }
  if (e->op == Op::kOrValue) {
    const Expr has = facts.Decide(Has(e->args[0]));
    return has == nullptr ? e : e->args[IsTrue(has) ? 0 : 1];
  }
  return MapArgs(e, [&](const Expr& arg) { return Reduce(arg, facts, drops_guards); });
}

// ---- tidying ----

void CollectConstants(const Expr& e, Exprs& out) {
  if (e->op > Op::kNull && e->op <= Op::kString) out.insert(out.end(), {ZeroOf(e->type), e});
  for (std::size_t i = 0; i < e->args.size() && e->op != Op::kSelect && e->op != Op::kVariable; ++i)
    CollectConstants(e->args[i], out);
}

// Returns a constant for `path` that makes `test` evaluate to `wanted`, or null if there is no
// obvious one.
Expr DefaultFor(const Expr& path, const Expr& test, bool wanted) {
  Exprs candidates;
  if (path->type != Type::kAny) candidates.push_back(ZeroOf(path->type));
  CollectConstants(test, candidates);
  candidates.insert(candidates.end(), {Bool(true), Bool(false), Int(1), List({}), Text("")});
  for (const Expr& candidate : candidates) {
    if (path->type != Type::kAny && path->type != candidate->type) continue;
    if (Same(Replace(test, path, candidate), Bool(wanted))) return candidate;
  }
  return nullptr;
}

// Replaces guards with defaults: `!has(a.b) || a.b == 1` becomes `a.?b.orValue(1) == 1`.
Expr WithDefaults(const Expr& e) {
  const bool is_and = e->op == Op::kAnd;
  Exprs args = e->args;
  for (Expr& guard : args) {
    if (is_and ? guard->op != Op::kHas : !IsAbsence(guard)) continue;
    const Expr has = is_and ? guard : guard->args[0];
    const Expr path = has->args[0];
    const auto uses = [&](const Expr& arg) { return arg != guard && Count(arg, path) != 0; };
    if (std::ranges::count_if(args, uses) != 1) continue;
    Expr& test = *std::ranges::find_if(args, uses);
    if (Count(test, path) != 1) continue;
    // The test may read a required field below the guarded one, and the default then goes on that
    // field.
    Expr value = path;
    Contains(test, [&](const Expr& x) {
      const bool is_use = x->op == Op::kSelect && LiesBelow(x, path);
      if (is_use) value = x;
      return is_use;
    });
    const Expr otherwise = Same(Has(value), has) ? DefaultFor(value, test, !is_and) : nullptr;
    if (otherwise == nullptr) continue;
    test = Replace(test, value, OrValue(value, otherwise));
    guard = Bool(is_and);
  }
  return Joined(e->op, args);
}

// Returns the constants in `x == 'a'` or `x in ['a', 'b']`. Returns an empty list for any other
// expression.
Exprs AlternativesOf(const Expr& e) {
  if (e->op != Op::kBinary || !IsConstant(e->args[1])) return {};
  if (e->text == "in" && e->args[1]->op == Op::kList) return e->args[1]->args;
  const bool is_scalar = e->args[1]->op == Op::kString || e->args[1]->op == Op::kInt;
  return e->text == "==" && is_scalar ? Exprs{e->args[1]} : Exprs{};
}

// Merges two operands of `||` into one expression, or returns null if they have nothing in common.
Expr JoinAlternatives(const Expr& a, const Expr& b) {
  Exprs values = AlternativesOf(a);
  const Exprs more = AlternativesOf(b);
  if (!values.empty() && !more.empty() && Same(a->args[0], b->args[0]) &&
      values[0]->op == more[0]->op) {
    values.insert(values.end(), more.begin(), more.end());
    return In(a->args[0], List(std::move(values)));
  }
  if (!Is(a, Op::kLoop, "exists") || !Is(b, Op::kLoop, "exists")) return nullptr;
  const Expr body = Replace(b->args[2], b->args[1], a->args[1]);
  if (Same(a->args[0], b->args[0]))
    return Loop("exists", a->args[0], a->args[1], Or(a->args[2], body));
  if (!Same(body, a->args[2]) || a->args[0]->type != Type::kList || b->args[0]->type != Type::kList)
    return nullptr;
  return Loop("exists", Plus(a->args[0], b->args[0]), a->args[1], body);
}

Expr JoinOperands(const Expr& e) {
  if (e->op == Op::kAnd) return Not(JoinOperands(Not(e)));
  if (e->op != Op::kOr) return e;
  Exprs kept;
  for (const Expr& arg : e->args) {
    const auto absorbs = [&](Expr& earlier) {
      const Expr joined = JoinAlternatives(earlier, arg);
      if (joined != nullptr) earlier = joined;
      return joined != nullptr;
    };
    if (std::ranges::none_of(kept, absorbs)) kept.push_back(arg);
  }
  return Or(kept);
}

// Replaces a conditional with a default: `has(a.b) ? a.b.size() : 0` becomes
// `a.?b.orValue([]).size()`.
Expr WithoutBranch(const Expr& e) {
  const Expr& condition = e->args[0];
  const Expr path = condition->op == Op::kHas ? condition->args[0] : nullptr;
  const Expr zero = path != nullptr ? ZeroOf(path->type) : nullptr;
  if (zero == nullptr || Count(e->args[1], path) != 1 ||
      !Same(Replace(e->args[1], path, zero), e->args[2]))
    return e;
  return Replace(e->args[1], path, OrValue(path, zero));
}

// Moves `has()` and null tests before the operands that they guard. CEL does not need this order,
// but it is easier to read.
Expr WithGuardsFirst(const Expr& e) {
  Exprs args = e->args;
  std::ranges::stable_sort(args, {}, [&](const Expr& guard) {
    const Expr& test = guard->op == Op::kNot ? guard->args[0] : guard;
    const bool tests_null = test->op == Op::kBinary && test->args[1]->op == Op::kNull;
    const auto uses = [&](const Expr& other) {
      return other != guard && Count(other, test->args[0]) != 0;
    };
    if ((test->op != Op::kHas && !tests_null) || std::ranges::none_of(e->args, uses)) return 2;
    return tests_null ? 1 : 0;
  });
  return Joined(e->op, args);
}

// Applies the rewrites of Tidy() once, from the leaves up.
Expr Polish(const Expr& e) {
  Expr out = MapArgs(e, Polish);
  if (IsJunction(out)) out = JoinOperands(out);
  if (IsJunction(out)) out = WithDefaults(out);
  if (IsJunction(out)) out = WithGuardsFirst(out);
  return out->op == Op::kIf ? WithoutBranch(out) : out;
}

// Returns true if evaluating `e` always reads `path`.
bool AlwaysReads(const Expr& e, const Expr& path) {
  if (Same(e, path)) return true;
  if (IsJunction(e) || e->op == Op::kHas || e->op == Op::kOrValue) return false;
  if (e->op == Op::kIf && AlwaysReads(e->args[1], path) && AlwaysReads(e->args[2], path))
    return true;
  if (e->op == Op::kIf || e->op == Op::kLoop) return AlwaysReads(e->args[0], path);
  return std::ranges::any_of(e->args, [&](const Expr& arg) { return AlwaysReads(arg, path); });
}

Expr UntilStable(Expr e, const Body& step) {
  constexpr int kRounds = 6;
  for (int round = 0; round < kRounds && !WorkLimit::IsReached(); ++round) {
    Expr next = step(e);
    if (Same(next, e)) break;
    e = std::move(next);
  }
  return e;
}

}  // namespace

Expr Simplify(const Expr& e, const Expr& given) {
  const Facts facts = Facts().With(given);
  return UntilStable(e, [&](const Expr& x) { return Reduce(x, facts, true); });
}

Expr Tidy(const Expr& e) {
  return UntilStable(e, [](const Expr& x) { return Polish(Simplify(x)); });
}

Expr FailingIf(const Expr& error, const Expr& e) {
  const Expr when = Simplify(error);
  const Expr value = Simplify(e, Not(when));
  // A missing field needs no explicit error if `value` always reads it, as that read fails by
  // itself.
  Exprs causes = OperandsOf(when, Op::kOr);
  std::erase_if(causes, [&](const Expr& cause) {
    return IsAbsence(cause) && AlwaysReads(value, cause->args[0]->args[0]);
  });
  return If(Or(causes), Raise("a value that the rule needs is missing"), value);
}

}  // namespace portcullis::convert
