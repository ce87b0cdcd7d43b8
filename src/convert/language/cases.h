#ifndef PORTCULLIS_CONVERT_LANGUAGE_CASES_H_
#define PORTCULLIS_CONVERT_LANGUAGE_CASES_H_

// A value of a classic policy, described in CEL.
//
// In JMESPath a value can be null, missing or an error, and operators treat each differently. So a
// value is a list of cases, each with the condition under which it occurs. Exactly one holds:
//
//   request.object.spec.replicas    has(object.spec.replicas)    the integer object.spec.replicas
//                                   !has(object.spec.replicas)   missing
//
// Every operation is translated case by case, and the simplifier removes what cannot occur.

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "convert/tree/expr.h"
#include "schema/schema.h"

namespace portcullis::convert {

struct Case;
using Cases = std::vector<Case>;

// What is known about a value before it is evaluated.
struct Shape {
  Type type = Type::kAny;
  bool is_quantity = false;  // a string such as 500Mi, which manifests may write as a number
  bool is_scalar = false;    // with Type::kAny: an integer or a string
  // The API server allows no wildcard or operator in it. Of a list or map: in its values.
  bool is_plain = false;
  bool is_name = false;       // a plain string that is not compared as a quantity
  bool is_duration = false;   // a CEL duration, which classic policies hold as a string
  bool has_any_name = false;  // an object whose name may hold wildcards, as in RBAC
  // It comes from an attestation or a service, so no API server has checked it. Each part may be
  // null or have any type, and Kyverno holds its whole numbers as doubles.
  bool is_json = false;
  std::vector<const schema::Schema*> schemas;       // one for each kind that it may be; or none
  std::shared_ptr<const Shape> item;                // of a computed list
  std::shared_ptr<const std::vector<Cases>> items;  // of a list written as `[a, b]`
  // Members that are not fields of the CEL value. Without an answer the field is selected.
  std::function<std::optional<Cases>(const Expr& key)> member;
  // The same where it depends on the value, as for the items of a list.
  std::function<Cases(const Expr& value, const Expr& key)> member_of;
  std::function<Cases()> values;  // likewise, the list of all its values
  Expr is_absent;  // null, or when a map that CEL always has is missing for a classic rule

  static Shape Of(Type type);
  static Shape OfName();
  static Shape OfJson(Type type = Type::kAny);
  static Shape OfList(const Shape& item);
  static Shape OfSchemas(std::vector<const schema::Schema*> schemas);
  // Of the items of a list, or the values of a map.
  Shape Item() const;
};

enum class State : std::uint8_t {
  kValue,
  kNull,
  kMissing,
  kError,  // of a function. Filters and `[]` take it for null
  kFatal,  // of a variable, which nothing forgives. When(kError) includes it
};

struct Case {
  Expr when;
  State state = State::kValue;
  Expr value;  // null unless kValue
  Shape shape;

  bool is(Type type) const { return state == State::kValue && shape.type == type; }
  bool is_any_json() const { return is(Type::kAny) && shape.is_json; }
  bool is_constant() const { return state == State::kValue && IsConstant(value); }
};

// A condition of a classic policy. `holds` is false where `error` is true.
struct Verdict {
  Expr holds = Bool(true);
  Expr error = Bool(false);
};

Cases Always(const Expr& value, Shape shape);
// With the shape that the expression itself shows.
Cases Always(const Expr& value);
Cases Always(State state);
Cases Choose(const Expr& condition, const Cases& then, const Cases& otherwise);

using Step = std::function<Cases(const Case&)>;
// Applies `step` to every case.
Cases Each(const Cases& cases, const Step& step);
// Applies `step` to values and nulls. Missing values and errors stay.
Cases Then(const Cases& cases, const Step& step);
// `otherwise`, but with the errors of `part`. `where` turns their conditions into those of the
// whole.
Cases FailingWith(const Cases& part, const std::function<Expr(const Expr&)>& where,
                  const Cases& otherwise);
// Takes missing values for null; with `forgives` also errors.
Cases OrNull(const Cases& cases, bool forgives = false);

Expr When(const Cases& cases, State state);
// When the value is missing or an error: a variable in braces then fails its rule.
Expr WhenUnusable(const Cases& cases);
// When the value is usable and satisfies `test`.
Expr Where(const Cases& cases, const std::function<Expr(const Case&)>& test);
// The value as one expression. Cases without a value give `otherwise`, or anything if that is null.
Expr ValueOf(const Cases& cases, const Expr& otherwise = nullptr);
// What all values have in common.
Shape ShapeOf(const Cases& cases);

// `value.key`, as JMESPath selects it.
Cases Member(const Case& of, const Expr& key);
Cases Member(const Cases& of, std::string_view key);
// JMESPath's truth: false, null and everything empty are false.
Expr IsTruthy(const Case& one);
// Splits a value of unknown type into these types, and a case of Type::kAny for all others.
Cases ByType(const Case& one, std::initializer_list<Type> types);
// Takes JSON that is not of this type for null, as JMESPath does where it needs a list or a map.
Cases NullUnless(Type type, const Cases& value);
// A value, with a case for null if it is JSON.
Cases MaybeNull(const Expr& value, const Shape& shape);
// A scalar as a string.
Expr TextOf(const Case& one);
// A list as it is, and anything else as a list of one.
Expr AsList(const Case& one);
// The variable of a loop over `list`, and what it stands for.
Case ItemOf(const Case& list);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_LANGUAGE_CASES_H_
