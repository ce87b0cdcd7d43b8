#include "cli/diff/diff_versions.h"

#include <algorithm>
#include <map>

namespace portcullis::cli {

std::vector<VersionPair> PairVersions(const PolicyVersions& before, const PolicyVersions& after) {
  std::map<std::string, VersionPair> by_cluster;
  for (std::size_t i = 0; i < before.size(); ++i) {
    for (const std::string& cluster : before[i]) by_cluster[cluster].before = i;
  }
  for (std::size_t i = 0; i < after.size(); ++i) {
    for (const std::string& cluster : after[i]) by_cluster[cluster].after = i;
  }
  std::vector<VersionPair> pairs;
  for (const auto& [cluster, pair] : by_cluster) {
    const auto is_same = [&pair](const VersionPair& other) {
      return other.before == pair.before && other.after == pair.after;
    };
    if (std::ranges::none_of(pairs, is_same)) pairs.push_back({pair.before, pair.after, cluster});
  }
  if (pairs.empty()) pairs.emplace_back();
  return pairs;
}

}  // namespace portcullis::cli
