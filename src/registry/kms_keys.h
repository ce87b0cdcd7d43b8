#ifndef PORTCULLIS_REGISTRY_KMS_KEYS_H_
#define PORTCULLIS_REGISTRY_KMS_KEYS_H_

// Caches the public keys whose KMS addresses --allow-kms lists (docs/kms.md, "Disabled keys and
// outages"). A server fetches all keys when it starts, and then refreshes them periodically. A CLI
// command fetches only the keys that its policies use. Fetches have their own threads and deadline,
// so that no request can delay a fetch or make it fail. Thread-safe.

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cloud/kms.h"
#include "net/task_pool.h"

namespace portcullis::registry {

class KmsKeys {
 public:
  // The result of fetching a key. The error kIo means an outage, and so does a key with a
  // `state_error`. Any other error denies the image.
  using Answer = base::Result<cloud::KmsKey>;
  using Fetch = std::function<Answer(const signature::KmsAddress&, net::TaskBudget&)>;
  using Time = std::chrono::steady_clock::time_point;

  struct Health {
    std::string address;
    bool is_pending = false;  // the first fetch has not finished
    std::string problem;      // why the last fetch has failed
    std::string advice;       // A warning, as a whole sentence, about a key that is usable.
  };
  // The observer is called after each fetch of a key. It must not call methods of KmsKeys.
  using Observer = std::function<void(const Health& before, const Health& now)>;

  // If RefreshDue is called this often, no request has to wait for a refresh.
  static constexpr std::chrono::seconds kRefreshTick{30};

  explicit KmsKeys(Fetch fetch, std::function<Time()> now = std::chrono::steady_clock::now)
      : fetch_(std::move(fetch)), now_(std::move(now)) {}

  // Call Allow and Observe before any other method.
  base::Result<void> Allow(const std::string& address);
  void Observe(Observer observer) { observer_ = std::move(observer); }

  // Returns the cached key or error without blocking. Returns nullopt if the key is being fetched
  // and there is no recent answer. The caller should then run the task from Wait, and call Find
  // again.
  std::optional<Answer> Find(std::string_view address);
  // Returns a task that waits until the running fetch of `address` ends. The address must have been
  // allowed. The task sends no request itself.
  net::Task Wait(const std::string& address);
  void RefreshDue();
  std::vector<Health> HealthOfAll() const;

 private:
  struct Entry {
    std::string text;  // the address as the user wrote it
    signature::KmsAddress address;
    std::optional<cloud::KmsKey> key = {};
    // The key that the last fetch returned, if its state could not be read (see `state_error`).
    std::optional<cloud::KmsKey> unconfirmed = {};
    // Why the key is unusable, for a reason other than an outage. Only a successful fetch clears
    // this message.
    std::string refusal = {};
    std::string outage = {};   // why the last fetch got no answer
    Time fetched = {};         // when the fetch of `key` began
    Time tried = {};           // when the last finished fetch began
    std::size_t finished = 0;  // the number of finished fetches
    bool is_fetching = false;
    bool is_used = false;  // a policy has asked for this key
    // The PEM of each key that was disabled when its state was last known. There can be several,
    // because an alias can be moved to another key.
    std::set<std::string> disabled = {};

    const std::string& problem() const { return refusal.empty() ? outage : refusal; }
    Health health() const;
    // Remembers the state of the key `found`. Returns the key, or an error if it is known to be
    // disabled.
    Answer CheckState(cloud::KmsKey found);
  };

  void FetchIfDue(Entry& entry, Time now);  // the caller holds `mutex_`
  void Finish(Entry& entry, Time began, Answer answer);

  const Fetch fetch_;
  const std::function<Time()> now_;
  Observer observer_;
  mutable std::mutex mutex_;  // guards the fields of the entries
  std::condition_variable finished_;
  std::map<std::string, Entry, std::less<>> entries_;
  // The pool is the last member, so that its tasks end before the members that they use are
  // destroyed.
  net::TaskPool pool_{std::size_t{16} << 20};
};

}  // namespace portcullis::registry

#endif  // PORTCULLIS_REGISTRY_KMS_KEYS_H_
