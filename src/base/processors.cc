#include "base/processors.h"

#include <algorithm>

#include "base/cgroup.h"
#include "base/platform.h"

namespace portcullis::base {

std::size_t Processors() {
  constexpr std::size_t kMax = 16;
  std::size_t count = AllowedProcessors();
  if (const auto cpus = ReadCgroupLimits().cpus) {
    count = std::min(count, static_cast<std::size_t>(*cpus + 0.999));
  }
  return std::clamp<std::size_t>(count, 1, kMax);
}

}  // namespace portcullis::base
