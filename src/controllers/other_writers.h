#ifndef PORTCULLIS_CONTROLLERS_OTHER_WRITERS_H_
#define PORTCULLIS_CONTROLLERS_OTHER_WRITERS_H_

// Keeps controllers from fighting another writer of the same object (docs/reference/migrate.md).
//
// A write was undone if the same content has to be written again within five minutes. From the
// second such write on, each repetition waits longer. New content never waits. Thread-safe.

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <string>
#include <string_view>
#include <unordered_map>

#include "doc/value.h"
#include "telemetry/log.h"

namespace portcullis::controllers {

enum class WriteType : std::uint8_t { kStatus, kReport, kGenerated, kWebhooks };
inline constexpr std::array<std::string_view, 4> kWriteTypeNames = {"status", "report", "generated",
                                                                    "webhooks"};

struct IntendedWrite {
  WriteType type = WriteType::kStatus;
  std::string object;         // as the log names it
  std::uint64_t content = 0;  // a hash that leaves out timestamps
  std::string based_on;       // the resourceVersion that it replaces
};

class OtherWriters {
 public:
  using Clock = std::chrono::steady_clock;
  struct Pause {
    std::uint64_t milliseconds = 0;  // 0: write now
    bool is_first = false;           // the caller should now Blame
  };

  // `log` is borrowed.
  explicit OtherWriters(telemetry::Log* log = nullptr) : log_(log) {}

  // Before a write. Asking again does not count as another undone write.
  Pause Ask(const IntendedWrite& write, Clock::time_point now = Clock::now());
  // After a write that changed the object.
  void Wrote(const IntendedWrite& write, Clock::time_point now = Clock::now());
  // The object was created anew, or turned out to need no change.
  void Forget(const IntendedWrite& write);
  // Logs who undid the write: the latest other field manager of `stored`, the object as it is now.
  void Blame(const IntendedWrite& write, const doc::Value& stored) const;
  // The objects of this type whose writes are being slowed down.
  std::size_t Contested(WriteType type, Clock::time_point now = Clock::now()) const;

 private:
  struct History {
    WriteType type = WriteType::kStatus;
    bool is_undone = false;  // the last write
    unsigned undone = 0;
    std::uint64_t content = 0;
    std::size_t based_on = 0;  // a hash
    Clock::time_point due = {};
    Clock::time_point expires = {};
  };

  telemetry::Log* const log_;
  mutable std::mutex mutex_;
  std::unordered_map<std::size_t, History> histories_;  // by a hash of type and object
  Clock::time_point next_sweep_;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_OTHER_WRITERS_H_
