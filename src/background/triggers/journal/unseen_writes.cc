#include "background/triggers/journal/unseen_writes.h"

#include "kube/reflector.h"

namespace portcullis::background {

void UnseenWrites::Begin(std::size_t shard, const std::string& key, const std::string& packed) {
  // This limit is more keys than a Secret can hold. Without it, removals would pile up for ever
  // while the watch fails.
  constexpr std::size_t kMostKeys = 20'000;
  if (shards_[shard].size() >= kMostKeys) shards_[shard].clear();
  shards_[shard][key].pending.emplace(packed);
}

void UnseenWrites::End(std::size_t shard, const std::map<std::string, std::string>& entries,
                       std::string_view version) {
  for (const auto& [key, packed] : entries) {
    const auto write = shards_[shard].find(key);
    if (write == shards_[shard].end() || write->second.pending != packed) continue;
    write->second.pending.reset();
    if (version.empty()) continue;
    write->second.stored.emplace(packed);
    write->second.version = version;
  }
}

void UnseenWrites::ForgetUpTo(std::size_t shard, std::string_view version) {
  std::erase_if(shards_[shard], [version](const auto& item) {
    return !item.second.pending && !kube::IsOlder(version, item.second.version);
  });
}

std::string UnseenWrites::Newest(std::size_t shard, const std::string& key,
                                 const std::string& seen) const {
  const auto write = shards_[shard].find(key);
  if (write == shards_[shard].end()) return seen;
  return write->second.pending.value_or(write->second.stored.value_or(seen));
}

}  // namespace portcullis::background
