// The part of the Evaluator that works on the items of a list: `[]`, `[*]`, `.*` and filters.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>

#include "base/work_meter.h"
#include "jmespath/evaluator.h"
#include "jmespath/functions.h"

namespace portcullis::jmespath {

using doc::Value;

bool Evaluator::EvalItems(const Code& code, const Value& current, Value& out) {
  const std::uint32_t dropped_before = dropped_items_;
  const bool flattens = code.op == Code::Op::kFlatten;
  if (!(flattens ? EvalFlatten(code, current, out) : EvalProjection(code, current, out)))
    return false;
  // An empty list would claim that nothing is there, although a dropped item may belong in it.
  if (dropped_items_ != dropped_before && out.is_list() && out.size() == 0) out = Value::Null();
  return true;
}

bool Evaluator::EvalFlatten(const Code& code, const Value& current, Value& out) {
  Value list;
  if (!EvalForgiving(*code.parts[0], current, list)) return false;
  out = Value::Null();
  if (!list.is_list()) return true;
  base::CountWork(list.size());
  std::size_t count = 0;
  bool nested = false;
  for (const Value& item : list.as_list()) {
    nested |= item.is_list();
    count += item.is_list() ? item.size() : 1;
  }
  if (!nested) {
    out = list;
    return true;
  }
  if (!arena_.Fits(count * sizeof(Value), kMaxResultBytes))
    return End("operation cancelled: value too large");
  if (!Spend(count / 16)) return false;
  auto* flat = arena_.AllocateArray<Value>(count);
  Value* end = flat;
  for (const Value& item : list.as_list()) {
    if (item.is_list()) {
      end = std::copy(item.as_list().begin(), item.as_list().end(), end);
    } else {
      *end++ = item;
    }
  }
  out = Value::List({flat, count});
  return true;
}

bool Evaluator::EvalProjection(const Code& code, const Value& current, Value& out) {
  Value from;
  const Code& left = *code.parts[0];
  const bool is_plain = code.op == Code::Op::kProjection;
  if (!(is_plain ? EvalOrNull(left, current, from) : EvalForgiving(left, current, from))) {
    return false;
  }
  out = Value::Null();
  if (code.op != Code::Op::kValues) {
    if (!from.is_list()) return true;
    const Code* condition = is_plain ? nullptr : code.parts[2];
    return Project(*code.parts[1], condition, from.as_list(), out);
  }
  if (!from.is_map()) return true;
  if (!Spend(from.size() / 16)) return false;
  const std::span<const doc::MapEntry> members = SortedMembers(from, arena_);
  auto* values = arena_.AllocateArray<Value>(members.size());
  for (std::size_t i = 0; i < members.size(); ++i) values[i] = members[i].value;
  return Project(*code.parts[1], nullptr, {values, members.size()}, out);
}

// Elements that come to nothing are left out.
bool Evaluator::Project(const Code& each, const Code* condition, std::span<const Value> items,
                        Value& out) {
  auto* results = arena_.AllocateArray<Value>(items.size());
  std::size_t count = 0;
  bool has_dropped = false;
  for (const Value& item : items) {
    Value holds = Value::Bool(true);
    if (condition == nullptr || EvalOrNull(*condition, item, holds)) {
      if (IsFalse(holds)) continue;
      if (EvalOrNull(each, item, results[count])) {
        if (!results[count].is_null()) ++count;
        continue;
      }
    }
    if (!is_forgiving_ || failure_ == Failure::kEnd) return false;
    has_dropped = true;
    ++dropped_items_;
  }
  if (has_dropped && count == 0) return Fail("no item can be evaluated");
  out = Value::List({results, count});
  return true;
}

}  // namespace portcullis::jmespath
