#ifndef PORTCULLIS_CONTROLLERS_OTHER_WRITERS_H_
#define PORTCULLIS_CONTROLLERS_OTHER_WRITERS_H_

// Keeps controllers from fighting another writer of the same object (docs/reference/migrate.md).
//
// A write counts as undone if the same content has to be written again within five minutes. From
// the second undone write on, each repetition waits longer. New content is never delayed. The class
// is thread-safe.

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
  std::string object;         // the object's name in log messages
  std::uint64_t content = 0;  // a hash of the content, without timestamps
  std::string based_on;       // the resourceVersion that the write replaces
};

class OtherWriters {
 public:
  using Clock = std::chrono::steady_clock;
  struct Pause {
    std::uint64_t milliseconds = 0;  // how long to wait; 0 means write now
    // True for the first pause of this write. The caller should then call Blame().
    bool is_first = false;
  };

  // `log` must outlive this object.
  explicit OtherWriters(telemetry::Log* log = nullptr) : log_(log) {}

  // Returns how long the caller must wait before it sends `write`. Asking again does not count as
  // another undone write.
  Pause Ask(const IntendedWrite& write, Clock::time_point now = Clock::now());
  // Records a write that has changed the object.
  void Wrote(const IntendedWrite& write, Clock::time_point now = Clock::now());
  // Drops the object's history. Call this if the object was created anew, or needed no change.
  void Forget(const IntendedWrite& write);
  // Logs who undid the write. `stored` is the current object, and the log names its most recent
  // field manager other than Portcullis.
  void Blame(const IntendedWrite& write, const doc::Value& stored) const;
  // Returns the number of objects whose writes of this type are being delayed.
  std::size_t Contested(WriteType type, Clock::time_point now = Clock::now()) const;

 private:
  struct History {
    WriteType type = WriteType::kStatus;
    bool is_undone = false;  // True if the last write has been counted as undone.
    unsigned undone = 0;
    std::uint64_t content = 0;
    std::size_t based_on = 0;  // a hash of IntendedWrite::based_on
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
