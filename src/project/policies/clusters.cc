#include "project/policies/clusters.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <ranges>
#include <utility>

namespace portcullis::project {
namespace {

using Indexes = std::vector<std::size_t>;

bool HaveCommonItem(const std::set<std::string>& a, const std::set<std::string>& b) {
  return std::ranges::any_of(a, [&b](const std::string& item) { return b.contains(item); });
}

bool AreAlternatives(const PolicyInstallation& a, const PolicyInstallation& b) {
  const bool is_one_root = a.root == b.root;
  if (HaveCommonItem(a.policies, b.policies)) return true;
  if (a.name == b.name && !(is_one_root && a.release == b.release)) return true;
  // One cluster may install a source several times, such as once for each tenant.
  const bool adds_up = is_one_root && !a.policies.empty() && !b.policies.empty();
  return !adds_up && HaveCommonItem(a.sources, b.sources);
}

// Returns the rivals of each installation.
std::vector<Indexes> RivalsIn(std::span<const PolicyInstallation> all) {
  std::set<std::pair<std::string, std::string>> rival_roots;
  for (const auto& [a, b] : std::views::cartesian_product(all, all)) {
    if (a.root != b.root && a.destination == b.destination &&
        (AreAlternatives(a, b) || HaveCommonItem(a.parents, b.parents)))
      rival_roots.emplace(a.root, b.root);
  }
  std::vector<Indexes> rivals(all.size());
  for (std::size_t i = 0; i < all.size(); ++i) {
    for (std::size_t j = 0; j < all.size(); ++j) {
      if (i != j && (all[i].destination != all[j].destination || AreAlternatives(all[i], all[j]) ||
                     rival_roots.contains({all[i].root, all[j].root})))
        rivals[i].push_back(j);
    }
  }
  return rivals;
}

Indexes ClusterAround(std::size_t first, Indexes candidates,
                      std::span<const PolicyInstallation> all, std::span<const Indexes> rivals) {
  const std::string home = all[first].root + "/";
  std::ranges::stable_sort(candidates, std::greater(), [&](std::size_t i) {
    const std::string root = all[i].root + "/";
    return std::pair(i == first, std::ranges::mismatch(home, root).in1 - home.begin());
  });
  Indexes cluster;
  std::set<std::size_t> excluded;
  for (const std::size_t i : candidates) {
    if (excluded.contains(i)) continue;
    cluster.push_back(i);
    excluded.insert_range(rivals[i]);
  }
  return cluster;
}

}  // namespace

std::vector<std::vector<std::size_t>> ClustersOf(std::span<const PolicyInstallation> all) {
  const std::vector<Indexes> rivals = RivalsIn(all);
  const auto is_chosen = [all](std::size_t i) { return all[i].is_chosen; };
  Indexes candidates;
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (is_chosen(i) || std::ranges::none_of(rivals[i], is_chosen)) candidates.push_back(i);
  }
  std::vector<Indexes> clusters;
  for (const std::size_t i : candidates) {
    const auto has_own = [&](const Indexes& cluster) {
      return all[cluster.front()].root == all[i].root && std::ranges::contains(cluster, i);
    };
    if (!rivals[i].empty() && std::ranges::none_of(clusters, has_own))
      clusters.push_back(ClusterAround(i, candidates, all, rivals));
  }
  if (clusters.empty()) clusters.push_back(std::move(candidates));
  return clusters;
}

}  // namespace portcullis::project
