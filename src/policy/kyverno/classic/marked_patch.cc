#include "policy/kyverno/classic/marked_patch.h"

#include <charconv>

#include "variables/scan.h"

namespace portcullis::policy::kyverno::classic {
namespace {

// A marker is the variable's number between these two Unicode private-use characters, which YAML
// treats as plain text.
constexpr std::string_view kMark = "\xEE\x80\x80h";
constexpr std::string_view kMarkEnd = "\xEE\x80\x81";

std::string MarkOf(std::size_t number) {
  return std::string(kMark).append(std::to_string(number)).append(kMarkEnd);
}

}  // namespace

MarkedPatch::MarkedPatch(std::string_view written) {
  const variables::ScannedText scanned = variables::ScanText(written);
  for (const variables::Piece& piece : scanned.pieces) {
    if (piece.hole.empty()) {
      text_ += piece.text;
      has_text_ = has_text_ || piece.text.find_first_not_of(" \t\r\n") != std::string::npos;
    } else {
      text_ += MarkOf(variables_.size());
      variables_.push_back(piece.hole.front().source);
    }
  }
}

std::string_view MarkedPatch::only_variable() const {
  return variables_.size() == 1 && !has_text_ ? variables_.front() : std::string_view();
}

std::string MarkedPatch::Restore(std::string_view marked) const {
  std::string out;
  // The policy's own text may look like a marker. Real markers have increasing numbers, so ignore
  // any lower number.
  std::size_t lowest = 0;
  while (!marked.empty()) {
    std::size_t number = variables_.size();
    if (marked.starts_with(kMark))
      std::from_chars(marked.data() + kMark.size(), marked.data() + marked.size(), number);
    if (number >= lowest && number < variables_.size() && marked.starts_with(MarkOf(number))) {
      out += variables_[number];
      marked.remove_prefix(MarkOf(number).size());
      lowest = number + 1;
    } else if (marked.starts_with("{{")) {
      out += "\\{{";  // braces that the author escaped stay text
      marked.remove_prefix(2);
    } else {
      out += marked.front();
      marked.remove_prefix(1);
    }
  }
  return out;
}

}  // namespace portcullis::policy::kyverno::classic
