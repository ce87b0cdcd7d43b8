#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_LARGE_ENTRY_QUEUE_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_LARGE_ENTRY_QUEUE_H_

// Keeps large admission requests from using up the journal's room for small ones. For example, a
// client may retry the creation of a large ConfigMap that exists. Each attempt stays in the journal
// for 40 seconds, and together they would fill the Secret that new Namespaces need too.
//
// So the queue reads a Secret before it writes large entries to it, and writes them only while the
// Secret is less than half full. Use it only on the thread of the event loop.

#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <string>

#include "background/triggers/journal/journal.h"
#include "background/triggers/journal/recorded_request.h"

namespace portcullis::background {

// Returns true if the entry takes more than 8 KiB of its Secret, or comes from a namespace or user
// that has recently recorded many small ones (recent_senders.h).
bool IsLarge(const JournalEntry& entry);

class LargeEntryQueue {
 public:
  // Both references are borrowed.
  LargeEntryQueue(Environment& env, JournalWriter& journal);
  ~LargeEntryQueue();
  LargeEntryQueue(const LargeEntryQueue&) = delete;
  LargeEntryQueue& operator=(const LargeEntryQueue&) = delete;

  // Returns true if the entry must go through this queue. That holds for a large entry, and for a
  // small one that would otherwise overtake an entry about the same object.
  bool Takes(const JournalEntry& entry) const;
  // Writes the entry when its turn comes. `done` runs later, never during this call. If there is no
  // room, the entry fails after five seconds.
  //
  // Set `may_hold` if the caller keeps the entry for a retry when it fails. Such an entry does not
  // wait for room. It also fails if an earlier entry about its object does, so that the caller can
  // retry the two in their order.
  void Add(JournalEntry entry, bool may_hold, JournalWriter::Done done);
  // Returns the size of the entries that wait for the same Secret as `entry`, as PackEntry encodes
  // them. It counts only the large ones if `entry` is large, and otherwise only the small ones.
  std::size_t WaitingBytesLike(const JournalEntry& entry) const;
  // Returns true if no entry waits or is being written.
  bool IsIdle() const;
  // Fails the entries that still wait. Call it at shutdown.
  void Abandon();

 private:
  struct Waiting {
    JournalEntry entry;
    bool may_hold = false;
    // When the entry stops waiting for room, in milliseconds of the loop's clock.
    std::uint64_t give_up_at = 0;
    JournalWriter::Done done;
  };
  using Entries = std::list<Waiting>;  // oldest first
  struct Shard {
    Entries waiting;
    // The large entries that the last read has let through. The next read waits for their write.
    Entries writing;
    kube::ApiClient::CallId read = 0;
    // The earliest time for the next read, in milliseconds of the loop's clock.
    std::uint64_t read_at = 0;
  };

  // Passes on the small entries that need not wait any more, and reads the Secret if that is due.
  void Advance(std::size_t shard);
  void OnRead(std::size_t shard, const kube::ApiAnswer& answer);
  // Moves the entries that fit from `waiting` to `writing`, and returns those that give up. `used`
  // is the size of the Secret's data, or nullopt if the read has failed.
  static Entries Select(Shard& own, std::optional<std::size_t> used, std::uint64_t now);
  void Write(std::size_t shard);
  // Calls `done` for these entries, which have left the queue.
  void Finish(std::size_t shard, Entries entries, bool is_stored);
  std::string SubjectOfComplaint(std::size_t shard) const;
  void ForgetComplaints();

  Environment& env_;
  JournalWriter& journal_;
  // The key is the number of the Secret.
  std::map<std::size_t, Shard> shards_;
  // Calls Advance for each shard when a read is due.
  net::Timer next_read_;
  // Calls ForgetComplaints a minute after the last entry has given up.
  net::Timer recovery_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_LARGE_ENTRY_QUEUE_H_
