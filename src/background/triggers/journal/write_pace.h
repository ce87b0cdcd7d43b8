#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_WRITE_PACE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_WRITE_PACE_H_

// Decides when one writer may patch one Secret of the journal again. Each patch makes etcd store
// the whole Secret, and keep that version for up to ten minutes, so a long burst could fill etcd.
//
// A writer may store 16 MiB at once, and then 128 KiB a second. If more than three replicas write
// to the Secret, they share the allowance of three. The replicas count each other by *stamps*:
// annotations in which each replica notes the time of its last write, in Unix seconds of the API
// server's clock.

#include <cstdint>
#include <string>

#include "doc/value.h"

namespace portcullis::background {

// Returns a random name for a new replica's stamp. There are only 64 names, so that old stamps
// cannot pile up. Two replicas that draw the same name count as one.
std::string DrawStampName();

// Tracks what one writer has stored in one Secret. `now` is the event loop's time in milliseconds.
class WritePace {
 public:
  bool AllowsWrite(std::uint64_t now) const;
  // Counts a successful write against the allowance. `secret` is the API server's response, and
  // `server_seconds` is its time.
  void Count(const doc::Value& secret, std::int64_t server_seconds, std::uint64_t now);

 private:
  // The time at which the writes so far would end if they had been made at 128 KiB a second.
  std::uint64_t paced_until_ = 0;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_WRITE_PACE_H_
