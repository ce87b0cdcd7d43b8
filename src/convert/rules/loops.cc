// Translates the list and the preconditions of a classic rule's `foreach` into CEL. `Cases`
// (cases.h) lists what a value can be, such as null or missing, each with a CEL condition.

#include "convert/rules/loops.h"

#include "convert/language/conditions.h"
#include "convert/rules/documents.h"
#include "doc/accessors.h"

namespace portcullis::convert {

Cases ListOf(const Cases& value) {
  return Each(value, [](const Case& one) {
    if (one.state != State::kValue) return Always(List({}));
    const bool is_list = one.is(Type::kList) || (one.is(Type::kAny) && !one.shape.is_scalar);
    return Always(AsList(one), Shape::OfList(is_list ? one.shape.Item() : one.shape));
  });
}

ForEachLoop LoopOf(const doc::Value& loop, const Scope& outer) {
  if (HasVariables(doc::FieldAt(loop, "list")))
    outer.job().Decline("the list has a variable in braces", "write `list` without {{ }}");
  const Cases value = outer.Query(loop.StringAt("list"));
  const Cases lists = ListOf(value);
  const Case list{Bool(true), State::kValue, ValueOf(lists), ShapeOf(lists)};
  const Case item = ItemOf(list);
  const Expr index = NewLocal("i", Type::kInt);
  const Scope scope = outer.WithElement(item, index).WithContext(loop);
  const Verdict preconditions = TranslateConditions(loop, "preconditions", scope);
  if (Count(preconditions.error, index) != 0)
    outer.job().Decline("a precondition reads elementIndex");
  return {list.value,
          item,
          index,
          scope,
          preconditions.holds,
          Or(WhenUnusable(value), Loop("exists", list.value, item.value, preconditions.error))};
}

}  // namespace portcullis::convert
