#ifndef PORTCULLIS_CONTROLLERS_MANAGER_H_
#define PORTCULLIS_CONTROLLERS_MANAGER_H_

// Runs the controllers of a replica: it owns leader election and their work queues. Destroy it
// together with its controllers and its client. Thread of the loop only.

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
  // Starts to bring the caches up to date, and returns a test of whether that is done.
  using CatchUp = std::function<std::function<bool()>()>;

  // `client` and `complaints` are borrowed. `ns` and `name` are those of the Lease.
  Manager(kube::ApiClient& client, telemetry::Complaints& complaints, const std::string& ns,
          const std::string& name, CatchUp catch_up);

  kube::ApiClient& client() { return client_; }
  kube::Election& election() { return election_; }
  // This replica leads, and knows all that the previous leader knew.
  bool may_write() const { return election_.leads() && has_caught_up_ && has_caught_up_(); }

  // Somebody has paused the controllers, or Kyverno does their work.
  bool is_paused() const { return election_.is_paused() || stays_paused_ || waits_for_kyverno_; }
  void StayPaused() { stays_paused_ = true; }
  void WaitForKyverno(bool waits) { waits_for_kyverno_ = waits; }

  // `beat` runs on every replica after each beat of the election.
  void OnBeat(std::function<void()> beat) { beats_.push_back(std::move(beat)); }
  // A queue that runs while may_write(), and lives as long as the manager.
  WorkQueue& AddQueue(std::size_t concurrency, WorkQueue::Reconcile reconcile);
  // The caches have changed.
  void OnProgress();

 private:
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
