#ifndef PORTCULLIS_VARIABLES_SCAN_H_
#define PORTCULLIS_VARIABLES_SCAN_H_

// Finds the holes in a text of a policy (docs/spec/variable-substitution.md 2, 13.2). Internal to
// this folder.
//
//   ScanText("{{ a }}-{{ b.{{ c }} }}")   // a hole, "-", and a hole whose text holds a hole
//
// Kyverno replaces holes round by round, each time in the text that the round before left. The same
// rounds are done here once, with a mark in the place of each hole that was found, so that the same
// texts are holes. Then there is one form more: braces that balance, with braces in quotes not
// counted, are a hole if an expression stands in them. Linear in the text.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace portcullis::variables {

// A deeper hole is an error, and has no pieces.
inline constexpr std::size_t kMaxHoleDepth = 16;

struct ScannedHole;

// Text that stays, or a hole.
struct Piece {
  std::string text;
  std::vector<ScannedHole> hole;  // one or none
};

struct ScannedHole {
  std::string source;         // as it is written, with its braces
  std::vector<Piece> pieces;  // of the expression, without white space and `-` at its ends
  std::size_t depth = 1;      // of holes, this one included
  bool is_shallow = false;    // written `{{- x }}`
};

struct ScannedText {
  std::vector<Piece> pieces;
  // `{{` that begins nothing and stays in the text.
  bool unterminated = false;
};

// `\{{` becomes `{{` in the text that stays.
ScannedText ScanText(std::string_view text);

// Returns true if `text` has a `{{ }}` that is not escaped.
bool HasHoles(std::string_view text);

}  // namespace portcullis::variables

#endif  // PORTCULLIS_VARIABLES_SCAN_H_
