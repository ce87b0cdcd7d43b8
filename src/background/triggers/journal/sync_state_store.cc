#include "background/triggers/journal/sync_state_store.h"

#include <algorithm>
#include <utility>

#include "webhooks/route.h"

namespace portcullis::background {
namespace {

std::size_t ShardOfEntry(const std::string& key) {
  return ShardOf(kOriginShards, webhooks::ShortDigest(key, 1), key.starts_with('n'));
}

std::string TriggerOfEntry(const std::string& key) { return key.substr(key.find('.') + 1); }

}  // namespace

SyncStateStore::SyncStateStore(Environment& env, GenerateRecords& records)
    : records_(records), journal_(env), resave_(env.loop(), [this] { SaveFailed(); }) {}

void SyncStateStore::Flush() {
  for (const std::string& key : records_.TakeChanges()) Save(key);
}

void SyncStateStore::WhenSaved(const std::string& trigger_uid, std::function<void()> done) {
  Flush();
  waiting_[trigger_uid].push_back(std::move(done));
  ResumeWaiting(trigger_uid);
}

void SyncStateStore::Save(const std::string& key) {
  const std::string text = records_.EntryAt(key);
  ++unsaved_[TriggerOfEntry(key)][key];
  journal_.Set(ShardOfEntry(key), key, text.empty() ? "" : PackEntry(text),
               std::bind_front(&SyncStateStore::OnSaved, this, key));
}

void SyncStateStore::SaveFailed() {
  for (const auto& [uid, entries] : unsaved_) {
    for (const auto& [key, writes] : entries) {
      if (writes == 0) Save(key);
    }
  }
}

void SyncStateStore::OnSaved(const std::string& key, bool is_stored) {
  const std::string uid = TriggerOfEntry(key);
  std::map<std::string, unsigned>& entries = unsaved_.at(uid);
  if (--entries.at(key) != 0) return;
  is_stored ? void(entries.erase(key)) : resave_.StartWithin(5000);
  if (entries.empty()) unsaved_.erase(uid);
  ResumeWaiting(uid);
}

bool SyncStateStore::IsSaving(const std::string& trigger_uid) const {
  const auto lacks_room = [this](const auto& entry) {
    return entry.second == 0 && journal_.IsFull(ShardOfEntry(entry.first));
  };
  return unsaved_.contains(trigger_uid) &&
         !std::ranges::all_of(unsaved_.at(trigger_uid), lacks_room);
}

void SyncStateStore::ResumeWaiting(const std::string& trigger_uid) {
  if (IsSaving(trigger_uid)) return;
  const auto ended = waiting_.extract(trigger_uid);
  if (ended.empty()) return;
  for (const std::function<void()>& done : ended.mapped()) done();
}

bool SyncStateStore::Drain() {
  constexpr unsigned kLastAttempts = 3;
  Flush();
  if (!journal_.IsWriting() && HasUnsaved() && ++drain_attempts_ <= kLastAttempts) SaveFailed();
  return !journal_.IsWriting();
}

}  // namespace portcullis::background
