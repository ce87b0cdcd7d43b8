#ifndef PORTCULLIS_GUIDE_CEL_MISTAKES_H_
#define PORTCULLIS_GUIDE_CEL_MISTAKES_H_

// Finds CEL expressions that compile, but do not do what their author meant. A hint has the
// corrected text if there is only one right correction. An expression that does not parse has no
// findings. The functions are pure and thread-safe.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/hint.h"
#include "guide/members.h"

namespace portcullis::guide {

struct Mistake {
  std::string text;
  base::Hint hint;
  std::uint32_t position = 0;  // in the expression, in code points
};

// Finds quantities that are compared as strings, as in `limits.memory <= '4Gi'`.
std::vector<Mistake> QuantitiesAsText(std::string_view source, const KnownVariables& variables);

// Finds fields that an apply configuration sets but cannot merge, such as `tolerations`.
// `is_kyverno` is true for a MutatingPolicy, which has a setting that allows such fields.
std::vector<Mistake> AtomicFields(std::string_view source, const KnownVariables& variables,
                                  bool is_kyverno);

// Finds JSON Patch paths whose key has an unescaped slash, as in `JSONPatch{path:
// '/metadata/labels/corp.example/spot'}`.
std::vector<Mistake> UnescapedPatchPaths(std::string_view source, const KnownVariables& variables);
// Returns the JSON pointer into `object` with each slash of its map key written as `~1`. Returns
// nothing if the key has no slash.
std::optional<std::string> EscapedPointer(std::string_view pointer, const Members& object);

// Returns a `messageExpression` that replaces a message with the `{{ }}` variables in `holes`.
// `validation` is the expression that the message belongs to. The message may name its loop
// variables.
std::string MessageExpressionFor(std::string_view message, std::span<const std::string> holes,
                                 std::string_view validation);

}  // namespace portcullis::guide

#endif  // PORTCULLIS_GUIDE_CEL_MISTAKES_H_
