#ifndef PORTCULLIS_BASE_CGROUP_H_
#define PORTCULLIS_BASE_CGROUP_H_

// Reads the container's CPU and memory limits from its cgroup. Thread-safe.

#include <cstddef>
#include <optional>
#include <string>

namespace portcullis::base {

struct CgroupLimits {
  std::optional<double> cpus;
  std::optional<std::size_t> memory;  // bytes
};

// Returns the tightest limits of the process's cgroup and its ancestors, in cgroup v1 or v2. `root`
// is prepended to /proc and /sys.
CgroupLimits ReadCgroupLimits(const std::string& root = {});

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_CGROUP_H_
