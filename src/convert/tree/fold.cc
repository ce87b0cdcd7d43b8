// Builds the operators and calls of the CEL that `convert` writes (expr.h), and folds constants on
// the way: `true && x` becomes `x`. Each builder looks only at one node and its direct operands.

#include <algorithm>

#include "base/text.h"
#include "convert/tree/expr.h"
#include "convert/tree/print.h"
#include "go/regex.h"
#include "schema/quantity.h"

namespace portcullis::convert {
namespace {

// Makes a node without folding it.
Expr Plain(Op op, std::string_view text, Exprs args, Type type) {
  Node node;
  node.op = op;
  node.text = text;
  node.args = std::move(args);
  node.type = type;
  return MakeNode(std::move(node));
}

bool IsEmptyRange(const Expr& e) {
  return (e->op == Op::kList || e->op == Op::kMap) && e->args.empty();
}

bool IsEmptyConstant(const Expr& e) { return IsEmptyRange(e) || Is(e, Op::kString, ""); }

constexpr std::pair<std::string_view, std::string_view> kOpposites[] = {
    {"==", "!="}, {"!=", "=="}, {"<", ">="}, {">=", "<"}, {">", "<="}, {"<=", ">"}};

bool OrderHolds(std::string_view op, std::int64_t a, std::int64_t b) {
  return op == "<" ? a < b : op == "<=" ? a <= b : op == ">" ? a > b : a >= b;
}

// Joins the operands with `&&` or `||`, folding constants and dropping duplicates.
Expr Junction(Op op, const Exprs& operands) {
  const bool neutral = op == Op::kAnd;
  Exprs kept;
  for (const Expr& operand : operands) {
    for (const Expr& part : operand->op == op ? operand->args : Exprs{operand}) {
      if (part->op == Op::kBool) {
        if (IsTrue(part) != neutral) return part;
      } else if (std::ranges::none_of(kept, [&](const Expr& e) { return Same(e, part); })) {
        kept.push_back(part);
      }
    }
  }
  if (kept.empty()) return Bool(neutral);
  return kept.size() == 1 ? kept[0] : Plain(op, {}, std::move(kept), Type::kBool);
}

// The functions below return null if they cannot fold.

Expr FoldPlus(const Expr& a, const Expr& b) {
  if (IsEmptyConstant(a)) return b;
  if (IsEmptyConstant(b)) return a;
  if (a->op == Op::kString && b->op == Op::kString) return Text(a->text + b->text);
  if (a->op == Op::kList && b->op == Op::kList) {
    Exprs items = a->args;
    items.insert(items.end(), b->args.begin(), b->args.end());
    return List(std::move(items));
  }
  if (Is(b, Op::kBinary, "+") && b->type != Type::kInt)
    return Plus(Plus(a, b->args[0]), b->args[1]);
  if (Is(a, Op::kBinary, "+") && a->args[1]->op == b->op &&
      (b->op == Op::kString || b->op == Op::kList))
    return Plus(a->args[0], Plus(a->args[1], b));
  return nullptr;
}

Expr FoldEqual(const Expr& a, const Expr& b) {
  if (Same(a, b)) return Bool(true);
  if (IsConstant(a) && IsConstant(b)) {
    base::Arena arena;
    return Bool(doc::DataEqual(*ConstantOf(a, arena), *ConstantOf(b, arena)));
  }
  if (IsConstant(a)) return Equal(b, a);
  if (b->op == Op::kBool && a->type == Type::kBool) return IsTrue(b) ? a : Not(a);
  if (a->op == Op::kIf && IsConstant(b) && (IsConstant(a->args[1]) || IsConstant(a->args[2])))
    return If(a->args[0], Equal(a->args[1], b), Equal(a->args[2], b));
  if (Is(a, Op::kCall, "string") && b->op == Op::kString && a->args[0]->type == Type::kBool) {
    if (b->text == "true") return a->args[0];
    return b->text == "false" ? Not(a->args[0]) : Bool(false);
  }
  if (Is(a, Op::kCall, "type") && a->args[0]->type != Type::kAny && b->op == Op::kName &&
      IsConstant(a->args[0])) {
    return Bool(Same(b, HasType(Name("x"), a->args[0]->type)->args[1]));
  }
  return nullptr;
}

// Simplifies a test for emptiness. For example, `list.filter(x, f).size() > 0` becomes
// `list.exists(x, f)`.
Expr FoldEmptiness(std::string_view op, const Expr& a, const Expr& b) {
  if (!Is(a, Op::kMethod, "size") || b->op != Op::kInt) return nullptr;
  if (b->number == 0 && (op == ">=" || op == "<")) return Bool(op == ">=");
  const bool some = b->number == 0 ? op == ">" || op == "!=" : b->number == 1 && op == ">=";
  const bool none = b->number == 0 ? op == "==" || op == "<=" : b->number == 1 && op == "<";
  if (!some && !none) return nullptr;
  const Expr& list = a->args[0];
  if (Is(list, Op::kLoop, "filter") || Is(list, Op::kMethod, "flatten")) {
    const Expr any = Exists(list, ItemName(list), [](const Expr&) { return Bool(true); });
    return some ? any : Not(any);
  }
  return Plain(Op::kBinary, some ? "!=" : "==", {a, Int(0)}, Type::kBool);
}

// Rewrites `'a' in map` as `has(map.a)`, the form in which the simplifier recognises a test that a
// field exists. Returns null if that is not possible.
Expr HasKey(const Expr& map, const Expr& key) {
  if (map->type != Type::kMap || (map->op != Op::kSelect && map->op != Op::kLocal) ||
      key->op != Op::kString || !IsIdentifier(key->text))
    return nullptr;
  return Has(Select(map, key, true));
}

Expr FoldIn(const Expr& item, const Expr& list) {
  if (list->op == Op::kList && (list->args.size() < 2 || IsConstant(item))) {
    Exprs tests;
    for (const Expr& other : list->args) tests.push_back(Equal(item, other));
    return Or(tests);
  }
  if (IsEmptyRange(list)) return Bool(false);
  if (Expr has = HasKey(list, item)) return has;
  if (list->op == Op::kLoop || Is(list, Op::kMethod, "sort") || Is(list, Op::kMethod, "flatten"))
    return Exists(list, ItemName(list), [&](const Expr& x) { return Equal(x, item); });
  return nullptr;
}

Expr FoldTextMethod(const std::string& text, std::string_view function, const std::string& other) {
  if (function == "startsWith") return Bool(text.starts_with(other));
  if (function == "endsWith") return Bool(text.ends_with(other));
  if (function == "contains") return Bool(text.contains(other));
  if (function != "matches") return nullptr;
  const auto regex = go::Regex::Compile(other);
  return regex.ok() ? Bool((*regex)->PartialMatch(text)) : nullptr;
}

// Rewrites `all` or `exists` over the result of map, filter, sort or flatten as a loop over the
// original list.
Expr FuseQuantifier(std::string_view macro, const Expr& range, const Expr& local,
                    const Expr& body) {
  const bool is_all = macro == "all";
  if (Is(range, Op::kMethod, "sort") || Is(range, Op::kMethod, "sortBy"))
    return Loop(macro, range->args[0], local, body);
  if (Is(range, Op::kMethod, "flatten")) {
    const Expr part = NewLocal(ItemName(range->args[0]));
    return Loop(macro, range->args[0], part, Loop(macro, part, local, body));
  }
  if (!Is(range, Op::kLoop, "map") && !Is(range, Op::kLoop, "filter")) return nullptr;
  const Expr item = NewLocal(range->args[1]->text, range->args[1]->type);
  const Expr inner = Replace(range->args[2], range->args[1], item);
  if (range->text == "map") return Loop(macro, range->args[0], item, Replace(body, local, inner));
  const Expr own = Replace(body, local, item);
  return Loop(macro, range->args[0], item, is_all ? Or(Not(inner), own) : And(inner, own));
}

Expr FoldQuantifier(std::string_view macro, const Expr& range, const Expr& local,
                    const Expr& body) {
  const bool is_all = macro == "all";
  if (IsEmptyRange(range) || (body->op == Op::kBool && IsTrue(body) == is_all)) return Bool(is_all);
  if (range->op == Op::kList) {
    Exprs each;
    for (const Expr& item : range->args) each.push_back(Replace(body, local, item));
    const Expr unrolled = is_all ? And(each) : Or(each);
    if (each.size() == 1 || unrolled->op == Op::kBool) return unrolled;
  }
  if (const Expr fused = FuseQuantifier(macro, range, local, body)) return fused;
  if (body->op == Op::kBool) return Binary(is_all ? "==" : "!=", Size(range), Int(0));
  if (Is(body, Op::kBinary, is_all ? "!=" : "==")) {
    for (const std::size_t side : {0U, 1U}) {
      const Expr& other = body->args[1 - side];
      if (!Same(body->args[side], local) || Count(other, local) != 0) continue;
      Expr in = HasKey(range, other);
      if (in == nullptr) in = Plain(Op::kBinary, "in", {other, range}, Type::kBool);
      return is_all ? Not(in) : in;
    }
  }
  return nullptr;
}

}  // namespace

Expr Select(const Expr& map, const Expr& key, bool optional, Type type) {
  if (map->op == Op::kMap && IsConstant(key)) {
    for (std::size_t i = 0; i < map->args.size(); i += 2) {
      if (Same(map->args[i], key)) return map->args[i + 1];
    }
  }
  Node node;
  node.op = Op::kSelect;
  node.args = {map, key};
  node.optional = optional;
  node.type = type;
  return MakeNode(std::move(node));
}

Expr Select(const Expr& map, std::string_view key, bool optional, Type type) {
  return Select(map, Text(key), optional, type);
}

Expr Has(const Expr& path) {
  if (path->op != Op::kSelect) return Bool(true);
  if (IsConstant(path->args[0]) && IsConstant(path->args[1])) return Bool(false);
  return path->optional ? Plain(Op::kHas, {}, {path}, Type::kBool) : Has(path->args[0]);
}

Expr OrValue(const Expr& path, const Expr& otherwise) {
  const Expr has = Has(path);
  if (has->op == Op::kBool) return IsTrue(has) ? path : otherwise;
  return Plain(Op::kOrValue, {}, {path, otherwise},
               path->type == otherwise->type ? path->type : Type::kAny);
}

Expr Index(const Expr& list, const Expr& index, Type type) {
  if (list->op == Op::kList && index->op == Op::kInt && index->number >= 0 &&
      static_cast<std::size_t>(index->number) < list->args.size())
    return list->args[static_cast<std::size_t>(index->number)];
  return Plain(Op::kIndex, {}, {list, index}, type);
}

Expr Call(std::string_view function, Exprs args, Type type) {
  if (function == "string") {
    const Expr& value = args[0];
    if (value->type == Type::kString) return value;
    if (value->op == Op::kInt) return Text(std::to_string(value->number));
    if (value->op == Op::kBool) return Text(IsTrue(value) ? "true" : "false");
  }
  if (function == "dyn" && Is(args[0], Op::kCall, "dyn")) return args[0];
  if (function == "isQuantity" && args[0]->op == Op::kString) {
    schema::Quantity quantity;
    return Bool(schema::Quantity::Parse(args[0]->text, quantity));
  }
  return Plain(Op::kCall, function, std::move(args), type);
}

Expr Method(const Expr& receiver, std::string_view function, Exprs args, Type type) {
  if (function == "size") {
    const auto count = [](std::size_t n) { return Int(static_cast<std::int64_t>(n)); };
    if (receiver->op == Op::kString) return count(base::CountCodePoints(receiver->text));
    if (receiver->op == Op::kList) return count(receiver->args.size());
    if (receiver->op == Op::kMap) return count(receiver->args.size() / 2);
    if (Is(receiver, Op::kLoop, "map") || Is(receiver, Op::kMethod, "sort") ||
        Is(receiver, Op::kMethod, "sortBy"))
      return Size(receiver->args[0]);
  }
  if (IsEmptyRange(receiver) && (function == "flatten" || function == "sort")) return List({});
  if (function == "flatten" && Is(receiver, Op::kLoop, "map") &&
      receiver->args[2]->op == Op::kList && receiver->args[2]->args.size() == 1)
    return Loop("map", receiver->args[0], receiver->args[1], receiver->args[2]->args[0]);
  if (receiver->op == Op::kString && args.size() == 1 && args[0]->op == Op::kString) {
    if (const Expr folded = FoldTextMethod(receiver->text, function, args[0]->text)) return folded;
  }
  if (function == "replace" && receiver->op == Op::kString && args.size() == 2 &&
      args[0]->op == Op::kString && !receiver->text.contains(args[0]->text))
    return receiver;
  args.insert(args.begin(), receiver);
  return Plain(Op::kMethod, function, std::move(args), type);
}

Expr Binary(std::string_view op, const Expr& a, const Expr& b) {
  const bool are_ints = a->op == Op::kInt && b->op == Op::kInt;
  if (op == "+" || op == "-" || op == "*" || op == "/" || op == "%") {
    if (const Expr folded = op == "+" ? FoldPlus(a, b) : nullptr) return folded;
    return Plain(Op::kBinary, op, {a, b}, a->type != Type::kAny ? a->type : b->type);
  }
  Expr folded = FoldEmptiness(op, a, b);
  if (folded != nullptr) return folded;
  if (op == "in") {
    folded = FoldIn(a, b);
  } else if (op == "==" || op == "!=") {
    folded = FoldEqual(a, b);
    if (folded != nullptr && op == "!=") folded = Not(folded);
  } else if (are_ints) {
    folded = Bool(OrderHolds(op, a->number, b->number));
  }
  return folded != nullptr ? folded : Plain(Op::kBinary, op, {a, b}, Type::kBool);
}

Expr If(const Expr& condition, const Expr& then, const Expr& otherwise) {
  if (condition->op == Op::kBool) return IsTrue(condition) ? then : otherwise;
  if (Same(then, otherwise)) return then;
  if (condition->op == Op::kNot) return If(condition->args[0], otherwise, then);
  if (then->type == Type::kBool && otherwise->type == Type::kBool) {
    if (then->op == Op::kBool)
      return IsTrue(then) ? Or(condition, otherwise) : And(Not(condition), otherwise);
    if (otherwise->op == Op::kBool)
      return IsTrue(otherwise) ? Or(Not(condition), then) : And(condition, then);
  }
  if (condition->op == Op::kHas && Same(condition, Has(then)) && IsConstant(otherwise))
    return OrValue(then, otherwise);
  if (then->op == Op::kIf && Same(then->args[2], otherwise))
    return If(And(condition, then->args[0]), then->args[1], otherwise);
  // A branch that raises an error takes the type of the other branch.
  const auto raises = [](const Expr& e) {
    return e->op == Op::kIndex && Same(e->args[0], Map({}));
  };
  const Type first = (raises(then) ? otherwise : then)->type;
  const Type second = (raises(otherwise) ? then : otherwise)->type;
  return Plain(Op::kIf, {}, {condition, then, otherwise}, first == second ? first : Type::kAny);
}

Expr Not(const Expr& e) {
  if (e->op == Op::kBool) return Bool(!IsTrue(e));
  if (e->op == Op::kNot) return e->args[0];
  if (e->op == Op::kAnd || e->op == Op::kOr) {
    Exprs negated;
    for (const Expr& arg : e->args) negated.push_back(Not(arg));
    return e->op == Op::kAnd ? Or(negated) : And(negated);
  }
  if (e->op == Op::kIndex && Same(e->args[0], Map({}))) return e;
  if (e->op == Op::kIf) return If(e->args[0], Not(e->args[1]), Not(e->args[2]));
  if (e->op == Op::kLoop) {
    return Plain(Op::kLoop, e->text == "all" ? "exists" : "all",
                 {e->args[0], e->args[1], Not(e->args[2])}, Type::kBool);
  }
  for (const auto& [op, opposite] : kOpposites) {
    if (Is(e, Op::kBinary, op)) return Plain(Op::kBinary, opposite, e->args, Type::kBool);
  }
  return Plain(Op::kNot, {}, {e}, Type::kBool);
}

Expr And(const Exprs& operands) { return Junction(Op::kAnd, operands); }
Expr Or(const Exprs& operands) { return Junction(Op::kOr, operands); }

Expr HasType(const Expr& e, Type type) {
  constexpr const char* kNames[] = {"dyn", "bool", "int", "double", "string", "list", "map"};
  if (e->type != Type::kAny) return Bool(e->type == type);
  return Equal(Call("type", {e}), Name(kNames[static_cast<std::size_t>(type)]));
}

Expr Loop(std::string_view macro, const Expr& range, const Expr& local, const Expr& body,
          const Expr& index) {
  if (macro == "all" || macro == "exists") {
    const Expr folded = FoldQuantifier(macro, range, local, body);
    return folded != nullptr ? folded : Plain(Op::kLoop, macro, {range, local, body}, Type::kBool);
  }
  if (IsEmptyRange(range) || (macro == "filter" && IsFalse(body))) return List({});
  if (macro == "filter" ? IsTrue(body) : Same(body, local) && range->type == Type::kList)
    return range;
  if (index != nullptr && Count(body, index) != 0)
    return Plain(Op::kLoop, "transformList", {range, local, body, index}, Type::kList);
  return Plain(Op::kLoop, macro == "filter" ? macro : "map", {range, local, body}, Type::kList);
}

Expr Exists(const Expr& range, std::string_view name, const Body& body) {
  const Expr local = NewLocal(name);
  return Loop("exists", range, local, body(local));
}

Expr All(const Expr& range, std::string_view name, const Body& body) {
  const Expr local = NewLocal(name);
  return Loop("all", range, local, body(local));
}

Expr WithArgs(const Expr& e, Exprs args) {
  switch (e->op) {
    case Op::kSelect:
      return Select(args[0], args[1], e->optional, e->type);
    case Op::kHas:
      return Has(args[0]);
    case Op::kOrValue:
      return OrValue(args[0], args[1]);
    case Op::kIndex:
      return Index(args[0], args[1], e->type);
    case Op::kCall:
      return Call(e->text, std::move(args), e->type);
    case Op::kMethod:
      return Method(args[0], e->text, Exprs(args.begin() + 1, args.end()), e->type);
    case Op::kLoop:
      return Loop(e->text, args[0], args[1], args[2], args.size() > 3 ? args[3] : nullptr);
    case Op::kNot:
      return Not(args[0]);
    case Op::kAnd:
    case Op::kOr:
      return Junction(e->op, args);
    case Op::kBinary:
      return Binary(e->text, args[0], args[1]);
    case Op::kIf:
      return If(args[0], args[1], args[2]);
    default:
      break;
  }
  Node node = *e;
  node.args = std::move(args);
  return MakeNode(std::move(node));
}

}  // namespace portcullis::convert
