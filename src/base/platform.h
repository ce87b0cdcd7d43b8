#ifndef PORTCULLIS_BASE_PLATFORM_H_
#define PORTCULLIS_BASE_PLATFORM_H_

// The calls that differ between Linux and macOS. All other code uses POSIX. Thread-safe.

#include <sys/stat.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <ctime>
#include <optional>
#include <string>

namespace portcullis::base {

// The descriptors of these three functions are closed on exec, and the sockets do not block.
// They fail as pipe(), socket() and accept() do: with -1 and errno.
int OpenPipe(std::array<int, 2>& ends);
int OpenStreamSocket(int family);
int AcceptConnection(int listener);

// When the content of a file was last written, and when anything about the file last changed.
timespec ModificationTime(const struct stat& file);
timespec StatusChangeTime(const struct stat& file);

// Raises the limit of open files as far as the system allows.
void RaiseFileLimit();
// Both return 0 if the system does not tell.
std::size_t OpenFileCount();
std::size_t ResidentBytes();

// Returns the free memory of the heap to the system.
void TrimHeap();
// From now on, large blocks go back to the system when they are freed.
void ReturnLargeBlocksOnFree();

// The number of processors that the process may run on; at least 1.
std::size_t AllowedProcessors();
// Lets the other threads of the process go before the calling one.
void LowerThreadPriority();

// Nothing if the system has no entropy yet. Never blocks.
std::optional<std::uint64_t> RandomSeed();

// NAME=VALUE strings, up to a null pointer.
char** EnvironmentVariables();
// The path of the running executable; empty if the system does not tell.
std::string ExecutablePath();

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_PLATFORM_H_
