#ifndef PORTCULLIS_GUIDE_CEL_MISTAKES_H_
#define PORTCULLIS_GUIDE_CEL_MISTAKES_H_

// Expressions that compile, and do not do what their author meant. Each finding has the corrected
// text. An expression that does not parse has none. Pure functions, thread-safe.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "guide/members.h"

namespace portcullis::guide {

struct Mistake {
  std::string text;
  std::string hint;
  std::uint32_t position = 0;  // in the expression, in code points
};

// `limits.memory <= '4Gi'`.
std::vector<Mistake> QuantitiesAsText(std::string_view source, const KnownVariables& variables);

// An apply configuration that sets a field which cannot be merged, such as `tolerations`.
std::vector<Mistake> AtomicFields(std::string_view source, const KnownVariables& variables);

// `JSONPatch{path: '/metadata/labels/corp.example/spot'}`.
std::vector<Mistake> UnescapedPatchPaths(std::string_view source, const KnownVariables& variables);
// The same for a pointer into `object`: the pointer with `~1`, if it lacks that.
std::optional<std::string> EscapedPointer(std::string_view pointer, const Members& object);

// A `messageExpression` for a message with these `{{ }}` variables. `validation` is the expression
// that the message belongs to, whose loop variables the message may name.
std::string MessageExpressionFor(std::string_view message, std::span<const std::string> holes,
                                 std::string_view validation);

}  // namespace portcullis::guide

#endif  // PORTCULLIS_GUIDE_CEL_MISTAKES_H_
