#include "go/regex.h"

#include <re2/re2.h>
#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "base/find_text.h"
#include "base/hash.h"
#include "base/text.h"
#include "base/work_meter.h"
#include "go/regex_cache.h"

namespace portcullis::go {
namespace {

re2::StringPiece Piece(std::string_view text) {
  // RE2 reports an absent group by a null pointer: an empty text needs an address.
  return text.data() == nullptr ? re2::StringPiece("", 0)
                                : re2::StringPiece(text.data(), text.size());
}

std::string_view GoReason(RE2::ErrorCode code) {
  switch (code) {
    case RE2::ErrorBadEscape:
      return "invalid escape sequence";
    case RE2::ErrorBadCharClass:
      return "invalid character class";
    case RE2::ErrorBadCharRange:
      return "invalid character class range";
    case RE2::ErrorMissingBracket:
      return "missing closing ]";
    case RE2::ErrorMissingParen:
      return "missing closing )";
    case RE2::ErrorUnexpectedParen:
      return "unexpected )";
    case RE2::ErrorTrailingBackslash:
      return "trailing backslash at end of expression";
    case RE2::ErrorRepeatArgument:
      return "missing argument to repetition operator";
    case RE2::ErrorRepeatSize:
      return "invalid repeat count";
    case RE2::ErrorRepeatOp:
      return "invalid nested repetition operator";
    case RE2::ErrorBadPerlOp:
      return "invalid or unsupported Perl syntax";
    case RE2::ErrorBadUTF8:
      return "invalid UTF-8";
    case RE2::ErrorBadNamedCapture:
      return "invalid named capture";
    case RE2::ErrorPatternTooLarge:
      return "expression too large";
    default:
      return "internal error";
  }
}

base::Error GoError(std::string_view reason, std::string_view argument) {
  std::string message = "error parsing regexp: ";
  message += reason;
  message += ": `";
  message += argument;
  message += '`';
  return base::Error(base::ErrorCode::kSyntax, std::move(message));
}

// RE2 quotes from the translated pattern; users wrote the original one.
std::string OriginalFragment(std::string_view argument, std::string_view pattern,
                             const Translated& translated) {
  if (!translated.changed) return std::string(argument);
  if (argument == translated.pattern) return std::string(pattern);
  if (argument.starts_with("(?P<")) {
    std::string original = "(?<" + std::string(argument.substr(4));
    if (pattern.find(original) != std::string_view::npos) return original;
  }
  return std::string(argument);
}

// Only repeat counts and Unicode classes make a short pattern costly. Compiling with little memory
// finds out quickly.
bool MayCompile(std::string_view pattern) {
  constexpr std::uint64_t kUnitsPerByte = 100;
  constexpr std::int64_t kSmallMemory = 128 << 10;
  constexpr std::uint64_t kLargestProgramUnits = 100'000'000;
  if (base::WorkMeter::current == nullptr) return true;
  if (!base::MayWork(pattern.size() * kUnitsPerByte)) return false;
  const auto has = [pattern](const char* part) { return pattern.find(part) != pattern.npos; };
  if (!has("{") && !has("\\p") && !has("\\P")) return true;
  const auto small = Regex::Compile(pattern, kSmallMemory);
  return small.ok() || small.error().code != base::ErrorCode::kResourceLimit ||
         base::MayWork(kLargestProgramUnits);
}

// RE2 needs up to 700 bytes of memory for each byte of a pattern, and a request can bring a
// megabyte.
SmallRegex CompileComputed(std::string_view pattern) {
  constexpr std::size_t kLongest = std::size_t{64} << 10;
  if (pattern.size() <= kLongest || AsPlainText(pattern))
    return CompileWithSmallCache(pattern, kMostRegexMemory, {.least = 128 << 10, .most = 2 << 20});
  return {base::Error(base::ErrorCode::kResourceLimit,
                      "error parsing regexp: expression too large: it has more than 64 KiB")};
}

// RE2 keeps the syntax tree beside the program.
std::size_t EstimatedBytes(std::string_view pattern, const SmallRegex& compiled) {
  constexpr std::size_t kBytesPerCharacter = 64;
  return pattern.size() * kBytesPerCharacter + static_cast<std::size_t>(compiled.memory);
}

// A copy of `regex` with a large cache, if `text` is so long that compiling it pays. Otherwise
// null.
std::shared_ptr<const Regex> ForLongText(const Regex& regex, const RE2& compiled,
                                         std::string_view text) {
  constexpr std::size_t kLongText = std::size_t{64} << 10;
  constexpr std::size_t kBytesPerInstruction = 32;
  const std::size_t size = static_cast<std::size_t>(regex.instructions()) + regex.pattern().size();
  if (text.size() < std::max(kLongText, size * kBytesPerInstruction) ||
      compiled.options().max_mem() >= kMostRegexMemory || !base::CountWork(size))
    return nullptr;
  return Regex::Compile(regex.pattern(), kMostRegexMemory).value_or(nullptr);
}

}  // namespace

struct Regex::Engine {
  Engine(const std::string& pattern, const RE2::Options& options)
      : re(re2::StringPiece(pattern), options) {}
  RE2 re;
};

Regex::Regex() = default;
Regex::~Regex() = default;

base::Result<std::shared_ptr<const Regex>> Regex::Compile(std::string_view pattern,
                                                          std::int64_t max_memory) {
  std::shared_ptr<Regex> out(new Regex);
  out->pattern_ = pattern;
  if (std::optional<PlainText> plain = AsPlainText(pattern)) {
    out->literal_ = std::move(plain->text);
    out->literal_kind_ = plain->at_start ? (plain->at_end ? Literal::kEquals : Literal::kPrefix)
                                         : (plain->at_end ? Literal::kSuffix : Literal::kContains);
    return std::shared_ptr<const Regex>(std::move(out));
  }
  const Translated translated = Translate(pattern);
  RE2::Options options;
  options.set_log_errors(false);
  options.set_max_mem(max_memory);
  auto engine = std::make_unique<Engine>(translated.pattern, options);
  if (!engine->re.ok()) {
    const std::string_view argument = engine->re.error_code() == RE2::ErrorBadUTF8 ||
                                              engine->re.error_code() == RE2::ErrorPatternTooLarge
                                          ? std::string_view(translated.pattern)
                                          : std::string_view(engine->re.error_arg());
    base::Error error =
        GoError(GoReason(engine->re.error_code()), OriginalFragment(argument, pattern, translated));
    if (engine->re.error_code() == RE2::ErrorPatternTooLarge)
      error.code = base::ErrorCode::kResourceLimit;
    return error;
  }
  if (translated.has_any_byte) return GoError(GoReason(RE2::ErrorBadEscape), "\\C");
  out->instructions_ = engine->re.ProgramSize();
  out->group_count_ = engine->re.NumberOfCapturingGroups();
  out->group_names_.resize(static_cast<std::size_t>(out->group_count_));
  for (const auto& [number, name] : engine->re.CapturingGroupNames()) {
    out->group_names_[static_cast<std::size_t>(number - 1)] = name;
  }
  out->engine_ = std::move(engine);
  return std::shared_ptr<const Regex>(std::move(out));
}

bool Regex::MayScan(std::size_t bytes) const {
  return base::MaySearch(bytes, static_cast<std::uint64_t>(instructions_));
}

bool Regex::PartialMatch(std::string_view text) const {
  switch (literal_kind_) {
    case Literal::kContains:
      return base::FindText(text, literal_) != std::string_view::npos;
    case Literal::kPrefix:
      return text.starts_with(literal_);
    case Literal::kSuffix:
      return text.ends_with(literal_);
    case Literal::kEquals:
      return text == literal_;
    case Literal::kNone:
      break;
  }
  if (const auto copy = ForLongText(*this, engine_->re, text)) return copy->PartialMatch(text);
  return MayScan(text.size()) &&
         engine_->re.Match(Piece(text), 0, text.size(), RE2::UNANCHORED, nullptr, 0);
}

bool Regex::FullMatch(std::string_view text) const {
  if (literal_kind_ != Literal::kNone) return text == literal_;
  if (const auto copy = ForLongText(*this, engine_->re, text)) return copy->FullMatch(text);
  return MayScan(text.size()) &&
         engine_->re.Match(Piece(text), 0, text.size(), RE2::ANCHOR_BOTH, nullptr, 0);
}

bool Regex::MatchAt(std::string_view text, std::size_t start, std::vector<Group>& groups) const {
  if (literal_kind_ != Literal::kNone) {
    std::size_t at = std::string_view::npos;
    if (literal_kind_ == Literal::kContains) {
      at = base::FindText(text, literal_, start);
    } else if (PartialMatch(text)) {
      const bool from_end = literal_kind_ == Literal::kSuffix;
      at = from_end ? text.size() - literal_.size() : 0;
      if (at < start) at = std::string_view::npos;
    }
    if (at == std::string_view::npos) return false;
    groups.assign(1, text.substr(at, literal_.size()));
    return true;
  }
  constexpr std::size_t kInline = 16;
  std::array<re2::StringPiece, kInline> small;
  std::vector<re2::StringPiece> large;
  re2::StringPiece* pieces = small.data();
  const std::size_t count = groups.size();
  if (count > kInline) {
    large.resize(count);
    pieces = large.data();
  }
  if (!MayScan(text.size() - start) ||
      !engine_->re.Match(Piece(text), start, text.size(), RE2::UNANCHORED, pieces,
                         static_cast<int>(count))) {
    return false;
  }
  for (std::size_t i = 0; i < count; ++i) {
    if (pieces[i].data() == nullptr) {
      groups[i] = std::nullopt;
    } else {
      groups[i] = std::string_view(pieces[i].data(), pieces[i].size());
    }
  }
  return true;
}

std::optional<std::string_view> Regex::Find(std::string_view text) const {
  if (const auto copy = engine_ ? ForLongText(*this, engine_->re, text) : nullptr)
    return copy->Find(text);
  std::vector<Group> groups(1);
  if (!MatchAt(text, 0, groups)) return std::nullopt;
  return groups[0];
}

bool Regex::FindSubmatch(std::string_view text, std::vector<Group>& groups) const {
  if (const auto copy = engine_ ? ForLongText(*this, engine_->re, text) : nullptr)
    return copy->FindSubmatch(text, groups);
  groups.assign(static_cast<std::size_t>(group_count_) + 1, std::nullopt);
  return MatchAt(text, 0, groups);
}

std::string_view Regex::ForEachMatch(std::string_view text, std::ptrdiff_t limit,
                                     Visit visit) const {
  if (const auto copy = engine_ ? ForLongText(*this, engine_->re, text) : nullptr)
    return copy->ForEachMatch(text, limit, visit);
  if (text.data() == nullptr) text = "";  // matches point into the text, so it needs an address
  std::vector<Group> groups(static_cast<std::size_t>(group_count_) + 1);
  std::size_t pos = 0;
  std::size_t visited = 0;  // where the last visited match ends
  for (std::ptrdiff_t count = 0;
       count != limit && pos <= text.size() && MatchAt(text, pos, groups);) {
    const std::string_view match = *groups[0];
    const auto begin = static_cast<std::size_t>(match.data() - text.data());
    const std::size_t end = begin + match.size();
    pos = end == pos ? pos + std::max<std::size_t>(1, base::DecodeRune(text, pos).size) : end;
    if (count != 0 && end == visited) continue;
    const std::string_view before = text.substr(visited, begin - visited);
    visited = end;
    ++count;
    if (!visit(before, groups)) break;
  }
  return text.substr(visited);
}

const base::Result<std::shared_ptr<const Regex>>& Cached(std::string_view pattern) {
  // Sets of four entries, replaced by age.
  struct Entry {
    std::string pattern;
    std::uint64_t used = 0;
    std::size_t bytes = 0;
    base::Result<std::shared_ptr<const Regex>> result = std::shared_ptr<const Regex>();
  };
  constexpr std::size_t kWays = 4;
  constexpr std::size_t kSets = 16;
  thread_local std::array<Entry, kWays * kSets> entries;
  thread_local std::uint64_t tick = 0;
  Entry* set = &entries[(base::HashBytes(pattern) % kSets) * kWays];
  Entry* oldest = set;
  for (std::size_t i = 0; i < kWays; ++i) {
    Entry& entry = set[i];
    if (entry.used != 0 && entry.pattern == pattern) {
      entry.used = ++tick;
      return entry.result;
    }
    if (entry.used < oldest->used) oldest = &entry;
  }
  if (!MayCompile(pattern)) {
    // The evaluation is void. Not an error, which callers with a constant pattern do not expect.
    static const auto placeholder = Regex::Compile("^interrupted$");
    return placeholder;
  }
  SmallRegex compiled = CompileComputed(pattern);
  const std::size_t size = EstimatedBytes(pattern, compiled);
  *oldest = {std::string(pattern), ++tick, size, std::move(compiled.regex)};
  // Requests must not fill the memory with large patterns. If they try, only the newest one stays.
  constexpr std::size_t kMaxBytes = std::size_t{16} << 20;
  std::size_t bytes = 0;
  for (const Entry& entry : entries) bytes += entry.bytes;
  for (Entry& entry : entries) {
    if (bytes > kMaxBytes && &entry != oldest) entry = Entry();
  }
  return oldest->result;
}

namespace {

constexpr std::size_t kRegexNone = std::string_view::npos;
constexpr std::string_view kMeta = "\\.+*?()|[]{}^$";

bool IsAsciiPunctuation(char c) {
  return (c >= '!' && c <= '/') || (c >= ':' && c <= '@') || (c >= '[' && c <= '`') ||
         (c >= '{' && c <= '~');
}

// End of the character class that starts at `open` ('['), or the end of the pattern. A ']' right
// after the opening is a member, and `[:name:]` holds one that does not close.
std::size_t ClassEnd(std::string_view pattern, std::size_t open) {
  std::size_t i = open + 1;
  if (i < pattern.size() && pattern[i] == '^') ++i;
  if (i < pattern.size() && pattern[i] == ']') ++i;
  while (i < pattern.size() && pattern[i] != ']') {
    if (pattern[i] == '\\') {
      i += 2;
      continue;
    }
    if (pattern.substr(i).starts_with("[:")) {
      const std::size_t close = pattern.find(":]", i + 2);
      if (close != kRegexNone) {
        i = close + 2;
        continue;
      }
    }
    ++i;
  }
  return i < pattern.size() ? i + 1 : pattern.size();
}

}  // namespace

Translated Translate(std::string_view pattern) {
  Translated out;
  std::size_t copied = 0;
  for (std::size_t i = 0; i < pattern.size();) {
    const std::string_view rest = pattern.substr(i);
    if (rest.starts_with("\\Q")) {
      const std::size_t end = pattern.find("\\E", i + 2);
      i = end == kRegexNone ? pattern.size() : end + 2;
    } else if (rest[0] == '\\') {
      if (rest.starts_with("\\C")) out.has_any_byte = true;
      i += 2;
    } else if (rest[0] == '[') {
      i = ClassEnd(pattern, i);
    } else if (rest.starts_with("(?<")) {
      out.pattern += pattern.substr(copied, i - copied);
      out.pattern += "(?P<";
      out.changed = true;
      i += 3;
      copied = i;
    } else {
      ++i;
    }
  }
  out.pattern += pattern.substr(copied);
  return out;
}

std::optional<PlainText> AsPlainText(std::string_view pattern) {
  PlainText out;
  if (!base::IsValidUtf8(pattern)) return std::nullopt;
  if (pattern.starts_with('^')) {
    out.at_start = true;
    pattern.remove_prefix(1);
  }
  for (std::size_t i = 0; i < pattern.size(); ++i) {
    const char c = pattern[i];
    if (c == '$' && i + 1 == pattern.size()) {
      out.at_end = true;
    } else if (c == '\\') {
      if (++i == pattern.size() || !IsAsciiPunctuation(pattern[i])) return std::nullopt;
      out.text += pattern[i];
    } else if (kMeta.find(c) != kRegexNone) {
      return std::nullopt;
    } else {
      out.text += c;
    }
  }
  return out;
}

}  // namespace portcullis::go
