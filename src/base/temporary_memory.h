#ifndef PORTCULLIS_BASE_TEMPORARY_MEMORY_H_
#define PORTCULLIS_BASE_TEMPORARY_MEMORY_H_

// Gives back what an arena hands out while this object exists. It surrounds work whose result holds
// no pointer, such as a comparison. One thread.

#include <cstddef>

#include "base/arena.h"
#include "base/work_meter.h"

namespace portcullis::base {

// Arena::Rewind for an evaluation, whose meter must know of it.
inline void FreeSince(const Arena::Mark& mark, Arena& arena) {
  const std::size_t before = arena.bytes_used();
  arena.Rewind(mark);
  CountFreed(before - arena.bytes_used());
}

class TemporaryMemory {
 public:
  explicit TemporaryMemory(Arena& arena) : arena_(arena), mark_(arena.mark()) {}
  // An exhausted arena stays so, because the work may have been cut short.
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
