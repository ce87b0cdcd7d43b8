#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_JOURNAL_GUARD_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_JOURNAL_GUARD_H_

// Writes the entries of a journal Secret back when a deployment tool replaces it with the chart's
// empty one, as `helm upgrade --force` does. Runs in the leader. Thread of the loop only.

#include <array>
#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "background/environment.h"
#include "background/triggers/journal/journal.h"
#include "background/triggers/journal/unseen_writes.h"
#include "kube/informer.h"

namespace portcullis::background {

class JournalGuard {
 public:
  using Entries = std::map<std::string, std::string>;  // packed, by key
  // `before` is null for a Secret that the follower has not seen.
  using Follower =
      std::function<void(std::size_t shard, const Entries& now, const Entries* before)>;

  explicit JournalGuard(Environment& env);

  // Calls `follower` with the entries of each Secret that is known, and then at each change. That
  // saves a second set of watches. There can be only one follower.
  void Follow(Follower follower);

 private:
  struct Copy {
    std::string uid;
    Entries entries;
  };

  Copy See(std::size_t shard, const doc::Value& secret, const Copy* before);
  void WriteBack();
  void OnWrittenBack(std::size_t shard, const std::string& key, const std::string& packed,
                     bool is_stored);

  Environment& env_;
  JournalWriter journal_;
  Follower follower_;
  std::map<std::size_t, Entries> lost_;                // by shard
  std::array<std::size_t, kJournalShards> writing_{};  // entries on their way back
  const std::shared_ptr<UnseenWrites> unseen_ = std::make_shared<UnseenWrites>();
  net::Timer write_back_;
  std::deque<kube::Informer<Copy>> shards_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_JOURNAL_GUARD_H_
