#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_WRITTEN_EXPRESSIONS_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_WRITTEN_EXPRESSIONS_H_

// Parses the JMESPath expressions of a classic rule for the questions that are asked when the rule
// is loaded or converted. The function is pure.

#include <memory>
#include <span>
#include <string>

#include "jmespath/syntax.h"
#include "variables/scan.h"

namespace portcullis::policy::kyverno::classic {

// Returns the tree of an expression, with jmespath::kHole in place of each `{{ }}` in it. Returns
// null if it does not parse.
inline std::shared_ptr<const jmespath::syntax::Tree> TreeOfPieces(
    std::span<const variables::Piece> pieces) {
  std::string text;
  for (const variables::Piece& piece : pieces)
    text += piece.hole.empty() ? std::string_view(piece.text) : jmespath::kHole;
  return jmespath::syntax::Parse(text).value_or(nullptr);
}

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_WRITTEN_EXPRESSIONS_H_
