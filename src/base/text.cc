#include "base/text.h"

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstring>
#include <vector>

#include "base/simd.h"
#include "base/strings.h"
#include "base/work_meter.h"

namespace portcullis::base {
namespace {

unsigned char Byte(std::string_view text, std::size_t i) {
  return static_cast<unsigned char>(text[i]);
}

bool IsContinuation(unsigned char c) { return (c & 0xC0) == 0x80; }

// Length of the leading run of ASCII bytes, at least up to the last full block.
std::size_t AsciiPrefix(std::string_view text) {
  std::size_t i = 0;
  for (; i + 16 <= text.size(); i += 16) {
    const __m128i block = _mm_loadu_si128(reinterpret_cast<const __m128i*>(text.data() + i));
    const unsigned mask = static_cast<unsigned>(_mm_movemask_epi8(block));
    if (mask != 0) return i + static_cast<std::size_t>(std::countr_zero(mask));
  }
  while (i < text.size() && Byte(text, i) < 0x80) ++i;
  return i;
}

Rune DecodeMultibyte(std::string_view text, std::size_t offset) {
  constexpr Rune kInvalid{kReplacement, 1, false};
  const unsigned char c = Byte(text, offset);
  const std::size_t left = text.size() - offset;
  std::uint32_t size = 0;
  std::uint32_t code = 0;
  unsigned char low = 0x80;
  unsigned char high = 0xBF;
  if (c >= 0xC2 && c <= 0xDF) {
    size = 2;
    code = c & 0x1FU;
  } else if (c >= 0xE0 && c <= 0xEF) {
    size = 3;
    code = c & 0x0FU;
    if (c == 0xE0) low = 0xA0;
    if (c == 0xED) high = 0x9F;
  } else if (c >= 0xF0 && c <= 0xF4) {
    size = 4;
    code = c & 0x07U;
    if (c == 0xF0) low = 0x90;
    if (c == 0xF4) high = 0x8F;
  } else {
    return kInvalid;
  }
  if (left < size) return kInvalid;
  for (std::uint32_t i = 1; i < size; ++i) {
    const unsigned char next = Byte(text, offset + i);
    if (next < low || next > high) return kInvalid;
    low = 0x80;
    high = 0xBF;
    code = (code << 6) | (next & 0x3FU);
  }
  return {code, size, true};
}

}  // namespace

Rune DecodeRune(std::string_view text, std::size_t offset) {
  if (offset >= text.size()) return {};
  const unsigned char c = Byte(text, offset);
  if (c < 0x80) return {c, 1, true};
  return DecodeMultibyte(text, offset);
}

Rune DecodeLastRune(std::string_view text) {
  if (text.empty()) return {};
  std::size_t start = text.size() - 1;
  const std::size_t limit = text.size() > 4 ? text.size() - 4 : 0;
  while (start > limit && IsContinuation(Byte(text, start))) --start;
  const Rune rune = DecodeRune(text, start);
  if (start + rune.size == text.size()) return rune;
  return {kReplacement, 1, false};
}

std::size_t CountByte(std::string_view text, char c) {
  std::size_t count = 0;
  std::size_t i = 0;
  constexpr std::size_t kMaxBlocks = 255;  // as many as a byte can count
  const __m128i wanted = _mm_set1_epi8(c);
  while (i + 16 <= text.size()) {
    const std::size_t blocks = std::min((text.size() - i) / 16, kMaxBlocks);
    __m128i counts = _mm_setzero_si128();
    for (const std::size_t end = i + 16 * blocks; i != end; i += 16) {
      const __m128i block = _mm_loadu_si128(reinterpret_cast<const __m128i*>(text.data() + i));
      counts = _mm_sub_epi8(counts, _mm_cmpeq_epi8(block, wanted));  // true is -1
    }
    const __m128i sums = _mm_sad_epu8(counts, _mm_setzero_si128());
    count += static_cast<std::size_t>(_mm_cvtsi128_si64(sums)) +
             static_cast<std::size_t>(_mm_cvtsi128_si64(_mm_unpackhi_epi64(sums, sums)));
  }
  for (; i < text.size(); ++i) count += text[i] == c ? 1 : 0;
  return count;
}

bool IsAscii(std::string_view text) { return AsciiPrefix(text) == text.size(); }

bool IsValidUtf8(std::string_view text) {
  std::size_t i = AsciiPrefix(text);
  while (i < text.size()) {
    const Rune rune = DecodeRune(text, i);
    if (!rune.valid) return false;
    i += rune.size;
    if (rune.size == 1) i += AsciiPrefix(text.substr(i));
  }
  return true;
}

std::size_t CountCodePoints(std::string_view text) {
  std::size_t i = AsciiPrefix(text);
  std::size_t count = i;
  while (i < text.size()) {
    if (Byte(text, i) < 0x80) {
      const std::size_t run = AsciiPrefix(text.substr(i));
      i += run;
      count += run;
    } else {
      i += DecodeMultibyte(text, i).size;
      ++count;
    }
  }
  return count;
}

std::size_t CodePointOffset(std::string_view text, std::size_t index) {
  const std::size_t ascii = AsciiPrefix(text);
  if (index <= ascii) return index;
  std::size_t i = ascii;
  for (std::size_t left = index - ascii; left > 0; --left) {
    if (i >= text.size()) return std::string_view::npos;
    i += DecodeRune(text, i).size;
  }
  return i;
}

std::size_t EncodeUtf8(char32_t code, char* out) {
  if (code > 0x10FFFF || (code >= 0xD800 && code <= 0xDFFF)) code = kReplacement;
  const auto byte = [](char32_t value) {
    return static_cast<char>(static_cast<unsigned char>(value));
  };
  if (code < 0x80) {
    out[0] = byte(code);
    return 1;
  }
  if (code < 0x800) {
    out[0] = byte(0xC0 | (code >> 6));
    out[1] = byte(0x80 | (code & 0x3F));
    return 2;
  }
  if (code < 0x10000) {
    out[0] = byte(0xE0 | (code >> 12));
    out[1] = byte(0x80 | ((code >> 6) & 0x3F));
    out[2] = byte(0x80 | (code & 0x3F));
    return 3;
  }
  out[0] = byte(0xF0 | (code >> 18));
  out[1] = byte(0x80 | ((code >> 12) & 0x3F));
  out[2] = byte(0x80 | ((code >> 6) & 0x3F));
  out[3] = byte(0x80 | (code & 0x3F));
  return 4;
}

void AppendUtf8(std::string& out, char32_t code) {
  char buffer[4];
  out.append(buffer, EncodeUtf8(code, buffer));
}

std::string ToValidUtf8(std::string_view text) {
  if (IsValidUtf8(text)) return std::string(text);
  std::string out;
  out.reserve(text.size() + 16);
  for (std::size_t i = 0; i < text.size();) {
    const Rune rune = DecodeRune(text, i);
    if (rune.valid) {
      out += text.substr(i, rune.size);
    } else {
      AppendUtf8(out, kReplacement);
    }
    i += rune.size;
  }
  return out;
}

// On a mismatch only the latest `*` takes one more character: earlier stars never need to move.
bool WildcardMatch(std::string_view pattern, std::string_view text) {
  constexpr std::size_t kNone = std::string_view::npos;
  std::size_t p = 0;
  std::size_t t = 0;
  std::size_t star = kNone;
  std::size_t retry = 0;
  constexpr std::size_t kMeteredBytes = 16 << 10;
  std::size_t repeated = 0;  // bytes that are compared again
  const auto counted = [&](bool matches) {
    CountWork(1 + (p + t + repeated) / kBytesPerUnit);
    return matches;
  };
  while (t < text.size()) {
    if (p < pattern.size() && pattern[p] == '*') {
      star = ++p;
      if (p == pattern.size()) return counted(true);
      retry = t;
    } else if (p < pattern.size() && pattern[p] == '?') {
      ++p;
      t += DecodeRune(text, t).size;
    } else if (p < pattern.size() && pattern[p] == text[t]) {
      ++p;
      ++t;
    } else if (star != kNone) {
      repeated += t - retry + 1;
      if (repeated > kMeteredBytes) {
        if (!CountWork(repeated / kBytesPerUnit)) return false;
        repeated = 0;
      }
      p = star;
      retry += DecodeRune(text, retry).size;
      t = retry;
    } else {
      return counted(false);
    }
  }
  while (p < pattern.size() && pattern[p] == '*') ++p;
  return counted(p == pattern.size());
}

namespace {

template <typename Names>
std::string_view Closest(std::string_view name, const Names& candidates) {
  std::size_t best = std::max<std::size_t>(1, name.size() / 3) + 1;
  std::string_view found;
  for (const std::string_view candidate : candidates) {
    if (candidate.empty()) continue;
    const std::size_t distance = EditDistance(name, candidate, best - 1);
    if (distance < best) {
      best = distance;
      found = candidate;
      if (best == 0) break;
    }
  }
  return found;
}

}  // namespace

std::size_t EditDistance(std::string_view a, std::string_view b, std::size_t limit) {
  const std::size_t difference = a.size() > b.size() ? a.size() - b.size() : b.size() - a.size();
  constexpr std::size_t kLongest = 256;  // names are short; long text is never a typo of one
  if (difference > limit || a.size() > kLongest || b.size() > kLongest) return limit + 1;
  std::vector<std::size_t> before(b.size() + 1);  // two rows back, for transpositions
  std::vector<std::size_t> previous(b.size() + 1);
  std::vector<std::size_t> current(b.size() + 1);
  for (std::size_t j = 0; j <= b.size(); ++j) previous[j] = j;
  for (std::size_t i = 1; i <= a.size(); ++i) {
    current[0] = i;
    std::size_t smallest = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const bool same = Lower(a[i - 1]) == Lower(b[j - 1]);
      current[j] =
          std::min({previous[j] + 1, current[j - 1] + 1, previous[j - 1] + (same ? 0 : 1)});
      if (i > 1 && j > 1 && Lower(a[i - 1]) == Lower(b[j - 2]) &&
          Lower(a[i - 2]) == Lower(b[j - 1])) {
        current[j] = std::min(current[j], before[j - 2] + 1);
      }
      smallest = std::min(smallest, current[j]);
    }
    if (smallest > limit) return limit + 1;
    before.swap(previous);
    previous.swap(current);
  }
  return std::min(previous[b.size()], limit + 1);
}

std::string_view ClosestName(std::string_view name, std::span<const std::string> candidates) {
  return Closest(name, candidates);
}

std::string_view ClosestName(std::string_view name, std::span<const std::string_view> candidates) {
  return Closest(name, candidates);
}

}  // namespace portcullis::base
