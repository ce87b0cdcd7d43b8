#include "convert/language/cases.h"

#include <algorithm>

#include "convert/tree/simplify.h"

namespace portcullis::convert {
namespace {

// Returns what is known about a value that may have either shape.
Shape CommonShape(const Shape& a, const Shape& b) {
  Shape out = Shape::Of(a.type == b.type ? a.type : Type::kAny);
  const auto is_scalar = [](const Shape& s) {
    return s.is_scalar || s.type == Type::kInt || s.type == Type::kString;
  };
  out.is_scalar = out.type == Type::kAny && is_scalar(a) && is_scalar(b);
  out.is_quantity = a.is_quantity && b.is_quantity;
  out.is_plain = a.is_plain && b.is_plain;
  out.is_name = a.is_name && b.is_name;
  out.is_duration = a.is_duration && b.is_duration;
  out.has_any_name = a.has_any_name || b.has_any_name;
  out.is_json = a.is_json || b.is_json;
  // Only images have `member_of`, so both sides have the same function.
  if (a.member_of && b.member_of) out.member_of = a.member_of;
  if (!a.schemas.empty() && !b.schemas.empty()) {
    out.schemas = a.schemas;
    for (const schema::Schema* schema : b.schemas) {
      if (std::ranges::count(out.schemas, schema) == 0) out.schemas.push_back(schema);
    }
  }
  if (out.type == Type::kList ? a.item != nullptr || b.item != nullptr
                              : out.type == Type::kMap && a.item != nullptr && b.item != nullptr)
    out.item = std::make_shared<const Shape>(CommonShape(a.Item(), b.Item()));
  return out;
}

bool IsEmptyList(const Case& one) { return one.value->op == Op::kList && one.value->args.empty(); }

// Drops the cases that cannot occur, and merges the cases that have the same result.
Cases Normalized(const Cases& cases) {
  Cases out;
  for (Case one : cases) {
    one.when = Simplify(one.when);
    if (IsFalse(one.when)) continue;
    const auto same = std::ranges::find_if(out, [&](const Case& other) {
      return other.state == one.state &&
             (one.state != State::kValue ||
              (Same(other.value, one.value) && other.shape.type == one.shape.type));
    });
    if (same == out.end()) {
      out.push_back(std::move(one));
    } else {
      same->when = Simplify(Or(same->when, one.when));
    }
  }
  if (out.size() == 1) out[0].when = Bool(true);
  return out;
}

}  // namespace

Cases Always(const Expr& value, Shape shape) {
  return {{Bool(true), State::kValue, value, std::move(shape)}};
}

Cases Always(const Expr& value) {
  if (value->op == Op::kNull) return Always(State::kNull);
  Shape shape = Shape::Of(value->type);
  if (value->op == Op::kString)
    shape.is_plain = shape.is_name = value->text.find_first_of("*?|&<>!") == std::string::npos;
  if (value->op == Op::kList && !value->args.empty()) {
    Cases items;
    for (const Expr& item : value->args) items.push_back(Always(item)[0]);
    shape = Shape::OfList(ShapeOf(items));
  }
  if (value->op == Op::kMap && !value->args.empty()) {
    Cases values;
    for (std::size_t i = 1; i < value->args.size(); i += 2)
      values.push_back(Always(value->args[i])[0]);
    shape.item = std::make_shared<const Shape>(ShapeOf(values));
  }
  return Always(value, std::move(shape));
}

Cases Always(State state) { return {{Bool(true), state, nullptr, {}}}; }

Cases Choose(const Expr& condition, const Cases& then, const Cases& otherwise) {
  if (condition->op == Op::kBool) return IsTrue(condition) ? then : otherwise;
  Cases out = then;
  out.insert(out.end(), otherwise.begin(), otherwise.end());
  for (std::size_t i = 0; i < out.size(); ++i)
    out[i].when = And(i < then.size() ? condition : Not(condition), out[i].when);
  return Normalized(out);
}

Cases Each(const Cases& cases, const Step& step) {
  Cases out;
  for (const Case& one : cases) {
    for (Case next : step(one)) {
      next.when = And(one.when, next.when);
      out.push_back(std::move(next));
    }
  }
  return cases.size() == 1 && IsTrue(cases[0].when) ? out : Normalized(out);
}

Cases Then(const Cases& cases, const Step& step) {
  return Each(cases, [&](const Case& one) {
    return one.state <= State::kNull ? step(one) : Always(one.state);
  });
}

Cases FailingWith(const Cases& part, const std::function<Expr(const Expr&)>& where,
                  const Cases& otherwise) {
  return Choose(where(When(part, State::kFatal)), Always(State::kFatal),
                Choose(where(When(part, State::kError)), Always(State::kError), otherwise));
}

Cases OrNull(const Cases& cases, bool includes_errors) {
  Cases out = cases;
  for (Case& one : out) {
    if (one.state == State::kMissing || (includes_errors && one.state == State::kError))
      one.state = State::kNull;
  }
  return Normalized(out);
}

Expr When(const Cases& cases, State state) {
  Exprs conditions;
  for (const Case& one : cases) {
    if (one.state == state || (state == State::kError && one.state == State::kFatal))
      conditions.push_back(one.when);
  }
  return Simplify(Or(conditions));
}

Expr WhenUnusable(const Cases& cases) {
  return Simplify(Or(When(cases, State::kMissing), When(cases, State::kError)));
}

Expr Where(const Cases& cases, const std::function<Expr(const Case&)>& test) {
  Exprs conditions;
  for (const Case& one : cases) {
    if (one.state <= State::kNull) conditions.push_back(And(one.when, test(one)));
  }
  return Simplify(Or(conditions));
}

Expr ValueOf(const Cases& cases, const Expr& otherwise) {
  Expr out = IsTrue(When(cases, State::kValue)) ? nullptr : otherwise;
  for (auto one = cases.rbegin(); one != cases.rend(); ++one) {
    if (one->state != State::kValue) continue;
    out = out == nullptr ? one->value : If(one->when, one->value, out);
  }
  return out == nullptr ? Null() : Simplify(out);
}

Shape ShapeOf(const Cases& cases) {
  std::optional<Shape> out;
  bool has_empty_list = false;
  for (const Case& one : cases) {
    if (one.state != State::kValue) continue;
    // An empty list says nothing about the items.
    if (IsEmptyList(one)) {
      has_empty_list = true;
    } else {
      out = out ? CommonShape(*out, one.shape) : one.shape;
    }
  }
  if (!has_empty_list) return out.value_or(Shape());
  if (!out) return Shape::Of(Type::kList);
  if (out->type == Type::kList) return *out;
  return out->is_json ? Shape::OfJson() : Shape();
}

Cases Member(const Cases& of, std::string_view key) {
  return Then(of, [&](const Case& one) { return Member(one, Text(key)); });
}

Expr IsTruthy(const Case& one) {
  if (one.state != State::kValue) return Bool(false);
  switch (one.shape.type) {
    case Type::kBool:
      return Equal(one.value, Bool(true));
    case Type::kInt:
    case Type::kDouble:
      return Bool(true);
    case Type::kString:
      return one.shape.is_duration ? Bool(true) : Not(Equal(one.value, Text("")));
    case Type::kList:
    case Type::kMap:
      return Binary("!=", Size(one.value), Int(0));
    case Type::kAny:
      break;
  }
  if (one.shape.is_quantity) return Bool(true);
  if (one.shape.is_scalar) return Not(Equal(one.value, Text("")));
  Exprs tests;
  for (const Type type : {Type::kString, Type::kBool, Type::kList, Type::kMap})
    tests.push_back(Not(Equal(one.value, ZeroOf(type))));
  return And(tests);
}

Cases ByType(const Case& one, std::initializer_list<Type> types) {
  if (one.state != State::kValue) return Always(one.state);
  Shape shape = one.shape;
  if (shape.type != Type::kAny) return Always(one.value, shape);
  if (shape.is_quantity) {
    shape.type = Type::kString;
    return Always(ToText(one.value), shape);
  }
  const auto as = [&](Type type) {
    Shape known = shape;
    known.type = type;
    known.is_scalar = false;
    return Always(one.value, known);
  };
  if (shape.is_scalar)
    return Choose(HasType(one.value, Type::kInt), as(Type::kInt), as(Type::kString));
  Cases out = Always(one.value, shape);
  for (const Type type : types) {
    if (shape.is_json && (type == Type::kInt || type == Type::kDouble)) {
      out = Choose(Or(HasType(one.value, Type::kInt), HasType(one.value, Type::kDouble)),
                   Always(Call("double", {one.value}, Type::kDouble)), out);
    } else {
      out = Choose(HasType(one.value, type), as(type), out);
    }
  }
  return out;
}

Cases NullUnless(Type type, const Cases& value) {
  if (std::ranges::none_of(value, &Case::is_any_json)) return value;
  return Each(value, [&](const Case& one) {
    if (one.state != State::kValue) return Always(one.state);
    if (!one.is_any_json()) return Always(one.value, one.shape);
    return Choose(HasType(one.value, type), Always(one.value, Shape::OfJson(type)),
                  Always(State::kNull));
  });
}

Cases MaybeNull(const Expr& value, const Shape& shape) {
  const Cases present = Always(value, shape);
  return Choose(present[0].is_any_json() ? Equal(value, Null()) : Bool(false), Always(State::kNull),
                present);
}

Expr TextOf(const Case& one) {
  return one.shape.type == Type::kString && !one.shape.is_duration ? one.value : ToText(one.value);
}

Expr AsList(const Case& one) {
  if (one.is(Type::kList)) return one.value;
  if (one.shape.type != Type::kAny || one.shape.is_scalar) return List({one.value});
  return If(HasType(one.value, Type::kList), one.value, List({one.value}));
}

Case ItemOf(const Case& list) {
  Shape shape = list.shape.Item();
  const Expr local = NewLocal(ItemName(list.value), shape.type, list.value);
  return {Bool(true), State::kValue, local, std::move(shape)};
}

}  // namespace portcullis::convert
