#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_UNSEEN_WRITES_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_UNSEEN_WRITES_H_

// The leader's changes of the journal that its watches have not shown yet. JournalGuard needs them,
// because its copy of a replaced Secret is older. Thread of the loop only.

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
  // Notes that a key is being written. An empty `packed` removes the key.
  void Begin(std::size_t shard, const std::string& key, const std::string& packed);
  // `version` is the resourceVersion after the write, or empty if it has failed.
  void End(std::size_t shard, const std::map<std::string, std::string>& entries,
           std::string_view version);
  // The watch has shown this resourceVersion.
  void ForgetUpTo(std::size_t shard, std::string_view version);
  // The value that was last set and has not failed, or else `seen`.
  std::string Newest(std::size_t shard, const std::string& key, const std::string& seen) const;

 private:
  struct Write {
    std::optional<std::string> pending;
    std::optional<std::string> stored;
    std::string version;  // of `stored`
  };

  std::array<std::map<std::string, Write>, kJournalShards> shards_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_UNSEEN_WRITES_H_
