// The macOS versions of the system calls that differ between Linux and macOS (platform.h).

#include "base/platform.h"

#ifdef __APPLE__

#include <crt_externs.h>
#include <fcntl.h>
#include <libproc.h>
#include <malloc/malloc.h>
#include <pthread.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <cstdlib>
#include <filesystem>
#include <system_error>

namespace portcullis::base {
namespace {

// Makes the socket non-blocking and close-on-exec. macOS cannot set these flags when it creates a
// descriptor. So a process that another thread starts before this call inherits the descriptor, and
// holds it open until it exits.
int WithSocketFlags(int socket) {
  if (socket < 0) return socket;
  ::fcntl(socket, F_SETFD, FD_CLOEXEC);
  ::fcntl(socket, F_SETFL, ::fcntl(socket, F_GETFL) | O_NONBLOCK);
  return socket;
}

}  // namespace

int OpenPipe(std::array<int, 2>& ends) {
  if (::pipe(ends.data()) != 0) return -1;
  for (const int end : ends) ::fcntl(end, F_SETFD, FD_CLOEXEC);
  return 0;
}

int OpenStreamSocket(int family) { return WithSocketFlags(::socket(family, SOCK_STREAM, 0)); }

int AcceptConnection(int listener) { return WithSocketFlags(::accept(listener, nullptr, nullptr)); }

timespec ModificationTime(const struct stat& file) { return file.st_mtimespec; }
timespec StatusChangeTime(const struct stat& file) { return file.st_ctimespec; }

void RaiseFileLimit() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  // The hard limit is usually "unlimited", which setrlimit() refuses as a soft limit.
  limit.rlim_cur = std::max(limit.rlim_cur, std::min<rlim_t>(limit.rlim_max, OPEN_MAX));
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

std::size_t OpenFileCount() {
  std::error_code error;
  std::size_t count = 0;
  std::filesystem::directory_iterator files("/dev/fd", error);
  for (; !error && files != std::filesystem::directory_iterator(); files.increment(error)) ++count;
  return count;
}

std::size_t ResidentBytes() {
  proc_taskinfo task{};
  if (::proc_pidinfo(::getpid(), PROC_PIDTASKINFO, 0, &task, sizeof task) <= 0) return 0;
  return task.pti_resident_size;
}

void TrimHeap() { ::malloc_zone_pressure_relief(nullptr, 0); }

// The allocator of macOS has no such setting.
void ReturnLargeBlocksOnFree() {}

std::size_t AllowedProcessors() {
  return static_cast<std::size_t>(std::max(1L, ::sysconf(_SC_NPROCESSORS_ONLN)));
}

void LowerThreadPriority(int /*nice_steps*/) {
  ::pthread_set_qos_class_self_np(QOS_CLASS_UTILITY, 0);
}

std::optional<std::uint64_t> RandomSeed() {
  std::uint64_t seed = 0;
  ::arc4random_buf(&seed, sizeof seed);
  return seed;
}

char** EnvironmentVariables() { return *::_NSGetEnviron(); }

std::string ExecutablePath() {
  std::array<char, PROC_PIDPATHINFO_MAXSIZE> path{};
  return ::proc_pidpath(::getpid(), path.data(), path.size()) > 0 ? path.data() : "";
}

}  // namespace portcullis::base

#endif  // __APPLE__
