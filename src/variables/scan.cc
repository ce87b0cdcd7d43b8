#include "variables/scan.h"

#include <algorithm>
#include <cstdint>

#include "go/text.h"
#include "jmespath/jmespath.h"

namespace portcullis::variables {
namespace {

// A byte of the text, or a hole that was found in it.
struct Symbol {
  std::uint32_t begin = 0;
  std::int32_t hole = -1;
};

struct FoundHole {
  std::uint32_t begin = 0;  // in the text, braces included
  std::uint32_t end = 0;
  std::vector<Symbol> body;
  std::size_t depth = 1;
};

class Scanner {
 public:
  explicit Scanner(std::string_view text) : text_(text) {
    symbols_.reserve(text.size());
    for (std::uint32_t i = 0; i < text.size(); ++i) symbols_.push_back({i, -1});
  }

  ScannedText Run() {
    while (Round()) {
    }
    FindBalanced();
    ScannedText out;
    out.pieces = Pieces(symbols_, true, &out.unterminated);
    return out;
  }

 private:
  // Deeper holes are errors of their template, and need not be found exactly.
  static constexpr std::size_t kMaxRounds = 64;

  bool Is(std::size_t at, char c) const {
    return at < symbols_.size() && symbols_[at].hole < 0 && text_[symbols_[at].begin] == c;
  }
  bool IsBrace(std::size_t at) const { return Is(at, '{') || Is(at, '}'); }
  bool IsOpen(std::size_t at) const { return Is(at, '{') && Is(at + 1, '{'); }

  std::uint32_t Begin(std::size_t at) const {
    const Symbol& symbol = symbols_[at];
    return symbol.hole < 0 ? symbol.begin : found_[static_cast<std::size_t>(symbol.hole)].begin;
  }

  // Behind the `}}` of what opens at `at`, or 0: there may be groups in single braces, which hold
  // no braces themselves.
  std::size_t TokenEnd(std::size_t at) const {
    at += 2;
    while (at < symbols_.size()) {
      if (Is(at, '}')) return Is(at + 1, '}') ? at + 2 : 0;
      if (Is(at, '{')) {
        do ++at;
        while (at < symbols_.size() && !IsBrace(at));
        if (!Is(at, '}')) return 0;
      }
      ++at;
    }
    return 0;
  }

  Symbol Take(std::size_t begin, std::size_t end) {
    FoundHole hole;
    hole.begin = Begin(begin);
    hole.end = Begin(end - 1) + 1;
    hole.body.assign(symbols_.begin() + static_cast<std::ptrdiff_t>(begin + 2),
                     symbols_.begin() + static_cast<std::ptrdiff_t>(end - 2));
    for (const Symbol& symbol : hole.body) {
      if (symbol.hole < 0) continue;
      hole.depth = std::max(hole.depth, found_[static_cast<std::size_t>(symbol.hole)].depth + 1);
    }
    found_.push_back(std::move(hole));
    return {found_.back().begin, static_cast<std::int32_t>(found_.size() - 1)};
  }

  // Replaces the holes that hold no unreplaced ones; false when there is none.
  bool Round() {
    if (++rounds_ > kMaxRounds) return false;
    std::vector<Symbol> next;
    next.reserve(symbols_.size());
    // A hole takes the character before it along, so that its neighbour waits for the next round.
    std::size_t free_from = 0;
    for (std::size_t at = 0; at < symbols_.size();) {
      const bool guarded = at == 0 || (at > free_from && !Is(at - 1, '\\'));
      const std::size_t end = guarded && IsOpen(at) ? TokenEnd(at) : 0;
      if (end == 0) {
        next.push_back(symbols_[at++]);
        continue;
      }
      next.push_back(Take(at, end));
      at = free_from = end;
    }
    const bool found = next.size() != symbols_.size();
    symbols_ = std::move(next);
    return found;
  }

  // Behind the `}}` that balances what opens at `at`, or 0. Text in quotes is not looked at.
  std::size_t BalancedEnd(std::size_t at) const {
    std::size_t open = 0;
    for (at += 2; at < symbols_.size(); ++at) {
      for (const char quote : {'\'', '"', '`'}) {
        if (!Is(at, quote)) continue;
        do at += Is(at, '\\') ? 2 : 1;
        while (at < symbols_.size() && !Is(at, quote));
        break;
      }
      if (Is(at, '{')) ++open;
      if (!Is(at, '}')) continue;
      if (open != 0) {
        --open;
      } else {
        return Is(at + 1, '}') ? at + 2 : 0;
      }
    }
    return 0;
  }

