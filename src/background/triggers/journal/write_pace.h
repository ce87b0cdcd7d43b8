#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_WRITE_PACE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_WRITE_PACE_H_

// Decides when one writer may patch one Secret of the journal again. Each patch makes etcd store
// the whole Secret, and keep that version for up to ten minutes, so a long burst could fill etcd.
//
// A writer may store 16 MiB at once, and then 128 KiB a second. If more than three replicas write
// to the Secret, they share the allowance of three. They count each other by *stamps*: annotations
// in which each replica notes the time of its last write.

#include <cstdint>
#include <string>

#include "doc/value.h"

namespace portcullis::background {

// Returns the name of a stamp for a new replica, whose value must be the time in Unix seconds. The
// name is one of 64, so that old stamps cannot pile up. Two replicas that draw it count as one.
std::string DrawStampName();

// All times are those of the event loop, in milliseconds.
class WritePace {
 public:
  bool AllowsWrite(std::uint64_t now) const;
  // Counts a successful write. `secret` is the API server's answer.
  void Count(const doc::Value& secret, std::uint64_t now);

 private:
  // The time at which the writes so far would end at the lasting rate.
  std::uint64_t paced_until_ = 0;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_WRITE_PACE_H_
