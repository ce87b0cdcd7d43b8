#ifndef PORTCULLIS_LOOKUP_POLLED_ENTRIES_H_
#define PORTCULLIS_LOOKUP_POLLED_ENTRIES_H_

// Stores the latest responses to the `apiCall`s of GlobalContextEntries. The store is thread-safe.

#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "base/arena.h"
#include "provider/providers.h"

namespace portcullis::lookup {

struct PolledEntry {
  provider::Lookup answer;  // allocated in `memory`
  base::Arena memory;
};

// Responses are keyed by the `apiCall` as JSON, so a changed entry never gets the data of its
// earlier version.
class PolledEntries {
 public:
  // Returns the latest response, or null if the call has not been made yet.
  std::shared_ptr<const PolledEntry> Find(const std::string& call) const {
    const std::lock_guard lock(mutex_);
    const auto found = entries_.find(call);
    return found == entries_.end() ? nullptr : found->second;
  }
  void Set(const std::string& call, std::shared_ptr<const PolledEntry> entry) {
    const std::lock_guard lock(mutex_);
    entries_[call].swap(entry);
  }
  void Erase(const std::string& call) {
    const std::lock_guard lock(mutex_);
    entries_.erase(call);
  }

 private:
  mutable std::mutex mutex_;
  std::map<std::string, std::shared_ptr<const PolledEntry>> entries_;
};

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_POLLED_ENTRIES_H_
