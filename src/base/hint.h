#ifndef PORTCULLIS_BASE_HINT_H_
#define PORTCULLIS_BASE_HINT_H_

// A Hint is a sentence of advice, with the code that it tells an author to paste into an
// expression:
//
//   Hint hint = "give it a default: " + Edit("labels[?'team'].orValue('')");
//
// The expression stands in a YAML value, so world::FitHintToYaml looks at these edits, and says
// which quotes they need there. Fixed code that YAML cannot misread, such as `==`, may be plain
// text. A Hint is a plain value.

#include <string>
#include <utility>
#include <vector>

#include "base/error.h"

namespace portcullis::base {

struct Hint {
  std::string text;
  std::vector<std::string> edits;  // `text` shows each in backticks

  Hint() = default;
  Hint(std::string words) : text(std::move(words)) {}  // NOLINT(google-explicit-constructor)
  Hint(const char* words) : text(words) {}             // NOLINT(google-explicit-constructor)

  bool empty() const { return text.empty(); }

  friend Hint operator+(Hint first, const Hint& second) {
    first.text += second.text;
    first.edits.insert(first.edits.end(), second.edits.begin(), second.edits.end());
    return first;
  }
};

// Returns the part of a hint that shows `code` as an edit.
inline Hint Edit(std::string code) {
  Hint hint = "`" + code + "`";
  hint.edits.push_back(std::move(code));
  return hint;
}

inline void SetHint(Error& error, Hint hint) {
  error.hint = std::move(hint.text);
  error.hint_edits = std::move(hint.edits);
}

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_HINT_H_
