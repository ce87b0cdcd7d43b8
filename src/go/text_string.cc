// Quoted text as strconv.Quote and encoding/json write it, and which characters count as printable.

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <string>

#include "base/strings.h"
#include "base/text.h"
#include "go/text.h"

namespace portcullis::go {
namespace {

bool IsPlainAscii(char c) { return c >= 0x20 && c < 0x7F && c != '"' && c != '\\'; }

// What stands behind the backslash, for a character that Go and JSON escape alike by one; 0 for
// others.
char ShortEscape(char32_t code) {
  switch (code) {
    case '"':
    case '\\':
      return static_cast<char>(code);
    case '\b':
      return 'b';
    case '\f':
      return 'f';
    case '\n':
      return 'n';
    case '\r':
      return 'r';
    case '\t':
      return 't';
    default:
      return 0;
  }
}

void AppendEscapedRune(std::string& out, const base::Rune& rune, std::string_view bytes) {
  if (!rune.valid) {
    out += "\\x";
    base::AppendHex(out, static_cast<unsigned char>(bytes[0]), 2);
    return;
  }
  char letter = ShortEscape(rune.code);
  if (rune.code == '\a') letter = 'a';
  if (rune.code == '\v') letter = 'v';
  if (letter != 0) {
    out.append(1, '\\').append(1, letter);
    return;
  }
  if (IsPrintable(rune.code)) {
    out += bytes;
  } else if (rune.code < 0x20 || rune.code == 0x7F) {
    out += "\\x";
    base::AppendHex(out, rune.code, 2);
  } else if (rune.code < 0x10000) {
    out += "\\u";
    base::AppendHex(out, rune.code, 4);
  } else {
    out += "\\U";
    base::AppendHex(out, rune.code, 8);
  }
}

void AppendJsonAscii(std::string& out, char c) {
  const auto code = static_cast<unsigned char>(c);
  out += '\\';
  if (const char letter = ShortEscape(code); letter != 0) {
    out += letter;
    return;
  }
  out += 'u';
  base::AppendHex(out, code, 4);
}

}  // namespace

void AppendGoEscaped(std::string& out, std::string_view text) {
  std::size_t i = 0;
  while (i < text.size()) {
    std::size_t run = i;
    while (run < text.size() && IsPlainAscii(text[run])) ++run;
    out += text.substr(i, run - i);
    if (run == text.size()) return;
    const base::Rune rune = base::DecodeRune(text, run);
    AppendEscapedRune(out, rune, text.substr(run, rune.size));
    i = run + rune.size;
  }
}

void AppendGoQuote(std::string& out, std::string_view text) {
  out += '"';
  AppendGoEscaped(out, text);
  out += '"';
}

std::string GoQuote(std::string_view text) {
  std::string out;
  out.reserve(text.size() + 2);
  AppendGoQuote(out, text);
  return out;
}

std::string_view GoQuote(std::string_view text, base::Arena& arena) {
  base::Scratch out;
  AppendGoQuote(*out, text);
  return arena.CopyString(*out);
}

void AppendGoJsonString(std::string& out, std::string_view text, bool escape_html) {
  out += '"';
  std::size_t start = 0;
  std::size_t i = 0;
  while (i < text.size()) {
    const char c = text[i];
    if (static_cast<unsigned char>(c) < 0x80) {
      const bool html = escape_html && (c == '<' || c == '>' || c == '&');
      if (c >= 0x20 && c != '"' && c != '\\' && !html) {
        ++i;
        continue;
      }
      out += text.substr(start, i - start);
      AppendJsonAscii(out, c);
      start = ++i;
      continue;
    }
    const base::Rune rune = base::DecodeRune(text, i);
    if (!rune.valid) {
      out += text.substr(start, i - start);
      out += "\\ufffd";
      start = i + rune.size;
    } else if (rune.code == 0x2028 || rune.code == 0x2029) {
      out += text.substr(start, i - start);
      out += rune.code == 0x2028 ? "\\u2028" : "\\u2029";
      start = i + rune.size;
    }
    i += rune.size;
  }
  out += text.substr(start);
  out += '"';
}

std::string GoJsonString(std::string_view text, bool escape_html) {
  std::string out;
  out.reserve(text.size() + 2);
  AppendGoJsonString(out, text, escape_html);
  return out;
}

namespace {

struct Range {
  std::uint32_t first;
  std::uint32_t last;
};

constexpr Range kPrintable[] = {
#include "go/printable_table.inc"
};

}  // namespace

bool IsPrintable(char32_t code) {
  if (code < 0x7F) return code >= 0x20;
  const auto* next = std::upper_bound(
      std::begin(kPrintable), std::end(kPrintable), static_cast<std::uint32_t>(code),
      [](std::uint32_t value, const Range& range) { return value < range.first; });
  return next != std::begin(kPrintable) && static_cast<std::uint32_t>(code) <= (next - 1)->last;
}

std::string_view TrimSpace(std::string_view text) {
  // Most texts begin and end with a visible ASCII character.
  const auto is_visible = [](char c) { return c > ' ' && c <= '~'; };
  if (text.empty() || (is_visible(text.front()) && is_visible(text.back()))) return text;
  // What unicode.IsSpace accepts, in UTF-8.
  static constexpr std::array<std::string_view, 25> kSpaces = {" ",
                                                               "\t",
                                                               "\n",
                                                               "\v",
                                                               "\f",
                                                               "\r",
                                                               "\xC2\x85",
                                                               "\xC2\xA0",
                                                               "\xE1\x9A\x80",
                                                               "\xE2\x80\x80",
                                                               "\xE2\x80\x81",
                                                               "\xE2\x80\x82",
                                                               "\xE2\x80\x83",
                                                               "\xE2\x80\x84",
                                                               "\xE2\x80\x85",
                                                               "\xE2\x80\x86",
                                                               "\xE2\x80\x87",
                                                               "\xE2\x80\x88",
                                                               "\xE2\x80\x89",
                                                               "\xE2\x80\x8A",
                                                               "\xE2\x80\xA8",
                                                               "\xE2\x80\xA9",
                                                               "\xE2\x80\xAF",
                                                               "\xE2\x81\x9F",
                                                               "\xE3\x80\x80"};
  const auto step = [&](auto&& remove) {
    for (bool again = true; again;) {
      again = false;
      for (const std::string_view space : kSpaces) again = again || remove(space);
    }
  };
  step([&](std::string_view space) {
    if (!text.starts_with(space)) return false;
    text.remove_prefix(space.size());
    return true;
  });
  step([&](std::string_view space) {
    if (!text.ends_with(space)) return false;
    text.remove_suffix(space.size());
    return true;
  });
  return text;
}

bool IsBlank(std::string_view text) { return TrimSpace(text).empty(); }

}  // namespace portcullis::go
