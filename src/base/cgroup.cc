#include "base/cgroup.h"

#include <algorithm>
#include <fstream>
#include <vector>

namespace portcullis::base {
namespace {

// Returns the directories of the process's cgroup and of all its ancestors. `controller` is empty
// for cgroup v2.
std::vector<std::string> CgroupDirectories(const std::string& root, const std::string& controller) {
  const std::string mount = root + "/sys/fs/cgroup/" + controller;
  const std::string wanted = "," + controller + ",";
  std::vector<std::string> out = {mount};
  std::ifstream file(root + "/proc/self/cgroup");
  for (std::string line; std::getline(file, line);) {
    const std::size_t first = line.find(':');
    const std::size_t second = line.find(":/", first + 1);
    if (second == std::string::npos) continue;
    const std::string controllers = "," + line.substr(first + 1, second - first - 1) + ",";
    if (!controllers.contains(wanted)) continue;
    for (std::string path = line.substr(second + 1); path.size() > 1;
         path.resize(path.rfind('/'))) {
      out.push_back(mount + path);
    }
  }
  return out;
}

// Returns the number in the given column of the file. Returns 0 if the file is missing or says
// "max".
double ReadNumber(const std::string& path, int column = 0) {
  std::ifstream file(path);
  double value = 0;
  for (int i = 0; i <= column; ++i) file >> value;
  return file ? value : 0;
}

}  // namespace

CgroupLimits ReadCgroupLimits(const std::string& root) {
  CgroupLimits out;
  const auto limit_cpus = [&](double quota, double period) {
    if (quota > 0 && period > 0 && (!out.cpus || quota / period < *out.cpus))
      out.cpus = quota / period;
  };
  const auto limit_memory = [&](double bytes) {
    constexpr double kUnlimited = 1e18;  // for "no limit", cgroup v1 writes about 2^63
    if (bytes <= 0 || bytes >= kUnlimited) return;
    const auto size = static_cast<std::size_t>(bytes);
    out.memory = std::min(out.memory.value_or(size), size);
  };
  for (const std::string& directory : CgroupDirectories(root, "")) {
    limit_cpus(ReadNumber(directory + "/cpu.max"), ReadNumber(directory + "/cpu.max", 1));
    limit_memory(ReadNumber(directory + "/memory.max"));
  }
  for (const std::string& directory : CgroupDirectories(root, "cpu")) {
    limit_cpus(ReadNumber(directory + "/cpu.cfs_quota_us"),
               ReadNumber(directory + "/cpu.cfs_period_us"));
  }
  for (const std::string& directory : CgroupDirectories(root, "memory")) {
    limit_memory(ReadNumber(directory + "/memory.limit_in_bytes"));
  }
  return out;
}

}  // namespace portcullis::base
