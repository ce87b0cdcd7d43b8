#include "input/source_line.h"

#include <algorithm>

namespace portcullis::input {
namespace {

constexpr std::string_view kLineEnds = "\r\n";
// Bytes to each side of a mark that are looked at: a line may be as long as a whole file.
constexpr std::size_t kAround = 240;

bool IsContinuation(char c) { return (static_cast<unsigned char>(c) & 0xC0U) == 0x80U; }

// Part of a text between two offsets, widened or narrowed to whole characters.
struct Range {
  std::size_t begin = 0;
  std::size_t end = 0;
};

// The line around `at`, as far as it is looked at.
Range LineAround(std::string_view text, std::size_t at, SourceLine* out) {
  Range line;
  line.begin = at > kAround ? at - kAround : 0;
  const std::size_t before = text.substr(line.begin, at - line.begin).find_last_of(kLineEnds);
  if (before != std::string_view::npos) {
    line.begin += before + 1;
  } else if (line.begin != 0) {
    out->cut_before = true;
    while (line.begin < at && IsContinuation(text[line.begin])) ++line.begin;
  }
  text = text.substr(0, at + (2 * kAround) + 1);
  line.end = std::min(text.find_first_of(kLineEnds, at), text.size());
  if (line.end - at > 2 * kAround) {
    line.end = at + 2 * kAround;
    out->cut_after = true;
    while (line.end > at && IsContinuation(text[line.end])) --line.end;
  }
  return line;
}

// Behind the quoted text that starts at `at`; `end` if it does not end before.
std::size_t EndOfQuoted(std::string_view text, std::size_t at, std::size_t end) {
  const char quote = text[at];
  for (std::size_t i = at + 1; i < end; ++i) {
    if (quote == '"' && text[i] == '\\') {
      ++i;
    } else if (text[i] == quote) {
      if (quote == '\'' && i + 1 < end && text[i + 1] == quote) {
        ++i;  // an escaped one
      } else {
        return i + 1;
      }
    }
  }
  return end;
}

// Behind the scalar that starts at `at`.
std::size_t EndOfScalar(std::string_view text, std::size_t at, std::size_t end,
                        const doc::Value& value) {
  if (at >= end) return end;
  if (text[at] == '"' || text[at] == '\'') return EndOfQuoted(text, at, end);
  // What is written without quotes reads as it is written.
  if (value.is_string() && text.substr(at, end - at).starts_with(value.as_string())) {
    return at + value.as_string().size();
  }
  std::size_t stop = value.is_string() ? end : text.find_first_of(" ,]}\t", at);
  stop = std::min(stop, end);
  while (stop > at && (text[stop - 1] == ' ' || text[stop - 1] == '\t')) --stop;
  return stop;
}

// Behind the key that starts at `at`.
std::size_t EndOfKey(std::string_view text, std::size_t at, std::size_t end) {
  if (at >= end) return end;
  if (text[at] == '"' || text[at] == '\'') return EndOfQuoted(text, at, end);
  std::size_t stop = at;
  while (stop < end && text[stop] != ' ' && text[stop] != ',' && text[stop] != '}') {
    if (text[stop] == ':' && (stop + 1 == end || text[stop + 1] == ' ')) break;
    ++stop;
  }
  return std::max(stop, std::min(at + 1, end));
}

// Where an object in flow style ends that is open `depth` brackets deep at `at`; `end` if that is
// behind it.
std::size_t EndOfObject(std::string_view text, std::size_t at, std::size_t end, std::size_t depth) {
  for (std::size_t i = at; i < end; ++i) {
    const char c = text[i];
    if (c == '"') {
      i = EndOfQuoted(text, i, end) - 1;
    } else if (c == '{' || c == '[') {
      ++depth;
    } else if ((c == '}' || c == ']') && --depth == 0) {
      return i + 1;
    }
  }
  return end;
}

std::string Cut(std::string_view text, std::size_t begin, std::size_t end) {
  return begin < end ? std::string(text.substr(begin, end - begin)) : std::string();
}

}  // namespace

SourceLine LineOfMember(const Document& document, std::string_view path) {
  SourceLine out;
  const base::Result<doc::Path> steps = doc::ParsePath(path);
  const std::string_view text = document.source.text();
  if (!steps.ok() || steps->empty()) return out;
  const doc::PathPlace place = doc::FindPlace(document.written, document.place, *steps);
  out.missing = steps->size() - place.matched;
  if (place.matched == 0 || place.key >= text.size()) return out;

  Range line = LineAround(text, place.key, &out);
  // Beside the object there may be others, whose Secrets nobody hides here.
  if (place.key < document.place) {
    line.begin = place.key;  // an alias: the member is written in an object before
  } else if (line.begin < document.place) {
    line.begin = document.place;
    out.cut_before = false;
  }
  if (text[document.place] == '{') {
    line.end = EndOfObject(text, place.key, line.end, place.matched);
  }

  const doc::Value* value = doc::Lookup(document.written, *steps);
  const bool is_scalar = value != nullptr && !value->is_map() && !value->is_list();
  std::size_t value_begin = line.end;
  std::size_t end = 0;
  if (is_scalar && place.value < line.end && place.value >= place.key) {
    value_begin = place.value;
    end = EndOfScalar(text, value_begin, line.end, *value);
  } else {
    value_begin = end = EndOfKey(text, place.key, line.end);
  }
  if (place.key < document.place) line.end = end;
  std::size_t begin = line.begin;
  while (begin < place.key && (text[begin] == ' ' || text[begin] == '\t')) ++begin;
  std::size_t last = line.end;
  while (last > end && (text[last - 1] == ' ' || text[last - 1] == '\t')) --last;

  out.line = document.source.At(place.key).line;
  out.before = Cut(text, begin, place.key);
  out.key = Cut(text, place.key, value_begin);
  out.value = Cut(text, value_begin, end);
  out.after = Cut(text, end, last);
  return out;
}

}  // namespace portcullis::input
