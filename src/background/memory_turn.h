#ifndef PORTCULLIS_BACKGROUND_MEMORY_TURN_H_
#define PORTCULLIS_BACKGROUND_MEMORY_TURN_H_

// Bounds the memory of the jobs that run generate and mutate-existing rules. Ten of them run at
// once, but the memory limit has room for only three large evaluations. So an evaluation first gets
// a sixteenth of PolicyView::memory. If that is too little, its job waits for a *turn*, and then
// evaluates again with all of it.

#include <atomic>
#include <cstddef>

#include "background/cluster/cluster_client.h"

namespace portcullis::background {

// The turns that all jobs share. It is thread-safe.
struct MemoryTurns {
  // Namespaced rules get at most two jobs, so they never have all turns.
  std::atomic<unsigned> free{3};
};

// One job's claim to a turn. Use it only on the thread of that job.
class MemoryTurn {
 public:
  // Both arguments are borrowed.
  MemoryTurn(MemoryTurns& turns, ClusterClient& client) : turns_(turns), client_(client) {}
  ~MemoryTurn() { End(); }
  MemoryTurn(const MemoryTurn&) = delete;
  MemoryTurn& operator=(const MemoryTurn&) = delete;

  bool is_held() const { return is_held_; }
  // Returns how much of `memory` an evaluation may use now.
  std::size_t ShareOf(std::size_t memory) const { return is_held_ ? memory : memory / 16; }
  // Takes a turn if one is free, and returns whether this job has one.
  bool TryToBegin() {
    unsigned free = turns_.free;
    while (!is_held_ && free != 0) is_held_ = turns_.free.compare_exchange_weak(free, free - 1);
    return is_held_;
  }
  // Blocks until this job has a turn. Returns false if the client is interrupted.
  bool Begin() {
    while (!TryToBegin()) {
      if (!client_.WaitUntil([this] { return turns_.free != 0; })) return false;
    }
    return true;
  }
  // Gives the turn back, if this job has one. Its evaluations must have freed their memory.
  void End() {
    if (!is_held_) return;
    is_held_ = false;
    ++turns_.free;
    client_.WakeWaiters();
  }

 private:
  MemoryTurns& turns_;
  ClusterClient& client_;
  bool is_held_ = false;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_MEMORY_TURN_H_
