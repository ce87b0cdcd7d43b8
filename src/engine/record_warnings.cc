// RecordWarnings of evaluate.h.

#include <algorithm>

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
    const auto lead = static_cast<unsigned char>(text[at]);
    std::size_t size = 1;
    if (lead < 0x20 || lead == 0x7F) {
      out.printable = false;
    } else if (lead >= 0x80) {
      size = lead >= 0xF0 ? 4 : lead >= 0xE0 ? 3 : 2;
      if (lead < 0xC2 || lead > 0xF4 || at + size > text.size()) out.printable = false;
      for (std::size_t i = 1; i < size && at + i < text.size(); ++i) {
        if ((static_cast<unsigned char>(text[at + i]) & 0xC0U) != 0x80) out.printable = false;
      }
    }
    at = std::min(at + size, text.size());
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
