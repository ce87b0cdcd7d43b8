#ifndef PORTCULLIS_BASE_TEMPORARY_MEMORY_H_
#define PORTCULLIS_BASE_TEMPORARY_MEMORY_H_

// TemporaryMemory frees everything that an arena allocates during the object's lifetime. Use it
// around work whose result holds no pointer, such as a comparison. Not thread-safe.

#include <cstddef>

#include "base/arena.h"
#include "base/work_meter.h"

namespace portcullis::base {

// Rewinds the arena to `mark`, and reports the freed bytes to the evaluation's WorkMeter.
inline void FreeSince(const Arena::Mark& mark, Arena& arena) {
  const std::size_t before = arena.bytes_used();
  arena.Rewind(mark);
  CountFreed(before - arena.bytes_used());
}

class TemporaryMemory {
 public:
  explicit TemporaryMemory(Arena& arena) : arena_(arena), mark_(arena.mark()) {}
  // An exhausted arena is not rewound. It must stay exhausted, because the work may have been cut
  // short.
  ~TemporaryMemory() {
    if (!arena_.exhausted()) FreeSince(mark_, arena_);
  }
  TemporaryMemory(const TemporaryMemory&) = delete;
  TemporaryMemory& operator=(const TemporaryMemory&) = delete;

 private:
  Arena& arena_;
  const Arena::Mark mark_;
};

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_TEMPORARY_MEMORY_H_
