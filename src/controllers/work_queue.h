#ifndef PORTCULLIS_CONTROLLERS_WORK_QUEUE_H_
#define PORTCULLIS_CONTROLLERS_WORK_QUEUE_H_

// A queue of keys to reconcile. A key is queued once however often it is added, is never reconciled
// twice at a time, and is reconciled again if it is added meanwhile. Failures back off per key.
// The work of tenants never occupies all jobs (ClaimForTenant). Thread of the loop only.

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
// due.
enum class Urgency : std::uint8_t { kRevocation, kChange, kRepair, kBacklog };

class WorkQueue {
 public:
  struct Result {
    bool retry = false;
    std::uint64_t not_before = 0;         // milliseconds; backoff may be longer
    Urgency urgency = Urgency::kBacklog;  // of the next turn, if the key needs one
  };
  using Done = std::function<void(Result)>;
  // Brings the object with this key into its wanted state, and calls `done` once, now or later.
  using Reconcile = std::function<void(const std::string& key, Done done)>;

  // Work starts only while `may_run` holds.
  WorkQueue(uv_loop_t* loop, std::size_t concurrency, std::function<bool()> may_run,
            Reconcile reconcile);

  // Never reconciles from here. `delay`, in milliseconds, never postpones a key that is queued.
  void Add(const std::string& key, std::uint64_t delay = 0);
  // The same, but also ends a delay or a backoff early.
  void Hurry(const std::string& key, std::uint64_t delay = 0);
  // Like Hurry, but also raises the urgency of the key. A key that is being reconciled gets its
  // next urgency from Result instead.
  void Prefer(const std::string& key, Urgency urgency = Urgency::kChange);
  // Forgets the key, unless it is being reconciled. Returns whether the queue is without it now.
  bool Remove(const std::string& key);
  // For `reconcile`, before it works on a tenant's rules. Each tenant gets one job at a time, all
  // tenants together get at most two, and one job is left for all other work. The claim ends with
  // `done`.
  bool ClaimForTenant(const std::string& key, const std::string& tenant);
  // For `reconcile`, in place of `done`, after a claim has failed. The key keeps its place in the
  // queue, and is reconciled when the tenant can have a job, or when it is hurried.
  void WaitForTenant(const std::string& key, const std::string& tenant);
  // `may_run` may have changed.
  void Resume() { timer_.StartWithin(0); }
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
    bool is_dirty = false;  // added while it was running
    unsigned failures = 0;
    Place place;         // in `due_` or `waiting_`; while it is running, the one that it had
    std::string tenant;  // whose job it has claimed, or waits for
  };

  void Schedule(const std::string& key, std::uint64_t delay, Urgency urgency);
  void Unschedule(Item& item);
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
  std::size_t running_ = 0;
  std::uint64_t serial_ = 0;
  std::uint64_t turns_since_repair_ = 0;
  std::map<std::string, Item> items_;
  Due due_;
  std::map<std::string, Due> waiting_;  // for a job, by tenant; none is empty
  std::set<std::string> busy_tenants_;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_WORK_QUEUE_H_
