// Writes admission requests from the webhook to the journal (the Secrets in which the controllers
// store their state), where the leader picks them up. If a write fails and the request is admitted
// anyway, it waits in an in-memory *backlog* for a retry.

#include "background/triggers/journal/request_recorder.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "background/cluster/objects.h"
#include "go/base64_size.h"
#include "go/text.h"

namespace portcullis::background {
namespace {

// The limits are in bytes, and the delay between retries is in milliseconds.
constexpr std::size_t kMaxBacklogBytes = std::size_t{4} << 20;
constexpr std::uint64_t kBacklogRetryMilliseconds = 500;
constexpr std::size_t kOptionalBytes = kJournalShardBytes / 2;

}  // namespace

RequestRecorder::RequestRecorder(Environment& env)
    : env_(env),
      journal_(env, std::bind_front(&RecentSenders::OnWritten, &senders_)),
      large_(env, journal_),
      retry_(env.loop(),
             [this] {
               for (auto& [shard, backlog] : backlogs_) Retry(backlog);
             }),
      measure_(env.loop(), [this] { MeasureWhatIsDue(); }) {}

RequestRecorder::~RequestRecorder() {
  for (const auto& [shard, usage] : usage_) env_.client.api().Cancel(usage.call);
}

void RequestRecorder::RecordOptional(JournalEntry entry,
                                     const std::function<void(bool is_kept)>& done) {
  Usage& usage = usage_[entry.shard];
  const std::size_t bytes = go::Base64DecodedSize(entry.packed.size());
  if (usage.measured.value_or(0) + usage.added + usage.unwritten + bytes > kOptionalBytes) {
    Lose(entry.summary, "it would fill more than half of a Secret of the journal");
    return done(false);
  }
  usage.unwritten += bytes;
  if (!usage.measured) measure_.StartWithin(0);
  Record(std::move(entry), /*may_hold=*/true, [this, &usage, bytes, done](bool is_kept) {
    usage.unwritten -= bytes;
    usage.added += bytes;
    measure_.StartWithin(0);
    done(is_kept);
  });
}

void RequestRecorder::MeasureWhatIsDue() {
  constexpr std::size_t kMostUnmeasured = std::size_t{32} << 10;
  constexpr std::uint64_t kWhileFilled = 2000;
  for (auto& [shard, usage] : usage_) {
    const bool is_due =
        !usage.measured || usage.added > kMostUnmeasured || *usage.measured > kOptionalBytes / 2;
    if (!is_due || usage.call != 0) continue;
    usage.call = env_.client.api().Send(
        {.target = JournalPath(env_, shard)},
        [this, &known = usage, sent = usage.added](const kube::ApiAnswer& answer) {
          known.call = 0;
          measure_.StartWithin(kWhileFilled);
          if (!answer.ok() && !answer.is_absent()) return;
          known.measured = DataBytesOf(answer.object);
          known.added -= sent;
        });
  }
}

void RequestRecorder::Record(JournalEntry entry, bool may_hold,
                             const std::function<void(bool is_kept)>& done) {
  if (!FitsJournal(entry.packed)) {
    if (may_hold) Lose(entry.summary, "the request is too large for the journal");
    return done(false);
  }
  // A large entry is not counted, because it cannot take the room of small ones anyway.
  if (!IsLarge(entry))
    entry.is_of_busy_sender = senders_.CountAndCheckBusy(entry, uv_now(env_.loop()));
  // If more than a whole Secret is unsent, the entry would not be written before its timeout.
  const std::size_t unsent = journal_.UnsentBytes(entry.shard) + large_.WaitingBytesLike(entry);
  const bool is_congested = go::Base64DecodedSize(unsent) > kJournalShardBytes;
  if (is_congested || (may_hold && backlogs_[entry.shard].Precedes(entry)))
    return done(may_hold && Hold(std::move(entry)));
  Write(entry, may_hold, [this, entry, may_hold, done](bool is_stored) {
    done(is_stored || (may_hold && Hold(entry)));
  });
}

bool RequestRecorder::Backlog::Precedes(const JournalEntry& entry) const {
  if (entries.empty()) return false;
  // If only small entries wait, the journal is full or unavailable. Large ones may just lack room,
  // which is no reason for a small entry about another object to wait.
  return IsLarge(entry) || std::ranges::none_of(entries, IsLarge) ||
         std::ranges::contains(entries, entry.object(), &JournalEntry::object);
}

void RequestRecorder::Write(const JournalEntry& entry, bool may_hold, JournalWriter::Done done) {
  if (large_.Takes(entry)) return large_.Add(entry, may_hold, std::move(done));
  journal_.Set(entry.shard, entry.key, entry.packed, std::move(done));
}

std::size_t RequestRecorder::held() const {
  std::size_t count = 0;
  for (const auto& [shard, backlog] : backlogs_) count += backlog.entries.size();
  return count;
}

void RequestRecorder::Abandon() {
  large_.Abandon();
  for (auto& [shard, backlog] : backlogs_) {
    for (const JournalEntry& entry : std::exchange(backlog, {}).entries)
      Lose(entry.summary, "the replica stopped before the journal could take it");
  }
}

bool RequestRecorder::Hold(JournalEntry entry) {
  Backlog& backlog = backlogs_[entry.shard];
  if (backlog.bytes + entry.packed.size() > kMaxBacklogBytes) {
    Lose(entry.summary, "too many requests are waiting for the journal");
    return false;
  }
  backlog.bytes += entry.packed.size();
  // A later entry about the object may have come here while this one was being written.
  const auto later = std::ranges::find_if(backlog.entries, [&](const JournalEntry& other) {
    return other.object() == entry.object() && other.key > entry.key;
  });
  backlog.entries.insert(later, std::move(entry));
  retry_.StartWithin(kBacklogRetryMilliseconds);
  return true;
}

void RequestRecorder::Lose(const RequestSummary& request, const std::string& why) {
  if (request.description.empty()) return;
  // Without --client-ca, any client may have sent the review, under any name.
  const std::string_view user = env_.tuning.authenticates_reviews ? "user" : "unverified user";
  env_.Fail(Controller::kGenerate, "the lost trigger " + request.description,
            base::Error(base::ErrorCode::kUnsupported, why + "; the review names the " +
                                                           std::string(user) + " " +
                                                           go::GoQuote(request.user)));
  ++env_.counters(Controller::kGenerate).dropped;
}

void RequestRecorder::Retry(Backlog& backlog) {
  if (backlog.writing != 0) return;
  // Large and small entries each get a batch, so that the small ones need not wait for room.
  std::size_t large_bytes = 0;
  std::size_t small_bytes = 0;
  std::set<std::string_view> postponed_objects;
  for (const JournalEntry& entry : backlog.entries) {
    if (postponed_objects.contains(entry.object())) continue;
    std::size_t& bytes = IsLarge(entry) ? large_bytes : small_bytes;
    const bool is_first = bytes == 0;
    bytes += entry.packed.size();
    if (!is_first && bytes > JournalWriter::kMaxBatchBytes) {
      postponed_objects.insert(entry.object());
      continue;
    }
    ++backlog.writing;
    Write(entry, /*may_hold=*/true, [this, &backlog, key = entry.key](bool is_stored) {
      OnRetried(backlog, key, is_stored);
    });
  }
}

void RequestRecorder::OnRetried(Backlog& backlog, const std::string& key, bool is_stored) {
  const auto entry = std::ranges::find(backlog.entries, key, &JournalEntry::key);
  if (entry == backlog.entries.end()) return;
  if (is_stored) {
    backlog.bytes -= entry->packed.size();
    backlog.entries.erase(entry);
  } else if (IsLarge(*entry)) {
    // The entry may need a nearly empty Secret, so all entries about its object move to the back
    // and do not block the others.
    const std::string object(entry->object());
    std::ranges::stable_partition(
        backlog.entries, [&](const JournalEntry& other) { return other.object() != object; });
  }
  if (--backlog.writing != 0) return;
  is_stored ? Retry(backlog) : retry_.StartWithin(kBacklogRetryMilliseconds);
}

}  // namespace portcullis::background
