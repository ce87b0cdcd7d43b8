#include "doc/path.h"

#include <algorithm>
#include <charconv>

#include "base/strings.h"
#include "base/text.h"

namespace portcullis::doc {
namespace {

bool IsPlainKey(std::string_view key) {
  return !key.empty() && std::all_of(key.begin(), key.end(), [](char c) {
    return base::IsWordCharacter(c) || c == '-' || c == '$';
  });
}

base::Error BadPath(std::string_view text, std::string_view problem) {
  return {base::ErrorCode::kSyntax,
          "invalid path \"" + std::string(text) + "\": " + std::string(problem)};
}

bool IsNumber(std::string_view text) {
  return !text.empty() && text.size() <= 18 &&
         std::all_of(text.begin(), text.end(), [](char c) { return c >= '0' && c <= '9'; });
}

// The quoted text at text[*at], which is the quote; *at moves behind the closing quote.
bool ReadQuoted(std::string_view text, std::size_t* at, std::string* out) {
  const char quote = text[(*at)++];
  for (; *at < text.size(); ++*at) {
    char c = text[*at];
    if (c == quote) {
      ++*at;
      return true;
    }
    if (c == '\\' && *at + 1 < text.size()) c = text[++*at];
    out->push_back(c);
  }
  return false;
}

}  // namespace

void AppendStep(std::string* path, const PathStep& step) {
  if (step.is_index()) {
    *path += '[' + std::to_string(step.index) + ']';
    return;
  }
  if (IsPlainKey(step.key)) {
    if (!path->empty()) *path += '.';
    *path += step.key;
    return;
  }
  *path += "[\"";
  for (const char c : step.key) {
    if (c == '"' || c == '\\') *path += '\\';
    *path += c;
  }
  *path += "\"]";
}

std::string RenderPath(PathView path) {
  std::string out;
  for (const PathStep& step : path) AppendStep(&out, step);
  return out;
}

base::Result<Path> ParsePath(std::string_view text) {
  Path path;
  std::size_t at = 0;
  if (text.starts_with("$") && (text.size() == 1 || text[1] == '.' || text[1] == '[')) at = 1;
  while (at < text.size()) {
    if (text[at] == '[') {
      ++at;
      if (at < text.size() && (text[at] == '"' || text[at] == '\'')) {
        std::string key;
        if (!ReadQuoted(text, &at, &key)) return BadPath(text, "a quote is not closed");
        if (at >= text.size() || text[at] != ']') return BadPath(text, "']' is missing");
        ++at;
        path.emplace_back(std::move(key));
        continue;
      }
      const std::size_t close = text.find(']', at);
      if (close == std::string_view::npos) return BadPath(text, "']' is missing");
      const std::string_view inside = text.substr(at, close - at);
      if (inside.empty()) return BadPath(text, "nothing between brackets");
      at = close + 1;
      if (IsNumber(inside)) {
        std::int64_t index = 0;
        std::from_chars(inside.data(), inside.data() + inside.size(), index);
        path.emplace_back(index);
      } else {
        path.emplace_back(std::string(inside));
      }
      continue;
    }
    if (text[at] == '.') {
      ++at;
    } else if (!path.empty()) {
      return BadPath(text, "'.' or '[' expected");
    }
    const std::size_t end = std::min(text.find_first_of(".[", at), text.size());
    if (end == at) return BadPath(text, "a key is empty");
    path.emplace_back(std::string(text.substr(at, end - at)));
    at = end;
  }
  return path;
}

const Value* Lookup(const Value& root, PathView path) {
  const Value* at = &root;
  for (const PathStep& step : path) {
    if (step.is_index()) {
      if (!at->is_list() || static_cast<std::uint64_t>(step.index) >= at->size()) return nullptr;
      at = &at->as_list()[static_cast<std::size_t>(step.index)];
    } else {
      at = at->Find(step.key);
      if (at == nullptr) return nullptr;
    }
  }
  return at;
}

const Value* LookupKeys(const Value& root, std::initializer_list<std::string_view> keys) {
  const Value* at = &root;
  for (const std::string_view key : keys) {
    at = at->Find(key);
    if (at == nullptr) return nullptr;
  }
  return at;
}

base::Result<std::vector<std::string>> ParsePointer(std::string_view text) {
  std::vector<std::string> tokens;
  if (text.empty()) return tokens;
  if (text.front() != '/') {
    return base::Error(base::ErrorCode::kSyntax, "invalid JSON pointer \"" + std::string(text) +
                                                     "\": it must start with '/'");
  }
  for (std::size_t i = 0; i < text.size(); ++i) {
    char c = text[i];
    if (c == '/') {
      tokens.emplace_back();
      continue;
    }
    if (c == '~' && i + 1 < text.size() && (text[i + 1] == '0' || text[i + 1] == '1')) {
      c = text[++i] == '0' ? '~' : '/';
    }
    tokens.back() += c;
  }
  return tokens;
}

std::string EscapePointerToken(std::string_view token) {
  std::string out;
  for (const char c : token) {
    if (c == '~') {
      out += "~0";
    } else if (c == '/') {
      out += "~1";
    } else {
      out += c;
    }
  }
  return out;
}

bool ParseListToken(std::string_view token, std::size_t* index) {
  if (!IsNumber(token) || (token.size() > 1 && token.front() == '0')) return false;
  return std::from_chars(token.data(), token.data() + token.size(), *index).ec == std::errc();
}

const Value* LookupPointer(const Value& root, std::span<const std::string> tokens) {
  const Value* at = &root;
  for (const std::string& token : tokens) {
    if (at->is_list()) {
      std::size_t index = 0;
      if (!ParseListToken(token, &index) || index >= at->size()) return nullptr;
      at = &at->as_list()[index];
    } else {
      at = at->Find(token);
      if (at == nullptr) return nullptr;
    }
  }
  return at;
}

Path PointerToPath(const Value& root, std::span<const std::string> tokens) {
  Path path;
  const Value* at = &root;
  for (const std::string& token : tokens) {
    std::size_t index = 0;
    if (at != nullptr && at->is_list() && ParseListToken(token, &index)) {
      path.emplace_back(static_cast<std::int64_t>(index));
      at = index < at->size() ? &at->as_list()[index] : nullptr;
    } else {
      path.emplace_back(token);
      at = at != nullptr ? at->Find(token) : nullptr;
    }
  }
  return path;
}

namespace {

// The position of offset `to`, given that of `from`.
TextPosition CountOn(std::string_view text, TextPosition at, std::size_t from, std::size_t to) {
  std::size_t line_start = from;
  const std::string_view passed = text.substr(from, to - from);
  // Without a carriage return only line feeds count.
  const bool is_plain = passed.find('\r') == std::string_view::npos;
  if (const std::size_t last = is_plain ? passed.rfind('\n') : passed.npos; last != passed.npos) {
    at.line += static_cast<std::uint32_t>(base::CountByte(passed, '\n'));
    at.column = 1;
    line_start = from + last + 1;
  }
  for (std::size_t i = is_plain ? to : from; i < to; ++i) {
    const char c = text[i];
    // Most bytes are above both.
    if (c > '\r' || c < '\n') continue;
    if (c == '\n' || (c == '\r' && !(i + 1 < text.size() && text[i + 1] == '\n'))) {
      ++at.line;
      at.column = 1;
      line_start = i + 1;
    }
  }
  for (std::size_t i = line_start; i < to; ++i) {
    if ((static_cast<unsigned char>(text[i]) & 0xC0U) != 0x80U) ++at.column;
  }
  return at;
}

constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
constexpr std::size_t kIndexStep = 4096;

}  // namespace

TextPosition PositionAt(std::string_view text, std::size_t offset) {
  const std::size_t mark = text.starts_with(kByteOrderMark) ? kByteOrderMark.size() : 0;
  return SourceText(text).At(offset - std::min(offset, mark));
}

PathPlace FindPlace(const Value& root, std::uint32_t start, PathView path) {
  PathPlace out{start, start, 0};
  const Value* at = &root;
  for (const PathStep& step : path) {
    const std::uint32_t* places = at->places();
    if (places == nullptr) break;
    if (step.is_index()) {
      if (!at->is_list() || static_cast<std::uint64_t>(step.index) >= at->size()) break;
      const auto item = static_cast<std::size_t>(step.index);
      out.key = out.value = places[1 + item];
      at = &at->as_list()[item];
    } else {
      const Value* member = at->Find(step.key);
      if (member == nullptr) break;
      const MapEntry* entries = at->as_map().data();
      const auto distance =
          reinterpret_cast<const char*>(member) - reinterpret_cast<const char*>(&entries->value);
      const std::size_t entry = static_cast<std::size_t>(distance) / sizeof(MapEntry);
      out.key = places[1 + 2 * entry];
      out.value = places[2 + 2 * entry];
      at = member;
    }
    ++out.matched;
  }
  return out;
}

SourceText::SourceText(std::string_view text, std::uint32_t first_line, std::uint32_t first_column)
    : text_(text), first_line_(first_line), first_column_(first_column) {
  if (text_.starts_with(kByteOrderMark)) text_.remove_prefix(kByteOrderMark.size());
}

void SourceText::Index(base::Arena& arena) {
  const std::size_t n = text_.size() / kIndexStep;
  auto* steps = arena.AllocateArray<TextPosition>(n);
  for (std::size_t i = 0; i < n; ++i) {
    steps_ = {steps, i};
    steps[i] = At((i + 1) * kIndexStep);
  }
  steps_ = {steps, n};
}

TextPosition SourceText::At(std::size_t offset) const {
  offset = std::min(offset, text_.size());
  TextPosition at{first_line_, first_column_ + 1};
  std::size_t from = 0;
  if (const std::size_t steps = std::min(offset / kIndexStep, steps_.size()); steps != 0) {
    at = steps_[steps - 1];
    from = steps * kIndexStep;
  }
  return offset <= from ? at : CountOn(text_, at, from, offset);
}

std::uint32_t SourceText::Start() const {
  std::size_t at = 0;
  while (true) {
    at = text_.find_first_not_of(" \t\r\n", at);
    if (at == std::string_view::npos) return 0;
    const bool is_line_start = at == 0 || text_[at - 1] == '\n';
    if (is_line_start && text_.substr(at).starts_with("---")) {
      at += 3;
    } else if (text_[at] == '#' || (is_line_start && text_[at] == '%')) {
      at = std::min(text_.find('\n', at), text_.size());
    } else {
      return static_cast<std::uint32_t>(at);
    }
  }
}

}  // namespace portcullis::doc
