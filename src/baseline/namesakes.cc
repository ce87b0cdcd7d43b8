#include "baseline/namesakes.h"

#include <algorithm>
#include <map>

namespace portcullis::baseline {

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

void UpdateNamesakes(std::vector<Entry>& entries, std::set<Identity> met,
                     const std::string& environment) {
  const auto is_own = [&environment](const Entry& entry) {
    return entry.id.section == Section::kNamesakes && entry.scope.environment == environment;
  };
  // Maps each object to the sources and releases for which it has entries.
  std::map<std::string, std::set<Identity>> accepted;
  for (const Entry& entry : entries) {
    if (is_own(entry)) met.insert(entry.id);
    if (entry.id.section != Section::kNamesakes && !entry.id.source.empty() &&
        entry.scope.environment == environment)
      accepted[entry.id.object].insert(NamesakeOf(entry.id));
  }
  std::erase_if(entries, is_own);
  for (const Identity& place : met) {
    const auto others = accepted.find(place.object);
    if (others == accepted.end() || others->second.contains(place)) continue;
    // Two releases of the same source only need to be told apart if an entry names a release.
    const auto names_release = [](const Identity& other) { return !other.release.empty(); };
    if (std::ranges::any_of(others->second, names_release) ||
        std::ranges::count(others->second, place.source, &Identity::source) == 0)
      entries.push_back({place, {environment}});
  }
}

}  // namespace portcullis::baseline
