#ifndef PORTCULLIS_BASE_SMALL_FILE_H_
#define PORTCULLIS_BASE_SMALL_FILE_H_

// Reads configuration files, certificates and tokens. Thread-safe.

#include <cerrno>
#include <string>

#include "base/error.h"

namespace portcullis::base {

// The text of a file of at most 1 MiB.
Result<std::string> ReadSmallFile(const std::string& path);

// A text that changes when the file is written, replaced or removed.
std::string FileVersion(const std::string& path);

// The error that errno describes.
Error FileError(const std::string& path);

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_SMALL_FILE_H_
