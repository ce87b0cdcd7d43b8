#include "background/triggers/journal/recent_senders.h"

#include <algorithm>

#include "background/cluster/objects.h"
#include "go/base64_size.h"

namespace portcullis::background {
namespace {

constexpr std::size_t kShareBytes = std::size_t{128} << 10;
// This is longer than the 40 seconds for which a rejected request stays in the journal.
constexpr std::uint64_t kLongestChargeMilliseconds = 60'000;
// Older entries are forgotten early, which bounds the memory. This many would fill several Secrets.
constexpr std::size_t kMostCharges = 5000;

}  // namespace

bool RecentSenders::CountAndCheckBusy(const JournalEntry& entry, std::uint64_t now) {
  while (!counted_.empty() && (now - counted_.front().first >= kLongestChargeMilliseconds ||
                               counted_.size() >= kMostCharges)) {
    Forget(counted_.front().second);
    counted_.pop_front();
  }
  counted_.emplace_back(now, entry.key);
  Forget(entry.key);
  Charge& charge = charges_[entry.key];
  charge.bytes = go::Base64DecodedSize(entry.packed.size());
  const auto add_to = [&](const std::string& account) {
    charge.accounts.push_back(account);
    return bytes_[account] += charge.bytes;
  };
  const std::size_t of_user_here = add_to(entry.namespace_digest + "/" + entry.user_digest);
  if (of_user_here > kShareBytes) return true;
  if (of_user_here <= kShareBytes / 2) add_to(entry.user_digest);
  if (const auto of_user = bytes_.find(entry.user_digest);
      of_user != bytes_.end() && of_user->second > kShareBytes)
    return true;
  return !entry.namespace_digest.empty() &&
         BytesBesideHeaviestUser(entry.namespace_digest) > kShareBytes / 2;
}

std::size_t RecentSenders::BytesBesideHeaviestUser(const std::string& namespace_digest) const {
  const std::string prefix = namespace_digest + "/";
  std::size_t total = 0;
  std::size_t most = 0;
  for (auto user = bytes_.lower_bound(prefix);
       user != bytes_.end() && user->first.starts_with(prefix); ++user) {
    total += user->second;
    most = std::max(most, user->second);
  }
  return total - most;
}

void RecentSenders::OnWritten(std::size_t shard, const doc::Value& secret) {
  std::set<std::string> stored;
  for (const auto& [key, packed] : MapAt(secret, "data").as_map()) {
    if (charges_.contains(key.as_string())) stored.emplace(key.as_string());
  }
  for (const std::string& key : stored_[shard]) {
    if (!stored.contains(key)) Forget(key);
  }
  stored_[shard] = std::move(stored);
}

void RecentSenders::Forget(const std::string& key) {
  const auto charge = charges_.extract(key);
  if (charge.empty()) return;
  for (const std::string& account : charge.mapped().accounts) {
    if ((bytes_[account] -= charge.mapped().bytes) == 0) bytes_.erase(account);
  }
}

}  // namespace portcullis::background
