// Ties the controllers' work queues to the leader election: they run only on the leader, and only
// once its caches are up to date.

#include "controllers/manager.h"

namespace portcullis::controllers {

Manager::Manager(kube::ApiClient& client, telemetry::Complaints& complaints, const std::string& ns,
                 const std::string& name, CatchUp catch_up)
    : client_(client),
      catch_up_(std::move(catch_up)),
      election_(client, complaints, ns, name, [this] { Beat(); }) {}

WorkQueue& Manager::AddQueue(std::size_t concurrency, WorkQueue::Reconcile reconcile) {
  return queues_.emplace_back(
      client_.loop(), concurrency, [this] { return may_write(); }, std::move(reconcile));
}

void Manager::OnProgress() {
  if (!was_writing_ && may_write()) election_.Hurry();
}

// Runs after each round of the leader election. It notes whether this replica may write, calls the
// OnBeat callbacks, and resumes the work queues.
void Manager::Beat() {
  if (!election_.leads()) {
    has_caught_up_ = nullptr;
  } else if (!has_caught_up_) {
    // A new leader first updates its caches, because with stale ones it would undo the previous
    // leader's writes.
    has_caught_up_ = catch_up_();
  }
  was_writing_ = may_write();
  for (const auto& beat : beats_) beat();
  for (WorkQueue& queue : queues_) queue.Resume();
}

}  // namespace portcullis::controllers
