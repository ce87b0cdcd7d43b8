#ifndef PORTCULLIS_BASELINE_FILE_H_
#define PORTCULLIS_BASELINE_FILE_H_

// Reads and writes the text of a baseline. It has one line for each entry, sorted, so that its diff
// shows what was accepted. Thread-safe.

#include <cstdint>
#include <string>
#include <vector>

#include "baseline/entry.h"
#include "input/document.h"
#include "input/files.h"

namespace portcullis::baseline {

struct File {
  std::int64_t version = kVersion;  // of the release that last wrote it; each entry has its own
  std::vector<Entry> entries = {};
};

// Reports each invalid entry in `problems`, with its line, and returns the valid ones.
File Read(const input::InputFile& file, input::Diagnostics& problems);

std::string Write(std::vector<Entry> entries);

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_FILE_H_
