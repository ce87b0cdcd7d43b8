#ifndef PORTCULLIS_CONTROLLERS_MANAGER_H_
#define PORTCULLIS_CONTROLLERS_MANAGER_H_

// Runs the controllers of a replica, and owns the leader election and the controllers' work queues.
// Destroy the manager together with its controllers and its client. Use it only on the event loop's
// thread.

#include <cstddef>
#include <deque>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "controllers/work_queue.h"
#include "kube/election.h"

namespace portcullis::controllers {

class Manager {
 public:
  // A function that starts to bring the caches up to date. It returns a second function, which
  // returns true once they are.
  using CatchUp = std::function<std::function<bool()>()>;

  // `client` and `complaints` must outlive the manager. `ns` and `name` identify the Lease for the
  // leader election.
  Manager(kube::ApiClient& client, telemetry::Complaints& complaints, const std::string& ns,
          const std::string& name, CatchUp catch_up);

  kube::ApiClient& client() { return client_; }
  kube::Election& election() { return election_; }
  // Returns true if this replica is the leader and its caches have seen everything that the
  // previous leader saw.
  bool may_write() const { return election_.leads() && has_caught_up_ && has_caught_up_(); }

  // Returns true if a user has paused the controllers, or if Kyverno is doing their work.
  bool is_paused() const { return election_.is_paused() || stays_paused_ || waits_for_kyverno_; }
  void StayPaused() { stays_paused_ = true; }
  void WaitForKyverno(bool waits) { waits_for_kyverno_ = waits; }

  // Registers a callback that runs after each round of the leader election (a "beat"), whether or
  // not this replica is the leader.
  void OnBeat(std::function<void()> beat) { beats_.push_back(std::move(beat)); }
  // Creates a work queue that runs only while may_write() is true. The queue lives as long as the
  // manager.
  WorkQueue& AddQueue(std::size_t concurrency, WorkQueue::Reconcile reconcile);
  // Call this when the caches have changed, so that a new leader starts to write as soon as they
  // are up to date.
  void OnProgress();

 private:
  // Runs after each round of the leader election.
  void Beat();

  kube::ApiClient& client_;
  const CatchUp catch_up_;
  std::function<bool()> has_caught_up_;  // set while this replica leads
  bool was_writing_ = false;
  bool stays_paused_ = false;  // --pause-controllers
  bool waits_for_kyverno_ = false;
  std::vector<std::function<void()>> beats_;
  std::deque<WorkQueue> queues_;
  kube::Election election_;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_MANAGER_H_
