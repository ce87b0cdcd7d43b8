#ifndef PORTCULLIS_BASELINE_FILE_H_
#define PORTCULLIS_BASELINE_FILE_H_

// Reads and writes a baseline, the committed YAML file that lists accepted findings. The file has
// one line for each entry, in sorted order, so that a diff shows what was newly accepted.
// Thread-safe.

#include <cstdint>
#include <string>
#include <vector>

#include "baseline/entry.h"
#include "input/document.h"
#include "input/files.h"

namespace portcullis::baseline {

struct File {
  // The format version at the top of the file. A single entry may have an older version.
  std::int64_t version = kVersion;
  std::vector<Entry> entries = {};
};

// Parses a baseline, and adds each mistake to `problems` with its line. The result may include
// invalid entries, so callers must check `problems`.
File Read(const input::InputFile& file, input::Diagnostics& problems);

// Returns the text of a baseline file with these entries.
std::string Write(std::vector<Entry> entries);

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_FILE_H_
