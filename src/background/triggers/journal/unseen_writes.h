#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_UNSEEN_WRITES_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_UNSEEN_WRITES_H_

// Tracks the leader's writes to the journal until its watch shows them. The journal is ten Secrets
// (*shards*) with the state of the controllers. If Helm empties one, JournalGuard restores it from
// the last version that the watch showed, and needs these writes in order not to restore outdated
// values. Use it only on the thread of the event loop.

#include <array>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "background/triggers/journal/journal.h"

namespace portcullis::background {

class UnseenWrites {
 public:
  // Notes that `key` is being set to the encoded value `packed`, or removed if `packed` is empty.
  void Begin(std::size_t shard, const std::string& key, const std::string& packed);
  // Notes that the write of `entries` has ended. `version` is the Secret's new resourceVersion, or
  // empty if the write has failed.
  void End(std::size_t shard, const std::map<std::string, std::string>& entries,
           std::string_view version);
  // Forgets the finished writes up to this resourceVersion, which the watch has now shown.
  void ForgetUpTo(std::size_t shard, std::string_view version);
  // Returns the value of the key's latest pending or successful write. If there is none, it returns
  // `seen`, the value from the watch.
  std::string Newest(std::size_t shard, const std::string& key, const std::string& seen) const;

 private:
  struct Write {
    std::optional<std::string> pending;
    std::optional<std::string> stored;
    // The resourceVersion of the Secret after `stored` was written.
    std::string version;
  };

  std::array<std::map<std::string, Write>, kJournalShards> shards_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_UNSEEN_WRITES_H_