  // Whether an expression stands there, whatever fills the holes in it.
  bool IsExpression(std::size_t begin, std::size_t end) const {
    for (const char* filling : {"x", "1"}) {
      std::string text;
      for (std::size_t at = begin; at < end; ++at) {
        if (symbols_[at].hole < 0) {
          text += text_[symbols_[at].begin];
        } else {
          text += filling;
        }
      }
      if (jmespath::Expression::Parse(text).ok()) return true;
    }
    return false;
  }

  void FindBalanced() {
    // Templates of other languages are full of braces; a few looks are enough for an expression.
    constexpr int kMaxAttempts = 16;
    int attempts = 0;
    std::vector<Symbol> next;
    for (std::size_t at = 0; at < symbols_.size();) {
      const bool escaped = at != 0 && Is(at - 1, '\\');
      std::size_t end = 0;
      if (IsOpen(at) && !escaped && attempts < kMaxAttempts) {
        ++attempts;
        end = BalancedEnd(at);
        if (end != 0 && !IsExpression(at + 2, end - 2)) end = 0;
      }
      if (end == 0) {
        next.push_back(symbols_[at++]);
      } else {
        next.push_back(Take(at, end));
        at = end;
      }
    }
    symbols_ = std::move(next);
  }

  std::vector<Piece> Pieces(const std::vector<Symbol>& symbols, bool unescape,
                            bool* unterminated) const {
    std::vector<Piece> out;
    const auto is = [&](std::size_t at, char c) {
      return at < symbols.size() && symbols[at].hole < 0 && text_[symbols[at].begin] == c;
    };
    for (std::size_t at = 0; at < symbols.size(); ++at) {
      if (symbols[at].hole >= 0) {
        out.emplace_back().hole.push_back(
            Describe(found_[static_cast<std::size_t>(symbols[at].hole)]));
        continue;
      }
      if (out.empty() || !out.back().hole.empty()) out.emplace_back();
      const bool opens = is(at + 1, '{') && is(at + 2, '{');
      if (unescape && is(at, '\\') && opens) {
        out.back().text += "{{";
        at += 2;
        continue;
      }
      if (unterminated != nullptr && is(at, '{') && is(at + 1, '{')) *unterminated = true;
      out.back().text += text_[symbols[at].begin];
    }
    return out;
  }

  ScannedHole Describe(const FoundHole& hole) const {
    ScannedHole out;
    out.source = text_.substr(hole.begin, hole.end - hole.begin);
    out.depth = hole.depth;
    if (hole.depth > kMaxHoleDepth) return out;
    out.pieces = Pieces(hole.body, false, nullptr);
    Trim(out.pieces);
    if (!out.pieces.empty() && out.pieces.front().text.starts_with('-')) {
      out.is_shallow = true;
      out.pieces.front().text.erase(0, 1);
      Trim(out.pieces);
    }
    return out;
  }

  static void Trim(std::vector<Piece>& pieces) {
    if (!pieces.empty() && pieces.front().hole.empty()) {
      std::string& text = pieces.front().text;
      const std::string_view trimmed = go::TrimSpace(text);
      const std::size_t before =
          trimmed.empty() ? text.size() : static_cast<std::size_t>(trimmed.data() - text.data());
      // What stands between two holes keeps its end.
      text = pieces.size() == 1 ? std::string(trimmed) : text.substr(before);
      if (text.empty()) pieces.erase(pieces.begin());
    }
    if (pieces.size() > 1 && pieces.back().hole.empty()) {
      std::string& text = pieces.back().text;
      const std::string_view trimmed = go::TrimSpace(text);
      text.resize(trimmed.empty()
                      ? 0
                      : static_cast<std::size_t>(trimmed.data() - text.data()) + trimmed.size());
      if (text.empty()) pieces.pop_back();
    }
  }

  std::string_view text_;
  std::vector<Symbol> symbols_;
  std::vector<FoundHole> found_;
  std::size_t rounds_ = 0;
};

}  // namespace

ScannedText ScanText(std::string_view text) {
  if (text.find("{{") == std::string_view::npos) {
    ScannedText out;
    if (!text.empty()) out.pieces.emplace_back().text = text;
    return out;
  }
  return Scanner(text).Run();
}

bool HasHoles(std::string_view text) {
  return std::ranges::any_of(ScanText(text).pieces,
                             [](const Piece& piece) { return !piece.hole.empty(); });
}

}  // namespace portcullis::variables
