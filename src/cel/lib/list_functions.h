#ifndef PORTCULLIS_CEL_LIB_LIST_FUNCTIONS_H_
#define PORTCULLIS_CEL_LIB_LIST_FUNCTIONS_H_

// The code and the costs behind ListsLibrary() (docs/spec/cel.md 14.3, 18.3), for the files of this
// folder.
//
// sort, sortBy and distinct are called with whatever stands before the dot, even with an error: in
// cel-go the cost of these functions is computed first, and fails on anything but a list.

#include "cel/lib/call_support.h"

namespace portcullis::cel::lists {

doc::Value Slice(CallContext& context, Args args) noexcept;
doc::Value Flatten(CallContext& context, Args args) noexcept;
doc::Value Reverse(CallContext& context, Args args) noexcept;
doc::Value Range(CallContext& context, Args args) noexcept;
doc::Value Distinct(CallContext& context, Args args) noexcept;
doc::Value Sort(CallContext& context, Args args) noexcept;
doc::Value SortByKeys(CallContext& context, Args args) noexcept;

// 11 + size of the result.
std::uint64_t ResultSizeCost(Args args, const doc::Value& result) noexcept;
std::uint64_t FlattenCost(Args args, const doc::Value& result) noexcept;
// 11 + 2 n^2, a little more for strings; nothing where the receiver is no list.
std::uint64_t PairwiseCost(Args args, const doc::Value& result) noexcept;

}  // namespace portcullis::cel::lists

#endif  // PORTCULLIS_CEL_LIB_LIST_FUNCTIONS_H_
