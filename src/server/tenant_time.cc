#include "server/tenant_time.h"

#include <algorithm>

#include "base/thread_time.h"

namespace portcullis::server {
namespace {

constexpr int kSharesOfLoop = 20;
constexpr std::chrono::milliseconds kTenantCpuAtOnce{10};

}  // namespace

void TenantClock::Start() {
  running_since_ = std::chrono::steady_clock::now();
  if (first_cpu_nanoseconds_) return;
  first_start_ = *running_since_;
  first_cpu_nanoseconds_ = base::ThreadCpuTime();
}

void TenantClock::Stop() {
  if (running_since_) finished_ += std::chrono::steady_clock::now() - *running_since_;
  running_since_.reset();
}

std::chrono::nanoseconds TenantClock::ExcessOver(std::chrono::nanoseconds limit) const {
  using std::chrono::nanoseconds;
  using std::chrono::steady_clock;
  const nanoseconds wall =
      running_since_ ? finished_ + (steady_clock::now() - *running_since_) : finished_;
  if (!first_cpu_nanoseconds_ || wall <= limit) return nanoseconds(0);
  const nanoseconds cpu(static_cast<std::int64_t>(base::ThreadCpuTime() - *first_cpu_nanoseconds_));
  const nanoseconds not_running = steady_clock::now() - first_start_ - cpu;
  return std::max(wall - not_running - limit, nanoseconds(0));
}

bool TenantShares::IsUsedUp(std::string_view tenant, Time now) const {
  const auto found = paced_until_.find(absl::string_view(tenant.data(), tenant.size()));
  return found != paced_until_.end() && found->second > now + kSharesOfLoop * kTenantCpuAtOnce;
}

void TenantShares::Charge(std::string_view tenant, std::chrono::nanoseconds cpu, Time now) {
  absl::erase_if(paced_until_, [now](const auto& item) { return item.second <= now; });
  paced_until_.try_emplace(std::string(tenant), now).first->second += kSharesOfLoop * cpu;
  charged_ += cpu;
}

}  // namespace portcullis::server
