#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_JOURNAL_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_JOURNAL_H_

// Reads and writes the journal: ten Secrets, called shards, whose keys hold what a new leader
// cannot derive from the cluster (docs/controller-internals.md).

#include <array>
#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "background/environment.h"

namespace portcullis::background {

inline constexpr std::size_t kCheckpointShard = 0;
// The shards for the state of synchronized rules, for new recorded requests, and for failed work.
// The last of each list is for namespaced policies, so that tenants cannot fill the others.
inline constexpr std::array<std::size_t, 4> kOriginShards = {1, 2, 3, 6};
inline constexpr std::array<std::size_t, 3> kRequestShards = {4, 5, 7};
inline constexpr std::array<std::size_t, 2> kKeptShards = {8, 9};
// Every write sets this annotation, so a Secret that is empty without it was replaced.
inline constexpr std::string_view kJournalMark = "portcullis/journal";
inline constexpr std::size_t kJournalShards = 10;
// A little less than the 1 MiB of a Secret.
inline constexpr std::size_t kJournalShardBytes = std::size_t{1000} << 10;

// Picks one of `shards` for a key with this hexadecimal digest. A tenant gets the last one.
std::size_t ShardOf(std::span<const std::size_t> shards, std::string_view digest, bool is_tenant);
std::string JournalName(const RuntimeOptions& options, std::size_t shard);
// A value as the Secret holds it: gzip, then base64.
std::string PackEntry(std::string_view text);
// Whether an empty Secret has room for it.
inline bool FitsJournal(std::string_view packed) {
  return packed.size() / 4 * 3 <= kJournalShardBytes;
}

// The entries whose keys start with `prefix`, unpacked; one that is damaged is empty. Blocks.
base::Result<std::map<std::string, std::string>> ReadJournal(ClusterClient& client,
                                                             const RuntimeOptions& options,
                                                             std::size_t shard,
                                                             std::string_view prefix = {});

// Sets and removes keys with merge patches. Changes that arrive during one patch share the next. A
// patch is limited to kMaxBatchBytes, so that an entry that does not fit makes few others fail.
// Thread of the loop only.
class JournalWriter {
 public:
  static constexpr std::size_t kMaxBatchBytes = std::size_t{128} << 10;
  using Done = std::function<void(bool is_stored)>;

  explicit JournalWriter(Environment& env);
  ~JournalWriter();
  JournalWriter(const JournalWriter&) = delete;
  JournalWriter& operator=(const JournalWriter&) = delete;

  // `packed` is from PackEntry; empty removes the entry. `done` is never called from here.
  void Set(std::size_t shard, const std::string& key, std::string packed, Done done);
  // Whether the API server has rejected the last write for its size.
  bool IsFull(std::size_t shard) const { return shards_[shard].is_full; }

 private:
  struct Batch {
    std::map<std::string, std::string> entries;
    std::vector<Done> waiting;
    std::size_t bytes = 0;
  };
  struct Shard {
    std::deque<Batch> next;
    Batch sent;
    kube::ApiClient::CallId call = 0;
    bool has_complained = false;
    bool is_full = false;
  };

  void ForgetComplaints();
  void Flush(std::size_t shard);
  void Send(std::size_t shard, bool creates);

  Environment& env_;
  std::array<Shard, kJournalShards> shards_;
  net::Timer recovery_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_JOURNAL_H_
