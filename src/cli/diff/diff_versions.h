#ifndef PORTCULLIS_CLI_DIFF_DIFF_VERSIONS_H_
#define PORTCULLIS_CLI_DIFF_DIFF_VERSIONS_H_

// Tells which versions of the policies `diff` must compare, if Flux or Argo CD deploys different
// ones to different clusters. The function is pure.

#include <cstddef>
#include <string>
#include <vector>

namespace portcullis::cli {

// For each version, the names of the clusters that get it.
using PolicyVersions = std::vector<std::vector<std::string>>;

struct VersionPair {
  std::size_t before = 0;
  std::size_t after = 0;
  std::string cluster = {};  // the first that goes from the one version to the other
};

// Returns each pair that some cluster has, and at least one. A cluster that one side lacks gets the
// first version of that side.
std::vector<VersionPair> PairVersions(const PolicyVersions& before, const PolicyVersions& after);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_DIFF_DIFF_VERSIONS_H_
