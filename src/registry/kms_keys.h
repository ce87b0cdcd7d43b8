#ifndef PORTCULLIS_REGISTRY_KMS_KEYS_H_
#define PORTCULLIS_REGISTRY_KMS_KEYS_H_

// The public keys behind the addresses of --allow-kms (docs/kms.md, "Disabled keys and outages").
// A key is fetched when a policy first uses it, and from then on by the clock. Fetches have their
// own threads and deadline, so that no request can delay one or make it fail. Thread-safe.

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "cloud/kms.h"
#include "net/task_pool.h"

namespace portcullis::registry {

class KmsKeys {
 public:
  // The error kIo is an outage. Any other error denies.
  using Answer = base::Result<cloud::KmsKey>;
  using Fetch = std::function<Answer(const signature::KmsAddress&, net::TaskBudget&)>;
  using Time = std::chrono::steady_clock::time_point;
  // `problem` is empty when the key works again. It must not call this object.
  using Observer = std::function<void(const std::string& address, const std::string& problem)>;

  // If RefreshDue is called this often, only the first use of a key has to wait for the KMS.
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
  // By address, why the last fetch has failed.
  std::map<std::string, std::string> Problems() const;

 private:
  struct Entry {
    std::string text;  // of the address
    signature::KmsAddress address;
    std::optional<cloud::KmsKey> key = {};
    std::string refusal = {};  // why there is no key; only a new key clears it
    std::string outage = {};   // why the last fetch got no answer
    Time fetched = {};         // when the fetch of `key` began
    Time tried = {};           // when the last finished fetch began
    std::size_t finished = 0;  // the number of fetches
    bool is_fetching = false;

    const std::string& problem() const { return refusal.empty() ? outage : refusal; }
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
