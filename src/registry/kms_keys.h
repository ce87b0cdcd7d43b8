#ifndef PORTCULLIS_REGISTRY_KMS_KEYS_H_
#define PORTCULLIS_REGISTRY_KMS_KEYS_H_

// The public keys behind the addresses of --allow-kms (docs/kms.md, "Disabled keys and outages").
// A server fetches all keys at its start, and from then on by the clock. A command fetches those
// that its policies use. Fetches have their own threads and deadline, so that no request can delay
// one or make it fail. Thread-safe.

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
  // The error kIo is an outage, and so is a key with a `state_error`. Any other error denies.
  using Answer = base::Result<cloud::KmsKey>;
  using Fetch = std::function<Answer(const signature::KmsAddress&, net::TaskBudget&)>;
  using Time = std::chrono::steady_clock::time_point;

  struct Health {
    std::string address;
    bool is_pending = false;  // the first fetch has not finished
    std::string problem;      // why the last fetch has failed
    std::string advice;       // a whole sentence about a key that works
  };
  // It is called after each fetch, and must not call this object.
  using Observer = std::function<void(const Health& before, const Health& now)>;

  // If RefreshDue is called this often, no request has to wait for a refresh.
  static constexpr std::chrono::seconds kRefreshTick{30};

  explicit KmsKeys(Fetch fetch, std::function<Time()> now = std::chrono::steady_clock::now)
      : fetch_(std::move(fetch)), now_(std::move(now)) {}

  // Call these two before any other function.
  base::Result<void> Allow(const std::string& address);
  void Observe(Observer observer) { observer_ = std::move(observer); }

  // Never blocks. Nullopt: the key is being fetched, so run Wait and ask again.
  std::optional<Answer> Find(std::string_view address);
  // A task that ends with the current fetch of an allowed address, and contacts nothing itself.
  net::Task Wait(const std::string& address);
  void RefreshDue();
  std::vector<Health> HealthOfAll() const;

 private:
  struct Entry {
    std::string text;  // of the address
    signature::KmsAddress address;
    std::optional<cloud::KmsKey> key = {};
    // The key of the last fetch, if that has a `state_error`.
    std::optional<cloud::KmsKey> unconfirmed = {};
    std::string refusal = {};  // why there is no key; only a new key clears it
    std::string outage = {};   // why the last fetch got no answer
    Time fetched = {};         // when the fetch of `key` began
    Time tried = {};           // when the last finished fetch began
    std::size_t finished = 0;  // the number of fetches
    bool is_fetching = false;
    bool is_used = false;  // a policy has asked for it
    // The PEM of each key that was disabled when its state was last known. An alias can move.
    std::set<std::string> disabled = {};

    const std::string& problem() const { return refusal.empty() ? outage : refusal; }
    Health health() const;
    // Remembers the key's state, and refuses a key that is disabled.
    Answer CheckState(cloud::KmsKey found);
  };

  void FetchIfDue(Entry& entry, Time now);  // the caller holds `mutex_`
  void Finish(Entry& entry, Time began, Answer answer);

  const Fetch fetch_;
  const std::function<Time()> now_;
  Observer observer_;
  mutable std::mutex mutex_;  // for the fields of the entries
  std::condition_variable finished_;
  std::map<std::string, Entry, std::less<>> entries_;
  net::TaskPool pool_{std::size_t{16} << 20};  // last, so that its tasks end before what they use
};

}  // namespace portcullis::registry

#endif  // PORTCULLIS_REGISTRY_KMS_KEYS_H_
