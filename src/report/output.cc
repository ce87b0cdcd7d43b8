#include "report/output.h"

#include <unistd.h>
#include <algorithm>
#include <atomic>
#include <cstdint>

#include "base/hash.h"
#include "base/platform.h"
#include "base/progress_counter.h"
#include "base/strings.h"
#include "base/text.h"
#include "json/json.h"

namespace portcullis::report {
namespace {

std::atomic<bool> has_lost_spool = false;

// Stands for the `ESC [` of one of our own colours. It is random, so that no input contains it.
const std::string& ColorMark() {
  static const std::string kMark =
      "\x1b" + std::to_string(base::RandomSeed().value_or(base::kHashSeed)) + "[";
  return kMark;
}

}  // namespace

Spool::~Spool() {
  if (file_ != nullptr) std::fclose(file_);
}

void Spool::Append(std::string_view text) {
  memory_ += text;
  if (memory_.size() < kMemoryLimit || is_disk_full_) return;
  if (file_ == nullptr) file_ = std::tmpfile();
  // Not through the buffer of the stream, which hides how much of the text is in the file.
  const ssize_t written =
      file_ == nullptr ? 0 : ::write(::fileno(file_), memory_.data(), memory_.size());
  memory_.erase(0, written < 0 ? 0 : static_cast<std::size_t>(written));
  is_disk_full_ = !memory_.empty();
}

bool Spool::HasLostText() { return has_lost_spool; }

// Hands the whole content over, piece by piece.
template <typename F>
void Spool::Empty(F&& take) {
  if (file_ != nullptr) {
    std::rewind(file_);
    char buffer[65536];
    std::size_t got = 0;
    while ((got = std::fread(buffer, 1, sizeof buffer, file_)) != 0) {
      take(std::string_view(buffer, got));
    }
    if (std::ferror(file_) != 0) has_lost_spool = true;
    std::fclose(file_);
    file_ = nullptr;
  }
  take(memory_);
  memory_.clear();
}

void Spool::Drain(std::FILE* out) {
  Empty([out](std::string_view text) { std::fwrite(text.data(), 1, text.size(), out); });
}

void Spool::DrainInto(Spool& out) {
  Empty([&out](std::string_view text) { out.Append(text); });
}

void Spool::Clear() {
  if (file_ != nullptr) std::fclose(file_);
  file_ = nullptr;
  memory_.clear();
}

std::string Style::Wrap(std::string_view code, std::string_view text) const {
  if (!color_) return std::string(text);
  return ColorMark() + std::string(code) + "m" + std::string(text) + ColorMark() + "0m";
}

std::string Style::Outcome(policy::Outcome outcome) const {
  std::string name(policy::OutcomeName(outcome));
  name.resize(5, ' ');
  switch (outcome) {
    case policy::Outcome::kPass:
      return Green(name);
    case policy::Outcome::kFail:
    case policy::Outcome::kError:
      return Red(name);
    case policy::Outcome::kWarn:
      return Yellow(name);
    case policy::Outcome::kSkip:
      return Dim(name);
  }
  return name;
}

namespace {

std::size_t WidthOf(char32_t c) {
  if (c < 0x300) return 1;
  if (c < 0x370 || c == 0x200B || c == 0x200D || (c >= 0xFE00 && c <= 0xFE0F)) return 0;
  const bool is_wide = (c >= 0x1100 && c <= 0x115F) || (c >= 0x2E80 && c <= 0xA4CF) ||
                       (c >= 0xAC00 && c <= 0xD7A3) || (c >= 0xF900 && c <= 0xFAFF) ||
                       (c >= 0xFE30 && c <= 0xFE6F) || (c >= 0xFF00 && c <= 0xFF60) ||
                       (c >= 0xFFE0 && c <= 0xFFE6) || (c >= 0x1F300 && c <= 0x1F64F) ||
                       (c >= 0x1F680 && c <= 0x1F6FF) || (c >= 0x1F900 && c <= 0x1F9FF) ||
                       (c >= 0x20000 && c <= 0x3FFFD);
  return is_wide ? 2 : 1;
}

}  // namespace

std::size_t DisplayWidth(std::string_view text) {
  std::size_t width = 0;
  for (std::size_t at = 0; at < text.size();) {
    if (static_cast<unsigned char>(text[at]) < 0x80U) {
      ++width;
      ++at;
      continue;
    }
    const base::Rune rune = base::DecodeRune(text, at);
    width += rune.valid ? WidthOf(rune.code) : 1;
    at += rune.size;
  }
  return width;
}

std::string Shortened(std::string_view text, std::size_t columns) {
  constexpr std::string_view kDots = "...";
  if (text.size() <= columns || DisplayWidth(text) <= columns) return std::string(text);
  std::size_t end = 0;
  std::size_t width = kDots.size();
  while (end < text.size()) {
    const base::Rune rune = base::DecodeRune(text, end);
    width += rune.valid ? WidthOf(rune.code) : 1;
    if (width > columns) break;
    end += rune.size;
  }
  return std::string(text.substr(0, end)).append(kDots);
}

std::string Table::Render(const Style& style) const {
  std::vector<std::size_t> widths;
  for (const auto& row : rows_) {
    widths.resize(std::max(widths.size(), row.size()));
    for (std::size_t i = 0; i < row.size(); ++i) {
      widths[i] = std::max(widths[i], DisplayWidth(row[i]));
    }
  }
  std::string out;
  for (std::size_t r = 0; r < rows_.size(); ++r) {
    std::string line;
    for (std::size_t i = 0; i < rows_[r].size(); ++i) {
      const std::string& cell = rows_[r][i];
      line += cell;
      if (i + 1 < rows_[r].size()) line.append(widths[i] - DisplayWidth(cell) + 2, ' ');
    }
    while (line.ends_with(' ')) line.pop_back();  // behind an empty last cell
    out += r == 0 ? style.Bold(line) : line;
    out += '\n';
  }
  return out;
}

namespace {

// Characters that change how what follows is read: controls, and marks without a width of their
// own.
bool IsActive(char32_t c) {
  return c < 0x20 || (c >= 0x7F && c < 0xA0) || c == 0x61C || c == 0x200E || c == 0x200F ||
         (c >= 0x2028 && c <= 0x202E) || (c >= 0x2066 && c <= 0x2069) || c == 0xFEFF;
}

void AppendVisible(char32_t c, std::string& out) {
  if (base::AppendEscape(c, "abfnrtv", out)) return;
  out += c < 0x80 ? "\\x" : "\\u";
  base::AppendHex(out, c, c < 0x80 ? 2 : 4);
}

// `::word ...::` at the start of a line, `##[word]` and `##word[...]` anywhere: commands of GitHub,
// Azure Pipelines and TeamCity. `rest` begins at the sign.
bool IsCommand(std::string_view rest, bool at_start) {
  if (at_start && rest.starts_with("::") && rest.size() > 2 && base::IsLetter(rest[2])) return true;
  if (!rest.starts_with("##")) return false;
  std::size_t at = 2;
  while (at < rest.size() && base::IsLetter(rest[at])) ++at;
  return at < rest.size() && rest[at] == '[';
}

// GitHub skips all of these before it looks for a command.
bool IsLeadingSpace(char32_t c) {
  return c == '\t' || c == 0xA0 || c == 0x1680 || (c >= 0x2000 && c <= 0x200A) || c == 0x202F ||
         c == 0x205F || c == 0x3000;
}

// `color_start` replaces each ColorMark.
std::string EscapeActive(std::string_view text, bool one_line, std::string_view color_start) {
  std::string out;
  out.reserve(text.size());
  bool at_start = true;  // nothing but blanks before it on its line
  const auto is_harmless = [](char c) { return c >= ' ' && c <= '~' && c != ':' && c != '#'; };
  for (std::size_t at = 0; at < text.size();) {
    const char c = text[at];
    if (is_harmless(c)) {
      std::size_t end = at;
      for (; end < text.size() && is_harmless(text[end]); ++end) at_start &= text[end] == ' ';
      out.append(text, at, end - at);
      at = end;
      continue;
    }
    if (c == '\x1b' && text.substr(at).starts_with(ColorMark())) {
      at += ColorMark().size();
      const std::size_t end = std::min(text.find_first_not_of("0123456789", at), text.size());
      out.append(color_start).append(text, at, end - at) += 'm';
      at = end + 1;
      continue;
    }
    if (c == '\n' && !one_line) {
      out += c;
      ++at;
      at_start = true;
      continue;
    }
    if ((c == ':' || c == '#') && IsCommand(text.substr(at), at_start)) {
      // The second sign is shown apart, so that the first one means nothing.
      out += c;
      out += '\\';
      out += c;
      at += 2;
      at_start = false;
      continue;
    }
    const base::Rune rune = base::DecodeRune(text, at);
    at_start = at_start && IsLeadingSpace(rune.code);
    if (!rune.valid) {
      base::AppendUtf8(out, base::kReplacement);
    } else if (IsActive(rune.code) && (c != '\t' || one_line)) {
      AppendVisible(rune.code, out);
    } else {
      out += text.substr(at, rune.size);
    }
    at += rune.size;
  }
  return out;
}

}  // namespace

std::string PrintableText(std::string_view text) { return EscapeActive(text, false, ColorMark()); }
std::string PrintableLine(std::string_view text) { return EscapeActive(text, true, ColorMark()); }
std::string TerminalText(std::string_view text) { return EscapeActive(text, false, "\x1b["); }

void PrintText(std::string_view text, std::FILE* stream) {
  base::WriteBesideCounter(TerminalText(text), stream);
}

void PrintLine(std::string_view line, std::FILE* stream) {
  PrintText(PrintableLine(line) + "\n", stream);
}

std::string JsonText(const doc::Value& value, int indent) {
  const std::string text = json::ToString(value, {.indent = indent});
  const auto is_plain = [](char c) { return static_cast<unsigned char>(c) < 0x7F; };
  std::string out;
  std::size_t done = 0;
  for (std::size_t at = 0; at < text.size();) {
    if (is_plain(text[at])) {
      ++at;
      continue;
    }
    const base::Rune rune = base::DecodeRune(text, at);
    if (IsActive(rune.code)) {
      out.append(text, done, at - done);
      out += "\\u";
      base::AppendHex(out, rune.code, 4);
      done = at + rune.size;
    }
    at += rune.size;
  }
  if (done == 0) return text;
  return out.append(text, done);
}

std::string Indent(std::string_view text, std::size_t columns, std::size_t width) {
  const std::string margin(columns, ' ');
  std::string out;
  while (true) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    std::string_view line = text.substr(0, end);
    while (width != 0 && DisplayWidth(line) + columns > width) {
      std::size_t cut = line.rfind(' ', width > columns ? width - columns : 1);
      if (cut == std::string_view::npos || cut == 0) cut = line.find(' ', 1);
      if (cut == std::string_view::npos) break;
      out += margin;
      out += line.substr(0, cut);
      out += '\n';
      line.remove_prefix(cut + 1);
    }
    out += margin;
    out += line;
    out += '\n';
    if (end == text.size()) return out;
    text.remove_prefix(end + 1);
    if (text.empty()) return out;
  }
}

}  // namespace portcullis::report
