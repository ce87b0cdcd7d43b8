#include "background/triggers/journal_guard.h"

#include <functional>
#include <utility>

#include "background/cluster/objects.h"

namespace portcullis::background {

JournalGuard::JournalGuard(Environment& env)
    : env_(env), journal_(env), write_back_(env.loop(), [this] { WriteBack(); }) {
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

void JournalGuard::WriteBack() {
  for (const auto& [shard, entries] : std::exchange(lost_, {})) {
    for (const auto& entry : entries) {
      journal_.Set(shard, entry.first, entry.second, [this, own = shard, entry](bool is_stored) {
        if (is_stored) return;
        lost_[own].insert(entry);
        write_back_.StartWithin(2000);
      });
    }
  }
}

}  // namespace portcullis::background
