#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_JOURNAL_GUARD_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_JOURNAL_GUARD_H_

// Protects the journal, the ten Secrets (*shards*) in which the controllers store their state.
// `helm upgrade --force` replaces them with the chart's empty Secrets. The leader therefore watches
// each Secret, keeps a copy of its data, and writes the data back when the Secret is replaced. Use
// it only on the thread of the event loop.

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
  // The `data` of one Secret. The values are still compressed and encoded ("packed").
  using Entries = std::map<std::string, std::string>;
  // Receives the new and the previous data of a Secret. `before` is null the first time.
  using Follower =
      std::function<void(std::size_t shard, const Entries& now, const Entries* before)>;

  explicit JournalGuard(Environment& env);

  // Calls `follower` for each Secret that has been read so far, and then at each change, so that
  // the caller needs no watches of its own. There can be only one follower.
  void Follow(Follower follower);
  // Returns the entries whose keys start with `prefix`, as the watch has last shown them. It leaves
  // out those that this replica has removed since.
  Entries EntriesOf(std::size_t shard, const std::string& prefix) const;
  // Returns true once the watch has shown the entries of this Secret, or that it does not exist.
  bool HasRead(std::size_t shard) const { return shards_[shard].is_synced(); }

 private:
  struct Copy {
    std::string uid;
    Entries entries;
  };

  // Handles a watch event, and schedules WriteBack if the Secret was replaced. Returns the new
  // copy.
  Copy See(std::size_t shard, const doc::Value& secret, const Copy* before);
  void WriteBack();
  void OnWrittenBack(std::size_t shard, const std::string& key, const std::string& packed,
                     bool is_stored);

  Environment& env_;
  JournalWriter journal_;
  Follower follower_;
  // The entries that must be written back, by shard.
  std::map<std::size_t, Entries> lost_;
  // How many entries are being written back to each shard.
  std::array<std::size_t, kJournalShards> writing_{};
  // This replica's writes that the watches have not shown yet. They take precedence over the copy.
  const std::shared_ptr<UnseenWrites> unseen_ = std::make_shared<UnseenWrites>();
  net::Timer write_back_;
  std::deque<kube::Informer<Copy>> shards_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_JOURNAL_GUARD_H_
