#ifndef PORTCULLIS_CONVERT_LANGUAGE_CASES_H_
#define PORTCULLIS_CONVERT_LANGUAGE_CASES_H_

// Describes a value of a classic policy in CEL.
//
// In JMESPath a value can be null, missing or an error, and operators treat each differently. So a
// value is a list of *cases*, each with the CEL condition under which it occurs. Exactly one of
// those conditions is true for any request:
//
//   request.object.spec.replicas    has(object.spec.replicas)    the integer object.spec.replicas
//                                   !has(object.spec.replicas)   missing
//
// Every operation is translated case by case, and the simplifier removes the impossible cases.

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "convert/tree/expr.h"
#include "schema/schema.h"

namespace portcullis::convert {

struct Case;
using Cases = std::vector<Case>;

// Describes what is known about a value before it is evaluated.
struct Shape {
  Type type = Type::kAny;
  // True for a quantity string such as 500Mi, which a manifest may also write as a number.
  bool is_quantity = false;
  // True if a value of Type::kAny is known to be an integer or a string.
  bool is_scalar = false;
  // True if the API server forbids wildcards and pattern operators in the value, as in a label's
  // value. For a list or map, this describes its values.
  bool is_plain = false;
  // True for a string without wildcards that is never compared as a quantity, such as a name.
  bool is_name = false;
  // True if the value is a duration in CEL, where a classic policy has a string.
  bool is_duration = false;
  // True for an object whose name may contain wildcards, such as a Role.
  bool has_any_name = false;
  // True if the value comes from an attestation or a service, so no API server has checked it. Each
  // part may be null or have any type, and Kyverno holds its whole numbers as doubles.
  bool is_json = false;
  // The value's schema in each kind that it may come from. The list is empty if no schema is known.
  std::vector<const schema::Schema*> schemas;
  // The shape of the items, if the value is a computed list.
  std::shared_ptr<const Shape> item;
  // The items themselves, if the value is a list that is written as `[a, b]`.
  std::shared_ptr<const std::vector<Cases>> items;
  // Translates a member that exists in the classic value, but is not a field of the CEL value. If
  // this function returns nullopt, the field of that name is selected.
  std::function<std::optional<Cases>(const Expr& key)> member;
  // Translates a member as `member` does, but also receives the value itself, which the items of a
  // list need.
  std::function<Cases(const Expr& value, const Expr& key)> member_of;
  // Translates the list of all values of a map whose members are translated by `member`.
  std::function<Cases()> values;
  // Some maps always exist in CEL, but can be missing for a classic rule. For such a map, this is
  // the condition under which it counts as missing. Otherwise it is null.
  Expr is_absent;

  static Shape Of(Type type);
  static Shape OfName();
  static Shape OfJson(Type type = Type::kAny);
  static Shape OfList(const Shape& item);
  static Shape OfSchemas(std::vector<const schema::Schema*> schemas);
  // Returns the shape of a list's items, or of a map's values.
  Shape Item() const;
};

enum class State : std::uint8_t {
  kValue,
  kNull,
  kMissing,
  // A JMESPath function has failed. Filters and `[]` treat that error as null.
  kError,
  // A variable has failed to load, an error that no operator can hide. When(cases, kError) includes
  // this state.
  kFatal,
};

struct Case {
  // The condition under which this case occurs.
  Expr when;
  State state = State::kValue;
  // The CEL for the value. It is null unless `state` is kValue.
  Expr value;
  Shape shape;

  bool is(Type type) const { return state == State::kValue && shape.type == type; }
  bool is_any_json() const { return is(Type::kAny) && shape.is_json; }
  bool is_constant() const { return state == State::kValue && IsConstant(value); }
};

// The translation of a classic policy's condition. `holds` is false whenever `error` is true.
struct Verdict {
  Expr holds = Bool(true);
  Expr error = Bool(false);
};

// The Always functions return a value that has a single case.
Cases Always(const Expr& value, Shape shape);
// This overload takes the shape from the expression.
Cases Always(const Expr& value);
Cases Always(State state);
// Returns the cases of `condition ? then : otherwise`.
Cases Choose(const Expr& condition, const Cases& then, const Cases& otherwise);

using Step = std::function<Cases(const Case&)>;
// Applies `step` to every case.
Cases Each(const Cases& cases, const Step& step);
// Applies `step` to values and nulls, and leaves missing values and errors unchanged.
Cases Then(const Cases& cases, const Step& step);
// Returns a value that is an error whenever `part` is, and `otherwise` in all other cases. `where`
// adapts the condition for an error of `part` to the result, for example by wrapping it in a loop.
Cases FailingWith(const Cases& part, const std::function<Expr(const Expr&)>& where,
                  const Cases& otherwise);
// Turns missing values into null. If `includes_errors` is true, function errors (kError) become
// null too.
Cases OrNull(const Cases& cases, bool includes_errors = false);

// Returns the condition under which the value has this state.
Expr When(const Cases& cases, State state);
// Returns the condition under which the value is missing or an error. In `{{ }}`, such a value
// makes its rule end in an error.
Expr WhenUnusable(const Cases& cases);
// Returns the condition under which the value is usable and satisfies `test`.
Expr Where(const Cases& cases, const std::function<Expr(const Case&)>& test);
// Returns the value as one CEL expression. Cases without a value give `otherwise`, or an
// unspecified result if `otherwise` is null.
Expr ValueOf(const Cases& cases, const Expr& otherwise = nullptr);
// Returns the shape that the values of all cases have in common.
Shape ShapeOf(const Cases& cases);

// Translates JMESPath's `of.key`.
Cases Member(const Case& of, const Expr& key);
Cases Member(const Cases& of, std::string_view key);
// Returns the condition under which JMESPath treats the value as true. It treats false, null and
// empty values as false.
Expr IsTruthy(const Case& one);
// Splits a value of unknown type into a case for each of `types`, and one of Type::kAny for the
// rest.
Cases ByType(const Case& one, std::initializer_list<Type> types);
// Turns schemaless JSON that is not of `type` into null, as JMESPath does where it needs a list or
// a map.
Cases NullUnless(Type type, const Cases& value);
// Returns the cases of `value`, which include null if Shape::is_json is set.
Cases MaybeNull(const Expr& value, const Shape& shape);
// Converts a scalar to a string.
Expr TextOf(const Case& one);
// Returns a list unchanged, and wraps any other value in a list.
Expr AsList(const Case& one);
// Returns a new variable for a loop over `list`, with the shape of its items.
Case ItemOf(const Case& list);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_LANGUAGE_CASES_H_
