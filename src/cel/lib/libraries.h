#ifndef PORTCULLIS_CEL_LIB_LIBRARIES_H_
#define PORTCULLIS_CEL_LIB_LIBRARIES_H_

// The function libraries of cel-go, and those of Kyverno's that are no more than small additions to
// them (docs/spec/cel.md 10 to 15, 20). The libraries of Kubernetes are in cel/k8s, the others of
// Kyverno in cel/kyverno.
//
//   env.AddLibrary(StringsLibrary(2));
//
// Each is a constant table that lives forever. The functions at the end are the code behind
// StandardLibrary(), for the files of this folder and the evaluator.

#include "cel/check/env.h"
#include "cel/lib/call_support.h"

namespace portcullis::cel {

const Library& StandardLibrary();            // operators, size, conversions, strings, time getters
const Library& OptionalLibrary();            // optional types, latest version
const Library& EarlyOptionalLibrary();       // without first, last and unwrap
const Library& StringsLibrary(int version);  // 0..5; higher is 5
const Library& ListsLibrary();               // version 3
const Library& SetsLibrary();
const Library& MathLibrary();           // version 2
const Library& EncodersLibrary();       // base64
const Library& RegexExtLibrary();       // regex.extract, extractAll, replace
const Library& TwoVarLibrary();         // cel.@mapInsert
const Library& BindingsLibrary();       // cel.@block and the name for cel.bind
const Library& NetworkExtLibrary();     // cidr.isMask; the rest is Kubernetes' IP library
const Library& OrValueCompatLibrary();  // Kyverno's __orValueCompat__
const Library& KyvernoMathLibrary();    // math.round(double, int)

// Kubernetes' costs of functions of the libraries above, by function name (docs/spec/cel.md 18.4).
// It has no overloads.
const Library& KubernetesCosts();

// operators.cc
namespace ops {
doc::Value CallNot(CallContext& context, Args args) noexcept;
doc::Value CallNegate(CallContext& context, Args args) noexcept;
doc::Value CallNotStrictlyFalse(CallContext& context, Args args) noexcept;
doc::Value CallEquals(CallContext& context, Args args) noexcept;
doc::Value CallNotEquals(CallContext& context, Args args) noexcept;
doc::Value CallLess(CallContext& context, Args args) noexcept;
doc::Value CallLessEquals(CallContext& context, Args args) noexcept;
doc::Value CallGreater(CallContext& context, Args args) noexcept;
doc::Value CallGreaterEquals(CallContext& context, Args args) noexcept;
doc::Value CallAdd(CallContext& context, Args args) noexcept;
doc::Value CallSubtract(CallContext& context, Args args) noexcept;
doc::Value CallMultiply(CallContext& context, Args args) noexcept;
doc::Value CallDivide(CallContext& context, Args args) noexcept;
doc::Value CallModulo(CallContext& context, Args args) noexcept;
doc::Value CallIn(CallContext& context, Args args) noexcept;
doc::Value CallIndex(CallContext& context, Args args) noexcept;
}  // namespace ops

// text_predicates.cc
namespace text {
doc::Value Size(CallContext& context, Args args) noexcept;
doc::Value Contains(CallContext& context, Args args) noexcept;
doc::Value StartsWith(CallContext& context, Args args) noexcept;
doc::Value EndsWith(CallContext& context, Args args) noexcept;
doc::Value Matches(CallContext& context, Args args) noexcept;
}  // namespace text

// conversions.cc
namespace convert {
doc::Value Identity(CallContext& context, Args args) noexcept;
doc::Value ToInt(CallContext& context, Args args) noexcept;
doc::Value ToUint(CallContext& context, Args args) noexcept;
doc::Value ToDouble(CallContext& context, Args args) noexcept;
doc::Value ToBool(CallContext& context, Args args) noexcept;
doc::Value ToText(CallContext& context, Args args) noexcept;
doc::Value ToBytes(CallContext& context, Args args) noexcept;
doc::Value ToDuration(CallContext& context, Args args) noexcept;
doc::Value ToTimestamp(CallContext& context, Args args) noexcept;
doc::Value ToType(CallContext& context, Args args) noexcept;
}  // namespace convert

// time_getters.cc: the first argument is a timestamp, the optional second one a time zone.
namespace getters {
doc::Value FullYear(CallContext& context, Args args) noexcept;
doc::Value Month(CallContext& context, Args args) noexcept;
doc::Value DayOfYear(CallContext& context, Args args) noexcept;
doc::Value DayOfMonth(CallContext& context, Args args) noexcept;
doc::Value Date(CallContext& context, Args args) noexcept;
doc::Value DayOfWeek(CallContext& context, Args args) noexcept;
doc::Value Hours(CallContext& context, Args args) noexcept;
doc::Value Minutes(CallContext& context, Args args) noexcept;
doc::Value Seconds(CallContext& context, Args args) noexcept;
doc::Value Milliseconds(CallContext& context, Args args) noexcept;
doc::Value DurationHours(CallContext& context, Args args) noexcept;
doc::Value DurationMinutes(CallContext& context, Args args) noexcept;
doc::Value DurationSeconds(CallContext& context, Args args) noexcept;
doc::Value DurationMilliseconds(CallContext& context, Args args) noexcept;
}  // namespace getters

}  // namespace portcullis::cel

#endif  // PORTCULLIS_CEL_LIB_LIBRARIES_H_
