#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_JOURNAL_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_JOURNAL_H_

// Reads and writes the journal, in which the controllers store what a new leader cannot derive from
// the cluster, such as which user has created a Namespace. The journal consists of ten Secrets,
// called *shards*, which are numbered from 0. An *entry* is one key in the data of a shard.

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "background/environment.h"
#include "background/triggers/journal/write_pace.h"
#include "go/base64_size.h"

namespace portcullis::background {

// This shard has the checkpoint, which says which rules and triggers the leader has handled.
inline constexpr std::size_t kCheckpointShard = 0;
// In each of the following lists, the last shard is for namespaced policies, so that tenants cannot
// use up the room of cluster-wide policies.
//
// These shards have what synchronized rules remember about each trigger.
inline constexpr std::array<std::size_t, 4> kOriginShards = {1, 2, 3, 6};
// These shards have the admission requests that the webhook has recorded for the leader.
inline constexpr std::array<std::size_t, 3> kRequestShards = {4, 5, 7};
// These shards have work that has failed, or that was waiting during a pause or a shutdown.
inline constexpr std::array<std::size_t, 2> kKeptShards = {8, 9};
// Every write sets this annotation. If a Secret loses both its entries and the annotation, a tool
// such as Helm has replaced it.
inline constexpr std::string_view kJournalMark = "portcullis/journal";
inline constexpr std::size_t kJournalShards = 10;
// The capacity of a shard, which is a little less than the 1 MiB limit of a Secret.
inline constexpr std::size_t kJournalShardBytes = std::size_t{1000} << 10;

// Picks one of `shards` by the hexadecimal digest of a key. `is_tenant` says that the entry is for
// a namespaced policy, which always gets the last shard.
std::size_t ShardOf(std::span<const std::size_t> shards, std::string_view digest, bool is_tenant);
// Returns the name of the shard's Secret, such as "portcullis-journal-3".
std::string JournalName(const RuntimeOptions& options, std::size_t shard);
// Returns the path of the shard's Secret in the API.
std::string JournalPath(const RuntimeOptions& options, std::size_t shard);
// Returns how many bytes the entries of a shard's Secret take.
std::size_t DataBytesOf(const doc::Value& secret);
// Returns `text` as the Secret stores it: compressed with gzip, then encoded in base64.
std::string PackEntry(std::string_view text);
// Undoes PackEntry. Returns an empty string for a damaged entry.
std::string UnpackEntry(std::string_view packed);
// Returns whether a result of PackEntry would fit into an empty shard.
inline bool FitsJournal(std::string_view packed) {
  return go::Base64DecodedSize(packed.size()) <= kJournalShardBytes;
}

// Returns the unpacked entries whose keys start with `prefix`. A damaged entry has an empty value.
// It blocks on the API server, so call it from a job.
base::Result<std::map<std::string, std::string>> ReadJournal(ClusterClient& client,
                                                             const RuntimeOptions& options,
                                                             std::size_t shard,
                                                             std::string_view prefix = {});

// Sets and removes entries with merge patches. Changes that arrive while a patch is under way are
// sent together in the next one. Such a batch is limited to kMaxBatchBytes, so that an entry that
// does not fit makes few others fail. Use it only on the thread of the event loop.
//
// Changes wait until WritePace allows a write, except while the replica shuts down.
class JournalWriter {
 public:
  static constexpr std::size_t kMaxBatchBytes = std::size_t{128} << 10;
  using Done = std::function<void(bool is_stored)>;
  using OnWritten = std::function<void(std::size_t shard, const doc::Value& secret)>;

  // `on_written` gets the whole Secret after each successful write.
  explicit JournalWriter(Environment& env, OnWritten on_written = {});
  ~JournalWriter();
  JournalWriter(const JournalWriter&) = delete;
  JournalWriter& operator=(const JournalWriter&) = delete;

  // Sets the entry to `packed`, a result of PackEntry, or removes it if `packed` is empty. `done`
  // runs later, never during this call. The caller must retry a failed write.
  void Set(std::size_t shard, const std::string& key, std::string packed, Done done);
  // Sets large entries, which share one result. They join the patch of the other changes without
  // counting towards its limit, so that no change waits for an extra turn. If that patch is too
  // large, they fail, and the other changes are sent again at once. Wait for `done` before the next
  // call for the same shard.
  void SetLarge(std::size_t shard, std::map<std::string, std::string> entries, Done done);
  // Returns true if the API server has rejected the shard's last write as too large.
  bool IsFull(std::size_t shard) const { return shards_[shard].is_full; }
  // Returns the size of the shard's entries that have not been sent yet, as PackEntry encodes them.
  // Those from SetLarge do not count.
  std::size_t UnsentBytes(std::size_t shard) const;
  // Returns true while a change waits for its turn, or for the API server's answer.
  bool IsWriting() const;

 private:
  // The arguments of a call of SetLarge.
  struct LargeEntries {
    std::map<std::string, std::string> entries;
    Done done;
  };
  // The changes of one patch, and the callbacks that wait for it.
  struct Batch {
    std::map<std::string, std::string> entries;
    std::vector<Done> waiting;
    std::size_t bytes = 0;
    LargeEntries large;
  };
  struct Shard {
    std::deque<Batch> next;
    Batch sent;
    kube::ApiClient::CallId call = 0;
    WritePace pace;
    bool has_complained = false;
    bool is_full = false;
  };

  // Stops reporting earlier write failures as a current problem.
  void ForgetComplaints();
  // Sends the shard's next batch, unless one is under way or it has to wait for its turn.
  void Flush(std::size_t shard);
  // Sends Shard::sent as a patch or, if `creates` is true, as a new Secret.
  void Send(std::size_t shard, bool creates);
  // Reports the result of a patch for its large entries, if it has any. `version` is the Secret's
  // new resourceVersion, and is empty after a failure.
  void FinishLarge(std::size_t shard, const LargeEntries& large, bool is_stored,
                   std::string_view version);

  Environment& env_;
  const OnWritten on_written_;
  std::array<Shard, kJournalShards> shards_;
  // Calls ForgetComplaints a minute after the last failure.
  net::Timer recovery_;
  // Calls Flush for each shard while a batch waits for its turn.
  net::Timer pace_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_JOURNAL_H_
