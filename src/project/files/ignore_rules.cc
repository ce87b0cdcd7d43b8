#include "project/files/ignore_rules.h"

#include <fnmatch.h>
#include <span>

#include "base/strings.h"
#include "project/system/paths.h"

namespace portcullis::project {
namespace {

constexpr std::string_view kAnyFolders = "**";

std::vector<std::string> SplitPath(std::string_view path) {
  const std::vector<std::string_view> segments = base::SplitNonEmpty(path, '/');
  return {segments.begin(), segments.end()};
}

// A glob over segments. Only the last `**` is ever tried again, as with `*` in a text: the time is
// the product of the lengths at worst.
bool MatchesSegments(std::span<const std::string> pattern, std::span<const std::string> path) {
  constexpr std::size_t kNone = ~std::size_t{0};
  std::size_t at = 0;
  std::size_t next = 0;
  std::size_t retry_at = kNone;
  std::size_t retry_next = 0;
  while (next < path.size()) {
    if (at < pattern.size() && pattern[at] == kAnyFolders) {
      retry_at = ++at;
      retry_next = next;
    } else if (at < pattern.size() && ::fnmatch(pattern[at].c_str(), path[next].c_str(), 0) == 0) {
      ++at;
      ++next;
    } else if (retry_at != kNone) {
      at = retry_at;
      next = ++retry_next;
    } else {
      return false;
    }
  }
  while (at < pattern.size() && pattern[at] == kAnyFolders) ++at;
  return at == pattern.size();
}

// Blanks at the end count only behind a backslash.
std::string_view WithoutTrailingBlanks(std::string_view line) {
  while (line.ends_with(' ') && !line.ends_with("\\ ")) line.remove_suffix(1);
  return line;
}

}  // namespace

void IgnoreRules::AddLine(std::string_view line) {
  line = WithoutTrailingBlanks(line);
  if (line.starts_with('#')) return;
  Rule rule;
  if (line.starts_with('!')) {
    rule.keeps = true;
    line.remove_prefix(1);
  }
  if (line.ends_with('/')) {
    rule.folders_only = true;
    line.remove_suffix(1);
  }
  // A pattern with a slash is about a path, any other about a name wherever it is.
  const bool is_path = line.find('/') != std::string_view::npos;
  rule.segments = SplitPath(line);
  if (rule.segments.empty()) return;
  if (!is_path) rule.segments.insert(rule.segments.begin(), std::string(kAnyFolders));
  // `a/**` is what lies in the folder, not the folder.
  if (is_path && rule.segments.back() == kAnyFolders) {
    rule.segments.insert(rule.segments.end() - 1, "*");
  }
  rules_.push_back(std::move(rule));
}

IgnoreRules::Verdict IgnoreRules::Judge(std::string_view path, bool is_folder) const {
  if (rules_.empty() || path.find_first_not_of('/') == path.npos) return Verdict::kNone;
  const std::vector<std::string> segments = SplitPath(path);
  for (auto rule = rules_.rbegin(); rule != rules_.rend(); ++rule) {
    // Most rules end with another character than the path.
    const char last = rule->segments.back().back();
    if (last != segments.back().back() && last != '*' && last != '?' && last != ']') continue;
    if ((is_folder || !rule->folders_only) && MatchesSegments(rule->segments, segments))
      return rule->keeps ? Verdict::kKept : Verdict::kIgnored;
  }
  return Verdict::kNone;
}

}  // namespace portcullis::project
