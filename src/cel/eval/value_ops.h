#ifndef PORTCULLIS_CEL_EVAL_VALUE_OPS_H_
#define PORTCULLIS_CEL_EVAL_VALUE_OPS_H_

// The operators of CEL on values: equality, order, arithmetic, indexing (docs/spec/cel.md 9.1, 10).
// What fails gives an error value. None of these functions expects an error as its argument;
// callers look at that before.
//
// The first part limits how large values may become. An expression can put one list into another
// many times, so that a short text stands for more members than any memory holds; whoever walks
// through all members of a value asks IsTooLarge first. All functions are pure and thread-safe.

#include <cstddef>
#include <cstdint>

#include "base/arena.h"
#include "cel/check/env.h"
#include "cel/check/type.h"
#include "doc/value.h"

namespace portcullis::cel {

// Of one value: the bytes of a list or text, or the members that a walk visits.
inline constexpr std::size_t kMaxValueWeight = std::size_t{64} << 20;
// Of everything that one request makes.
inline constexpr std::size_t kMaxArenaBytes = std::size_t{1} << 30;

inline constexpr const char* kValueTooLarge = "operation cancelled: value too large";

// Whether a walk of `value` visits more members and bytes of text than kMaxValueWeight, or than the
// arena has room for. Takes no more steps than that.
bool IsTooLarge(const doc::Value& value, base::Arena& arena);
// doc::MayExpand for a value that may hold optionals and structs.
bool MayRebuild(const doc::Value& value, std::size_t per_value, base::Arena& arena);

// Whether another `bytes` may be allocated for one value.
inline bool HasRoom(base::Arena& arena, std::size_t bytes) {
  return arena.Fits(bytes, kMaxValueWeight) && arena.bytes_used() <= kMaxArenaBytes;
}

// A doc::Value flag for the sets and map lists that CRD rules see. On the left of `==` such a list
// ignores order, and on the left of `+` it gives the union.
inline constexpr std::uint8_t kUnorderedList = 8;

// `a == b`: a bool, or an error for incomparable host objects.
doc::Value Equal(CallContext& context, const doc::Value& a, const doc::Value& b);
// Equality that treats an error as "not equal".
bool IsEqual(CallContext& context, const doc::Value& a, const doc::Value& b);

// Order of two values of comparable kinds: false when they cannot be compared. NaN compares as
// neither smaller nor greater (`order` = 0 and `unordered` = true).
bool CompareValues(const doc::Value& a, const doc::Value& b, int& order, bool& unordered);
// The kinds of 10.4.
bool IsComparable(const doc::Value& value);

enum class Relation : std::uint8_t { kLess, kLessEqual, kGreater, kGreaterEqual };
doc::Value Compare(CallContext& context, Relation relation, const doc::Value& a,
                   const doc::Value& b);

doc::Value Add(CallContext& context, const doc::Value& a, const doc::Value& b);
doc::Value Subtract(CallContext& context, const doc::Value& a, const doc::Value& b);
doc::Value Multiply(CallContext& context, const doc::Value& a, const doc::Value& b);
doc::Value Divide(CallContext& context, const doc::Value& a, const doc::Value& b);
doc::Value Modulo(CallContext& context, const doc::Value& a, const doc::Value& b);
doc::Value Negate(CallContext& context, const doc::Value& a);
doc::Value Not(CallContext& context, const doc::Value& a);

// `element in container`.
doc::Value In(CallContext& context, const doc::Value& element, const doc::Value& container);

// Applies one qualifier (field name or index) as 9.1 says. Returns false when the key or index is
// absent, without an error; `error` is set for anything else that fails.
enum class Lookup : std::uint8_t { kFound, kAbsent, kError };
Lookup Qualify(CallContext& context, const doc::Value& object, const doc::Value& key,
               doc::Value& out);
// The error of a qualifier that was absent: `no such key: K` or `index out of bounds: N`.
doc::Value AbsentError(CallContext& context, const doc::Value& object, const doc::Value& key);

// `c[i]` on any operand, as the strict function.
doc::Value Index(CallContext& context, const doc::Value& container, const doc::Value& key);

// Map lookup with the numeric key equivalence of 10.6; null when absent.
const doc::Value* FindMapKey(const doc::Value& map, const doc::Value& key);

// Size as the cost model counts it (18.3): code points, bytes, entries, optional -> inner, else 1.
std::uint64_t CostSize(const doc::Value& value);
// ceil(n * 0.1).
inline std::uint64_t CostTenth(std::uint64_t n) { return (n + 9) / 10; }

// Code points of a string value.
std::uint64_t CodePoints(const doc::Value& text);

// The panic of cel-go on a key that Go cannot hash, as an internal error.
doc::Value UnhashableKey(CallContext& context, const doc::Value& key);

// The run-time type of a value: what type(x) gives.
const Type* TypeOfValue(const doc::Value& value);

// A zero value in the sense of optional.ofNonZeroValue (10.9).
bool IsZeroValue(const doc::Value& value);

}  // namespace portcullis::cel

#endif  // PORTCULLIS_CEL_EVAL_VALUE_OPS_H_
