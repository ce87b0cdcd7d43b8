#ifndef PORTCULLIS_BASE_PROGRESS_COUNTER_H_
#define PORTCULLIS_BASE_PROGRESS_COUNTER_H_

// Shows on the last line of a terminal how far a long run is, such as "1200 resources". The line
// is written to standard error, and is erased before any other output and at the end.
//
// Counters show nothing until the program enables them. If several exist at once, only the oldest
// is shown. Everything here is thread-safe.

#include <atomic>
#include <cstddef>
#include <cstdio>
#include <string>
#include <string_view>
#include <thread>

namespace portcullis::base {

class ProgressCounter {
 public:
  // Shows counters from one second after this call, if standard error is a terminal.
  static void EnableOnTerminal();

  // `noun` says what is counted, in the plural. `total` is 0 if it is unknown.
  explicit ProgressCounter(std::string_view noun, std::size_t total = 0);
  ~ProgressCounter();
  ProgressCounter(const ProgressCounter&) = delete;
  ProgressCounter& operator=(const ProgressCounter&) = delete;

  void Step() { count_.fetch_add(1, std::memory_order_relaxed); }

 private:
  void DrawUntilDone();

  std::string noun_;
  std::size_t total_;
  std::atomic<std::size_t> count_ = 0;
  bool is_done_ = false;  // guarded by the terminal's mutex
  std::thread drawer_;    // runs only for the counter that is shown
};

// Writes the bytes unchanged. Output that may happen while a counter exists must come through here,
// so that the counter neither stays in it nor overwrites an unfinished line.
void WriteBesideCounter(std::string_view bytes, std::FILE* stream);

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_PROGRESS_COUNTER_H_
