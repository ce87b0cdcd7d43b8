#ifndef PORTCULLIS_CONTROLLERS_WORK_QUEUE_H_
#define PORTCULLIS_CONTROLLERS_WORK_QUEUE_H_

// A queue of keys to reconcile. A key is queued once however often it is added, and is never
// reconciled twice at a time. A key that is added while it is being reconciled is reconciled again.
// Failures back off per key.
//
// A job is one of the `concurrency` reconciliations that may run at a time. Work on tenants' rules
// never occupies all jobs (see ClaimForTenant). Use the queue only on the event loop's thread.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "net/event_loop.h"

namespace portcullis::controllers {

// Decides the order of the keys that are due. Revocations start first, then changes, and then the
// backlog. While repairs wait, they get every second turn beside the backlog, and every sixth turn
// beside revocations and changes. Keys of the same urgency start in the order in which they became
// due. While a revocation runs, changes get at most five jobs, and the backlog at most two.
enum class Urgency : std::uint8_t { kRevocation, kChange, kRepair, kBacklog };

class WorkQueue {
 public:
  struct Result {
    bool retry = false;
    // The minimum delay of the retry in milliseconds. The backoff may be longer.
    std::uint64_t not_before = 0;
    Urgency urgency = Urgency::kBacklog;  // the urgency of the key's next turn, if it needs one
  };
  using Done = std::function<void(Result)>;
  // Brings the object with this key into its wanted state, and calls `done` once, now or later.
  using Reconcile = std::function<void(const std::string& key, Done done)>;

  // The queue starts a reconciliation only while `may_run` returns true.
  WorkQueue(uv_loop_t* loop, std::size_t concurrency, std::function<bool()> may_run,
            Reconcile reconcile);

  // Queues the key to be reconciled after `delay` milliseconds, and never during this call. A key
  // that is already queued keeps its time.
  void Add(const std::string& key, std::uint64_t delay = 0);
  // Queues the key like Add(), and also shortens a longer delay or backoff of a key that is already
  // queued.
  void Hurry(const std::string& key, std::uint64_t delay = 0);
  // Queues the key like Hurry(), and also raises its urgency. A key that is being reconciled gets
  // its next urgency from Result instead.
  void Prefer(const std::string& key, Urgency urgency = Urgency::kChange, std::uint64_t delay = 0);
  // Removes the key, unless it is being reconciled. Returns true if the key is no longer in the
  // queue.
  bool Remove(const std::string& key);
  // `reconcile` calls this before it works on a tenant's rules. Returns false if the tenant must
  // wait: each tenant gets one job at a time, all tenants together get at most two, and one job is
  // reserved for all other work. The claim ends when `done` is called.
  bool ClaimForTenant(const std::string& key, const std::string& tenant);
  // `reconcile` calls this instead of `done` after ClaimForTenant() has returned false. The key
  // keeps its place in the queue. It is reconciled when the tenant can have a job, or when Hurry()
  // is called for it.
  void WaitForTenant(const std::string& key, const std::string& tenant);
  // Call this when the result of `may_run` may have changed, so that waiting keys can start.
  void Resume() { timer_.StartWithin(0); }
  // While this is set, the queue leaves room as if one of its own jobs were a revocation.
  void YieldToRevocation(bool yields) {
    yields_ = yields;
    Resume();
  }
  // Returns whether the key is queued or being reconciled.
  bool Has(const std::string& key) const { return items_.contains(key); }
  std::size_t size() const { return items_.size(); }

 private:
  struct Place {
    Urgency urgency = Urgency::kBacklog;
    std::uint64_t due_milliseconds = 0;  // by the loop's clock
    std::uint64_t serial = 0;  // keeps the order of the keys that are due at the same time

    auto operator<=>(const Place&) const = default;
  };
  using Due = std::map<Place, const std::string*>;  // keys of `items_`
  struct Item {
    bool is_running = false;
    bool is_dirty = false;  // True if the key was added again while it was being reconciled.
    unsigned failures = 0;
    // The key's position in `due_` or `waiting_`. A running key keeps its last position here.
    Place place;
    std::string tenant;  // the tenant whose job the key has claimed or waits for
  };

  void Schedule(const std::string& key, std::uint64_t delay, Urgency urgency);
  void Unschedule(Item& item);
  bool YieldsToRevocation(Urgency urgency) const;
  bool HasJobForTenants() const;
  bool HasJobFor(const std::string& tenant) const;
  // Returns the earliest key of this urgency for which there is a job, or null.
  const Due::value_type* FirstOf(Urgency urgency) const;
  // Returns the key to start now. If none is due, it returns the one that is due next, or null.
  const Due::value_type* Next() const;
  void Run();
  void Finish(const std::string& key, Result result);

  uv_loop_t* loop_;
  const std::size_t concurrency_;
  const std::function<bool()> may_run_;
  const Reconcile reconcile_;
  net::Timer timer_;
  std::multiset<Urgency> running_;  // the urgency with which each running key has started
  bool yields_ = false;
  std::uint64_t serial_ = 0;
  std::uint64_t turns_since_repair_ = 0;
  std::map<std::string, Item> items_;
  Due due_;
  // The keys that wait for a tenant's job, by tenant. No list is empty.
  std::map<std::string, Due> waiting_;
  std::set<std::string> busy_tenants_;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_WORK_QUEUE_H_
