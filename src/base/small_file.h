#ifndef PORTCULLIS_BASE_SMALL_FILE_H_
#define PORTCULLIS_BASE_SMALL_FILE_H_

// Reads configuration files, certificates and tokens. Thread-safe.

#include <cerrno>
#include <string>

#include "base/error.h"

namespace portcullis::base {

// Returns the content of a file. Fails if the file is larger than 1 MiB.
Result<std::string> ReadSmallFile(const std::string& path);

// Returns a text that changes when the file is written, replaced or removed.
std::string FileVersion(const std::string& path);

// Returns an I/O error with the path and the description of the current errno.
Error FileError(const std::string& path);

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_SMALL_FILE_H_
