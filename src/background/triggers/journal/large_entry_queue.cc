#include "background/triggers/journal/large_entry_queue.h"

#include <algorithm>
#include <functional>
#include <set>
#include <string_view>
#include <utility>

#include "go/base64_size.h"

namespace portcullis::background {
namespace {

constexpr std::size_t kLargestSmallEntryBytes = std::size_t{8} << 10;
// One read lets this much through, or a single larger entry. Other replicas may have read the same
// size, so all of them together must not write much more.
constexpr std::size_t kBytesForEachRead = std::size_t{128} << 10;
constexpr std::uint64_t kWaitForRoomMilliseconds = 5000;
constexpr std::uint64_t kRereadMilliseconds = 250;

}  // namespace

bool IsLarge(const JournalEntry& entry) {
  return entry.is_of_busy_sender ||
         go::Base64DecodedSize(entry.packed.size()) > kLargestSmallEntryBytes;
}

LargeEntryQueue::LargeEntryQueue(Environment& env, JournalWriter& journal)
    : env_(env),
      journal_(journal),
      next_read_(env.loop(),
                 [this] {
                   for (const auto& [shard, own] : shards_) Advance(shard);
                 }),
      recovery_(env.loop(), [this] { ForgetComplaints(); }) {}

LargeEntryQueue::~LargeEntryQueue() {
  ForgetComplaints();
  for (const auto& [shard, own] : shards_) env_.client.api().Cancel(own.read);
}

bool LargeEntryQueue::Takes(const JournalEntry& entry) const {
  if (IsLarge(entry)) return true;
  const auto own = shards_.find(entry.shard);
  const auto has_its_object = [&](const Waiting& one) {
    return one.entry.object() == entry.object();
  };
  return own != shards_.end() && (std::ranges::any_of(own->second.writing, has_its_object) ||
                                  std::ranges::any_of(own->second.waiting, has_its_object));
}

void LargeEntryQueue::Add(JournalEntry entry, bool may_hold, JournalWriter::Done done) {
  const std::size_t shard = entry.shard;
  shards_[shard].waiting.push_back(
      {.entry = std::move(entry),
       .may_hold = may_hold,
       .give_up_at = uv_now(env_.loop()) + (may_hold ? 0 : kWaitForRoomMilliseconds),
       .done = std::move(done)});
  Advance(shard);
}

std::size_t LargeEntryQueue::WaitingBytesLike(const JournalEntry& entry) const {
  const auto own = shards_.find(entry.shard);
  if (own == shards_.end()) return 0;
  std::size_t bytes = 0;
  for (const Waiting& one : own->second.waiting) {
    if (IsLarge(one.entry) == IsLarge(entry)) bytes += one.entry.packed.size();
  }
  return bytes;
}

bool LargeEntryQueue::IsIdle() const {
  return std::ranges::all_of(shards_, [](const auto& item) {
    return item.second.waiting.empty() && item.second.writing.empty();
  });
}

void LargeEntryQueue::Abandon() {
  for (auto& [shard, own] : shards_)
    Finish(shard, std::exchange(own.waiting, {}), /*is_stored=*/false);
}

void LargeEntryQueue::Advance(std::size_t shard) {
  Shard& own = shards_[shard];
  std::set<std::string_view> objects_ahead;
  for (const Waiting& one : own.writing) objects_ahead.insert(one.entry.object());
  for (auto one = own.waiting.begin(); one != own.waiting.end();) {
    if (IsLarge(one->entry) || objects_ahead.contains(one->entry.object())) {
      objects_ahead.insert(one->entry.object());
      ++one;
    } else {
      journal_.Set(shard, one->entry.key, std::move(one->entry.packed), std::move(one->done));
      one = own.waiting.erase(one);
    }
  }
  if (own.waiting.empty() || !own.writing.empty() || own.read != 0) return;
  if (const std::uint64_t now = uv_now(env_.loop()); now < own.read_at)
    return next_read_.StartWithin(own.read_at - now);
  own.read = env_.client.api().Send({.target = JournalPath(env_, shard), .silence = 5'000},
                                    std::bind_front(&LargeEntryQueue::OnRead, this, shard));
}

void LargeEntryQueue::OnRead(std::size_t shard, const kube::ApiAnswer& answer) {
  constexpr std::uint64_t kUntilRecoveredMilliseconds = 60'000;
  Shard& own = shards_[shard];
  own.read = 0;
  const std::uint64_t now = uv_now(env_.loop());
  const bool is_known = answer.ok() || answer.is_absent();
  Entries failed =
      Select(own, is_known ? std::optional(DataBytesOf(answer.object)) : std::nullopt, now);
  if (!failed.empty()) {
    env_.complaints.Tell(SubjectOfComplaint(shard),
                         is_known ? "it is half full, or the request does not fit into the rest"
                                  : std::string_view(answer.problem));
    recovery_.Start(kUntilRecoveredMilliseconds);
  }
  if (own.writing.empty()) {
    own.read_at = now + kRereadMilliseconds;
  } else {
    Write(shard);
  }
  Finish(shard, std::move(failed), /*is_stored=*/false);
}

LargeEntryQueue::Entries LargeEntryQueue::Select(Shard& own, std::optional<std::size_t> used,
                                                 std::uint64_t now) {
  Entries failed;
  std::size_t selected_bytes = 0;
  // Once a large entry waits for room, the later ones wait too. Otherwise they could keep the
  // Secret too full for it.
  bool has_room = used && *used < kJournalShardBytes / 2;
  // The objects of the entries that will be written later, which no other entry may overtake.
  std::set<std::string_view> objects_ahead;
  for (auto next = own.waiting.begin(); next != own.waiting.end();) {
    const auto one = next++;
    if (!IsLarge(one->entry)) {
      objects_ahead.insert(one->entry.object());
      continue;
    }
    const std::size_t bytes = selected_bytes + go::Base64DecodedSize(one->entry.packed.size());
    if (selected_bytes != 0 && bytes > kBytesForEachRead) break;
    if (has_room && used.value_or(0) + bytes <= kJournalShardBytes &&
        !objects_ahead.contains(one->entry.object())) {
      selected_bytes = bytes;
      own.writing.splice(own.writing.end(), own.waiting, one);
    } else if (now >= one->give_up_at) {
      if (one->may_hold) objects_ahead.insert(one->entry.object());
      failed.splice(failed.end(), own.waiting, one);
    } else {
      has_room = false;
    }
  }
  return failed;
}

void LargeEntryQueue::Write(std::size_t shard) {
  std::map<std::string, std::string> entries;
  for (const Waiting& one : shards_[shard].writing)
    entries.emplace(one.entry.key, one.entry.packed);
  journal_.SetLarge(shard, std::move(entries), [this, shard](bool is_stored) {
    if (is_stored) env_.complaints.Tell(SubjectOfComplaint(shard), {});
    Finish(shard, std::exchange(shards_[shard].writing, {}), is_stored);
  });
}

void LargeEntryQueue::Finish(std::size_t shard, Entries entries, bool is_stored) {
  if (!is_stored) {
    std::set<std::string_view> objects;
    for (const Waiting& one : entries) objects.insert(one.entry.object());
    Entries& waiting = shards_[shard].waiting;
    for (auto next = waiting.begin(); next != waiting.end();) {
      const auto one = next++;
      if (one->may_hold && objects.contains(one->entry.object()))
        entries.splice(entries.end(), waiting, one);
    }
  }
  for (const Waiting& one : entries) one.done(is_stored);
  Advance(shard);
}

std::string LargeEntryQueue::SubjectOfComplaint(std::size_t shard) const {
  return "write a large request to the Secret " + JournalName(env_, shard);
}

void LargeEntryQueue::ForgetComplaints() {
  for (const auto& [shard, own] : shards_) env_.complaints.Forget(SubjectOfComplaint(shard));
}

}  // namespace portcullis::background
