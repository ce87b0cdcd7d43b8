#ifndef PORTCULLIS_BASE_PLATFORM_H_
#define PORTCULLIS_BASE_PLATFORM_H_

// Wraps the system calls that differ between Linux and macOS. All other code uses POSIX.
// Thread-safe.

#include <sys/stat.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <ctime>
#include <optional>
#include <string>

namespace portcullis::base {

// These three functions create descriptors that are closed on exec, and sockets that do not block.
// Like pipe(), socket() and accept(), they return -1 and set errno on failure.
int OpenPipe(std::array<int, 2>& ends);
int OpenStreamSocket(int family);
int AcceptConnection(int listener);

// These functions return when a file's content was last written (mtime), and when anything about
// the file last changed (ctime).
timespec ModificationTime(const struct stat& file);
timespec StatusChangeTime(const struct stat& file);

// Raises the limit of open files as far as the system allows.
void RaiseFileLimit();
// These two functions measure the process. They return 0 if the system does not provide the value.
std::size_t OpenFileCount();
std::size_t ResidentBytes();

// Returns the free memory of the heap to the system.
void TrimHeap();
// Makes the allocator return large blocks to the system as soon as they are freed.
void ReturnLargeBlocksOnFree();

// Returns the number of processors that the process may run on, which is at least 1.
std::size_t AllowedProcessors();
// Gives the calling thread a lower scheduling priority than the process's other threads. On
// Linux, its nice value rises by `nice_steps`.
void LowerThreadPriority(int nice_steps);

// Returns a random number from the system, or nullopt if it has no entropy yet. It never blocks.
std::optional<std::uint64_t> RandomSeed();

// Returns the environment as a null-terminated array of NAME=VALUE strings.
char** EnvironmentVariables();
// Returns the path of the running executable, or an empty string if the system does not provide it.
std::string ExecutablePath();

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_PLATFORM_H_
