// The Linux versions of the system calls that differ between Linux and macOS (platform.h).

#include "base/platform.h"

#ifdef __linux__

#include <fcntl.h>
#include <malloc.h>
#include <sched.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <system_error>

namespace portcullis::base {

int OpenPipe(std::array<int, 2>& ends) { return ::pipe2(ends.data(), O_CLOEXEC); }

int OpenStreamSocket(int family) {
  return ::socket(family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
}

int AcceptConnection(int listener) {
  return ::accept4(listener, nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC);
}

timespec ModificationTime(const struct stat& file) { return file.st_mtim; }
timespec StatusChangeTime(const struct stat& file) { return file.st_ctim; }

void RaiseFileLimit() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

std::size_t OpenFileCount() {
  std::error_code error;
  std::size_t count = 0;
  std::filesystem::directory_iterator files("/proc/self/fd", error);
  for (; !error && files != std::filesystem::directory_iterator(); files.increment(error)) ++count;
  return count;
}

std::size_t ResidentBytes() {
  std::size_t size = 0;
  std::size_t resident = 0;
  std::ifstream("/proc/self/statm") >> size >> resident;
  return resident * static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
}

void TrimHeap() { ::malloc_trim(0); }

void ReturnLargeBlocksOnFree() {
  ::mallopt(M_MMAP_THRESHOLD, 256 << 10);
  ::mallopt(M_TRIM_THRESHOLD, 1 << 20);
}

std::size_t AllowedProcessors() {
  cpu_set_t allowed;
  CPU_ZERO(&allowed);
  if (::sched_getaffinity(0, sizeof allowed, &allowed) != 0) return 1;
  return static_cast<std::size_t>(CPU_COUNT(&allowed));
}

void LowerThreadPriority(int nice_steps) {
  // The argument of sched_setattr(2), which glibc does not declare.
  struct Attributes {
    std::uint32_t size = sizeof(Attributes);
    std::uint32_t policy = SCHED_OTHER;
    std::uint64_t flags = 0;
    std::int32_t nice = 0;
    std::uint32_t priority = 0;
    std::uint64_t runtime = 0;
    std::uint64_t deadline = 0;
    std::uint64_t period = 0;
  };
  // On Linux, each thread has its own nice value, which sets its share of a busy processor. Since
  // Linux 6.12, a thread that asks for long time slices also gives way at once to one that wakes
  // up.
  constexpr std::uint64_t kLongestSliceNanoseconds = 100'000'000;
  const int nice = ::getpriority(PRIO_PROCESS, static_cast<id_t>(::gettid()));
  const Attributes lower{.nice = nice + nice_steps, .runtime = kLongestSliceNanoseconds};
  ::syscall(SYS_sched_setattr, 0, &lower, 0);
}

std::optional<std::uint64_t> RandomSeed() {
  std::uint64_t seed = 0;
  if (::getrandom(&seed, sizeof seed, GRND_NONBLOCK) != sizeof seed) return std::nullopt;
  return seed;
}

char** EnvironmentVariables() { return environ; }

std::string ExecutablePath() {
  std::error_code error;
  return std::filesystem::read_symlink("/proc/self/exe", error).string();
}

}  // namespace portcullis::base

#endif  // __linux__
