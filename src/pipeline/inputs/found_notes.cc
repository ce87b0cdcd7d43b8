#include "pipeline/inputs/found_notes.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "base/text.h"
#include "report/output.h"

namespace portcullis::pipeline {
namespace {

using input::Severity;

constexpr std::size_t kMostWhole = 50;     // lines that are kept as they are
constexpr std::size_t kMostKinds = 500;    // that are told apart
constexpr std::size_t kMostPlaces = 3;     // that stand beside the first one
constexpr std::size_t kMostColumns = 160;  // of a message that stands for many

std::string More(std::size_t count, const char* one, const char* many) {
  return std::to_string(count) + " more " + (count == 1 ? one : many);
}

}  // namespace

std::string SharedText(const input::Diagnostic& diagnostic) {
  const base::Error& error = diagnostic.error;
  std::string out = diagnostic.severity == Severity::kError ? "e" : "w";
  // "StorageClass standard was given before": nothing tells its name from other words.
  const bool is_twice = error.code == base::ErrorCode::kDuplicate && !error.hint.empty();
  const std::string_view text = is_twice ? error.hint : error.message;
  for (std::size_t at = 0; at < text.size();) {
    if (text[at] == ' ' || text[at] == '\n') {
      ++at;
      continue;
    }
    if (text[at] == '"') {
      const std::size_t close = text.find('"', at + 1);
      at = close == std::string_view::npos ? text.size() : close + 1;
      out += " *";
      continue;
    }
    const std::size_t end = std::min(text.find_first_of(" \n\"", at), text.size());
    const std::string_view word = text.substr(at, end - at);
    const bool is_name = word.substr(0, word.size() - 1).find_first_of("0123456789./[_-") !=
                             std::string_view::npos ||
                         base::IsDigit(word.back());
    out.append(" ").append(is_name ? "*" : word);
    at = end;
  }
  return out;
}

std::string JoinedLine(std::string_view text) {
  std::string out;
  for (const char c : text) {
    const bool is_blank = c == ' ' || c == '\n';
    if (!is_blank) {
      out += c;
    } else if (!out.empty() && out.back() != ' ') {
      out += ' ';
    }
  }
  std::string shown = report::Shortened(out, kMostColumns);
  // A long word, such as a path, is cut rather than lost.
  constexpr std::size_t kLongestWord = 20;
  const std::size_t blank = shown.rfind(' ');
  if (shown != out && blank != std::string::npos && shown.size() - blank <= kLongestWord)
    shown.replace(blank + 1, std::string::npos, "...");
  return shown;
}

bool FoundNotes::CountRepeat(const input::Diagnostic& diagnostic) {
  if (whole_lines_ <= kMostWhole || diagnostic.severity != Severity::kWarning) return false;
  const auto known = repeats_.find(diagnostic.error.message);
  if (known == repeats_.end()) return false;
  ++kinds_[known->second].count;
  return true;
}

void FoundNotes::Add(const input::Diagnostic& diagnostic, const std::string& text, bool is_cause) {
  whole_lines_ += static_cast<std::size_t>(std::ranges::count(text, '\n'));
  if (whole_lines_ <= kMostWhole) (is_cause ? whole_causes_ : whole_) += text;
  const bool is_error = diagnostic.severity == Severity::kError;
  std::string shared = SharedText(diagnostic);
  auto known = index_.find(shared);
  if (known == index_.end()) {
    if (kinds_.size() >= (is_cause ? 2 * kMostKinds : kMostKinds)) {
      ++(is_error ? other_errors_ : other_warnings_);
      return;
    }
    known = index_.emplace(std::move(shared), kinds_.size()).first;
    kinds_.push_back({diagnostic, is_cause});
  }
  if (!is_error && repeats_.size() < kMostKinds)
    repeats_.try_emplace(diagnostic.error.message, known->second);
  Kind& kind = kinds_[known->second];
  if (++kind.count > 1 && is_error && kind.places.size() < kMostPlaces) {
    kind.places.push_back(diagnostic.error.span.ToString());
  }
}

std::string FoundNotes::LineOf(const Kind& kind, bool color) {
  input::Diagnostic shown = kind.first;
  shown.error.hint.clear();
  shown.error.message = JoinedLine(shown.error.message);
  if (kind.count > 1) {
    std::string& text = shown.error.message;
    text += "; " + std::to_string(kind.count - 1) + " more like it";
    const char* before = ": ";
    for (const std::string& place : kind.places) {
      text += std::exchange(before, ", ") + place;
    }
    if (!kind.places.empty() && kind.count - 1 > kind.places.size()) text += ", ...";
  }
  return report::DiagnosticText(shown, color);
}

std::string FoundNotes::RestOf(std::size_t begin, bool color) const {
  std::size_t errors = other_errors_;
  std::size_t warnings = other_warnings_;
  std::string places;
  std::size_t named = 0;
  for (std::size_t i = begin; i < kinds_.size(); ++i) {
    const Kind& kind = kinds_[i];
    if (kind.first.severity == Severity::kWarning) {
      warnings += kind.count;
      continue;
    }
    errors += kind.count;
    if (named++ < kMostPlaces) {
      places += (places.empty() ? ": " : ", ") + kind.first.error.span.ToString();
    }
  }
  if (named < errors) places += ", ...";
  input::Diagnostic rest;
  rest.severity = errors == 0 ? Severity::kWarning : Severity::kError;
  std::string& text = rest.error.message;
  if (errors != 0) text = More(errors, "error", "errors") + places;
  if (errors != 0 && warnings != 0) text += "; ";
  if (warnings != 0) text += More(warnings, "warning", "warnings") + " about manifests";
  text += " (-v lists them)";
  return report::DiagnosticText(rest, color);
}

std::string FoundNotes::Take(std::size_t lines, bool color) {
  FoundNotes taken = std::exchange(*this, FoundNotes());
  if (taken.kinds_.empty()) return {};
  if (taken.whole_lines_ <= lines && taken.whole_lines_ <= kMostWhole)
    return taken.whole_causes_ + taken.whole_;
  std::vector<Kind>& kinds = taken.kinds_;
  std::ranges::stable_sort(kinds, [](const Kind& a, const Kind& b) {
    if (a.first.severity != b.first.severity) return a.first.severity == Severity::kError;
    return std::pair(a.is_cause, a.count) > std::pair(b.is_cause, b.count);
  });
  const bool fits = kinds.size() <= lines && taken.other_errors_ + taken.other_warnings_ == 0;
  const std::size_t shown =
      fits ? kinds.size() : std::min(kinds.size(), std::max<std::size_t>(lines, 1) - 1);
  std::string out;
  for (std::size_t i = 0; i < shown; ++i) out += LineOf(kinds[i], color);
  if (!fits) out += taken.RestOf(shown, color);
  return out;
}

}  // namespace portcullis::pipeline
