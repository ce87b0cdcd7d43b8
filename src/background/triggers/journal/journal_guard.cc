#include "background/triggers/journal/journal_guard.h"

#include <functional>
#include <utility>

#include "background/cluster/objects.h"

namespace portcullis::background {

JournalGuard::JournalGuard(Environment& env)
    : env_(env), journal_(env), write_back_(env.loop(), [this] { WriteBack(); }) {
  env.unseen_writes = unseen_;
  for (std::size_t shard = 0; shard < kJournalShards; ++shard) {
    shards_.emplace_back(env.client.api(), env.complaints,
                         kube::WatchTarget{kube::CollectionPath("", "v1", "secrets", env.ns),
                                           JournalName(env, shard)},
                         std::bind_front(&JournalGuard::See, this, shard), [] {});
  }
}

JournalGuard::Copy JournalGuard::See(std::size_t shard, const doc::Value& secret,
                                     const Copy* before) {
  Copy now{std::string(MetadataField(secret, "uid")), {}};
  for (const auto& [key, value] : MapAt(secret, "data").as_map()) {
    if (value.is_string()) now.entries.emplace(key.as_string(), value.as_string());
  }
  if (before != nullptr && before->uid == now.uid && !before->entries.empty() &&
      now.entries.empty() && FieldAt(secret, {"metadata", "annotations", kJournalMark}).is_null()) {
    env_.log.Write(telemetry::Level::kWarning,
                   "a Secret of the journal was replaced, so its entries are written back",
                   {{"secret", JournalName(env_, shard)}});
    lost_[shard].insert(before->entries.begin(), before->entries.end());
    write_back_.Start(0);
  }
  if (!lost_.contains(shard) && writing_[shard] == 0)
    unseen_->ForgetUpTo(shard, MetadataField(secret, "resourceVersion"));
  if (follower_) follower_(shard, now.entries, before == nullptr ? nullptr : &before->entries);
  return now;
}

void JournalGuard::Follow(Follower follower) {
  follower_ = std::move(follower);
  for (std::size_t shard = 0; shard < shards_.size(); ++shard) {
    for (const auto& [key, entry] : shards_[shard].entries())
      follower_(shard, entry.stored.entries, nullptr);
  }
}

JournalGuard::Entries JournalGuard::EntriesOf(std::size_t shard, const std::string& prefix) const {
  Entries out;
  for (const auto& [name, secret] : shards_[shard].entries()) {
    const Entries& all = secret.stored.entries;
    for (auto at = all.lower_bound(prefix); at != all.end() && at->first.starts_with(prefix);
         ++at) {
      if (at->second.empty() || !unseen_->Newest(shard, at->first, at->second).empty())
        out.insert(*at);
    }
  }
  return out;
}

void JournalGuard::WriteBack() {
  for (const auto& [shard, entries] : std::exchange(lost_, {})) {
    for (const auto& [key, seen] : entries) {
      const std::string packed = unseen_->Newest(shard, key, seen);
      ++writing_[shard];
      journal_.Set(shard, key, packed,
                   std::bind_front(&JournalGuard::OnWrittenBack, this, shard, key, packed));
    }
  }
}

void JournalGuard::OnWrittenBack(std::size_t shard, const std::string& key,
                                 const std::string& packed, bool is_stored) {
  --writing_[shard];
  // A newer write may have reached the API server before this one.
  if (is_stored && unseen_->Newest(shard, key, packed) == packed) return;
  lost_[shard].emplace(key, packed);
  write_back_.StartWithin(is_stored ? 0 : 2000);
}

}  // namespace portcullis::background
