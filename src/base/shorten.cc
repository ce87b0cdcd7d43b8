#include "base/shorten.h"

namespace portcullis::base {

std::string_view JoinShortened(Arena& arena, std::span<const std::string_view> pieces,
                               std::string_view separator) {
  std::size_t size = 0;
  for (const std::string_view piece : pieces) size += piece.size() + separator.size();
  if (size <= kLongestText) return arena.JoinAll(pieces, separator);
  std::string text;
  for (std::size_t i = 0; i < pieces.size() && text.size() <= kLongestText; ++i) {
    if (i != 0) text += separator;
    text += pieces[i].substr(0, kLongestText + 1);
  }
  return arena.CopyString(Shortened(text, kLongestText));
}

}  // namespace portcullis::base
