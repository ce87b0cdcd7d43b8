#include "baseline/namesakes.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <string_view>
#include <utility>

#include "project/system/paths.h"

namespace portcullis::baseline {
namespace {

std::set<std::string> WordsOfPlace(const Identity& id) {
  std::string text = id.source + " " + id.release + " " + id.release_path;
  const auto is_sign = [](unsigned char c) { return std::ispunct(c) != 0; };
  std::ranges::replace_if(text, is_sign, ' ');
  const std::vector<std::string_view> words = project::Split(text, ' ');
  return {words.begin(), words.end()};
}

}  // namespace

Identity NamesakeOf(const Identity& id) {
  return {.section = Section::kNamesakes,
          .object = id.object,
          .source = id.source,
          .release = id.release,
          .release_path = id.release_path};
}

bool HaveSamePlace(const Identity& a, const Identity& b) {
  return a.source == b.source && (a.release.empty() || b.release.empty() ||
                                  (a.release == b.release && a.release_path == b.release_path));
}

bool IsLikelierOrigin(const Identity& old, const Identity& other, const Identity& now) {
  const std::set<std::string> new_words = WordsOfPlace(now);
  // `development` keeps `dev`.
  const auto is_kept = [&new_words](const std::string& word) {
    const auto next = new_words.lower_bound(word);
    return next != new_words.end() && next->starts_with(word);
  };
  const auto likeness = [&is_kept](const Identity& place) {
    const std::set<std::string> words = WordsOfPlace(place);
    return std::pair(std::ranges::count_if(words, is_kept), std::ranges::all_of(words, is_kept));
  };
  return likeness(old) > likeness(other);
}

void UpdateNamesakes(std::vector<Entry>& entries, std::set<Identity> met,
                     const std::string& environment) {
  const auto is_own = [&environment](const Entry& entry) {
    return entry.id.section == Section::kNamesakes && entry.scope.environment == environment;
  };
  std::map<std::string, std::set<Identity>> accepted;  // the places with entries, by object
  for (const Entry& entry : entries) {
    if (is_own(entry)) met.insert(entry.id);
    if (entry.id.section != Section::kNamesakes && entry.version == kVersion &&
        entry.scope.environment == environment)
      accepted[entry.id.object].insert(NamesakeOf(entry.id));
  }
  std::erase_if(entries, is_own);
  for (const Identity& place : met) {
    const auto others = accepted.find(place.object);
    if (others == accepted.end() || others->second.contains(place)) continue;
    // Releases need to be told apart only for entries that name one.
    const auto names_release = [](const Identity& other) { return !other.release.empty(); };
    if (std::ranges::any_of(others->second, names_release) ||
        std::ranges::count(others->second, place.source, &Identity::source) == 0)
      entries.push_back({place, {environment}});
  }
}

}  // namespace portcullis::baseline
