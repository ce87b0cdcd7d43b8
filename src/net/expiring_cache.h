#ifndef PORTCULLIS_NET_EXPIRING_CACHE_H_
#define PORTCULLIS_NET_EXPIRING_CACHE_H_

// A thread-safe cache whose entries expire. When it is full, the least recently used entries are
// evicted.

#include <chrono>
#include <cstddef>
#include <list>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

namespace portcullis::net {

template <typename T>
class ExpiringCache {
 public:
  using Clock = std::chrono::steady_clock;

  explicit ExpiringCache(std::size_t max_bytes) : max_bytes_(max_bytes) {}

  std::optional<T> Find(std::string_view key) {
    const std::lock_guard lock(mutex_);
    const auto found = index_.find(key);
    if (found == index_.end() || found->second->expires <= Clock::now()) return std::nullopt;
    entries_.splice(entries_.begin(), entries_, found->second);
    return found->second->value;
  }

  // Stores `value` for the duration `life`. `bytes` is the heap memory that `value` holds.
  void Put(const std::string& key, T value, Clock::duration life, std::size_t bytes = 0) {
    const std::lock_guard lock(mutex_);
    Remove(key);
    bytes += key.size() + 2 * sizeof(Entry);
    if (bytes > max_bytes_ / 2) return;
    entries_.push_front({key, std::move(value), Clock::now() + life, bytes});
    index_[entries_.front().key] = entries_.begin();
    bytes_ += bytes;
    while (bytes_ > max_bytes_) Remove(entries_.back().key);
  }

  void Erase(std::string_view key) {
    const std::lock_guard lock(mutex_);
    Remove(key);
  }

 private:
  struct Entry {
    std::string key;
    T value;
    Clock::time_point expires;
    std::size_t bytes;
  };

  void Remove(std::string_view key) {
    const auto node = index_.extract(key);
    if (node.empty()) return;
    bytes_ -= node.mapped()->bytes;
    entries_.erase(node.mapped());
  }

  const std::size_t max_bytes_;
  std::mutex mutex_;
  std::size_t bytes_ = 0;
  std::list<Entry> entries_;  // most recently used first
  std::unordered_map<std::string_view, typename std::list<Entry>::iterator> index_;
};

}  // namespace portcullis::net

#endif  // PORTCULLIS_NET_EXPIRING_CACHE_H_
