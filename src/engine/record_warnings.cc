// Chooses which admission warnings a client gets: it drops empty, unprintable and repeated ones,
// and cuts the rest if their total is too long. evaluate.h declares RecordWarnings.

#include <algorithm>

#include "base/text.h"
#include "engine/evaluate.h"

namespace portcullis::engine {
namespace {

// The maximum number of code points in all warnings together.
constexpr std::size_t kTotalLimit = 4096;
// Once the total is exceeded, each warning is cut to this many code points.
constexpr std::size_t kTruncatedSize = 256;

// Returns a view of the list's items. They live in the arena, so the view stays valid after the
// list is destroyed.
std::span<const std::string_view> InArena(const base::ArenaVector<std::string_view>& list) {
  return {list.data(), list.size()};
}

struct Decoded {
  bool printable = true;  // valid UTF-8 without control characters
  std::size_t runes = 0;
  std::size_t cut = 0;  // bytes of the first kTruncatedSize code points
};

Decoded Inspect(std::string_view text) {
  Decoded out;
  std::size_t at = 0;
  while (at < text.size()) {
    const base::Rune rune = base::DecodeRune(text, at);
    if (!rune.valid || rune.code < 0x20 || rune.code == 0x7F) out.printable = false;
    at += rune.size;
    ++out.runes;
    if (out.runes == kTruncatedSize) out.cut = at;
  }
  if (out.runes < kTruncatedSize) out.cut = text.size();
  return out;
}

}  // namespace

std::span<const std::string_view> RecordWarnings(std::span<const std::string_view> texts,
                                                 base::Arena& arena) {
  const base::ArenaAllocator<std::string_view> memory(arena);
  policy::TextList all(memory);
  policy::TextList out(memory);
  std::size_t total = 0;
  bool truncating = false;
  const auto add = [&](std::string_view text, const Decoded& info) {
    out.push_back(truncating ? text.substr(0, info.cut) : text);
    total += truncating ? std::min(info.runes, kTruncatedSize) : info.runes;
  };
  for (const std::string_view text : texts) {
    // The warning that crosses the limit is still sent, but no later one is.
    if (truncating && total >= kTotalLimit) break;
    const Decoded info = Inspect(text);
    if (text.empty() || !info.printable) continue;
    if (std::ranges::contains(all, text)) continue;
    all.push_back(text);
    if (truncating || total + info.runes <= kTotalLimit) {
      add(text, info);
      continue;
    }
    // The limit is exceeded, so start again and truncate every warning.
    truncating = true;
    total = 0;
    out.clear();
    for (const std::string_view kept : all) add(kept, Inspect(kept));
  }
  return InArena(out);
}

}  // namespace portcullis::engine
