#ifndef PORTCULLIS_BASE_READ_FILES_H_
#define PORTCULLIS_BASE_READ_FILES_H_

// Remembers which files a command has read, so that it does not replace one of them with its
// output. A file is recognised under any name, also through a link. Thread-safe.

#include <string>
#include <string_view>

#include "base/error.h"

namespace portcullis::base {

// Turns the recording of input files on or off. It is off by default, because a server would
// collect files for as long as it runs.
void RememberReadFiles(bool is_on);

// Records that the file has been read. All code that opens an input file must call this.
void NoteRead(const std::string& path);
bool WasRead(const std::string& path);

// Calls WriteWhole, or returns an error if the file was read.
Result<void> WriteUnlessRead(const std::string& path, std::string_view text);

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_READ_FILES_H_
