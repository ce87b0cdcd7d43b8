// RecordWarnings of evaluate.h.

#include <algorithm>

#include "base/text.h"
#include "engine/evaluate.h"

namespace portcullis::engine {
namespace {

constexpr std::size_t kTotalLimit = 4096;    // code points of all warnings
constexpr std::size_t kTruncatedSize = 256;  // of each, once the total is exceeded

// What an arena's list holds stays when the list goes.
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
    // The one that goes over the limit is still sent.
    if (truncating && total >= kTotalLimit) break;
    const Decoded info = Inspect(text);
    if (text.empty() || !info.printable) continue;
    if (std::find(all.begin(), all.end(), text) != all.end()) continue;
    all.push_back(text);
    if (truncating || total + info.runes <= kTotalLimit) {
      add(text, info);
      continue;
    }
    // Everything so far is sent again in its short form.
    truncating = true;
    total = 0;
    out.clear();
    for (const std::string_view kept : all) add(kept, Inspect(kept));
  }
  return InArena(out);
}

}  // namespace portcullis::engine
