#include "pipeline/changes/text_diff.h"

#include <algorithm>

namespace portcullis::pipeline {
namespace {

constexpr std::size_t kContext = 3;

// With their line feeds.
std::vector<std::string_view> LinesOf(std::string_view text) {
  std::vector<std::string_view> out;
  while (!text.empty()) {
    const std::size_t feed = text.find('\n');
    const std::size_t size = feed == std::string_view::npos ? text.size() : feed + 1;
    out.push_back(text.substr(0, size));
    text.remove_prefix(size);
  }
  return out;
}

// Lines that give way to others.
struct LineChange {
  std::size_t first = 0;  // number of the first old line, from 0
  std::size_t count = 0;
  std::vector<std::string> lines;
  std::vector<std::string> causes;
};

class DiffMaker {
 public:
  DiffMaker(std::string_view text, const std::vector<CausedEdit>& edits)
      : text_(text), edits_(edits), lines_(LinesOf(text)) {
    for (const std::string_view line : lines_) {
      starts_.push_back(static_cast<std::size_t>(line.data() - text.data()));
    }
    starts_.push_back(text.size());
  }

  std::string Run(const std::string& path) {
    FindChanges();
    std::string hunks;
    std::ptrdiff_t shift = 0;  // by how many lines the new text is longer so far
    for (std::size_t i = 0; i < changes_.size();) {
      std::size_t next = i + 1;
      while (next < changes_.size() &&
             changes_[next].first - End(changes_[next - 1]) <= 2 * kContext) {
        ++next;
      }
      hunks += Hunk(i, next, shift);
      i = next;
    }
    return hunks.empty() ? hunks : "--- a/" + path + "\n+++ b/" + path + "\n" + hunks;
  }

 private:
  static std::size_t End(const LineChange& change) { return change.first + change.count; }

  std::size_t LineOf(std::size_t offset) const {
    const auto next = std::ranges::upper_bound(starts_, offset);
    const auto line = static_cast<std::size_t>(next - starts_.begin()) - 1;
    return std::min(line, lines_.empty() ? 0 : lines_.size() - 1);
  }

  void FindChanges() {
    for (std::size_t i = 0; i < edits_.size();) {
      LineChange change;
      change.first = LineOf(edits_[i].begin);
      std::size_t last = LineOf(edits_[i].end);
      std::size_t next = i + 1;
      for (; next < edits_.size() && LineOf(edits_[next].begin) <= last; ++next) {
        last = std::max(last, LineOf(edits_[next].end));
      }
      change.count = lines_.empty() ? 0 : last + 1 - change.first;
      std::string text;
      std::size_t at = starts_[change.first];
      for (; i < next; ++i) {
        if (edits_[i].begin > at) text += text_.substr(at, edits_[i].begin - at);
        text += edits_[i].text;
        at = std::max(at, edits_[i].end);
        if (!edits_[i].cause.empty() &&
            std::ranges::find(change.causes, edits_[i].cause) == change.causes.end()) {
          change.causes.push_back(edits_[i].cause);
        }
      }
      text += text_.substr(at, starts_[change.first + change.count] - at);
      for (const std::string_view line : LinesOf(text)) change.lines.emplace_back(line);
      Trim(change);
      if (change.count != 0 || !change.lines.empty()) changes_.push_back(std::move(change));
    }
  }

  // Leaves out the lines that stay.
  void Trim(LineChange& change) const {
    while (change.count != 0 && !change.lines.empty() &&
           change.lines.back() == lines_[End(change) - 1]) {
      change.lines.pop_back();
      --change.count;
    }
    std::size_t same = 0;
    while (same < change.count && same < change.lines.size() &&
           change.lines[same] == lines_[change.first + same]) {
      ++same;
    }
    change.lines.erase(change.lines.begin(),
                       change.lines.begin() + static_cast<std::ptrdiff_t>(same));
    change.first += same;
    change.count -= same;
  }

  static void AddLine(char sign, std::string_view line, std::string& out) {
    out += sign;
    out += line;
    if (!line.ends_with('\n')) out += "\n\\ No newline at end of file\n";
  }

  static std::string Range(std::size_t first, std::size_t count) {
    return std::to_string(count == 0 ? first : first + 1) + "," + std::to_string(count);
  }

  std::string Hunk(std::size_t from, std::size_t to, std::ptrdiff_t& shift) const {
    const std::size_t begin = changes_[from].first - std::min(changes_[from].first, kContext);
    const std::size_t end = std::min(End(changes_[to - 1]) + kContext, lines_.size());
    std::string body;
    std::string causes;
    std::size_t added = 0;
    std::size_t at = begin;
    const auto keep = [&](std::size_t until) {
      for (; at < until; ++at) AddLine(' ', lines_[at], body);
    };
    std::size_t removed = 0;
    for (std::size_t i = from; i < to; ++i) {
      const LineChange& change = changes_[i];
      keep(change.first);
      for (; at < End(change); ++at, ++removed) AddLine('-', lines_[at], body);
      for (const std::string& line : change.lines) AddLine('+', line, body);
      added += change.lines.size();
      for (const std::string& cause : change.causes) {
        if ((causes + ",").find(" " + cause + ",") == std::string::npos)
          causes += (causes.empty() ? " " : ", ") + cause;
      }
    }
    keep(end);
    const std::size_t count = end - begin;
    const auto new_begin = static_cast<std::size_t>(static_cast<std::ptrdiff_t>(begin) + shift);
    shift += static_cast<std::ptrdiff_t>(added) - static_cast<std::ptrdiff_t>(removed);
    return "@@ -" + Range(begin, count) + " +" + Range(new_begin, count + added - removed) + " @@" +
           causes + "\n" + body;
  }

  std::string_view text_;
  const std::vector<CausedEdit>& edits_;
  std::vector<std::string_view> lines_;
  std::vector<std::size_t> starts_;  // of the lines, and the end of the text
  std::vector<LineChange> changes_;
};

}  // namespace

std::vector<CausedEdit> LineEdits(std::string_view before, std::string_view after) {
  constexpr std::size_t kMaxCells = 4'000'000;
  const std::vector<std::string_view> a = LinesOf(before);
  const std::vector<std::string_view> b = LinesOf(after);
  if (a.size() * b.size() > kMaxCells) return {{0, before.size(), std::string(after), {}}};
  // The length of the longest common subsequence from these lines on.
  std::vector common(a.size() + 1, std::vector<int>(b.size() + 1));
  for (std::size_t i = a.size(); i-- > 0;) {
    for (std::size_t j = b.size(); j-- > 0;)
      common[i][j] =
          a[i] == b[j] ? common[i + 1][j + 1] + 1 : std::max(common[i + 1][j], common[i][j + 1]);
  }
  std::vector<CausedEdit> edits;
  for (std::size_t i = 0, j = 0, at = 0; i < a.size() || j < b.size();) {
    if (i < a.size() && j < b.size() && a[i] == b[j]) {
      at += a[i++].size();
      ++j;
      continue;
    }
    if (edits.empty() || edits.back().end != at) edits.push_back({at, at, {}, {}});
    if (j == b.size() || (i < a.size() && common[i + 1][j] >= common[i][j + 1])) {
      at += a[i++].size();
      edits.back().end = at;
    } else {
      edits.back().text += b[j++];
    }
  }
  return edits;
}

std::string UnifiedDiff(const std::string& path, std::string_view text,
                        const std::vector<CausedEdit>& edits) {
  return DiffMaker(text, edits).Run(path);
}

}  // namespace portcullis::pipeline
