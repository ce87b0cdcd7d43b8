#ifndef PORTCULLIS_PROJECT_POLICIES_CLUSTERS_H_
#define PORTCULLIS_PROJECT_POLICIES_CLUSTERS_H_

// Sorts the releases that deploy policies into clusters, which a repository does not declare. Two
// releases are *rivals* if they cannot be in one cluster:
//
// - They have different destinations.
// - They have the same name, or deploy the same policy or the same file of policies.
// - They descend from different directories, and those have such a pair or share a release's name.
//
// A cluster holds one release and as many others as it can, beginning with the nearest in the
// directory tree. The function is pure.

#include <cstddef>
#include <set>
#include <span>
#include <string>
#include <vector>

namespace portcullis::project {

// A chart or the paths of one release, as one top-level directory deploys them.
struct PolicyInstallation {
  // The installations of one release with several sources have the same number.
  std::size_t release = 0;
  std::string name;         // the release's kind, namespace and name
  std::string destination;  // empty for the cluster in which the GitOps controller runs
  std::string root;         // the directory that defines the topmost release above this one
  std::set<std::string> parents = {};   // the `name` of each release above this one
  std::set<std::string> sources = {};   // the files of policies, or the chart
  std::set<std::string> policies = {};  // identifies each policy, binding and exception
  // True if the environment has chosen this release. Its rivals then belong to no cluster, unless
  // they are chosen too.
  bool is_chosen = false;
};

// Returns the clusters as lists of indexes. The first index of a list is the installation around
// which that cluster was formed. Without installations, there is one empty cluster.
std::vector<std::vector<std::size_t>> ClustersOf(std::span<const PolicyInstallation> all);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_POLICIES_CLUSTERS_H_
